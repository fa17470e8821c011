package io.fluxgossip.spring.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.GossipNode;
import io.fluxgossip.spring.Applications;
import io.fluxgossip.spring.TestTransactions.ReactiveTransactions;
import io.fluxgossip.spring.TestTransactions.Transactions;
import io.fluxgossip.testing.SimulatedCluster;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.reactivestreams.Publisher;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.CachePut;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.annotation.Configuration;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.reactive.TransactionalOperator;
import org.springframework.transaction.support.TransactionTemplate;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Evictions and updates reach the other instance after the commit, whichever of Spring's advices is the outer one. */
class AdviceOrderTest {

    private static final TransactionalOperator OUTER = TransactionalOperator.create(new ReactiveTransactions());

    @AutoClose
    private final SimulatedCluster cluster = SimulatedCluster.of(2, 1);

    private final Cache there = Objects.requireNonNull(
            GossipCacheManager.overCaffeine(cluster.node("n2"), "", List.of()).getCache("prices"));

    /** The advice for caches is the outer one. */
    @Configuration
    @EnableCaching(order = 1)
    @EnableTransactionManagement(order = 2)
    static class CacheFirst {}

    /** The advice for transactions is the outer one. */
    @Configuration
    @EnableTransactionManagement(order = 1)
    @EnableCaching(order = 2)
    static class TransactionFirst {}

    /** Methods of each kind that evict or update. */
    static class Prices {
        @Transactional("reactive")
        @CacheEvict("prices")
        public Mono<String> evict(String item) {
            return Mono.just(item);
        }

        @Transactional("reactive")
        @CacheEvict(cacheNames = "prices", beforeInvocation = true)
        public Flux<String> evictEarly(String item) {
            return Flux.just(item);
        }

        @Transactional("reactive")
        @CacheEvict(cacheNames = "prices", allEntries = true)
        public Flux<String> evictAll(String item) {
            return Flux.just(item);
        }

        @Transactional("blocking")
        @CacheEvict("prices")
        public void evictBlocking(String item) {}

        @CacheEvict("prices")
        public Publisher<String> evictInOuter(String item) {
            return Mono.just(item);
        }

        @Transactional("reactive")
        @CachePut("prices")
        public Mono<String> update(String item) {
            return Mono.just("new row");
        }

        @Transactional("blocking")
        @CachePut("prices")
        public String updateBlocking(String item) {
            return "new row";
        }

        @Transactional("blocking")
        @CacheEvict(cacheNames = "prices", beforeInvocation = true)
        public void evictEarlyBlocking(String item) {}

        @CachePut("prices")
        public Mono<String> updateWithoutTransaction(String item) {
            return Mono.just("new row");
        }

        @Cacheable("prices")
        public String read(Object item) {
            return "loaded";
        }

        @CachePut(cacheNames = "prices", key = "#p0")
        public String updateDuring(Object item, Runnable meanwhile) {
            meanwhile.run();
            return "overtaken";
        }
    }

    private void loadOldRow() {
        cluster.runUntilConverged();
        assertThat(there.get("tea", () -> "old row")).isEqualTo("old row");
    }

    private ApplicationContextRunner application(Class<?> order) {
        return Applications.bare()
                .withConfiguration(AutoConfigurations.of(GossipCacheAutoConfiguration.class))
                .withPropertyValues("fluxgossip.caches=true")
                .withBean(GossipNode.class, () -> cluster.node("n1"), bean -> bean.setDestroyMethodName(""))
                .withBean("blocking", Transactions.class, () -> new Transactions(this::loadOldRow))
                .withBean("reactive", ReactiveTransactions.class, () -> new ReactiveTransactions(this::loadOldRow))
                .withBean(Prices.class)
                .withUserConfiguration(order);
    }

    private static Named<Consumer<Prices>> call(String name, Consumer<Prices> call) {
        return Named.of(name, call);
    }

    static Stream<Arguments> calls() {
        return Stream.of(
                        call("evict", prices -> prices.evict("tea").block()),
                        call("evict all", prices -> prices.evictAll("tea").blockLast()),
                        call("evict, blocking", prices -> prices.evictBlocking("tea")),
                        call("evict early", prices -> prices.evictEarly("tea").blockLast()),
                        call("evict early, blocking", prices -> prices.evictEarlyBlocking("tea")),
                        call("update", prices -> prices.update("tea").block()),
                        call("update blocking", prices -> prices.updateBlocking("tea")))
                .flatMap(call ->
                        Stream.of(CacheFirst.class, TransactionFirst.class).map(order -> Arguments.of(call, order)));
    }

    @ParameterizedTest
    @MethodSource("calls")
    void aRowThatIsLoadedJustBeforeTheCommitIsEvicted(Consumer<Prices> call, Class<?> order) {
        application(order).run(context -> call.accept(context.getBean(Prices.class)));

        cluster.runUntilConverged();
        assertThat(there.get("tea")).isNull();
    }

    @Test
    void aPublisherEvictsAfterTheTransactionOfItsSubscriber() {
        application(TransactionFirst.class)
                .run(context -> OUTER.transactional(
                                Flux.from(context.getBean(Prices.class).evictInOuter("tea"))
                                        .then(Mono.fromRunnable(this::loadOldRow)))
                        .block());

        cluster.runUntilConverged();
        assertThat(there.get("tea")).isNull();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anUpdateStaysCachedHereAndAMissEvictsNothing(boolean evictsOnPut) {
        application(CacheFirst.class)
                .withPropertyValues("fluxgossip.evict-on-cache-put=" + evictsOnPut)
                .run(context -> {
                    Prices prices = context.getBean(Prices.class);
                    there.put("cups", "kept");
                    prices.read("cups");
                    prices.updateBlocking("tea");
                    cluster.runUntilConverged();

                    assertThat(prices.read("tea")).isEqualTo("new row");
                    assertThat(there.get("cups", String.class)).isEqualTo("kept");
                    assertThat(there.get("tea", String.class)).isEqualTo(evictsOnPut ? null : "old row");
                });
    }

    @Test
    void anUpdateThatIsRolledBackDoesNotStayCached() {
        application(CacheFirst.class).run(context -> {
            Prices prices = context.getBean(Prices.class);
            new TransactionTemplate(new Transactions()).executeWithoutResult(transaction -> {
                prices.updateDuring("tea", transaction::setRollbackOnly);
            });

            assertThat(prices.read("tea")).isEqualTo("loaded");
        });
    }

    @Test
    void aLoadFromBeforeAnUpdateDoesNotReplaceIt() {
        application(CacheFirst.class).run(context -> {
            Cache loading =
                    Objects.requireNonNull(context.getBean(CacheManager.class).getCache("prices"));
            assertThat(loading.get("tea")).isNull();

            context.getBean(Prices.class).updateBlocking("tea");
            loading.put("tea", "old row");

            assertThat(loading.get("tea", String.class)).isEqualTo("new row");
        });
    }

    @Test
    void updateIsDroppedHereOnlyIfItRanInATransaction() {
        application(TransactionFirst.class).run(context -> {
            Prices prices = context.getBean(Prices.class);

            prices.updateBlocking("blocking");
            prices.update("reactive").block();
            prices.updateWithoutTransaction("none").block();
            cluster.runUntilConverged();

            assertThat(Stream.of("blocking", "reactive", "none").map(prices::read))
                    .containsExactly("loaded", "loaded", "new row");
        });
    }

    @ParameterizedTest
    @CsvSource({"tea, 0, loaded", "tea, 2000, loaded", "milk, 0, overtaken"})
    @Tag("slow")
    void updateIsNotKeptIfAnotherOfItsKeyOverlapsIt(String otherItem, int laterUpdates, String served) {
        application(CacheFirst.class).run(context -> {
            Prices prices = context.getBean(Prices.class);

            prices.updateDuring("tea", () -> {
                prices.updateWithoutTransaction(otherItem).block();
                IntStream.range(0, laterUpdates).forEach(item -> prices.updateDuring(item, () -> {}));
            });

            assertThat(prices.read("tea")).isEqualTo(served);
        });
    }

    private record Item(String name) {}

    static Stream<Object> keys() {
        return Stream.of("tea", new Item("tea"));
    }

    @ParameterizedTest
    @MethodSource("keys")
    void firstUpdateWithAClassOfKeysNoticesAnEviction(Object key) {
        application(CacheFirst.class).run(context -> {
            Prices prices = context.getBean(Prices.class);

            prices.updateDuring(key, () -> {
                there.evict(key);
                cluster.runUntilConverged();
            });

            assertThat(prices.read(key)).isEqualTo("loaded");
        });
    }

    @Test
    @Tag("slow")
    void updateStaysCachedAfterAnEarlierEvictionByAnotherInstance() {
        application(CacheFirst.class).run(context -> {
            Prices prices = context.getBean(Prices.class);
            there.evict("tea");
            cluster.runUntilConverged();

            prices.updateWithoutTransaction("tea").block();
            cluster.runUntilConverged();

            assertThat(prices.read("tea")).isEqualTo("new row");
        });
    }
}
