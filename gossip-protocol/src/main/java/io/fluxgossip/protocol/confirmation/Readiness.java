package io.fluxgossip.protocol.confirmation;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.context.TaskScheduler;
import io.fluxgossip.protocol.context.WaitStatus;
import io.fluxgossip.protocol.link.ConnectionPool;
import io.fluxgossip.protocol.membership.QuorumMembers;
import io.fluxgossip.protocol.message.TopicState;
import io.fluxgossip.protocol.store.Replica;
import io.fluxgossip.protocol.topic.Holders;
import io.fluxgossip.protocol.topic.Topics;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Waits until this node holds what the other holders of a topic held after it was opened here. It compares the topic
 * with the connected members, and with the other holders if they are few. If they are many, one inquiry through relays
 * or a collector replaces those connections. That inquiry is left out for events, and for a topic that has been open
 * for a minute without a caller, since gossip has brought the writes by then. It also waits for the
 * {@link SwitchCatchUp}, so that the topic has the cluster's mode.
 *
 * <p>Members that do not answer are given up after a time limit, but only if this node has the state of a holder that
 * was ready. Otherwise they may have the only copy, and are awaited until they have failed, or have shown through a
 * relay that they hold nothing more. A topic from a damaged store always needs such a holder. Events are no
 * state, and need no such wait.
 *
 * <p>Without other members a topic is ready only if this node is the first of its cluster. The status is {@code
 * REFUSED} while members hold more than the limits of this node allow, or the only copy is out of reach. The note says
 * which it is.
 */
final class Readiness implements Wait.Machine {

    /** Time to wait for further connections before an inquiry begins, or if distant holders are not asked. */
    private static final long CONNECT_MILLIS = 1_000;

    /** Time to wait for members that are being dialled, or are alive but neither connected nor answering by relay. */
    private static final long RECONNECT_MILLIS = 10_000;

    /** Time to wait for a present member whose connection has broken before this node had all of its writes. */
    private static final long INTERRUPTED_MILLIS = 30_000;

    /** With more open topics, one connection to each holder costs less than an inquiry for each topic. */
    private static final int MAX_INQUIRIES = 16;

    /** Number of members that a note names. */
    private static final int MAX_NAMED = 3;

    /** How this node learns what the holders without a connection hold. */
    private enum Distant {
        BY_CONNECTING,
        BY_INQUIRY,
        BY_GOSSIP
    }

    private final Wait wait;
    private final QuorumMembers quorumMembers;
    private final ConnectionPool links;
    private final Topics topics;
    private final Replica replica;
    private final Holders holders;
    private final InboundCatchUp catchUp;
    private final SwitchCatchUp switches;
    private final TopicWaits modes;
    private final Supplier<StateQuorum> inquiries;
    private final boolean isOfNewNode;
    private final boolean isDamaged;

    /** The members that hold more than fits here. They are stored, since a retry makes the replica forget refusals. */
    private final Set<NodeId> tooLarge = new HashSet<>();

    private List<String> exceededLimits = List.of();

    /** Whether the time limits have passed, and only members that do not answer may have the state. */
    private boolean awaitsOnlyCopy;

    private long askMillis;
    private long joinedMillis = TaskScheduler.NEVER;

    /** The largest number of members whose writes this node has had, and when it came to have those of the last. */
    private long doneCount;

    private long doneMillis;

    /** Whether a caller has begun to wait before members would have been asked anyway. */
    private boolean isHurried;

    private @Nullable StateQuorum inquiry;

    Readiness(
            Wait wait,
            QuorumMembers quorumMembers,
            ConnectionPool links,
            Topics topics,
            InboundCatchUp catchUp,
            SwitchCatchUp switches,
            TopicWaits modes,
            Supplier<StateQuorum> inquiries,
            long askAfterMillis) {
        this.wait = wait;
        this.quorumMembers = quorumMembers;
        this.links = links;
        this.topics = topics;
        this.catchUp = catchUp;
        this.switches = switches;
        this.modes = modes;
        this.inquiries = inquiries;
        isOfNewNode = quorumMembers.discovery().isNew();
        replica = catchUp.replica;
        holders = catchUp.topic.holders();
        askMillis = wait.now() + askAfterMillis;
        isHurried = askAfterMillis == 0;
        isDamaged = catchUp.topic.state() == TopicState.DAMAGED;
        if (!isDamaged && !replica.holdsEvents()) {
            catchUp.topic.setState(TopicState.FETCHING);
        }
    }

    @Override
    public void hurry() {
        askMillis = Math.min(askMillis, wait.now());
        isHurried = true;
        wait.wake.run();
    }

    @Override
    public WaitStatus advance() {
        if (!quorumMembers.discovery().hasJoined()) {
            return WaitStatus.JOINING;
        }
        joinedMillis = Math.min(joinedMillis, wait.now());
        boolean mayAsk = wait.isDueElseWakeAt(askMillis);
        Distant distant = distant(mayAsk);
        List<NodeId> connected = quorumMembers.present().all().stream()
                .filter(links::isConnected)
                .toList();
        catchUp.advance(distant == Distant.BY_CONNECTING ? holdersAndConnected() : connected, mayAsk);
        updateTooLarge();

        // A member that has failed may only be cut off.
        boolean fits = tooLarge.stream()
                .noneMatch(id ->
                        quorumMembers.hasFailed(id) || quorumMembers.present().contains(id));
        boolean isReady = fits
                && !isDamaged
                && quorumMembers.present().isEmpty()
                && quorumMembers.discovery().isFirst();
        if (fits && !connected.isEmpty() && connected.stream().allMatch(catchUp::isDone)) {
            if (distant == Distant.BY_INQUIRY && mayAsk && isHolderMissing()) {
                advanceInquiry();
            }
            recordProgress();
            if (quorumMembers.discovery().isDiscovering()) {
                wait.wakeAt(quorumMembers.discovery().discoveryEndMillis());
            }
            boolean isDue = wait.isDueElseWakeAt(endOfWaitForOthers(distant));
            awaitsOnlyCopy = isDue && mayLackOnlyCopy(connected);
            if (awaitsOnlyCopy && mayAsk) {
                catchUp.askWhetherReady(
                        connected.stream().filter(holders::mayHold).toList());
                if (isHurried || precedesAll(connected)) {
                    advanceInquiry();
                }
                awaitsOnlyCopy = mayLackOnlyCopy(connected);
            }
            isReady = isDue && !awaitsOnlyCopy;
        }
        // A fetched topic asks even without a caller, so that it is ready if the node is cut off later.
        if (mayAsk || isReady) {
            isReady &= advanceSwitches(connected);
        }
        if (isReady && replica.slices().isRunning()) {
            catchUp.waits.awaitChange(wait.wake);
        } else if (isReady) {
            catchUp.topic.setState(TopicState.READY);
            return WaitStatus.MET;
        }
        return notes(WaitStatus.ASKING).isEmpty() ? WaitStatus.ASKING : WaitStatus.REFUSED;
    }

    /**
     * Without a caller only a few nodes inquire, and the others copy from them when they are ready. Otherwise all nodes
     * of a common start would dial the same collector.
     */
    private boolean precedesAll(List<NodeId> connected) {
        NodeId self = catchUp.topic.writer();
        return connected.stream().filter(holders::holds).allMatch(peer -> self.compareTo(peer) < 0);
    }

    private boolean mayLackOnlyCopy(List<NodeId> connected) {
        if (replica.holdsEvents() || connected.stream().anyMatch(peer -> catchUp.hasCopied(peer, TopicState.READY))) {
            return false;
        }
        return isDamaged
                || !quorumMembers.discovery().hasKnownAll()
                || !unheardHolders().isEmpty()
                || !damagedSources().isEmpty()
                || mayBeCutOff(connected);
    }

    /** An empty node that took such a copy for the state would then seem to refill it. */
    private List<NodeId> damagedSources() {
        return quorumMembers.present().all().stream()
                .filter(peer -> !catchUp.topic.hasIntactStore() && catchUp.hasCopied(peer, TopicState.DAMAGED))
                .toList();
    }

    /**
     * New nodes that are cut off together take the others for failed, so that needs a member that is not fetching. A
     * node with an intact store does not depend on the failed members for the state.
     */
    private boolean mayBeCutOff(List<NodeId> connected) {
        return isOfNewNode
                && !catchUp.topic.hasIntactStore()
                && connected.stream().allMatch(holders::holds)
                && catchUp.unfinished().filter(quorumMembers::hasFallenSilent).anyMatch(this::mayHaveBeenReady);
    }

    private boolean mayHaveBeenReady(NodeId member) {
        PeerState state = catchUp.stateOf(member);
        return quorumMembers.discovery().hasStartedEarlier(member)
                || (state != null && state.peerState() == TopicState.READY);
    }

    private List<NodeId> unheardHolders() {
        return quorumMembers.present().all().stream()
                .filter(member -> holders.mayHold(member) && catchUp.topic.mayWrite(member))
                .filter(member -> !hasHeardFrom(member))
                .toList();
    }

    private boolean hasHeardFrom(NodeId member) {
        return catchUp.isDone(member) || (inquiry != null && inquiry.hasAnswered(member));
    }

    private boolean advanceSwitches(List<NodeId> connected) {
        boolean isDone = switches.advance(
                connected.stream().filter(quorumMembers::isAlive).toList(), wait);
        if (!isDone) {
            modes.awaitChange(wait.wake);
        }
        return isDone;
    }

    private Distant distant(boolean mayAsk) {
        if (holders.areFew() || links.canKeep(quorumMembers.present().size())) {
            return Distant.BY_CONNECTING;
        }
        if (replica.holdsEvents() || (mayAsk && !isHurried)) {
            return Distant.BY_GOSSIP;
        }
        return topics.size() > MAX_INQUIRIES ? Distant.BY_CONNECTING : Distant.BY_INQUIRY;
    }

    /** Leaves out the members that the {@link HolderSurvey} is asking, since most of them need no connection. */
    private List<NodeId> holdersAndConnected() {
        return quorumMembers.present().all().stream()
                .filter(member -> links.isConnected(member)
                        || (quorumMembers.isAlive(member) && holders.isExpectedToHold(member)))
                .toList();
    }

    private boolean isHolderMissing() {
        return quorumMembers.present().all().stream()
                .anyMatch(
                        member -> quorumMembers.isAlive(member) && holders.mayHold(member) && !catchUp.isDone(member));
    }

    private void advanceInquiry() {
        if (inquiry == null) {
            inquiry = inquiries.get();
            askMillis = wait.now();
        }
        // The known members are asked while this node is still discovering, so that a silent one does not use up the
        // time for their answers.
        if (inquiry.isAwaitingUnknownMembers()
                && wait.isDueElseWakeAt(quorumMembers.discovery().discoveredMillis() + CONNECT_MILLIS)) {
            inquiry.askKnownMembers();
        }
        // A collector can take longer than this node would wait, if it has to dial distant members for their writes.
        if (inquiry.isCollecting() && wait.isDueElseWakeAt(Math.max(askMillis, doneMillis) + RECONNECT_MILLIS)) {
            inquiry.askKnownMembers();
            askMillis = wait.now();
        }
        inquiry.advance();
    }

    private void recordProgress() {
        long count = quorumMembers.present().all().stream()
                .filter(this::hasHeardFrom)
                .count();
        if (count > doneCount) {
            doneCount = count;
            doneMillis = wait.now();
        }
    }

    private void updateTooLarge() {
        if (replica.hasRefusedWrites() || tooLarge.stream().anyMatch(catchUp::isDone)) {
            tooLarge.clear();
        }
        if (tooLarge.addAll(catchUp.tooLarge())) {
            exceededLimits = List.of("members hold more than this node's limit of "
                    + replica.capacity().describeExceededLimits()
                    + ". Raise it, delete keys, or declare the topic partial()");
        }
    }

    /** Returns the time until which to wait for members that are unknown, silent, or were interrupted in a transfer. */
    private long endOfWaitForOthers(Distant distant) {
        boolean isAnswerMissing = quorumMembers.discovery().isDiscovering()
                || (isHolderMissing() && (inquiry == null || inquiry.isAwaitingAliveMember()));
        long endMillis = isAnswerMissing ? joinedMillis + CONNECT_MILLIS : 0;
        if (isAnswerMissing && distant != Distant.BY_GOSSIP) {
            // With too few connections for all at once, the members take turns, and each turn can take seconds.
            boolean canKeepAll = links.canKeep(quorumMembers.present().size());
            endMillis = (canKeepAll ? joinedMillis : Math.max(doneMillis, holders.areFew() ? 0 : askMillis))
                    + RECONNECT_MILLIS;
        }
        OptionalLong behindMillis = catchUp.lastSeenBehindMillis();
        return behindMillis.isEmpty() ? endMillis : Math.max(endMillis, behindMillis.getAsLong() + INTERRUPTED_MILLIS);
    }

    @Override
    public List<String> notes(WaitStatus status) {
        if (!exceededLimits.isEmpty() || !awaitsOnlyCopy || !isHurried || isDamaged) {
            return exceededLimits;
        }
        if (!damagedSources().isEmpty()) {
            return List.of("the store of its holder "
                    + damagedSources().getFirst().name() + " is damaged; the log of that node says what to do");
        }
        String names =
                unheardHolders().stream().limit(MAX_NAMED).map(NodeId::name).collect(Collectors.joining(", "));
        return List.of(
                "only members that this node does not reach may hold it" + (names.isEmpty() ? "" : ", such as " + names)
                        + ". Let this node connect to them. If their entries are not needed, stop them, and restart this node");
    }

    @Override
    public boolean followsConnections() {
        return true;
    }

    @Override
    public void close() {
        catchUp.close();
        modes.cancel(wait.wake);
        Optional.ofNullable(inquiry).ifPresent(StateQuorum::close);
    }
}
