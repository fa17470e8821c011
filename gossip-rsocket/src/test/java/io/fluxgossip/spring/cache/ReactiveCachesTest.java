package io.fluxgossip.spring.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxgossip.fixtures.Await;
import io.fluxgossip.spring.Applications;
import java.util.Objects;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.CachePut;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.Caching;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import reactor.core.publisher.Mono;

/** Checks that plain, reactive and synchronized methods are cached with {@code fluxgossip.caches}. */
@Tag("slow")
public class ReactiveCachesTest {

    /** An application with cached methods. */
    @Configuration(proxyBeanMethods = false)
    @EnableCaching
    public static class Shop {
        @Bean
        Prices prices() {
            return new Prices();
        }
    }

    /** Each call that is not cached gives another price. */
    public static class Prices {
        private final AtomicInteger calls = new AtomicInteger();

        @Cacheable("reactive")
        public Mono<Integer> later(String id) {
            return Mono.fromSupplier(calls::incrementAndGet);
        }

        @CacheEvict(cacheNames = "reactive", allEntries = true)
        public Mono<Void> clear() {
            return Mono.empty();
        }

        @CachePut("reactive")
        public Mono<Integer> save(String id) {
            return Mono.just(-1);
        }

        @Caching(
                evict = @CacheEvict(cacheNames = "plain", allEntries = true, beforeInvocation = true),
                put = @CachePut("plain"))
        public int replaceAll(String id) {
            return -1;
        }

        @Cacheable("plain")
        public int now(String id) {
            return calls.incrementAndGet();
        }

        @Cacheable(cacheNames = "once", sync = true)
        public String thread(String id) {
            return Thread.currentThread().getName();
        }
    }

    private final ApplicationContextRunner shop = Applications.autoConfigured()
            .withUserConfiguration(Shop.class)
            .withPropertyValues("fluxgossip.caches=true");

    @Test
    void reactiveMethodsAreCachedToo() {
        shop.run(context -> {
            Prices prices = context.getBean(Prices.class);
            assertThat(prices.now("tea")).isEqualTo(prices.now("tea"));
            assertThat(prices.later("tea").block(Applications.LIMIT))
                    .isEqualTo(prices.later("tea").block(Applications.LIMIT));
            assertThat(prices.thread("tea"))
                    .as("the caller loads")
                    .isEqualTo(Thread.currentThread().getName());
        });
    }

    @Test
    void putIsKeptAfterTheCallersOwnEvictionButNotAfterALaterOne() {
        shop.run(context -> {
            Prices prices = context.getBean(Prices.class);
            prices.clear().then(prices.save("tea")).block(Applications.LIMIT);
            assertThat(prices.later("tea").block(Applications.LIMIT)).isEqualTo(-1);
            prices.replaceAll("tea");
            assertThat(prices.now("tea")).isEqualTo(-1);

            Mono<Integer> computedBefore = prices.save("rum");
            prices.clear().then(computedBefore).block(Applications.LIMIT);
            assertThat(prices.later("rum").block(Applications.LIMIT)).isPositive();
        });
    }

    @Test
    void callerThatWaitsForAnInterruptedLoadLoadsItself() {
        shop.run(context -> {
            Cache cache =
                    Objects.requireNonNull(context.getBean(CacheManager.class).getCache("once"));
            FutureTask<@Nullable String> waiting = new FutureTask<>(() -> cache.get("tea", () -> "2.50"));
            Thread waiter = new Thread(waiting);

            assertThatThrownBy(() -> cache.get("tea", () -> {
                        waiter.start();
                        Await.until("the second caller waits", () -> waiter.getState() == Thread.State.WAITING);
                        throw new InterruptedException();
                    }))
                    .hasCauseInstanceOf(InterruptedException.class);

            assertThat(waiting).succeedsWithin(Applications.LIMIT).isEqualTo("2.50");
        });
    }
}
