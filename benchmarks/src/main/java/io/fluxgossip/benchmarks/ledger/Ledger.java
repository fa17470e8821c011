package io.fluxgossip.benchmarks.ledger;

import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The costs of events, as a table with a row for each figure and a column for each size of the cluster. Counts are
 * whole numbers; means, ratios and times have decimals. Lower is better for all.
 */
public final class Ledger {

    /** The share by which a figure may exceed its recorded value. */
    private static final double TOLERANCE = 0.25;

    /** The amount by which a count may always grow. Small counts vary that much with the order of random numbers. */
    private static final double COUNT_SLACK = 10;

    /** The amount by which a mean, a ratio or a time may always grow. */
    private static final double DECIMAL_SLACK = 0.5;

    private static final int LABEL_COLUMNS = 4;
    private static final String MISSING = "-";

    /** The values of each run by figure and by number of nodes. */
    private final Map<Run, Map<String, Map<Integer, BigDecimal>>> runs = new TreeMap<>(
            Comparator.comparing(Run::event).thenComparing(Run::cuts).thenComparingLong(Run::seed));

    /** An event with its kind of cuts and its random seed. An event without faults has breaking cuts. */
    public record Run(Event event, Cuts cuts, long seed) {

        /** Returns all combinations that give different runs. */
        public static List<Run> all(List<Event> events, List<Cuts> cuts, List<Long> seeds) {
            return events.stream()
                    .flatMap(event -> (event.hasFault() ? cuts : List.of(Cuts.BREAKING))
                            .stream().flatMap(kind -> seeds.stream().map(seed -> new Run(event, kind, seed))))
                    .distinct()
                    .toList();
        }

        private String cutsText() {
            return event.hasFault() ? cuts.name().toLowerCase(Locale.ROOT) : MISSING;
        }

        @Override
        public String toString() {
            return event + (event.hasFault() ? ", " + cutsText() : "") + ", seed " + seed;
        }
    }

    /** Simulates a run among this many nodes, 3 or more, and returns its figures. */
    public static Ledger measure(Run run, int nodes) {
        Ledger measured = new Ledger();
        run.event()
                .measure(nodes, run.seed(), run.cuts())
                .forEach((figure, value) -> measured.put(run, figure, nodes, value));
        return measured;
    }

    /**
     * Reads a file that contains the text of {@link #toString}. A missing or empty file gives an empty ledger.
     *
     * @throws IllegalArgumentException if a line is malformed
     */
    public static Ledger read(Path file) throws IOException {
        Ledger ledger = new Ledger();
        List<String> lines = Files.exists(file) ? Files.readAllLines(file) : List.of();
        for (int line = 0; line < lines.size(); line++) {
            try {
                ledger.parse(cellsOf(lines.get(0)), cellsOf(lines.get(line)), line == 0);
            } catch (IllegalArgumentException malformed) {
                throw new IllegalArgumentException(
                        "line " + (line + 1) + " of " + file + " is not part of a ledger: " + malformed.getMessage(),
                        malformed);
            }
        }
        return ledger;
    }

    private static List<String> cellsOf(String line) {
        return List.of(line.strip().split(" +"));
    }

    private void parse(List<String> headings, List<String> cells, boolean isHeader) {
        if (!headings.get(0).equals("event") || cells.size() != headings.size() || cells.size() < LABEL_COLUMNS) {
            throw new IllegalArgumentException("expected event, cuts, seed, figure and a value for each size");
        }
        if (isHeader) {
            return;
        }
        Cuts cuts = cells.get(1).equals(MISSING) ? Cuts.BREAKING : Cuts.valueOf(constantName(cells.get(1)));
        Run run = new Run(Event.valueOf(constantName(cells.get(0))), cuts, Long.parseLong(cells.get(2)));
        for (int column = LABEL_COLUMNS; column < cells.size(); column++) {
            if (!cells.get(column).equals(MISSING)) {
                put(run, cells.get(3), Integer.parseInt(headings.get(column)), new BigDecimal(cells.get(column)));
            }
        }
    }

    private static String constantName(String text) {
        return text.toUpperCase(Locale.ROOT).replace('-', '_');
    }

    private void put(Run run, String figure, int nodes, BigDecimal value) {
        runs.computeIfAbsent(run, first -> new LinkedHashMap<>())
                .computeIfAbsent(figure, first -> new TreeMap<>())
                .put(nodes, value);
    }

    /** Receives one value of a ledger. */
    @FunctionalInterface
    private interface ValueConsumer {
        void accept(Run run, String figure, int nodes, BigDecimal value);
    }

    private void forEach(ValueConsumer consumer) {
        runs.forEach((run, figures) -> figures.forEach(
                (figure, values) -> values.forEach((nodes, value) -> consumer.accept(run, figure, nodes, value))));
    }

    /** Returns a figure of a run among this many nodes; empty if it is not recorded. */
    Optional<BigDecimal> valueOf(Run run, String figure, int nodes) {
        return Optional.ofNullable(
                runs.getOrDefault(run, Map.of()).getOrDefault(figure, Map.of()).get(nodes));
    }

    /** Adds the values of another ledger. They replace values of the same run, figure and size. */
    public void putAll(Ledger other) {
        other.forEach(this::put);
    }

    /** Describes each figure of this ledger that exceeds its recorded value by more than the tolerance, or has none. */
    public List<String> excessesOver(Ledger recorded) {
        List<String> excesses = new ArrayList<>();
        forEach((run, figure, nodes, value) -> {
            BigDecimal before = recorded.valueOf(run, figure, nodes).orElse(null);
            if (before == null || value.doubleValue() > limitOf(before)) {
                excesses.add(run + ", " + nodes + " nodes: " + figure + " is " + value
                        + (before == null ? ", and not recorded" : ", recorded " + before));
            }
        });
        return excesses;
    }

    private static double limitOf(BigDecimal recorded) {
        double slack = recorded.scale() == 0 ? COUNT_SLACK : DECIMAL_SLACK;
        return recorded.doubleValue() + Math.max(slack, TOLERANCE * recorded.doubleValue());
    }

    /** Returns the table, with aligned columns. */
    @Override
    public String toString() {
        SortedSet<Integer> sizes = new TreeSet<>();
        forEach((run, figure, nodes, value) -> sizes.add(nodes));
        StringBuilder table = new StringBuilder(row(sizes, String::valueOf, "event", "cuts", "seed", "figure"));
        runs.forEach((run, figures) -> figures.forEach((figure, values) -> table.append(row(
                sizes,
                nodes -> Objects.toString(values.get(nodes), MISSING),
                run.event(),
                run.cutsText(),
                run.seed(),
                figure))));
        return table.toString();
    }

    private static String row(SortedSet<Integer> sizes, Function<Integer, String> cell, Object... labels) {
        return sizes.stream()
                .map(nodes -> String.format(" %11s", cell.apply(nodes)))
                .collect(Collectors.joining("", String.format("%-19s %-8s %-4s %-28s", labels), "\n"));
    }
}
