package io.fluxgossip.benchmarks.commands;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The command {@code ledger} prints what it measures, and replaces only those values in its file. */
class LedgerCommandTest {

    @TempDir
    private Path folder = Path.of("replaced");

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    private int execute(Path file, String options) {
        Stream<String> arguments =
                Stream.concat(Stream.of("ledger", "--file", file.toString()), Stream.of(options.split(" ")));
        return Main.commandLine()
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .execute(arguments.toArray(String[]::new));
    }

    @Test
    void measuredValuesReplaceRecordedOnesAndOthersStay() throws IOException {
        Path file =
                Files.writeString(folder.resolve("ledger.txt"), "event cuts seed figure 3 99\njoin - 1 dials 77 88\n");
        assertThat(execute(file, "--nodes 3 --events join")).isZero();
        assertThat(Files.readString(file))
                .containsPattern("join +- +1 +dials +3 +88\n")
                .containsPattern("join +- +1 +connections +6 +-\n")
                .containsPattern("join +- +1 +connections-per-node +3.00 +-\n")
                .containsPattern("join +- +1 +copies-of-next-write +1.00 +-\n");
        assertThat(out.toString()).containsPattern("join +- +1 +dials +3\n");
    }

    @Test
    void onlyEventsWithAFaultRunForEachKindOfCut() {
        assertThat(execute(folder.resolve("new.txt"), "--nodes 3 --seeds 7,8 --events cold-start,crash"))
                .isZero();
        assertThat(err.toString())
                .hasLineCount(6)
                .contains("1/6 cold-start, seed 7, 3 nodes", "6/6 crash, silent, seed 8, 3 nodes");
    }

    @ParameterizedTest
    @CsvSource({
        "ledger.txt, --nodes 2, '--nodes must be at least 3, was 2'",
        "ledger.txt, --events quake, cold-start",
        "missing/ledger.txt, --nodes 3, there is no directory"
    })
    void invalidOptionIsRefusedBeforeAnythingIsMeasured(String file, String options, String message) {
        assertThat(execute(folder.resolve(file), options)).isEqualTo(2);
        assertThat(err.toString()).hasLineCount(1).contains(message);
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void fileThatIsNoLedgerIsNotOverwritten() throws IOException {
        Path file = Files.writeString(folder.resolve("notes.txt"), "some notes about the costs\n");
        assertThat(execute(file, "--nodes 3")).isEqualTo(2);
        assertThat(err.toString()).contains("line 1 of " + file + " is not part of a ledger");
        assertThat(file).hasContent("some notes about the costs");
    }
}
