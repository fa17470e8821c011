package io.fluxgossip.spring.cache;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.benmanes.caffeine.cache.Policy;
import io.fluxgossip.fixtures.TestSeeds;
import io.fluxgossip.spring.Applications;
import io.fluxgossip.storm.SampleSize;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.AnnotationCacheOperationSource;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.CachePut;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.caffeine.CaffeineCacheManager;
import org.springframework.cache.interceptor.CacheInterceptor;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** On one instance, annotated methods give the results that they give with Spring's own manager for Caffeine. */
class CaffeineEquivalenceTest {

    /** A service over a table, whose loads may fail or find nothing. */
    static class Users {
        private final Map<String, String> rows = new HashMap<>();
        private int loads;
        private int withoutPut;

        private @Nullable String load(String id, boolean fails) {
            loads++;
            withoutPut += fails || !rows.containsKey(id) ? 1 : 0;
            if (fails) {
                throw new IllegalStateException("the database is away");
            }
            return rows.get(id);
        }

        @Cacheable(cacheNames = "users", key = "#p0", unless = "#result == null")
        public @Nullable String find(String id, boolean fails) {
            return load(id, fails);
        }

        @Cacheable(cacheNames = "users", key = "#p0", unless = "#result == null")
        public Mono<String> findLater(String id, boolean fails) {
            return Mono.defer(() -> Mono.justOrEmpty(load(id, fails)));
        }

        @Cacheable(cacheNames = "users", key = "#p0")
        public Mono<String> findSlowly(String id, Mono<String> row) {
            return row;
        }

        @CachePut(cacheNames = "users", key = "#p0")
        public String rename(String id, String name) {
            rows.put(id, name);
            return name;
        }

        @CachePut(cacheNames = "users", key = "#p0")
        public Mono<String> renameLater(String id, String name) {
            return Mono.fromSupplier(() -> rename(id, name));
        }

        @CacheEvict(cacheNames = "users", key = "#p0")
        public @Nullable String replace(String id, @Nullable String name) {
            return name == null ? rows.remove(id) : rows.put(id, name);
        }

        @CacheEvict(cacheNames = "users", allEntries = true)
        public String reload() {
            return "reloaded";
        }
    }

    @AutoClose
    private final SimulatedCluster cluster = SimulatedCluster.of(1, 1);

    private static Users cached(Users users, CacheManager manager) {
        CacheInterceptor caching = new CacheInterceptor();
        caching.setCacheOperationSource(new AnnotationCacheOperationSource());
        caching.setCacheManager(manager);
        caching.afterPropertiesSet();
        caching.afterSingletonsInstantiated();
        ProxyFactory proxy = new ProxyFactory(users);
        proxy.addAdvice(caching);
        return (Users) proxy.getProxy();
    }

    private GossipCacheManager ours(String spec) {
        return GossipCacheManager.overCaffeine(cluster.node("n1"), spec, List.of());
    }

    /** A caller whose load fails tries again, so a further load cannot change its result. */
    private static @Nullable String call(Users users, int kind, String id, String name, boolean fails) {
        try {
            return switch (kind) {
                case 0 -> users.rename(id, name);
                case 1 -> users.renameLater(id, name).block(Applications.LIMIT);
                case 2 -> users.replace(id, name);
                case 3 -> users.replace(id, null);
                case 4 -> users.reload();
                default ->
                    kind % 2 == 0
                            ? users.find(id, fails)
                            : users.findLater(id, fails).block(Applications.LIMIT);
            };
        } catch (IllegalStateException away) {
            return call(users, kind, id, name, false);
        }
    }

    private static List<String> results(long seed, Users users) {
        SplittableRandom random = new SplittableRandom(seed);
        return IntStream.range(0, 300)
                .mapToObj(step -> String.valueOf(
                        call(users, random.nextInt(20), "u" + random.nextInt(3), "n" + step, random.nextInt(5) == 0)))
                .toList();
    }

    @Test
    @Tag("slow")
    void randomCallsHaveTheSameResultsAndAtMostOneMoreLoadPerMissWithoutAPut() {
        for (long seed : TestSeeds.from(0, Long.getLong("gossip.seeds", SampleSize.of(15, 50)))) {
            CaffeineCacheManager springs = new CaffeineCacheManager();
            springs.setAsyncCacheMode(true);
            Users expected = new Users();
            Users actual = new Users();
            assertThat(results(seed, cached(actual, ours(""))))
                    .as("seed %d", seed)
                    .isEqualTo(results(seed, cached(expected, springs)));
            assertThat(actual.loads)
                    .as("loads of seed %d", seed)
                    .isLessThanOrEqualTo(expected.loads + expected.withoutPut);
        }
    }

    @Test
    void valueLoadedBeforeEvictionIsDroppedAndLaterValueIsCached() {
        Users table = new Users();
        Users users = cached(table, ours(""));
        Sinks.One<String> slow = Sinks.one();
        users.findSlowly("u", slow.asMono()).subscribe();
        users.replace("u", "new");
        users.findLater("u", false).block(Applications.LIMIT);
        slow.tryEmitValue("old").orThrow();
        assertThat(users.find("u", false)).isEqualTo("new");
        assertThat(table.loads).isOne();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "maximumSize=100,expireAfterWrite=2s | PT2S",
                "maximumSize=100,expireAfterWrite=1h | PT10M",
                "softValues,nonsense,maximumSize=100,expireAfterAccess=1h | PT10M"
            })
    void caffeineSpecAppliesAndEntriesExpireWithinTenMinutes(String spec, Duration lifetime) {
        Policy<?, ?> policy = ((com.github.benmanes.caffeine.cache.Cache<?, ?>)
                        Objects.requireNonNull(ours(spec).getCache("users")).getNativeCache())
                .policy();
        assertThat(policy.eviction().orElseThrow().getMaximum()).isEqualTo(100);
        assertThat(policy.expireAfterWrite().orElseThrow().getExpiresAfter()).isEqualTo(lifetime);
    }
}
