package io.fluxgossip.benchmarks.libraries;

import com.hazelcast.config.Config;
import com.hazelcast.config.InMemoryFormat;
import com.hazelcast.config.NearCacheConfig;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.map.IMap;
import org.jspecify.annotations.Nullable;

/** A member of Hazelcast with a near cache for all keys of an IMap. The map has no backups, which would add bytes. */
final class HazelcastCache implements NearCache {

    private final HazelcastInstance member;
    private final IMap<String, String> map;

    /** @param batches whether invalidations are sent 100 at a time, or after 10 s, as by default */
    HazelcastCache(int number, int port, boolean batches) {
        NearCacheConfig nearCache =
                new NearCacheConfig().setInMemoryFormat(InMemoryFormat.OBJECT).setCacheLocalEntries(true);
        nearCache.getEvictionConfig().setSize(Integer.MAX_VALUE);
        Config config = HazelcastNode.config(number, port)
                .setProperty("hazelcast.map.invalidation.batch.enabled", String.valueOf(batches));
        config.getMapConfig(Node.NAME).setBackupCount(0).setNearCacheConfig(nearCache);
        member = Hazelcast.newHazelcastInstance(config);
        map = member.getMap(Node.NAME);
    }

    @Override
    public @Nullable String get(String key) {
        return map.get(key);
    }

    @Override
    public void change(String key, String value) {
        map.set(key, value);
    }

    @Override
    public long misses() {
        return map.getLocalMapStats().getNearCacheStats().getMisses();
    }

    @Override
    public void close() {
        member.getLifecycleService().terminate();
    }
}
