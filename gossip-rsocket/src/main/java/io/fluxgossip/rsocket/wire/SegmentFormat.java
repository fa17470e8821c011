package io.fluxgossip.rsocket.wire;

import io.fluxgossip.model.Entry;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.message.Delta;
import io.fluxgossip.protocol.message.DormantTombstone;
import io.fluxgossip.protocol.message.Dropped;
import io.fluxgossip.protocol.message.Segment;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes and decodes a segment ({@link Segment}) in protobuf: an origin, a range of timestamps in its history, and its
 * current entries in that range. Each entry stores only the difference to the timestamp of the previous one.
 */
final class SegmentFormat {

    private static final int NAME = 1 << Tags.SHIFT | Tags.LENGTH;
    private static final int GENERATION = 2 << Tags.SHIFT | Tags.VARINT;

    /** The timestamp at which the range starts, exclusive. */
    private static final int AFTER = 3 << Tags.SHIFT | Tags.FIXED64;

    /** The last timestamp of the range minus its start; {@code length} in the proto file. */
    private static final int SPAN = 4 << Tags.SHIFT | Tags.VARINT;

    private static final int ENTRIES = 5 << Tags.SHIFT | Tags.LENGTH;

    /** Deletes of which the sender keeps only the hash of the key and the timestamp. */
    private static final int DELETED = 6 << Tags.SHIFT | Tags.LENGTH;

    /** Deletes up to this timestamp may be missing, since their tombstones may have been purged; 0 if none is. */
    private static final int GC_WATERMARK = 7 << Tags.SHIFT | Tags.FIXED64;

    /** Timestamps of entries that are left out, since they exceed the largest message of the receiver. */
    private static final int OVERSIZED = 8 << Tags.SHIFT | Tags.LENGTH;

    private static final int HAS_DROPPED_VALUES = 9 << Tags.SHIFT | Tags.VARINT;
    private static final int HAS_DROPPED_EXPIRING = 10 << Tags.SHIFT | Tags.VARINT;

    /** The horizon minus the last timestamp of the range. A segment that ends with a step has none. */
    private static final int REST = 11 << Tags.SHIFT | Tags.VARINT;

    /** The horizon minus the end of the last step, plus 1; {@code since_step} in the proto file. 0 for no step. */
    private static final int SINCE_STEP = 12 << Tags.SHIFT | Tags.VARINT;

    private SegmentFormat() {}

    /** Writes the segments of a delta as a repeated field with this tag. */
    static void writeAll(int tag, Delta delta, FieldWriter out) {
        for (Segment segment : delta.segments()) {
            out.nested(tag, segment, SegmentFormat::write);
        }
    }

    static void write(Segment segment, FieldWriter out) {
        out.text(NAME, segment.origin().name())
                .number(GENERATION, segment.origin().generation())
                .fixed64(AFTER, segment.after())
                .number(SPAN, segment.upTo() - segment.after());
        long previousTimestamp = segment.after();
        for (Entry entry : segment.entries()) {
            long timestamp = entry.timestamp();
            out.nested(ENTRIES, entry, timestamp - previousTimestamp, EntryFormat::write);
            previousTimestamp = timestamp;
        }
        if (!segment.deleted().isEmpty()) {
            writeDeleted(segment.deleted(), out);
        }
        out.fixed64(GC_WATERMARK, segment.gcWatermark());
        if (!segment.oversized().isEmpty()) {
            out.bytes(OVERSIZED, PackedNumbers.of(segment.oversized()).bytes());
        }
        out.flag(HAS_DROPPED_VALUES, segment.hasDroppedValues());
        out.flag(HAS_DROPPED_EXPIRING, segment.dropped() == Dropped.EXPIRING);
        out.number(REST, segment.horizon() - segment.upTo());
        out.number(SINCE_STEP, segment.lastStep() == 0 ? 0 : segment.horizon() - segment.lastStep() + 1);
    }

    /** Writes the deletes as one field, with a pair of key hash and timestamp for each. */
    private static void writeDeleted(List<DormantTombstone> deleted, FieldWriter out) {
        PackedNumbers packed = new PackedNumbers(deleted.size() * PackedNumbers.PAIR_BYTES);
        for (DormantTombstone tombstone : deleted) {
            packed.putWord(tombstone.keyHash()).putWord(tombstone.timestamp());
        }
        out.bytes(DELETED, packed.bytes());
    }

    private static List<DormantTombstone> readDeleted(FieldReader in) {
        PackedNumbers packed = PackedNumbers.read("deletes", PackedNumbers.PAIR_BYTES, in);
        List<DormantTombstone> deleted = new ArrayList<>();
        while (packed.hasMore()) {
            deleted.add(new DormantTombstone(packed.nextWord(), packed.nextWord()));
        }
        return deleted;
    }

    /**
     * Reads a segment in two passes. The first pass only counts the entries and skips them, since they need the origin
     * and the start of the range, and these fields may follow them.
     */
    static Segment read(FieldReader in) {
        String name = null;
        long generation = 0;
        long after = 0;
        long span = 0;
        long rest = 0;
        long sinceStep = 0;
        long gcWatermark = 0;
        List<DormantTombstone> deleted = List.of();
        List<Long> oversized = List.of();
        boolean hasDroppedValues = false;
        boolean hasDroppedExpiring = false;
        int entryCount = 0;
        int firstEntryPosition = 0;
        for (int tag = in.nextTag(); tag != Tags.END; tag = in.nextTag()) {
            switch (tag) {
                case NAME -> name = in.name("name of an origin", NodeId.MAX_NAME_BYTES);
                case GENERATION -> generation = in.number("generation of an origin");
                case AFTER -> after = in.timestamp("beginning of a segment");
                case SPAN -> span = in.number("length of a segment");
                case ENTRIES -> {
                    if (entryCount == 0) {
                        firstEntryPosition = in.position();
                    }
                    entryCount++;
                    in.skip(tag);
                }
                case DELETED -> deleted = readDeleted(in);
                case GC_WATERMARK -> gcWatermark = in.timestamp("GC watermark of a segment");
                case OVERSIZED -> oversized = PackedNumbers.readWords("entries that are too large", in);
                case HAS_DROPPED_VALUES -> hasDroppedValues = in.flag();
                case HAS_DROPPED_EXPIRING -> hasDroppedExpiring = in.flag();
                case REST -> rest = in.number("rest of a step");
                case SINCE_STEP -> sinceStep = in.number("distance to the last step");
                default -> in.skip(tag);
            }
        }
        NodeId origin = in.origin(in.required("name of an origin", name), generation);
        long upTo = in.checkedSum("end of a segment", after, span);
        long horizon = in.checkedSum("horizon of a segment", upTo, rest);
        List<Entry> entries = new ArrayList<>(entryCount);
        if (entryCount > 0) {
            in.seek(firstEntryPosition);
            readEntries(after, origin, in, entries);
        }
        Dropped dropped = droppedOf(hasDroppedValues, hasDroppedExpiring);
        return new Segment(
                origin,
                after,
                upTo,
                entries,
                deleted,
                gcWatermark,
                oversized,
                dropped,
                horizon,
                sinceStep == 0 ? 0 : horizon - sinceStep + 1);
    }

    private static Dropped droppedOf(boolean hasDroppedValues, boolean hasDroppedExpiring) {
        if (!hasDroppedValues) {
            return Dropped.NOTHING;
        }
        return hasDroppedExpiring ? Dropped.EXPIRING : Dropped.OWNED;
    }

    /** Performs the second pass. The reader must be positioned just after the tag of the first entry. */
    private static void readEntries(long after, NodeId origin, FieldReader in, List<Entry> entries) {
        long previousTimestamp = after;
        for (int tag = ENTRIES; tag != Tags.END; tag = in.nextTag()) {
            if (tag == ENTRIES) {
                Entry entry = EntryFormat.read(previousTimestamp, origin, in);
                entries.add(entry);
                previousTimestamp = entry.timestamp();
            } else {
                in.skip(tag);
            }
        }
    }
}
