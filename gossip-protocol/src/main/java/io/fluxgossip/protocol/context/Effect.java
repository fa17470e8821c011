package io.fluxgossip.protocol.context;

import io.fluxgossip.model.Mode;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Receipt;
import io.fluxgossip.protocol.message.MemberState;
import io.fluxgossip.protocol.message.Message;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An action that the core requests, such as sending a message. The caller of the core performs effects in their order.
 */
public sealed interface Effect {

    /** An effect that only informs the node of something: a member has changed, a write is confirmed. */
    sealed interface Report extends Effect {}

    /**
     * Opens a connection to a member, unless there is one by then. The result is reported to {@code GossipCore.linkUp}
     * or {@code GossipCore.unreachable}.
     *
     * @param address the address that the member has advertised; empty if it is not known
     */
    record Connect(NodeId peer, String address) implements Effect {}

    /** Opens a connection that replaces a silent one. A failure is not reported, since the old one may still work. */
    record Renew(NodeId peer, String address) implements Effect {}

    /** Closes a connection after its messages have been written. The core has removed it already. */
    record Disconnect(NodeId peer) implements Effect {}

    /** Sends a message that gets no answer. The next one follows after {@code GossipCore.ready}. */
    record Send(NodeId peer, Message.Notice message) implements Effect {}

    /**
     * Starts an exchange. Its answer is passed to {@code GossipCore.receive}; a failure or timeout is reported to
     * {@code GossipCore.unanswered}.
     *
     * @param timeoutMillis how long to wait for the answer
     */
    record Ask(NodeId peer, Message.Exchange message, long timeoutMillis) implements Effect {}

    /**
     * Requests a stream, and passes its pieces to {@code GossipCore.receive} in order, as long as {@code
     * GossipCore.wants} is true. A failure or timeout is reported to {@code GossipCore.streamBroken}.
     */
    record Stream(NodeId peer, Message.Request message) implements Effect {}

    /** Calls {@code GossipCore.fired} after a delay. A timer that fires once too often does no harm. */
    record Arm(Timer timer, long delayMillis) implements Effect {}

    /** Notifies subscribers that keys of a topic have changed. The replica contains the changes already. */
    record Changed(String topic, List<Update> updates) implements Effect {}

    /**
     * The state of a member has changed.
     *
     * @param now the new state
     * @param before the previous state; null if the member was not known
     */
    record MemberChanged(MemberState now, @Nullable MemberState before) implements Report {}

    /**
     * The number of members that hold the same state of a watched topic has changed.
     *
     * @param members the number of members, including this node
     * @param holding the number of those that are known to have held exactly this node's current state
     * @param sinceMillis the time at which this node reached that state
     */
    record Agreed(String topic, int members, int holding, long sinceMillis) implements Report {}

    /** A member that has failed or left long ago is not remembered any more. */
    record Forgotten(NodeId member) implements Report {}

    /** The mode of a topic has changed. */
    record Switched(String topic, Mode mode) implements Report {}

    /** The time for which this node collects its own writes to a topic before it pushes them has changed. */
    record WindowChanged(String topic, long windowMillis) implements Report {}

    /**
     * The topology of a topic has no path from this node to some members, so they get its writes by exchanges only.
     *
     * @param members the number of such members; 0 when all are reached again
     * @param example the name of one of them; empty if there is none
     */
    record Unreached(String topic, int members, String example) implements Report {}

    /** This node has a zone, but the writes to a topic have not travelled by zone for a minute. */
    record ZonesUnused(String topic, String reason) implements Report {}

    /**
     * A call of {@code GossipCore.await} has an outcome, or is late.
     *
     * @param receipts the latest receipt of each member that counts
     * @param notes details of the status, as texts for people
     * @param lastCopies at the end of a handover, the topics that no other member has open
     */
    record Progress(
            long call,
            WaitStatus status,
            boolean isLate,
            Map<NodeId, Receipt> receipts,
            List<String> notes,
            List<String> lastCopies)
            implements Report {}

    /** This node has refused a message of a peer, or a part of it. The reason is a text for the log. */
    record Refused(String reason) implements Report {}
}
