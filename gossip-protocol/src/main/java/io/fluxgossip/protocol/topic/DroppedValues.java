package io.fluxgossip.protocol.topic;

import io.fluxgossip.model.Digest;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.context.Alarm;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.Timer;
import io.fluxgossip.protocol.membership.Peers;
import io.fluxgossip.protocol.store.History;
import io.fluxgossip.protocol.store.Replica;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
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

    /** Whether values were due at the last check. Otherwise none are, and no history has to be read. */
    private boolean isFetching;

    /** A request for the state after a digest. */
    public sealed interface Request {
        Digest known();
    }

    /** Asks an owner for its own values. */
    public record FromOwner(NodeId owner, Digest known) implements Request {}

    /** Asks one connected peer for the values of all owners. */
    public record FromAnyPeer(Digest known) implements Request {}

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
        return isFetching && due().findAny().isPresent();
    }

    /** Returns the present owners whose values may be missing. */
    public List<NodeId> dueOwners() {
        return isFetching ? due().map(History::origin).toList() : List.of();
    }

    /** Whether this write may be a value of a present owner that is held without the value. */
    public boolean mayLack(Version version) {
        return isFetching
                && peers.isPresent(version.origin())
                && replica.heldWrites().mayHaveDropped(version);
    }

    /** Schedules the fetching if an owner with dropped values is present. */
    public void scheduleIfDue() {
        if (!replica.holdsEvents() && due().findAny().isPresent()) {
            isFetching = true;
            alarm.arm(1);
        }
    }

    /**
     * Handles the timer, and returns the requests to send; none while the topic is refusing entries. Owners may be out
     * of reach, so every other attempt goes to any peer.
     */
    public List<Request> beginAttempt() {
        alarm.onFired();
        List<History> due = due().toList();
        isFetching = !due.isEmpty();
        if (isFetching) {
            alarm.arm(RETRY_MILLIS << Math.min(5, attempts / 4));
        }
        if (!isFetching || replica.capacity().hasRefusedForRoom()) {
            attempts = 0;
            return List.of();
        }
        attempts++;
        if (attempts % 2 == 0) {
            return List.of(new FromAnyPeer(knownBefore(due)));
        }
        Map<NodeId, List<History>> byOwner = due.stream()
                .collect(Collectors.groupingBy(history -> history.origin().life(), TreeMap::new, Collectors.toList()));
        return byOwner.entrySet().stream()
                .<Request>map(owned -> new FromOwner(owned.getKey(), knownBefore(owned.getValue())))
                .toList();
    }

    /** Returns the digest with the watermarks of these histories lowered to before their dropped values. */
    private Digest knownBefore(List<History> histories) {
        NavigableMap<NodeId, Long> known = new TreeMap<>(replica.knownDigest().watermarks());
        histories.forEach(history -> known.merge(history.origin(), history.droppedAfter(), Math::min));
        return new Digest(known);
    }
}
