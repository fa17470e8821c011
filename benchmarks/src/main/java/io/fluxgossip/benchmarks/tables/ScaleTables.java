package io.fluxgossip.benchmarks.tables;

import io.fluxgossip.benchmarks.scale.ManyKeys;
import io.fluxgossip.benchmarks.scale.ManyNodes;
import io.fluxgossip.benchmarks.scale.ManySubscribers;
import io.fluxgossip.benchmarks.scale.ManyTopics;
import io.fluxgossip.benchmarks.scale.ScaleRuns;
import java.util.List;
import java.util.Locale;

/** Costs by number of keys, topics, nodes and subscribers, as Markdown tables. */
public final class ScaleTables {

    private ScaleTables() {}

    /** A table for each kind. */
    public static String of(ScaleRuns.Result result) {
        StringBuilder text = new StringBuilder();
        nodes(result.nodes(), text);
        topics(result.topics(), text);
        keys(result.keys(), text);
        others(result.others(), text);
        return text.toString();
    }

    static void nodes(List<ManyNodes.Row> nodes, StringBuilder text) {
        text.append("""
                | Idle nodes | Sent per node and second | Connections opened | CPU time |
                |---:|---:|---:|---:|
                """);
        for (ManyNodes.Row row : nodes) {
            text.append(String.format(
                    Locale.ROOT,
                    "| %,d | %,.0f B | %.3f | %,.0f µs |%n",
                    row.nodes(),
                    row.bytes(),
                    row.opened(),
                    row.micros()));
        }
    }

    private static void topics(List<ManyTopics.Row> topics, StringBuilder text) {
        text.append("""

                | topics | mode | CPU time to open one | allocated to open one | CPU time per idle second |
                |---:|---|---:|---:|---:|
                """);
        for (ManyTopics.Row row : topics) {
            text.append(String.format(
                    Locale.ROOT,
                    "| %,d | %s | %,.0f µs | %,.0f B | %,.0f µs |%n",
                    row.topics(),
                    row.mode(),
                    row.openMicros(),
                    row.openBytes(),
                    row.idleMicros()));
        }
    }

    private static void keys(List<ManyKeys.Row> keys, StringBuilder text) {
        text.append("""

                | keys | operation on each | longest input | all |
                |---:|---|---:|---:|
                """);
        for (ManyKeys.Row row : keys) {
            text.append(String.format(
                    Locale.ROOT,
                    "| %,d | %s | %.2f ms | %,.0f ms |%n",
                    row.keys(),
                    row.what(),
                    row.longestMillis(),
                    row.allMillis()));
        }
    }

    private static void others(List<ManySubscribers.OthersRow> others, StringBuilder text) {
        text.append("""

                | subscribers | CPU time of a write, compared with no subscriber |
                |---|---:|
                """);
        for (ManySubscribers.OthersRow row : others) {
            text.append(String.format(
                    Locale.ROOT, "| %,d of %s | %.2f times |%n", row.subscribers(), row.what(), row.times()));
        }
    }
}
