package io.fluxgossip.node.stream;

import io.fluxgossip.model.Entry;
import io.fluxgossip.node.codec.EntryCodec;
import java.lang.ref.Reference;
import java.lang.ref.SoftReference;
import java.lang.ref.WeakReference;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Stands in the {@link Rows} of a view for the value of an entry, whose bytes it shares with the store. The decoded
 * value takes heap only while it is recent, or while an operator or a subscriber keeps it. Safe for any thread.
 *
 * <p>Invariant: subscribers never hold two objects for one value, since it is decoded for them again only when the
 * garbage collector has taken the first.
 */
final class EncodedValue {

    /** The use of a value, which decides how long the decoded object is kept. */
    enum Use {
        /** A function reads it once. */
        PASSING,
        /** It may be kept, or compared by identity. It stays for as long as a caller refers to it. */
        SHARED,
        /** It is likely to be read again. It also stays until the JVM needs the heap. */
        REPEATED
    }

    private final Factory factory;
    private volatile Entry entry;

    /** The decoded value while it is among the most recent ones of its {@link Factory}; null afterwards. */
    private volatile @Nullable Object recent;

    /** Null until the value is shared. Written under the lock of this object. */
    private volatile @Nullable Reference<Object> shared;

    private EncodedValue(Factory factory, Entry entry, Object value) {
        this.factory = factory;
        this.entry = entry;
        this.recent = value;
    }

    /** Returns the value that rows hold in this form. */
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // rows hold only values of their type
    static <V> V valueOf(Object held, Use use) {
        return (V) (held instanceof EncodedValue encoded ? encoded.get(use) : held);
    }

    private Object get(Use use) {
        Reference<Object> reference = shared;
        Object known = reference == null ? null : reference.get();
        if (known != null && (use != Use.REPEATED || reference instanceof SoftReference)) {
            return known;
        }
        Object kept = known == null ? recent : known;
        Object value = kept == null ? factory.decodeAgain(this) : kept;
        return use == Use.PASSING ? value : share(value, use);
    }

    /** Another thread may have decoded the value meanwhile. No codec runs under the lock. */
    private synchronized Object share(Object decoded, Use use) {
        Reference<Object> reference = shared;
        Object known = reference == null ? null : reference.get();
        Object value = known == null ? decoded : known;
        if (use == Use.REPEATED) {
            shared = new SoftReference<>(value);
        } else if (known == null) {
            shared = new WeakReference<>(value);
        }
        return value;
    }

    /** Switches to a later entry of its key if that has equal bytes, so that earlier entries are not retained. */
    void shareBytesOf(Entry later) {
        if (entry.key().equals(later.key()) && Objects.equals(entry.value(), later.value())) {
            entry = later;
        }
    }

    /**
     * Creates the values of one view of a topic, and keeps the most recent ones decoded. So the operators need not
     * decode a change again, and a small topic stays decoded. One thread at a time creates values.
     */
    static final class Factory {

        private static final int MAX_RECENT = 1_024;
        private static final int MAX_RECENT_BYTES = 256 << 10;
        private static final int MAX_DECODED_AGAIN = 65_536;

        private final EntryCodec<?, ?> codec;
        private final Queue<Recent> recent = new ArrayDeque<>();
        private long recentBytes;

        /** The values that were decoded again since the last garbage collection. Any thread may use it. */
        private volatile WeakReference<@Nullable Map<EncodedValue, Object>> decodedAgain = new WeakReference<>(null);

        /** Refers weakly to a recent value, so that it ends with the last row that holds it. */
        private record Recent(WeakReference<EncodedValue> value, long bytes) {}

        Factory(EntryCodec<?, ?> codec) {
            this.codec = codec;
        }

        /** The operators read a large change one after the other, and share what the first one has decoded. */
        private Object decodeAgain(EncodedValue encoded) {
            Object known = recall(encoded);
            if (known != null) {
                return known;
            }
            Object value = Objects.requireNonNull(codec.decodeValue(encoded.entry));
            remember(encoded, value);
            return value;
        }

        private @Nullable Object recall(EncodedValue encoded) {
            Map<EncodedValue, Object> values = decodedAgain.get();
            return values == null ? null : values.get(encoded);
        }

        private void remember(EncodedValue encoded, Object value) {
            Map<EncodedValue, Object> values = decodedAgain.get();
            if (values == null || values.size() >= MAX_DECODED_AGAIN) {
                values = new ConcurrentHashMap<>();
                decodedAgain = new WeakReference<>(values);
            }
            values.put(encoded, value);
        }

        /**
         * Returns what rows are to hold for an entry; null if it is unreadable. That is the value itself if it is
         * small, or merged, since the elements of a large set cannot be found once it has changed.
         */
        @Nullable
        Object hold(Entry entry) {
            Object value = codec.decodeValueIfReadable(entry);
            boolean isSmall = value instanceof Number || value instanceof Boolean || value instanceof Enum;
            if (value == null || isSmall || codec.parts().merging() != null) {
                return value;
            }
            while (recent.size() >= MAX_RECENT || recentBytes > MAX_RECENT_BYTES) {
                forgetOldest();
            }
            EncodedValue encoded = new EncodedValue(this, entry, value);
            recent.add(new Recent(new WeakReference<>(encoded), entry.payloadBytes()));
            recentBytes += entry.payloadBytes();
            return encoded;
        }

        private void forgetOldest() {
            Recent oldest = recent.remove();
            recentBytes -= oldest.bytes;
            EncodedValue encoded = oldest.value.get();
            if (encoded != null) {
                encoded.recent = null;
            }
        }
    }
}
