package io.fluxgossip.node.stream;

import io.fluxgossip.protocol.table.StoreSnapshot;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * The values that one subscriber has received ahead of its position in a {@link ChangeLog}. Each of them covers the
 * changes of its key that were logged by then, and the subscriber skips those. So a busy key is emitted once in each
 * pass over the changed keys, however often it is written. A subscriber that keeps up has no such values.
 */
final class EmittedValues<K, V> {

    /** The value that was emitted last for one key. */
    static final class Emitted<K, V> {
        private final K key;
        private final @Nullable V value;

        /** The end of the log when the value was read. */
        private final long coveredUntil;

        /** Whether the log has this value too, at the position of the subscriber. */
        private boolean isLogged;

        Emitted(K key, @Nullable V value, long coveredUntil) {
            this.key = key;
            this.value = value;
            this.coveredUntil = coveredUntil;
        }

        /** Returns null for a removal. */
        @Nullable
        V value() {
            return value;
        }

        boolean covers(long position) {
            return position < coveredUntil;
        }

        /** Records the value that the log has for the key at the position of the subscriber. */
        void setLogged(@Nullable V logged) {
            isLogged = Objects.equals(logged, value);
        }
    }

    // Both collections are replaced when they become empty, since their arrays do not shrink.
    private Map<K, Emitted<K, V>> byKey = new HashMap<>();

    /** The values that cover changes which the subscriber has not passed, oldest first. */
    private Queue<Emitted<K, V>> covering = new ArrayDeque<>(0);

    @Nullable
    Emitted<K, V> get(K key) {
        return byKey.isEmpty() ? null : byKey.get(key);
    }

    void add(K key, @Nullable V value, @Nullable V logged, long coveredUntil) {
        Emitted<K, V> emitted = new Emitted<>(key, value, coveredUntil);
        emitted.setLogged(logged);
        byKey.put(key, emitted);
        covering.add(emitted);
    }

    void remove(K key) {
        byKey.remove(key);
        if (byKey.isEmpty()) {
            clear();
        }
    }

    /** Forgets the values that the log has reached. One that was read before its change was logged stays until then. */
    void advanceTo(long position) {
        while (!covering.isEmpty() && !covering.element().covers(position)) {
            Emitted<K, V> passed = covering.remove();
            if (passed.isLogged) {
                remove(passed.key);
            }
        }
    }

    /** Returns a snapshot in which these values replace those of their keys. */
    StoreSnapshot<K, V> applyTo(StoreSnapshot<K, V> snapshot) {
        StoreSnapshot<K, V> result = snapshot;
        for (Emitted<K, V> emitted : byKey.values()) {
            result = result.with(emitted.key, emitted.value);
        }
        return result;
    }

    void clear() {
        byKey = new HashMap<>();
        covering = new ArrayDeque<>(0);
    }
}
