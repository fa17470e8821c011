package io.fluxgossip.benchmarks.tables;

import io.fluxgossip.benchmarks.journal.DurableWrites;
import io.fluxgossip.benchmarks.journal.JournalCosts.Figure;
import io.fluxgossip.benchmarks.jvm.Turns;
import java.util.List;

/** The costs of a durable topic as a Markdown table. */
public final class JournalTable {

    private JournalTable() {}

    /** Formats the figures that were measured, for a topic with this many entries. */
    public static String of(int entries, Turns<Figure> turns) {
        Table table = new Table(
                "Durable topic, " + NumberText.count(entries) + " entries of 80 B, synced each second", "Value");
        for (Figure figure : Figure.values()) {
            if (!turns.spread(figure).isEmpty()) {
                table.row(figure.label(entries), NumberText.spread(turns.spread(figure)));
            }
        }
        return table.toString();
    }

    /** Formats the rates and bytes of writes that wait for the disk. */
    public static String ofWrites(List<DurableWrites.Row> rows) {
        Table table = new Table("Durable writes of 80 B", "Writes a second", "Bytes to disk per write");
        rows.forEach(row -> table.row(
                row.load(),
                NumberText.count(Math.round(row.writesPerSecond())),
                NumberText.count(Math.round(row.bytesPerWrite()))));
        return table.toString();
    }
}
