package io.fluxgossip.benchmarks.tables;

import io.fluxgossip.benchmarks.events.EventRuns;
import io.fluxgossip.benchmarks.events.StalledSubscriber;
import io.fluxgossip.benchmarks.jvm.Spread;
import java.util.List;

/** How long events take with different libraries, as a Markdown table. */
public final class EventTable {

    private static final String HEAD = """
            | Nodes | Library | What is used | One event, until the last subscriber has it | Events per second |
            |---:|---|---|---:|---:|
            """;

    private EventTable() {}

    public static String of(List<EventRuns.Result> results) {
        StringBuilder text = new StringBuilder(HEAD);
        results.forEach(result ->
                text.append("| " + result.nodes() + " | " + result.peer().name() + " | "
                        + result.peer().settings() + " | " + NumberText.spread(result.millis()) + " ms | "
                        + rates(result.rate()) + " |\n"));
        return text.toString();
    }

    /** A run that has lost events has no rate. */
    private static String rates(Spread all) {
        Spread complete =
                new Spread(all.values().stream().filter(rate -> rate > 0).toList());
        int lossy = all.values().size() - complete.values().size();
        return NumberText.spread(complete) + (lossy == 0 ? "" : "; " + lossy + " runs lost events");
    }

    /** With and without a subscriber that requests nothing. */
    public static String of(StalledSubscriber.Comparison comparison) {
        return "| | Heap | Events per second, of 10,000 sent | As fast as possible |\n|---|---:|---:|---:|\n"
                + row("no stalled subscriber", comparison.without())
                + row("one stalled subscriber", comparison.with());
    }

    private static String row(String name, StalledSubscriber.Result result) {
        return "| " + name + " | " + NumberText.bytes(result.heapBytes().median()) + " | "
                + NumberText.spread(result.perSecond()) + " | " + NumberText.spread(result.fastest()) + " |\n";
    }
}
