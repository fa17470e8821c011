package io.fluxgossip.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Collection;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Scripts that were written for the command line of the release work with this build. */
@NeedsRelease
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

    private static String[] command(Path jar, String... arguments) {
        return Stream.concat(Stream.of("-jar", jar.toString()), Stream.of(arguments))
                .toArray(String[]::new);
    }

    private static Program.Result today(String input, String... arguments) {
        return Program.java(input, command(Build.COMMAND_LINE, arguments));
    }

    private static Program.Result released(String input, String... arguments) {
        return Program.java(input, command(Release.commandLine(), arguments));
    }

    private static Collection<String> options(Program.Result help) {
        return OPTION.matcher(String.join("\n", help.lines()))
                .results()
                .map((MatchResult option) -> option.group(1))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    @ParameterizedTest
    @ValueSource(strings = {"node", "demo", "doctor", "simulate", "replay", "export", "store", "maelstrom"})
    void everyOptionOfReleaseStillExists(String command) {
        assertThat(options(released("", command, "--help")))
                .isNotEmpty()
                .isSubsetOf(options(today("", command, "--help")));
    }

    @Test
    void everyOutputFieldOfReleaseNodeStillExists() {
        String[] node = {
            "node", "--name", "a", "--bind", "127.0.0.1:0", "--topic", "flags", "--counter", "hits", "--set", "tags"
        };
        Program.Result before = released(SESSION, node);
        assertThat(JsonFields.of(before.lines())).hasSizeGreaterThan(50);
        Program.Result after = today(SESSION, node);
        assertThat(JsonFields.missing(before.lines(), after.lines())).isEmpty();
        assertThat(after.exit()).isEqualTo(before.exit());
    }

    @Test
    void everyOutputFieldOfReleaseSimulationStillExists() {
        String[] simulate = {"simulate", "--nodes", "10", "--runs", "3", "--json"};
        Program.Result before = released("", simulate);
        assertThat(before.exit()).isZero();
        assertThat(JsonFields.missing(before.lines(), today("", simulate).lines()))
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
    void exitCodesAreTheSame(String arguments) {
        String[] words = arguments.isEmpty() ? new String[0] : arguments.split(" ", -1);
        assertThat(today("", words).exit()).isEqualTo(released("", words).exit());
    }
}
