package io.fluxgossip.protocol.topic;

import io.fluxgossip.model.Digest;
import io.fluxgossip.model.Hashing;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.context.Alarm;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.Timer;
import io.fluxgossip.protocol.membership.Peers;
import io.fluxgossip.protocol.store.History;
import io.fluxgossip.protocol.store.Replica;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Has the owned values of one topic fetched when their owner returns, if they were dropped while it was absent. A
 * dropped value leaves a tombstone of the same version, so digests and checksums do not show that it is missing.
 * Instead its {@link History} is marked, and segments pass that mark on with the tombstones. A segment without the mark
 * removes it.
 */
public final class DroppedValues {

    /** Time between two attempts to fetch the values. It doubles after every fourth attempt, up to 32 s. */
    private static final long RETRY_MILLIS = 1_000;

    private final Replica replica;
    private final Peers peers;
    private final Alarm alarm;
    private int attempts;

    DroppedValues(CoreContext context, String topic, Replica replica, Peers peers) {
        this.replica = replica;
        this.peers = peers;
        this.alarm = new Alarm(context, Timer.of(Timer.Kind.RESTORE_OWNED, topic));
    }

    /** Returns the marked histories of present members. */
    private Stream<History> due() {
        return replica.histories().values().stream()
                .filter(history -> history.hasDroppedValues() && peers.isPresent(history.origin()));
    }

    /** Whether values of a present owner may be missing. */
    public boolean areDue() {
        return alarm.isArmed() && due().findAny().isPresent();
    }

    /** Returns a small hash of the owners whose values may be missing; 0 if there are none. */
    int hashOfDue() {
        return alarm.isArmed()
                ? due().mapToInt(history -> 1 + (char) Hashing.hash(history.origin()))
                        .sum()
                : 0;
    }

    /** Whether this write may be a value of a present owner that is held without the value. */
    public boolean mayLack(Version version) {
        return alarm.isArmed()
                && peers.isPresent(version.origin())
                && replica.heldWrites().mayHaveDropped(version);
    }

    /** Schedules the fetching if an owner with dropped values is present. */
    public void scheduleIfDue() {
        if (!replica.holdsEvents() && due().findAny().isPresent()) {
            alarm.arm(1);
        }
    }

    /**
     * Handles the timer: returns the digest with which to request the state of each owner that has returned. Returns
     * none while the topic is refusing entries. Owners may be out of reach, so every other attempt has one digest for
     * all of them, under the id of this node, which stands for any peer.
     */
    public Map<NodeId, Digest> dueRequests() {
        alarm.onFired();
        Map<NodeId, Digest> requests = new TreeMap<>();
        due().forEach(history -> {
            alarm.arm(RETRY_MILLIS << Math.min(5, attempts / 4));
            if (!replica.capacity().hasRefusedForRoom()) {
                NodeId source = (attempts % 2 == 0 ? history.origin() : replica.writer()).life();
                NavigableMap<NodeId, Long> known = new TreeMap<>(
                        requests.getOrDefault(source, replica.knownDigest()).watermarks());
                known.merge(history.origin(), history.droppedAfter(), Math::min);
                requests.put(source, new Digest(known));
            }
        });
        attempts = requests.isEmpty() ? 0 : attempts + 1;
        return requests;
    }
}
