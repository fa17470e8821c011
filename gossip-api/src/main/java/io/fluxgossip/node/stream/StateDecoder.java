package io.fluxgossip.node.stream;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.node.codec.EntryCodec;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the successive snapshots of a topic into maps of the application's objects. Not thread-safe. Only entries
 * that have changed are decoded; for the others, a map contains the same objects as the one before. Unreadable entries
 * are left out.
 *
 * <p>A codec may decode different bytes to equal keys, such as JSON with its fields in another order. Such a key is
 * <i>ambiguous</i>: it has several entries in the topic, but one row in the map. The row has the value of the entry
 * whose encoded key sorts last, so the result does not depend on the order of the writes. Keys that cannot be
 * ambiguous are only in the rows.
 */
public final class StateDecoder<K, V> {

    private final EntryCodec<K, V> codec;

    /** Returns the value of an entry, or an {@link EncodedValue}; null if it is unreadable. */
    private final Function<Entry, ? extends @Nullable Object> valueDecoder;

    private @Nullable EncodedSnapshot previous;
    private Rows<K, V> rows = Rows.empty();

    /**
     * The key object of each row, by its encoding. It is reused, since a key such as an array would not equal it if it
     * were decoded again.
     */
    private Rows<Bytes, K> decodedKeys = Rows.empty();

    /** The values of each ambiguous key, by the encoding of the key. The inner maps are never modified. */
    private Rows<K, NavigableMap<Bytes, Object>> valuesOfAmbiguousKeys = Rows.empty();

    /** The encoding of each key that is not ambiguous. */
    private Rows<K, Bytes> uniqueEncodings = Rows.empty();

    /** Returns a decoder whose rows keep the bytes of the store instead of decoded values. */
    public static <K, V> StateDecoder<K, V> ofView(EntryCodec<K, V> codec) {
        return new StateDecoder<>(codec, new EncodedValue.Factory(codec)::hold);
    }

    StateDecoder(EntryCodec<K, V> codec, Function<Entry, ? extends @Nullable Object> values) {
        this.codec = codec;
        this.valueDecoder = values;
    }

    /** Returns a decoder that goes on from the same state, and shares its objects. Takes constant time. */
    StateDecoder<K, V> copy(Function<Entry, @Nullable V> values) {
        StateDecoder<K, V> copy = new StateDecoder<>(codec, values);
        copy.previous = previous;
        copy.rows = rows;
        copy.decodedKeys = decodedKeys;
        copy.valuesOfAmbiguousKeys = valuesOfAmbiguousKeys;
        copy.uniqueEncodings = uniqueEncodings;
        return copy;
    }

    public Rows<K, V> decode(EncodedSnapshot snapshot) {
        snapshot.forEachChangeSince(previous, this::update);
        previous = snapshot;
        return rows;
    }

    /** Updates the row of a key whose entry has changed, or has been removed if the entry is null. */
    private void update(Bytes encodedKey, @Nullable Entry before, @Nullable Entry entry) {
        K text = codec.decodeKeyIfUnambiguous(encodedKey);
        if (before != null && entry != null && Objects.equals(before.value(), entry.value())) {
            if (rows.heldFor(text == null ? decodedKeys.get(encodedKey) : text) instanceof EncodedValue unchanged) {
                unchanged.shareBytesOf(entry);
            }
            return;
        }
        if (text != null) {
            rows = rows.withHeld(text, entry == null ? null : valueDecoder.apply(entry));
            return;
        }
        K known = decodedKeys.get(encodedKey);
        K key = known != null || entry == null ? known : codec.decodeKeyIfReadable(encodedKey);
        if (key != null) {
            decodedKeys = decodedKeys.with(encodedKey, entry == null ? null : key);
            rows = rows.withHeld(
                    key, recordAndSelectValue(key, encodedKey, entry == null ? null : valueDecoder.apply(entry)));
        }
    }

    /**
     * Records the value for one encoding of a key, and returns the value for the key's row. Null stands for no value,
     * in the parameter and in the result.
     */
    private @Nullable Object recordAndSelectValue(K key, Bytes encodedKey, @Nullable Object value) {
        Bytes knownEncoding = uniqueEncodings.get(key);
        NavigableMap<Bytes, Object> knownValues = valuesOfAmbiguousKeys.get(key);
        if (knownValues == null && (knownEncoding == null || knownEncoding.equals(encodedKey))) {
            uniqueEncodings = uniqueEncodings.with(key, value == null ? null : encodedKey);
            return value;
        }

        NavigableMap<Bytes, Object> values = knownValues == null ? new TreeMap<>() : new TreeMap<>(knownValues);
        if (knownEncoding != null) {
            values.put(knownEncoding, Objects.requireNonNull(rows.heldFor(key)));
            uniqueEncodings = uniqueEncodings.with(key, null);
        }
        values.compute(encodedKey, (_, before) -> value);
        valuesOfAmbiguousKeys = valuesOfAmbiguousKeys.with(key, values.isEmpty() ? null : values);
        return values.isEmpty() ? null : values.lastEntry().getValue();
    }
}
