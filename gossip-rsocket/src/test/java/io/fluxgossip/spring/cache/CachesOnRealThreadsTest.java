package io.fluxgossip.spring.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.GossipNode;
import io.fluxgossip.fixtures.TestSeeds;
import io.fluxgossip.rsocket.BusyLoop;
import io.fluxgossip.spring.GossipAutoConfiguration;
import io.fluxgossip.spring.TestTransactions.ReactiveTransactions;
import io.fluxgossip.spring.TestTransactions.Transactions;
import io.fluxgossip.storm.SampleSize;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.CachePut;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.reactive.TransactionalOperator;
import org.springframework.transaction.support.TransactionTemplate;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Schedulers;

/**
 * Threads of three applications read and change the rows of one database in every way that Spring's caches offer, while
 * a node is sometimes busy. At rest no instance serves an old row, and a second read loads nothing. The seed decides
 * the calls, and the machine their interleaving.
 */
@Tag("slow")
class CachesOnRealThreadsTest {

    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final long SEED = TestSeeds.one();
    private static final int INSTANCES = 3;
    private static final int ROUNDS = SampleSize.of(100, 250);
    private static final int ROWS_PER_ROUND = 4;

    private final List<Instance> instances = new ArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();

    /** A row of the database, which serializes its transactions. */
    static final class Row {
        private final int key;
        private final Semaphore lock = new Semaphore(1);
        private final AtomicInteger versions = new AtomicInteger();
        private final AtomicInteger loads = new AtomicInteger();
        private final Queue<String> history = new ConcurrentLinkedQueue<>();
        private volatile int committed;

        Row(int key) {
            this.key = key;
        }
    }

    /** The cached methods. Each receives its access to the database. */
    static class Repository {
        @Cacheable(cacheNames = "rows", key = "#p0")
        public Integer read(int key, Supplier<Integer> query) {
            return query.get();
        }

        @Cacheable(cacheNames = "rows", key = "#p0", sync = true)
        public Integer readSync(int key, Supplier<Integer> query) {
            return query.get();
        }

        @Cacheable(cacheNames = "rows", key = "#p0")
        public Mono<Integer> readMono(int key, Mono<Integer> query) {
            return query;
        }

        @Cacheable(cacheNames = "rows", key = "#p0", sync = true)
        public Mono<Integer> readMonoSync(int key, Mono<Integer> query) {
            return query;
        }

        @CachePut(cacheNames = "rows", key = "#p0")
        public Integer put(int key, Supplier<Integer> update) {
            return update.get();
        }

        @CachePut(cacheNames = "rows", key = "#p0")
        public Mono<Integer> putMono(int key, Mono<Integer> update) {
            return update;
        }

        @CacheEvict(cacheNames = "rows", key = "#p0")
        public Integer evict(int key, Supplier<Integer> update) {
            return update.get();
        }

        @CacheEvict(cacheNames = "rows", key = "#p0")
        public Mono<Integer> evictMono(int key, Mono<Integer> update) {
            return update;
        }

        @CacheEvict(cacheNames = "rows", allEntries = true)
        public Integer clear(Supplier<Integer> update) {
            return update.get();
        }

        @CacheEvict(cacheNames = "rows", allEntries = true)
        public Mono<Integer> clearMono(Mono<Integer> update) {
            return update;
        }
    }

    /** An application with caches and a manager of reactive transactions. */
    @Configuration(proxyBeanMethods = false)
    @EnableCaching
    @Import({Repository.class, ReactiveTransactions.class})
    @ImportAutoConfiguration({
        SslAutoConfiguration.class,
        GossipAutoConfiguration.class,
        GossipCacheAutoConfiguration.class
    })
    static class Application {}

    private record Instance(AnnotationConfigApplicationContext context, GossipNode node, Repository repository) {}

    private enum Read {
        BLOCKING,
        SYNC,
        MONO,
        MONO_SYNC,
        MONO_SYNC_ON_THE_CALLER
    }

    private enum Write {
        PUT,
        EVICT,
        CLEAR
    }

    private enum Transaction {
        NONE,
        COMMIT,
        ROLLBACK,
        /** The caller cancels a reactive call, and so rolls it back, while its result is on the way. */
        CANCEL
    }

    @AfterEach
    void close() {
        threads.shutdownNow();
        instances.forEach(instance -> instance.context.close());
    }

    private void start(int number) {
        AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
        TestPropertyValues.of(
                        "spring.application.name=shop",
                        "fluxgossip.caches=true",
                        "fluxgossip.name=n" + number,
                        "fluxgossip.seeds="
                                + (instances.isEmpty()
                                        ? ""
                                        : instances.get(0).node.address()))
                .applyTo(context);
        context.register(Application.class);
        context.refresh();
        GossipNode node = context.getBean(GossipNode.class);
        instances.add(new Instance(context, node, context.getBean(Repository.class)));
        node.ready().block(LIMIT);
    }

    @Test
    void noInstanceServesAnOldRowAtRest() {
        System.err.println("caches on real threads: seed " + SEED);
        SplittableRandom random = new SplittableRandom(SEED);
        IntStream.range(0, INSTANCES).forEach(this::start);

        for (int round = 0; round < ROUNDS; round++) {
            List<Row> rows = IntStream.range(round * ROWS_PER_ROUND, (round + 1) * ROWS_PER_ROUND)
                    .mapToObj(Row::new)
                    .toList();
            runRound(rows, random);
            rows.forEach(this::checkAtRest);
        }
    }

    /** Clearing would hide the old rows that other writes leave, so only some rounds have it. */
    private void runRound(List<Row> rows, SplittableRandom random) {
        List<Write> writes = random.nextInt(5) == 0 ? List.of(Write.values()) : List.of(Write.PUT, Write.EVICT);
        List<Runnable> tasks = new ArrayList<>();
        if (random.nextInt(3) == 0) {
            GossipNode busy = instances.get(random.nextInt(INSTANCES)).node;
            int millis = random.nextInt(20);
            tasks.add(() -> BusyLoop.occupy(busy, millis));
        }
        for (int i = 0; i < 2 * INSTANCES; i++) {
            Caller writer = new Caller(instances.get(i % INSTANCES), random.split());
            Caller reader = new Caller(instances.get(i % INSTANCES), random.split());
            tasks.add(() -> writer.write(writer.oneOf(rows), writer.oneOf(writes)));
            tasks.add(() -> IntStream.range(0, 4).forEach(step -> reader.read(reader.oneOf(rows))));
        }
        assertThat(CompletableFuture.allOf(tasks.stream()
                        .map(task -> CompletableFuture.runAsync(task, threads))
                        .toArray(CompletableFuture[]::new)))
                .succeedsWithin(LIMIT);
    }

    /** Evictions may still be under way. Once they have arrived, reads would repeat an old row for ten minutes. */
    private void checkAtRest(Row row) {
        long deadlineNanos = System.nanoTime() + LIMIT.toNanos();
        while (true) {
            int loadsBefore = row.loads.get();
            List<Integer> served = instances.stream()
                    .map(instance -> instance.repository.read(row.key, () -> {
                        row.loads.incrementAndGet();
                        return row.committed;
                    }))
                    .toList();
            int loaded = row.loads.get() - loadsBefore;
            if (loaded == 0 && served.stream().allMatch(version -> version == row.committed)) {
                return;
            }
            assertThat(deadlineNanos - System.nanoTime())
                    .withFailMessage(() -> "seed %d: row %d is %d, and the instances serve %s with %d loads after%n%s"
                            .formatted(SEED, row.key, row.committed, served, loaded, String.join("\n", row.history)))
                    .isPositive();
            LockSupport.parkNanos(500_000);
        }
    }

    /** One thread of an instance. */
    private record Caller(Instance instance, SplittableRandom random) {

        <T> T oneOf(List<T> choices) {
            return choices.get(random.nextInt(choices.size()));
        }

        private void pause() {
            LockSupport.parkNanos(random.nextInt(1_500_000));
        }

        private void log(Row row, String event) {
            row.history.add(instance.node.id().name() + " " + event);
        }

        /** Returns an access to the database whose request and answer each take a moment. */
        private Supplier<Integer> remote(Supplier<Integer> access) {
            return () -> {
                pause();
                Integer version = access.get();
                pause();
                return version;
            };
        }

        private static Mono<Integer> onAnotherThread(Supplier<Integer> access) {
            return Mono.fromSupplier(access).subscribeOn(Schedulers.boundedElastic());
        }

        void read(Row row) {
            Read kind = oneOf(List.of(Read.values()));
            Supplier<Integer> query = remote(() -> row.committed);
            Repository rows = instance.repository;
            pause();
            log(row, "begins to read " + kind);
            Integer served = switch (kind) {
                case BLOCKING -> rows.read(row.key, query);
                case SYNC -> rows.readSync(row.key, query);
                case MONO -> rows.readMono(row.key, onAnotherThread(query)).block(LIMIT);
                case MONO_SYNC ->
                    rows.readMonoSync(row.key, onAnotherThread(query)).block(LIMIT);
                case MONO_SYNC_ON_THE_CALLER ->
                    rows.readMonoSync(row.key, Mono.fromSupplier(query)).block(LIMIT);
            };
            log(row, "has read " + served + " " + kind);
        }

        void write(Row row, Write kind) {
            Transaction transaction = oneOf(List.of(Transaction.values()));
            boolean isReactive = transaction == Transaction.CANCEL || random.nextBoolean();
            int version = row.versions.incrementAndGet();
            Runnable commit = () -> {
                row.committed = version;
                log(row, "commits " + version);
                row.lock.release();
            };
            Supplier<Integer> update = remote(() -> {
                row.lock.acquireUninterruptibly();
                if (transaction == Transaction.NONE) {
                    commit.run();
                }
                return version;
            });
            log(
                    row,
                    "begins to write " + version + ": " + kind + ", transaction " + transaction + ", reactive "
                            + isReactive);
            if (transaction == Transaction.CANCEL) {
                runCancelled(row.key, kind, update);
            } else if (isReactive) {
                runReactive(callReactive(row.key, kind, onAnotherThread(update)), transaction, commit);
            } else {
                runBlocking(() -> callBlocking(row.key, kind, update), transaction, commit);
            }
            if (transaction == Transaction.ROLLBACK || transaction == Transaction.CANCEL) {
                row.lock.release();
            }
            log(row, "has written " + version);
        }

        private void callBlocking(int key, Write kind, Supplier<Integer> update) {
            switch (kind) {
                case PUT -> instance.repository.put(key, update);
                case EVICT -> instance.repository.evict(key, update);
                case CLEAR -> instance.repository.clear(update);
            }
        }

        private Mono<Integer> callReactive(int key, Write kind, Mono<Integer> update) {
            return switch (kind) {
                case PUT -> instance.repository.putMono(key, update);
                case EVICT -> instance.repository.evictMono(key, update);
                case CLEAR -> instance.repository.clearMono(update);
            };
        }

        private void runBlocking(Runnable call, Transaction transaction, Runnable commit) {
            if (transaction == Transaction.NONE) {
                call.run();
                return;
            }
            new TransactionTemplate(new Transactions(commit)).executeWithoutResult(status -> {
                call.run();
                beforeEnd(transaction, status);
            });
        }

        private void runReactive(Mono<Integer> call, Transaction transaction, Runnable commit) {
            if (transaction == Transaction.NONE) {
                call.block(LIMIT);
                return;
            }
            TransactionalOperator.create(new ReactiveTransactions(commit))
                    .execute(status -> call.doOnSuccess(version -> beforeEnd(transaction, status)))
                    .blockLast(LIMIT);
        }

        /** The cancellation comes from another thread, either before the cache is changed or at about that moment. */
        private void runCancelled(int key, Write kind, Supplier<Integer> update) {
            Sinks.One<Integer> answer = Sinks.one();
            Disposable.Swap request = Disposables.swap();
            Mono<Void> cancellation = Mono.<Void>fromRunnable(request::dispose)
                    .subscribeOn(Schedulers.boundedElastic())
                    .cache();
            Mono<Integer> result = answer.asMono().doOnNext(version -> {
                cancellation.subscribe();
                if (random.nextBoolean()) {
                    cancellation.block(LIMIT);
                }
            });
            request.update(TransactionalOperator.create(new ReactiveTransactions())
                    .transactional(callReactive(key, kind, result).then(Mono.never()))
                    .subscribe());
            answer.tryEmitValue(update.get()).orThrow();
            cancellation.block(LIMIT);
        }

        private void beforeEnd(Transaction transaction, TransactionExecution status) {
            pause();
            pause();
            if (transaction == Transaction.ROLLBACK) {
                status.setRollbackOnly();
            }
        }
    }
}
