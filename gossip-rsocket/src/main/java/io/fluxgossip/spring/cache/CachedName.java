package io.fluxgossip.spring.cache;

import org.jspecify.annotations.Nullable;

/**
 * The name under which an eviction is sent to the other instances.
 *
 * @param cache null for all caches
 * @param key from {@link KeyNames}; null for all entries of the cache
 */
record CachedName(@Nullable String cache, @Nullable String key) {

    static final CachedName ALL_CACHES = new CachedName(null, null);

    CachedName wholeCache() {
        return new CachedName(cache, null);
    }
}
