package io.fluxgossip.protocol.exchange;

import io.fluxgossip.model.Entry;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.message.Delta;
import io.fluxgossip.protocol.message.Segment;
import io.fluxgossip.protocol.store.Replica;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds the writes of a repair that no regular exchange would have brought: this node's digest has covered them, or
 * they follow a gap that their writer cannot fill. The others were only on their way.
 */
final class HiddenWrites {

    private final Replica replica;
    private final List<Version> covered = new ArrayList<>();
    private final List<Version> ofSilentWriters = new ArrayList<>();

    /** Notes the writes that the replica lacks. Must be called before the delta is applied. */
    HiddenWrites(Replica replica, Delta delta, Predicate<NodeId> isAlive) {
        this.replica = replica;
        for (Segment segment : delta.segments()) {
            List<Version> lacked = Stream.concat(
                            segment.entries().stream().map(Entry::version),
                            segment.deleted().stream().map(delete -> new Version(delete.timestamp(), segment.origin())))
                    .filter(version -> !replica.containsVersion(version))
                    .toList();
            for (Version version : lacked) {
                if (version.timestamp() <= replica.watermark(segment.origin())) {
                    covered.add(version);
                } else if (!isAlive.test(segment.origin().life())) {
                    ofSilentWriters.add(version);
                }
            }
        }
    }

    /** Returns those that the replica has applied since. */
    List<Version> applied() {
        Stream<Version> behindGaps =
                ofSilentWriters.stream().filter(version -> version.timestamp() > replica.knownUpTo(version.origin()));
        return Stream.concat(covered.stream(), behindGaps)
                .filter(replica::containsVersion)
                .toList();
    }
}
