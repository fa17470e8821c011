package io.fluxgossip.examples.cli;

import io.fluxgossip.Put;
import io.fluxgossip.Topic;
import io.fluxgossip.examples.cli.DumpLines.Imported;
import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.internal.Names;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;
import reactor.core.publisher.Flux;
import tools.jackson.databind.node.ObjectNode;

/** The command {@code gossip import}. */
@Command(
        name = "import",
        description = "Writes the lines of get --json or store --dump to a topic of values, and ends"
                + " when the members that have it open hold all. Replaces newer values too, and deletes nothing.")
final class ImportCommand extends TopicCommand {

    /** Number of values after which the command waits for the members, and reports its progress. */
    private static final int BATCH = 10_000;

    @Parameters(
            index = "1",
            paramLabel = "FILE",
            description = "File with a JSON object for each value, or an array of them; - is standard input.")
    private String file = "";

    private List<Imported> lines = List.of();
    private final Set<String> unknownFields = new TreeSet<>();

    @Override
    void checkArguments() {
        super.checkArguments();
        List<Optional<Imported>> all =
                new InputFile(file).read(in -> DumpLines.readFor(topic(), in, unknownFields::add));
        lines = all.stream().flatMap(Optional::stream).toList();
        if (lines.isEmpty() && !all.isEmpty()) {
            throw new IllegalArgumentException(file + " has only lines of other topics than '" + topic() + "'");
        }
    }

    @Override
    int run(ObservedCluster observed, Output out) {
        Topic<Bytes, Bytes> topic = observed.writable(topic());
        if (lines.isEmpty()) {
            observed.warn("the input has no values; the command that wrote it may have failed");
        }
        if (!unknownFields.isEmpty()) {
            observed.warn("ignoring unknown fields "
                    + unknownFields.stream().limit(10).map(Names::onOneLine).toList()
                    + "; a lifetime is ttlMillis or expires");
        }
        Instant now = Instant.now();
        List<Imported> current = lines.stream()
                .filter(line -> !line.isOwned()
                        && (line.expires() == null || line.expires().isAfter(now)))
                .toList();
        if (current.size() < lines.size()) {
            observed.warn(
                    "skipping " + (lines.size() - current.size()) + " values that have expired or belong to a member");
        }
        if (current.stream().anyMatch(line -> line.expires() == null && line.ttlMillis() == 0)) {
            observed.warnOfLifetime(topic(), "values without one in the file never end");
        }
        for (int from = 0; from < current.size(); from += BATCH) {
            int to = Math.min(from + BATCH, current.size());
            try {
                observed.confirmAll(
                        topic,
                        Flux.fromIterable(current.subList(from, to))
                                .concatMap(line -> topic.put(line.key(), line.value(), lifetimeOf(line))));
            } catch (CommandFailedException failure) {
                throw new CommandFailedException(from + " of " + current.size()
                        + " values are imported, and some of the next " + (to - from) + " may be ("
                        + describeLargest(current.subList(from, to)) + "): " + failure.getMessage());
            }
            if (to < current.size()) {
                observed.warn(to + " of " + current.size() + " values are imported");
            }
        }
        ObjectNode result = Output.row()
                .put("topic", topic())
                .put("imported", current.size())
                .put("skipped", lines.size() - current.size());
        out.line(result.put("result", current.size() + " values are imported"), "result");
        return 0;
    }

    /** A member reports a value beyond its {@code maxEntryBytes} like a full topic, and does not name the key. */
    private static String describeLargest(List<Imported> batch) {
        Imported largest = Collections.max(
                batch, Comparator.comparingInt(line -> line.value().size()));
        return "the largest, '" + Names.onOneLine(largest.key().toString()) + "', has "
                + largest.value().size() + " bytes";
    }

    private static Put lifetimeOf(Imported line) {
        if (line.expires() != null) {
            Duration left = Duration.between(Instant.now(), line.expires());
            return Put.expiring(Collections.max(List.of(left, Duration.ofMillis(1))));
        }
        return line.ttlMillis() == 0 ? Put.plain() : Put.expiring(Duration.ofMillis(line.ttlMillis()));
    }
}
