package io.fluxgossip.benchmarks.commands;

import io.fluxgossip.benchmarks.journal.JournalCosts;
import io.fluxgossip.benchmarks.tables.JournalTable;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** Topics that outlive their nodes. */
@Command(
        name = "journal",
        description = "What it costs to keep a topic on the disk, and to read it again. The full size, a million"
                + " entries, needs -Xmx6g.",
        mixinStandardHelpOptions = true)
final class JournalCommand extends TablesCommand<List<JournalCosts.Row>> {

    static final int ENTRIES = 1_000_000;
    static final int FEW = 50_000;

    @Option(names = "--quick", description = "A twentieth of the entries.")
    private boolean quick;

    @Override
    List<JournalCosts.Row> measure(CommandSpec command) throws IOException {
        return new JournalCosts(quick ? FEW : ENTRIES, Progress.of(command)).measure();
    }

    @Override
    String tables(List<JournalCosts.Row> rows) {
        return JournalTable.of(rows);
    }
}
