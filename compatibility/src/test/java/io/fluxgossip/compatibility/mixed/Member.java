package io.fluxgossip.compatibility.mixed;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A running node of some version, as the storm uses it. */
public interface Member {

    void put(String key, String value);

    void remove(String key);

    void add(String key, long amount);

    void tag(String key, String element);

    void append(String key, String value);

    void publish(String event);

    /** Whether the node has received these events. */
    boolean hasReceived(Set<String> events);

    /** Completes when the topic of events is ready. */
    CompletableFuture<@Nullable Void> whenReadyForEvents();

    /** The values of the plain topic. */
    Map<String, String> values();

    /** The value of a counter; 0 if this node does not know it. */
    long count(String key);

    /** Returns the fingerprint of each topic, as text that is equal on nodes with equal state. */
    Map<String, String> fingerprints();

    int othersAlive();

    void leave();

    /** Stops the node immediately, without notifying the other members. */
    void stop();
}
