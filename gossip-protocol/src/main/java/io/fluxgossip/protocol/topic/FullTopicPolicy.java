package io.fluxgossip.protocol.topic;

import io.fluxgossip.model.WriteRefusedException;
import io.fluxgossip.protocol.context.Alarm;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.PendingWrite;
import io.fluxgossip.protocol.context.Timer;
import io.fluxgossip.protocol.context.Update;
import io.fluxgossip.protocol.membership.Peers;
import io.fluxgossip.protocol.message.Occupancy;
import io.fluxgossip.protocol.message.Segment;
import io.fluxgossip.protocol.store.Capacity;
import io.fluxgossip.protocol.store.Replica;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Acts when a topic is full: drops hidden values for writes that need their room, and lets peers send
 * refused entries again. {@link Capacity} decides what fits.
 */
public final class FullTopicPolicy {

    /** Time between two checks whether there is room for refused entries. */
    private static final long ROOM_CHECK_MILLIS = 30_000;

    /** Refused entries are requested again at once if there is room for their number divided by this. */
    private static final int REFETCH_DIVISOR = 16;

    private final CoreContext context;

    private final Replica replica;
    private final Peers peers;
    private final Retention retention;
    private final Consumer<List<Update>> commit;
    private final Iterable<OpenTopic> allTopics;
    private final Alarm alarm;

    /** Number of consecutive checks that found too little room, and the time of the last one. */
    private int roomChecks;

    private long lastRoomCheckMillis;

    /** @param commit see {@link OpenTopic#commit} */
    FullTopicPolicy(
            CoreContext context,
            String topic,
            Replica replica,
            Peers peers,
            Retention retention,
            Consumer<List<Update>> commit,
            Iterable<OpenTopic> allTopics) {
        this.context = context;
        this.allTopics = allTopics;

        this.replica = replica;
        this.peers = peers;
        this.retention = retention;
        this.commit = commit;
        this.alarm = new Alarm(context, Timer.of(Timer.Kind.ROOM_CHECK, topic));
    }

    /**
     * Drops hidden values if the values in received segments need their room. Called before any of the segments is
     * merged.
     */
    public void makeRoomFor(List<Segment> received) {
        if (replica.hiddenCount() > 0) {
            makeRoom(received.stream()
                    .flatMap(segment -> segment.entries().stream())
                    .filter(entry -> !entry.isTombstone() && !(entry.isOwned() && !peers.isPresent(entry.origin())))
                    .filter(entry -> entry.supersedes(replica.get(entry.key())) || entry.isOwned())
                    .map(entry -> replica.capacity().needOf(entry.key(), entry.payloadBytes()))
                    .reduce(Capacity.Need.NONE, Capacity.Need::plus));
        }
    }

    /**
     * Checks a local write before it is applied, and drops hidden values if it needs their room.
     *
     * @throws WriteRefusedException if the write exceeds a limit
     * @throws io.fluxgossip.model.WriteConflictException if its condition does not hold
     */
    public void checkWrite(PendingWrite write) {
        try {
            replica.checkWrite(write);
        } catch (WriteRefusedException refused) {
            Capacity.Need need = replica.capacity().needOf(write.key(), write.payloadBytes());
            boolean lacksRoom = refused.limit() != WriteRefusedException.Limit.MAX_ENTRY_BYTES;
            if (!lacksRoom || !(makeRoom(need) || makeRoomInOtherTopics(need))) {
                boolean willExpire = retention.hasExpiringEntries();
                boolean waitingHelps = willExpire && replica.capacity().fitsAlone(write.payloadBytes());
                throw waitingHelps ? refused.untilValuesExpire() : refused;
            }
        }
    }

    /** Works like {@link #checkWrite} for the writes of a step together. */
    public void checkStep(List<PendingWrite> step) {
        try {
            replica.capacity().checkStep(step);
        } catch (WriteRefusedException refused) {
            Capacity.Need need = replica.capacity().needOf(step);
            if (refused.limit() == WriteRefusedException.Limit.MAX_ENTRY_BYTES
                    || !(makeRoom(need) || makeRoomInOtherTopics(need))) {
                throw refused;
            }
        }
    }

    /** Drops hidden values until there is this much room, and returns whether there is. */
    private boolean makeRoom(Capacity.Need need) {
        return dropHiddenUntil(() -> replica.capacity().fits(need));
    }

    private boolean makeRoomInOtherTopics(Capacity.Need need) {
        Capacity capacity = replica.capacity();
        if (capacity.limitOfLastRefusedWrite() == Capacity.Limit.HEAP_BUDGET) {
            allTopics.forEach(topic -> topic.fullTopicPolicy().dropHiddenUntil(() -> capacity.fits(need)));
        }
        return capacity.fits(need);
    }

    private boolean dropHiddenUntil(BooleanSupplier hasRoom) {
        List<Update> dropped = retention.dropHiddenUntil(hasRoom);
        if (!dropped.isEmpty()) {
            commit.accept(dropped);
        }
        return hasRoom.getAsBoolean();
    }

    void scheduleCheckIfRefused() {
        if (replica.capacity().hasRefusedForRoom()) {
            alarm.arm(ROOM_CHECK_MILLIS);
        }
    }

    /**
     * Lets peers send the refused entries again if there is room for a sixteenth of them. Peers then send all of them,
     * so with less room this happens only at the 1st, 2nd, 4th, 8th... check. Without any room it happens only if some
     * of them may have been deleted or have expired.
     *
     * @return whether there was room for a sixteenth
     */
    public boolean checkForRefused() {
        alarm.onFired();
        boolean followsLastCheck = context.nowMillis() - lastRoomCheckMillis <= 2 * ROOM_CHECK_MILLIS;
        roomChecks = followsLastCheck ? roomChecks + 1 : 1;
        lastRoomCheckMillis = context.nowMillis();
        Capacity capacity = replica.capacity();
        dropHiddenUntil(() -> capacity.hasRoomForRefused(capacity.refusedKeys()));
        boolean hasRoom = capacity.hasRoomForRefused(Math.max(1, capacity.refusedKeys() / REFETCH_DIVISOR));
        if (hasRoom) {
            roomChecks = 0;
            replica.capacity().forgetRefused();
        } else if (Integer.bitCount(roomChecks) == 1
                && (capacity.hasRoomForRefused(1) || replica.capacity().areRefusalsStale())) {
            replica.capacity().forgetRefused();
        }
        commit.accept(List.of()); // schedules the next check if room is still lacking
        return hasRoom;
    }

    /** Returns how much this node holds if it has refused writes; null otherwise. */
    public @Nullable Occupancy occupancyIfFull() {
        return replica.hasRefusedWrites() ? replica.capacity().occupancy() : null;
    }
}
