package io.fluxgossip.benchmarks.libraries;

import com.github.benmanes.caffeine.cache.Caffeine;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Seeds;
import io.fluxgossip.rsocket.RSocketGossip;
import io.fluxgossip.spring.cache.GossipCacheManager;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.Cache;
import org.springframework.cache.caffeine.CaffeineCacheManager;

/** The Spring cache of Flux Gossip, as {@code fluxgossip.caches} configures it. */
final class FluxCache implements NearCache {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final GossipNode node;
    private final GossipCacheManager manager;
    private final Map<String, String> database;
    private final LongAdder misses = new LongAdder();

    FluxCache(int number, int port, Map<String, String> database) {
        this.database = database;
        this.node = RSocketGossip.cluster(Node.NAME)
                .name("node-" + number)
                .bind("127.0.0.1", number == 0 ? port : 0)
                .seeds(number == 0 ? Seeds.none() : Seeds.fixed("127.0.0.1:" + port))
                .startNow(TIMEOUT);
        CaffeineCacheManager local = new CaffeineCacheManager();
        local.setAsyncCacheMode(true);
        local.setCaffeine(Caffeine.newBuilder().expireAfterWrite(GossipCacheManager.NEWS));
        this.manager = new GossipCacheManager(local, node);
        node.ready().block(TIMEOUT);
    }

    private Cache cache() {
        return Objects.requireNonNull(manager.getCache(Node.NAME));
    }

    @Override
    public @Nullable String get(String key) {
        return cache().get(key, () -> {
            misses.increment();
            return database.get(key);
        });
    }

    @Override
    public void change(String key, String value) {
        database.put(key, value);
        cache().evict(key);
    }

    @Override
    public long misses() {
        return misses.sum();
    }

    @Override
    public void close() {
        manager.destroy();
        node.dispose();
    }
}
