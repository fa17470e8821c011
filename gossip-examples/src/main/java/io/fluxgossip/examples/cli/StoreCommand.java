package io.fluxgossip.examples.cli;

import io.fluxgossip.model.StorageException;
import io.fluxgossip.mvstore.JournalDump;
import io.fluxgossip.mvstore.JournalDump.Value;
import io.fluxgossip.mvstore.MvStorage;
import java.io.CharConversionException;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The command {@code gossip store}, which checks, dumps, restores or edits the file with a node's durable topics. */
@Command(
        name = "store",
        description = "Checks the file with the durable topics of a stopped node, and prints the number of keys."
                + " The exit status is 1 if it cannot be read.",
        mixinStandardHelpOptions = true,
        versionProvider = Main.Version.class)
final class StoreCommand implements Callable<Integer> {

    @Parameters(index = "0", paramLabel = "FILE", description = "File to read or write, <name of the node>.mv.")
    private Path file = Path.of("");

    @ArgGroup
    private Task task = new Task();

    @Option(
            names = "--cluster",
            defaultValue = "gossip",
            description = "With --restore: the cluster of the node (default: ${DEFAULT-VALUE}).")
    private String cluster = "";

    @Spec
    private CommandSpec spec = CommandSpec.create();

    /** The options that exclude each other. */
    private static final class Task {
        @Option(names = "--dump", description = "Print each key with its value as a JSON line.")
        private boolean dump;

        @Option(
                names = "--restore",
                description = "Create the file from such lines on standard input. A node that starts with it writes"
                        + " these values again, so they replace newer values on all members too.")
        private boolean restore;

        @Option(
                names = "--drop",
                paramLabel = "TOPIC",
                description = "Delete a topic from the file. Other nodes keep it.")
        private @Nullable String drop;
    }

    @Override
    public Integer call() throws IOException {
        PrintWriter out = spec.commandLine().getOut();
        if (!task.restore) {
            Failures.warnOfIdle(spec, "--cluster", "without --restore: the file names its cluster");
        }
        try {
            if (task.restore) {
                restore(out);
            } else if (task.drop != null) {
                JournalDump.drop(file, task.drop);
                out.println("topic " + task.drop + " is deleted from " + file);
            } else {
                long nowMillis = System.currentTimeMillis();
                JournalDump dump = JournalDump.read(file);
                (task.dump ? dump.values().stream().map(value -> DumpLines.write(value, nowMillis)) : summary(dump))
                        .forEach(out::println);
            }
        } catch (CharConversionException malformed) {
            throw new BadArgumentException(malformed.getMessage() + "; nothing was restored");
        } catch (StorageException refused) {
            throw new CommandFailedException(String.valueOf(refused.getMessage()));
        }
        if (out.checkError()) {
            throw new CommandFailedException("standard output could not be written, so it is incomplete");
        }
        return 0;
    }

    private void restore(PrintWriter out) throws IOException {
        String node = BadArgumentException.check(() -> MvStorage.nodeOf(file));
        DumpLines.Content content = DumpLines.read(System.in, null);
        if (content.isEmpty()) {
            throw new BadArgumentException(
                    "standard input has no values, so nothing was restored; the command that wrote it may have failed");
        }
        Instant now = Instant.now();
        List<Value> current = content.lines().stream()
                .map(line -> new Value(line.topic(), line.key(), line.value(), "", 0, line.leftMillis(now)))
                .toList();
        new JournalDump(cluster, node, current).write(file);

        out.println(current.size() + " keys are in " + file);
        content.warnings().forEach(this::warn);
        List<String> topics = current.stream().map(Value::topic).distinct().toList();
        List<String> named = DumpLines.firstOf(topics);
        warn("the file has the topics " + named + (topics.size() > named.size() ? " and others" : ""));
        String ofEnvironment = System.getenv().getOrDefault("GOSSIP_CLUSTER", "");
        if (!ofEnvironment.isEmpty() && !ofEnvironment.equals(cluster)) {
            warn("the file is for cluster '" + cluster + "' (--cluster), but GOSSIP_CLUSTER is '" + ofEnvironment
                    + "'");
        }
        warn("a node that starts with this file writes its values again, so they replace newer values on all members"
                + " too. To replace a lost volume, start the node without a file instead");
    }

    private void warn(String line) {
        Failures.say(spec.commandLine(), line);
    }

    private static Stream<String> summary(JournalDump dump) {
        Map<String, Long> keys = dump.values().stream()
                .collect(Collectors.groupingBy(Value::topic, TreeMap::new, Collectors.counting()));
        return Stream.concat(
                Stream.of("node " + dump.node() + " of cluster " + dump.cluster() + ": the file is whole"),
                keys.entrySet().stream().map(topic -> topic.getKey() + ": " + topic.getValue() + " keys"));
    }
}
