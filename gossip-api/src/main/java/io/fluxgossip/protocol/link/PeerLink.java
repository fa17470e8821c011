package io.fluxgossip.protocol.link;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.context.Timer;
import io.fluxgossip.protocol.message.Message;
import java.util.function.ToLongBiFunction;
import org.jspecify.annotations.Nullable;

/** The state that the core keeps for one connected or connecting peer. */
public final class PeerLink {

    /** Time between two answers that contain the clock of this node. */
    private static final long CLOCK_PAUSE_MILLIS = 60_000;

    /** A push that was sent within this time before a connection closed may not have arrived. */
    private static final long UNCONFIRMED_MILLIS = 5_000;

    private final NodeId peer;
    private final long number;

    private final PushQueue pushes = new PushQueue();
    private final ExchangeState exchange = new ExchangeState();
    private final ToLongBiFunction<String, NodeId> held;

    /** Made when it is first asked for. */
    private @Nullable RepairState repairs;

    private Phase phase = Phase.NEW;
    private boolean ours;
    private boolean syncBegun;
    private long usedMillis;
    private int largestEntry = Integer.MAX_VALUE;
    private long openedMillis;
    private boolean retryArmed;
    private long clockToldMillis;

    /** The state of a connection between being wanted and being up. */
    enum Phase {
        /** Nothing was decided yet. */
        NEW,
        /** The peer is to open it, unless there is something to send before. */
        EXPECTED,
        /** To be opened when there is room for it. */
        WAITING,
        /** Being opened. */
        DIALLING,
        UP,
        /** It was not reached a moment ago. */
        RESTING
    }

    /**
     * A connection that is not up yet.
     *
     * @param number of this connection among all that this node had
     * @param held how far a history is held here, by topic and origin
     * @param states what is known from earlier connections of how the peer's state differs; null if nothing is
     */
    PeerLink(NodeId peer, long number, ToLongBiFunction<String, NodeId> held, @Nullable StateChecks states) {
        this.peer = peer;
        this.number = number;
        this.held = held;
        this.repairs = states == null ? null : new RepairState(states, new Gaps(held));
    }

    public NodeId peer() {
        return peer;
    }

    /** A timer that was armed for an older connection to the same peer does not count. */
    public long number() {
        return number;
    }

    public PushQueue pushes() {
        return pushes;
    }

    public ExchangeState exchange() {
        return exchange;
    }

    /** Whether there ever was more to do with this peer than pushes and rounds: if not, all that follows is empty. */
    public boolean hasRepairs() {
        return repairs != null;
    }

    private RepairState repairs() {
        if (repairs == null) {
            repairs = new RepairState(new StateChecks(), new Gaps(held));
        }
        return repairs;
    }

    public InitialSyncState sync() {
        return repairs().sync();
    }

    public IncomingStreams incomingStreams() {
        return repairs().incomingStreams();
    }

    public DigestMemory digests() {
        return repairs().digests();
    }

    public StateChecks states() {
        return repairs().states();
    }

    public Gaps gaps() {
        return repairs().gaps();
    }

    Phase phase() {
        return phase;
    }

    void enter(Phase next) {
        phase = next;
    }

    /** The largest entry that the peer takes, in bytes on the wire. */
    public int largestEntry() {
        return largestEntry;
    }

    void setLargestEntry(int bytes) {
        largestEntry = bytes;
    }

    /** Whether the connection is up; until then everything is kept for it. */
    public boolean isUp() {
        return phase == Phase.UP;
    }

    /** Whether this node opened the connection, or is about to. */
    boolean isOurs() {
        return ours;
    }

    void setOurs(boolean byUs) {
        ours = byUs;
    }

    /** Whether this node has begun to ask what the peer has. */
    boolean hasBegunSync() {
        return syncBegun;
    }

    void beginSync() {
        syncBegun = true;
    }

    /** When the connection came up. */
    public long openedMillis() {
        return openedMillis;
    }

    void noteOpened(long nowMillis) {
        openedMillis = nowMillis;
        usedMillis = nowMillis;
    }

    /** When something was last sent or received. */
    long usedMillis() {
        return usedMillis;
    }

    /** Returns whether the last time was an earlier one. */
    boolean noteUsed(long nowMillis) {
        boolean isLater = usedMillis < nowMillis;
        usedMillis = nowMillis;
        return isLater;
    }

    /**
     * Whether the next answer contains the clock of this node: the first does, and then one in a minute.
     *
     * @param lastSetMillis when the clock was last set; what the peer was told until then is wrong
     */
    public boolean tellsClockAt(long nowMillis, long lastSetMillis) {
        boolean tells = clockToldMillis <= lastSetMillis || nowMillis - clockToldMillis >= CLOCK_PAUSE_MILLIS;
        clockToldMillis = tells ? nowMillis : clockToldMillis;
        return tells;
    }

    /** Whether more of what was asked for is of use. */
    public boolean isWanted(Message.Request request) {
        return request instanceof Message.StateSketchRequest sketch
                ? states().isWanted(sketch)
                : incomingStreams().isWanted(request);
    }

    /** Returns whether a {@link Timer.Retry} is to be armed: none is under way. */
    public boolean armRetry() {
        boolean arms = !retryArmed;
        retryArmed = true;
        return arms;
    }

    public void noteRetryFired() {
        retryArmed = false;
    }

    /** Nothing is sent or asked about a topic any more; a sketch of it that comes in is to be ended before. */
    void forget(String topic) {
        pushes.forget(topic);
        exchange.forget(topic);
        if (repairs != null) {
            repairs.forget(topic);
        }
    }

    /** Whether the peer owes nothing, and is owed nothing. */
    boolean isQuiet() {
        return pushes.isReady() && pushes.isEmpty() && exchange.isQuiet() && (repairs == null || repairs.isQuiet());
    }

    /**
     * Whether something was still to be sent when the connection ended, or was pushed so late that the peer may have
     * closed it before.
     */
    boolean mayHaveLost(long endMillis) {
        return !isQuiet() || endMillis - pushes.pushedMillis() < UNCONFIRMED_MILLIS;
    }
}
