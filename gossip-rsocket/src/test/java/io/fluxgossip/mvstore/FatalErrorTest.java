package io.fluxgossip.mvstore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxgossip.Codec;
import io.fluxgossip.Health;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.StorageException;
import io.fluxgossip.protocol.message.Delta;
import io.fluxgossip.protocol.message.Message.State;
import io.fluxgossip.storage.Storage;
import io.fluxgossip.testing.SimulatedCluster;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;

/** An error that Reactor treats as fatal fails the call to the journal like any other failure of the disk. */
@DisabledOnOs(OS.WINDOWS)
class FatalErrorTest implements RecordingFiles.Listener {

    private static final Duration LIMIT = Duration.ofSeconds(20);
    private static final NodeId NODE = new NodeId("n1", 1);
    private static final Storage.JournalRecord RECORD =
            new Storage.JournalRecord(1, 1_000, new State("t", Delta.EMPTY, Delta.EMPTY, true));

    private volatile boolean isFailing;

    @TempDir
    private Path folder = Path.of("replaced");

    @Override
    public void beforeWrite(RecordingFiles.Write write) {}

    @Override
    public void onDisk(Path file) {
        beforeRead();
    }

    @Override
    public void beforeRead() {
        if (isFailing) {
            throw new NoSuchMethodError("missing in this version");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"open", "records", "append", "forget", "close"})
    void errorOnTheThreadOfTheJournalFailsTheCall(String name) {
        Storage storage = MvStorage.in(RecordingFiles.in(folder, this));
        Storage.Journal first = storage.open("shop", NODE).blockOptional(LIMIT).orElseThrow();
        first.append(RECORD, true).then(first.close()).block(LIMIT);
        Storage.Journal journal =
                storage.open("shop", NODE).blockOptional(LIMIT).orElseThrow();
        Mono<?> call = switch (name) {
            case "open" ->
                MvStorage.in(RecordingFiles.in(folder, this).resolve("other")).open("shop", NODE);
            case "records" -> journal.records("t").then();
            case "append" -> journal.append(RECORD, true);
            case "forget" -> journal.forget("t", 1);
            default -> journal.close();
        };

        isFailing = true;
        assertThatThrownBy(() -> call.block(LIMIT))
                .isInstanceOf(StorageException.class)
                .hasRootCauseInstanceOf(NoSuchMethodError.class);

        isFailing = false;
        journal.close().block(LIMIT);
    }

    @Test
    void nodeIsDegradedUntilTheErrorEndsAndLosesNothing() {
        TopicSpec<String, String> spec =
                TopicSpec.of("t", Codec.utf8(), Codec.utf8()).durable();
        Storage storage = new InlineStorage(RecordingFiles.in(folder, this));
        try (SimulatedCluster cluster = SimulatedCluster.of(1, 1, node -> node.storage(storage))) {
            Topic<String, String> topic = cluster.node("n1").topic(spec);
            cluster.advance(Duration.ofSeconds(2));

            isFailing = true;
            topic.put("key", "value").subscribe();
            cluster.advance(Duration.ofSeconds(2));
            assertThat(cluster.node("n1").currentHealth().state()).isEqualTo(Health.State.DEGRADED);

            isFailing = false;
            cluster.advance(Duration.ofSeconds(10));
            assertThat(cluster.node("n1").currentHealth().state()).isEqualTo(Health.State.UP);
            cluster.crash("n1");
            assertThat(cluster.restart("n1").topic(spec).get("key")).isEqualTo("value");
        }
    }
}
