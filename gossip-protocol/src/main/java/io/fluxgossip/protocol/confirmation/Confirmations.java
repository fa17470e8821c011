package io.fluxgossip.protocol.confirmation;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Rights;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.context.FollowUp;
import io.fluxgossip.protocol.context.InquiryDirection;
import io.fluxgossip.protocol.context.RoundTrips;
import io.fluxgossip.protocol.context.SetMultimap;
import io.fluxgossip.protocol.context.TaskScheduler;
import io.fluxgossip.protocol.context.Timer;
import io.fluxgossip.protocol.context.WaitStatus;
import io.fluxgossip.protocol.link.ConnectionPool;
import io.fluxgossip.protocol.link.Outbox;
import io.fluxgossip.protocol.membership.QuorumMembers;
import io.fluxgossip.protocol.message.DigestRequest;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.TopicState;
import io.fluxgossip.protocol.topic.NotOpenReplies;
import io.fluxgossip.protocol.topic.OpenTopic;
import io.fluxgossip.protocol.topic.Topics;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * The core's entry point for all questions of who holds what. The node passes it a {@link Goal} for each call that
 * waits. A {@link Wait} pursues the goal with one of these machines, which get their answers from {@link Poll}s:
 *
 * <pre>
 * await     LocalWriteWait ─┐
 * heldBy    WriteQuorum    ─┼─ Tally ───┬─ ReceiptRequester: single writes ─┐
 * converged StateQuorum    ─┘           │                                   ├─ ReceiptRouter ─► ReceiptResponder
 * ready     Readiness      ─┬─ CatchUp ─┴─ StateInquiries: whole states ────┘                   or Collector
 * leave     Handover       ─┘
 * </pre>
 *
 * <p>A check of {@code staleAfter} is a {@link StateQuorum} whose poll is a {@link DigestPoll}.
 *
 * <p>Machines only run at the end of an input, so no part is called while it is in the middle of a change.
 */
public final class Confirmations {

    private final CoreContext context;
    private final Topics topics;
    private final QuorumMembers quorumMembers;
    private final ConnectionPool links;
    private final WriteTransfer transfer;
    private final TaskScheduler scheduler;
    private final ReceiptRouter router;
    private final ReceiptRequester writes;
    private final StateInquiries states;
    private final HolderSurvey survey;
    private final SwitchCatchUp switches;
    private final KnownCopies copies;
    private final WaitFactory factory;

    private final ReceiptResponder responder;

    private final Map<Long, Wait> waits = new LinkedHashMap<>();
    private final SetMultimap<String, Wait> waitsByTopic = new SetMultimap<>();

    /** The collections that this node serves for peers, by topic. */
    private final Map<String, Map<InquiryDirection, Collector>> collectors = new HashMap<>();

    /** Has an entry for each topic that awaits the writes of an owner. */
    private final Map<String, ReturningOwners> returningOwners = new LinkedHashMap<>();

    // The revisions that the waits have seen
    private int memberRevision;
    private int linkRevision;

    public Confirmations(
            CoreContext context,
            Topics topics,
            QuorumMembers quorumMembers,
            ConnectionPool links,
            Outbox outbox,
            WriteTransfer transfer,
            RoundTrips roundTrips,
            NotOpenReplies notOpenReplies,
            BiConsumer<NodeId, OpenTopic> onNotOpen) {
        this.context = context;
        this.topics = topics;
        this.quorumMembers = quorumMembers;
        this.links = links;
        this.transfer = transfer;
        scheduler = new TaskScheduler(context, Timer.Kind.CONFIRMATIONS, FollowUp.CONFIRMATIONS);
        router = new ReceiptRouter(context, quorumMembers, links, outbox, roundTrips);
        writes = new ReceiptRequester(context, links, outbox, scheduler, router);
        states = new StateInquiries(context, quorumMembers, links, transfer, scheduler, router);
        survey = new HolderSurvey(context, quorumMembers, links, transfer, scheduler, router, onNotOpen);
        switches = new SwitchCatchUp(context, topics, transfer);
        copies = new KnownCopies(context, quorumMembers);
        factory = new WaitFactory(
                context,
                topics,
                quorumMembers,
                links,
                transfer,
                scheduler,
                router,
                writes,
                states,
                survey,
                switches,
                roundTrips,
                copies);
        responder = new ReceiptResponder(context, topics, links, outbox, scheduler, notOpenReplies);
    }

    public ReceiptRequester writes() {
        return writes;
    }

    // Calls of the node

    public void begin(long call, Goal goal) {
        Wait wait = new Wait(context, scheduler, factory, call, goal);
        waits.put(call, wait);
        waitsByTopic.add(goal.topic(), wait);
    }

    /** Lets the wait for the readiness of a topic ask the members at once. */
    public void hurry(String topic) {
        waitsByTopic.get(topic).forEach(wait -> wait.machine().hurry());
    }

    /** Returns what the running handovers would report if their time ended now. */
    public List<Effect.Progress> unfinishedHandovers() {
        return waits.values().stream()
                .filter(wait -> wait.machine() instanceof Handover)
                .map(wait -> wait.progress(WaitStatus.ASKING, /* isLate= */ true))
                .toList();
    }

    public void cancel(long call) {
        Wait wait = waits.remove(call);
        if (wait != null) {
            wait.close();
            waitsByTopic.remove(wait.topic, wait);
        }
    }

    // Messages

    public void receive(NodeId peer, Message.ReceiptRequest request) {
        NodeId target = request.target();
        OpenTopic topic = topics.find(request.topic());
        if (target != null) {
            router.forwardRequest(peer, target, request);
            if (topic != null
                    && topic.holders().observers().contains(peer)
                    && topic.recipients().contains(target)) {
                transfer.compare(target, topic); // The observer cannot push its write there, and no member does.
            }
        } else if (request.collection() != 0 && topic != null && topic.mayRead(peer)) {
            collectors
                    .computeIfAbsent(topic.name(), name -> new EnumMap<>(InquiryDirection.class))
                    .computeIfAbsent(
                            request.isReversed()
                                    ? InquiryDirection.WE_HOLD_MEMBERS
                                    : InquiryDirection.MEMBER_HOLDS_OURS,
                            direction -> factory.collector(topic, direction))
                    .onRequest(peer, request);
        } else {
            responder.onRequest(peer, request);
        }
    }

    public void receive(NodeId peer, Message.ReceiptAnswer answer) {
        router.onAnswer(peer, answer);
    }

    /** Passes on what the answer to an exchange of this node shows of the peer's topics. */
    public void onAnswerReceived(NodeId peer, long sentMillis, List<DigestRequest> requests, Message.Answer answer) {
        if (!waits.isEmpty() || !returningOwners.isEmpty() || switches.needsAnswer(peer, requests)) {
            PeerState.byTopic(sentMillis, requests, answer, answer.topicState()).forEach((topic, state) -> {
                onPeerState(peer, topic, state);
                Optional.ofNullable(factory.findWaits(topic))
                        .ifPresent(waiting -> waiting.digestPolls.forEach(poll -> poll.onAnswer(peer, state)));
            });
        }
    }

    /** Passes on the topics in which an exchange of the peer has shown equal states. Of others it shows nothing. */
    public void onAnswerSent(NodeId peer, Message.Exchange exchange, Message.Answer answer) {
        copies.onAnswerSent(peer, exchange, answer);
        List<DigestRequest> requests = exchange.requests();
        if (!waits.isEmpty() || switches.needsAnswer(peer, requests)) {
            Map<String, PeerState> equal =
                    PeerState.byTopic(context.nowMillis(), requests, answer, TopicState.FETCHING);
            equal.forEach((topic, state) -> {
                if (state.showsNoDifference()) {
                    onPeerState(peer, topic, state);
                }
            });
        }
    }

    private void onPeerState(NodeId peer, String name, PeerState state) {
        TopicWaits topic = factory.findWaits(name);
        if (name.equals(OpenTopic.MODES) && links.isConnected(peer)) {
            boolean isNews = switches.onPeerState(peer, state);
            if (isNews && topic != null) {
                topic.wakeWaiting();
            }
        }
        if (topic != null && quorumMembers.discovery().hasJoined()) {
            topic.listeners.forEach(listener -> listener.onPeerState(peer, state));
            states.onPeerState(peer, name, state);
        }
    }

    // Other events

    public void onTopicOpened(String topic) {
        responder.onTopicOpenedOrClosed(topic);
        waitsByTopic.get(topic).forEach(wait -> wait.wake.run());
    }

    /** Ends the calls for a topic without a report. */
    public void onTopicClosed(OpenTopic closed) {
        String topic = closed.name();
        List.copyOf(waitsByTopic.get(topic)).forEach(wait -> cancel(wait.call));
        waitsByTopic.get(Rights.MODES).forEach(wait -> wait.onTopicClosed(topic));
        Optional.ofNullable(returningOwners.remove(topic)).ifPresent(ReturningOwners::close);
        factory.onTopicClosed(topic);
        survey.onTopicClosed(closed);
        responder.onTopicOpenedOrClosed(topic);
        Optional.ofNullable(collectors.remove(topic))
                .ifPresent(all -> all.values().forEach(Collector::close));
        states.removeAll(subject -> subject.topic().equals(topic));
    }

    /** Called when a member reports that it does not have a topic open, so it no longer holds what it has confirmed. */
    public void onTopicClosedAt(NodeId member, String topic) {
        states.onTopicClosedAt(member, topic);
    }

    /** Asks the members of which a topic needs to know whether they hold it. */
    public void findHolders(OpenTopic topic) {
        survey.update(topic);
    }

    /** Called when a member has said whether it holds a topic, and that was news. */
    public void onHoldersChanged(NodeId member, OpenTopic topic) {
        survey.onAnswered(member, topic);
        TopicWaits waiting = factory.findWaits(topic.name());
        if (waiting != null) {
            waiting.listeners.forEach(CatchUp::onHoldersChanged);
        }
    }

    public void onDisconnected(NodeId peer) {
        responder.onDisconnected(peer);
        writes.onDisconnected(peer);
        switches.onDisconnected(peer);
    }

    /** Stops asking the members that have departed. */
    public void onMembersChanged() {
        factory.onMembersChanged();
        states.removeAll(subject -> !quorumMembers.present().contains(subject.member()));
        waits.values().forEach(wait -> wait.wake.run());
        for (OpenTopic topic : topics.all()) {
            if (!topic.awaitedOwners().isEmpty()) {
                returningOwners.computeIfAbsent(
                        topic.name(),
                        _ -> new ReturningOwners(factory.waitsOf(topic), quorumMembers, scheduler, states));
            }
        }
        returningOwners.values().forEach(ReturningOwners::onMembersChanged);
    }

    public void onTimer(long forMillis) {
        scheduler.onTimer(forMillis);
    }

    /** Answers the requests of peers whose writes have arrived. Called at the end of an input. */
    public void checkPendingRequests() {
        responder.checkPendingRequests();
    }

    /** Runs the machines that the events of an input concern. Called at its end, after each input while any waits. */
    public void advance() {
        boolean haveMembersChanged = memberRevision != quorumMembers.revision();
        if (haveMembersChanged || linkRevision != links.revision()) {
            waits.values().stream()
                    .filter(wait -> haveMembersChanged || wait.machine().followsConnections())
                    .forEach(wait -> wait.wake.run());
        }
        memberRevision = quorumMembers.revision();
        linkRevision = links.revision();
        scheduler.run();
        returningOwners.values().removeIf(ReturningOwners::isDone);
        if (!waits.isEmpty()) {
            context.defer(FollowUp.CONFIRMATIONS);
        }
    }
}
