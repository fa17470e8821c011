package io.fluxgossip.mvstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.TestSeeds;
import io.fluxgossip.model.Fsync;
import io.fluxgossip.model.Version;
import io.fluxgossip.storage.Storage;
import io.fluxgossip.storm.SampleSize;
import io.fluxgossip.testing.SimulatedCluster;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Builds the file of a kill after each write of a workload, and files of power failures with random parts of the writes
 * that were not forced. Each must hold what the manual promises. The build checks a sample; {@code
 * -Dgossip.thorough=true} checks all.
 */
@Tag("slow")
@DisabledOnOs(OS.WINDOWS)
class CrashTest implements RecordingFiles.Listener {

    private static final int ONE_IN = SampleSize.of(40, 1);
    private static final int WRITES = SampleSize.of(200, 500);
    private static final int WRITES_PER_RUN = WRITES * 2 / 5;
    private static final int BLOCK = 4_096;

    private final SplittableRandom random = new SplittableRandom(TestSeeds.one());
    private final List<RecordingFiles.Write> unforced = new ArrayList<>();
    private final List<String> faults = new ArrayList<>();

    /** For each key, the number of the last write that has to survive a kill, and a power failure. */
    private final Map<String, Integer> afterKill = new HashMap<>();

    private final Map<String, Integer> afterPowerFailure = new HashMap<>();
    private byte[] forced = new byte[0];
    private boolean areAllForced;
    private int files;

    @TempDir
    private Path folder = Path.of("replaced");

    @ParameterizedTest
    @ValueSource(strings = {"each", "each every", "each never"})
    void everyCrashKeepsThePromisedWrites(String settings) {
        areAllForced = !settings.contains("never");
        Storage storage = new InlineStorage(RecordingFiles.in(folder, this));
        SplittableRandom workload = new SplittableRandom(1);
        try (SimulatedCluster cluster = SimulatedCluster.of(1, 1, node -> node.storage(storage))) {
            for (int number = 1; number <= WRITES; number++) {
                if (number % WRITES_PER_RUN == 0) {
                    cluster.node("n1").dispose();
                    cluster.advance(Duration.ofSeconds(1));
                    cluster.restart("n1");
                }
                String setting = settings.substring(workload.nextInt(4) == 0 ? 0 : settings.indexOf(' ') + 1)
                        .split(" ", -1)[0];
                String key = setting + workload.nextInt(40);
                byte[] value = new byte[4 + workload.nextInt(workload.nextInt(3) == 0 ? 60_000 : 500)];
                workload.nextBytes(value);
                Topic<String, byte[]> topic = cluster.node("n1")
                        .topic(TopicSpec.of(setting, Codec.utf8(), Codec.bytes())
                                .durable(fsyncOf(setting)));
                CompletableFuture<@Nullable Version> write = topic.put(
                                key, ByteBuffer.wrap(value).putInt(number).array())
                        .toFuture();
                cluster.advance(Duration.ofMillis(setting.equals("each") ? 1 : 1_001));
                assertThat(write).isCompleted();
                afterKill.put(key, number);
                if (!setting.equals("never")) {
                    afterPowerFailure.put(key, number);
                }
            }
        }

        System.out.println(settings + ": " + files + " files of crashes");
        assertThat(faults).isEmpty();
        assertThat(files).isGreaterThan(ONE_IN == 1 ? 1_700 : 10);
    }

    private static Fsync fsyncOf(String setting) {
        return switch (setting) {
            case "each" -> Fsync.eachWrite();
            case "every" -> Fsync.every(Duration.ofSeconds(1));
            default -> Fsync.never();
        };
    }

    @Override
    public void onDisk(Path file) throws IOException {
        forced = Files.readAllBytes(file);
        unforced.clear();
        afterPowerFailure.putAll(afterKill);
    }

    @Override
    public void beforeWrite(RecordingFiles.Write write) throws IOException {
        unforced.add(write);
        if (random.nextInt(ONE_IN) == 0) {
            check("kill", fileWith(100, 100), afterKill, false);
            boolean mayBeSetAside = !areAllForced || afterKill.isEmpty();
            check("power failure between writes", fileWith(50, 100), afterPowerFailure, mayBeSetAside);
            check(
                    "power failure within writes",
                    fileWith(100, 50 + random.nextInt(45)),
                    afterPowerFailure,
                    mayBeSetAside);
        }
    }

    /** Returns the file with so many percent of the unforced writes, and of the blocks of each. */
    private byte[] fileWith(int writePercent, int blockPercent) {
        byte[] file = forced.clone();
        for (RecordingFiles.Write write : unforced) {
            int length = write.bytes().remaining();
            int position = (int) write.position();
            if (random.nextInt(100) < writePercent) {
                file = Arrays.copyOf(file, length == 0 ? position : Math.max(file.length, position + length));
                for (int offset = 0; offset < length; offset += BLOCK) {
                    if (random.nextInt(100) < blockPercent) {
                        write.bytes().get(offset, file, position + offset, BLOCK);
                    }
                }
            }
        }
        return file;
    }

    private void check(String crash, byte[] content, Map<String, Integer> promised, boolean mayBeSetAside)
            throws IOException {
        files++;
        Path directory = Files.createDirectories(folder.resolve("crashed"));
        Map<String, Integer> lost = new TreeMap<>(promised);
        String name = "file " + files + ", " + crash;
        try (JournalFile journal =
                JournalOpening.forTool(Files.write(directory.resolve("n1.mv"), content), "simulated", "n1")) {
            for (Storage.Entry stored : journal.records()) {
                stored.record().state().delta().segments().stream()
                        .flatMap(segment -> segment.entries().stream())
                        .forEach(entry -> {
                            int number = Objects.requireNonNull(entry.value())
                                    .asByteBuffer()
                                    .getInt();
                            lost.computeIfPresent(
                                    entry.key().toUtf8(), (key, needed) -> number >= needed ? null : needed);
                        });
            }
        } catch (RuntimeException | AssertionError failure) {
            faults.add(name + ": " + failure);
        }
        if (!lost.isEmpty()) {
            faults.add(name + ": loses " + lost.size() + " keys");
        }
        try (Stream<Path> left = Files.list(directory)) {
            for (Path file : left.toList()) {
                if (!mayBeSetAside && !file.endsWith("n1.mv")) {
                    faults.add(name + ": is taken for damaged");
                }
                Files.delete(file);
            }
        }
    }
}
