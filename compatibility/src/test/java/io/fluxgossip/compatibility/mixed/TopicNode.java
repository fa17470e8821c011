package io.fluxgossip.compatibility.mixed;

import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import reactor.core.publisher.Mono;

/**
 * A node of any version with one topic, as {@link ConvergedStorm} uses it. An {@code Ack} is passed as the name of its
 * factory method.
 */
public interface TopicNode {

    String OWNED = "owned";

    /** A node whose name begins with this is an observer that forgets deletes at once. */
    String OBSERVER = "observer";

    /** A node whose name begins with this or with {@link #WRITER} lets such nodes only read. */
    String READER = "reader";

    String WRITER = "writer";

    /** Returns the id of this run of the node. */
    String id();

    /** The ids of the other members. */
    Set<String> members();

    /** Returns the ids of the nodes that have been members without a break since this time of the scheduler. */
    Set<String> membersSince(long millis);

    void open(int maxKeys);

    default void open() {
        open(100_000);
    }

    /** Closes the topic, and then runs the action. */
    void close(Runnable closed);

    /**
     * Writes a value, or deletes the key if the value is empty. A key that begins with {@link #OWNED} has an owned
     * value.
     *
     * @return the timestamp of the write; 0 if the topic is full
     */
    long write(String key, String value);

    /** Writes a map with one call. */
    void putAll(Map<String, String> rows);

    /** Passes on the names of the members that confirm a write of this node. */
    void whenHeld(long timestamp, String ack, Consumer<Set<String>> confirmed);

    /** Subscribes to the converged state, and returns an action that cancels the subscription. */
    Runnable converged(String ack, Consumer<Map<String, String>> subscriber);

    /** Returns the current entries of the topic. */
    Map<String, String> values();

    boolean contains(String key);

    /** Adds to a counter of a second topic, whose counters expire 20 s after an addition. */
    void count(String key, long amount);

    Map<String, Long> counters();

    /** Becomes a candidate for a singleton and for the keys of the topic. */
    void runWork(BiFunction<String, Mono<Void>, Mono<?>> work);

    /** Begins to leave the cluster in an orderly way. */
    void leave();

    void stop();
}
