package io.fluxgossip.node.codec;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.codec.Codecs;
import io.fluxgossip.codec.MergedCodecs;
import io.fluxgossip.codec.StoredJson;
import io.fluxgossip.internal.SpecParts;
import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.CodecException;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Lease;
import io.fluxgossip.node.loop.RefusalLog;
import io.fluxgossip.protocol.context.KeyChange;
import io.fluxgossip.protocol.context.PendingWrite;
import io.fluxgossip.protocol.merge.LargeSets;
import io.fluxgossip.protocol.merge.MergeKind;
import io.fluxgossip.protocol.merge.MergedStore;
import io.fluxgossip.protocol.merge.Unpacker;
import io.fluxgossip.protocol.store.Store;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.util.Logger;
import reactor.util.Loggers;

/**
 * Encodes and decodes the keys and values of one topic with the codecs of its spec. Those are code of the application,
 * so they run on the threads of callers and subscribers, and never within the loop.
 *
 * <p>Anything that a codec throws becomes a {@link CodecException} that names the topic and, if it is known, the key.
 * This includes errors that Reactor would treat as fatal and not pass to the subscriber. Streams and snapshots use the
 * methods that skip an unreadable entry, so that a single entry does not end them.
 */
public final class EntryCodec<K, V> {

    private static final Logger LOG = Loggers.getLogger(GossipNode.class);

    private final String topic;
    private final SpecParts<K, V> parts;
    private final Codec<V> valueDecoder;
    private final Store store;
    private final RefusalLog log;
    private final AtomicLong failures = new AtomicLong();
    private volatile Runnable onFailure = () -> {};

    /** Whether a key has shown that other versions of Jackson encode its type differently. */
    private volatile boolean hasOtherEncodings;

    /** Null until a JSON key has had a set or a map. */
    private final AtomicReference<@Nullable SortedKeys<K>> sortedKeys = new AtomicReference<>();

    /**
     * Creates the codec of an open topic.
     *
     * @param store the entries that readers see
     */
    @SuppressWarnings("unchecked") // the values of a set topic are its sets
    public EntryCodec(TopicSpec<K, V> spec, Store store, RefusalLog log) {
        this.topic = spec.name();
        this.store = store;
        this.parts = spec.parts();
        this.log = log;
        this.valueDecoder =
                store instanceof MergedStore merged && parts.values() instanceof MergedCodecs.Elements<?> sets
                        ? (Codec<V>) new LargeSetCodec<>(sets, merged.largeSets())
                        : parts.values();
    }

    /** Returns the name of the topic. */
    public String topic() {
        return topic;
    }

    /** Returns the codecs and the other internal settings of the topic's spec. */
    public SpecParts<K, V> parts() {
        return parts;
    }

    /** Logs that an entry of the topic was skipped or refused. The rate of such lines is limited. */
    public void logRefusal(String reason) {
        log.logRefusal(reason);
    }

    /** Encodes an unconditional write with the default lifetime of the topic. */
    public PendingWrite encodeWrite(Map.Entry<K, V> row) {
        return encodeWrite(row.getKey(), row.getValue(), null, null);
    }

    /**
     * Encodes a write.
     *
     * @param lease the lifetime and ownership of the value; null for the default of the topic
     * @param condition must accept the current entry of the key, null if there is none, for the write to be applied;
     *     null for an unconditional write
     */
    public PendingWrite encodeWrite(
            K key, V value, @Nullable Lease lease, @Nullable Predicate<@Nullable Entry> condition) {
        Bytes keyBytes = encodeKey(key);
        return new PendingWrite(
                keyBytes, encodeValue(keyBytes, value), lease == null ? parts.lease() : lease, condition);
    }

    /**
     * Encodes a key. Keys are compared as bytes, so the sets and maps of a JSON key are sorted, and it has the
     * bytes of another version of Jackson if the topic has a value under it. Of several values, the last in the order
     * of bytes is the key's, as in views.
     */
    public Bytes encodeKey(K key) {
        Bytes bytes = encode("key", parts.keys(), key);
        if (!(parts.keys() instanceof Codecs.Json<K> codec)) {
            return bytes;
        }
        codec.json().warnIfAmbiguous(key);
        if (codec.json().hasOpenOrder(key, bytes)) {
            return sortedKeysOf(codec).encode(key);
        }
        if (!hasOtherEncodings && hasValue(bytes)) {
            return bytes;
        }
        List<Bytes> others = codec.json().otherEncodingsOf(key);
        if (others.stream().allMatch(bytes::equals)) {
            return bytes;
        }
        hasOtherEncodings = true;
        return Stream.concat(Stream.of(bytes), others.stream())
                .filter(this::hasValue)
                .max(Comparator.naturalOrder())
                .orElse(bytes);
    }

    /**
     * Returns the bytes of the one entry whose decoded key can equal this one. Returns null if the codec refuses the
     * key or does not read it back as an equal one, or if it may be stored under other bytes.
     */
    public @Nullable Bytes soleEncodingOf(K key) {
        try {
            Bytes bytes = encode("key", parts.keys(), key);
            boolean hasOthers = parts.keys() instanceof Codecs.Json<?> codec
                    && (codec.json().hasOpenOrder(key, bytes)
                            || !codec.json().otherEncodingsOf(key).stream().allMatch(bytes::equals));
            return !hasOthers && key.equals(parts.keys().decode(bytes)) ? bytes : null;
        } catch (RuntimeException refused) {
            return null;
        }
    }

    private SortedKeys<K> sortedKeysOf(Codecs.Json<K> codec) {
        if (sortedKeys.get() == null) {
            sortedKeys.compareAndSet(null, new SortedKeys<>(codec.json().sortedFormat(), store));
        }
        return Objects.requireNonNull(sortedKeys.get());
    }

    /** Called within the loop with the changes of the store. */
    public void onChanges(List<? extends KeyChange<Bytes, Entry>> changes) {
        SortedKeys<K> keys = sortedKeys.get();
        if (keys != null) {
            changes.stream()
                    .filter(change -> !isShown(change.previous()))
                    .forEach(change -> keys.onAdded(change.key()));
        }
    }

    private boolean hasValue(Bytes key) {
        return isShown(store.get(key));
    }

    private static boolean isShown(@Nullable Entry entry) {
        return entry != null && entry.isShown();
    }

    public Bytes encodeValue(V value) {
        return encode("value", parts.values(), value);
    }

    /** Encodes a value. The key is used only in the log. */
    public Bytes encodeValue(Bytes key, V value) {
        return encode("value", parts.values(), value, key);
    }

    /** Returns a stored value if it is JSON that may hold more than this version has decoded from it; else nothing. */
    public <T> List<StoredJson> withUnknown(Codec<T> codec, Bytes key, Bytes stored, Supplier<T> decoded) {
        try {
            return codec instanceof Codecs.Json<T> json
                    ? json.json().withUnknown(stored, decoded.get()).stream().toList()
                    : List.of();
        } catch (RuntimeException fault) {
            throw notEncoded("value", codec, key, fault);
        }
    }

    /** Encodes the result of an update. JSON keeps the replaced properties that this version does not know. */
    public <T> Bytes encodeUpdate(Codec<T> codec, Bytes key, List<StoredJson> replaced, T value) {
        Bytes encoded = encode("value", codec, value, key);
        try {
            return codec instanceof Codecs.Json<T> json && !replaced.isEmpty()
                    ? json.json().keepUnknown(replaced, value)
                    : encoded;
        } catch (RuntimeException fault) {
            throw notEncoded("value", codec, key, fault);
        }
    }

    /**
     * Returns whether the function of an update has returned its argument without changing it in place. A new object
     * with equal bytes is a change: its caller wants that value, whatever other nodes have written meanwhile.
     *
     * @param original decodes the argument again
     */
    @SuppressWarnings("ReferenceEquality")
    public <T> boolean isUnchanged(Codec<T> codec, @Nullable T argument, T result, Supplier<@Nullable T> original) {
        return result == argument
                && encode("value", codec, result)
                        .equals(encode("value", codec, Objects.requireNonNull(original.get())));
    }

    /**
     * Returns whether a stored value has the form in which this version writes it. Otherwise an update writes it again
     * even if it is unchanged, which is how an application converts its values.
     */
    public <T> boolean hasCurrentForm(Codec<T> codec, Bytes key, Bytes stored) {
        Bytes written = encode("value", codec, decode("value", codec, stored, key), key);
        try {
            return written.equals(stored)
                    || (codec instanceof Codecs.Json<?> json && json.json().hasCurrentForm(stored));
        } catch (RuntimeException fault) {
            throw notEncoded("value", codec, key, fault);
        }
    }

    /** Encodes an object with any codec; {@code role} names it in an error, such as "value" or "element". */
    public <T> Bytes encode(String role, Codec<T> codec, T object) {
        return encode(role, codec, object, null);
    }

    private <T> Bytes encode(String role, Codec<T> codec, T object, @Nullable Bytes key) {
        Objects.requireNonNull(object, role);
        try {
            if (codec instanceof Codecs.Json<T> json && role.equals("key")) {
                return json.json().encodeKey(object);
            }
            return codec instanceof Codecs.Json<T> json && key != null
                    ? json.json().encodeValue(object)
                    : Objects.requireNonNull(codec.encode(object), "the codec returned null");
        } catch (Throwable fault) {
            throw notEncoded(role, codec, key, fault);
        }
    }

    private CodecException notEncoded(String role, Codec<?> codec, @Nullable Bytes key, Throwable fault) {
        LOG.debug("a {} of topic '{}' cannot be encoded for the key '{}'", role, topic, String.valueOf(key), fault);
        return new CodecException(
                "a " + role + " of topic '" + topic + "' cannot be encoded by " + codec + "; nothing was written: "
                        + Codecs.describe(codec, fault),
                fault);
    }

    /** Encodes the argument of a lookup, which may be of any type; returns null if the codec refuses it. */
    @SuppressWarnings("unchecked") // an object of another type makes the codec throw
    public static <T> @Nullable Bytes tryEncode(Codec<T> codec, @Nullable Object object) {
        try {
            return object == null ? null : codec.encode((T) object);
        } catch (RuntimeException refused) {
            return null;
        }
    }

    /** Decodes the value of an entry that is not a tombstone; throws a {@link CodecException} if it is unreadable. */
    public V decodeValue(Entry entry) {
        return decode("value", valueDecoder, bytesOf(entry), entry.key());
    }

    /**
     * Decodes an entry, and returns the error, if any, for each of its values. A set has a value for each of its first
     * elements.
     */
    public List<Optional<CodecException>> tryDecode(Entry entry, int maxElements) {
        if (!(store instanceof MergedStore merged && parts.values() instanceof MergedCodecs.Elements<?> sets)) {
            return List.of(tryDecode(entry.key(), valueDecoder, bytesOf(entry)));
        }
        return elementsOf(merged, entry).stream()
                .limit(maxElements)
                .map(element -> tryDecode(entry.key(), sets.elements(), element))
                .toList();
    }

    /** Returns the encoded elements of an entry in the store of a set topic; none if it is null or not shown. */
    public static List<Bytes> elementsOf(MergedStore sets, @Nullable Entry entry) {
        if (entry == null || !entry.isShown()) {
            return List.of();
        }
        LargeSets.Elements large = sets.largeSets().find(bytesOf(entry));
        return large == null ? Unpacker.unpackList(bytesOf(entry)) : large.toList();
    }

    private Optional<CodecException> tryDecode(Bytes key, Codec<?> values, Bytes value) {
        try {
            requireFindable("key", parts.keys(), key, key);
            if (parts.values() instanceof MergedCodecs.Elements<?>) {
                requireFindable("element", values, value, key);
            } else {
                decode("value", values, value, key);
            }
            return Optional.empty();
        } catch (CodecException unreadable) {
            return Optional.of(unreadable);
        }
    }

    /** Keys and elements are identified by their bytes, so a class with other properties would miss the stored ones. */
    private <T> void requireFindable(String role, Codec<T> codec, Bytes stored, Bytes key) {
        T decoded = decode(role, codec, stored, key);
        if (codec instanceof Codecs.Json<T> json && !json.json().writesTheShapeOf(stored, decoded)) {
            String reason = "a stored " + role + " of topic '" + topic + "' has other properties than " + codec;
            throw new CodecException(reason, new IllegalStateException(reason));
        }
    }

    /** Whether an entry of the store is a cell, although the topic is not open as a merging one. */
    public boolean isForeign(Entry entry) {
        return parts.merging() == null && MergeKind.isCell(entry);
    }

    /** Returns how often a key or value could not be decoded. */
    public long failures() {
        return failures.get();
    }

    /** Sets the listener that runs on the reader's thread after each of those failures. */
    public void setFailureListener(Runnable listener) {
        onFailure = listener;
    }

    private static Bytes bytesOf(Entry entry) {
        return Objects.requireNonNull(entry.value(), "a tombstone has no value");
    }

    /** Decodes a key; returns null if it is unreadable and is to be skipped (see {@link #decodeOrSkip}). */
    public @Nullable K decodeKeyIfReadable(Bytes bytes) {
        return decodeOrSkip("key", parts.keys(), bytes, bytes);
    }

    /** Decodes a key if no other bytes can give an equal one, and returns null otherwise. Runs no application code. */
    public @Nullable K decodeKeyIfUnambiguous(Bytes bytes) {
        K key = parts.keys().equals(Codecs.UTF8) ? parts.keys().decode(bytes) : null;
        return Codecs.hasOneEncoding(parts.keys(), key) ? key : null;
    }

    /** Decodes a value; returns null if it is unreadable and is to be skipped (see {@link #decodeOrSkip}). */
    public @Nullable V decodeValueIfReadable(Entry entry) {
        return isForeign(entry) ? null : decodeOrSkip("value", valueDecoder, bytesOf(entry), entry.key());
    }

    /** Decodes entries into an unmodifiable map, without those whose key or value is skipped as unreadable. */
    public Map<K, V> decodeAll(Iterable<Entry> entries) {
        Map<K, V> decoded = new HashMap<>();
        for (Entry entry : entries) {
            K key = isForeign(entry) ? null : decodeKeyIfReadable(entry.key());
            V value = key == null ? null : decodeValueIfReadable(entry);
            if (value != null) {
                decoded.put(key, value);
            }
        }
        return Collections.unmodifiableMap(decoded);
    }

    /**
     * Logs an exception of the codec and returns null, since the bytes may be from a newer version of the application.
     * Throws if the spec demands that, or if the codec has thrown an {@link Error}, which is a fault of this JVM and
     * not of the entry.
     */
    private <T> @Nullable T decodeOrSkip(String role, Codec<T> codec, Bytes bytes, Bytes key) {
        try {
            return decode(role, codec, bytes, key);
        } catch (CodecException unreadable) {
            if (parts.failsOnUnreadable() || unreadable.getCause() instanceof Error) {
                throw unreadable;
            }
            log.logRefusal(unreadable.getMessage());
            return null;
        }
    }

    private <T> T decode(String role, Codec<T> codec, Bytes bytes, Bytes key) {
        try {
            return codec.decode(bytes);
        } catch (Throwable fault) {
            failures.incrementAndGet();
            onFailure.run();
            LOG.debug("the {} of entry '{}' in topic '{}' cannot be decoded", role, key, topic, fault);
            throw new CodecException(
                    "the " + role + " of an entry in topic '" + topic + "', " + bytes.size()
                            + " bytes, cannot be decoded by " + codec + "; the entry stays as it is: "
                            + Codecs.describe(codec, fault),
                    fault);
        }
    }
}
