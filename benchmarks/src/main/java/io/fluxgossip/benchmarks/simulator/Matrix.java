package io.fluxgossip.benchmarks.simulator;

import io.fluxgossip.benchmarks.tables.NumberText;
import io.fluxgossip.benchmarks.tables.Table;
import io.fluxgossip.model.Reconciliation;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** The cost for two nodes to find their difference and become equal, for each form of digest. */
public final class Matrix {

    /** Number of runs that are averaged. In half of them, the node that holds more starts the exchange. */
    private static final int SEEDS = 4;

    private final List<Cell> cells;
    private final Consumer<Row> done;

    /**
     * Measures these cells.
     *
     * @param done receives each row, in any order
     */
    public Matrix(List<Cell> cells, Consumer<Row> done) {
        this.cells = cells;
        this.done = done;
    }

    /**
     * The mean cost of each form of digest for one cell.
     *
     * @param bytes the size of all messages in both directions
     */
    public record Row(Cell cell, Map<Reconciliation, Long> bytes) {

        /** Returns the cheapest form other than {@link Reconciliation#auto()}. */
        public Reconciliation best() {
            return bytes.keySet().stream()
                    .filter(form -> form != Reconciliation.auto())
                    .min((a, b) -> Long.compare(bytesOf(a), bytesOf(b)))
                    .orElseThrow();
        }

        public long bytesOf(Reconciliation form) {
            return bytes.getOrDefault(form, 0L);
        }

        /** The most that the default may cost: 1.3 times the best form plus 64 bytes. */
        public long bound() {
            return bytesOf(best()) * 13 / 10 + 64;
        }

        public boolean holds() {
            return bytesOf(Reconciliation.auto()) <= bound();
        }
    }

    public List<Row> measure() {
        return cells.parallelStream().map(this::row).toList();
    }

    private Row row(Cell cell) {
        Map<Reconciliation, Long> bytes = new EnumMap<>(Reconciliation.class);
        for (Reconciliation form : Reconciliation.values()) {
            bytes.put(form, mean(cell, form));
        }
        Row row = new Row(cell, bytes);
        done.accept(row);
        return row;
    }

    private static long mean(Cell cell, Reconciliation form) {
        return Math.round(LongStream.rangeClosed(1, SEEDS)
                .map(seed -> new Meeting(cell, form, seed).bytes())
                .average()
                .orElseThrow());
    }

    /** Returns the costs of all forms for the largest topic, and for differences on one side. */
    public static Table table(List<Row> rows) {
        List<String> headings = new ArrayList<>(List.of("origins", "missing"));
        Stream.of(Reconciliation.values()).forEach(form -> headings.add(form.toString()));
        headings.add("auto / best");
        Table table = new Table(headings);
        int mostKeys = rows.stream().mapToInt(row -> row.cell().keys()).max().orElse(0);
        rows.stream()
                .filter(row -> row.cell().keys() == mostKeys)
                .filter(row -> row.cell().missing() == 0 || row.cell().overlap() == Cell.Overlap.ONE_SIDE)
                .forEach(row -> table.row(cellsOf(row)));
        return table;
    }

    private static List<String> cellsOf(Row row) {
        Cell cell = row.cell();
        String missing = cell.missing() == cell.keys() ? "all" : NumberText.count(cell.missing());
        List<String> cells = new ArrayList<>(List.of(NumberText.count(cell.origins()), missing));
        for (Reconciliation form : Reconciliation.values()) {
            String bytes = NumberText.count(row.bytesOf(form));
            cells.add(form == row.best() ? "**" + bytes + "**" : bytes);
        }
        cells.add(NumberText.fixed(2, row.bytesOf(Reconciliation.auto()) / (double) row.bytesOf(row.best())));
        return cells;
    }
}
