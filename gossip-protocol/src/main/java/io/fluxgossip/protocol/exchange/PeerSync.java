package io.fluxgossip.protocol.exchange;

import io.fluxgossip.model.Digest;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.context.Backlog;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.Counter;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.context.RoundTrips;
import io.fluxgossip.protocol.context.SparseSet;
import io.fluxgossip.protocol.link.Conversation;
import io.fluxgossip.protocol.link.HistoryId;
import io.fluxgossip.protocol.link.PeerLink;
import io.fluxgossip.protocol.message.DigestRequest;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.Summary;
import io.fluxgossip.protocol.message.WireSize;
import io.fluxgossip.protocol.topic.OpenTopic;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The conversation with one peer over one connection. It sends all exchanges to that peer, one at a time, and owns
 * their phase and their timeout.
 *
 * <pre>
 *                 connected              send                      answer with a sketch
 *   CONNECTING ──────────────► IDLE ──────────► AWAITING_ANSWER ──────────────────────► RECEIVING_SKETCHES
 *                               ▲                      │                                        │
 *                               ├──────────────────────┘ answer, or timeout                     │
 *                               └───────────────────────────────────────────────────────────────┘ last sketch ended
 * </pre>
 *
 * <p>Probes and {@link #tryRequest} start an exchange if the phase is {@code IDLE}, and are skipped otherwise. Requests
 * that must not be skipped wait in {@link PeerRequests}, and regular rounds wait behind those. What does not fit into
 * an answer arrives in {@link IncomingStreams}.
 */
public final class PeerSync implements Conversation {

    /** Timeout of the first exchange, and the lower limit of later timeouts. */
    static final long MIN_TIMEOUT_MILLIS = 2_000;

    static final long MAX_TIMEOUT_MILLIS = 16_000;

    /** Number of requests that may go ahead of the waiting rounds. Polls over a long path would starve them. */
    private static final int MAX_REQUESTS_BEFORE_ROUND = 3;

    /** Round trip beyond which an exchange replaces no round. The limit is a tenth of the interval if that is less. */
    private static final long SLOW_ROUND_TRIP_MILLIS = 100;

    /** The timeout of an exchange is this multiple of the previous round trip. */
    private static final int TIMEOUT_FACTOR = 4;

    /** The progress of the exchange that this node has initiated with the peer. */
    enum Phase {
        /** The connection is not open yet. Rounds and probes wait for it. */
        CONNECTING,
        /** No exchange is in progress. */
        IDLE,
        AWAITING_ANSWER,
        /** The answer contained the beginning of sketches, and the exchange lasts until their streams have ended. */
        RECEIVING_SKETCHES
    }

    private final PeerLink link;
    private final SyncParts parts;
    private final CoreContext context;

    private Phase phase = Phase.CONNECTING;
    private long timeoutMillis = MIN_TIMEOUT_MILLIS;
    private long sentMillis;

    /** The requests of the last exchange, until its answer arrives. */
    private List<DigestRequest> requests = List.of();

    /** The summary of the exchange in progress. */
    private Summary summary = Summary.NONE;

    /** The intervals of the rounds that wait for the connection or for the end of an exchange, the oldest first. */
    private final Set<Long> waitingRounds = new SparseSet<>();

    /** The interval of the round that is in progress, with the requests that follow from it; 0 if there is none. */
    private long runningRoundMillis;

    /** Number of times since the last round that the peer has become idle while a round was waiting. */
    private int turnsOfWaitingRound;

    /** The number of waiting rounds that go before further requests. */
    private int overdueRounds;

    private boolean isProbeWaiting;

    /** Null as long as the connection has carried only pushes and regular rounds between equal nodes. */
    private @Nullable Extras extras;

    /** The state of requests outside regular rounds. Created on demand, since most connections never need it. */
    private record Extras(
            PeerRequests waiting,
            IncomingStreams incoming,
            OutgoingStreams outgoing,
            DigestMemory digests,
            DivergenceChecks divergences) {}

    PeerSync(PeerLink link, SyncParts parts) {
        this.link = link;
        this.parts = parts;
        this.context = parts.context();
        DivergenceChecks ofLastConnection = parts.divergedPeers().take(link.peer());
        if (ofLastConnection != null) {
            extras = newExtras(ofLastConnection);
        }
    }

    /** Returns the conversation that {@link PeerSyncs#create} has made for a link. */
    public static PeerSync of(PeerLink link) {
        return (PeerSync) link.conversation();
    }

    PeerLink link() {
        return link;
    }

    NodeId peer() {
        return link.peer();
    }

    Phase phase() {
        return phase;
    }

    @Override
    public boolean isAwaitingAnswer() {
        return phase == Phase.AWAITING_ANSWER || phase == Phase.RECEIVING_SKETCHES;
    }

    boolean isIdle() {
        return phase == Phase.IDLE;
    }

    // Sending

    /** Sends the most urgent request that waits, other than a repair, if the phase is {@code IDLE}. */
    void sendNextRequest() {
        if (extras != null) {
            extras.waiting.sendNext();
        }
    }

    /** Sends the requests that follow from a message of the peer, or else a waiting request, or else a round. */
    void sendAfterMessage(List<DigestRequest> followUps) {
        tryRequest(followUps);
        if (isIdle()) {
            runningRoundMillis = 0;
            turnsOfWaitingRound += waitingRounds.isEmpty() ? 0 : 1;
        }
        if (turnsOfWaitingRound > MAX_REQUESTS_BEFORE_ROUND) {
            overdueRounds = waitingRounds.size();
        }
        if (overdueRounds > 0) {
            sendWaitingRound();
        }
        if (extras != null) {
            extras.waiting.sendNextWithRepairsFirst();
        }
        sendWaitingRound();
    }

    /** Starts an exchange if the phase is {@code IDLE} and the list is not empty; returns whether it did. */
    boolean tryRequest(List<DigestRequest> wanted) {
        if (phase != Phase.IDLE || wanted.isEmpty()) {
            return false;
        }
        send(wanted, Summary.NONE);
        return true;
    }

    /** Starts an exchange in phase {@code IDLE}. The topics of requests that do not fit into one message become due. */
    void send(List<DigestRequest> wanted, Summary summary) {
        assert phase == Phase.IDLE : "an exchange with " + peer() + " begins in phase " + phase;
        requests = List.copyOf(firstThatFit(wanted));
        this.summary = summary;
        for (DigestRequest left : wanted.subList(requests.size(), wanted.size())) {
            waiting().dueTopics().add(left.topic());
        }
        phase = Phase.AWAITING_ANSWER;
        sentMillis = context.nowMillis();
        if (requestsEntries()) {
            parts.sources().onEntriesRequested(this);
        }
        parts.links().markUsed(link);
        parts.membership().onRequestSent(peer());
        context.count(Counter.EXCHANGES_STARTED, 1);
        Message.Exchange exchange =
                new Message.Exchange(requests, summary, parts.membership().updatesFor(peer()));
        context.add(new Effect.Ask(peer(), exchange, timeoutMillis));
    }

    /** Returns the first requests that together fit into one message, and at least the first one. */
    List<DigestRequest> firstThatFit(List<DigestRequest> wanted) {
        int room = context.config().deltaBytes();
        for (int count = 0; count < wanted.size(); count++) {
            room -= WireSize.request(wanted.get(count));
            if (room < 0 && count > 0) {
                return wanted.subList(0, count);
            }
        }
        return wanted;
    }

    /** Makes the peer answer, for failure detection. An exchange that is in progress serves as the probe. */
    void probe() {
        parts.membership().onRequestSent(peer());
        if (phase == Phase.CONNECTING) {
            isProbeWaiting = true;
        } else if (phase == Phase.IDLE) {
            send(List.of(), Summary.NONE);
        }
    }

    // Regular rounds

    /**
     * Starts the round of an interval as soon as the peer is connected and idle. Returns false, and does nothing, if
     * the last such round is not over: rounds without a gap would shut out the requests that do not wait. The same
     * holds if another exchange {@linkplain #replacesRound replaces} the round.
     */
    boolean addRound(long intervalMillis) {
        boolean isLastUnfinished = runningRoundMillis == intervalMillis || waitingRounds.contains(intervalMillis);
        if (isAwaitingAnswer() && (isLastUnfinished || replacesRound(intervalMillis))) {
            return false;
        }
        parts.membership().onRequestSent(peer());
        waitingRounds.add(intervalMillis);
        sendWaitingRound();
        return true;
    }

    /**
     * Returns whether the exchange in progress replaces a round that is at least as frequent as probes. The first
     * exchanges of a connection do, since they compare all topics. A probe does too: only the jitter of the rounds has
     * caused it, and sending both would add to the idle traffic. A slow exchange does not, since it would replace many
     * rounds in a row.
     */
    private boolean replacesRound(long intervalMillis) {
        long shortMillis = Math.min(SLOW_ROUND_TRIP_MILLIS, intervalMillis / 10);
        boolean isNew = context.nowMillis() - link.openedMillis() < intervalMillis;
        return runningRoundMillis == 0
                && (isNew || requests.isEmpty())
                && intervalMillis <= context.config().detection().interval().toMillis()
                && Math.max(lastRoundTripMillis(), roundTripMillis()) <= shortMillis;
    }

    /** Rounds go one at a time, since several in one exchange could not use their summaries. */
    private void sendWaitingRound() {
        if (isIdle() && !waitingRounds.isEmpty()) {
            turnsOfWaitingRound = 0;
            overdueRounds = Math.max(0, overdueRounds - 1);
            runningRoundMillis = waitingRounds.iterator().next();
            waitingRounds.remove(runningRoundMillis);
            parts.rounds().accept(this, runningRoundMillis);
        }
    }

    // Phase CONNECTING

    Set<Long> waitingRounds() {
        return waitingRounds;
    }

    boolean isProbeWaiting() {
        return isProbeWaiting;
    }

    /** Ends the phase {@code CONNECTING}. The caller has read the rounds and the probe that waited, and sends them. */
    void onConnected() {
        phase = Phase.IDLE;
        waitingRounds.clear();
        isProbeWaiting = false;
    }

    // Phase AWAITING_ANSWER

    /** Returns the requests that the next answer belongs to. */
    List<DigestRequest> requests() {
        return requests;
    }

    Summary summary() {
        return summary;
    }

    long sentMillis() {
        return sentMillis;
    }

    /** Returns the time since the exchange in progress was sent; 0 if there is none. */
    long roundTripMillis() {
        return isAwaitingAnswer() ? context.nowMillis() - sentMillis : 0;
    }

    /** Returns the time after which a request to this peer is probably lost, unless bytes are arriving. */
    long usualAnswerMillis() {
        return parts.roundTrips().timeoutMillis(peer());
    }

    long lastRoundTripMillis() {
        return parts.roundTrips().lastMillis(peer());
    }

    /** See {@link RoundTrips#transferMillis}. */
    long transferMillis() {
        return parts.roundTrips().transferMillis(peer());
    }

    /** Returns whether the answer to the last exchange may contain entries. */
    boolean requestsEntries() {
        for (int i = 0; i < requests.size(); i++) {
            DigestRequest request = requests.get(i);
            if (request instanceof DigestRequest.Fragment
                    || request instanceof DigestRequest.Graft
                    || requestsAnyOrigin(request)) {
                return true;
            }
        }
        return false;
    }

    private static boolean requestsAnyOrigin(DigestRequest request) {
        return request instanceof DigestRequest.Hashed
                || (request.isOfAll() && !(request instanceof DigestRequest.Compare));
    }

    /** Returns whether the answer to the last exchange may bring the next writes of a history. */
    boolean hasRequested(HistoryId history) {
        return requests.stream()
                .filter(request -> request.topic().equals(history.topic()))
                .anyMatch(request -> requestsAnyOrigin(request)
                        || (request instanceof DigestRequest.Fragment fragment
                                && fragment.digest().watermarks().containsKey(history.origin()))
                        || (request instanceof DigestRequest.Graft graft
                                && graft.digest().watermarks().containsKey(history.origin())));
    }

    /** Returns whether this node awaits an answer or a piece with entries from the peer. */
    boolean isFetchingEntries() {
        return (isAwaitingAnswer() && requestsEntries())
                || (extras != null && streams().hasStateStreams());
    }

    /** Ends the wait for an answer. Returns the topics that the exchange was about because they were due. */
    Set<String> onAnswer() {
        if (isAwaitingAnswer()) {
            long roundTripMillis = roundTripMillis();
            parts.roundTrips().onExchangeAnswered(peer(), roundTripMillis, requestsEntries());
            timeoutMillis = Math.clamp(TIMEOUT_FACTOR * roundTripMillis, MIN_TIMEOUT_MILLIS, MAX_TIMEOUT_MILLIS);
        }
        phase = Phase.IDLE;
        for (DigestRequest request : requests) {
            if (request instanceof DigestRequest.Changed changed) {
                digests().sent(changed.topic()).put(changed.changes());
            }
        }
        parts.sources().onExchangeEnded(this);
        requests = List.of();
        summary = Summary.NONE;
        return extras == null ? Set.of() : extras.waiting.onAnswer();
    }

    /** See {@link PeerRequests#takeDigestOnlyTopics}. */
    Set<String> takeDigestOnlyTopics() {
        return extras == null ? Set.of() : extras.waiting.takeDigestOnlyTopics();
    }

    /**
     * Completes the processing of an answer. Returns the follow-up requests that may be sent now: all of them, or none
     * if they have to wait for sketches.
     */
    List<DigestRequest> afterAnswer(List<DigestRequest> followUps) {
        parts.sources().releaseFinished(this, followUps);
        return extras == null ? followUps : extras.incoming.deferIfSketching(followUps);
    }

    /**
     * Ends an exchange that got no answer. The timeout doubles, since it may have been too short (RFC 6298). Due topics
     * and fetches of that exchange are requested again when the retry timer fires.
     */
    public void onTimeout() {
        if (!isAwaitingAnswer()) {
            return;
        }
        context.count(Counter.EXCHANGES_UNANSWERED, 1);
        timeoutMillis = Math.min(MAX_TIMEOUT_MILLIS, 2 * timeoutMillis);
        phase = Phase.IDLE;
        parts.sources().onExchangeEnded(this);
        parts.links().onUnanswered(link, sentMillis);
        summary = Summary.NONE;
        waiting().dueTopics().onUnanswered();
        waiting().takeDigestOnlyTopics();
        for (String topic : parts.sources().fetchedWithoutStream(this)) {
            waiting().dueTopics().add(topic);
            parts.sources().release(topic, this);
        }
        waiting().armRetry();
        runningRoundMillis = 0;
        sendWaitingRound();
    }

    // Phase RECEIVING_SKETCHES

    void onSketchBegun() {
        phase = Phase.RECEIVING_SKETCHES;
    }

    void onSketchesEnded() {
        phase = Phase.IDLE;
    }

    // For the rest of the core

    /** Adds the topics in which one of the two nodes has been behind the other since that time. */
    void addBacklogs(long sinceMillis, Set<Backlog> backlogs) {
        Consumer<String> ofPeer = topic -> backlogs.add(new Backlog(topic, context.self(), peer()));
        Consumer<String> own = topic -> backlogs.add(new Backlog(topic, peer(), context.self()));
        link.pushes().topicsBehindSince(sinceMillis).forEach(ofPeer);
        parts.sources().topicsBehindSince(this, sinceMillis).forEach(own);
        if (extras != null) {
            outgoing().topicsStreamedSince(sinceMillis, context.nowMillis()).forEach(ofPeer);
            streams().topicsStreamedSince(sinceMillis).forEach(own);
        }
    }

    /** Returns whether the stream that this request has opened is still needed. */
    public boolean isWanted(Message.Request request) {
        return streams().isWanted(request);
    }

    /** Does at most one slice of the work that receiving a piece needs, and returns whether none is left. */
    public boolean computeSlice(Message.Piece piece) {
        return !(piece instanceof Message.StateSymbols symbols) || divergences().computeSlice(symbols);
    }

    /** Handles a stream that has ended early, by an error or a timeout. */
    public void onStreamBroken(Message.Request request) {
        streams().onBroken(request);
    }

    /**
     * Repeats requests that have not had their result.
     *
     * @param linkNumber the connection for which the timer was set; a timer of an earlier one is ignored
     */
    public void onRetryTimer(long linkNumber) {
        if (linkNumber == link.number()) {
            waiting().onRetryTimer();
        }
    }

    // For the connection pool

    @Override
    public boolean isQuiet() {
        if (isAwaitingAnswer() || isProbeWaiting || !waitingRounds.isEmpty()) {
            return false;
        }
        return extras == null
                || (waiting().isEmpty()
                        && !streams().hasStateStreams()
                        && !outgoing().isActive(context.nowMillis())
                        && !divergences().isRepairing());
    }

    @Override
    public void forget(String topic) {
        requests = requests.stream()
                .filter(request -> !request.topic().equals(topic))
                .toList();
        if (extras != null) {
            waiting().forget(topic);
            streams().forget(topic);
            digests().forget(topic);
            divergences().forget(topic);
        }
    }

    @Override
    public void close() {
        parts.sources().onClosed(this);
        if (extras != null) {
            waiting().onClosed();
            parts.divergedPeers().keep(peer(), divergences());
        }
    }

    // Parts of the state

    MissingWrites missingOf(OpenTopic topic) {
        return parts.missingWrites().apply(topic.name());
    }

    PeerRequests waiting() {
        return extras().waiting;
    }

    /** See {@link DueTopics#leftToPeer}. */
    @Nullable
    Digest leftToFetch(String topic) {
        return extras == null ? null : waiting().dueTopics().leftToPeer(topic);
    }

    IncomingStreams streams() {
        return extras().incoming;
    }

    OutgoingStreams outgoing() {
        return extras().outgoing;
    }

    DigestMemory digests() {
        return extras().digests;
    }

    DivergenceChecks divergences() {
        return extras().divergences;
    }

    /** Returns null if the peer's state of this topic has never been checked. Allocates nothing, for each push. */
    DivergenceChecks.@Nullable Check findDivergenceCheck(String topic) {
        return extras == null ? null : divergences().find(topic);
    }

    private Extras extras() {
        if (extras == null) {
            extras = newExtras(new DivergenceChecks());
        }
        return extras;
    }

    private Extras newExtras(DivergenceChecks divergences) {
        return new Extras(
                new PeerRequests(this, parts),
                new IncomingStreams(this, parts),
                new OutgoingStreams(),
                new DigestMemory(),
                divergences);
    }
}
