package io.fluxgossip.compatibility.mixed;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.GossipNode;
import io.fluxgossip.compatibility.NeedsRelease;
import io.fluxgossip.compatibility.Release;
import io.fluxgossip.spring.cache.GossipCacheManager;
import io.fluxgossip.testing.SimulatedCluster;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.time.Duration;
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

    /** Loads the cache manager of the release on top of a node of this build. */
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
    void versionsEvictForEachOther() throws Exception {
        try (SimulatedCluster cluster = SimulatedCluster.of(3, 1);
                CacheLoader loader = new CacheLoader()) {
            Cache old = cacheOn(cluster.node("n1"), loader.loadClass(GossipCacheManager.class.getName()));
            List<Cache> upgraded = List.of(
                    cacheOn(cluster.node("n2"), GossipCacheManager.class),
                    cacheOn(cluster.node("n3"), GossipCacheManager.class));
            old.put("milk", "stale");
            upgraded.forEach(cache -> cache.put("tea", "stale"));
            upgraded.forEach(cache -> cache.put("milk", "stale"));

            old.evict("tea");
            upgraded.get(0).evict("milk");
            cluster.advance(Duration.ofSeconds(15));
            assertThat(old.get("milk")).isNull();
            assertThat(upgraded).allMatch(cache -> cache.get("tea") == null && cache.get("milk") == null);
        }
    }
}
