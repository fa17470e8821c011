package io.fluxgossip.node.stream;

import io.fluxgossip.codec.Codecs;
import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.node.codec.EntryCodec;
import java.io.Serializable;
import java.util.AbstractMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the successive snapshots of a topic for one subscriber, the first one only as far as it is read. So a
 * subscriber that takes one element as a barrier does not pay for a large topic. A lookup decodes one value; any other
 * read decodes the whole map, and so does {@link #tryPrepare}.
 *
 * <p>Any thread may read the first map.
 */
public final class LazyStates<K, V> {

    private final EntryCodec<K, V> codec;
    private final SharedStates.Decoder<K, V> decoder;

    /** The values that lookups have decoded, so that decoding the whole map returns the same objects. */
    private final Map<Entry, V> lookedUp = new ConcurrentHashMap<>();

    /** Whether no state has been decoded completely yet. */
    private volatile boolean isLazy;

    /** The first map, until the subscriber goes on. Used by the thread that delivers. */
    private @Nullable LazyMap first;

    /** A spec that fails on unreadable entries needs all of them decoded, since that has to end the stream. */
    public LazyStates(EntryCodec<K, V> codec, SharedStates.Decoder<K, V> decoder) {
        this.codec = codec;
        this.decoder = decoder;
        this.isLazy = !codec.parts().failsOnUnreadable();
    }

    public Map<K, V> decode(EncodedSnapshot snapshot) {
        finishFirst();
        if (!isLazy) {
            return decodeAll(snapshot);
        }
        first = new LazyMap(snapshot);
        return first;
    }

    /**
     * Implements the {@link Preparation} of the states after the first one. It is also called with the first one when
     * the subscriber wants more, since later states then cost only their changes.
     */
    public boolean tryPrepare(EncodedSnapshot snapshot, Runnable retry) {
        if (first != null && !decoder.tryAdvanceTo(first.snapshot, this::takeOrDecode, retry)) {
            return false;
        }
        finishFirst();
        return decoder.tryAdvanceTo(snapshot, this::takeOrDecode, retry);
    }

    private void finishFirst() {
        if (first != null) {
            first.rows();
            first = null;
        }
    }

    private Rows<K, V> decodeAll(EncodedSnapshot snapshot) {
        isLazy = false;
        Rows<K, V> rows = decoder.decode(snapshot, this::takeOrDecode);
        lookedUp.clear();
        return rows;
    }

    private @Nullable V takeOrDecode(Entry entry) {
        V known = lookedUp.isEmpty() ? null : lookedUp.remove(entry);
        return known != null ? known : codec.decodeValueIfReadable(entry);
    }

    private @Nullable V lookUp(EncodedSnapshot snapshot, Bytes key) {
        Entry entry = snapshot.get(key);
        return entry == null ? null : lookedUp.computeIfAbsent(entry, codec::decodeValueIfReadable);
    }

    private final class LazyMap extends AbstractMap<K, V> implements Serializable {
        private final transient EncodedSnapshot snapshot;
        private transient volatile @Nullable Rows<K, V> rows;

        LazyMap(EncodedSnapshot snapshot) {
            this.snapshot = snapshot;
        }

        private Rows<K, V> rows() {
            Rows<K, V> decoded = rows;
            if (decoded == null) {
                decoded = decodeAll(snapshot);
                rows = decoded;
            }
            return decoded;
        }

        /** A key that is not found by its bytes may still be stored in another encoding, unless it is plain text. */
        @Override
        public @Nullable V get(@Nullable Object key) {
            Bytes encoded = isLazy ? EntryCodec.tryEncode(codec.parts().keys(), key) : null;
            if (encoded == null) {
                return rows().get(key);
            }
            return snapshot.get(encoded) == null
                            && !Codecs.hasOneEncoding(codec.parts().keys(), key)
                    ? rows().get(key)
                    : lookUp(snapshot, encoded);
        }

        @Override
        public boolean containsKey(@Nullable Object key) {
            return get(key) != null;
        }

        @Override
        public Set<Map.Entry<K, V>> entrySet() {
            return rows().entrySet();
        }

        private Object writeReplace() {
            return rows();
        }
    }
}
