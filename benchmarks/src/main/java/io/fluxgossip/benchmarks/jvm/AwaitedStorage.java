package io.fluxgossip.benchmarks.jvm;

import io.fluxgossip.storage.Storage;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Lets a simulated cluster use real files. */
public final class AwaitedStorage {

    private AwaitedStorage() {}

    /** Virtual time does not wait for the thread of a journal, so each call is awaited. */
    public static Storage of(Storage real) {
        return (cluster, node) -> awaited(real.open(cluster, node)).map(AwaitedJournal::new);
    }

    private static <T> Mono<T> awaited(Mono<T> call) {
        return Mono.defer(() -> Mono.justOrEmpty(call.blockOptional()));
    }

    private record AwaitedJournal(Storage.Journal real) implements Storage.Journal {
        @Override
        public Flux<Storage.Entry> records(String topic) {
            return real.records(topic);
        }

        @Override
        public Flux<Storage.Entry> records() {
            return awaited(real.records().collectList()).flatMapIterable(all -> all);
        }

        @Override
        public Mono<Integer> append(Storage.JournalRecord next, boolean forced) {
            return awaited(real.append(next, forced));
        }

        @Override
        public Mono<Void> forget(String topic, long olderThan) {
            return awaited(real.forget(topic, olderThan));
        }

        @Override
        public Mono<Void> close() {
            return awaited(real.close());
        }
    }
}
