package io.fluxgossip.rsocket.wire;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Digest;
import io.fluxgossip.model.Fingerprint;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.message.AgreementView;
import io.fluxgossip.protocol.message.Delta;
import io.fluxgossip.protocol.message.DigestRequest;
import io.fluxgossip.protocol.message.DigestRequest.Changed;
import io.fluxgossip.protocol.message.DigestRequest.Compare;
import io.fluxgossip.protocol.message.DigestRequest.Filter;
import io.fluxgossip.protocol.message.DigestRequest.Fragment;
import io.fluxgossip.protocol.message.DigestRequest.Full;
import io.fluxgossip.protocol.message.DigestRequest.Graft;
import io.fluxgossip.protocol.message.DigestRequest.Hashed;
import io.fluxgossip.protocol.message.HashedVersion;
import io.fluxgossip.protocol.message.Segment;
import io.fluxgossip.protocol.message.SketchKey;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Encodes and decodes a {@link DigestRequest} in protobuf: the part of an exchange that states what the initiating node
 * holds of one topic. A request has the name of the topic and exactly one <i>form</i> (a protobuf {@code oneof}), such
 * as a fingerprint, a full digest or a Bloom filter; {@link DigestRequest} describes each.
 *
 * <p>Fields may arrive in any order, so the topic may follow the form. The form is therefore decoded last.
 */
final class DigestRequestFormat {

    // Fields of DigestRequest. STATE belongs to the form FULL; HOLDERS and OUTRIGHT belong to the form COMPARE.
    private static final int TOPIC = 1 << Tags.SHIFT | Tags.LENGTH;
    private static final int COMPARE = 2 << Tags.SHIFT | Tags.LENGTH;
    private static final int FULL = 3 << Tags.SHIFT | Tags.LENGTH;
    private static final int FRAGMENT = 4 << Tags.SHIFT | Tags.LENGTH;
    private static final int GRAFT = 5 << Tags.SHIFT | Tags.LENGTH;
    private static final int STATE = 6 << Tags.SHIFT | Tags.FIXED64;
    private static final int HOLDERS = 7 << Tags.SHIFT | Tags.LENGTH;
    private static final int CHANGED = 8 << Tags.SHIFT | Tags.LENGTH;
    private static final int FILTER = 9 << Tags.SHIFT | Tags.LENGTH;
    private static final int HASHED = 10 << Tags.SHIFT | Tags.LENGTH;
    private static final int OUTRIGHT = 11 << Tags.SHIFT | Tags.VARINT;
    private static final int LISTING = 12 << Tags.SHIFT | Tags.LENGTH;
    private static final int WRITES = 13 << Tags.SHIFT | Tags.LENGTH;

    /** Turns an empty FRAGMENT into a request for a proof. */
    private static final int PROOF = 14 << Tags.SHIFT | Tags.LENGTH;

    // Fields of ProofRequest
    private static final int PROOF_RANGES = 1 << Tags.SHIFT | Tags.LENGTH;
    private static final int PROOF_WANTS_RETIRED = 2 << Tags.SHIFT | Tags.VARINT;

    // Fields of Writes: single writes that the sender lacks or offers
    private static final int WRITES_KEY = 1 << Tags.SHIFT | Tags.LENGTH;
    private static final int WRITES_WANTED = 2 << Tags.SHIFT | Tags.LENGTH;
    private static final int WRITES_OFFERED = 3 << Tags.SHIFT | Tags.LENGTH;

    // Fields of Filter: a Bloom filter over the versions that the sender holds, and its current fingerprint
    private static final int FILTER_SALT = 1 << Tags.SHIFT | Tags.FIXED64;
    private static final int FILTER_HASHES = 2 << Tags.SHIFT | Tags.VARINT;
    private static final int FILTER_BITS = 3 << Tags.SHIFT | Tags.LENGTH;
    private static final int FILTER_FINGERPRINT = 4 << Tags.SHIFT | Tags.LENGTH;

    // Fields of Changed: the changes since the digest that was last sent on this connection, and the new fingerprint
    private static final int CHANGES_BASE = 1 << Tags.SHIFT | Tags.FIXED64;
    private static final int CHANGES = 2 << Tags.SHIFT | Tags.LENGTH;
    private static final int CHANGES_FINGERPRINT = 3 << Tags.SHIFT | Tags.LENGTH;

    private DigestRequestFormat() {}

    static void write(DigestRequest request, FieldWriter out) {
        out.text(TOPIC, request.topic());
        switch (request) {
            case Compare compare -> {
                out.nested(COMPARE, compare.fingerprint(), FingerprintFormat::write);
                AgreementViewFormat.write(HOLDERS, compare.holders(), out).flag(OUTRIGHT, compare.outright());
            }
            case Full full ->
                out.nested(FULL, full.digest(), DigestFormat::write).fixed64(STATE, full.state());
            case Fragment fragment -> out.nested(FRAGMENT, fragment.digest(), DigestFormat::write);
            case Graft graft -> out.nested(GRAFT, graft.digest(), DigestFormat::write);
            case Changed changed -> out.nested(CHANGED, changed, DigestRequestFormat::writeChanged);
            case Filter filter -> out.nested(FILTER, filter, DigestRequestFormat::writeFilter);
            case Hashed hashed -> out.nested(HASHED, hashed, DigestRequestFormat::writeHashed);
            case DigestRequest.Listing listing -> out.nested(LISTING, listing, DigestRequestFormat::writeListing);
            case DigestRequest.Writes writes -> out.nested(WRITES, writes, DigestRequestFormat::writeWrites);
            case DigestRequest.Proof proof ->
                out.nested(FRAGMENT, Digest.EMPTY, DigestFormat::write)
                        .nested(PROOF, proof, DigestRequestFormat::writeProof);
        }
    }

    private static void writeProof(DigestRequest.Proof proof, FieldWriter out) {
        SegmentFormat.writeAll(PROOF_RANGES, proof.ranges(), out);
        out.flag(PROOF_WANTS_RETIRED, proof.wantsRetired());
    }

    /** Reads a request without its topic. */
    private static DigestRequest.Proof readProof(FieldReader in) {
        List<Segment> ranges = new ArrayList<>();
        boolean wantsRetired = false;
        for (int tag = in.nextTag(); tag != Tags.END; tag = in.nextTag()) {
            switch (tag) {
                case PROOF_RANGES -> ranges.add(in.nested(SegmentFormat::read));
                case PROOF_WANTS_RETIRED -> wantsRetired = in.flag();
                default -> in.skip(tag);
            }
        }
        return new DigestRequest.Proof("", new Delta(ranges), wantsRetired);
    }

    private static void writeChanged(Changed changed, FieldWriter out) {
        out.fixed64(CHANGES_BASE, changed.base());
        DigestFormat.writeAll(CHANGES, changed.changes(), out);
        out.nested(CHANGES_FINGERPRINT, changed.now(), FingerprintFormat::write);
    }

    private static Changed readChanged(String topic, FieldReader in) {
        long base = 0;
        NavigableMap<NodeId, Long> changes = new TreeMap<>();
        Fingerprint fingerprint = Fingerprint.EMPTY;
        for (int tag = in.nextTag(); tag != Tags.END; tag = in.nextTag()) {
            switch (tag) {
                case CHANGES_BASE -> base = in.hash();
                case CHANGES -> DigestFormat.readWatermarkInto(changes, in);
                case CHANGES_FINGERPRINT -> fingerprint = in.nested(FingerprintFormat::read);
                default -> in.skip(tag);
            }
        }
        return new Changed(topic, base, DigestFormat.toDigest(changes), fingerprint);
    }

    private static void writeFilter(Filter filter, FieldWriter out) {
        out.fixed64(FILTER_SALT, filter.salt())
                .number(FILTER_HASHES, filter.hashes())
                .bytes(FILTER_BITS, filter.bits())
                .nested(FILTER_FINGERPRINT, filter.now(), FingerprintFormat::write);
    }

    private static Filter readFilter(String topic, FieldReader in) {
        long salt = 0;
        int hashes = 0;
        Bytes bits = Bytes.EMPTY;
        Fingerprint fingerprint = Fingerprint.EMPTY;
        for (int tag = in.nextTag(); tag != Tags.END; tag = in.nextTag()) {
            switch (tag) {
                case FILTER_SALT -> salt = in.hash();
                case FILTER_HASHES -> hashes = in.intNumber("hashes of a filter");
                case FILTER_BITS -> bits = in.bytes();
                case FILTER_FINGERPRINT -> fingerprint = in.nested(FingerprintFormat::read);
                default -> in.skip(tag);
            }
        }
        return new Filter(topic, salt, hashes, bits, fingerprint);
    }

    private static void writeHashed(Hashed hashed, FieldWriter out) {
        HashedDigestFormat.write(hashed.key(), hashed.held(), out);
    }

    /** Writes a listing request, which has the layout of a hashed digest without watermarks. */
    private static void writeListing(DigestRequest.Listing listing, FieldWriter out) {
        HashedDigestFormat.write(listing.key(), Collections.emptyNavigableMap(), out);
    }

    private static void writeWrites(DigestRequest.Writes writes, FieldWriter out) {
        SketchKeyFormat.write(WRITES_KEY, writes.key(), out);
        out.bytes(WRITES_WANTED, packVersions(writes.wanted())).bytes(WRITES_OFFERED, packVersions(writes.offered()));
    }

    private static Bytes packVersions(List<HashedVersion> versions) {
        PackedNumbers packed = new PackedNumbers(versions.size() * PackedNumbers.PAIR_BYTES);
        versions.forEach(version -> packed.putWord(version.origin()).putWord(version.timestamp()));
        return packed.bytes();
    }

    private static DigestRequest.Writes readWrites(String topic, FieldReader in) {
        SketchKey key = null;
        List<HashedVersion> wanted = List.of();
        List<HashedVersion> offered = List.of();
        for (int tag = in.nextTag(); tag != Tags.END; tag = in.nextTag()) {
            switch (tag) {
                case WRITES_KEY -> key = SketchKeyFormat.read(in);
                case WRITES_WANTED -> wanted = readVersions(in);
                case WRITES_OFFERED -> offered = readVersions(in);
                default -> in.skip(tag);
            }
        }
        return new DigestRequest.Writes(topic, in.required("key of a sketch", key), wanted, offered);
    }

    private static List<HashedVersion> readVersions(FieldReader in) {
        PackedNumbers packed = PackedNumbers.read("bytes of hashed versions", PackedNumbers.PAIR_BYTES, in);
        List<HashedVersion> versions = new ArrayList<>();
        while (packed.hasMore()) {
            versions.add(new HashedVersion(packed.nextWord(), packed.nextWord()));
        }
        return versions;
    }

    static DigestRequest read(FieldReader in) {
        String topic = null;
        FieldReader.Form form = null;
        long state = 0;
        boolean outright = false;
        AgreementView holders = AgreementView.NONE;
        DigestRequest.Proof proof = null;
        for (int tag = in.nextTag(); tag != Tags.END; tag = in.nextTag()) {
            switch (tag) {
                case TOPIC -> topic = in.topic();
                case COMPARE, FULL, FRAGMENT, GRAFT, CHANGED, FILTER, HASHED, LISTING, WRITES ->
                    form = in.skipForm(tag, form);
                case STATE -> state = in.hash();
                case HOLDERS -> holders = in.nested(AgreementViewFormat::read);
                case PROOF -> proof = in.nested(DigestRequestFormat::readProof);
                case OUTRIGHT -> outright = in.flag();
                default -> in.skip(tag);
            }
        }
        FieldReader.Form found = in.required("form of digest request", form);
        String name = in.required("topic", topic);
        int outerLimit = in.enterForm(found);
        DigestRequest request = switch (found.tag()) {
            case COMPARE -> new Compare(name, FingerprintFormat.read(in), outright, holders);
            case FULL -> new Full(name, DigestFormat.read(in), state);
            case FRAGMENT -> new Fragment(name, DigestFormat.read(in));
            case GRAFT -> new Graft(name, DigestFormat.read(in));
            case CHANGED -> readChanged(name, in);
            case FILTER -> readFilter(name, in);
            case HASHED -> HashedDigestFormat.read(in, (key, held) -> new Hashed(name, key, held));
            case LISTING -> HashedDigestFormat.read(in, (key, _) -> new DigestRequest.Listing(name, key));
            case WRITES -> readWrites(name, in);
            default -> throw new IllegalStateException("no reader for " + found);
        };
        in.leaveForm(outerLimit);
        return request instanceof Fragment && proof != null
                ? new DigestRequest.Proof(name, proof.ranges(), proof.wantsRetired())
                : request;
    }
}
