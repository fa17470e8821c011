package io.fluxgossip.benchmarks.tables;

import io.fluxgossip.benchmarks.caches.CacheTrial.Figure;
import io.fluxgossip.benchmarks.jvm.Spread;
import io.fluxgossip.benchmarks.jvm.Turns;
import io.fluxgossip.benchmarks.libraries.CacheLibrary;
import java.util.Locale;
import java.util.Map;

/** Results of caches as a Markdown table. */
public final class CacheTable {

    private CacheTable() {}

    /** Formats the libraries, without those that could not be measured. */
    public static String of(Map<CacheLibrary, Turns<Figure>> results) {
        Table table = new Table(
                "Cache",
                "Hits, %",
                "Stale reads, %",
                "Median delay, ms",
                "99th percentile, ms",
                "Bytes per eviction",
                "Evictions per second");
        results.forEach((library, turns) -> {
            if (!turns.spread(Figure.HITS).isEmpty()) {
                table.row(
                        library.description(),
                        percent(turns.spread(Figure.HITS)),
                        percent(turns.spread(Figure.STALE_READS)),
                        NumberText.spread(turns.spread(Figure.MILLIS)),
                        NumberText.spread(turns.spread(Figure.P99_MILLIS)),
                        NumberText.spread(turns.spread(Figure.BYTES)),
                        NumberText.spread(turns.spread(Figure.RATE)));
            }
        });
        return table.toString();
    }

    private static String percent(Spread shares) {
        return String.format(Locale.ROOT, "%.2f", shares.median());
    }
}
