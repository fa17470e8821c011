package io.fluxgossip.compatibility.mixed;

import io.fluxgossip.Codec;
import io.fluxgossip.EventTopic;
import io.fluxgossip.GossipNode;
import io.fluxgossip.TopicSpec;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** The event topic of a node whose version has event topics. It is loaded only then. */
final class EventMember {

    static final String TOPIC = "events";

    private final EventTopic<String> topic;
    private final Set<String> received = new HashSet<>();

    EventMember(GossipNode node) {
        topic = node.topic(TopicSpec.events(TOPIC, Codec.utf8()));
        topic.payloads().subscribe(received::add);
    }

    /** Whether the version whose class loader has loaded this class has event topics. */
    static boolean isSupported() {
        try {
            Class.forName("io.fluxgossip.EventTopic", /* initialize= */ false, EventMember.class.getClassLoader());
            return true;
        } catch (ClassNotFoundException older) {
            return false;
        }
    }

    void publish(String event) {
        topic.publish(event).subscribe();
    }

    CompletableFuture<Void> whenReady() {
        return topic.ready().toFuture();
    }

    Set<String> received() {
        return received;
    }
}
