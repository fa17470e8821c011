package io.fluxgossip.protocol.confirmation;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.InquiryDirection;
import io.fluxgossip.protocol.context.RoundTrips;
import io.fluxgossip.protocol.context.TaskScheduler;
import io.fluxgossip.protocol.context.WaitStatus;
import io.fluxgossip.protocol.link.ConnectionPool;
import io.fluxgossip.protocol.membership.QuorumMembers;
import io.fluxgossip.protocol.store.Replica;
import io.fluxgossip.protocol.topic.OpenTopic;
import io.fluxgossip.protocol.topic.Topics;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Creates the machines of {@link Confirmations}, each with the parts of the core that it uses. */
final class WaitFactory {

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
    private final RoundTrips roundTrips;
    private final KnownCopies copies;
    private final Map<String, TopicWaits> waitsByTopic = new HashMap<>();

    WaitFactory(
            CoreContext context,
            Topics topics,
            QuorumMembers quorumMembers,
            ConnectionPool links,
            WriteTransfer transfer,
            TaskScheduler scheduler,
            ReceiptRouter router,
            ReceiptRequester writes,
            StateInquiries states,
            HolderSurvey survey,
            SwitchCatchUp switches,
            RoundTrips roundTrips,
            KnownCopies copies) {
        this.context = context;
        this.topics = topics;
        this.quorumMembers = quorumMembers;
        this.links = links;
        this.transfer = transfer;
        this.scheduler = scheduler;
        this.router = router;
        this.writes = writes;
        this.states = states;
        this.survey = survey;
        this.switches = switches;
        this.roundTrips = roundTrips;
        this.copies = copies;
    }

    TopicWaits waitsOf(OpenTopic topic) {
        return waitsByTopic.computeIfAbsent(
                topic.name(),
                name -> new TopicWaits(scheduler, topic, new CollectorChoice(context, quorumMembers, topic)));
    }

    /** Returns null if no machine has been created for the topic. */
    @Nullable
    TopicWaits findWaits(String topic) {
        return waitsByTopic.get(topic);
    }

    void onMembersChanged() {
        for (TopicWaits topic : waitsByTopic.values()) {
            topic.onMembersChanged(quorumMembers.present().all(), context.nowMillis());
        }
    }

    void onTopicClosed(String topic) {
        Optional.ofNullable(waitsByTopic.remove(topic)).ifPresent(TopicWaits::close);
    }

    /** Returns the machine for a goal; empty while its topic is not open. */
    Optional<Wait.Machine> of(Goal goal, Wait wait) {
        return Optional.ofNullable(topics.find(goal.topic()))
                .map(topic -> goal.plan().begin(this, wait, waitsOf(topic)));
    }

    LocalWriteWait localWrite(Wait wait, TopicWaits topic, Version version) {
        return new LocalWriteWait(
                wait,
                topic,
                version,
                quorumMembers,
                transfer,
                (quorum, selected) -> stateQuorum(wait, topic, InquiryDirection.WE_HOLD_MEMBERS, quorum, selected));
    }

    WriteQuorum writeQuorum(
            Wait wait, TopicWaits topic, Version written, Quorum quorum, @Nullable Set<NodeId> selected) {
        Version version = topic.open.replica().heldWrites().afterRestamping(written);
        Tally tally = tally(wait, topic, quorum, writes.poll(topic.open, version, wait.wake));
        return new WriteQuorum(
                topic.open,
                version,
                selected,
                quorumMembers,
                localWrite(wait, topic, version),
                tally,
                () -> states.poll(topic, InquiryDirection.MEMBER_HOLDS_OURS, wait.wake));
    }

    StateQuorum stateQuorum(
            Wait wait, TopicWaits topic, InquiryDirection direction, Quorum quorum, @Nullable Set<NodeId> selected) {
        Tally tally = tally(wait, topic, quorum, states.poll(topic, direction, wait.wake));
        return new StateQuorum(
                wait,
                topic,
                selected,
                context,
                quorumMembers,
                tally,
                states.collection(topic, direction, wait.wake),
                /* mayCollect= */ true);
    }

    /**
     * A digest needs a connection, while keys are also compared through relays and collectors. So a large cluster uses
     * keys for the members without a connection, unless that would mean passes over a large and busy topic.
     */
    StateQuorum freshness(
            Wait wait,
            TopicWaits topic,
            Quorum quorum,
            @Nullable Set<NodeId> selected,
            long sinceMillis,
            long lateMillis) {
        List<NodeId> present = quorumMembers.present().all();
        boolean usesKeys = !links.canKeep(present.size())
                && !present.stream().filter(quorumMembers::isAlive).allMatch(links::isConnected)
                && areKeysCheapToCompare(topic.open);
        DigestPoll.Terms terms = new DigestPoll.Terms(
                sinceMillis,
                lateMillis,
                selected == null && quorum.needsAll(),
                topic.followMembers(present),
                member -> usesKeys && !links.isConnected(member));
        Poll poll = new DigestPoll(context, scheduler, topic, states, transfer, terms, wait.wake);
        return new StateQuorum(
                wait,
                topic,
                selected,
                context,
                quorumMembers,
                tally(wait, topic, quorum, poll),
                states.collection(topic, InquiryDirection.WE_HOLD_MEMBERS, wait.wake),
                /* mayCollect= */ usesKeys);
    }

    /** That takes one round trip if the keys fit into a page, or if all members hold the last write. */
    private boolean areKeysCheapToCompare(OpenTopic topic) {
        Replica replica = topic.replica();
        long quietMillis = context.wallMillis() - (replica.lastTimestamp() >> Version.COUNTER_BITS);
        return !replica.hasRefusedWrites()
                && (replica.entryCount() <= KeyComparison.KEYS_PER_PAGE
                        || quietMillis > Collector.patienceMillis(topic));
    }

    private Tally tally(Wait wait, TopicWaits topic, Quorum quorum, Poll poll) {
        return new Tally(wait, topic.open, quorum, poll, quorumMembers, links, transfer, router);
    }

    Readiness readiness(Wait wait, TopicWaits topic, long askAfterMillis) {
        return new Readiness(
                wait,
                quorumMembers,
                links,
                topics,
                inbound(wait, topic),
                switches,
                waitsOf(topics.get(OpenTopic.MODES)),
                () -> stateQuorum(wait, topic, InquiryDirection.WE_HOLD_MEMBERS, Quorum.HOLDERS, null),
                askAfterMillis);
    }

    /** Returns a machine that fetches what those of some members hold that are alive. */
    Wait.Machine catchUp(Wait wait, TopicWaits topic, Set<NodeId> members) {
        CatchUp catchUp = inbound(wait, topic);
        return new Wait.Machine() {
            @Override
            public WaitStatus advance() {
                List<NodeId> alive =
                        members.stream().filter(quorumMembers::isAlive).sorted().toList();
                catchUp.advance(alive, /* mayAsk= */ true);
                return alive.stream().allMatch(catchUp::isDone) ? WaitStatus.MET : WaitStatus.ASKING;
            }

            @Override
            public void close() {
                catchUp.close();
            }
        };
    }

    private InboundCatchUp inbound(Wait wait, TopicWaits topic) {
        return new InboundCatchUp(
                wait, topic, quorumMembers, transfer, states.poll(topic, InquiryDirection.WE_HOLD_MEMBERS, wait.wake));
    }

    Handover handover(Wait wait, HandoverTerms terms) {
        return new Handover(
                wait,
                quorumMembers,
                links,
                topics,
                survey,
                roundTrips,
                topic -> outbound(wait, waitsOf(topic)),
                new Stakes(context, quorumMembers, links, topics, copies, terms));
    }

    private OutboundCatchUp outbound(Wait wait, TopicWaits topic) {
        return new OutboundCatchUp(
                wait,
                topic,
                quorumMembers,
                transfer,
                states.handover(topic, wait.wake),
                states.lastCopy(topic, wait.wake),
                context.isObserver());
    }

    Collector collector(OpenTopic topic, InquiryDirection direction) {
        return new Collector(context, quorumMembers, scheduler, router, states, waitsOf(topic), direction);
    }
}
