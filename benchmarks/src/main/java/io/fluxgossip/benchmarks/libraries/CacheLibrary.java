package io.fluxgossip.benchmarks.libraries;

import java.io.IOException;
import java.util.Map;

/** The libraries whose {@link NearCache}s are compared. */
public enum CacheLibrary {
    FLUX("Flux Gossip, `GossipCacheManager` over Caffeine"),
    HAZELCAST("Hazelcast, near cache"),
    HAZELCAST_UNBATCHED("Hazelcast, near cache without batches of invalidations"),
    REDIS("Redis, client-side cache");

    private final String description;

    CacheLibrary(String description) {
        this.description = description;
    }

    public String description() {
        return description;
    }

    /**
     * Starts an instance. The one with number 0 has to be the first.
     *
     * @param database the source for a library that stores no values itself
     */
    public NearCache start(int number, int port, Map<String, String> database) throws IOException {
        return switch (this) {
            case FLUX -> new FluxCache(number, port, database);
            case HAZELCAST -> new HazelcastCache(number, port, /* batches= */ true);
            case HAZELCAST_UNBATCHED -> new HazelcastCache(number, port, /* batches= */ false);
            case REDIS -> new RedisNode(number, port).nearCache();
        };
    }
}
