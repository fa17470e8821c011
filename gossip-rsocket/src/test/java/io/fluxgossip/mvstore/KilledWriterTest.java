package io.fluxgossip.mvstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.fixtures.ChildJvm;
import io.fluxgossip.fixtures.FreePorts;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Kills writing processes repeatedly, and checks that acknowledged writes are present after each restart. */
@Tag("long")
class KilledWriterTest {

    private static final int KILLS = Integer.getInteger("gossip.kills", Boolean.getBoolean("gossip.thorough") ? 5 : 3);

    /** Acknowledged writes between two kills. */
    private static final int WRITES = 400;

    /** Acknowledged writes of each node between two kills, in the test with three nodes. */
    private static final int WRITES_OF_EACH = 100;

    /** Number of rounds between two progress lines. */
    private static final int ROUNDS_PER_PROGRESS_LINE = 50;

    /** Maximum number of writes that a killed process may have made without printing them. */
    private static final int MAX_UNREPORTED = 100;

    private static final Duration EACH_WRITE = Duration.ZERO;

    private static final Duration EACH_SECOND = Duration.ofSeconds(1);

    /** Time that a batch may take to reach the disk of a busy machine. */
    private static final Duration BATCH = Duration.ofSeconds(1);

    private final Path directory;
    private final List<Writer> writers = new ArrayList<>();

    KilledWriterTest(@TempDir Path directory) {
        this.directory = directory;
    }

    private record Running(Process process, BufferedReader out) {}

    /** A node that is killed and restarted, and the writes that it has acknowledged. */
    private final class Writer {
        private final String name;
        private final Duration fsync;
        private final String address;

        /** For each key, the numbers acknowledged since the last start, each with its time in nanoseconds. */
        private final Map<Long, NavigableMap<Long, Long>> written = new HashMap<>();

        private @Nullable Running running;
        private long lastNanos;
        private long lastNumber;

        Writer(String name, Duration fsync) {
            this.name = name;
            this.fsync = fsync;
            address = "127.0.0.1:" + FreePorts.next();
        }

        private Path errorOutput() {
            return directory.resolve(name + ".err");
        }

        void start() throws IOException {
            ProcessBuilder jvm = ChildJvm.of(
                    KilledWriter.class,
                    List.of("-Xmx128m", "-XX:TieredStopAtLevel=1"),
                    directory.resolve(name).toString(),
                    String.valueOf(lastNumber + MAX_UNREPORTED),
                    name,
                    address,
                    String.valueOf(fsync.toMillis()));
            writers.forEach(other -> jvm.command().add(other.address));
            Process process = jvm.redirectError(errorOutput().toFile()).start();
            running = new Running(process, process.inputReader());
        }

        /** Waits until the process starts writing, and returns the numbers that it held at startup, by key. */
        Map<Long, Long> awaitStart() throws IOException {
            BufferedReader out = Objects.requireNonNull(running).out();
            Map<Long, Long> held = new HashMap<>();
            for (String line = out.readLine(); !"begins".equals(line); line = out.readLine()) {
                if (line == null) {
                    throw new IOException(name + " has ended: " + Files.readString(errorOutput()));
                }
                held.put(number(line) % KilledWriter.KEYS, number(line));
            }
            return held;
        }

        void awaitWrites(int writes) throws IOException {
            BufferedReader out = Objects.requireNonNull(running).out();
            for (int i = 0; i < writes; i++) {
                long number = number(String.valueOf(out.readLine()));
                lastNanos = System.nanoTime();
                recordAcknowledged(number);
            }
        }

        private static long number(String line) throws IOException {
            if (!line.endsWith(".")) {
                throw new IOException("not a whole line: " + line);
            }
            return Long.parseLong(line.substring(0, line.length() - 1));
        }

        /** Kills the process. Lines that it has printed but that were not read yet are acknowledgements too. */
        void kill() throws IOException, InterruptedException {
            if (running != null) {
                running.process().toHandle().destroyForcibly();
                for (String line = running.out().readLine();
                        line != null && line.endsWith(".");
                        line = running.out().readLine()) {
                    long number = number(line);
                    lastNumber = Math.max(lastNumber, number);
                    if (fsync.isZero()) {
                        recordAcknowledged(number);
                    }
                }
                running.process().waitFor();
                running = null;
            }
        }

        private void recordAcknowledged(long number) {
            lastNumber = Math.max(lastNumber, number);
            written.computeIfAbsent(number % KilledWriter.KEYS, first -> new TreeMap<>())
                    .put(number, lastNanos);
        }

        /** Checks that only the most recent writes are lost, and only if writes do not wait for the disk. */
        void check(Map<Long, Long> held, String when) {
            long sureNanos =
                    fsync.isZero() ? lastNanos : lastNanos - fsync.plus(BATCH).toNanos();
            written.forEach((key, numbers) -> numbers.entrySet().stream()
                    .filter(write -> write.getValue() <= sureNanos)
                    .mapToLong(Map.Entry::getKey)
                    .max()
                    .ifPresent(last -> assertThat(isPossible(last, held.get(key)))
                            .as("%s %s: key %s has %s, %s was kept", name, when, key, held.get(key), last)
                            .isTrue()));
            written.clear();
        }

        /** Whether {@code held} can be the result of the write {@code last} or of a later one. */
        private boolean isPossible(long last, @Nullable Long held) {
            if (held != null) {
                return held > last || (held == last && !KilledWriter.isDelete(last));
            }
            return LongStream.iterate(
                            last, next -> next <= lastNumber + MAX_UNREPORTED, next -> next + KilledWriter.KEYS)
                    .anyMatch(KilledWriter::isDelete);
        }
    }

    @AfterEach
    void close() throws IOException, InterruptedException {
        for (Writer writer : writers) {
            writer.kill();
        }
    }

    @Test
    void nothingThatWasAcknowledgedIsLost() throws IOException, InterruptedException {
        killOne(EACH_WRITE, WRITES);
    }

    @Test
    void intervalFsyncLosesOnlyMostRecentWrites() throws IOException, InterruptedException {
        killOne(EACH_SECOND, 2_000);
    }

    private void killOne(Duration fsync, int writes) throws IOException, InterruptedException {
        Writer writer = new Writer("web-0", fsync);
        writers.add(writer);
        writer.start();
        writer.awaitStart();
        for (int kill = 1; kill <= KILLS; kill++) {
            writer.awaitWrites(writes + kill - 1);
            writer.kill();
            writer.start();
            writer.check(writer.awaitStart(), "after " + kill + " kills");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void nothingIsLostWhenOneOfThreeIsKilledOrAllAre(boolean eachWrite) throws IOException, InterruptedException {
        SplittableRandom random = new SplittableRandom(1);
        for (int i = 0; i < 3; i++) {
            writers.add(new Writer("web-" + i, eachWrite ? EACH_WRITE : EACH_SECOND));
        }
        for (Writer writer : writers) {
            writer.start();
            writer.awaitStart();
        }
        for (int kill = 1; kill <= KILLS; kill++) {
            for (Writer writer : writers) {
                writer.awaitWrites(WRITES_OF_EACH);
            }
            boolean all = random.nextInt(4) == 0;
            int first = random.nextInt(3);
            List<Writer> killed = all
                    ? List.of(writers.get(first), writers.get((first + 1) % 3), writers.get((first + 2) % 3))
                    : List.of(writers.get(first));
            for (Writer writer : killed) {
                writer.kill();
            }
            for (Writer writer : killed) {
                writer.start();
            }
            for (Writer writer : killed) {
                writer.check(writer.awaitStart(), "after " + kill + " kills" + (all ? ", of all" : ""));
            }
            if (kill % ROUNDS_PER_PROGRESS_LINE == 0) {
                System.err.printf("nothing is lost after %d rounds of kills%n", kill);
            }
        }
    }
}
