package io.fluxgossip.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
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

    private Path released() {
        return baseline.file("gossip.jar");
    }

    private static Program.Result run(Path jar, String input, String... arguments) {
        String[] command = Stream.concat(Stream.of("-jar", jar.toString()), Stream.of(arguments))
                .toArray(String[]::new);
        return RESULTS.computeIfAbsent(List.of(input, List.of(command)), key -> Program.java(input, command));
    }

    private static Collection<String> options(Path jar, String command) {
        return OPTION.matcher(String.join("\n", run(jar, "", command, "--help").lines()))
                .results()
                .map((MatchResult option) -> option.group(1))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    @ParameterizedTest
    @ValueSource(strings = {"node", "demo", "doctor", "simulate", "replay", "export", "store", "maelstrom"})
    void everyOptionOfBaselineStillExists(String command) throws Exception {
        Collection<String> before = options(released(), command);
        assertThat(before).isNotEmpty();
        assertThat(options(Build.COMMAND_LINE, command)).containsAll(before);
    }

    @Test
    void everyOutputFieldOfBaselineNodeStillExists() throws Exception {
        String[] node = {
            "node", "--name", "a", "--bind", "127.0.0.1:0", "--topic", "flags", "--counter", "hits", "--set", "tags"
        };
        Program.Result before = run(released(), SESSION, node);
        Program.Result after = run(Build.COMMAND_LINE, SESSION, node);
        assertThat(JsonFields.of(before.lines())).hasSizeGreaterThan(50);
        assertThat(JsonFields.missing(before.lines(), after.lines())).isEmpty();
        assertThat(after.exit()).isEqualTo(before.exit());
    }

    @Test
    void everyOutputFieldOfBaselineSimulationStillExists() throws Exception {
        String[] simulate = {"simulate", "--nodes", "10", "--runs", "3", "--json"};
        List<String> before = run(released(), "", simulate).lines();
        assertThat(JsonFields.missing(
                        before, run(Build.COMMAND_LINE, "", simulate).lines()))
                .isEmpty();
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
        assertThat(run(Build.COMMAND_LINE, "", words).exit())
                .isEqualTo(run(released(), "", words).exit());
    }
}
