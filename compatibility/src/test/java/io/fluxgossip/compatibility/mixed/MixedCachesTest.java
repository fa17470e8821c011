package io.fluxgossip.compatibility.mixed;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.NodeSpec;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.compatibility.NeedsRelease;
import io.fluxgossip.compatibility.Release;
import io.fluxgossip.spring.cache.GossipCacheManager;
import io.fluxgossip.testing.SimulatedCluster;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;

/** Evictions between instances with the cache managers of this build and of the release. */
@NeedsRelease
@Tag("mixed")
class MixedCachesTest {

    /** Loads the cache manager of the release, and the internal types that this build lacks, on top of its node. */
    private static final class CacheLoader extends URLClassLoader {
        CacheLoader() throws IOException {
            super(
                    new URL[] {
                        Release.file("gossip-rsocket.jar").toUri().toURL(),
                        Release.file("gossip-api.jar").toUri().toURL()
                    },
                    CacheLoader.class.getClassLoader());
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (!name.startsWith(GossipCacheManager.class.getPackageName())) {
                return super.loadClass(name, resolve);
            }
            Class<?> loaded = findLoadedClass(name);
            return loaded == null ? findClass(name) : loaded;
        }
    }

    private static Cache cacheOn(GossipNode node, Class<?> manager) throws ReflectiveOperationException {
        Object created = manager.getConstructor(CacheManager.class, GossipNode.class)
                .newInstance(new ConcurrentMapCacheManager(), node);
        return Objects.requireNonNull(((CacheManager) created).getCache("prices"));
    }

    @Test
    void evictionLevelsOffAndNoRunningInstanceSendsAgain() throws Exception {
        try (SimulatedCluster cluster = SimulatedCluster.of(2, 1);
                CacheLoader old = new CacheLoader()) {
            List<Cache> running = List.of(
                    cacheOn(cluster.node("n1"), old.loadClass(GossipCacheManager.class.getName())),
                    cacheOn(cluster.node("n2"), GossipCacheManager.class),
                    cacheOn(cluster.add("watcher", NodeSpec::observer), GossipCacheManager.class));
            running.forEach(cache -> cache.evict("tea"));
            cluster.advance(Duration.ofSeconds(10));
            List<String> written = new ArrayList<>();
            cluster.node("n2")
                    .topic(TopicSpec.of("evicted", Codec.utf8(), Codec.utf8()))
                    .states()
                    .skip(1)
                    .subscribe(state -> written.addAll(state.entries().values()));

            for (int i = 0; i < 50; i++) {
                GossipNode node = cluster.add("pod-" + i);
                Cache cache = cacheOn(node, GossipCacheManager.class);
                cluster.advance(Duration.ofSeconds(3));
                running.forEach(other -> other.put("tea", "stale"));
                cache.evict("tea");
                cluster.advance(Duration.ofSeconds(3));
                assertThat(running).allMatch(other -> other.get("tea") == null);
                cluster.runUntil(node.leave().toFuture()::isDone);
            }

            assertThat(written)
                    .hasSize(50)
                    .allSatisfy(value -> assertThat(value.split(" ", -1)).hasSize(4));
        }
    }

    @Test
    void cachesOfBothVersionsEvictEachOthersKeys() throws Exception {
        try (SimulatedCluster cluster = SimulatedCluster.of(2, 1);
                CacheLoader old = new CacheLoader()) {
            List<Cache> caches = List.of(
                    cacheOn(cluster.node("n1"), old.loadClass(GossipCacheManager.class.getName())),
                    cacheOn(cluster.node("n2"), GossipCacheManager.class));

            for (int turn = 0; turn < 4; turn++) {
                caches.forEach(cache -> cache.put("tea", "old"));
                caches.get(turn % 2).evict("tea");
                cluster.advance(Duration.ofSeconds(3));

                assertThat(caches).allMatch(cache -> cache.get("tea") == null);
            }
        }
    }
}
