package io.fluxgossip.rsocket.wire;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.message.HashedWrite;
import io.fluxgossip.protocol.message.KeyFindings;
import io.fluxgossip.protocol.message.KeyRanges;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes and decodes, in protobuf, the parts of receipt requests and answers with which a node checks whether a member
 * holds the same writes for certain keys. These are lists of {@link HashedWrite}s, checksums over {@link KeyRanges},
 * and the {@link KeyFindings} with which the member reports what it lacks or holds differently.
 */
final class ReceiptKeysFormat {

    // Fields of HashedWrites: a series of writes of one origin, each a pair of key hash and timestamp
    private static final int ORIGIN = 1 << Tags.SHIFT | Tags.LENGTH;
    private static final int PAIRS = 2 << Tags.SHIFT | Tags.LENGTH;

    // Fields of KeyRanges
    private static final int STATE = 1 << Tags.SHIFT | Tags.FIXED64;
    private static final int FROM = 2 << Tags.SHIFT | Tags.VARINT;
    private static final int WIDTH = 3 << Tags.SHIFT | Tags.VARINT;
    private static final int SUMS = 4 << Tags.SHIFT | Tags.LENGTH;

    // Fields of KeyFindings
    private static final int REPLICA = 1 << Tags.SHIFT | Tags.VARINT;
    private static final int MARKS = 2 << Tags.SHIFT | Tags.LENGTH;
    private static final int COMPARED_UP_TO = 3 << Tags.SHIFT | Tags.VARINT;
    private static final int WRITES = 4 << Tags.SHIFT | Tags.LENGTH;

    /**
     * The highest bit of a packed timestamp. It is set if the key has no value on the sender: it is deleted or expired.
     */
    private static final long NO_VALUE_BIT = Long.MIN_VALUE;

    private ReceiptKeysFormat() {}

    /** Writes a repeated field, with one element for each series of consecutive writes of the same origin. */
    static void writeAll(int tag, List<HashedWrite> writes, FieldWriter out) {
        int from = 0;
        for (int to = 1; to <= writes.size(); to++) {
            NodeId origin = writes.get(from).version().origin();
            boolean isEndOfSeries =
                    to == writes.size() || !writes.get(to).version().origin().equals(origin);
            if (isEndOfSeries) {
                out.nested(tag, writes.subList(from, to), ReceiptKeysFormat::writeSeries);
                from = to;
            }
        }
    }

    private static void writeSeries(List<HashedWrite> writes, FieldWriter out) {
        PackedNumbers pairs = new PackedNumbers(writes.size() * PackedNumbers.PAIR_BYTES);
        for (HashedWrite write : writes) {
            pairs.putWord(write.keyHash()).putWord(write.version().timestamp() | (write.ended() ? NO_VALUE_BIT : 0));
        }
        out.nested(ORIGIN, writes.getFirst().version().origin(), NodeIdFormat::write)
                .bytes(PAIRS, pairs.bytes());
    }

    static List<HashedWrite> readSeries(FieldReader in) {
        NodeId origin = null;
        PackedNumbers pairs = null;
        for (int tag = in.nextTag(); tag != Tags.END; tag = in.nextTag()) {
            switch (tag) {
                case ORIGIN -> origin = in.nested(NodeIdFormat::read);
                case PAIRS -> pairs = PackedNumbers.read("writes", PackedNumbers.PAIR_BYTES, in);
                default -> in.skip(tag);
            }
        }
        NodeId writer = in.required("origin of writes", origin);
        List<HashedWrite> writes = new ArrayList<>();
        while (pairs != null && pairs.hasMore()) {
            long keyHash = pairs.nextWord();
            long timestamp = pairs.nextWord();
            writes.add(new HashedWrite(
                    keyHash, new Version(timestamp & ~NO_VALUE_BIT, writer), (timestamp & NO_VALUE_BIT) != 0));
        }
        return writes;
    }

    static void writeRanges(KeyRanges ranges, FieldWriter out) {
        out.fixed64(STATE, ranges.state())
                .number(FROM, ranges.from())
                .number(WIDTH, ranges.width())
                .bytes(SUMS, PackedNumbers.of(ranges.sums()).bytes());
    }

    static KeyRanges readRanges(FieldReader in) {
        long state = 0;
        long from = 0;
        long width = 0;
        List<Long> sums = List.of();
        for (int tag = in.nextTag(); tag != Tags.END; tag = in.nextTag()) {
            switch (tag) {
                case STATE -> state = in.hash();
                case FROM -> from = in.number("beginning of key ranges");
                case WIDTH -> width = in.number("width of key ranges");
                case SUMS -> sums = PackedNumbers.readWords("sums of key ranges", in);
                default -> in.skip(tag);
            }
        }
        return new KeyRanges(state, from, width, sums);
    }

    static void writeFindings(KeyFindings findings, FieldWriter out) {
        out.number(REPLICA, findings.replica())
                .bytes(MARKS, findings.marks())
                .number(COMPARED_UP_TO, findings.comparedUpTo());
        writeAll(WRITES, findings.writes(), out);
    }

    static KeyFindings readFindings(FieldReader in) {
        long replica = 0;
        Bytes marks = Bytes.EMPTY;
        long comparedUpTo = 0;
        List<HashedWrite> writes = new ArrayList<>();
        for (int tag = in.nextTag(); tag != Tags.END; tag = in.nextTag()) {
            switch (tag) {
                case REPLICA -> replica = in.number("number of a replica");
                case MARKS -> marks = in.bytes();
                case COMPARED_UP_TO -> comparedUpTo = in.number("end of the compared keys");
                case WRITES -> writes.addAll(in.nested(ReceiptKeysFormat::readSeries));
                default -> in.skip(tag);
            }
        }
        return new KeyFindings(replica, marks, comparedUpTo, writes);
    }
}
