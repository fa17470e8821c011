package io.fluxgossip.node.codec;

import io.fluxgossip.Codec;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.access.Access;
import io.fluxgossip.access.SpecParts;
import io.fluxgossip.codec.Codecs;
import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.CodecException;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Lease;
import io.fluxgossip.node.loop.RefusalLog;
import io.fluxgossip.protocol.context.PendingWrite;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes the keys and values of one topic. Any exception or error of a codec becomes a {@link
 * CodecException} that names the key, also errors that Reactor would not pass to the subscriber.
 */
public record EntryCodec<K, V>(String topic, SpecParts<K, V> parts, RefusalLog log) {

    /** Logs by this clock, in milliseconds. */
    public EntryCodec(TopicSpec<K, V> spec, LongSupplier clock) {
        this(spec.name(), parts(spec), new RefusalLog(clock));
    }

    @SuppressWarnings("unchecked") // a spec has the parts of its own types
    private static <K, V> SpecParts<K, V> parts(TopicSpec<K, V> spec) {
        return Access.parts(spec, SpecParts.class);
    }

    /** Encodes a write of a row without options. */
    public PendingWrite write(Map.Entry<K, V> row) {
        return write(row.getKey(), row.getValue(), null, null);
    }

    /**
     * Encodes a write.
     *
     * @param lease null for the lifetime of the topic
     * @param condition null for none
     */
    public PendingWrite write(K key, V value, @Nullable Lease lease, @Nullable Predicate<@Nullable Entry> condition) {
        Bytes bytes = encodeKey(key);
        return new PendingWrite(bytes, encodeValue(bytes, value), lease == null ? parts.lease() : lease, condition);
    }

    public Bytes encodeKey(K key) {
        Bytes bytes = encode("key", parts.keys(), key);
        if (parts.keys() instanceof Codecs.Json<?> codec) {
            codec.json().warnIfUnordered(key);
        }
        return bytes;
    }

    public Bytes encodeValue(V value) {
        return encode("value", parts.values(), value);
    }

    /** Encodes a value; an error names the key. */
    public Bytes encodeValue(Bytes key, V value) {
        return encode("value", parts.values(), value, key);
    }

    public <T> Bytes encode(String what, Codec<T> codec, T object) {
        return encode(what, codec, object, null);
    }

    private <T> Bytes encode(String what, Codec<T> codec, T object, @Nullable Bytes key) {
        Objects.requireNonNull(object, what);
        try {
            return codec.encode(object);
        } catch (Throwable fault) {
            throw new CodecException(
                    "a " + what + " of topic '" + topic + "' cannot be encoded by " + codec
                            + (key == null ? "" : " for entry '" + key + "'") + "; nothing was written: " + fault,
                    fault);
        }
    }

    public V value(Entry entry) {
        return decode("value", parts.values(), bytesOf(entry), entry.key());
    }

    private static Bytes bytesOf(Entry entry) {
        return Objects.requireNonNull(entry.value(), "a tombstone has no value");
    }

    /** The key for a stream; null if it cannot be read and the stream goes on. */
    public @Nullable K keyIfReadable(Bytes bytes) {
        return ifReadable("key", parts.keys(), bytes, bytes);
    }

    /** The value for a stream; null if it cannot be read and the stream goes on. */
    public @Nullable V valueIfReadable(Entry entry) {
        return ifReadable("value", parts.values(), bytesOf(entry), entry.key());
    }

    /** The values that can be read, by key. */
    public Map<K, V> decodeAll(Iterable<Entry> entries) {
        Map<K, V> decoded = new HashMap<>();
        for (Entry entry : entries) {
            K key = keyIfReadable(entry.key());
            V value = key == null ? null : valueIfReadable(entry);
            if (value != null) {
                decoded.put(key, value);
            }
        }
        return Collections.unmodifiableMap(decoded);
    }

    /** An exception is about what was written, by a newer version perhaps; an error is about this JVM. */
    private <T> @Nullable T ifReadable(String what, Codec<T> codec, Bytes bytes, Bytes key) {
        try {
            return decode(what, codec, bytes, key);
        } catch (CodecException unreadable) {
            if (parts.failsOnUnreadable() || unreadable.getCause() instanceof Error) {
                throw unreadable;
            }
            log.refused(unreadable.getMessage());
            return null;
        }
    }

    private <T> T decode(String what, Codec<T> codec, Bytes bytes, Bytes key) {
        try {
            return codec.decode(bytes);
        } catch (Throwable fault) {
            throw new CodecException(
                    "the " + what + " of entry '" + key + "' in topic '" + topic + "', " + bytes.size()
                            + " bytes, cannot be decoded by " + codec + "; the entry stays as it is: " + fault,
                    fault);
        }
    }
}
