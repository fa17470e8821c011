package io.fluxgossip.mvstore;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.Await;
import io.fluxgossip.fixtures.ChildJvm;
import io.fluxgossip.model.StorageException;
import io.fluxgossip.rsocket.RSocketGossip;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Runs a node on a small volume, which a process mounts in a namespace of its own. */
@Tag("long")
@EnabledIfSystemProperty(named = "gossip.namespaces", matches = "true")
class FullVolumeTest {

    private static final Duration LIMIT = ofSeconds(30);
    private static final TopicSpec<String, String> KEYS =
            TopicSpec.of("keys", Codec.utf8(), Codec.utf8()).durable();

    @ParameterizedTest
    @ValueSource(strings = {"values", "values after a bulk load", "log"})
    void deletesAreStoredOnAVolumeThatIsFullOf(String filling, @TempDir Path volume) throws Exception {
        runOn(volume, 8, getClass(), List.of(filling));
    }

    /** Each delete leaves 20 B, so a quarter of the data is 43 % of the smallest entries. */
    @ParameterizedTest
    @CsvSource({"8, 20, 43", "8, 20, 100", "8, 1000, 25", "64, 10, 25", "64, 10, 100", "500, 10, 25", "500, 1000, 25"})
    void writesWorkAgainAfterDeletes(int keyBytes, int valueBytes, int percent, @TempDir Path volume) throws Exception {
        runOn(volume, 8, Deletes.class, List.of("" + keyBytes, "" + valueBytes, "" + percent));
    }

    @Test
    void advisedVolumeAcceptsEachOverwriteInSeveralRuns(@TempDir Path volume) throws Exception {
        runOn(volume, 4 * Overwrites.DATA_MB + 10, Overwrites.class, List.of());
    }

    /** Overwrites all values as fast as the disk allows, and restarts while the journal is large. */
    static final class Overwrites {

        static final int DATA_MB = 20;

        private Overwrites() {}

        public static void main(String[] arguments) {
            RSocketGossip shop = RSocketGossip.cluster("shop").storage(MvStorage.in(Path.of(arguments[0])));
            for (int run = 0; run < 4; run++) {
                try (GossipNode node = shop.startNow(LIMIT)) {
                    Topic<String, String> keys = node.topic(KEYS);
                    node.ready().block(LIMIT);
                    for (int batch = 0; batch < 3 * DATA_MB; batch++) {
                        keys.putAll(megabyte(batch % DATA_MB)).block(LIMIT);
                    }
                }
            }
        }

        private static Map<String, String> megabyte(int number) {
            return IntStream.range(0, 1_000)
                    .boxed()
                    .collect(Collectors.toMap(i -> number + "/" + i, _ -> Deletes.text(970)));
        }
    }

    /** Fills the volume, deletes a share of the keys, restarts, and writes again. */
    static final class Deletes {

        private static final Random RANDOM = new Random(1);

        private Deletes() {}

        public static void main(String[] arguments) {
            RSocketGossip shop = RSocketGossip.cluster("shop").storage(MvStorage.in(Path.of(arguments[0])));
            int keyBytes = Integer.parseInt(arguments[1]);
            int valueBytes = Integer.parseInt(arguments[2]);
            Set<String> kept;
            try (GossipNode node = shop.startNow(LIMIT)) {
                Topic<String, String> keys = node.topic(KEYS);
                Flux.range(0, 1_000)
                        .concatMap(_ -> succeeds(keys.putAll(batchOf(keyBytes, valueBytes))))
                        .takeWhile(fits -> fits)
                        .blockLast(LIMIT);
                assertThatThrownBy(() -> keys.put("next", "v").block(LIMIT)).isInstanceOf(StorageException.class);

                Flux.fromIterable(keys.keys())
                        .take((long) keys.size() * Integer.parseInt(arguments[3]) / 100)
                        .flatMap(keys::remove)
                        .blockLast(LIMIT);
                kept = Set.copyOf(keys.keys());
            }
            try (GossipNode node = shop.startNow(LIMIT)) {
                Topic<String, String> keys = node.topic(KEYS);
                assertThat(keys.keys().equals(kept))
                        .as("the restart has exactly the kept keys")
                        .isTrue();
                Await.until(
                        "a value is accepted",
                        () -> Boolean.TRUE.equals(
                                succeeds(keys.put("next", "v")).block(LIMIT)));
            }
        }

        private static Map<String, String> batchOf(int keyBytes, int valueBytes) {
            Map<String, String> batch = new HashMap<>();
            while (batch.size() * (keyBytes + valueBytes) < 50_000) {
                batch.put(text(keyBytes), text(valueBytes));
            }
            return batch;
        }

        private static String text(int length) {
            byte[] bytes = new byte[length / 2];
            RANDOM.nextBytes(bytes);
            return HexFormat.of().formatHex(bytes);
        }
    }

    private static void runOn(Path volume, int megabytes, Class<?> program, List<String> arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                "unshare",
                "-m",
                "sh",
                "-c",
                "mount -t tmpfs -o size=" + megabytes + "m tmpfs \"$0\" && exec \"$@\"",
                volume.toString()));
        command.addAll(ChildJvm.of(program, List.of()).command());
        command.add(volume.toString());
        command.addAll(arguments);

        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();

        List<String> output = process.inputReader().lines().toList();
        assertThat(process.waitFor()).as("%s", output).isZero();
    }

    public static void main(String[] arguments) {
        Path volume = Path.of(arguments[0]);
        RSocketGossip shop = RSocketGossip.cluster("shop").storage(MvStorage.in(volume));
        try (GossipNode node = shop.startNow(LIMIT)) {
            Topic<String, String> keys = node.topic(KEYS);
            String value = "v".repeat(arguments[1].equals("values after a bulk load") ? 5_000 : 1);
            keys.putAll(IntStream.range(0, 100).boxed().collect(Collectors.toMap(i -> "k" + i, _ -> value)))
                    .block(LIMIT);
            if (arguments[1].equals("log")) {
                revokeBesideAFullLog(keys, volume);
            } else {
                freeTheVolumeByDeletes(keys);
            }
        }
        try (GossipNode node = shop.startNow(LIMIT)) {
            assertThat(node.topic(KEYS).keys()).isNotEmpty().doesNotContain("k0", "k49");
        }
    }

    private static void fill(Path volume) {
        assertThatThrownBy(() -> Files.write(volume.resolve("application.log"), new byte[8 << 20]))
                .isInstanceOf(IOException.class);
    }

    private static Mono<Boolean> succeeds(Mono<?> write) {
        return write.thenReturn(true).onErrorReturn(StorageException.class, false);
    }

    private static void freeTheVolumeByDeletes(Topic<String, String> keys) {
        Flux.range(0, 10_000)
                .flatMap(i -> succeeds(keys.put("v" + i, "x".repeat(1_000))), 50)
                .blockLast(LIMIT);
        assertThatThrownBy(() -> keys.put("next", "v").block(LIMIT)).isInstanceOf(StorageException.class);

        Flux.fromIterable(keys.keys())
                .sort()
                .skipLast(1_200)
                .flatMap(keys::remove)
                .blockLast(LIMIT);

        Await.until(
                "a value is accepted",
                () -> Boolean.TRUE.equals(succeeds(keys.put("next", "v")).block(LIMIT)));
    }

    /** The log takes all free space again before each delete. */
    private static void revokeBesideAFullLog(Topic<String, String> keys, Path volume) {
        for (int i = 0; i < 50; i++) {
            fill(volume);
            keys.remove("k" + i).block(LIMIT);
        }
    }
}
