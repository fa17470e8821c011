package io.fluxgossip.benchmarks.tables;

import java.util.List;

/** A builder of a Markdown table. The first column is aligned left, and the others right. */
final class Table {

    private final StringBuilder text = new StringBuilder();

    Table(String... headings) {
        this(List.of(headings));
    }

    Table(List<String> headings) {
        row(headings);
        text.append("|---|").append("---:|".repeat(headings.size() - 1)).append('\n');
    }

    Table row(String... cells) {
        return row(List.of(cells));
    }

    Table row(List<String> cells) {
        text.append("| ").append(String.join(" | ", cells)).append(" |\n");
        return this;
    }

    boolean hasRows() {
        return toString().lines().count() > 2;
    }

    @Override
    public String toString() {
        return text.toString();
    }
}
