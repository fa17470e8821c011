package io.fluxgossip.mvstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.model.Fsync;
import io.fluxgossip.rsocket.Cluster;
import io.fluxgossip.rsocket.RSocketGossip;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;

/** A node that starts with a truncated file keeps a copy of it. */
class TruncatedFileTest {

    private static final TopicSpec<String, String> SPEC =
            TopicSpec.of("t", Codec.utf8(), Codec.utf8()).durable(Fsync.eachWrite());

    private static GossipNode start(Path directory) {
        return RSocketGossip.cluster("shop")
                .name("a")
                .node(spec -> spec.storage(MvStorage.in(directory)))
                .startNow(Cluster.LIMIT);
    }

    @Test
    @Tag("slow")
    void aTruncatedFileIsKeptAndReported(@TempDir Path all) throws IOException {
        try (GossipNode node = start(all)) {
            Flux.range(0, 100)
                    .concatMap(i -> node.topic(SPEC).put("k" + i, "v".repeat(600)))
                    .blockLast(Cluster.LIMIT);
        }
        byte[] whole = Files.readAllBytes(all.resolve("a.mv"));
        for (int length : new int[] {100, 8_192, 12_288, whole.length / 2, whole.length - 4_096, whole.length - 1}) {
            Path directory = Files.createTempDirectory(all, "cut");
            byte[] cut = Arrays.copyOf(whole, length);
            Files.write(directory.resolve("a.mv"), cut);
            start(directory).close();
            try (Stream<Path> found = Files.list(directory)) {
                assertThat(found.filter(file -> file.toString().contains(".damaged-")))
                        .as("cut to %d bytes", length)
                        .singleElement()
                        .satisfies(kept -> assertThat(kept).hasBinaryContent(cut));
            }
        }
    }
}
