package io.fluxgossip.protocol.topic;

import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.Counter;
import io.fluxgossip.protocol.context.TaskScheduler;
import io.fluxgossip.protocol.store.Replica;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;

/**
 * Decides how long one topic remembers its deletes. The replica stores the tombstones; this class moves each
 * through three stages:
 *
 * <ol>
 *   <li><i>Keyed</i>: it has its key, for 30 s or half of {@code tombstoneTtl}, whichever is shorter. Nodes that
 *       receive it in this time learn which key was deleted. That time begins again for the
 *       {@linkplain Replica#needsKey delete by a cleanup}, which would otherwise look like a removal.
 *   <li><i>Dormant</i>: only its timestamp and a hash of the key are left. It still wins against older values.
 *   <li><i>Purged</i>: it is removed when it is older than {@code tombstoneTtl}. The <i>GC watermark</i> is the
 *       timestamp up to which deletes may have been purged.
 * </ol>
 *
 * <p>A purged delete is not passed on, and its push may wait for a window or miss a member. So a tombstone stays for at
 * least 16 intervals of the mode, whatever {@code tombstoneTtl} is.
 *
 * <p>If there are too many for {@code maxTombstones}, or their keys take too much room, the oldest move on earlier.
 * Purging does not wait for other members: the replica recognizes a deleted value by its absence.
 */
public final class Tombstones {

    /** Time from a change until the next check, so that one check serves many changes. */
    private static final long CHECK_MILLIS = 1_000;

    /** Number of tombstones that are processed at once. The rest follows a moment later, after other work. */
    private static final int MAX_PER_BATCH = 256;

    /** Longest time for which a tombstone keeps its key. */
    private static final long MAX_KEY_RETENTION_MILLIS = 30_000;

    /** At most {@code maxTombstones} divided by this number keep their keys. */
    private static final int KEYED_DIVISOR = 4;

    /** The purge cutoff advances in this many steps per {@code tombstoneTtl}, so all nodes purge nearly the same. */
    private static final int STEPS_PER_TTL = 16;

    /** When {@code maxTombstones} is exceeded, about that limit divided by this number are purged, up to one batch. */
    private static final int PURGE_DIVISOR = 8;

    /** Number of intervals in which exchanges alone carry a delete to all members. */
    private static final int SPREADING_INTERVALS = 16;

    private final CoreContext context;
    private final TopicConfig config;
    private final Replica replica;

    /** The tombstones that still have their keys, in the order of their arrival. */
    private final Deque<KeyedTombstone> keyedTombstones = new ArrayDeque<>();

    /** No keyed tombstone was written before this time. They are all read only when the cutoff has passed it. */
    private long oldestKeyedMillis = Long.MAX_VALUE;

    /** The size of the keys in {@link #keyedTombstones}. */
    private long keyedBytes;

    private final TaskScheduler.Task check;

    /** The wall-clock time at which the oldest tombstone is purged, as of the last check. */
    private long nextPurgeWallMillis = TaskScheduler.NEVER;

    /** The age at which tombstones are purged. After a switch it may still be that of a slower mode. */
    private long ttlMillis;

    private Mode mode;

    /** Shortens {@link #ttlMillis} when the deletes from before a switch have spread. */
    private final TaskScheduler.Task endOfSwitch;

    /** A tombstone with its key, and the time of its arrival on this node. */
    private record KeyedTombstone(Entry entry, long sinceMillis) {}

    Tombstones(CoreContext context, TopicConfig config, Replica replica) {
        this.context = context;
        this.config = config;
        this.replica = replica;
        this.check = context.garbageCollection().task(this::collectGarbage);
        this.endOfSwitch = context.garbageCollection().task(this::adoptTtlOfMode);
        this.mode = config.mode();
        this.ttlMillis = ttlOfModeMillis();
    }

    /** A slower mode prolongs the retention at once. A faster one first gets the time to spread the earlier deletes. */
    void onModeSwitched(Mode next) {
        mode = next;
        endOfSwitch.cancel();
        if (ttlOfModeMillis() >= ttlMillis) {
            ttlMillis = ttlOfModeMillis();
        } else {
            endOfSwitch.runIn(Math.max(ttlOfModeMillis(), spreadingMillis()));
        }
    }

    private void adoptTtlOfMode() {
        ttlMillis = ttlOfModeMillis();
        collectGarbage();
    }

    private long ttlOfModeMillis() {
        return Math.max(config.tombstoneTtl().toMillis(), spreadingMillis());
    }

    private long spreadingMillis() {
        return SPREADING_INTERVALS * mode.interval().toMillis();
    }

    /** Tracks a new tombstone, of a delete or of an expired value. Purges it at once if it is already too old. */
    void add(Entry entry) {
        KeyedTombstone tombstone = new KeyedTombstone(entry, context.nowMillis());
        keyedBytes += entry.payloadBytes();
        if (entry.writtenMillis() < purgeCutoffMillis()) {
            dropKey(tombstone);
            purgeUpTo(entry.timestamp());

        } else {
            oldestKeyedMillis =
                    Math.min(keyedTombstones.isEmpty() ? Long.MAX_VALUE : oldestKeyedMillis, entry.writtenMillis());
            keyedTombstones.addLast(tombstone);
        }
        enforceLimitsAndSchedule();
    }

    /**
     * Returns the wall-clock time before which deletes are purged: {@link #ttlMillis} ago, rounded down to a step.
     */
    private long purgeCutoffMillis() {
        long exactMillis = context.wallMillis() - ttlMillis;
        return Math.max(0, exactMillis - Math.floorMod(exactMillis, stepMillis()));
    }

    /** Enforces the limits on the number of tombstones, and schedules the next check if any are left. */
    void enforceLimitsAndSchedule() {
        enforceLimits();

        if (!keyedTombstones.isEmpty() || replica.dormantCount() > 0) {
            check.runAt(context.nowMillis() + Math.min(stepMillis(), CHECK_MILLIS));
        }
    }

    private void enforceLimits() {
        while (keyedTombstones.size() > 1 && hasTooManyKeys()) {
            dropKey(keyedTombstones.removeFirst());
        }
        if (replica.dormantCount() > config.limits().maxTombstones()) {
            int count = 1 + config.limits().maxTombstones() / PURGE_DIVISOR;
            purgeUpTo(timestampCoveringOldestDormant(Math.min(MAX_PER_BATCH, count)));
        }
    }

    private boolean hasTooManyKeys() {
        return keyedTombstones.size() > config.limits().maxTombstones() / KEYED_DIVISOR
                || keyedBytes > replica.capacity().bytesForKeysOfDeletes();
    }

    private long stepMillis() {
        return Math.max(1, ttlMillis / STEPS_PER_TTL);
    }

    /** Runs the check: makes the due tombstones dormant, and purges the old ones, one batch of each. */
    public void collectGarbage() {
        check.cancel();
        long cutoffMillis = purgeCutoffMillis();
        int dropped = dropKeys(cutoffMillis);
        long cutoffTimestamp = cutoffMillis << Version.COUNTER_BITS;
        boolean mayExceedBatch =
                replica.dormantCount() > MAX_PER_BATCH && timestampCoveringOldestDormant(1) <= cutoffTimestamp;
        long batchEndTimestamp = mayExceedBatch
                ? Math.min(cutoffTimestamp, timestampCoveringOldestDormant(MAX_PER_BATCH))
                : cutoffTimestamp;
        purgeUpTo(batchEndTimestamp);
        enforceLimits();

        if (dropped == MAX_PER_BATCH || batchEndTimestamp < cutoffTimestamp) {
            check.runIn(1);
        } else {
            scheduleNextDue();
        }
    }

    private void scheduleNextDue() {
        long oldestMillis = keyedTombstones.isEmpty() ? TaskScheduler.NEVER : oldestKeyedMillis + 1;
        if (replica.dormantCount() > 0) {
            oldestMillis =
                    Math.min(oldestMillis, ((timestampCoveringOldestDormant(1) - 1) >> Version.COUNTER_BITS) + 1);
        }
        nextPurgeWallMillis =
                oldestMillis == TaskScheduler.NEVER ? TaskScheduler.NEVER : whenCutoffReaches(oldestMillis);
        onClockChecked();
        if (!keyedTombstones.isEmpty()) {
            scheduleIn(keyedTombstones.getFirst().sinceMillis() + keyRetentionMillis() - context.nowMillis());
        }
    }

    /** Returns the wall-clock time from which {@link #purgeCutoffMillis} is at least this time. */
    private long whenCutoffReaches(long millis) {
        long nextStepMillis = millis + Math.floorMod(-millis, stepMillis());
        return nextStepMillis + Math.min(ttlMillis, Long.MAX_VALUE / 2);
    }

    /** Brings the next purge forward if the wall clock has been set ahead. */
    void onClockChecked() {
        if (nextPurgeWallMillis != TaskScheduler.NEVER) {
            scheduleIn(nextPurgeWallMillis - context.wallMillis());
        }
    }

    private void scheduleIn(long millis) {
        check.runAt(context.nowMillis() + Math.max(millis, Math.min(stepMillis(), CHECK_MILLIS)));
    }

    void close() {
        endOfSwitch.cancel();
        check.cancel();
    }

    private long keyRetentionMillis() {
        return Math.min(MAX_KEY_RETENTION_MILLIS, config.tombstoneTtl().toMillis() / 2);
    }

    /** Makes up to one batch of due tombstones dormant, or lets them wait again, and returns their number. */
    private int dropKeys(long cutoffMillis) {
        long retentionMillis = keyRetentionMillis();
        boolean mayBeDueForPurge = oldestKeyedMillis < cutoffMillis;
        List<KeyedTombstone> waitingAgain = new ArrayList<>();
        int dropped = 0;
        Iterator<KeyedTombstone> iterator = keyedTombstones.iterator();
        while (iterator.hasNext() && dropped < MAX_PER_BATCH) {
            KeyedTombstone tombstone = iterator.next();
            boolean hasRetentionEnded = context.nowMillis() - tombstone.sinceMillis() >= retentionMillis;
            boolean isDueForPurge = tombstone.entry().writtenMillis() < cutoffMillis;
            if (hasRetentionEnded || isDueForPurge) {
                iterator.remove();
                dropped++;
                if (!isDueForPurge && replica.needsKey(tombstone.entry())) {
                    waitingAgain.add(new KeyedTombstone(tombstone.entry(), context.nowMillis()));
                } else {
                    dropKey(tombstone);
                }
            } else if (!mayBeDueForPurge) {
                break;
            }
        }
        keyedTombstones.addAll(waitingAgain);
        if (mayBeDueForPurge && dropped < MAX_PER_BATCH) {
            oldestKeyedMillis = keyedTombstones.stream()
                    .mapToLong(tombstone -> tombstone.entry().writtenMillis())
                    .min()
                    .orElse(Long.MAX_VALUE);
        }
        return dropped;
    }

    /** Makes a tombstone dormant, unless it has been superseded. */
    private void dropKey(KeyedTombstone tombstone) {
        keyedBytes -= tombstone.entry().payloadBytes();
        if (replica.holds(tombstone.entry())) {
            replica.makeDormant(tombstone.entry());
        }
    }

    private void purgeUpTo(long timestamp) {
        context.count(Counter.TOMBSTONES_PURGED, replica.purgeUpTo(timestamp));
    }

    /** Returns the highest timestamp among the {@code count} oldest dormant tombstones; 0 if there are none. */
    private long timestampCoveringOldestDormant(int count) {
        return replica.histories().values().stream()
                .flatMapToLong(history -> history.dormantTombstones().firstTimestamps(count))
                .sorted()
                .limit(count)
                .max()
                .orElse(0);
    }
}
