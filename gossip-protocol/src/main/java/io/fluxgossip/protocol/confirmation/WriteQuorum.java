package io.fluxgossip.protocol.confirmation;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Receipt;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.context.WaitStatus;
import io.fluxgossip.protocol.membership.QuorumMembers;
import io.fluxgossip.protocol.topic.OpenTopic;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Waits until this node and a quorum hold one write, or a newer one to its key. On a new node, each member that it
 * meets takes the place of one that only its peers knew.
 *
 * <p>A member needs the key to check for a newer write, and this node can name it only if the write has arrived here.
 * So the question is repeated at that moment. If only a newer write has arrived, the whole state is compared as well.
 */
final class WriteQuorum implements Wait.Machine {

    /** A number of members that exceeds the size of any cluster. */
    private static final int MORE_THAN_ALL = 1 << 30;

    private final OpenTopic topic;
    private final QuorumMembers quorumMembers;
    private final Supplier<Poll> statePolls;
    private final Version version;
    private final Quorum quorum;
    private final @Nullable Set<NodeId> selected;
    private final LocalWriteWait localWrite;
    private final Poll poll;
    private final Tally tally;

    /** The members that count, including those that have departed since the wait began. */
    private List<NodeId> members = List.of();

    /** Number of further members that count, but that only the peers know. */
    private int unknownMembers;

    /** Whether enough members are known to meet the quorum. Their total no longer shrinks then. */
    private boolean isCounting;

    private boolean isHeldHere;

    /** Null unless the key stays unknown. */
    private @Nullable Poll wholeState;

    WriteQuorum(
            OpenTopic topic,
            Version version,
            @Nullable Set<NodeId> selected,
            QuorumMembers quorumMembers,
            LocalWriteWait localWrite,
            Tally tally,
            Supplier<Poll> statePolls) {
        this.topic = topic;
        this.version = version;
        this.selected = selected;
        this.quorumMembers = quorumMembers;
        this.localWrite = localWrite;
        this.tally = tally;
        this.statePolls = statePolls;
        this.quorum = tally.quorum;
        this.poll = tally.poll;
    }

    @Override
    public WaitStatus advance() {
        if (!isCounting || unknownMembers > 0) {
            updateMembers();
        }
        if (!isCounting) {
            return WaitStatus.JOINING;
        }
        if (!isHeldHere && localWrite.advance() == WaitStatus.MET) {
            isHeldHere = true;
            if (topic.replica().holdsEvents() || TopicWaits.isKeyKnown(topic, version)) {
                poll.forget(member -> poll.answerOf(member) != Receipt.HELD);
            } else {
                wholeState = statePolls.get();
            }
        }
        WaitStatus status = tally.count(members, unknownMembers);
        if (status == WaitStatus.REFUSED
                && unknownMembers > 0
                && !quorumMembers.discovery().hasKnownAll()) {
            status = WaitStatus.ASKING;
        }
        Poll states = wholeState;
        if (states != null) {
            states.forget(member -> !poll.answers.containsKey(member));
            for (NodeId member : List.copyOf(poll.answers.keySet())) {
                if (states.ask(member) == Receipt.HELD) {
                    poll.record(member, Receipt.HELD);
                }
            }
        }
        return isHeldHere ? status : WaitStatus.BEHIND;
    }

    private void updateMembers() {
        boolean needsNoMore = quorumMembers.discovery().hasKnownAll() || quorum.neededOf(MORE_THAN_ALL) == 0;
        if (!needsNoMore && !quorumMembers.discovery().hasJoined()) {
            return;
        }
        int total = members.size() + unknownMembers;
        members = addTo(members, Tally.select(quorumMembers, selected));
        unknownMembers = needsNoMore ? 0 : quorumMembers.discovery().unknownCount();
        if (isCounting) {
            unknownMembers = Math.max(unknownMembers, total - members.size());
        } else {
            int atMost = quorumMembers.discovery().isSizeInDoubt() ? MORE_THAN_ALL : members.size() + unknownMembers;
            isCounting = needsNoMore || quorumMembers.present().size() >= quorum.neededOf(atMost);
        }
    }

    /** A member that has restarted replaces its earlier run. */
    private static List<NodeId> addTo(List<NodeId> earlier, List<NodeId> current) {
        if (earlier.isEmpty()) {
            return current;
        }
        Map<String, NodeId> byName = new TreeMap<>();
        Stream.concat(earlier.stream(), current.stream()).forEach(member -> byName.put(member.name(), member));
        return List.copyOf(byName.values());
    }

    @Override
    public Map<NodeId, Receipt> receipts() {
        return tally.receipts();
    }

    @Override
    public void close() {
        localWrite.close();
        poll.close();
        Optional.ofNullable(wholeState).ifPresent(Poll::close);
    }
}
