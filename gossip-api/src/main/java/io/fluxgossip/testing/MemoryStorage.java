package io.fluxgossip.testing;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.StorageException;
import io.fluxgossip.model.internal.Durations;
import io.fluxgossip.protocol.message.Segment;
import io.fluxgossip.storage.Storage;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * A storage in memory for tests. It survives the nodes of a {@link SimulatedCluster}, and can fail like a disk. All
 * nodes of a test share one: {@code SimulatedCluster.of(3, seed, node -> node.storage(storage))}.
 */
public final class MemoryStorage implements Storage {

    private static final int RECORD_BYTES = 60;
    private static final int ENTRY_BYTES = 20;

    private final SplittableRandom random;
    private final Map<String, Disk> disks = new ConcurrentHashMap<>();

    /**
     * Creates an empty storage.
     *
     * @param seed decides how much is lost in a crash
     */
    public MemoryStorage(long seed) {
        random = new SplittableRandom(seed);
    }

    /** The stored records of one node, and the faults that are set for it. */
    private static final class Disk {
        private List<Entry> entries = new ArrayList<>();

        /** Number of records, from the first one, that were forced to the disk and survive a crash. */
        private int forced;

        private boolean full;
        private Duration latency = Duration.ZERO;
        private @Nullable Scheduler scheduler;

        /** Number of crashes so far. A journal that was opened before the latest crash fails all further writes. */
        private int crashCount;
    }

    private Disk disk(String node) {
        return disks.computeIfAbsent(node, name -> new Disk());
    }

    /**
     * Simulates a crash of the machine: a random part of what was not forced to the disk is lost. Call it before the
     * node itself crashes.
     */
    public synchronized void crash(String node) {
        Disk disk = disk(node);
        int left = disk.forced + random.nextInt(disk.entries.size() - disk.forced + 1);
        disk.entries = new ArrayList<>(disk.entries.subList(0, left));
        disk.forced = left;
        disk.crashCount++;
    }

    /** Makes writes of a node fail, or succeed again. */
    public synchronized void full(String node, boolean isFull) {
        disk(node).full = isFull;
    }

    /** Delays each call of a node, with this scheduler. */
    public synchronized void latency(String node, Duration each, Scheduler scheduler) {
        Disk disk = disk(node);
        disk.latency = Durations.bounded(each);
        disk.scheduler = scheduler;
    }

    /** Returns the number of stored records of a node. */
    public synchronized int records(String node) {
        return disk(node).entries.size();
    }

    @Override
    public synchronized Mono<Journal> open(String cluster, NodeId node) {
        Disk disk = disk(node.name());
        return Mono.just(new MemoryJournal(disk, disk.crashCount));
    }

    private final class MemoryJournal implements Journal {
        private final Disk disk;
        private final int crashCountAtOpen;

        MemoryJournal(Disk disk, int crashCountAtOpen) {
            this.disk = disk;
            this.crashCountAtOpen = crashCountAtOpen;
        }

        @Override
        public Flux<Entry> records(String topic) {
            return records().filter(entry -> entry.record().topic().equals(topic));
        }

        @Override
        public Flux<Entry> records() {
            return Flux.defer(() -> {
                synchronized (MemoryStorage.this) {
                    return Flux.fromIterable(disk.entries.stream()
                            .sorted(Comparator.comparingLong(
                                    entry -> entry.record().generation()))
                            .toList());
                }
            });
        }

        /**
         * Runs an operation after the latency of the disk; fails if the machine has crashed since the journal was
         * opened.
         */
        private <T> Mono<T> call(Supplier<T> work) {
            return Mono.defer(() -> {
                Scheduler scheduler = disk.scheduler;
                Mono<T> now = Mono.fromSupplier(() -> {
                    synchronized (MemoryStorage.this) {
                        if (crashCountAtOpen != disk.crashCount) {
                            throw new StorageException("the machine has failed");
                        }
                        return work.get();
                    }
                });
                return scheduler == null || disk.latency.isZero()
                        ? now
                        : Mono.delay(disk.latency, scheduler).then(now);
            });
        }

        @Override
        public Mono<Integer> append(JournalRecord next, boolean isForced) {
            return call(() -> {
                if (disk.full && entriesOf(next).anyMatch(entry -> !entry.isTombstone())) {
                    throw new StorageException("nothing was appended", new IOException("no space left on the disk"));
                }
                int bytes = bytes(next);
                disk.entries.add(new Entry(next, bytes));
                if (isForced) {
                    disk.forced = disk.entries.size();
                }
                return bytes;
            });
        }

        private static int bytes(JournalRecord next) {
            return RECORD_BYTES
                    + entriesOf(next)
                            .mapToInt(entry -> entry.payloadBytes() + ENTRY_BYTES)
                            .sum();
        }

        private static Stream<io.fluxgossip.model.Entry> entriesOf(JournalRecord next) {
            return Stream.concat(
                            next.state().delta().segments().stream(), next.state().beyondGaps().segments().stream())
                    .map(Segment::entries)
                    .flatMap(List::stream);
        }

        @Override
        public Mono<Void> forget(String topic, long olderThan) {
            return call(() -> {
                        disk.entries.removeIf(entry -> entry.record().topic().equals(topic)
                                && entry.record().generation() < olderThan);
                        disk.forced = disk.entries.size();
                        return true;
                    })
                    .then();
        }

        @Override
        public boolean hasRoom(long dataBytes) {
            synchronized (MemoryStorage.this) {
                return !disk.full;
            }
        }

        @Override
        public long roomForACopy() {
            return hasRoom(0) ? Long.MAX_VALUE : 0;
        }

        @Override
        public Mono<Void> close() {
            return Mono.empty();
        }
    }
}
