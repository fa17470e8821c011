package io.fluxgossip.examples.page;

import io.fluxgossip.Agreement;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The state of the page at one moment, as it is sent to browsers.
 *
 * @param open whether the page offers actions
 */
public record Frame(
        boolean open,
        List<NodeView> nodes,
        List<LinkView> links,
        List<TopicView> topics,
        List<WriteView> writes,
        Traffic traffic,
        Conditions network) {

    /**
     * A node.
     *
     * @param isLocal whether it runs in this process
     * @param state its health if it runs in this process, otherwise its state as a member
     * @param prints its fingerprints by topic, which are equal for equal content; empty if unknown
     * @param keys its number of keys, by topic
     * @param modes its own mode, by topic
     * @param values its value of the displayed key, by topic; long values are truncated
     * @param topics for a node in another process: the topics that it has opened; null if they are unknown
     * @param holds for a node in another process: whether it holds the last write of that key, by topic, if known
     * @param reasons the reasons for its state, as text
     */
    public record NodeView(
            String name,
            boolean isLocal,
            String state,
            String address,
            Map<String, String> prints,
            Map<String, Integer> keys,
            Map<String, String> modes,
            Map<String, String> values,
            @Nullable Set<String> topics,
            Map<String, Boolean> holds,
            List<String> reasons) {

        /** A node that does not run in this process, or not any more. */
        static NodeView ofOther(
                String name, String state, String address, @Nullable Set<String> topics, Map<String, Boolean> holds) {
            return new NodeView(
                    name, false, state, address, Map.of(), Map.of(), Map.of(), Map.of(), topics, holds, List.of());
        }
    }

    /**
     * One direction of a connection.
     *
     * @param pushes the number of pushes sent so far
     * @param announcements the number of announcements sent so far, which a push tree sends over links outside the tree
     */
    public record LinkView(String from, String to, long pushes, long announcements) {}

    /**
     * A topic.
     *
     * @param mode that of all nodes of this process, or {@code mixed} if they differ; null if none is up
     * @param window for how long writes are gathered, in milliseconds, mean over the nodes
     * @param stale share of the pushes that were duplicates, mean over the nodes
     * @param p50 milliseconds after which half of the nodes had a write; 0 if none was followed yet
     * @param p99 the 99th percentile of the same times
     * @param key the key whose values are displayed; null if nothing was written yet
     * @param merges whether concurrent writes to a key all count, as in counters and sets
     * @param agreement how many members hold the same; null if all run in this process, or until it is known
     */
    public record TopicView(
            String name,
            @Nullable String mode,
            double window,
            double stale,
            double p50,
            double p99,
            @Nullable String key,
            boolean merges,
            @Nullable Agreement agreement) {}

    /**
     * A write, and when it reached each node.
     *
     * @param number of the write; later ones have higher numbers
     * @param at the time of the write, in milliseconds since the {@link Watch} was created
     * @param time the time of the write by the writer's clock, in milliseconds since 1970
     * @param value truncated if it is long; null if the key was removed
     * @param added what the write has added to a counter; null if that is unknown, and for other topics
     * @param expected nodes that were up when it was written, and have not started again before it reached them
     * @param arrivals in milliseconds since it was written or first seen, by node
     * @param replacedOn nodes that have a later write of the key
     */
    public record WriteView(
            long number,
            double at,
            long time,
            String topic,
            String key,
            @Nullable String value,
            @Nullable String added,
            String writer,
            Set<String> expected,
            Map<String, Double> arrivals,
            Set<String> replacedOn) {}

    /** The messages and bytes that all nodes of this process have sent so far. */
    public record Traffic(long messages, long bytes) {}

    /**
     * The network faults that the page has injected.
     *
     * @param sides groups of nodes that are cut off from each other; one or none if the network is whole
     * @param oneWay whether only the messages of the first side are lost
     * @param latency of each message, in milliseconds
     * @param loss share of the messages that are lost
     * @param paused nodes whose messages are held back
     */
    public record Conditions(List<List<String>> sides, boolean oneWay, long latency, double loss, List<String> paused) {

        /** The conditions of a real network, which are unknown. */
        static final Conditions UNKNOWN = new Conditions(List.of(), false, 0, 0, List.of());
    }
}
