package io.fluxgossip.mvstore;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.storage.Storage;
import java.nio.file.Path;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Journal files that are written on the caller's thread, so that they work in virtual time. */
record InlineStorage(Path directory) implements Storage {

    @Override
    public Mono<Journal> open(String cluster, NodeId node) {
        return Mono.fromSupplier(() -> new InlineJournal(
                JournalOpening.forTool(directory.resolve(node.name() + ".mv"), cluster, node.name())));
    }

    private record InlineJournal(JournalFile file) implements Journal {
        @Override
        public Flux<Storage.Entry> records(String topic) {
            return records().filter(entry -> entry.record().topic().equals(topic));
        }

        @Override
        public Flux<Storage.Entry> records() {
            return Flux.fromIterable(file.records());
        }

        @Override
        public Mono<Integer> append(Storage.JournalRecord next, boolean forced) {
            return Mono.fromSupplier(() -> file.append(next, forced));
        }

        @Override
        public Mono<Void> forget(String topic, long olderThan) {
            return Mono.fromRunnable(() -> file.forget(topic, olderThan));
        }

        @Override
        public Mono<Void> close() {
            return Mono.fromRunnable(file::close);
        }
    }
}
