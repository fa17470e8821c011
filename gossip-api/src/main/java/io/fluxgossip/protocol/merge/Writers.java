package io.fluxgossip.protocol.merge;

import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Hashing;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.context.RecentMap;
import io.fluxgossip.protocol.merge.WriterPresence.Standing;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The writers of a merging topic, and since when departed ones are gone. */
final class Writers {

    /** Of more the earliest are taken to be unknown. */
    private static final int MAX_WRITERS = 16_384;

    private static final long SETTLED_MILLIS = 30_000;
    private static final long FORGOTTEN_MILLIS = 600_000;

    /** So many times as long as a write takes to be everywhere, all that was written by then is. */
    private static final int SETTLED = 2;

    private final WriterPresence lives;
    private final Map<Long, NodeId> known = new RecentMap<>(MAX_WRITERS);

    /** By life: the history that it writes now, since it has opened the topic last. */
    private final Map<NodeId, Long> latest = new RecentMap<>(MAX_WRITERS);

    /** By writer that is not there: when that was first noticed, in milliseconds. */
    private final Map<Long, Long> missing = new RecentMap<>(MAX_WRITERS);

    /** This node, as the origin of what it writes to the topic since it has opened it. */
    private @Nullable NodeId self;

    private long own;
    private long executor;

    private long nowMillis;
    private long spreadMillis;
    private int seniors;

    /** Members that were away at the last look, and since when it is as many. */
    private int away;

    private long awaySinceMillis;

    /** Of the last write of this node. */
    private long number;

    Writers(WriterPresence lives) {
        this.lives = lives;
    }

    /** The topic is open: from here on this node is one of them. */
    void begin(long now, NodeId origin) {
        self = origin;
        own = Hashing.hash(origin);
        executor = Hashing.mix(own);
        awaySinceMillis = now;
        lookAt(now, 0);
    }

    /** This node, as the writer of what it says itself. */
    long own() {
        return own;
    }

    /** This node, as the writer of what it says for those that are gone. */
    long executor() {
        return executor;
    }

    boolean isOwn(long writer) {
        return writer == own || writer == executor;
    }

    /** The next write of this node, under one of its two names. */
    Dot next(long writer) {
        return new Dot(writer, ++number);
    }

    /**
     * At the beginning of each look.
     *
     * @param spread how long a write takes at most to be everywhere, where nothing is cut off, in milliseconds
     */
    void lookAt(long now, long spread) {
        nowMillis = now;
        spreadMillis = spread;
        seniors = lives.seniors();
        int nowAway = lives.away();
        if (nowAway != away) {
            awaySinceMillis = now;
        }
        away = nowAway;
    }

    /** See {@link WriterPresence#seniors}. */
    int seniors() {
        return seniors;
    }

    /** Only the writer writes a value to its cell; others may delete that. */
    void note(long writer, Entry cell) {
        if (!cell.isTombstone()) {
            NodeId origin = cell.origin();
            known.put(writer, origin);
            latest.put(origin.life(), Math.max(origin.generation(), latest.getOrDefault(origin.life(), 0L)));
        }
    }

    Standing of(long writer) {
        NodeId origin = known.get(writer);
        if (isOwn(writer)) {
            return Standing.PRESENT;
        }
        if (origin == null) {
            return Standing.UNKNOWN;
        }
        return isOfThisNode(origin) || origin.generation() < latest.getOrDefault(origin.life(), 0L)
                ? Standing.GONE
                : lives.of(origin.life());
    }

    /** Whether this node has written there before it opened the topic again. */
    boolean isLeftOver(long writer, NodeId origin) {
        return !isOwn(writer) && isOfThisNode(origin);
    }

    private boolean isOfThisNode(NodeId origin) {
        return self != null && origin.life().equals(self.life());
    }

    /** Since when it is not there, in milliseconds until now; -1 if it is. */
    long missingMillis(long writer) {
        if (of(writer) == Standing.PRESENT) {
            missing.remove(writer);
            return -1;
        }
        Long since = missing.get(writer);
        if (since == null) {
            missing.put(writer, nowMillis);
            return 0;
        }
        return nowMillis - since;
    }

    /** Whether it has not been there for so long, and will not be any more. */
    boolean isGoneFor(long writer, long millis) {
        long missing = missingMillis(writer);
        return switch (of(writer)) {
            case PRESENT, AWAY -> false;
            case UNKNOWN -> missing >= Math.max(millis, forgottenMillis());
            case GONE -> missing >= millis;
        };
    }

    /** Whether all have been there for a while, or some away for so long that nobody waits for them. */
    boolean isWhole() {
        return nowMillis - awaySinceMillis >= (away == 0 ? settledMillis() : forgottenMillis());
    }

    /** Whether nothing that it wrote can come any more: nobody needs to know what of it was replaced. */
    boolean isForgotten(long writer) {
        return isGoneFor(writer, forgottenMillis());
    }

    /** Whether a cell is older than twice the time for which writers are waited for, and no member is away. */
    boolean isOld(Entry cell) {
        return away == 0 && nowMillis - cell.writtenMillis() >= SETTLED * forgottenMillis();
    }

    long nowMillis() {
        return nowMillis;
    }

    /** How long a write takes at most to be everywhere, where nothing is cut off. */
    long spreadMillis() {
        return spreadMillis;
    }

    /** What has not changed for so long is everywhere. */
    long settledMillis() {
        return Math.max(SETTLED_MILLIS, SETTLED * spreadMillis);
    }

    /** Whoever is away for so long is not waited for. */
    long forgottenMillis() {
        return Math.max(FORGOTTEN_MILLIS, SETTLED * settledMillis());
    }
}
