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

    private static final RequestSize REQUEST_SIZE = new RequestSize();
    private static final ResponseSize RESPONSE_SIZE = new ResponseSize();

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
    public static int runHeader(NodeId origin) {
        return bytesField(0) + node(origin) + 3 * LONG_FIELD + 10;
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
        return HEADER + text(request.topic()) + request.read(REQUEST_SIZE);
    }

    /** Returns the largest size of a response in a message, in bytes. */
    public static int response(DigestResponse response) {
        return HEADER + text(response.topic()) + response.read(RESPONSE_SIZE);
    }

    /** Returns the largest size of the segments of a delta in a message, in bytes. */
    public static int delta(Delta delta) {
        int size = 0;
        for (Run run : delta.runs()) {
            size += runHeader(run.origin())
                    + DORMANT_TOMBSTONE * run.deleted().size()
                    + OVERSIZED * run.oversized().size();
            for (Entry entry : run.entries()) {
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

    /** Computes the size of the variable part of a request, without its topic. */
    private static final class RequestSize implements DigestRequest.Cases<Integer> {

        @Override
        public Integer compare(DigestRequest.Compare compare) {
            return compare.holders().places().size();
        }

        @Override
        public Integer full(DigestRequest.Full full) {
            return digest(full.digest());
        }

        @Override
        public Integer fragment(DigestRequest.Fragment fragment) {
            return digest(fragment.digest());
        }

        @Override
        public Integer graft(DigestRequest.Graft graft) {
            return digest(graft.digest());
        }

        @Override
        public Integer changed(DigestRequest.Changed changed) {
            return digest(changed.changes());
        }

        @Override
        public Integer filter(DigestRequest.Filter filter) {
            return filter.bits().size();
        }

        @Override
        public Integer hashed(DigestRequest.Hashed hashed) {
            return HASHED_ITEM * hashed.held().size();
        }

        @Override
        public Integer listing(DigestRequest.Listing listing) {
            return 0;
        }

        @Override
        public Integer writes(DigestRequest.Writes writes) {
            return HASHED_ITEM * (writes.wanted().size() + writes.offered().size());
        }

        @Override
        public Integer proof(DigestRequest.Proof proof) {
            return delta(proof.ranges());
        }
    }

    /** Returns the size of the entries in a piece of a stream. */
    public static int state(Message.State piece) {
        return delta(piece.delta()) + delta(piece.beyondGaps());
    }

    /** Computes the size of the variable part of a response, without its topic. */
    private static final class ResponseSize implements DigestResponse.Cases<Integer> {

        @Override
        public Integer differs(DigestResponse.Differs differs) {
            return digest(differs.digest());
        }

        @Override
        public Integer diverged(DigestResponse.Diverged diverged) {
            return 0;
        }

        @Override
        public Integer equal(DigestResponse.Equal equal) {
            return equal.holders().places().size();
        }

        @Override
        public Integer lacking(DigestResponse.Lacking lacking) {
            return delta(lacking.delta()) + digest(lacking.wants());
        }

        @Override
        public Integer forgot(DigestResponse.Forgot forgot) {
            return 0;
        }

        @Override
        public Integer found(DigestResponse.Found found) {
            return delta(found.delta());
        }

        @Override
        public Integer sketched(DigestResponse.Sketched sketched) {
            return HASHED_ITEM * sketched.symbols().size();
        }

        @Override
        public Integer listed(DigestResponse.Listed listed) {
            return HASHED_ITEM * listed.held().size();
        }

        @Override
        public Integer proof(DigestResponse.Proof proof) {
            return delta(proof.unproven()) + delta(proof.retired());
        }
    }
}
