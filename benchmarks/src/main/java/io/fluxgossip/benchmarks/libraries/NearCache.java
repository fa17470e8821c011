package io.fluxgossip.benchmarks.libraries;

import org.jspecify.annotations.Nullable;

/** A cache in the memory of one instance, whose entries are evicted when any instance changes their value. */
public interface NearCache extends AutoCloseable {

    /** Returns the cached value, or loads and caches it. */
    @Nullable
    String get(String key);

    /** Stores a value in the source of the caches, and evicts its key on all instances. */
    void change(String key, String value);

    /** Returns the number of reads that had to load their value. */
    long misses();

    @Override
    void close();
}
