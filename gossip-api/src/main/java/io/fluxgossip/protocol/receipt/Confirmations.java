package io.fluxgossip.protocol.receipt;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Rights;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.FollowUp;
import io.fluxgossip.protocol.context.Inquiry;
import io.fluxgossip.protocol.context.RttEstimator;
import io.fluxgossip.protocol.link.ConnectionPool;
import io.fluxgossip.protocol.link.Outbox;
import io.fluxgossip.protocol.membership.KnownNodes;
import io.fluxgossip.protocol.membership.Roster;
import io.fluxgossip.protocol.message.DigestRequest;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.topic.OpenTopic;
import io.fluxgossip.protocol.topic.Topics;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The core's entry point for all questions of who holds what. The node passes it a {@link Goal} for each call that
 * waits. A {@link Wait} pursues the goal with one of these machines, which get their answers from {@link Poll}s:
 *
 * <pre>
 * await       Arrival     ─┐
 * heldBy      WriteQuorum ─┼─ Tally ───┬─ ReceiptRequester: single writes ─┐
 * converged   StateQuorum ─┘           │                                   ├─ ReceiptRouter ─► ReceiptResponder
 * ready       Readiness   ─┬─ CatchUp ─┴─ StateInquiries: whole states ────┘                   or Collector
 * leave       Handover    ─┘
 * </pre>
 *
 * <p>Machines only run at the end of an input, so no part is called while it is in the middle of a change.
 */
public final class Confirmations {

    private final ReceiptParts parts;
    private final ReceiptResponder responder;

    private final Map<Long, Wait> waits = new LinkedHashMap<>();
    private final Map<String, Set<Wait>> waitsByTopic = new HashMap<>();

    /** The collections that this node serves for peers, by topic. */
    private final Map<String, Map<Inquiry, Collector>> collectors = new HashMap<>();

    // The revisions that the waits have seen
    private int memberRevision;
    private int linkRevision;

    public Confirmations(
            CoreContext context,
            Topics topics,
            Roster roster,
            KnownNodes nodes,
            ConnectionPool links,
            Outbox outbox,
            WriteTransfer transfer,
            RttEstimator roundTrips) {
        parts = new ReceiptParts(context, topics, roster, nodes, links, outbox, transfer, roundTrips);
        responder = new ReceiptResponder(context, topics, links, outbox);
    }

    public ReceiptRequester writes() {
        return parts.writes;
    }

    private Set<Wait> waitsFor(String topic) {
        return waitsByTopic.getOrDefault(topic, Set.of());
    }

    // Calls of the node

    public void begin(long call, Goal goal) {
        Wait wait = goal.begin(parts, call);
        waits.put(call, wait);
        waitsByTopic
                .computeIfAbsent(goal.topic(), topic -> new LinkedHashSet<>())
                .add(wait);
    }

    /** Lets the wait for the readiness of a topic ask the members at once. */
    public void hurry(String topic) {
        waitsFor(topic).forEach(wait -> wait.machine().hurry());
    }

    public void cancel(long call) {
        Wait wait = waits.remove(call);
        if (wait != null) {
            wait.close();
            waitsByTopic.computeIfPresent(wait.topic, (topic, all) -> all.remove(wait) && all.isEmpty() ? null : all);
        }
    }

    // Messages

    public void receive(NodeId peer, Message.ReceiptRequest request) {
        NodeId target = request.target();
        OpenTopic topic = parts.topics.find(request.topic());
        if (target != null) {
            parts.router.forwardRequest(peer, target, request);
            if (topic != null
                    && topic.observers().contains(peer)
                    && topic.recipients().contains(target)) {
                parts.transfer.compare(target, topic); // The observer cannot push its write there, and no member does.
            }
        } else if (request.collection() != 0 && topic != null && topic.mayRead(peer)) {
            collectors
                    .computeIfAbsent(topic.name(), name -> new EnumMap<>(Inquiry.class))
                    .computeIfAbsent(
                            StateProof.directionOfCollection(request),
                            direction -> new Collector(parts, parts.waitsOf(topic), direction))
                    .onRequest(peer, request);
        } else {
            responder.onRequest(peer, request);
        }
    }

    public void receive(NodeId peer, Message.ReceiptAnswer answer) {
        parts.router.onAnswer(peer, answer);
    }

    /** Passes on what the answer to an exchange of this node shows of the peer's topics. */
    public void onAnswerReceived(NodeId peer, long sentMillis, List<DigestRequest> requests, Message.Answer answer) {
        if (!waits.isEmpty()) {
            PeerState.byTopic(sentMillis, requests, answer).forEach((topic, state) -> onPeerState(peer, topic, state));
        }
    }

    /** Passes on the topics in which an exchange of the peer has shown equal states. Of others it shows nothing. */
    public void onAnswerSent(NodeId peer, List<DigestRequest> requests, Message.Answer answer) {
        if (!waits.isEmpty()) {
            Map<String, PeerState> equal = PeerState.byTopic(parts.context.nowMillis(), requests, answer);
            equal.forEach((topic, state) -> {
                if (state.digest() == null) {
                    onPeerState(peer, topic, state);
                }
            });
        }
    }

    private void onPeerState(NodeId peer, String name, PeerState state) {
        TopicWaits topic = parts.openTopics.get(name);
        if (topic != null && parts.roster.hasJoined()) {
            topic.listeners.forEach(listener -> listener.onPeerState(peer, state));
            parts.states.onPeerState(peer, name, state);
        }
    }

    // Other events

    public void onTopicOpened(String topic) {
        waitsFor(topic).forEach(wait -> wait.wake.run());
    }

    /** Ends the calls for a topic without a report. */
    public void onTopicClosed(String topic) {
        List.copyOf(waitsFor(topic)).forEach(wait -> cancel(wait.call));
        waitsFor(Rights.MODES).forEach(wait -> wait.wake.run());
        Optional.ofNullable(parts.openTopics.remove(topic)).ifPresent(TopicWaits::close);
        Optional.ofNullable(collectors.remove(topic))
                .ifPresent(all -> all.values().forEach(Collector::close));
        parts.states.removeAll(subject -> subject.topic().equals(topic));
    }

    /** Called when a member reports that it does not have a topic open, so it no longer holds what it has confirmed. */
    public void onTopicClosedAt(NodeId member, String topic) {
        parts.states.onTopicClosedAt(member, topic);
    }

    public void onDisconnected(NodeId peer) {
        responder.onDisconnected(peer);
        parts.writes.onDisconnected(peer);
    }

    /** Stops asking the members that have departed. */
    public void onMembersChanged() {
        parts.states.removeAll(subject -> !parts.roster.present().contains(subject.member()));
        waits.values().forEach(wait -> wait.wake.run());
    }

    public void onTimer(long forMillis) {
        parts.agenda.onTimer(forMillis);
    }

    /** Answers the requests of peers whose writes have arrived. Called at the end of an input. */
    public void checkPendingRequests() {
        responder.checkPendingRequests();
    }

    /** Runs the machines that the events of an input concern. Called at its end, after each input while any waits. */
    public void advance() {
        boolean haveMembersChanged = memberRevision != parts.roster.revision();
        if (haveMembersChanged || linkRevision != parts.links.revision()) {
            waits.values().stream()
                    .filter(wait -> haveMembersChanged || wait.machine().followsConnections())
                    .forEach(wait -> wait.wake.run());
        }
        memberRevision = parts.roster.revision();
        linkRevision = parts.links.revision();
        parts.agenda.run();
        if (!waits.isEmpty()) {
            parts.context.defer(FollowUp.CONFIRMATIONS);
        }
    }
}
