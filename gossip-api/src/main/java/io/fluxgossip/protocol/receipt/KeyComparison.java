package io.fluxgossip.protocol.receipt;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Hashing;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.link.PeerLink;
import io.fluxgossip.protocol.message.HashedWrite;
import io.fluxgossip.protocol.message.Hello;
import io.fluxgossip.protocol.message.KeyFindings;
import io.fluxgossip.protocol.message.KeyRanges;
import io.fluxgossip.protocol.message.WireSize;
import io.fluxgossip.protocol.store.Replica;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the keys in which two replicas differ, a page of keys at a time. One node sends checksums over ranges of keys,
 * and the other lists its writes in the ranges that differ. Each key belongs to one page, so the comparison ends
 * although writes go on.
 */
final class KeyComparison {

    /** Average number of keys in a range. */
    private static final int RANGE_KEYS = 16;

    /** Average number of keys in a page; it bounds the work of one input. */
    private static final int PAGE_KEYS = RANGE_KEYS * KeyRanges.MAX_RANGES;

    /** Every transport carries lists of this size; see {@link Hello#ENVELOPE_BYTES}. */
    private static final int MIN_LIST_BYTES = 2_048;

    private KeyComparison() {}

    /** Returns the checksums of the page that begins at a position. */
    static KeyRanges page(Replica replica, long from) {
        long width = widthOf(RANGE_KEYS, replica);
        int count = (int) Math.min(KeyRanges.MAX_RANGES, (KeyRanges.POSITIONS - from + width - 1) / width);
        KeyRanges layout = new KeyRanges(0, from, width, Collections.nCopies(count, 0L));
        long[] sums = sums(layout, replica.held().between(from, layout.end()));
        return new KeyRanges(
                replica.fingerprint().state(),
                from,
                width,
                LongStream.of(sums).boxed().toList());
    }

    /** Compares a page of a peer. If this node has many more keys, or much differs, only its beginning is compared. */
    static KeyFindings compare(Replica replica, KeyRanges theirs, int bytes) {
        long id = replica.writer().generation();
        if (replica.fingerprint().state() == theirs.state()) {
            return new KeyFindings(id, Bytes.EMPTY, KeyRanges.POSITIONS, List.of());
        }
        long end = Math.min(theirs.end(), theirs.from() + widthOf(2 * PAGE_KEYS, replica));
        List<HashedWrite> ours = replica.held().between(theirs.from(), end);
        long[] sums = sums(theirs, ours);
        BitSet differing = new BitSet();
        for (int range = 0; range < sums.length; range++) {
            differing.set(range, sums[range] != theirs.sums().get(range));
        }
        ours.removeIf(write -> !differing.get(theirs.indexOf(write.keyHash())));
        ours.sort(Comparator.comparingLong(write -> KeyRanges.positionOf(write.keyHash())));
        List<HashedWrite> listed = fitting(ours, bytes);
        long comparedUpTo = listed.size() == ours.size()
                ? end
                : KeyRanges.positionOf(ours.get(listed.size()).keyHash());
        return new KeyFindings(id, Bytes.wrap(differing.toByteArray()), comparedUpTo, listed);
    }

    /** Returns the writes of this node in a compared page that are newer than what the peer held of their keys. */
    static List<HashedWrite> lackingThere(Replica replica, KeyRanges page, KeyFindings found) {
        BitSet differing = found.marked();
        if (differing.isEmpty()) {
            return List.of();
        }
        Map<Long, Version> theirs = new HashMap<>();
        found.writes().forEach(write -> theirs.put(write.keyHash(), write.version()));
        return replica.held().between(page.from(), Math.min(page.end(), found.comparedUpTo())).stream()
                .filter(write -> differing.get(page.indexOf(write.keyHash())))
                .filter(write -> isNewer(write.version(), theirs.get(write.keyHash())))
                .toList();
    }

    private static boolean isNewer(Version ours, @Nullable Version theirs) {
        return theirs == null || ours.compareTo(theirs) > 0;
    }

    /** Returns the number of bytes that a list of writes may take in a message over this link. */
    static int listBytes(CoreContext context, @Nullable PeerLink link) {
        int largest = link == null ? Integer.MAX_VALUE : link.largestEntry();
        return Math.max(MIN_LIST_BYTES, Math.min(context.config().deltaBytes(), largest));
    }

    /** Returns the first writes, as many as fit, grouped by origin so that the wire names each origin once. */
    static List<HashedWrite> fitting(Collection<HashedWrite> writes, int bytes) {
        Map<NodeId, List<HashedWrite>> byOrigin = new LinkedHashMap<>();
        int left = bytes;
        for (HashedWrite write : writes) {
            NodeId origin = write.version().origin();
            left -= HashedWrite.BYTES + (byOrigin.containsKey(origin) ? 0 : WireSize.runHeader(origin));
            if (left < 0) {
                break;
            }
            byOrigin.computeIfAbsent(origin, first -> new ArrayList<>()).add(write);
        }
        return byOrigin.values().stream().flatMap(List::stream).toList();
    }

    /** Returns the number of positions in which the replica has about this many keys. */
    private static long widthOf(int keys, Replica replica) {
        return KeyRanges.POSITIONS * keys / Math.max(keys, replica.entryCount());
    }

    private static long[] sums(KeyRanges ranges, List<HashedWrite> writes) {
        long[] sums = new long[ranges.sums().size()];
        Map<NodeId, Long> origins = new HashMap<>();
        for (HashedWrite write : writes) {
            long origin = origins.computeIfAbsent(write.version().origin(), Hashing::hash);
            sums[ranges.indexOf(write.keyHash())] +=
                    Hashing.hash(origin, write.version().timestamp());
        }
        return sums;
    }
}
