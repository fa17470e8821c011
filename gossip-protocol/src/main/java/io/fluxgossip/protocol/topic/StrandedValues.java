package io.fluxgossip.protocol.topic;

import io.fluxgossip.model.Digest;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.SparseMap;
import io.fluxgossip.protocol.store.History;
import java.util.List;
import java.util.Map;

/**
 * Notices that a reader shows values of departed nodes that the writers lack, as after a restart of the only writer. No
 * repair ends that, since a writer accepts nothing from a reader. A writer may still be fetching, so all that this node
 * uses have to lack values, and one of them the same ones for some time.
 */
public final class StrandedValues {

    /** Time for which a writer must have lacked the same values. */
    private static final long LACKED_MILLIS = 40_000;

    /** Time between two questions to the writers while a lack lasts, since rounds may be rare. */
    private static final long ASK_MILLIS = 20_000;

    /** Age of a digest at which its lack has ended. A writer that holds the same as this node sends none. */
    private static final long ENDED_MILLIS = 50_000;

    private final CoreContext context;
    private final OpenTopic topic;

    /** By the name of the writer, so that one that keeps restarting is noticed too. */
    private final Map<String, Lack> lacks = new SparseMap<>();

    /** Whether a digest has shown that the present lacks last. */
    private boolean isConfirmed;

    private long nextQuestionMillis;

    /** The watermarks of a writer after which this node shows values, and when they were first and last received. */
    private record Lack(Digest watermarks, long firstMillis, long lastMillis) {}

    StrandedValues(CoreContext context, OpenTopic topic) {
        this.context = context;
        this.topic = topic;
    }

    /** Records the digest of a member that may write. */
    public void onDigest(NodeId writer, Digest theirs) {
        if (!isReader()) {
            return;
        }
        Digest lacked = topic.replica().originsAhead(theirs).where(this::isStranded);
        isConfirmed &= !lacks.isEmpty();
        Lack earlier = lacks.remove(writer.name());
        if (!lacked.isEmpty()) {
            long now = context.nowMillis();
            long firstMillis = earlier != null && earlier.watermarks.equals(lacked) ? earlier.firstMillis : now;
            lacks.put(writer.name(), new Lack(lacked, firstMillis, now));
            isConfirmed |= now - firstMillis >= LACKED_MILLIS
                    && writers().stream().map(NodeId::name).allMatch(lacks::containsKey);
        }
    }

    private boolean isReader() {
        return !topic.readers().isSelfLikelyWriter()
                && !context.isObserver()
                && !topic.isBuiltIn()
                && !topic.replica().holdsEvents();
    }

    private boolean isStranded(NodeId origin, long watermark) {
        History history = topic.replica().histories().get(origin);
        return topic.isOriginAbsent(origin) && history != null && history.showsValueAfter(watermark);
    }

    /** Forgets the lacks that have ended, and returns the writers to ask for their digests. */
    public List<NodeId> review() {
        if (lacks.isEmpty()) {
            return List.of();
        }
        long now = context.nowMillis();
        lacks.values()
                .removeIf(lack -> now - lack.lastMillis >= ENDED_MILLIS
                        || lack.watermarks.where(this::isStranded).isEmpty());
        if (now < nextQuestionMillis || lacks.values().stream().allMatch(lack -> now - lack.firstMillis < ASK_MILLIS)) {
            return List.of();
        }
        nextQuestionMillis = now + ASK_MILLIS;
        return writers();
    }

    public boolean exist() {
        return isConfirmed && !lacks.isEmpty();
    }

    private List<NodeId> writers() {
        return topic.readers().exist()
                ? topic.readers().sources()
                : topic.holders().partners();
    }
}
