package io.fluxgossip.spring.settings;

/** A bean of the integration that the start of an application waits for, as it does for a topic bean. */
public interface TopicUser {

    String topicName();

    /** Returns whether the application sees the content of the topic through this bean. Called once that is ready. */
    boolean isUpToDate();
}
