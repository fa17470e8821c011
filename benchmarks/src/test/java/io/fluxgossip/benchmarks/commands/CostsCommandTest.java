package io.fluxgossip.benchmarks.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.benchmarks.simulator.Scenario;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.FieldSource;

/** Commands write their tables into a page, and leave the rest of it as it is. */
@Tag("slow")
class CostsCommandTest {

    private static final Path STRATEGIES = Path.of("../benchmarks/results/strategies.md");

    @TempDir
    private Path folder = Path.of("replaced");

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @Test
    void quickWritesARowForEachStrategyAndLoss() throws IOException {
        Path page = folder.resolve("page.md");
        assertThat(execute("costs", "--quick", "--out", page.toString())).isZero();
        assertThat(rowsOf(page)).isEqualTo(rowsOf(Scenario.few())).hasSize(18);
        assertThat(Files.readString(page))
                .containsPattern("\\| `flood\\(full\\)` \\| .* \\| 81.0 \\| .* \\| 100 ms \\| 100 ms \\| none \\|")
                .containsPattern("\\| `direct` \\| .* \\| 9.0 \\| .* \\| 100 ms \\| 100 ms \\| none \\|")
                .containsPattern("ms, repaired \\| [0-9.]+ % \\|");
        assertThat(out.toString()).isEmpty();
        assertThat(err.toString()).hasLineCount(18);
    }

    @Test
    void secondRunRewritesSameTablesAndKeepsSurroundingText() throws IOException {
        Path page = folder.resolve("page.md");
        execute("costs", "--quick", "--out", page.toString());
        String tables = Files.readString(page);
        Files.writeString(page, "before\n" + tables.replace("81.0", "80.0") + "after\n");
        assertThat(execute("costs", "--quick", "--out", page.toString())).isZero();
        assertThat(Files.readString(page)).isEqualTo("before\n" + tables + "after\n");
    }

    @Test
    void withoutAPageTheTablesGoToStdout() {
        assertThat(execute("costs", "--quick")).isZero();
        assertThat(out.toString()).startsWith("## 10 nodes, nothing is lost\n").endsWith(" |\n");
    }

    @Test
    void thePageInTheDocumentationHasTheRowsOfTheFullCommand() throws IOException {
        assertThat(rowsOf(STRATEGIES)).isEqualTo(rowsOf(Scenario.all()));
    }

    /** The command reports the first invalid library. An unknown second one ends it before it measures anything. */
    @ParameterizedTest
    @FieldSource("io.fluxgossip.benchmarks.commands.Main#IN_PROCESSES")
    void processesAcceptsEachOfItsDefaultLibraries(String library) {
        assertThat(execute("processes", "--peer", library, "--peer", "unknown")).isEqualTo(2);
        assertThat(err.toString()).contains("there is no library 'unknown'");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "\"\"                          | benchmarks: Missing required subcommand",
                "fly                           | benchmarks: Unmatched argument at index 0: 'fly'",
                "costs --colour red            | benchmarks costs: Unknown options: '--colour', 'red'",
                "costs --quick now             | benchmarks costs: Unmatched argument at index 2: 'now'",
                "costs --out                   | benchmarks costs: Missing required parameter for option '--out' (<page>)",
                "costs --out no/such/folder/p  | benchmarks costs: --out: no page can be written at 'no/such/folder/p'",
                "costs --out src               | benchmarks costs: --out: no page can be written at 'src'",
                "reconciliation --out src      | benchmarks reconciliation: --out: no page can be written at 'src'",
                "costs --out pom.xml           | benchmarks costs: --out: 'pom.xml' has no markers",
                "processes --nodes 5,1         | benchmarks processes: --nodes: a cluster has 2 to 64 nodes, not 1",
                "processes --nodes many        | benchmarks processes: Invalid value for option '--nodes' (<n>)",
                "processes --turns 0           | benchmarks processes: --turns must be at least 1, was 0",
                "processes --peer nobody       | benchmarks processes: --peer: there is no library 'nobody'",
                "jmh --out src                 | benchmarks jmh: --out: no page can be written at 'src'",
                "report --turns 0              | benchmarks report: --turns must be at least 1, was 0",
                "report --section weather      | benchmarks report: Invalid value for option '--section' (<name>)",
                "report --out pom.xml          | benchmarks report: --out: 'pom.xml' has no markers"
            })
    void aBadArgumentIsOneLineOnStderrAndStatus2(String line, String message) {
        assertThat(execute(line.isEmpty() ? new String[0] : line.split(" ", -1)))
                .isEqualTo(2);
        assertThat(err.toString().replace(File.separatorChar, '/'))
                .startsWith(message)
                .hasLineCount(1);
        assertThat(out.toString()).isEmpty();
    }

    /** Returns the strategy of each row, prefixed with the heading of its table. */
    private static List<String> rowsOf(Path page) throws IOException {
        List<String> rows = new ArrayList<>();
        String heading = "";
        for (String line : Files.readAllLines(page)) {
            heading = line.startsWith("## ") ? line : heading;
            if (line.startsWith("| `")) {
                rows.add(heading + ": " + line.substring(3, line.indexOf('`', 3)));
            }
        }
        return rows;
    }

    private static List<String> rowsOf(List<Scenario> scenarios) {
        return scenarios.stream()
                .map(scenario -> String.format(
                        "## %s nodes, %s: %s",
                        scenario.nodes() == 1_000 ? "1,000" : scenario.nodes(),
                        scenario.loss() == 0 ? "nothing is lost" : "10 % is lost",
                        scenario.strategy()))
                .toList();
    }

    private int execute(String... arguments) {
        return Main.commandLine()
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .execute(arguments);
    }
}
