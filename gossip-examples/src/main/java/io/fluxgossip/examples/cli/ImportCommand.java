package io.fluxgossip.examples.cli;

import io.fluxgossip.Put;
import io.fluxgossip.Topic;
import io.fluxgossip.examples.cli.DumpLines.Content;
import io.fluxgossip.examples.cli.DumpLines.Line;
import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Version;
import io.fluxgossip.model.internal.Names;
import io.fluxgossip.protocol.store.StagedSegments;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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

    /**
     * Number of values for which the members get the time limit once. An import that is too large for one step waits
     * for them after that many, and reports its progress.
     */
    private static final int BATCH = 10_000;

    @Parameters(
            index = "1",
            paramLabel = "FILE",
            description = "File with a JSON object for each value, or an array of them; - is standard input.")
    private String file = "";

    private Content content = new Content(List.of(), 0, List.of());

    @Override
    void checkArguments() {
        super.checkArguments();
        content = new InputFile(file).read(in -> DumpLines.read(in, topic()));
    }

    @Override
    int run(ObservedCluster observed, Output out) {
        Topic<Bytes, Bytes> topic = observed.writable(topic());
        if (content.isEmpty()) {
            observed.warn("the input has no values; the command that wrote it may have failed");
        }
        content.warnings().forEach(observed::warn);
        List<Line> current = content.lines();
        boolean isOneStep = current.size() <= StagedSegments.MAX_STEP_WRITES;
        if (!isOneStep) {
            observed.warn("the import is not one step, which has at most " + StagedSegments.MAX_STEP_WRITES
                    + " values; readers see it arrive in parts");
        }
        int stepSize = isOneStep ? current.size() : BATCH;
        for (int from = 0; from < current.size(); from += stepSize) {
            int to = Math.min(from + stepSize, current.size());
            try {
                importStep(observed, topic, current.subList(from, to));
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
                .put("skipped", content.skipped());
        out.line(result.put("result", current.size() + " values are imported"), "result");
        return 0;
    }

    private static void importStep(ObservedCluster observed, Topic<Bytes, Bytes> topic, List<Line> lines) {
        Map<Bytes, Bytes> values = new LinkedHashMap<>();
        Map<Bytes, Put> lifetimes = new HashMap<>();
        Put byDefault = observed.defaultPutOf(topic.name());
        for (Line line : lines) {
            values.put(line.key(), line.value());
            lifetimes.put(line.key(), lifetimeOf(line).orElse(byDefault));
        }
        Version last = observed.writeStep(topic, values, key -> lifetimes.getOrDefault(key, byDefault))
                .blockOptional()
                .orElseThrow();
        Flux<Version> writes = Flux.fromIterable(lines)
                .mapNotNull(line -> topic.entry(line.key()))
                .map(Entry::version)
                .filter(version -> version.origin().equals(last.origin()))
                .concatWithValues(last);
        observed.confirmAll(topic, writes, Math.ceilDiv(lines.size(), BATCH));
    }

    /** A member reports a value beyond its {@code maxEntryBytes} like a full topic, and does not name the key. */
    private static String describeLargest(List<Line> batch) {
        Line largest = Collections.max(
                batch, Comparator.comparingInt(line -> line.value().size()));
        return "the largest, '" + Names.onOneLine(largest.key().toString()) + "', has "
                + largest.value().size() + " bytes";
    }

    private static Optional<Put> lifetimeOf(Line line) {
        long leftMillis = line.leftMillis(Instant.now());
        return leftMillis == 0 ? Optional.empty() : Optional.of(Put.expiring(Duration.ofMillis(leftMillis)));
    }
}
