package io.fluxgossip.benchmarks.tables;

import io.fluxgossip.benchmarks.journal.JournalCosts.Row;
import java.util.List;

/** Costs of durable topics as a Markdown table. */
public final class JournalTable {

    private static final String HEAD = """
            | Durable topics, entries of 80 B | Value |
            |---|---:|
            """;

    private JournalTable() {}

    public static String of(List<Row> rows) {
        StringBuilder text = new StringBuilder(HEAD);
        rows.forEach(row -> text.append("| ")
                .append(row.what())
                .append(" | ")
                .append(row.figure())
                .append(" |\n"));
        return text.toString();
    }
}
