package io.fluxgossip.protocol.topic;

import io.fluxgossip.model.Digest;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.context.Update;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Removes from the replica of an observer what the members do not hold, since members take nothing from it: all of a
 * cluster that has been restarted, and values whose delete it has missed.
 *
 * <p>One member may only be behind. So when a digest lacks writes of another node, all connected holders are compared
 * twice, and the history is cut back only as far as all of them lack it. The first comparison fetches the writes that
 * may have superseded those. Writes that a member's digest covers are removed when a repair finds that it lacks them.
 */
public final class Following {

    /** Time in which all holders have to show that they lack a write. */
    private static final long DOUBT_MILLIS = 5_000;

    private static final int COMPARISONS = 2;

    private final CoreContext context;
    private final OpenTopic topic;

    /** The origins that all compared members lack, each with the highest of their watermarks. */
    private Digest lacked = Digest.EMPTY;

    /** The digest of this node when the doubt began. Later writes may have overtaken the answers. */
    private Digest doubted = Digest.EMPTY;

    private final Map<NodeId, Integer> comparisons = new HashMap<>();
    private long doubtEndMillis;

    Following(CoreContext context, OpenTopic topic) {
        this.context = context;
        this.topic = topic;
    }

    /**
     * Records the digest of a member, and returns the members to compare with next.
     *
     * @param holders the connected members that have the topic open
     */
    public List<NodeId> onDigest(NodeId member, Digest theirs, List<NodeId> holders) {
        Digest ahead = topic.replica()
                .originsAhead(theirs)
                .where((origin, watermark) -> topic.isOriginAbsent(origin) || holders.contains(origin.life()));
        boolean isNewDoubt = context.nowMillis() >= doubtEndMillis && !ahead.isEmpty();
        if (isNewDoubt) {
            doubtEndMillis = context.nowMillis() + DOUBT_MILLIS;
            comparisons.clear();
            lacked = ahead;
            doubted = topic.replica().digest();
        }
        NavigableMap<NodeId, Long> common = new TreeMap<>();
        lacked.where((origin, watermark) ->
                        ahead.watermarks().containsKey(origin) && ahead.watermark(origin) < doubted.watermark(origin))
                .watermarks()
                .forEach((origin, watermark) -> common.put(origin, Math.max(watermark, ahead.watermark(origin))));
        lacked = new Digest(common);
        if (lacked.isEmpty()) {
            return List.of();
        }
        int count = comparisons.merge(member, 1, Integer::sum);
        if (holders.stream().allMatch(holder -> comparisons.getOrDefault(holder, 0) >= COMPARISONS)) {
            common.forEach((origin, watermark) -> report(topic.replica().rewind(origin, watermark)));
            lacked = Digest.EMPTY;
            return List.of();
        }
        return isNewDoubt ? holders : count < COMPARISONS ? List.of(member) : List.of();
    }

    /** Removes a write that a member lacks although its digest covers it. Returns false for a write of this node. */
    public boolean discard(Version version) {
        boolean isForeign = !version.origin().life().equals(context.self());
        if (isForeign) {
            report(topic.replica().discard(version).stream().toList());
        }
        return isForeign;
    }

    private void report(List<Update> updates) {
        topic.onUpdates(updates);
        if (!topic.isBuiltIn()) {
            context.add(new Effect.Changed(topic.name(), updates));
        }
    }
}
