package io.fluxgossip.benchmarks.ledger;

import io.fluxgossip.benchmarks.charts.LogChart;
import io.fluxgossip.model.Mode;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

/** The picture of staleness against offered load on a thin line, for each mode. */
public final class ThinLineChart {

    private static final List<Integer> LOADS = List.of(10, 25, 50, 75, 90, 110, 130, 160, 200, 300, 500, 1_000);

    private ThinLineChart() {}

    public static String svg(Consumer<String> progress) {
        return LogChart.logLog("Offered load, % of the line", "Staleness, s")
                .line("sync()", "#2f81f7", curve(Mode.sync(), progress))
                .line("sync(1 s)", "#3fa34d", curve(Mode.sync(Duration.ofSeconds(1)), progress))
                .line("async(1 s)", "#d9822b", curve(Mode.async(Duration.ofSeconds(1)), progress))
                .dotted("adaptive(1 s)", "#a371f7", curve(Mode.adaptive(Duration.ofSeconds(1)), progress))
                .svg();
    }

    private static List<LogChart.Point> curve(Mode mode, Consumer<String> progress) {
        List<LogChart.Point> points = LOADS.stream()
                .map(percent -> new LogChart.Point(percent, ThinLine.stalenessAt(mode, percent / 100.0)))
                .toList();
        progress.accept(mode + ": "
                + points.stream()
                        .map(point -> String.format(Locale.ROOT, "%.0f %% %.2f s", point.x(), point.y()))
                        .toList());
        return points;
    }
}
