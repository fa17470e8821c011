package io.fluxgossip.protocol.confirmation;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Fingerprint;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Receipt;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.InquiryDirection;
import io.fluxgossip.protocol.context.TaskScheduler;
import io.fluxgossip.protocol.membership.QuorumMembers;
import io.fluxgossip.protocol.message.KeyFindings;
import io.fluxgossip.protocol.message.MemberReceipts;
import io.fluxgossip.protocol.message.Message.ReceiptAnswer;
import io.fluxgossip.protocol.message.Message.ReceiptRequest;
import io.fluxgossip.protocol.topic.OpenTopic;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Makes one inquiry with all members on behalf of all nodes that request it, so that a converged state costs a few
 * messages per node instead of one from each node to each other. Such a <i>round</i> serves the requests that arrived
 * before it began. Holding is transitive, so a requester only has to compare its state with the collector's:
 *
 * <ul>
 *   <li>If the collector holds the requester's state before the round, so does each member that holds the collector's.
 *   <li>If the requester holds the collector's state after the round, it holds what the collector has from the members.
 * </ul>
 *
 * <p>The answer has a bit for each member. A requester inquires of the remaining members itself, and of all if two
 * collectors are late or one has purged tombstones within a minute.
 */
final class Collector {

    /** Time for which a round waits for members if writes are pushed, in addition to the windows of the mode. */
    private static final long PUSH_PATIENCE_MILLIS = 1_000;

    /** Number of windows, or of exchange intervals if writes are not pushed, for which a round waits for members. */
    private static final int PATIENCE_INTERVALS = 10;

    /** A node that has purged deletes younger than this confirms no member: it may purge one that others still lack. */
    private static final long MIN_PURGED_AGE_MILLIS = 60_000;

    /** Up to this many requesters get their rounds without a pause, as if they asked by themselves. */
    private static final int FEW_REQUESTERS = 3;

    private final CoreContext context;
    private final QuorumMembers quorumMembers;
    private final TaskScheduler scheduler;
    private final ReceiptRouter router;
    private final StateInquiries states;
    private final TopicWaits topic;
    private final InquiryDirection direction;
    private final TaskScheduler.Task nextRound;
    private final Set<Round> running = new LinkedHashSet<>();

    /** The recent request of each member. Its sender repeats it until it has the answer, possibly by another route. */
    private final Map<NodeId, Request> requests = new LinkedHashMap<>();

    private @Nullable Round lastRound;

    /** @param round null while the request waits for the next round */
    private record Request(
            NodeId peer, ReceiptRequest message, @Nullable Round round) {}

    Collector(
            CoreContext context,
            QuorumMembers quorumMembers,
            TaskScheduler scheduler,
            ReceiptRouter router,
            StateInquiries states,
            TopicWaits topic,
            InquiryDirection direction) {
        this.context = context;
        this.quorumMembers = quorumMembers;
        this.scheduler = scheduler;
        this.router = router;
        this.states = states;
        this.topic = topic;
        this.direction = direction;
        this.nextRound = scheduler.task(this::startRoundIfDue);
    }

    /** Returns the time after which a member that lacks a write is late. */
    static long patienceMillis(OpenTopic topic) {
        return topic.mode().pushes()
                ? PUSH_PATIENCE_MILLIS
                        + PATIENCE_INTERVALS * topic.mode().current().window().toMillis()
                : PATIENCE_INTERVALS * topic.mode().intervalMillis();
    }

    /** Returns the nodes for which a {@link MemberReceipts} has a bit. */
    static List<NodeId> membersAndSelf(QuorumMembers quorumMembers, CoreContext context) {
        return Stream.concat(quorumMembers.present().all().stream(), Stream.of(context.self()))
                .sorted()
                .toList();
    }

    private long pauseMillis() {
        return InquiryDirection.pauseMillis(quorumMembers.present().size());
    }

    void onRequest(NodeId peer, ReceiptRequest message) {
        if (!quorumMembers.present().contains(message.origin())) {
            decline(new Request(peer, message, null));
            return;
        }
        Request known = requests.get(message.origin());
        boolean isRepeated = known != null && known.message().collection() == message.collection();
        Round reusable = lastRound != null && lastRound.servesLaterRequests() ? lastRound : null;
        Round round = known != null && isRepeated ? known.round() : reusable;
        Request request = new Request(peer, message, round);
        requests.put(message.origin(), request);
        nextRound.runSoon();
        if (round != null && round.result != null) {
            sendResult(request, round.result);
        } else if (isRepeated) {
            sendPending(request);
        }
    }

    private void startRoundIfDue() {
        long now = context.nowMillis();
        long oldMillis = now - 2 * (pauseMillis() + patienceMillis(topic.open));
        requests.values().removeIf(request -> request.round() != null && request.round().endMillis < oldMillis);
        if (requests.values().stream().allMatch(request -> request.round() != null)) {
            return;
        }
        if (lastRound != null && requests.size() > FEW_REQUESTERS && now < lastRound.startMillis + pauseMillis()) {
            nextRound.runAt(lastRound.startMillis + pauseMillis());
        } else {
            lastRound = new Round();
            assignWaitingRequests(lastRound);
        }
    }

    private void assignWaitingRequests(Round round) {
        requests.replaceAll((member, request) ->
                request.round() == null ? new Request(request.peer(), request.message(), round) : request);
    }

    /** Answers {@code BEHIND}, which here means that the round is still running. */
    private void sendPending(Request request) {
        router.answer(request.peer(), new ReceiptAnswer(request.message().number(), Receipt.BEHIND, 0));
    }

    /** Sends a result without the receipts of other members, so that the requester asks them itself. */
    private void decline(Request request) {
        sendResult(request, Map.of());
    }

    /** Answers {@code HELD}, which here means that the answer contains the result. */
    private void sendResult(Request request, Map<NodeId, Receipt> receipts) {
        long purgedMillis = topic.open.replica().gcWatermark() >> Version.COUNTER_BITS;
        boolean hasPurgedRecently = purgedMillis > context.wallMillis() - MIN_PURGED_AGE_MILLIS;
        Map<NodeId, Receipt> all = new HashMap<>(hasPurgedRecently ? Map.of() : receipts);
        all.put(context.self(), Receipt.HELD);
        KeyFindings replica = new KeyFindings(KeyComparison.encodeReplicaId(topic.open), Bytes.EMPTY, 0, List.of());
        MemberReceipts bits =
                MemberReceipts.of(quorumMembers.present().hash(), membersAndSelf(quorumMembers, context), all);
        router.answer(
                request.peer(), new ReceiptAnswer(request.message().number(), Receipt.HELD, 0, replica, false, bits));
    }

    void close() {
        nextRound.cancel();
        List.copyOf(running).forEach(Round::close);
    }

    /** One inquiry with all members that are alive. It ends when all have answered, or none makes progress. */
    private final class Round {
        private final long startMillis = context.nowMillis();
        private final Fingerprint state = topic.open.replica().fingerprint();
        private final boolean isStateComplete = !topic.open.droppedValues().areDue();
        private final TaskScheduler.Task check = scheduler.task(this::check);
        private final Poll poll = states.poll(topic, direction, check::runSoon);

        // Set when the round ends
        private long endMillis = TaskScheduler.NEVER;
        private @Nullable Map<NodeId, Receipt> result;

        Round() {
            running.add(this);
            quorumMembers.present().all().stream()
                    .filter(quorumMembers::isAlive)
                    .forEach(poll::ask);
            check.runSoon();
        }

        /**
         * Confirmations of an unchanged state also hold for a later request, but a topic may have been opened since.
         */
        boolean servesLaterRequests() {
            return direction == InquiryDirection.MEMBER_HOLDS_OURS
                    && result != null
                    && !result.containsValue(Receipt.NOT_OPEN)
                    && context.nowMillis() - startMillis < pauseMillis()
                    && isStateComplete
                    && state.equals(topic.open.replica().fingerprint());
        }

        private void check() {
            poll.forget(member -> !quorumMembers.present().contains(member));
            long lateMillis = Math.max(startMillis, poll.progressMillis())
                    + patienceMillis(topic.open)
                    + router.longestRouteMillis();
            boolean isSettled =
                    poll.answers.values().stream().allMatch(answer -> answer == Receipt.HELD || answer.isRefusal());
            if (!isSettled && context.nowMillis() < lateMillis) {
                check.runAt(lateMillis);
                return;
            }
            Map<NodeId, Receipt> answers = new HashMap<>(poll.answers);
            result = answers;
            endMillis = context.nowMillis();
            close();
            if (servesLaterRequests()) {
                assignWaitingRequests(this);
            }
            requests.values().stream()
                    .filter(request -> request.round() == this)
                    .forEach(request -> sendResult(request, answers));
        }

        void close() {
            running.remove(this);
            poll.close();
            check.cancel();
        }
    }
}
