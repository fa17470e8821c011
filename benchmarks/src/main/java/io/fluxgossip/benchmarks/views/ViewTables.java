package io.fluxgossip.benchmarks.views;

import io.fluxgossip.benchmarks.jvm.Spread;
import io.fluxgossip.benchmarks.tables.NumberText;
import io.fluxgossip.benchmarks.tables.Table;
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
        Table ofCosts = new Table(
                "Pipeline", "Values", "Keys", "Subscribers", "CPU time", "Decodes", "Allocated", "Heap per row");
        costs.forEach(row -> ofCosts.row(
                row.pipeline().name().toLowerCase(Locale.ROOT).replace('_', ' '),
                row.encoding() == ViewCosts.Encoding.JSON ? "JSON" : "a number as text",
                NumberText.count(row.keys()),
                NumberText.count(row.subscribers()),
                NumberText.fixed(1, row.cpuMicros()) + " µs",
                NumberText.fixed(1, row.decodes()),
                NumberText.bytes(row.allocated()),
                NumberText.bytes(row.heapPerRow())));
        Table ofRates = new Table("Rows per call", "Changes per second of a filter", "Hazelcast", "Ratio");
        rates.forEach(row -> ofRates.row(
                NumberText.count(row.batch()),
                NumberText.spread(row.ours()),
                NumberText.spread(row.hazelcast()),
                NumberText.spread(row.ratio())));
        return ofCosts + "\n" + ofRates;
    }
}
