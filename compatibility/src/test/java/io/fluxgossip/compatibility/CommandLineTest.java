package io.fluxgossip.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Scripts that were written for the command line of a baseline work with this build. */
@ParameterizedClass
@MethodSource(Baseline.EACH)
@NeedsBaselines
class CommandLineTest {

    private static final Pattern OPTION = Pattern.compile("(?m)^ *(?:-[a-zA-Z], )?(--[a-z-]+)");

    private static final String SESSION = """
            put flags a 1
            get flags a
            get flags b
            state flags
            remove flags a
            mode flags async
            add hits a 2
            get hits a
            add tags a x
            discard tags a x
            members
            agreement flags
            put flags ab 3
            explain flags ab
            watch flags a
            nonsense
            leave
            """;

    /** By input and command, so that this build runs each command once, and not once for each baseline. */
    private static final Map<List<Object>, Program.Result> RESULTS = new HashMap<>();

    private final Baseline baseline;

    CommandLineTest(Baseline baseline) {
        this.baseline = baseline;
    }

    private static String[] command(Path jar, String... arguments) {
        return Stream.concat(Stream.of("-jar", jar.toString()), Stream.of(arguments))
                .toArray(String[]::new);
    }

    private static Program.Result today(String input, String... arguments) {
        return RESULTS.computeIfAbsent(
                List.of(input, List.of(arguments)), key -> Program.java(input, command(Build.COMMAND_LINE, arguments)));
    }

    /**
     * Returns the baseline's result. It is kept for later builds once it has passed the check and has ended like this
     * build, so that a run that the machine has disturbed is not.
     */
    private Program.Result released(Consumer<Program.Result> check, String input, String... arguments)
            throws IOException {
        List<String> inputs =
                Stream.concat(Stream.of(input), Stream.of(arguments)).toList();
        Path kept = KeptOutput.of(baseline).files(inputs, directory -> {
            Program.Result result = Program.java(input, command(baseline.file("gossip.jar"), arguments));
            assertThat(today(input, arguments).exit()).as("exit code").isEqualTo(result.exit());
            check.accept(result);
            Files.writeString(directory.resolve("exit"), String.valueOf(result.exit()));
            Files.write(directory.resolve("lines"), result.lines());
        });
        return new Program.Result(
                Integer.parseInt(Files.readString(kept.resolve("exit"))), Files.readAllLines(kept.resolve("lines")));
    }

    private static Collection<String> options(Program.Result help) {
        return OPTION.matcher(String.join("\n", help.lines()))
                .results()
                .map((MatchResult option) -> option.group(1))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    @ParameterizedTest
    @ValueSource(strings = {"node", "demo", "doctor", "simulate", "replay", "export", "store", "maelstrom"})
    void everyOptionOfBaselineStillExists(String command) throws Exception {
        Program.Result before = released(help -> assertThat(options(help)).isNotEmpty(), "", command, "--help");
        assertThat(options(today("", command, "--help"))).containsAll(options(before));
    }

    @Test
    void everyOutputFieldOfBaselineNodeStillExists() throws Exception {
        String[] node = {
            "node", "--name", "a", "--bind", "127.0.0.1:0", "--topic", "flags", "--counter", "hits", "--set", "tags"
        };
        Program.Result before =
                released(session -> assertThat(JsonFields.of(session.lines())).hasSizeGreaterThan(50), SESSION, node);
        Program.Result after = today(SESSION, node);
        assertThat(JsonFields.missing(before.lines(), after.lines())).isEmpty();
        assertThat(after.exit()).isEqualTo(before.exit());
    }

    @Test
    void everyOutputFieldOfBaselineSimulationStillExists() throws Exception {
        String[] simulate = {"simulate", "--nodes", "10", "--runs", "3", "--json"};
        List<String> before =
                released(run -> assertThat(run.exit()).isZero(), "", simulate).lines();
        assertThat(JsonFields.missing(before, today("", simulate).lines())).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "nonsense",
                "node",
                "node --nonsense",
                "node --name a --bind nowhere",
                "simulate --nodes 0",
                "store /no/such/file",
                "replay /no/such/file",
                "doctor --cluster test 127.0.0.1:1"
            })
    void exitCodesAreTheSame(String arguments) throws Exception {
        String[] words = arguments.isEmpty() ? new String[0] : arguments.split(" ", -1);
        assertThat(today("", words).exit())
                .isEqualTo(released(run -> assertThat(run.lines()).isNotEmpty(), "", words)
                        .exit());
    }
}
