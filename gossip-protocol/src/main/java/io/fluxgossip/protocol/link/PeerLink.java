package io.fluxgossip.protocol.link;

import io.fluxgossip.model.NodeId;
import java.util.OptionalLong;
import java.util.function.Function;

/**
 * The core's state for one connection to a peer, from the moment it is wanted until it closes: its phase, the pushes
 * that wait for it, and the {@link Conversation} of requests and answers. A later connection to the same peer gets a
 * new instance. The {@link ConnectionPool} creates it and changes its phase.
 */
public final class PeerLink {

    /** Time between two answers that contain the clock of this node. */
    private static final long CLOCK_INTERVAL_MILLIS = 60_000;

    /** A push that was sent within this time before a connection closed may not have arrived. */
    private static final long UNCONFIRMED_MILLIS = 5_000;

    /** Time between two attempts to replace a silent connection. */
    private static final long RENEWAL_MILLIS = 5_000;

    /** Time for which a sign of life suggests that the peer is still receiving a long message. */
    private static final long RECEIVING_MILLIS = 500;

    /** The progress of opening the connection. Messages are kept for it in all phases, and sent in {@link #UP}. */
    enum Phase {
        /** Just created. */
        NEW,
        /** The peer is expected to open it. This node does so after a short time, or when it has something to send. */
        EXPECTED,
        /** Waiting until fewer than {@code maxLinks} temporary connections are open. */
        WAITING,
        DIALLING,
        UP,
        /** The last attempt failed; the next one waits for the reconnect timer. */
        RESTING
    }

    private final NodeId peer;
    private final long number;
    private final PushQueue pushes = new PushQueue();
    private final Conversation conversation;

    private Phase phase = Phase.NEW;
    private boolean isOutgoing;
    private boolean isInitialSyncBegun;
    private boolean isSilent;
    private int largestEntry = Integer.MAX_VALUE;
    private long openedMillis;
    private long usedMillis;
    private long receivedMillis;
    private long renewedMillis;
    private long signOfLifeMillis;
    private long clockSentMillis;
    private OptionalLong firstDialExpectedMillis = OptionalLong.empty();

    PeerLink(NodeId peer, long number, Function<PeerLink, Conversation> conversations) {
        this.peer = peer;
        this.number = number;
        this.conversation = conversations.apply(this);
    }

    /** Records that the peer is a new node, which is about to dial this one for the first time. */
    void expectFirstDial(long nowMillis) {
        firstDialExpectedMillis = OptionalLong.of(nowMillis);
    }

    /** Returns when {@link #expectFirstDial} was called; empty if it was not. */
    OptionalLong firstDialExpectedMillis() {
        return firstDialExpectedMillis;
    }

    public NodeId peer() {
        return peer;
    }

    /** Returns a number that is unique within this node, by which timers of earlier connections are recognized. */
    public long number() {
        return number;
    }

    public PushQueue pushes() {
        return pushes;
    }

    public Conversation conversation() {
        return conversation;
    }

    Phase phase() {
        return phase;
    }

    void setPhase(Phase phase) {
        this.phase = phase;
    }

    public boolean isUp() {
        return phase == Phase.UP;
    }

    /** Returns the size of the largest entry that the peer accepts, in bytes on the wire. */
    public int largestEntry() {
        return largestEntry;
    }

    void setLargestEntry(int bytes) {
        largestEntry = bytes;
    }

    /** Returns whether this node has opened the connection, or is opening it. */
    boolean isOutgoing() {
        return isOutgoing;
    }

    void setOutgoing(boolean isOutgoing) {
        this.isOutgoing = isOutgoing;
    }

    /** Returns whether the first comparison of all topics has begun, or has turned out to be unnecessary. */
    boolean isInitialSyncBegun() {
        return isInitialSyncBegun;
    }

    void beginInitialSync() {
        isInitialSyncBegun = true;
    }

    public long openedMillis() {
        return openedMillis;
    }

    void onOpened(long nowMillis) {
        openedMillis = nowMillis;
        onReceived(nowMillis);
        usedMillis = nowMillis;
    }

    /** Returns the time at which a message was last sent or received. */
    long usedMillis() {
        return usedMillis;
    }

    /** Records a message, and returns whether it is the first one in this millisecond. */
    boolean onUsed(long nowMillis) {
        boolean isLater = usedMillis < nowMillis;
        usedMillis = nowMillis;
        return isLater;
    }

    /** Records that a message, or a part of one, has arrived. */
    public void onReceived(long nowMillis) {
        receivedMillis = nowMillis;
        isSilent = false;
    }

    /** Records that a request has had no answer. */
    void onUnanswered(long sentMillis) {
        isSilent = receivedMillis <= sentMillis;
    }

    /** Returns whether nothing has arrived since a request that has had no answer. */
    boolean isSilent() {
        return isSilent;
    }

    /** Records a message that only says that the peer is up, as it sends them while it receives a long message. */
    public void onSignOfLife(long nowMillis) {
        signOfLifeMillis = nowMillis;
    }

    public boolean isPeerReceiving(long nowMillis) {
        return nowMillis - signOfLifeMillis < RECEIVING_MILLIS;
    }

    /** Returns whether the connection is silent and no replacement has just been dialled, and records one if so. */
    boolean tryRenew(long nowMillis) {
        boolean isDue = isSilent && nowMillis - renewedMillis >= RENEWAL_MILLIS;
        if (isDue) {
            renewedMillis = nowMillis;
        }
        return isDue;
    }

    /**
     * Returns whether an answer that is sent now contains the clock of this node, and records it if so. The first
     * answer does, the first after the clock was set, and otherwise one in a minute.
     */
    public boolean takeClockDue(long nowMillis, long clockSetMillis) {
        boolean isDue = clockSentMillis <= clockSetMillis || nowMillis - clockSentMillis >= CLOCK_INTERVAL_MILLIS;
        if (isDue) {
            clockSentMillis = nowMillis;
        }
        return isDue;
    }

    /** Drops the pushes and requests for a topic that was closed. */
    void forget(String topic) {
        pushes.forget(topic);
        conversation.forget(topic);
    }

    /** Returns whether no message is being sent, waiting to be sent, or awaiting an answer. */
    boolean isQuiet() {
        return pushes.isReady() && pushes.isEmpty() && conversation.isQuiet();
    }

    /** Returns whether messages may have been lost because the connection closed at this time. */
    boolean mayHaveLostMessages(long closedMillis) {
        return !isQuiet() || closedMillis - pushes.pushedMillis() < UNCONFIRMED_MILLIS;
    }
}
