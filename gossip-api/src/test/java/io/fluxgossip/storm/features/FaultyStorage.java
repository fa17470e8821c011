package io.fluxgossip.storm.features;

import io.fluxgossip.fixtures.ForwardingJournal;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.StorageException;
import io.fluxgossip.storage.Storage;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Makes every kind of call to a storage fail at random, before or after its effect. It also loses the file of a
 * running node, and overstates the sizes of records, so that journals are rewritten often.
 */
final class FaultyStorage implements Storage {

    private static final int SIZE_FACTOR = 2_000;

    private final Storage real;
    private final BooleanSupplier isFaulty;
    private final SplittableRandom random;

    FaultyStorage(Storage real, BooleanSupplier isFaulty, long seed) {
        this.real = real;
        this.isFaulty = isFaulty;
        this.random = new SplittableRandom(seed);
    }

    private <T> Mono<T> faulty(Mono<T> call, int oneIn) {
        return Mono.defer(() -> {
            if (!isFaulty.getAsBoolean() || random.nextInt(oneIn) > 0) {
                return call;
            }
            Mono<T> error = Mono.error(new StorageException("input/output error"));
            return random.nextBoolean() ? error : call.then(error);
        });
    }

    @Override
    public Mono<Journal> open(String cluster, NodeId node) {
        return real.open(cluster, node).map(FaultyJournal::new);
    }

    private final class FaultyJournal extends ForwardingJournal {

        /** The last generation of each topic that this run has appended to. */
        private final Map<String, Long> generations = new HashMap<>();

        /**
         * The same at the loss of the file. The records up to there vanish with the next stored batch of their topic,
         * since a crash before that would lose them in any design.
         */
        private final Map<String, Long> lost = new HashMap<>();

        private int overwrites;

        FaultyJournal(Journal journal) {
            super(journal);
        }

        @Override
        public Flux<Storage.Entry> records() {
            return super.records().map(entry -> new Storage.Entry(entry.record(), SIZE_FACTOR * entry.bytes()));
        }

        /** Only the first reading fails, since a topic that cannot be read at all starts without its entries. */
        @Override
        public Flux<Storage.Entry> records(String topic) {
            Flux<Storage.Entry> all = super.records(topic);
            AtomicBoolean isFirst = new AtomicBoolean(true);
            return Flux.defer(
                    () -> isFirst.getAndSet(false) ? all.concatMap(entry -> faulty(Mono.just(entry), 4)) : all);
        }

        @Override
        public Mono<Integer> append(Storage.JournalRecord next, boolean forced) {
            generations.merge(next.topic(), next.generation(), Math::max);
            if (isFaulty.getAsBoolean() && random.nextInt(20) == 0) {
                lost.putAll(generations);
                overwrites++;
                return Mono.error(new StorageException("the file was deleted"));
            }
            Mono<Integer> appended = super.append(next, forced);
            if (next.state().last() && lost.containsKey(next.topic())) {
                appended = appended.delayUntil(_ -> super.forget(next.topic(), lost.remove(next.topic()) + 1));
            }
            return faulty(appended, 6).map(bytes -> SIZE_FACTOR * bytes);
        }

        @Override
        public int overwrites() {
            return overwrites;
        }

        @Override
        public Mono<Void> forget(String topic, long olderThan) {
            return faulty(super.forget(topic, olderThan), 2);
        }

        @Override
        public Mono<Void> close() {
            return faulty(super.close(), 2);
        }
    }
}
