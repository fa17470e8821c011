package io.fluxgossip.rsocket.wire;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Lease;
import io.fluxgossip.model.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes an {@link Entry} of a segment in protobuf. The origin is not repeated, since the segment has it,
 * and the timestamp is stored as the difference to that of the previous entry. A delete has no value field.
 */
final class EntryFormat {

    private static final int KEY = 1 << Tags.SHIFT | Tags.LENGTH;
    private static final int VALUE = 2 << Tags.SHIFT | Tags.LENGTH;

    /** The timestamp minus that of the previous entry, or minus the start of the segment; at least 1. */
    private static final int STEP = 3 << Tags.SHIFT | Tags.VARINT;

    /** The lifetime of the value in milliseconds; 0 if it has none. */
    private static final int TTL = 4 << Tags.SHIFT | Tags.VARINT;

    /** The part of the lifetime that has passed, in milliseconds. */
    private static final int AGE = 5 << Tags.SHIFT | Tags.VARINT;

    /** Set if the value expires when the node that wrote it fails, leaves or restarts. */
    private static final int OWNED = 6 << Tags.SHIFT | Tags.VARINT;

    /**
     * {@link Entry#seenMillis()} plus 1, so that its value for "none", -1, is protobuf's default and takes no bytes.
     */
    private static final int SEEN = 7 << Tags.SHIFT | Tags.VARINT;

    private EntryFormat() {}

    /** Writes an entry whose lease is in the form for messages, where {@code endMillis} is the remaining lifetime. */
    static void write(Entry entry, long step, FieldWriter out) {
        out.bytes(KEY, entry.key());
        if (entry.value() != null) {
            out.bytesEvenIfEmpty(VALUE, entry.value());
        }
        out.number(STEP, step);
        Lease lease = entry.lease();
        if (lease != null) {
            out.number(TTL, lease.ttlMillis())
                    .number(AGE, lease.isTimed() ? lease.ttlMillis() - lease.endMillis() : 0)
                    .flag(OWNED, lease.owned());
        }
        out.number(SEEN, 1L + entry.seenMillis());
    }

    /**
     * Reads the nested message of one entry.
     *
     * @param previousTimestamp the timestamp of the previous entry, or the start of the segment for the first entry
     */
    static Entry read(long previousTimestamp, NodeId origin, FieldReader in) {
        Bytes key = Bytes.EMPTY;
        Bytes value = null;
        long step = 0;
        long ttl = 0;
        long age = 0;
        boolean owned = false;
        long seen = 0;
        int outerLimit = in.enterNested();
        for (int tag = in.nextTag(); tag != Tags.END; tag = in.nextTag()) {
            switch (tag) {
                case KEY -> key = in.key();
                case VALUE -> value = in.bytes();
                case STEP -> step = in.number("step to an entry");
                case TTL -> ttl = in.number("time to live");
                case AGE -> age = in.number("age of a value");
                case OWNED -> owned = in.flag();
                case SEEN -> seen = in.number("age of what a write has replaced");
                default -> in.skip(tag);
            }
        }
        in.leaveNested(outerLimit);
        if (step == 0) {
            throw in.malformed("the step to an entry must be at least 1, was 0");
        }
        int seenMillis = (int) Math.min(Integer.MAX_VALUE, seen - 1);
        return new Entry(
                key,
                value,
                in.checkedSum("timestamp of an entry", previousTimestamp, step),
                origin,
                lease(ttl, age, owned),
                seenMillis);
    }

    private static @Nullable Lease lease(long ttl, long age, boolean owned) {
        if (ttl == 0) {
            return Lease.of(0, owned);
        }
        return new Lease(ttl, Math.max(0, ttl - age), owned, /* hidden= */ false);
    }
}
