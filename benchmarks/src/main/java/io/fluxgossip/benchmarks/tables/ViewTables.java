package io.fluxgossip.benchmarks.tables;

import io.fluxgossip.benchmarks.jvm.Spread;
import io.fluxgossip.benchmarks.views.FilterRates;
import io.fluxgossip.benchmarks.views.RecordHeap;
import io.fluxgossip.benchmarks.views.ViewCosts;
import java.util.List;
import java.util.Locale;

/** Costs and rates of views as Markdown tables. */
public final class ViewTables {

    private ViewTables() {}

    public static String reads(Spread ratios) {
        return "\nAmong 100,000 rows, `LiveMap.get` takes " + NumberText.spread(ratios)
                + " times as long as `ConcurrentHashMap.get`.\n";
    }

    public static String records(RecordHeap heap) {
        Table table = new Table(List.of("Topic with text keys", "Heap alone", "Heap with one `countBy`"));
        table.row(List.of(
                NumberText.count(heap.keys()) + " JSON records of " + heap.valueBytes() + " B",
                NumberText.bytes((double) heap.topicBytes()),
                NumberText.bytes((double) heap.withViewBytes())));
        return "\n" + table;
    }

    public static String of(List<ViewCosts.Row> costs, List<FilterRates.Row> rates) {
        StringBuilder text = new StringBuilder("""
                | Pipeline | Values | Keys | Subscribers | CPU time | Decodes | Allocated | Heap per row |
                |---|---|---:|---:|---:|---:|---:|---:|
                """);
        for (ViewCosts.Row row : costs) {
            text.append(String.format(
                    Locale.ROOT,
                    "| %s | %s | %,d | %,d | %.1f µs | %.1f | %s | %s |\n",
                    row.pipeline().name().toLowerCase(Locale.ROOT).replace('_', ' '),
                    row.encoding() == ViewCosts.Encoding.JSON ? "JSON" : "a number as text",
                    row.keys(),
                    row.subscribers(),
                    row.cpuMicros(),
                    row.decodes(),
                    NumberText.bytes(row.allocated()),
                    NumberText.bytes(row.heapPerRow())));
        }
        text.append(
                "\n| Rows per call | Changes per second of a filter | Hazelcast | Ratio |\n|---:|---:|---:|---:|\n");
        for (FilterRates.Row row : rates) {
            text.append(String.format(
                    Locale.ROOT,
                    "| %,d | %s | %s | %s |\n",
                    row.batch(),
                    NumberText.spread(row.ours()),
                    NumberText.spread(row.hazelcast()),
                    NumberText.spread(row.ratio())));
        }
        return text.toString();
    }
}
