package io.fluxgossip.examples.cli;

import io.fluxgossip.Codec;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.model.Mode;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/** An animation of one update in two clusters: one that pushes and one that uses exchanges, in real time. */
final class Wave {

    private static final int NODES = 24;
    private static final long SEED = 7;
    private static final Duration STEP = Duration.ofMillis(5);
    private static final Duration WARM_UP = Duration.ofSeconds(20);

    /** Length of one loop of the animation, in seconds. */
    private static final double LENGTH = 7;

    /** Pause before the write in each loop, in seconds. */
    private static final double LEAD_IN = 0.7;

    private Wave() {}

    /** The text of an SVG. */
    static String svg() {
        StringBuilder out = new StringBuilder("""
                <svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 440 230" font-family="system-ui, sans-serif" \
                font-size="12" text-anchor="middle" fill="#888">
                """);
        draw(out, 110, "pushed at once", arrivals(Mode.sync()));
        draw(out, 330, "exchanged every second", arrivals(Mode.async(Duration.ofSeconds(1))));
        return out.append("</svg>\n").toString();
    }

    /** Seconds from the write until each node has it. */
    private static double[] arrivals(Mode mode) {
        TopicSpec<String, String> spec =
                TopicSpec.of("flags", Codec.utf8(), Codec.utf8()).mode(mode);
        try (SimulatedCluster cluster = SimulatedCluster.of(NODES, SEED)) {
            cluster.latency(Duration.ofMillis(5), Duration.ofMillis(40));
            List<Topic<String, String>> topics = cluster.topics(spec);
            cluster.advance(WARM_UP);
            topics.getFirst().put("dark-mode", "on").block();
            double[] arrivals = new double[NODES];
            Arrays.fill(arrivals, Double.NaN);
            for (double seconds = 0;
                    Arrays.stream(arrivals).anyMatch(Double::isNaN);
                    seconds += STEP.toMillis() / 1e3) {
                for (int node = 0; node < NODES; node++) {
                    if (Double.isNaN(arrivals[node]) && topics.get(node).containsKey("dark-mode")) {
                        arrivals[node] = seconds;
                    }
                }
                cluster.advance(STEP);
            }
            return arrivals;
        }
    }

    private static void draw(StringBuilder out, int centre, String title, double[] arrivals) {
        double last = Arrays.stream(arrivals).max().orElse(0);
        append(out, "<text x=\"%d\" y=\"108\">%s</text>%n", centre, title);
        append(out, "<text x=\"%d\" y=\"126\">%.2f s</text>%n", centre, last);
        for (int node = 0; node < arrivals.length; node++) {
            double angle = 2 * Math.PI * node / arrivals.length - Math.PI / 2;
            append(
                    out,
                    "<circle cx=\"%.1f\" cy=\"%.1f\" r=\"8\"><animate attributeName=\"fill\" calcMode=\"discrete\""
                            + " dur=\"%.0fs\" repeatCount=\"indefinite\" values=\"#8885;#3b82c4\" keyTimes=\"0;%.4f\"/>"
                            + "</circle>%n",
                    centre + 90 * Math.cos(angle),
                    112 + 90 * Math.sin(angle),
                    LENGTH,
                    (LEAD_IN + arrivals[node]) / LENGTH);
        }
    }

    private static void append(StringBuilder out, String format, Object... arguments) {
        out.append(String.format(Locale.ROOT, format.replace("%n", "\n"), arguments));
    }
}
