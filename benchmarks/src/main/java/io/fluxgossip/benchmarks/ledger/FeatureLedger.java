package io.fluxgossip.benchmarks.ledger;

import io.fluxgossip.benchmarks.ledger.FeatureCluster.Cost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The bytes that each {@link Feature} allocates and sends, at a small size and at a hundred times that. Sent bytes are
 * the same in every run. Allocations vary with the JVM and its compiler, so their growth between the two sizes has a
 * closer limit than their amount.
 */
public final class FeatureLedger {

    private static final double SENT_TOLERANCE = 1.25;
    private static final double ALLOCATION_TOLERANCE = 2;
    private static final double GROWTH_TOLERANCE = 1.5;

    /** Number of bytes that are added to both sides of a comparison, so that a figure near 0 may vary. */
    private static final int SLACK_BYTES = 64;

    private static final int COLUMNS = 6;

    private final Map<String, Row> rows = new LinkedHashMap<>();

    private record Row(int smallSize, Cost small, Cost large) {

        /** Returns the ratio of the allocations at both sizes. A cost that falls counts as constant. */
        double growth() {
            return Math.max(1, ratio(large.allocated(), small.allocated()));
        }

        boolean exceeds(Row recorded) {
            return growth() > GROWTH_TOLERANCE * recorded.growth()
                    || exceeds(small, recorded.small)
                    || exceeds(large, recorded.large);
        }

        private static boolean exceeds(Cost cost, Cost recorded) {
            return ratio(cost.sent(), recorded.sent()) > SENT_TOLERANCE
                    || ratio(cost.allocated(), recorded.allocated()) > ALLOCATION_TOLERANCE;
        }

        private static double ratio(long bytes, long otherBytes) {
            return (double) (bytes + SLACK_BYTES) / (otherBytes + SLACK_BYTES);
        }
    }

    /** Measures a feature, and replaces its row. */
    public void measure(Feature feature) {
        int size = feature.smallSize();
        feature.costAt(size); // loads the classes
        rows.put(feature.name(), new Row(size, feature.costAt(size), feature.costAt(size * Feature.SIZE_FACTOR)));
    }

    /**
     * Reads a file that contains the text of {@link #toString}.
     *
     * @throws IllegalArgumentException if a line is malformed
     */
    static FeatureLedger read(Path file) throws IOException {
        FeatureLedger ledger = new FeatureLedger();
        for (String line : Files.readAllLines(file).stream().skip(1).toList()) {
            String[] cells = line.strip().split(" +", -1);
            if (cells.length != COLUMNS) {
                throw new IllegalArgumentException(file + " has a line without " + COLUMNS + " columns: " + line);
            }
            Cost small = new Cost(Long.parseLong(cells[2]), Long.parseLong(cells[4]));
            Cost large = new Cost(Long.parseLong(cells[3]), Long.parseLong(cells[5]));
            ledger.rows.put(cells[0], new Row(Integer.parseInt(cells[1]), small, large));
        }
        return ledger;
    }

    /** Describes each row of this ledger that exceeds its recorded one by more than the tolerance, or has none. */
    List<String> excessesOver(FeatureLedger recorded) {
        List<String> excesses = new ArrayList<>();
        rows.forEach((name, row) -> {
            Row before = recorded.rows.get(name);
            if (before == null || row.exceeds(before)) {
                excesses.add(name + " is " + row + (before == null ? ", and not recorded" : ", recorded " + before));
            }
        });
        return excesses;
    }

    /** Returns the table, with aligned columns. */
    @Override
    public String toString() {
        StringBuilder table =
                new StringBuilder(line("feature/n", "n", "allocated-n", "allocated-100n", "sent-n", "sent-100n"));
        rows.forEach((name, row) -> table.append(line(
                name,
                row.smallSize,
                row.small.allocated(),
                row.large.allocated(),
                row.small.sent(),
                row.large.sent())));
        return table.toString();
    }

    private static String line(String feature, Object size, Object... figures) {
        return Stream.of(figures)
                .map(figure -> String.format(" %15s", figure))
                .collect(Collectors.joining("", String.format("%-32s %6s", feature, size), "\n"));
    }
}
