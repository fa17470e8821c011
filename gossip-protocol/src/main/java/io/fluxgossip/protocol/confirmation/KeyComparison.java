package io.fluxgossip.protocol.confirmation;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.internal.Hashing;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.link.PeerLink;
import io.fluxgossip.protocol.message.HashedWrite;
import io.fluxgossip.protocol.message.Hello;
import io.fluxgossip.protocol.message.KeyFindings;
import io.fluxgossip.protocol.message.KeyRanges;
import io.fluxgossip.protocol.message.WireSize;
import io.fluxgossip.protocol.store.Replica;
import io.fluxgossip.protocol.topic.OpenTopic;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the keys in which the replicas of two nodes differ, for a {@link KeyProof}.
 *
 * <p>The hash of a key gives it a <i>position</i> from 0 to 2^32 - 1. A <i>range</i> is an interval of positions with
 * about 16 keys, and a <i>page</i> is up to 256 adjacent ranges. The nodes compare one page per round trip:
 *
 * <ol>
 *   <li>{@link #createPage}: the requesting node computes a checksum of the versions in each range.
 *   <li>{@link #compare}: the peer computes the same checksums, and lists its writes in the ranges that differ.
 *   <li>{@link #writesMissingAtPeer}: the requesting node finds its own writes that the peer lacks.
 * </ol>
 *
 * <p>Each key is compared once, so the comparison ends even while writes continue.
 */
final class KeyComparison {

    /** Average number of keys in a range. */
    private static final int KEYS_PER_RANGE = 16;

    /** Average number of keys in a page; it bounds the work of one input. */
    static final int KEYS_PER_PAGE = KEYS_PER_RANGE * KeyRanges.MAX_RANGES;

    /** Size of a list of writes that fits into a message of every transport; see {@link Hello#ENVELOPE_BYTES}. */
    private static final int MIN_LIST_BYTES = 2_048;

    private KeyComparison() {}

    /** Returns the checksum for a message. While dropped values are due, it equals that of no other node. */
    static long encodeChecksum(OpenTopic topic) {
        return topic.replica().fingerprint().state() + saltOfDropped(topic);
    }

    /** Returns the id for a message. A peer discards earlier confirmations when the id changes. */
    static long encodeReplicaId(OpenTopic topic) {
        long id = topic.writer().generation();
        for (NodeId owner : topic.droppedValues().dueOwners()) {
            id += termOf(owner);
        }
        return id;
    }

    /**
     * Returns a number from 1 to 65,536: never 0, so that each owner changes the id, and small, so that the id stays
     * short.
     */
    private static int termOf(NodeId owner) {
        return 1 + (int) (Hashing.hash(owner) & 0xFFFF);
    }

    private static long saltOfDropped(OpenTopic topic) {
        return topic.droppedValues().dueOwners().isEmpty()
                ? 0
                : Hashing.hash(topic.writer().life());
    }

    /** Returns the checksums of the page that begins at {@code from}. Its last range begins before {@code maxEnd}. */
    static KeyRanges createPage(OpenTopic topic, long from, long maxEnd) {
        Replica replica = topic.replica();
        long width = Math.min(maxEnd - from, widthFor(KEYS_PER_RANGE, replica));
        int rangeCount = (int) Math.min(KeyRanges.MAX_RANGES, (maxEnd - from + width - 1) / width);
        KeyRanges layout = new KeyRanges(0, from, width, Collections.nCopies(rangeCount, 0L));
        long[] sums = checksums(topic, layout, replica.heldWrites().lastWritesBetween(from, layout.end()));
        return new KeyRanges(
                encodeChecksum(topic), from, width, LongStream.of(sums).boxed().toList());
    }

    /**
     * Compares a peer's page with the replica, and returns the ranges that differ, with this node's writes in them. If
     * the checksums of the whole states are equal, all positions are reported as compared. Only the beginning of the
     * page is compared if this node has more than two pages of keys in it, or if the writes exceed {@code maxBytes}.
     */
    static KeyFindings compare(OpenTopic topic, KeyRanges theirs, int maxBytes) {
        Replica replica = topic.replica();
        long replicaId = encodeReplicaId(topic);
        if (encodeChecksum(topic) == theirs.state()) {
            return new KeyFindings(replicaId, Bytes.EMPTY, KeyRanges.POSITIONS, List.of());
        }
        long end = Math.min(theirs.end(), theirs.from() + widthFor(2 * KEYS_PER_PAGE, replica));
        List<HashedWrite> ours = replica.heldWrites().lastWritesBetween(theirs.from(), end);
        long[] sums = checksums(topic, theirs, ours);
        BitSet differing = new BitSet();
        for (int range = 0; range < sums.length; range++) {
            differing.set(range, sums[range] != theirs.sums().get(range));
        }
        ours.removeIf(write -> !differing.get(theirs.indexOf(write.keyHash())));
        ours.sort(Comparator.comparingLong(write -> KeyRanges.positionOf(write.keyHash())));
        List<HashedWrite> listed = firstThatFit(ours, maxBytes);
        // If the list was cut, the next page begins at the first write that did not fit.
        long comparedUpTo = listed.size() == ours.size()
                ? end
                : KeyRanges.positionOf(ours.get(listed.size()).keyHash());
        return new KeyFindings(replicaId, Bytes.wrap(differing.toByteArray()), comparedUpTo, listed);
    }

    /**
     * Returns this node's writes in the compared part of a page that the peer lacked, or held without their value.
     */
    static List<HashedWrite> writesMissingAtPeer(Replica replica, KeyRanges page, KeyFindings findings) {
        BitSet differing = findings.marked();
        if (differing.isEmpty()) {
            return List.of();
        }
        Map<Long, HashedWrite> theirs = new HashMap<>();
        findings.writes().forEach(write -> theirs.put(write.keyHash(), write));
        return replica
                .heldWrites()
                .lastWritesBetween(page.from(), Math.min(page.end(), findings.comparedUpTo()))
                .stream()
                .filter(write -> differing.get(page.indexOf(write.keyHash())))
                .filter(write -> mayBeMissing(write, theirs.get(write.keyHash())))
                .toList();
    }

    private static boolean mayBeMissing(HashedWrite ours, @Nullable HashedWrite theirs) {
        int order = theirs == null ? 1 : ours.version().compareTo(theirs.version());
        return order > 0 || (order == 0 && Objects.requireNonNull(theirs).ended() && !ours.ended());
    }

    /**
     * Returns the number of bytes that a list of writes may take in one message.
     *
     * @param link the connection to the receiver; null if there is none, so that its limit is unknown
     */
    static int maxListBytes(CoreContext context, @Nullable PeerLink link) {
        int receiverLimit = link == null ? Integer.MAX_VALUE : link.largestEntry();
        return Math.max(MIN_LIST_BYTES, Math.min(context.config().deltaBytes(), receiverLimit));
    }

    /**
     * Returns the first writes, as many as fit into {@code maxBytes}. They are grouped by origin, so that the message
     * names each origin once.
     */
    static List<HashedWrite> firstThatFit(Collection<HashedWrite> writes, int maxBytes) {
        Map<NodeId, List<HashedWrite>> byOrigin = new LinkedHashMap<>();
        int remainingBytes = maxBytes;
        for (HashedWrite write : writes) {
            NodeId origin = write.version().origin();
            remainingBytes -= HashedWrite.BYTES + (byOrigin.containsKey(origin) ? 0 : WireSize.segmentHeader(origin));
            if (remainingBytes < 0) {
                break;
            }
            byOrigin.computeIfAbsent(origin, absent -> new ArrayList<>()).add(write);
        }
        return byOrigin.values().stream().flatMap(List::stream).toList();
    }

    /** Returns the width of an interval of positions that contains about this many keys of the replica. */
    private static long widthFor(int keyCount, Replica replica) {
        return KeyRanges.POSITIONS * keyCount / Math.max(keyCount, replica.entryCount());
    }

    /**
     * Returns, for each range, the sum of the hashes of the versions in it. A dropped value makes it match no other.
     */
    private static long[] checksums(OpenTopic topic, KeyRanges ranges, List<HashedWrite> writes) {
        long saltOfDropped = saltOfDropped(topic);
        long[] sums = new long[ranges.sums().size()];
        Map<NodeId, Long> originHashes = new HashMap<>();
        for (HashedWrite write : writes) {
            long originHash = originHashes.computeIfAbsent(write.version().origin(), Hashing::hash);
            sums[ranges.indexOf(write.keyHash())] += Hashing.hash(
                            originHash, write.version().timestamp())
                    + (saltOfDropped != 0 && topic.droppedValues().mayLack(write.version()) ? saltOfDropped : 0);
        }
        return sums;
    }
}
