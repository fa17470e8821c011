package io.fluxgossip.spring.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.github.benmanes.caffeine.cache.Caffeine;
import io.fluxgossip.GossipNode;
import io.fluxgossip.fixtures.Allocations;
import io.fluxgossip.fixtures.LogLines;
import io.fluxgossip.rsocket.BusyLoop;
import io.fluxgossip.spring.Applications;
import io.fluxgossip.testing.SimulatedCluster;
import io.micrometer.core.instrument.ImmutableTag;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.math.BigDecimal;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.LocalDate;
import java.time.Month;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.cache.actuate.endpoint.CachesEndpoint;
import org.springframework.boot.cache.autoconfigure.CachesEndpointAutoConfiguration;
import org.springframework.boot.cache.metrics.CacheMeterBinderProvider;
import org.springframework.boot.cache.metrics.CacheMetricsRegistrar;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.caffeine.CaffeineCacheManager;
import org.springframework.cache.interceptor.SimpleKey;
import org.springframework.cache.transaction.TransactionAwareCacheManagerProxy;

/** Checks that an eviction on one instance removes the entry from the caches of all instances. */
class CacheManagerTest {

    private static final List<Object> KEYS = List.of("tea\ncup", 5, 5L, new UUID(1, 2));

    @AutoClose
    private final SimulatedCluster cluster = SimulatedCluster.of(2, 1);

    /** The cache of each instance. */
    private List<Cache> prices() {
        return cluster.nodes().stream().map(CacheManagerTest::prices).toList();
    }

    private static Cache prices(GossipNode node) {
        return Objects.requireNonNull(new GossipCacheManager(new CaffeineCacheManager(), node).getCache("prices"));
    }

    @Test
    void evictionOnOneInstanceReachesOtherInstance() {
        List<Cache> prices = prices();
        Cache here = prices.get(0);
        Cache there = prices.get(1);
        for (Object key : KEYS) {
            prices.forEach(cache -> cache.put(key, "v"));
            there.put("other", "v");
            cluster.runUntilConverged();
            assertThat(there.get(key))
                    .as("what is put somewhere else is no news")
                    .isNotNull();
            here.evict(key);
            cluster.runUntilConverged();
            assertThat(there.get(key)).isNull();
            assertThat(there.get("other")).isNotNull();
        }
        here.evict(new SimpleKey("a", new Object()));
        cluster.runUntilConverged();
        assertThat(there.get("other"))
                .as("a key with an unknown part clears the cache")
                .isNull();
        there.put("k", "v");
        here.evict("half of an emoji: \ud83d");
        cluster.runUntilConverged();
        assertThat(there.get("k")).as("and so does text without UTF-8").isNull();
        there.put("k", "v");
        here.clear();
        cluster.runUntilConverged();
        assertThat(there.get("k")).isNull();
    }

    private record Item(
            String tenant, long id, DayOfWeek day, @Nullable LocalDate from, List<Item> parts) {}

    @Test
    void anEvictionOfAKeyWithSeveralPartsKeepsTheOtherEntries() {
        Item plain = new Item("a\n3:b", 1, DayOfWeek.MONDAY, null, List.of());
        List<Object> keys = List.of(
                plain,
                new Item("", 1, DayOfWeek.FRIDAY, LocalDate.of(2026, 1, 2), List.of(plain)),
                new SimpleKey("a", 1),
                new SimpleKey("a", 1L),
                new SimpleKey("a", null),
                SimpleKey.EMPTY,
                List.of("a", 1),
                Locale.UK,
                DayOfWeek.MONDAY,
                true,
                new BigDecimal("1.50"));
        List<Cache> prices = prices();
        keys.forEach(key -> prices.get(1).put(key, "v"));
        prices.get(0).evict(Month.MAY);
        for (int i = 0; i < keys.size(); i++) {
            prices.get(0).evict(keys.get(i));
            cluster.runUntilConverged();
            assertThat(keys)
                    .filteredOn(key -> prices.get(1).get(key) != null)
                    .isEqualTo(keys.subList(i + 1, keys.size()));
        }
    }

    @Test
    @Tag("slow")
    void settingsAndMetersOfCaffeineApply() {
        ApplicationContextRunner caching = Applications.autoConfigured().withPropertyValues("fluxgossip.caches=true");
        caching.withPropertyValues("spring.cache.type=none")
                .run(context -> assertThat(context).doesNotHaveBean(GossipCacheManager.class));
        try (LogLines log = new LogLines()) {
            caching.withPropertyValues(
                            "spring.cache.cache-names=prices,stock", "spring.cache.caffeine.spec=recordStats")
                    .withBean("own", Caffeine.class, Caffeine::newBuilder)
                    .run(context -> {
                        CacheManager manager = context.getBean(CacheManager.class);
                        SimpleMeterRegistry meters = new SimpleMeterRegistry();
                        context.getBean("gossipCacheMeters", MeterBinder.class).bindTo(meters);
                        assertThat(manager.getCache("unknown")).isNull();
                        assertThat(Objects.requireNonNull(manager.getCache("prices"))
                                        .get("tea"))
                                .isNull();
                        assertThat(meters.get("cache.gets")
                                        .tags("name", "prices", "result", "miss")
                                        .functionCounter()
                                        .count())
                                .isOne();
                    });
            assertThat(log.count("the bean 'own' has no effect")).isOne();
        }
    }

    @ParameterizedTest
    @CsvSource({"'', true", "prices, true", "'', false", "prices, false"})
    @Tag("slow")
    void endpointClearsACacheThatOnlyOthersHaveUsed(String cacheNames, boolean clearsAll) {
        CacheManager there = new GossipCacheManager(new CaffeineCacheManager(), cluster.node("n2"));
        Cache prices = Objects.requireNonNull(there.getCache("prices"));
        Cache rights = Objects.requireNonNull(there.getCache("rights"));
        prices.put("tea", "v");
        rights.put("ann", "v");
        Applications.bare()
                .withConfiguration(AutoConfigurations.of(
                        GossipCacheAutoConfiguration.class, CachesEndpointAutoConfiguration.class))
                .withPropertyValues(
                        "fluxgossip.caches=true",
                        "spring.cache.cache-names=" + cacheNames,
                        "management.endpoints.web.exposure.include=caches")
                .withBean(GossipNode.class, () -> cluster.node("n1"), bean -> bean.setDestroyMethodName(""))
                .run(context -> {
                    CachesEndpoint endpoint = context.getBean(CachesEndpoint.class);
                    if (clearsAll) {
                        endpoint.clearCaches();
                    } else {
                        assertThat(endpoint.clearCache("prices", null)).isTrue();
                    }
                    cluster.runUntilConverged();
                    assertThat(prices.get("tea")).isNull();
                    assertThat(rights.get("ann") == null).isEqualTo(clearsAll);
                });
    }

    @Test
    @Tag("slow")
    void deleteRequestToTheActuatorClearsACacheThatOnlyOthersHaveUsed() {
        Cache there = prices(cluster.node("n2"));
        Applications.web()
                .withPropertyValues("fluxgossip.caches=true", "management.endpoints.web.exposure.include=caches")
                .withBean(GossipNode.class, () -> cluster.node("n1"), bean -> bean.setDestroyMethodName(""))
                .run(context -> {
                    for (String path : List.of("/actuator/caches", "/actuator/caches/prices")) {
                        there.put("tea", "v");
                        Integer status = Applications.client(context.getSourceApplicationContext())
                                .delete()
                                .uri(path)
                                .response()
                                .map(response -> response.status().code())
                                .block(Applications.LIMIT);
                        cluster.runUntilConverged();

                        assertThat(status).isEqualTo(204);
                        assertThat(there.get("tea")).isNull();
                    }
                });
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void wrappedManagerStartsOnlyIfItContainsAGossipCacheManager(boolean isGossip) {
        GossipNode node = cluster.node("n1");
        Supplier<CacheManager> wrapped = () -> new TransactionAwareCacheManagerProxy(
                isGossip ? new GossipCacheManager(new CaffeineCacheManager(), node) : new CaffeineCacheManager());
        Applications.bare()
                .withConfiguration(AutoConfigurations.of(GossipCacheAutoConfiguration.class))
                .withPropertyValues("fluxgossip.caches=true")
                .withBean(GossipNode.class, () -> node, bean -> bean.setDestroyMethodName(""))
                .withBean(CacheManager.class, wrapped, bean -> bean.setLazyInit(true))
                .run(context -> assertThat(context.getStartupFailure() == null).isEqualTo(isGossip));
    }

    @Test
    void theRegistrarOfSpringBootAcceptsCachesAndAnEvictionCountsAsNoRead() {
        SimpleMeterRegistry meters = new SimpleMeterRegistry();
        Applications.autoConfigured()
                .withPropertyValues("fluxgossip.caches=true", "spring.cache.caffeine.spec=recordStats")
                .run(context -> {
                    Cache late = Objects.requireNonNull(
                            context.getBean(CacheManager.class).getCache("late"));
                    CacheMetricsRegistrar registrar = new CacheMetricsRegistrar(
                            meters,
                            context.getBeansOfType(CacheMeterBinderProvider.class).values().stream()
                                    .<CacheMeterBinderProvider<?>>map(provider -> provider)
                                    .toList());

                    assertThat(registrar.bindCacheToRegistry(late, new ImmutableTag("cache.manager", "gossip")))
                            .isTrue();
                    context.getBean("gossipCacheMeters", MeterBinder.class).bindTo(meters);
                    late.put("tea", "v");
                    assertThat(List.of(late.evictIfPresent("tea"), late.evictIfPresent("tea")))
                            .containsExactly(true, false);

                    assertThat(meters.get("cache.gets").functionCounters())
                            .as("hits and misses, once each")
                            .hasSize(2)
                            .allMatch(reads -> reads.count() == 0);
                });
    }

    @Test
    void cacheManagerExistsOnlyIfCachesAreEnabled() {
        Applications.shop().run(context -> assertThat(context).doesNotHaveBean(CacheManager.class));
        Applications.autoConfigured()
                .withPropertyValues("fluxgossip.caches=true")
                .run(context -> assertThat(context).hasSingleBean(GossipCacheManager.class));
    }

    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    @Tag("slow")
    void loadThatReadsItsOwnKeyFailsAndLeavesTheKeyUsable() {
        Applications.autoConfigured()
                .withPropertyValues("fluxgossip.caches=true")
                .run(context -> {
                    Cache cache = Objects.requireNonNull(
                            context.getBean(GossipCacheManager.class).getCache("prices"));

                    assertThatThrownBy(() -> cache.get("k", () -> cache.get("k", () -> "inner")))
                            .rootCause()
                            .hasMessageContaining("would wait for itself");
                    assertThat(cache.get("k", () -> cache.get("other", () -> "v")))
                            .isEqualTo("v");
                });
    }

    @ParameterizedTest
    @CsvSource({"true, true, true", "true, false, true", "false, false, true", "true, true, false", "true, false, false"
    })
    void evictionReachesALoadThatIsRunning(boolean isAsync, boolean isReactive, boolean clears) {
        CaffeineCacheManager local = new CaffeineCacheManager();
        local.setAsyncCacheMode(isAsync);
        local.setCacheSpecification("expireAfterWrite=10m");
        Cache cache = Objects.requireNonNull(new GossipCacheManager(local, cluster.node("n1")).getCache("prices"));
        Supplier<String> load = () -> {
            if (clears) {
                cache.clear();
            } else {
                cache.evict("tea");
            }
            return "old";
        };

        String loaded = isReactive
                ? cache.retrieve("tea", () -> CompletableFuture.completedFuture(load.get()))
                        .join()
                : cache.get("tea", load::get);

        assertThat(loaded).isEqualTo("old");
        assertThat(cache.get("tea")).isNull();
    }

    @Test
    void reactiveLoadThatThrowsLeavesItsKeyUsable() {
        Cache cache = Objects.requireNonNull(GossipCacheManager.overCaffeine(cluster.node("n1"), "", List.of())
                .getCache("prices"));

        assertThatThrownBy(() -> cache.retrieve("tea", () -> {
                            throw new IllegalArgumentException();
                        })
                        .join())
                .isInstanceOf(IllegalArgumentException.class);

        assertThat(cache.retrieve("tea", () -> CompletableFuture.completedFuture("new")))
                .isCompletedWithValue("new");
    }

    @Test
    void reactiveLoadThatReadsItsOwnKeyFails() {
        Cache cache = Objects.requireNonNull(GossipCacheManager.overCaffeine(cluster.node("n1"), "", List.of())
                .getCache("prices"));

        assertThatThrownBy(() -> cache.retrieve("tea", () -> cache.retrieve("tea", CompletableFuture::new))
                        .getNow(null))
                .hasMessageContaining("reads its own key");
    }

    @Test
    void hitDoesNotEncodeItsKey() {
        Cache cache = Objects.requireNonNull(GossipCacheManager.overCaffeine(cluster.node("n1"), "", List.of())
                .getCache("prices"));
        SimpleKey key = new SimpleKey("tea".repeat(1_000), 1);

        assertThat(Allocations.perRun(() -> cache.get(key, () -> "v"))).isLessThan(200);
        assertThat(Allocations.perRun(
                        () -> cache.retrieve(key, CompletableFuture::new).join()))
                .isLessThan(200);
    }

    @Test
    @Tag("slow")
    void evictionArrivesAfterImportsOnBusyNodes() {
        List<Cache> prices = prices();
        prices.get(1).put("tea", "old");
        prices.get(1).put("milk", "current");
        for (int i = 0; i < 2; i++) {
            IntStream keys = IntStream.range(0, 60_000);
            Cache cache = prices.get(i);
            BusyLoop.runWithin(cluster.nodes().get(i), () -> keys.forEach(cache::evict));
        }

        prices.get(0).evict("tea");
        cluster.advance(Duration.ofSeconds(1));

        assertThat(prices.get(1).get("tea")).isNull();
        assertThat(prices.get(1).get("milk")).isNotNull();
    }
}
