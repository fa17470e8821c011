package io.fluxgossip.node.codec;

import io.fluxgossip.codec.JsonFormat;
import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.protocol.store.Store;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the JSON keys of a topic that have sets or maps. A new key has them sorted, so that equal keys have equal
 * bytes. A key that is stored in another order, as by a tool or in an older store file, keeps its bytes. Only a codec
 * can tell a set from a list, so the stored keys are decoded when a key is not found: all of them the first time, and
 * afterwards those that have been added. Safe for any thread.
 */
final class SortedKeys<K> {

    /** Number of keys that are remembered beyond those that the store holds. */
    private static final int SPARE_KEYS = 4_096;

    private final Store store;
    private final JsonFormat<K> sorting;
    private final Queue<Bytes> added = new ConcurrentLinkedQueue<>();
    private final AtomicInteger addedCount = new AtomicInteger();
    private final Map<Bytes, Bytes> storedBySorted = new HashMap<>();
    private volatile boolean needsAllKeys = true;

    SortedKeys(JsonFormat<K> sorting, Store store) {
        this.store = store;
        this.sorting = sorting;
    }

    Bytes encode(K key) {
        Bytes sorted = Bytes.wrap(sorting.write(key));
        Bytes stored = isShown(sorted) ? null : find(sorted);
        return stored != null && isShown(stored) ? stored : sorted;
    }

    /** Called within the loop. If more keys have been added than the store holds, decoding all of them costs less. */
    void onAdded(Bytes key) {
        if (needsAllKeys || addedCount.get() >= store.size() + SPARE_KEYS) {
            needsAllKeys = true;
        } else {
            addedCount.incrementAndGet();
            added.add(key);
        }
    }

    /** Returns the bytes under which a key is or was stored in another order; null if there are none. */
    private synchronized @Nullable Bytes find(Bytes sorted) {
        if (needsAllKeys) {
            needsAllKeys = false;
            storedBySorted.clear();
            for (Iterator<Bytes> keys = store.keys(); keys.hasNext(); ) {
                examine(keys.next());
            }
        }
        for (Bytes key = added.poll(); key != null; key = added.poll()) {
            addedCount.decrementAndGet();
            examine(key);
        }
        if (storedBySorted.size() > 2 * (store.size() + store.tombstones()) + SPARE_KEYS) {
            storedBySorted.values().removeIf(key -> store.get(key) == null);
        }
        return storedBySorted.get(sorted);
    }

    private void examine(Bytes key) {
        Bytes sorted = sortedFormOf(key);
        Bytes earlier = storedBySorted.get(sorted);
        if (!sorted.equals(key)
                && (earlier == null || !isShown(earlier) || (isShown(key) && key.compareTo(earlier) > 0))) {
            storedBySorted.put(sorted, key);
        }
    }

    private Bytes sortedFormOf(Bytes key) {
        try {
            return Bytes.wrap(sorting.write(sorting.read(key.toArray())));
        } catch (RuntimeException unreadable) {
            return key;
        }
    }

    private boolean isShown(Bytes key) {
        Entry entry = store.get(key);
        return entry != null && entry.isShown();
    }
}
