package io.fluxgossip.node.stream;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.node.codec.EntryCodec;
import io.fluxgossip.protocol.table.HashTrie;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Decodes successive states of a topic for one reader. Only entries that have changed are decoded; for the others, a
 * state contains the same objects as the one before. Unreadable entries are left out.
 */
public final class StateDecoder<K, V> {

    private final EntryCodec<K, V> codec;
    private HashTrie<Bytes, Entry> decoded = HashTrie.empty();
    private Rows<K, V> rows = Rows.empty();

    /** The key object of each row. Keys such as arrays would not be equal to it if they were decoded again. */
    private final Map<Bytes, K> keys = new HashMap<>();

    /** The values of keys that have several encodings in the topic. The row shows that of the highest encoding. */
    private final Map<K, NavigableMap<Bytes, V>> ambiguous = new HashMap<>();

    /** The encoding of each key that has one only. */
    private final Map<K, Bytes> encodings = new HashMap<>();

    public StateDecoder(EntryCodec<K, V> codec) {
        this.codec = codec;
    }

    public Rows<K, V> decode(Moment moment) {
        decoded.forEachDifference(
                moment.entries(), key -> update(key, moment.entries().get(key)));
        decoded = moment.entries();
        return rows;
    }

    private void update(Bytes bytes, @Nullable Entry entry) {
        Entry before = decoded.get(bytes);
        if (before != null && entry != null && Objects.equals(before.value(), entry.value())) {
            return;
        }
        K key = entry == null ? keys.remove(bytes) : keys.computeIfAbsent(bytes, codec::keyIfReadable);
        if (key != null) {
            rows = rows.with(key, shownValue(key, bytes, entry == null ? null : codec.valueIfReadable(entry)));
        }
    }

    private @Nullable V shownValue(K key, Bytes bytes, @Nullable V value) {
        Bytes other = encodings.remove(key);
        if (other != null && !other.equals(bytes)) {
            ambiguous.put(key, new TreeMap<>(Map.of(other, Objects.requireNonNull(rows.get(key)))));
        }
        NavigableMap<Bytes, V> values = ambiguous.get(key);
        if (values == null) {
            encodings.compute(key, (same, none) -> value == null ? null : bytes);
            return value;
        }
        values.compute(bytes, (same, before) -> value);
        if (values.isEmpty()) {
            ambiguous.remove(key);
            return null;
        }
        return values.lastEntry().getValue();
    }
}
