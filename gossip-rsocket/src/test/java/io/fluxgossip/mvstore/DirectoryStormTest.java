package io.fluxgossip.mvstore;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.rsocket.RSocketGossip;
import io.fluxgossip.storm.Coverage;
import io.fluxgossip.storm.StormSeeds;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Starts, kills and renames the node of one directory, with failed starts and copies of the directory in between. */
@Tag("storm")
@Tag("real-time")
@Tag("slow")
class DirectoryStormTest {

    private static final Duration LIMIT = ofSeconds(20);
    private static final TopicSpec<String, String> KEYS =
            TopicSpec.of("keys", Codec.utf8(), Codec.utf8()).durable();

    private enum Check {
        RESTART,
        START_FROM_A_COPY,
        START_AFTER_A_FAILED_ONE
    }

    private static RSocketGossip anyNodeIn(Path directory, Random random) {
        return RSocketGossip.cluster("shop").name("node-" + random.nextInt(3)).storage(MvStorage.in(directory));
    }

    /** The copy of a running node's directory between two writes is what a kill leaves. File times are random. */
    private static Path copyOf(Path directory, Random random) throws IOException {
        Path copy = Files.createTempDirectory(directory.toAbsolutePath().resolveSibling(""), "copy");
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.sorted().toList()) {
                Files.setLastModifiedTime(
                        Files.copy(file, copy.resolve(file.getFileName())),
                        FileTime.fromMillis(random.nextInt(1 << 30)));
            }
        }
        return copy;
    }

    @Test
    void noConfirmedWriteIsLostAndNoDeletedKeyReturns(@TempDir Path root) {
        StormSeeds.each("storm of directories", 3, List.of(Check.values()), seed -> {
            try {
                run(seed, Files.createTempDirectory(root, "seed"));
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        });
    }

    private static void run(long seed, Path root) throws IOException {
        Random random = new Random(seed);
        Map<String, String> confirmed = new HashMap<>();
        Path directory = root.resolve("first");
        Check next = Check.RESTART;
        for (int run = 0; run < 12; run++) {
            try (GossipNode node = anyNodeIn(directory, random).startNow(LIMIT)) {
                Topic<String, String> keys = node.topic(KEYS);
                keys.ready().block(LIMIT);
                assertThat(keys.snapshot()).as("run %d", run).isEqualTo(confirmed);
                Coverage.countIf(!confirmed.isEmpty(), next);
                next = Check.RESTART;
                String added = "key-" + random.nextInt(6);
                String removed = "key-" + random.nextInt(6);
                keys.put(added, "run " + run).then(keys.remove(removed)).block(LIMIT);
                confirmed.put(added, "run " + run);
                confirmed.remove(removed);
                assertThatThrownBy(anyNodeIn(directory, random).start()::block).hasMessageContaining("in use");
                if (random.nextBoolean()) {
                    directory = copyOf(directory, random);
                    next = Check.START_FROM_A_COPY;
                }
            }
            if (random.nextBoolean()) {
                try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
                    RSocketGossip failing = anyNodeIn(directory, random).bind("127.0.0.1", taken.getLocalPort());
                    assertThatThrownBy(() -> failing.startNow(LIMIT)).hasMessageContaining(":" + taken.getLocalPort());
                    next = Check.START_AFTER_A_FAILED_ONE;
                }
            }
            if (random.nextBoolean()) {
                directory = copyOf(directory, random);
            }
        }
    }
}
