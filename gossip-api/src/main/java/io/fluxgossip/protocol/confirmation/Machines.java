package io.fluxgossip.protocol.confirmation;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.context.Agenda;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.Inquiry;
import io.fluxgossip.protocol.context.WaitStatus;
import io.fluxgossip.protocol.link.ConnectionPool;
import io.fluxgossip.protocol.membership.KnownNodes;
import io.fluxgossip.protocol.membership.Roster;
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
final class Machines {

    private final CoreContext context;
    private final Topics topics;
    private final Roster roster;
    private final KnownNodes nodes;
    private final ConnectionPool links;
    private final WriteTransfer transfer;
    private final Agenda agenda;
    private final ReceiptRouter router;
    private final ReceiptRequester writes;
    private final StateInquiries states;
    private final HolderSurvey survey;
    private final Map<String, TopicWaits> waitsByTopic = new HashMap<>();

    Machines(
            CoreContext context,
            Topics topics,
            Roster roster,
            KnownNodes nodes,
            ConnectionPool links,
            WriteTransfer transfer,
            Agenda agenda,
            ReceiptRouter router,
            ReceiptRequester writes,
            StateInquiries states,
            HolderSurvey survey) {
        this.context = context;
        this.topics = topics;
        this.roster = roster;
        this.nodes = nodes;
        this.links = links;
        this.transfer = transfer;
        this.agenda = agenda;
        this.router = router;
        this.writes = writes;
        this.states = states;
        this.survey = survey;
    }

    TopicWaits waitsOf(OpenTopic topic) {
        return waitsByTopic.computeIfAbsent(
                topic.name(),
                name -> new TopicWaits(agenda, topic, new CollectorChoice(context, roster, nodes, topic)));
    }

    /** Returns null if no machine has been created for the topic. */
    @Nullable
    TopicWaits findWaits(String topic) {
        return waitsByTopic.get(topic);
    }

    void onMembersChanged() {
        for (TopicWaits topic : waitsByTopic.values()) {
            topic.onMembersChanged(roster.present().all(), context.nowMillis());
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

    Arrival arrival(Wait wait, TopicWaits topic, Version version) {
        return new Arrival(
                wait,
                topic,
                version,
                roster,
                transfer,
                (quorum, selected) -> stateQuorum(wait, topic, Inquiry.WE_HOLD_MEMBERS, quorum, selected));
    }

    WriteQuorum writeQuorum(
            Wait wait, TopicWaits topic, Version written, Quorum quorum, @Nullable Set<NodeId> selected) {
        Version version = topic.open.replica().heldWrites().afterRestamping(written);
        Tally tally = tally(wait, topic, quorum, writes.poll(topic.open, version, wait.wake));
        return new WriteQuorum(
                topic.open,
                version,
                selected,
                roster,
                arrival(wait, topic, version),
                tally,
                () -> states.poll(topic, Inquiry.MEMBER_HOLDS_OURS, wait.wake));
    }

    StateQuorum stateQuorum(
            Wait wait, TopicWaits topic, Inquiry direction, Quorum quorum, @Nullable Set<NodeId> selected) {
        Tally tally = tally(wait, topic, quorum, states.poll(topic, direction, wait.wake));
        return new StateQuorum(
                wait,
                topic,
                selected,
                context,
                roster,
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
        List<NodeId> present = roster.present().all();
        boolean usesKeys = !links.canKeep(present.size())
                && !present.stream().filter(roster::isAlive).allMatch(links::isConnected)
                && areKeysCheapToCompare(topic.open);
        DigestPoll.Terms terms = new DigestPoll.Terms(
                sinceMillis,
                lateMillis,
                selected == null && quorum.needsAll(),
                topic.followMembers(present),
                member -> usesKeys && !links.isConnected(member));
        Poll poll = new DigestPoll(context, agenda, topic, states, transfer, terms, wait.wake);
        return new StateQuorum(
                wait,
                topic,
                selected,
                context,
                roster,
                tally(wait, topic, quorum, poll),
                states.collection(topic, Inquiry.WE_HOLD_MEMBERS, wait.wake),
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
        return new Tally(wait, topic.open, quorum, poll, roster, links, transfer, router);
    }

    Readiness readiness(Wait wait, TopicWaits topic, long askAfterMillis) {
        return new Readiness(
                wait,
                roster,
                links,
                topics,
                inbound(wait, topic),
                () -> stateQuorum(wait, topic, Inquiry.WE_HOLD_MEMBERS, Quorum.HOLDERS, null),
                askAfterMillis);
    }

    /** Returns a machine that fetches what those of some members hold that are alive. */
    Wait.Machine catchUp(Wait wait, TopicWaits topic, Set<NodeId> members) {
        CatchUp catchUp = inbound(wait, topic);
        return new Wait.Machine() {
            @Override
            public WaitStatus advance() {
                List<NodeId> alive =
                        members.stream().filter(roster::isAlive).sorted().toList();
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
                wait, topic, roster, transfer, states.poll(topic, Inquiry.WE_HOLD_MEMBERS, wait.wake));
    }

    Handover handover(Wait wait, @Nullable String onlyTopic, long maxIdleMillis) {
        return new Handover(
                wait, roster, links, topics, survey, topic -> outbound(wait, waitsOf(topic)), onlyTopic, maxIdleMillis);
    }

    private OutboundCatchUp outbound(Wait wait, TopicWaits topic) {
        return new OutboundCatchUp(
                wait, topic, roster, nodes, transfer, states.poll(topic, Inquiry.MEMBER_HOLDS_OURS, wait.wake));
    }

    Collector collector(OpenTopic topic, Inquiry direction) {
        return new Collector(context, roster, agenda, router, states, waitsOf(topic), direction);
    }
}
