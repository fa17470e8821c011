package io.fluxgossip.protocol.confirmation;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Receipt;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.InquiryDirection;
import io.fluxgossip.protocol.context.WaitStatus;
import io.fluxgossip.protocol.membership.QuorumMembers;
import io.fluxgossip.protocol.message.MemberReceipts;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Waits until an {@linkplain StateInquiries inquiry} about the whole state of a topic has succeeded with a quorum.
 * Members that join meanwhile are included, and those that fail or leave are excluded.
 *
 * <pre>
 *          all members known             result of a collector, or none is left
 * JOINING ──────────────────► COLLECTING ──────────────────────────────────────► ASKING
 *    └──────────────────────────────────────────────────────────────────────────────┘ few members are needed,
 *                                                                                     or only the known ones
 * </pre>
 *
 * <p>Safety does not depend on who collects: members for which no {@link Collector} has answered are asked directly.
 */
final class StateQuorum implements Wait.Machine {

    /** Number of results of a collector that sees other members, after which another one is chosen. */
    private static final int MAX_MISMATCHES = 3;

    private enum Phase {
        JOINING,
        COLLECTING,
        ASKING
    }

    private final Wait wait;
    private final CoreContext context;
    private final QuorumMembers quorumMembers;
    private final TopicWaits topic;
    private final Quorum quorum;
    private final @Nullable Set<NodeId> selected;
    private final Poll poll;
    private final StateInquiries.StatePoll collection;
    private final Tally tally;
    private final boolean mayCollect;

    private Phase phase = Phase.JOINING;
    private @Nullable NodeId collector;
    private long askCollectorMillis;
    private int mismatches;

    StateQuorum(
            Wait wait,
            TopicWaits topic,
            @Nullable Set<NodeId> selected,
            CoreContext context,
            QuorumMembers quorumMembers,
            Tally tally,
            StateInquiries.StatePoll collection,
            boolean mayCollect) {
        this.mayCollect = mayCollect;
        this.wait = wait;
        this.topic = topic;
        this.selected = selected;
        this.context = context;
        this.quorumMembers = quorumMembers;
        this.tally = tally;
        this.collection = collection;
        this.quorum = tally.quorum;
        this.poll = tally.poll;
    }

    @Override
    public WaitStatus advance() {
        if (isAwaitingUnknownMembers()) {
            return WaitStatus.JOINING;
        }
        List<NodeId> members = Tally.select(quorumMembers, selected);
        if (phase == Phase.JOINING) {
            int few = Math.min(Tally.FEW_MEMBERS, context.config().maxLinks());
            boolean needsMany = Math.min(members.size(), quorum.neededOf(members.size())) > few;
            phase = needsMany && mayCollect && !topic.open.replica().holdsEvents() ? Phase.COLLECTING : Phase.ASKING;
        }
        if (phase == Phase.COLLECTING && collect()) {
            collection.close();
            phase = Phase.ASKING;
        }
        WaitStatus status = phase == Phase.ASKING ? tally.count(members, 0) : WaitStatus.ASKING;
        // The values of a member that no longer counts have to be hidden first, and those of one that does be shown.
        if (status == WaitStatus.MET
                && (topic.open.isUpdatingOwnedValues()
                        || topic.open.awaitedOwners().stream().anyMatch(members::contains))) {
            topic.awaitChange(wait.wake);
            return WaitStatus.ASKING;
        }
        return status;
    }

    /** Returns whether no member is asked yet, because peers report members that this node does not know. */
    boolean isAwaitingUnknownMembers() {
        return phase == Phase.JOINING && !quorumMembers.discovery().hasKnownAll();
    }

    boolean isCollecting() {
        return phase == Phase.COLLECTING;
    }

    /** Gives up on unknown members, and on collectors. The known members are asked directly. */
    void askKnownMembers() {
        collection.close();
        phase = Phase.ASKING;
    }

    /** Returns whether a collector has answered, or none is to be asked. */
    private boolean collect() {
        NodeId best = topic.collectors.best();
        if (best == null) {
            return true;
        }
        if (!best.equals(collector)) {
            collection.close();
            collector = best;
            askCollectorMillis = wait.now();
            mismatches = 0;
        }
        if (!wait.isDueElseWakeAt(askCollectorMillis)) {
            return false;
        }
        Receipt receipt = collection.ask(best);
        MemberReceipts result = receipt == Receipt.HELD ? collection.collected() : null;
        if (result != null && result.membersHash() == quorumMembers.present().hash()) {
            result.byNode(Collector.membersAndSelf(quorumMembers, context)).forEach(this::accept);
            return true;
        }
        long pauseMillis = InquiryDirection.pauseMillis(quorumMembers.present().size());
        long lateMillis = Math.max(askCollectorMillis, collection.progressMillis())
                + 2 * (pauseMillis + Collector.patienceMillis(topic.open));
        if (result != null && ++mismatches < MAX_MISMATCHES) {
            collection.close();
            askCollectorMillis = wait.now() + pauseMillis;
        } else if (receipt == Receipt.HELD || receipt.isRefusal() || wait.isDueElseWakeAt(lateMillis)) {
            topic.collectors.avoid(best, /* wasLate= */ !receipt.isRefusal());
        } else {
            return false;
        }
        return collect();
    }

    /** Accepts a final receipt. A member that has yet to open the topic is asked, and answers when it has. */
    private void accept(NodeId member, Receipt receipt) {
        if (quorumMembers.present().contains(member) && (receipt == Receipt.HELD || !quorum.countsWith(receipt))) {
            poll.record(member, receipt);
        }
    }

    /** Returns whether an alive member is left that has neither confirmed nor refused. */
    boolean isAwaitingAliveMember() {
        return phase != Phase.ASKING
                || quorumMembers.present().all().stream()
                        .anyMatch(member -> quorumMembers.isAlive(member) && !hasAnswered(member));
    }

    /** Returns whether a member has confirmed or refused. */
    boolean hasAnswered(NodeId member) {
        return poll.answerOf(member) == Receipt.HELD || poll.answerOf(member).isRefusal();
    }

    @Override
    public Map<NodeId, Receipt> receipts() {
        return phase == Phase.COLLECTING ? new LinkedHashMap<>(collection.answers) : tally.receipts();
    }

    @Override
    public void close() {
        topic.cancel(wait.wake);
        collection.close();
        poll.close();
    }
}
