package io.fluxgossip.protocol.message;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Digest;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.NodeId;

/**
 * Upper bounds for the encoded size of the parts of messages, in bytes. The core uses them to keep messages within
 * their byte budgets without encoding anything. The bounds follow the protobuf format of the RSocket transport.
 *
 * <p>Not for applications: it is public because other packages of the library use it.
 */
public final class WireSize {

    /** Maximum size of a 64-bit field: its tag, and the longest varint. */
    private static final int LONG_FIELD = 1 + 10;

    /** A character takes at most three bytes of UTF-8. */
    private static final int MAX_BYTES_PER_CHAR = 3;

    /** Size of a {@link DormantTombstone}: the hash of a key, and a timestamp. */
    public static final int DORMANT_TOMBSTONE = 2 * Long.BYTES;

    /** Size of the timestamp that stands for an entry that is too large for the receiver. */
    public static final int OVERSIZED = Long.BYTES;

    /** Allowance for the fixed-size fields of a request, a response or a member state: hashes, counts, flags. */
    private static final int HEADER = 8 * LONG_FIELD;

    /** Maximum size of a symbol of a sketch, or of a hashed origin with its watermark or timestamp. */
    private static final int HASHED_ITEM = 5 * LONG_FIELD;

    private WireSize() {}

    /** Returns the largest size of an entry in a message, in bytes. */
    public static int entry(Entry entry) {
        Bytes value = entry.value();
        // Every entry has two numeric fields. A lease adds three: the lifetime, the age, and whether it is owned.
        int numbers = 2 * LONG_FIELD + (entry.expires() ? 3 * LONG_FIELD : 0);
        int content = bytesField(entry.key().size()) + (value == null ? 0 : bytesField(value.size())) + numbers;
        return bytesField(content);
    }

    /** Returns the largest size of a segment of this origin without its entries, in bytes. */
    public static int segmentHeader(NodeId origin) {
        return bytesField(0) + node(origin) + 4 * LONG_FIELD + 10;
    }

    /** Works like {@link #segmentHeader(NodeId)} for a segment that names the end of a step, or 0 for none. */
    public static int segmentHeader(NodeId origin, long lastStep) {
        return segmentHeader(origin) + (lastStep == 0 ? 0 : LONG_FIELD);
    }

    /** Returns the largest size of a member state in a message, in bytes. */
    public static int member(MemberState member) {
        int tags = member.tags().entrySet().stream()
                .mapToInt(tag -> 10 + text(tag.getKey()) + text(tag.getValue()))
                .sum();
        return HEADER + node(member.member()) + node(member.by()) + text(member.address()) + tags;
    }

    /** Returns the largest size of a request in a message, in bytes. */
    public static int request(DigestRequest request) {
        return HEADER + text(request.topic()) + contentOf(request);
    }

    private static int contentOf(DigestRequest request) {
        return switch (request) {
            case DigestRequest.Compare compare -> compare.holders().places().size();
            case DigestRequest.Full full -> digest(full.digest());
            case DigestRequest.Fragment fragment -> digest(fragment.digest());
            case DigestRequest.Graft graft -> digest(graft.digest());
            case DigestRequest.Changed changed -> digest(changed.changes());
            case DigestRequest.Filter filter -> filter.bits().size();
            case DigestRequest.Hashed hashed -> HASHED_ITEM * hashed.held().size();
            case DigestRequest.Listing _ -> 0;
            case DigestRequest.Writes writes ->
                HASHED_ITEM * (writes.wanted().size() + writes.offered().size());
            case DigestRequest.Proof proof -> delta(proof.ranges());
        };
    }

    /** Returns the largest size of a response in a message, in bytes. */
    public static int response(DigestResponse response) {
        return HEADER + text(response.topic()) + contentOf(response);
    }

    private static int contentOf(DigestResponse response) {
        return switch (response) {
            case DigestResponse.Differs differs -> digest(differs.digest());
            case DigestResponse.Diverged _ -> 0;
            case DigestResponse.Equal equal -> equal.holders().places().size();
            case DigestResponse.Lacking lacking -> delta(lacking.delta()) + digest(lacking.wants());
            case DigestResponse.Forgot _ -> 0;
            case DigestResponse.Found found -> delta(found.delta());
            case DigestResponse.Sketched sketched ->
                HASHED_ITEM * sketched.symbols().size();
            case DigestResponse.Listed listed -> HASHED_ITEM * listed.held().size();
            case DigestResponse.Proof proof ->
                delta(proof.unproven())
                        + proof.retired().stream()
                                .mapToInt(segment -> delta(Delta.of(segment)))
                                .sum();
        };
    }

    /** Returns the largest size of the segments of a delta in a message, in bytes. */
    public static int delta(Delta delta) {
        int size = 0;
        for (Segment segment : delta.segments()) {
            size += segmentHeader(segment.origin(), segment.lastStep())
                    + DORMANT_TOMBSTONE * segment.deleted().size()
                    + OVERSIZED * segment.oversized().size();
            for (Entry entry : segment.entries()) {
                size += entry(entry);
            }
        }
        return size;
    }

    private static int digest(Digest digest) {
        int size = 0;
        for (NodeId origin : digest.watermarks().keySet()) {
            size += node(origin) + LONG_FIELD;
        }
        return size;
    }

    private static int node(NodeId node) {
        return text(node.name()) + LONG_FIELD;
    }

    private static int text(String text) {
        return bytesField(text.length() * MAX_BYTES_PER_CHAR);
    }

    /** Returns the size of a length-delimited field: its tag, its length as a varint, and its content. */
    private static int bytesField(int size) {
        return 1 + varintSize(size) + size;
    }

    private static int varintSize(int value) {
        return 1 + (31 - Integer.numberOfLeadingZeros(value | 1)) / 7;
    }

    /** Returns the size of the entries in a piece of a stream. */
    public static int state(Message.State piece) {
        return delta(piece.delta()) + delta(piece.beyondGaps());
    }
}
