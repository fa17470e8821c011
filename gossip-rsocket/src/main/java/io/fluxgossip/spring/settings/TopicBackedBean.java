package io.fluxgossip.spring.settings;

/** A bean of the integration that the start of an application waits for, as it does for a topic bean. */
public interface TopicBackedBean {

    String topicName();

    /** Returns whether the application sees the content of the topic through this bean. Polled when it is ready. */
    boolean isUpToDate();
}
