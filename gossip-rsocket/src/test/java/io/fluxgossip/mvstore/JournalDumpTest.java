package io.fluxgossip.mvstore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.groups.Tuple.tuple;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Put;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.StorageException;
import io.fluxgossip.mvstore.JournalDump.Value;
import io.fluxgossip.rsocket.RSocketGossip;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that a journal can be read without its node, and restored for another node. */
@Tag("slow")
class JournalDumpTest {

    private static final Duration LIMIT = Duration.ofSeconds(20);
    private static final TopicSpec<String, String> FLAGS =
            TopicSpec.of("flags", Codec.utf8(), Codec.utf8()).durable();

    private static GossipNode start(Path directory, String name) {
        return RSocketGossip.cluster("shop")
                .name(name)
                .node(spec -> spec.storage(MvStorage.in(directory)))
                .startNow(LIMIT);
    }

    private static void end(GossipNode node) {
        node.dispose();
        node.onDispose().block(LIMIT);
    }

    @Test
    void dumpOfOneNodeIsRestoredOnAnother(@TempDir Path directory, @TempDir Path other) {
        GossipNode node = start(directory, "web-0");
        Topic<String, String> flags = node.topic(FLAGS);
        flags.put("colour", "red").block(LIMIT);
        flags.put("colour", "green").block(LIMIT);
        flags.put("gone", "v").block(LIMIT);
        flags.remove("gone").block(LIMIT);
        flags.put("mine", "v", Put.owned()).block(LIMIT);
        flags.put("short", "v", Put.expiring(Duration.ofHours(1))).block(LIMIT);
        Path file = directory.resolve("web-0.mv");
        assertThatThrownBy(() -> JournalDump.read(file))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("in use");
        end(node);

        JournalDump dump = JournalDump.read(file);
        assertThat(dump.cluster()).isEqualTo("shop");
        assertThat(dump.values())
                .extracting(Value::topic, Value::key, Value::value, Value::writer)
                .containsExactlyInAnyOrder(
                        tuple("flags", Bytes.utf8("colour"), Bytes.utf8("green"), "web-0"),
                        tuple("flags", Bytes.utf8("short"), Bytes.utf8("v"), "web-0"));
        assertThat(dump.values())
                .extracting(Value::ttlMillis)
                .anySatisfy(left ->
                        assertThat(left).isBetween(1L, Duration.ofHours(1).toMillis()));

        new JournalDump("shop", "web-7", dump.values()).write(other.resolve("web-7.mv"));
        assertThatThrownBy(() -> dump.write(other.resolve("web-7.mv"))).hasMessageContaining("exists already");
        GossipNode restored = start(other, "web-7");
        assertThat(restored.topic(FLAGS).snapshot()).isEqualTo(Map.of("colour", "green", "short", "v"));
        end(restored);
    }
}
