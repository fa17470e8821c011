package io.fluxgossip.spring.cache;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.Cache;

/**
 * A local cache that sends its evictions to the other instances. A value that was loaded before an eviction is not
 * kept, whichever instance evicted it.
 *
 * <p>Spring asks the manager for the cache at each call of a method, and gets another {@link #handle} each time. So a
 * put finds the miss that it belongs to, and a miss without a put disturbs no later call.
 */
final class GossipCache implements Cache {

    /** The cache and key of each load that this thread is running. */
    private static final ThreadLocal<Set<List<Object>>> LOADING = ThreadLocal.withInitial(HashSet::new);

    private final Cache local;
    private final boolean isAsync;
    private final Consumer<CachedName> others;
    private final Loads loads;
    private final KeyNames names;

    private final CacheCall call = CacheCall.current();

    /** The number of evictions in the cache when this handle was fetched for an update. */
    private final long evictionsAtStart;

    private volatile boolean hasRead;

    /** The last miss of this handle, until its put. Guarded by {@link #loads}. */
    private Loads.@Nullable Ticket lastMiss;

    /** Whether this handle has had several misses at once, so that a put may belong to any of them. */
    private boolean isShared;

    /**
     * A cache.
     *
     * @param isAsync whether the local cache keeps values that are still being loaded, as Caffeine's asynchronous one
     * @param others are told what is evicted
     */
    GossipCache(Cache local, boolean isAsync, Consumer<CachedName> others) {
        this(local, isAsync, others, new Loads(System::nanoTime), new KeyNames(local.getName()));
    }

    private GossipCache(Cache local, boolean isAsync, Consumer<CachedName> others, Loads loads, KeyNames names) {
        this.names = names;
        this.loads = loads;
        this.local = local;
        this.isAsync = isAsync;
        this.others = others;
        this.evictionsAtStart = call.isUpdate() ? evictionCount() : 0;
    }

    private long evictionCount() {
        synchronized (loads) {
            return loads.evictionCount();
        }
    }

    /** Returns another object for the same cache, which is equal to this one. */
    GossipCache handle() {
        return new GossipCache(local, isAsync, others, loads, names);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof GossipCache cache && loads.equals(cache.loads);
    }

    @Override
    public int hashCode() {
        return loads.hashCode();
    }

    @Override
    public String getName() {
        return local.getName();
    }

    @Override
    public Object getNativeCache() {
        return local.getNativeCache();
    }

    // Reads, which may begin a load

    private <T> @Nullable T noted(Object key, @Nullable T found, long owner) {
        if (call.isUpdate()) {
            hasRead = true;
        }
        if (found == null) {
            names.remember(key);
            synchronized (loads) {
                Loads.Ticket miss = loads.begin(key, owner);
                isShared |= lastMiss != null;
                lastMiss = miss;
            }
        }
        return found;
    }

    private static long thread() {
        return Thread.currentThread().getId();
    }

    @Override
    public @Nullable ValueWrapper get(Object key) {
        return noted(key, local.get(key), thread());
    }

    @Override
    public <T> @Nullable T get(Object key, @Nullable Class<T> type) {
        return noted(key, local.get(key, type), thread());
    }

    @Override
    public @Nullable CompletableFuture<?> retrieve(Object key) {
        return noted(key, local.retrieve(key), Loads.ANY_THREAD);
    }

    /** An asynchronous cache forgets a value that is evicted while it is loaded, and does not make evictions wait. */
    @Override
    public <T> @Nullable T get(Object key, Callable<T> load) {
        names.remember(key);
        if (!isAsync) {
            return local.get(key, load);
        }
        CompletableFuture<T> loaded = new CompletableFuture<>();
        AtomicBoolean isOurs = new AtomicBoolean();
        CompletableFuture<T> value = local.retrieve(key, () -> {
            isOurs.set(true);
            return loaded;
        });
        if (isOurs.get()) {
            try {
                LOADING.get().add(List.of(this, key));
                loaded.complete(load.call());
            } catch (Throwable failure) {
                loaded.completeExceptionally(failure);
                throw new ValueRetrievalException(key, load, failure);
            } finally {
                LOADING.get().remove(List.of(this, key));
            }
        } else if (!value.isDone() && LOADING.get().contains(List.of(this, key))) {
            throw new IllegalStateException("a load of cache '" + getName()
                    + "' reads its own key with sync = true, and would wait for itself");
        }
        try {
            return value.join();
        } catch (CompletionException failure) {
            throw new ValueRetrievalException(key, load, failure.getCause());
        }
    }

    @Override
    public <T> CompletableFuture<T> retrieve(Object key, Supplier<CompletableFuture<T>> load) {
        names.remember(key);
        return local.retrieve(key, load);
    }

    // Writes

    @Override
    public @Nullable ValueWrapper putIfAbsent(Object key, @Nullable Object value) {
        names.remember(key);
        return local.putIfAbsent(key, value);
    }

    @Override
    public void put(Object key, @Nullable Object value) {
        names.remember(key);
        if (call.isUpdate() && !hasRead) {
            update(key, value);
        } else {
            fill(key, value);
        }
    }

    /** An eviction since the start of the method may stand for a later update, so the value is not kept then. */
    private void update(Object key, @Nullable Object value) {
        synchronized (loads) {
            loads.updated(key);
            if (loads.evictionCount() == evictionsAtStart) {
                local.put(key, value);
            } else {
                local.evict(key);
            }
        }
        CachedName name = new CachedName(getName(), names.nameOf(key));
        others.accept(name);
        call.afterTransaction(isRolledBack -> {
            if (isRolledBack) {
                drop(key);
            }
            others.accept(name);
        });
    }

    private void fill(Object key, @Nullable Object value) {
        synchronized (loads) {
            Loads.Ticket miss = lastMiss;
            if (!isShared && miss != null && miss.key().equals(key)) {
                lastMiss = null;
                if (!loads.endsEvicted(miss)) {
                    local.put(key, value);
                }
            } else if (loads.endsEvicted(key, thread())) {
                local.evict(key); // the value may also be newer than the one that is cached
            } else {
                local.put(key, value);
            }
        }
    }

    @Override
    public void evict(Object key) {
        drop(key);
        announce(key);
    }

    @Override
    public boolean evictIfPresent(Object key) {
        loadsEndWith(key);
        boolean wasPresent = isAsync ? holds(key) : local.evictIfPresent(key);
        local.evict(key);
        announce(key);
        return wasPresent;
    }

    /** Looks at an asynchronous cache of Caffeine without counting a read, and without waiting for a load. */
    private boolean holds(Object key) {
        return ((com.github.benmanes.caffeine.cache.Cache<?, ?>) local.getNativeCache())
                .asMap()
                .containsKey(key);
    }

    @Override
    public void clear() {
        invalidate();
    }

    @Override
    public boolean invalidate() {
        loadsEndWith(null);
        boolean wasFilled = local.invalidate();
        announce(null);
        return wasFilled;
    }

    /** Until a transaction commits, any instance can load the old value again, so the eviction is repeated after it. */
    private void announce(@Nullable Object key) {
        CachedName name = new CachedName(getName(), key == null ? null : names.nameOf(key));
        others.accept(name);
        call.afterTransaction(isRolledBack -> {
            drop(key);
            others.accept(name);
        });
    }

    /** Applies the eviction of another instance; that of all entries if the key is null or cannot be read. */
    void dropNamed(@Nullable String key) {
        try {
            if (key == null) {
                drop(null);
            } else {
                names.keyOf(key).ifPresent(this::drop);
            }
        } catch (RuntimeException unreadable) {
            drop(null);
        }
    }

    private void drop(@Nullable Object key) {
        loadsEndWith(key);
        if (key == null) {
            local.invalidate();
        } else {
            local.evict(key); // evictIfPresent would wait for a load
        }
    }

    /** Values that are being loaded now will not be kept. Null stands for all keys. */
    private void loadsEndWith(@Nullable Object key) {
        synchronized (loads) {
            if (key == null) {
                loads.allEvicted();
            } else {
                loads.evicted(key);
            }
        }
    }
}
