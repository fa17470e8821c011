package io.fluxgossip.protocol.topic;

import io.fluxgossip.model.Digest;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.SparseSet;
import io.fluxgossip.protocol.context.Update;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Removes from the replica of an observer what the members do not hold, since members take nothing from it: all of a
 * cluster that has been restarted, and values whose delete it has missed.
 *
 * <p>One member may only be behind. So when a digest lacks writes of another node, all connected holders are compared
 * twice, and the history is cut back only as far as all of them lack it. The first comparison fetches the writes that
 * may have superseded those. If some holders are not connected, the others first get 30 s to fetch the writes from
 * them. Writes that a member's digest covers are removed when repairs with several writers find that
 * they lack them.
 */
public final class ObserverPruning {

    /** Time in which all holders have to show that they lack a write. */
    private static final long DOUBT_MILLIS = 5_000;

    private static final int COMPARISONS = 2;

    /** Largest number of members that confirm the finding of a repair, each with a sketch. */
    private static final int MAX_WITNESSES = 8;

    /** Time for which a write must have been lacked, so that a member that has just started can fetch it. */
    private static final long CONNECTED_MILLIS = 3_000;

    /** Time for which a write must have been lacked before holders without a connection are left out. */
    private static final long UNCONNECTED_MILLIS = 30_000;

    private final CoreContext context;
    private final OpenTopic topic;

    /** The latest doubt, also if it is settled: the next one begins only after its time. */
    private @Nullable Doubt doubt;

    /** The origins that each digest in a row has lacked, with the time of the first of these digests. */
    private final Map<NodeId, Long> lackedSinceMillis = new HashMap<>();

    /** The writes that repairs have not found on members whose digests cover them. */
    private final Set<Version> lackedWrites = new SparseSet<>();

    /** The members that have yet to confirm the lack of {@link #lackedWrites}. */
    private final Set<NodeId> witnesses = new SparseSet<>();

    ObserverPruning(CoreContext context, OpenTopic topic) {
        this.context = context;
        this.topic = topic;
    }

    /**
     * Records the digest of a member, and returns the members to compare with next.
     *
     * @param holders the connected members that have the topic open
     */
    public List<NodeId> onDigest(NodeId member, Digest theirs, List<NodeId> holders) {
        Digest ahead = doubtfulOrigins(theirs, holders);
        boolean isNewDoubt = !ahead.isEmpty() && (doubt == null || context.nowMillis() >= doubt.endMillis);
        if (isNewDoubt) {
            doubt = new Doubt(ahead, topic.replica().digest(), context.nowMillis() + DOUBT_MILLIS);
        }
        Doubt current = doubt;
        if (current == null || current.isSettled()) {
            return List.of();
        }
        current.narrow(member, ahead);
        if (current.isConfirmed(holders)) {
            current.settle().watermarks().forEach((origin, watermark) -> report(topic.rewind(origin, watermark)));
        }
        if (current.isSettled()) {
            return List.of();
        }
        if (isNewDoubt) {
            return holders;
        }
        return current.isConfirmed(List.of(member)) ? List.of() : List.of(member);
    }

    /** The suspicion that no member holds some of the writes that this node holds. */
    private static final class Doubt {

        /** The digest of this node when the doubt began. Later writes may have overtaken the answers. */
        private final Digest doubted;

        private final long endMillis;
        private final Map<NodeId, Integer> comparisons = new HashMap<>();

        /** The origins that all compared members lack, each with the highest of their watermarks. */
        private Digest lacked;

        Doubt(Digest lacked, Digest doubted, long endMillis) {
            this.lacked = lacked;
            this.doubted = doubted;
            this.endMillis = endMillis;
        }

        /** Counts a comparison, and keeps only the writes that this member lacks as well. */
        void narrow(NodeId member, Digest lackedByMember) {
            comparisons.merge(member, 1, Integer::sum);
            NavigableMap<NodeId, Long> common = new TreeMap<>();
            lackedByMember.watermarks().forEach((origin, watermark) -> {
                if (lacked.watermarks().containsKey(origin) && watermark < doubted.watermark(origin)) {
                    common.put(origin, Math.max(watermark, lacked.watermark(origin)));
                }
            });
            lacked = new Digest(common);
        }

        boolean isConfirmed(List<NodeId> holders) {
            return holders.stream().allMatch(holder -> comparisons.getOrDefault(holder, 0) >= COMPARISONS);
        }

        /** Ends the doubt, and returns the watermarks to which the histories are cut back. */
        Digest settle() {
            Digest result = lacked;
            lacked = Digest.EMPTY;
            return result;
        }

        boolean isSettled() {
            return lacked.isEmpty();
        }
    }

    /** Returns the watermarks in which a member is behind this node, unless it may still get those writes. */
    private Digest doubtfulOrigins(Digest theirs, List<NodeId> holders) {
        Digest ahead =
                topic.replica().originsAhead(theirs).where((origin, watermark) -> !mayResend(origin.life(), holders));
        long now = context.nowMillis();
        long waitMillis = holders.size() < topic.recipients().size() ? UNCONNECTED_MILLIS : CONNECTED_MILLIS;
        lackedSinceMillis.keySet().retainAll(ahead.watermarks().keySet());
        ahead.watermarks().keySet().forEach(origin -> lackedSinceMillis.putIfAbsent(origin, now));
        return ahead.where((origin, watermark) -> now - lackedSinceMillis.getOrDefault(origin, now) >= waitMillis);
    }

    /** Whether a writer has the topic open and is not compared, so that the members may still get its writes. */
    private boolean mayResend(NodeId writer, List<NodeId> holders) {
        return writer.equals(context.self()) || (topic.recipients().contains(writer) && !holders.contains(writer));
    }

    /**
     * Records the covered writes that a repair has not found on a member, and returns the members to compare with next.
     * The first finding confirms nothing: that member may have lost the writes, or just have overwritten their keys.
     */
    public List<NodeId> onLacked(NodeId member, Set<Version> lacked, List<NodeId> writers) {
        if (holdsLackedWrite()) {
            boolean wasAsked = witnesses.contains(member);
            lackedWrites.retainAll(lacked);
            onNoObjection(member, writers);
            return wasAsked || lackedWrites.isEmpty() ? List.of() : List.copyOf(witnesses);
        }
        witnesses.clear();
        writers.stream().limit(MAX_WITNESSES).forEach(witnesses::add);
        lackedWrites.clear();
        lacked.stream().filter(topic.replica()::containsVersion).forEach(lackedWrites::add);
        return lackedWrites.isEmpty() ? List.of() : List.copyOf(witnesses);
    }

    /** Records a member that has not shown the lacked writes, and removes them if it was the last witness. */
    public void onNoObjection(NodeId member, List<NodeId> writers) {
        witnesses.removeIf(witness -> witness.equals(member) || !writers.contains(witness));
        if (witnesses.isEmpty()) {
            lackedWrites.forEach(
                    version -> report(topic.replica().discard(version).stream().toList()));
            lackedWrites.clear();
        }
    }

    /** Records that a member holds what this node expects of it. */
    public void onSameState(NodeId member) {
        if (!lackedWrites.isEmpty() && topic.mayWrite(member)) {
            lackedWrites.clear();
        }
    }

    /** Whether a member has yet to show whether it lacks the same writes as another one. */
    public boolean needsSketchOf(NodeId member) {
        return witnesses.contains(member) && holdsLackedWrite();
    }

    private boolean holdsLackedWrite() {
        return lackedWrites.stream().anyMatch(topic.replica()::containsVersion);
    }

    private void report(List<Update> updates) {
        topic.commit(updates);
        if (updates.isEmpty()) {
            topic.reportChangedDigest();
        }
    }
}
