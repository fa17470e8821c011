package io.fluxgossip.examples.cli;

import io.fluxgossip.Put;
import io.fluxgossip.Topic;
import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Limits;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command {@code gossip put}. */
@Command(name = "put", description = "Writes a value, and ends when the members that have the topic open hold it.")
final class PutCommand extends TopicCommand {

    @Parameters(index = "1", paramLabel = "KEY", description = "The key.")
    private String key = "";

    @Parameters(
            index = "2",
            arity = "0..1",
            paramLabel = "VALUE",
            description = "The value as the codec of the topic writes it, such as JSON.")
    private Optional<String> text = Optional.empty();

    @Option(
            names = "--value-file",
            paramLabel = "FILE",
            description = "Write the bytes of this file instead of VALUE; - is standard input.")
    private Optional<String> file = Optional.empty();

    private Bytes value = Bytes.utf8("");

    @Option(
            names = "--ttl",
            converter = Durations.class,
            description = "Lifetime of the value, such as 10m (default: that of the topic, or for ever).")
    private Optional<Duration> ttl = Optional.empty();

    private Optional<Put> how = Optional.empty();

    @Option(names = "--force", description = "Also replace JSON by other text, or UTF-8 by other bytes.")
    private boolean isForced;

    @Override
    void checkArguments() {
        super.checkArguments();
        how = ttl.map(Put::expiring);
        if (text.isPresent() == file.isPresent()) {
            throw new IllegalArgumentException("either VALUE or --value-file is required, and not both");
        }
        value = text.map(Bytes::utf8)
                .orElseGet(() -> new InputFile(file.orElseThrow())
                        .read(in -> Bytes.wrap(in.readNBytes(Limits.MAX_ENTRY_BYTES + 1))));
        if (value.size() > Limits.MAX_ENTRY_BYTES) {
            throw new IllegalArgumentException("the value has more than " + Limits.MAX_ENTRY_BYTES + " bytes");
        }
        checkEncoding(key + text.orElse(""));
    }

    @Override
    int run(ObservedCluster observed, Output out) {
        Topic<Bytes, Bytes> topic = observed.writable(topic());
        Optional<String> mismatch = ValueWarnings.mismatchOf(topic.get(Bytes.utf8(key)), value);
        if (mismatch.isPresent() && !isForced) {
            throw new CommandFailedException(
                    "nothing was written, since " + mismatch.get() + ". Use --force to write it anyway");
        }
        ValueWarnings.of(value).forEach(observed::warn);
        out.line(
                observed.confirm(
                        topic, topic.put(Bytes.utf8(key), value, how.orElseGet(() -> observed.defaultPutOf(topic())))),
                "result");
        return 0;
    }
}
