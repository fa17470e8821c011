package io.fluxgossip.benchmarks.tables;

import io.fluxgossip.benchmarks.jmh.JmhRuns;
import io.fluxgossip.benchmarks.jmh.JmhRuns.Row;

/** Results of JMH as Markdown tables. */
public final class JmhTables {

    private static final String HEAD = """
            | | time | ± | allocated |
            |---|---:|---:|---:|
            """;

    private JmhTables() {}

    public static String of(JmhRuns.Results results) {
        StringBuilder text = new StringBuilder(HEAD);
        results.rows().forEach(row -> text.append(row(row)));
        return text + "\nA time is left out where its error exceeds it.\n\n" + heap(results);
    }

    static String heap(JmhRuns.Results results) {
        return "An entry with a key of 16 B and a value of 64 B takes " + NumberText.measured(results.heapWritten())
                + " B of heap on the node that wrote it, and " + NumberText.measured(results.heapHeard())
                + " B on the others.\n";
    }

    private static String row(Row row) {
        String time = row.error() > row.score()
                ? "- | -"
                : NumberText.measured(row.score()) + " " + row.unit() + " | " + NumberText.measured(row.error());
        String allocated = Double.isNaN(row.allocated()) ? "-" : NumberText.number(row.allocated()) + " B";
        return "| `" + row.name() + "` | " + time + " | " + allocated + " |\n";
    }
}
