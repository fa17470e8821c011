package io.fluxgossip.protocol.receipt;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.context.Inquiry;
import io.fluxgossip.protocol.context.WaitStatus;
import io.fluxgossip.protocol.membership.Roster;
import io.fluxgossip.protocol.store.Replica;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Waits until this node holds what every connected member held after a topic was opened here. Without other members a
 * topic is ready only if this node is the first of its cluster. The status is {@code REFUSED} once members have held
 * more than the limits of this node allow, and the note names those limits.
 */
final class Readiness implements Wait.Machine {

    /** Time to wait for members that only peers know, and for unconnected members of a large cluster. */
    private static final long DISCOVERY_MILLIS = 1_000;

    /** Time to wait for members that are alive and not connected, since their connection may have broken. */
    private static final long RECONNECT_MILLIS = 10_000;

    /** Time to wait for a present member whose connection has broken before this node had all of its writes. */
    private static final long INTERRUPTED_MILLIS = 30_000;

    private final Wait wait;
    private final Roster roster;
    private final Replica replica;
    private final CatchUp catchUp;

    /** The members that hold more than fits here. They are stored, since a retry makes the replica forget refusals. */
    private final Set<NodeId> tooLarge = new HashSet<>();

    private List<String> exceededLimits = List.of();
    private long askMillis;
    private long joinedMillis = Agenda.NEVER;

    Readiness(Wait wait, TopicWaits topic, long askAfterMillis) {
        this.wait = wait;
        roster = wait.parts.roster;
        replica = topic.open.replica();
        catchUp = new CatchUp(wait, topic, Inquiry.WE_HOLD_MEMBERS);
        askMillis = wait.now() + askAfterMillis;
    }

    @Override
    public void hurry() {
        askMillis = 0;
        wait.wake.run();
    }

    @Override
    public WaitStatus advance() {
        if (!roster.hasJoined()) {
            return WaitStatus.JOINING;
        }
        joinedMillis = Math.min(joinedMillis, wait.now());
        List<NodeId> connected = CatchUp.connectedMembers(wait.parts);
        boolean hasCaughtUp = catchUp.advance(connected, wait.isDue(askMillis));
        if (replica.hasRefusedWrites() || tooLarge.stream().anyMatch(catchUp::isDone)) {
            tooLarge.clear();
        }
        if (tooLarge.addAll(catchUp.tooLarge())) {
            exceededLimits = List.of(replica.capacity().describeExceededLimits());
        }
        // A member that has failed may only be cut off.
        boolean fits = tooLarge.stream()
                .noneMatch(id -> roster.hasFailed(id) || roster.present().contains(id));
        boolean holdsAllConnected = hasCaughtUp && !connected.isEmpty();
        if (fits && (roster.present().isEmpty() ? roster.isFirst() : holdsAllConnected && hasWaitedForOthers())) {
            return WaitStatus.MET;
        }
        return exceededLimits.isEmpty() ? WaitStatus.ASKING : WaitStatus.REFUSED;
    }

    /** Whether the time is over for members that are not connected, or whose transfer was interrupted. */
    private boolean hasWaitedForOthers() {
        return wait.isDue(joinedMillis + millisForUnconnected())
                && catchUp.lastSeenBehindMillis().stream().allMatch(seen -> wait.isDue(seen + INTERRUPTED_MILLIS));
    }

    /** Returns how long to wait for members that are not connected or not known; 0 if there are none. */
    private long millisForUnconnected() {
        if (roster.present().all().stream().filter(roster::isAlive).allMatch(catchUp::isDone)) {
            return roster.unknownCount() == 0 ? 0 : DISCOVERY_MILLIS;
        }
        return roster.present().size() > wait.parts.context.config().maxLinks() ? DISCOVERY_MILLIS : RECONNECT_MILLIS;
    }

    @Override
    public List<String> notes(WaitStatus status) {
        return exceededLimits;
    }

    @Override
    public boolean followsConnections() {
        return true;
    }

    @Override
    public void close() {
        catchUp.close();
    }
}
