package io.fluxgossip.examples.cli;

import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.Set;
import picocli.AutoComplete.GenerateCompletion;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IVersionProvider;
import picocli.codegen.docgen.manpage.ManPageGenerator;

/** The command {@code gossip}. */
@Command(
        name = "gossip",
        description = "Replicated state for Java services.",
        subcommands = {
            NodeCommand.class,
            MembersCommand.class,
            TopicsCommand.class,
            GetCommand.class,
            PutCommand.class,
            RemoveCommand.class,
            WatchCommand.class,
            ModeCommand.class,
            DemoCommand.class,
            DoctorCommand.class,
            SimulateCommand.class,
            ReplayCommand.class,
            ExportCommand.class,
            StoreCommand.class,
            MaelstromCommand.class,
            GenerateCompletion.class,
            ManPageGenerator.class
        },
        mixinStandardHelpOptions = true,
        versionProvider = Main.Version.class)
public final class Main {

    private static final Set<String> HIDDEN_COMMANDS = Set.of("generate-completion", "gen-manpage");

    public static void main(String[] args) {
        // Without a locale the JVM would write ASCII, and replace all other characters with question marks.
        System.setOut(new PrintStream(System.out, true, StandardCharsets.UTF_8));
        System.setErr(new PrintStream(System.err, true, StandardCharsets.UTF_8));
        System.exit(commandLine()
                .setOut(new PrintWriter(System.out, true, StandardCharsets.UTF_8))
                .setErr(new PrintWriter(System.err, true, StandardCharsets.UTF_8))
                .execute(args));
    }

    static CommandLine commandLine() {
        Failures failures = new Failures();
        CommandLine main = new CommandLine(new Main());
        main.getSubcommands().values().stream()
                .map(CommandLine::getCommandSpec)
                .filter(command -> HIDDEN_COMMANDS.contains(command.name()))
                .forEach(command -> command.usageMessage().hidden(true));
        return main.setExpandAtFiles(false)
                .setParameterExceptionHandler(failures)
                .setExecutionExceptionHandler(failures);
    }

    /** Reads the version from the manifest of the jar. */
    static final class Version implements IVersionProvider {

        @Override
        public String[] getVersion() {
            String version = Main.class.getPackage().getImplementationVersion();
            return new String[] {"gossip " + Objects.requireNonNullElse(version, "(not packaged)")};
        }
    }
}
