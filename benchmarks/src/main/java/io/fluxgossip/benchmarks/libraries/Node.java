package io.fluxgossip.benchmarks.libraries;

import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/** One node of a library on the loopback interface. A caller opens either its state or its events, and only once. */
public interface Node {

    /** Name of the cluster, the map and the topic. */
    String NAME = "benchmark";

    /** Opens the replicated map. The replica may still be incomplete when this method returns. */
    State state() throws Exception;

    /** Opens the topic of events, and passes each event that reaches this node to the subscriber. */
    default Events events(Consumer<String> subscriber) throws Exception {
        throw new UnsupportedOperationException();
    }

    /** Opens the map with a feed of its changes, for a library in which that takes further commands. */
    default State stateWithChanges() throws Exception {
        return state();
    }

    /** Opens a map of JSON records. Its reader decodes each record, or else reads a map that keeps them decoded. */
    default State jsonState(boolean keepsDecoded) {
        throw new UnsupportedOperationException();
    }

    /** Returns a reader that asks the server for each value. */
    default Reader remoteReader() {
        throw new UnsupportedOperationException();
    }

    /** Opens a map whose {@code put} returns when all members hold the value. */
    default State confirmedState() throws Exception {
        throw new UnsupportedOperationException();
    }

    /** Opens counters, passes each new sum to the subscriber, and returns the function that adds to one. */
    default ObjLongConsumer<String> counters(LongConsumer subscriber) {
        throw new UnsupportedOperationException();
    }

    /** Passes on each state of the map that all members have confirmed. */
    default void onConverged(Consumer<Reader> subscriber) {
        throw new UnsupportedOperationException();
    }

    /** Returns the function that writes several keys at once, without waiting for the result. */
    default Consumer<Map<String, String>> stepWriter() {
        throw new UnsupportedOperationException();
    }

    /** Passes on each value that the {@link #stepWriter} of another node writes. */
    default void onStepValue(Consumer<String> subscriber) throws Exception {
        state().subscribe(subscriber);
    }

    /** Waits until the node has joined its cluster, for a library that joins in the background. */
    default void awaitReady() {}

    /** Returns the number of members that this node has not declared failed or unreachable, including itself. */
    default int memberCount() {
        throw new UnsupportedOperationException();
    }

    /** Returns the number of members that this node does not suspect; empty if the library reports no suspicions. */
    default OptionalInt unsuspectedCount() {
        return OptionalInt.empty();
    }

    void close() throws Exception;

    /** Closes nodes concurrently, because some libraries take seconds for each. */
    static void closeAll(List<Node> nodes) throws Exception {
        ExecutorService threads = Executors.newCachedThreadPool();
        List<Callable<Node>> tasks = nodes.stream()
                .<Callable<Node>>map(node -> () -> {
                    node.close();
                    return node;
                })
                .toList();
        try {
            for (Future<Node> closed : threads.invokeAll(tasks)) {
                closed.get();
            }
        } finally {
            threads.shutdown();
        }
    }

    /** Read access to the replica of one node. */
    interface Reader {
        @Nullable
        String get(String key);
    }

    /** The replicated map of one node. */
    interface State {

        /** Writes one value. Only Hazelcast, and Redis without a feed of changes, wait for the result. */
        void put(String key, String value) throws Exception;

        /** Fills the map before a measurement, in the fastest way. */
        default void load(Map<String, String> entries) throws Exception {
            for (Map.Entry<String, String> entry : entries.entrySet()) {
                put(entry.getKey(), entry.getValue());
            }
        }

        /** Returns a reader. It may be a snapshot, so a caller that polls requests a new one for each check. */
        Reader reader();

        /** Returns a reader that decodes nothing. It differs only for a library that holds encoded values. */
        default Reader decodedReader() {
            return reader();
        }

        int size();

        /** Passes the new value of each change to the subscriber. */
        void subscribe(Consumer<String> subscriber);
    }

    /** State that a library offers as a {@link Map}. */
    abstract class MapState implements State {
        private final Map<String, String> replica;

        MapState(Map<String, String> replica) {
            this.replica = replica;
        }

        @Override
        public void put(String key, String value) {
            replica.put(key, value);
        }

        @Override
        public Reader reader() {
            return replica::get;
        }

        @Override
        public int size() {
            return replica.size();
        }
    }

    /** The sending side of a topic of events. */
    interface Events {

        /** Sends one event to all nodes. Hazelcast waits for the result; the other libraries do not. */
        void publish(String event) throws Exception;
    }
}
