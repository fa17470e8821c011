package io.fluxgossip.mvstore;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.storage.Storage;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * Stores the durable topics of each node in a file {@code <name of the node>.mv}. The node needs a persistent disk, and
 * the same name at each start, as the pods of a StatefulSet have. Each node has one thread for this work.
 *
 * <pre>{@code
 * RSocketGossip.cluster("shop")
 *         .name("web-0")
 *         .storage(MvStorage.in(Path.of("/var/lib/shop")))
 * }</pre>
 */
public final class MvStorage implements Storage {

    private static final String ENDING = ".mv";

    private final Path directory;

    private MvStorage(Path directory) {
        this.directory = directory;
    }

    /**
     * Files in this directory.
     *
     * @param directory made at the first start if it is not there
     * @throws IllegalStateException if MVStore is not on the class path
     */
    public static MvStorage in(Path directory) {
        try {
            Class.forName("org.h2.mvstore.MVStore", false, MvStorage.class.getClassLoader());
        } catch (ClassNotFoundException missing) {
            throw new IllegalStateException(
                    "MvStorage needs com.h2database:h2-mvstore:2.4.240 on the class path", missing);
        }
        return new MvStorage(directory);
    }

    private static String fileOf(String node) {
        return URLEncoder.encode(node, StandardCharsets.UTF_8) + ENDING;
    }

    /**
     * The name of the node that keeps its topics in a file.
     *
     * @throws IllegalArgumentException if no node looks for a file of this name
     */
    public static String nodeOf(Path file) {
        String name = String.valueOf(file.getFileName());
        String node = name.endsWith(ENDING)
                ? URLDecoder.decode(name.substring(0, name.length() - ENDING.length()), StandardCharsets.UTF_8)
                : "";
        if (node.isEmpty() || !fileOf(node).equals(name)) {
            throw new IllegalArgumentException("the file must be called <name of the node>.mv, was " + name);
        }
        return node;
    }

    @Override
    public Mono<Journal> open(String cluster, NodeId node) {
        Path path = directory.resolve(fileOf(node.name()));
        return OpenFiles.enter(path)
                .flatMap(place -> Mono.create(sink -> new Opening(path, cluster, node.name(), place, sink).begin()));
    }

    /**
     * One attempt to open a file. It is not interrupted when nobody waits for it any more, but closes the file then.
     */
    private static final class Opening {

        private final Path path;
        private final String cluster;
        private final String node;
        private final OpenFiles.Place place;
        private final MonoSink<Journal> sink;
        private final ExecutorService thread;
        private final AtomicBoolean cancelled = new AtomicBoolean();

        Opening(Path path, String cluster, String node, OpenFiles.Place place, MonoSink<Journal> sink) {
            this.path = path;
            this.cluster = cluster;
            this.node = node;
            this.place = place;
            this.sink = sink;
            this.thread = threadOf(node);
        }

        void begin() {
            sink.onCancel(() -> {
                cancelled.set(true);
                place.leaves();
            });
            thread.execute(this::open);
        }

        private void open() {
            try {
                FileJournal journal = new FileJournal(JournalFile.open(path, cluster, node), thread, place);
                sink.success(journal);
                if (cancelled.get()) {
                    journal.end();
                }
            } catch (Throwable failure) {
                thread.shutdown();
                place.left();
                sink.error(failure);
            }
        }
    }

    /** It waits for the disk, as Reactor's own single threads must not. */
    private static ExecutorService threadOf(String node) {
        return Executors.newSingleThreadExecutor(work -> {
            Thread thread = new Thread(work, "gossip-" + node + "-journal");
            thread.setDaemon(true);
            return thread;
        });
    }

    @Override
    public String toString() {
        return "files in " + directory;
    }

    /** Calls take effect one after the other. None is interrupted: Java would close the file under MVStore. */
    private static final class FileJournal implements Journal {

        private final JournalFile file;
        private final ExecutorService thread;
        private final OpenFiles.Place place;

        /** Tasks of a plain executor are not interrupted when their subscribers cancel. */
        private final Scheduler calls;

        FileJournal(JournalFile file, ExecutorService thread, OpenFiles.Place place) {
            this.file = file;
            this.thread = thread;
            this.place = place;
            this.calls = Schedulers.fromExecutor(work -> thread.execute(work));
        }

        @Override
        public Flux<Entry> records() {
            return Flux.defer(() -> Flux.fromIterable(file.records())).subscribeOn(calls);
        }

        @Override
        public Flux<Entry> records(String topic) {
            return Flux.defer(() -> Flux.fromIterable(file.records(topic))).subscribeOn(calls);
        }

        @Override
        public Mono<Integer> append(JournalRecord next, boolean forced) {
            return Mono.fromCallable(() -> file.append(next, forced)).subscribeOn(calls);
        }

        @Override
        public Mono<Void> forget(String topic, long olderThan) {
            return Mono.<Void>fromRunnable(() -> file.forget(topic, olderThan)).subscribeOn(calls);
        }

        @Override
        public Mono<Void> close() {
            return Mono.<Void>defer(() -> {
                        place.leaves();
                        return Mono.<Void>fromRunnable(this::end).subscribeOn(calls);
                    })
                    .onErrorResume(RejectedExecutionException.class, closedBefore -> Mono.empty());
        }

        /** On the journal's thread. */
        private void end() {
            try {
                file.close();
            } finally {
                thread.shutdown();
                place.left();
            }
        }
    }
}
