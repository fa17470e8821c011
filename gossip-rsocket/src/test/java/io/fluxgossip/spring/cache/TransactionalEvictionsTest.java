package io.fluxgossip.spring.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.GossipNode;
import io.fluxgossip.spring.Applications;
import io.fluxgossip.spring.TestTransactions.ReactiveTransactions;
import io.fluxgossip.spring.TestTransactions.Transactions;
import io.fluxgossip.testing.SimulatedCluster;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.reactivestreams.Publisher;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.cache.Cache;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.annotation.Configuration;
import org.springframework.transaction.reactive.TransactionalOperator;
import org.springframework.transaction.support.TransactionTemplate;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A row that another instance loads before a transaction commits is evicted again after the commit. */
class TransactionalEvictionsTest {

    /** Methods of each kind that evict. */
    @Configuration
    @EnableCaching
    static class Prices {
        @CacheEvict("prices")
        public void set(String item) {}

        @CacheEvict("prices")
        public Mono<String> setOne(String item) {
            return Mono.just(item);
        }

        @CacheEvict(cacheNames = "prices", allEntries = true)
        public Flux<String> setAll(String item) {
            return Flux.just(item);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"blocking", "mono", "flux"})
    void anEvictionIsRepeatedAfterTheCommit(String kind) {
        try (SimulatedCluster cluster = SimulatedCluster.of(2, 1)) {
            Cache there = Objects.requireNonNull(
                    GossipCacheManager.overCaffeine(cluster.node("n2"), "", List.of()).getCache("prices"));
            Runnable reload = () -> {
                cluster.runUntilConverged();
                assertThat(there.get("tea", () -> "old row")).isEqualTo("old row");
            };
            there.put("tea", "older row");
            Applications.bare()
                    .withConfiguration(AutoConfigurations.of(GossipCacheAutoConfiguration.class))
                    .withPropertyValues("fluxgossip.caches=true")
                    .withBean(GossipNode.class, () -> cluster.node("n1"), bean -> bean.setDestroyMethodName(""))
                    .withUserConfiguration(Prices.class)
                    .run(context -> {
                        Prices prices = context.getBean(Prices.class);
                        if (kind.equals("blocking")) {
                            new TransactionTemplate(new Transactions()).executeWithoutResult(status -> {
                                prices.set("tea");
                                reload.run();
                            });
                        } else {
                            Publisher<String> change =
                                    kind.equals("mono") ? prices.setOne("tea") : prices.setAll("tea");
                            TransactionalOperator.create(new ReactiveTransactions())
                                    .transactional(Flux.from(change).then(Mono.fromRunnable(reload)))
                                    .block();
                        }
                        cluster.runUntilConverged();
                        assertThat(there.get("tea")).isNull();
                    });
        }
    }
}
