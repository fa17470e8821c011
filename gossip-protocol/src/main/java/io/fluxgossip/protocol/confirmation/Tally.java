package io.fluxgossip.protocol.confirmation;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Receipt;
import io.fluxgossip.protocol.context.WaitStatus;
import io.fluxgossip.protocol.link.ConnectionPool;
import io.fluxgossip.protocol.membership.QuorumMembers;
import io.fluxgossip.protocol.topic.OpenTopic;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Asks as many members as a {@link Quorum} needs, and counts their answers. In a large cluster it begins with the
 * nearest members, and asks twice as many whenever those are late or too many of them refuse.
 */
final class Tally {

    /** Up to this many members are all asked at once. */
    static final int FEW_MEMBERS = 8;

    /** Number of members that are asked beyond those needed, so that one slow member causes no delay. */
    private static final int SPARE_MEMBERS = 2;

    /** How soon a member is likely to confirm. */
    private enum Distance {
        NEIGHBOUR,
        CONNECTED,
        UNCONNECTED,
        UNLIKELY
    }

    private final Wait wait;
    private final QuorumMembers quorumMembers;
    private final OpenTopic topic;
    private final ConnectionPool links;
    private final WriteTransfer transfer;
    private final ReceiptRouter router;
    final Quorum quorum;
    final Poll poll;

    private List<NodeId> members = List.of();
    private final Set<NodeId> connectedAtStart = new HashSet<>();
    private long presentHash;
    private long lateMillis;

    Tally(
            Wait wait,
            OpenTopic topic,
            Quorum quorum,
            Poll poll,
            QuorumMembers quorumMembers,
            ConnectionPool links,
            WriteTransfer transfer,
            ReceiptRouter router) {
        this.links = links;
        this.transfer = transfer;
        this.router = router;

        this.wait = wait;
        this.quorumMembers = quorumMembers;
        this.topic = topic;
        this.quorum = quorum;
        this.poll = poll;
    }

    /** Returns the eligible members that are selected; all of them for null. */
    static List<NodeId> select(QuorumMembers quorumMembers, @Nullable Set<NodeId> selected) {
        return selected == null
                ? quorumMembers.eligible()
                : quorumMembers.eligible().stream().filter(selected::contains).toList();
    }

    /**
     * Returns {@code MET}; {@code REFUSED} if that is ruled out and all connected members have said why; or else
     * {@code ASKING}.
     *
     * @param unknown number of further members that count, but that this node does not know yet
     */
    WaitStatus count(List<NodeId> counted, int unknown) {
        if (members.isEmpty()) {
            counted.stream().filter(links::isConnected).forEach(connectedAtStart::add);
        }
        members = counted;
        if (presentHash != quorumMembers.present().hash()) {
            presentHash = quorumMembers.present().hash();
            poll.forget(member -> !quorumMembers.present().contains(member));
        }
        List<Receipt> receipts = members.stream().map(this::receiptOf).toList();
        boolean isAlone = quorum.orAlone()
                && quorumMembers.present().isEmpty()
                && quorumMembers.discovery().hasKnownAll();
        if (isAlone || quorum.isMetBy(receipts, unknown, Receipt.HELD::equals)) {
            return WaitStatus.MET;
        }
        boolean maySoonBeAlone =
                quorum.orAlone() && (receipts.contains(Receipt.SUSPECTED) || receipts.contains(Receipt.NOT_CONNECTED));
        boolean isRefused = askMore(quorum.neededOf(members.size() + unknown))
                && !maySoonBeAlone
                && !receipts.contains(Receipt.NO_ANSWER)
                && !quorum.isMetBy(receipts, unknown, receipt -> !receipt.isRefusal());
        return isRefused ? WaitStatus.REFUSED : WaitStatus.ASKING;
    }

    /** Returns whether all present members have been asked. */
    private boolean askMore(int needed) {
        List<NodeId> unasked = members.stream()
                .filter(member -> !poll.answers.containsKey(member)
                        && quorumMembers.present().contains(member))
                .toList();
        if (unasked.isEmpty() || members.size() <= Math.max(FEW_MEMBERS, (long) needed + SPARE_MEMBERS)) {
            unasked.forEach(poll::ask);
            return true;
        }
        long hopeful = poll.answers.keySet().stream()
                .filter(member ->
                        quorumMembers.isAlive(member) && !poll.answerOf(member).isRefusal())
                .count();
        if (hopeful < needed || wait.isDueElseWakeAt(lateMillis)) {
            unasked.stream()
                    .collect(Collectors.groupingBy(this::distanceOf, TreeMap::new, Collectors.toList()))
                    .values()
                    .stream()
                    .flatMap(group -> group.stream().sorted(router.nearestFirst()))
                    .limit(Math.max(poll.answers.size(), needed + SPARE_MEMBERS - hopeful))
                    .forEach(this::askOneOfFew);
            lateMillis = wait.now() + topic.mode().windowMillis(true) + router.answerMillis();
            wait.wakeAt(lateMillis);
        }
        return false;
    }

    /** Without pushes, these few members would be no more likely than the others to receive the writes soon. */
    private void askOneOfFew(NodeId member) {
        if (poll.wantsWritesAtOnce() && !topic.mode().pushes() && poll.answers.size() < FEW_MEMBERS) {
            transfer.compare(member, topic);
        }
        poll.ask(member);
    }

    private Distance distanceOf(NodeId member) {
        if (!quorumMembers.isAlive(member)
                || quorumMembers.isLeaving(member)
                || !topic.recipients().contains(member)) {
            return Distance.UNLIKELY;
        }
        if (!links.isConnected(member)) {
            return Distance.UNCONNECTED;
        }
        return links.isKept(member) ? Distance.NEIGHBOUR : Distance.CONNECTED;
    }

    /** Returns the answer of a member, or what this node knows of the reason why it has not confirmed. */
    private Receipt receiptOf(NodeId member) {
        Receipt answer = poll.answerOf(member);
        if (answer == Receipt.HELD || answer.isRefusal()) {
            return answer;
        }
        if (!quorumMembers.isAlive(member)) {
            return quorumMembers.present().contains(member) ? Receipt.SUSPECTED : Receipt.GONE;
        }
        return answer == Receipt.NO_ANSWER && !connectedAtStart.contains(member) ? Receipt.NOT_CONNECTED : answer;
    }

    Map<NodeId, Receipt> receipts() {
        Map<NodeId, Receipt> receipts = new LinkedHashMap<>();
        members.forEach(member -> receipts.put(member, receiptOf(member)));
        return receipts;
    }
}
