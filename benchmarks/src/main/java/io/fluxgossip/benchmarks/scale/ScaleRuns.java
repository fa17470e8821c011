package io.fluxgossip.benchmarks.scale;

import io.fluxgossip.model.Mode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Measures the cost of one key, topic, node or subscriber among a growing number of them. */
public final class ScaleRuns {

    private static final List<Integer> NODES = List.of(8, 32, 128, 512);
    private static final List<Integer> TOPICS = List.of(100, 1_000, 10_000);
    private static final List<Integer> KEYS = List.of(1_000, 10_000, 100_000, 1_000_000);

    /** Subscribers of keys that are not written. */
    private static final int OTHERS = 10_000;

    private final boolean quick;
    private final Consumer<String> progress;

    /** @param quick whether the largest of each kind is left out */
    public ScaleRuns(boolean quick, Consumer<String> progress) {
        this.quick = quick;
        this.progress = progress;
    }

    /** The rows of each measurement, by ascending size. */
    public record Result(
            List<ManyNodes.Row> nodes,
            List<ManyTopics.Row> topics,
            List<ManyKeys.Row> keys,
            List<ManySubscribers.OthersRow> others) {}

    public Result measure() {
        idleNodes(); // warms up
        List<ManyNodes.Row> nodes = idleNodes();
        List<ManyTopics.Row> topics = new ArrayList<>();
        for (Mode mode : List.of(Mode.sync(), Mode.async(Duration.ofSeconds(1)))) {
            for (int count : some(TOPICS, "topics")) {
                topics.add(ManyTopics.measure(mode, count));
            }
        }
        List<ManyKeys.Row> keys = new ArrayList<>();
        for (int count : some(KEYS, "keys")) {
            keys.addAll(ManyKeys.measure(count));
        }
        return new Result(nodes, topics, keys, ManySubscribers.measureOthers(OTHERS));
    }

    /** Measures clusters without updates. */
    public List<ManyNodes.Row> idleNodes() {
        return some(NODES, "nodes").stream().map(ManyNodes::measure).toList();
    }

    private List<Integer> some(List<Integer> counts, String what) {
        List<Integer> some = quick ? counts.subList(0, counts.size() - 1) : counts;
        progress.accept("scale: up to " + some.getLast() + " " + what);
        return some;
    }
}
