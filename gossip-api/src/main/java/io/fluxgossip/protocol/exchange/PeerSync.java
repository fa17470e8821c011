package io.fluxgossip.protocol.exchange;

import io.fluxgossip.model.Digest;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.context.Alarm;
import io.fluxgossip.protocol.context.Backlog;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.Counter;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.context.FollowUp;
import io.fluxgossip.protocol.context.RttEstimator;
import io.fluxgossip.protocol.context.SparseSet;
import io.fluxgossip.protocol.context.Timer;
import io.fluxgossip.protocol.link.ConnectionPool;
import io.fluxgossip.protocol.link.Conversation;
import io.fluxgossip.protocol.link.HistoryId;
import io.fluxgossip.protocol.link.PeerLink;
import io.fluxgossip.protocol.membership.Membership;
import io.fluxgossip.protocol.message.DigestRequest;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.Summary;
import io.fluxgossip.protocol.message.WireSize;
import io.fluxgossip.protocol.sketch.IncomingDigestSketch;
import io.fluxgossip.protocol.topic.OpenTopic;
import io.fluxgossip.protocol.topic.Topics;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The conversation with one peer over one connection. It sends all exchanges to that peer, one at a time, and remembers
 * what has to be requested next.
 *
 * <pre>
 *                 connected              send                      answer with a sketch
 *   CONNECTING ──────────────► IDLE ──────────► AWAITING_ANSWER ──────────────────────► RECEIVING_SKETCHES
 *                               ▲                      │                                        │
 *                               ├──────────────────────┘ answer, or timeout                     │
 *                               └───────────────────────────────────────────────────────────────┘ last sketch ended
 * </pre>
 *
 * <p>Regular rounds, probes and {@link #tryRequest} start an exchange if the phase is {@code IDLE}, and are skipped
 * otherwise. Requests that must not be skipped wait here, and {@link #sendNextRequest} chooses among them.
 *
 * <p>Entries that do not fit into an answer arrive as a <i>state stream</i>. Such streams run next to exchanges, in any
 * phase, and at most one for each topic.
 *
 * <p>A gap is requested by an exchange about its origin only. Without an answer in the usual time
 * ({@code RttEstimator}; 0.5 s until one is measured) the node asks again, and another peer if the first has not
 * answered. If the gap stays, it asks at the 1st, 2nd, 4th and every 8th check, up to the 64th.
 */
public final class PeerSync implements Conversation {

    /** Timeout of the first exchange, and the lower limit of later timeouts. */
    static final long MIN_TIMEOUT_MILLIS = 2_000;

    static final long MAX_TIMEOUT_MILLIS = 16_000;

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
    private final CoreContext context;
    private final Topics topics;
    private final ConnectionPool links;
    private final Membership membership;
    private final Sources sources;
    private final DivergedPeers divergedPeers;

    /** Round trips of the exchanges with all peers; the delay of retries is derived from them. */
    private final RttEstimator roundTrips;

    private final SummaryBackoff summaryBackoff = new SummaryBackoff();

    private Phase phase = Phase.CONNECTING;
    private long timeoutMillis = MIN_TIMEOUT_MILLIS;
    private long sentMillis;
    private long lastRoundTripMillis;
    private long shortestRoundTripMillis = Long.MAX_VALUE;

    /** The last answer with bulk, if it took noticeably long. */
    private Sources.@Nullable Delivery slowDelivery;

    /** The requests of the last exchange, until its answer arrives. */
    private List<DigestRequest> requests = List.of();

    /** The intervals of the rounds that wait for the connection. */
    private final Set<Long> waitingRounds = new SparseSet<>();

    private boolean isProbeWaiting;

    /** Null as long as the connection has carried only pushes and regular rounds between equal nodes. */
    private @Nullable Repairs repairs;

    /** The state of requests outside regular rounds. Created on demand, since most connections never need it. */
    private final class Repairs {
        final DueTopics dueTopics = new DueTopics();
        final Gaps gaps = new Gaps(topics::knownUpTo);
        final IncomingStreams streams = new IncomingStreams();
        final OutgoingStreams outgoing = new OutgoingStreams();
        final DigestMemory digests = new DigestMemory();
        final Set<String> visiting = new SparseSet<>();
        final Set<String> wantedDigests = new SparseSet<>();
        final Alarm retry = new Alarm(context, Timer.of(Timer.Kind.RETRY, link.peer(), link.number()));
        final DivergenceChecks divergences;

        Repairs(DivergenceChecks divergences) {
            this.divergences = divergences;
        }
    }

    PeerSync(
            PeerLink link,
            CoreContext context,
            Topics topics,
            ConnectionPool links,
            Membership membership,
            Sources sources,
            DivergedPeers divergedPeers,
            RttEstimator roundTrips) {
        this.link = link;
        this.context = context;
        this.topics = topics;
        this.links = links;
        this.membership = membership;
        this.sources = sources;
        this.divergedPeers = divergedPeers;
        this.roundTrips = roundTrips;
        DivergenceChecks ofLastConnection = divergedPeers.take(link.peer());
        if (ofLastConnection != null) {
            repairs = new Repairs(ofLastConnection);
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

    // Choosing the next request

    /**
     * Sends the most urgent request that waits, if the phase is {@code IDLE}. The order is:
     *
     * <ol>
     *   <li>the requests that follow from the answer just processed, so that its exchange is completed;
     *   <li>single writes that repair a divergence;
     *   <li>gaps that pushes or announcements of this peer have shown;
     *   <li>digests for which a call waits;
     *   <li>topics that are due, for example because they were just opened;
     *   <li>topics that visit this peer.
     * </ol>
     *
     * @param mayRepair false to leave repairs until the peer's next message
     */
    void sendNextRequest(List<DigestRequest> followUps, boolean mayRepair) {
        tryRequest(followUps);
        if (repairs == null) {
            return;
        }
        if (mayRepair) {
            requestRepair();
        }
        requestGaps();
        requestDigests();
        requestDueTopics();
        requestVisits();
    }

    /** Sends the next request for gaps or due topics, after this node has added some. */
    void sendNextRequest() {
        sendNextRequest(List.of(), /* mayRepair= */ false);
    }

    private void requestRepair() {
        for (DivergenceChecks.Check check : divergences().withRequests()) {
            DigestRequest.Writes next = check.nextRequest();
            if (next != null && tryRequest(List.of(next))) {
                check.removeRequest();
            }
        }
    }

    private void requestGaps() {
        List<DigestRequest> due = gaps().dueRequests(history -> sources.isExpectedOtherwise(history, this));
        if (tryRequest(due)) {
            context.count(Counter.GAP_PULLS, 1);
            gaps().onRequested(due);
            armRetry();
        } else if (phase == Phase.IDLE && gaps().hasUnrequested()) {
            armRetry(); // The other source may stall.
        }
    }

    /** Asks for the peer's digest of a topic at the end of this input, together with other topics. */
    void wantDigest(String topic) {
        repairs().wantedDigests.add(topic);
        context.defer(FollowUp.FETCHES);
    }

    private void requestDigests() {
        Set<String> wanted = repairs().wantedDigests;
        if (phase == Phase.IDLE && !wanted.isEmpty()) {
            List<DigestRequest> all = wanted.stream()
                    .map(topic -> topics.get(topic).compareRequestForDigest())
                    .toList();
            send(fitting(all, context.config().deltaBytes()), Summary.NONE);
            List<String> requested = requests.stream().map(DigestRequest::topic).toList();
            requested.forEach(wanted::remove);
            dueTopics().onRequested(requested);
        }
    }

    /** Topics that are being fetched from another peer stay due, and are compared when that has ended. */
    private void requestDueTopics() {
        if (dueTopics().due().isEmpty() || phase != Phase.IDLE) {
            return;
        }
        List<DigestRequest> comparisons = dueTopics().due().stream()
                .filter(topic -> sources.isAvailableTo(topic, this))
                .map(topic -> isTransferring(topic)
                        ? topics.get(topic).compareRequestForDigest()
                        : DigestForms.initialRequest(topics.get(topic), this::digests, context))
                .toList();
        if (tryRequest(comparisons)) {
            dueTopics().onRequested(requests.stream().map(DigestRequest::topic).toList());
        }
    }

    /** Compares topics as a regular round does, as soon as the peer is connected and idle. */
    void visit(Collection<OpenTopic> visitors) {
        visitors.forEach(topic -> repairs().visiting.add(topic.name()));
        sendNextRequest();
    }

    private void requestVisits() {
        Set<String> visiting = repairs().visiting;
        if (phase == Phase.IDLE && !visiting.isEmpty()) {
            send(
                    visiting.stream()
                            .map(topic -> topics.get(topic).compareRequest())
                            .toList(),
                    Summary.NONE);
            visiting.clear();
        }
    }

    // Sending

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
        requests = List.copyOf(fitting(wanted, context.config().deltaBytes()));
        for (DigestRequest left : wanted.subList(requests.size(), wanted.size())) {
            dueTopics().add(left.topic());
        }
        phase = Phase.AWAITING_ANSWER;
        sentMillis = context.nowMillis();
        if (requestsEntries()) {
            sources.onEntriesRequested(this);
        }
        links.markUsed(link);
        membership.onRequestSent(peer());
        context.count(Counter.EXCHANGES_STARTED, 1);
        Message.Exchange exchange = new Message.Exchange(requests, summary, membership.updatesFor(peer()));
        context.add(new Effect.Ask(peer(), exchange, timeoutMillis));
    }

    /** Returns the first requests that together fit into {@code maxBytes}, and at least the first one. */
    private static List<DigestRequest> fitting(List<DigestRequest> requests, int maxBytes) {
        int room = maxBytes;
        for (int count = 0; count < requests.size(); count++) {
            room -= WireSize.request(requests.get(count));
            if (room < 0 && count > 0) {
                return requests.subList(0, count);
            }
        }
        return requests;
    }

    /** Makes the peer answer, for failure detection. An exchange that is in progress serves as the probe. */
    void probe() {
        membership.onRequestSent(peer());
        if (phase == Phase.CONNECTING) {
            isProbeWaiting = true;
        } else if (phase == Phase.IDLE) {
            send(List.of(), Summary.NONE);
        }
    }

    // Phase CONNECTING

    /** Postpones the round of an interval until the connection is open. */
    void deferRound(long intervalMillis) {
        membership.onRequestSent(peer());
        waitingRounds.add(intervalMillis);
    }

    Set<Long> waitingRounds() {
        return waitingRounds;
    }

    boolean isProbeWaiting() {
        return isProbeWaiting;
    }

    /** Ends the phase {@code CONNECTING}. The caller has read the rounds and the probe that waited, and sends them. */
    void onConnected() {
        if (phase == Phase.CONNECTING) {
            phase = Phase.IDLE;
        }
        waitingRounds.clear();
        isProbeWaiting = false;
    }

    // Phase AWAITING_ANSWER

    /** Returns the requests that the next answer belongs to. */
    List<DigestRequest> requests() {
        return requests;
    }

    long sentMillis() {
        return sentMillis;
    }

    /** Returns the time since the exchange in progress was sent; 0 if there is none. */
    long roundTripMillis() {
        return isAwaitingAnswer() ? context.nowMillis() - sentMillis : 0;
    }

    /** Returns whether the last exchange, or the one in progress, has taken longer than this. */
    boolean isSlowerThan(long millis) {
        return Math.max(lastRoundTripMillis, roundTripMillis()) > millis;
    }

    /** Returns the time after which a request to this peer is probably lost, unless bytes are arriving. */
    long usualAnswerMillis() {
        return Math.max(roundTrips.timeoutMillis(), Math.min(MIN_TIMEOUT_MILLIS, lastRoundTripMillis * 3 / 2));
    }

    /** Returns how much longer the last answer has taken than the quickest one without entries, if there was one. */
    long transferMillis() {
        return lastRoundTripMillis - (shortestRoundTripMillis == Long.MAX_VALUE ? 0 : shortestRoundTripMillis);
    }

    Sources.@Nullable Delivery slowDelivery() {
        return slowDelivery;
    }

    void setSlowDelivery(Sources.@Nullable Delivery delivery) {
        slowDelivery = delivery;
    }

    private boolean requestsEntries() {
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
                || (repairs != null && streams().hasStateStreams());
    }

    /** Ends the wait for an answer. Returns the topics that the exchange was about because they were due. */
    Set<String> onAnswer() {
        if (isAwaitingAnswer()) {
            long roundTripMillis = roundTripMillis();
            roundTrips.addSample(roundTripMillis);
            lastRoundTripMillis = roundTripMillis;
            if (!requestsEntries()) {
                shortestRoundTripMillis = Math.min(shortestRoundTripMillis, roundTripMillis);
            }
            timeoutMillis =
                    Math.min(MAX_TIMEOUT_MILLIS, Math.max(MIN_TIMEOUT_MILLIS, TIMEOUT_FACTOR * roundTripMillis));
        }
        phase = Phase.IDLE;
        for (DigestRequest request : requests) {
            if (request instanceof DigestRequest.Changed changed) {
                digests().sent(changed.topic()).put(changed.changes());
            }
        }
        sources.onExchangeEnded(this);
        requests = List.of();
        if (repairs == null) {
            return Set.of();
        }
        gaps().onAnswered();
        return dueTopics().onAnswered();
    }

    /**
     * Completes the processing of an answer. Returns the follow-up requests that may be sent now: all of them, or none
     * if they have to wait for sketches.
     */
    List<DigestRequest> afterAnswer(List<DigestRequest> followUps) {
        if (sources.isAnyTopicFetched()) {
            for (String topic : topics.names()) {
                if (isSourceWithoutStream(topic) && !isAbout(followUps, topic)) {
                    releaseSource(topic);
                }
            }
        }
        if (repairs != null && streams().hasSketches()) {
            streams().deferUntilSketchesEnd(followUps);
            return List.of();
        }
        return followUps;
    }

    private static boolean isAbout(List<DigestRequest> requests, String topic) {
        return requests.stream().anyMatch(request -> request.topic().equals(topic));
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
        sources.onExchangeEnded(this);
        links.renewIfSilent(peer(), sentMillis);
        summaryBackoff.abandonRound();
        dueTopics().onUnanswered();
        for (String topic : topics.names()) {
            if (isSourceWithoutStream(topic)) {
                dueTopics().add(topic);
                releaseSource(topic);
            }
        }
        armRetry();
    }

    // Phase RECEIVING_SKETCHES

    /** Requests more symbols of a sketch of the peer's digest, whose first symbols in the answer were not enough. */
    void beginSketch(String topic, IncomingDigestSketch sketch) {
        phase = Phase.RECEIVING_SKETCHES;
        if (streams().beginSketch(topic, sketch)) {
            context.add(new Effect.Stream(peer(), sketch.requestForMore()));
        }
    }

    /** Ends the sketch of a topic. After the last sketch, the follow-up requests of all are sent as one exchange. */
    void endSketch(String topic, List<DigestRequest> followUps) {
        streams().deferUntilSketchesEnd(followUps);
        if (streams().endSketch(topic)) {
            phase = Phase.IDLE;
            tryRequest(streams().takeDeferred().stream()
                    .map(this::withCurrentFingerprint)
                    .toList());
        }
    }

    private DigestRequest withCurrentFingerprint(DigestRequest request) {
        if (!(request instanceof DigestRequest.Compare compare)) {
            return request;
        }
        OpenTopic topic = topics.get(compare.topic());
        return compare.outright() ? topic.compareRequestForDigest() : topic.compareRequest();
    }

    // Fetching entries

    /**
     * Makes this peer the one from which a topic is fetched. Returns false if that is another peer at the moment; the
     * topic is then due, and compared with this peer afterwards.
     */
    boolean claimSource(OpenTopic topic) {
        boolean isClaimed = sources.claim(topic.name(), this);
        if (!isClaimed) {
            dueTopics().add(topic.name());
        }
        return isClaimed;
    }

    private boolean isSourceWithoutStream(String topic) {
        return sources.isSource(topic, this) && !streams().hasStateStream(topic);
    }

    /** Lets other peers be the source of a topic. Those that waited for it are asked at the end of the input. */
    void releaseSource(String topic) {
        if (sources.release(topic, this)) {
            context.defer(FollowUp.FETCHES);
        }
    }

    /** Streams the peer's entries beyond a digest, unless they are arriving in another way. */
    void fetchState(OpenTopic topic, Digest known) {
        if (claimSource(topic)) {
            streamWithout(topic, known, sources.originsFromOthers(topic.name(), this));
        }
    }

    private void streamWithout(OpenTopic topic, Digest known, List<NodeId> leftOut) {
        NavigableMap<NodeId, Long> watermarks = new TreeMap<>(known.watermarks());
        leftOut.forEach(origin -> watermarks.put(origin, IncomingStreams.LEFT_OUT));
        streamState(topic, new Digest(watermarks));
        if (!leftOut.isEmpty()) {
            streams().compareAfterwards(topic.name());
        }
    }

    /** Replaces the stream by which a topic is being fetched with one that leaves out further origins. */
    void leaveOutOfStream(OpenTopic topic, List<NodeId> origins) {
        Message.StateRequest running = streams().stateRequest(topic.name());
        if (running == null || !sources.isSource(topic.name(), this)) {
            return;
        }
        Set<NodeId> leftOut = new TreeSet<>(running.digest()
                .where((origin, watermark) -> watermark == IncomingStreams.LEFT_OUT)
                .watermarks()
                .keySet());
        if (leftOut.addAll(origins)) {
            streams().endState(topic.name());
            streamWithout(topic, topic.replica().knownDigest(), List.copyOf(leftOut));
        }
    }

    /** Returns whether a topic is being streamed, and no piece has arrived for this time. */
    boolean hasStalled(String topic, long millis) {
        return streams().hasStateStream(topic)
                && context.nowMillis() - streams().progressMillis() >= millis;
    }

    /** Returns whether bulk of a topic is arriving from any peer, so that a comparison must not bring entries. */
    boolean isTransferring(String topic) {
        return sources.isTransferring(topic);
    }

    /** Adds the topics in which one of the two nodes has been behind the other since that time. */
    void addBacklogs(long sinceMillis, Set<Backlog> backlogs) {
        Consumer<String> ofPeer = topic -> backlogs.add(new Backlog(topic, context.self(), peer()));
        Consumer<String> own = topic -> backlogs.add(new Backlog(topic, peer(), context.self()));
        link.pushes().topicsBehindSince(sinceMillis).forEach(ofPeer);
        sources.topicsBehindSince(this, sinceMillis).forEach(own);
        if (repairs != null) {
            outgoing().topicsStreamedSince(sinceMillis, context.nowMillis()).forEach(ofPeer);
            streams().topicsStreamedSince(sinceMillis).forEach(own);
        }
    }

    /**
     * Streams the peer's entries beyond a digest; all of them if it is empty. If a stream of this topic is running
     * already, the topic becomes due when that stream ends.
     */
    void streamState(OpenTopic topic, Digest known) {
        long recentMillis = topic.ageOfAwaitedEvents();
        Message.StateRequest request = new Message.StateRequest(topic.name(), known, recentMillis);
        if (streams().beginState(topic.name(), request, context.nowMillis())) {
            if (known.isEmpty() && recentMillis == 0) {
                streams().trackDifference(topic.name(), new StateDifference(topic.replica()));
            }
            context.count(Counter.STREAMS_STARTED, 1);
            context.add(new Effect.Stream(peer(), request));
        }
    }

    void endStateStream(String topic) {
        if (streams().endState(topic)) {
            dueTopics().add(topic);
        }
        releaseSource(topic);
    }

    /** Ends a state stream before its last piece. The topic is compared again when the retry timer fires. */
    void abortStateStream(String topic) {
        endStateStream(topic);
        dueTopics().postpone(topic);
        armRetry();
    }

    // Streams of all kinds

    /** Returns whether the stream that this request has opened is still needed. */
    public boolean isWanted(Message.Request request) {
        return request instanceof Message.StateSketchRequest sketch
                ? divergences().isWanted(sketch)
                : streams().isWanted(request);
    }

    /** Handles a stream that has ended early, by an error or a timeout. */
    public void onStreamBroken(Message.Request request) {
        if (!isWanted(request)) {
            return;
        }
        String topic = request.topic();
        if (request instanceof Message.StateRequest) {
            abortStateStream(topic);
        } else if (request instanceof Message.StateSketchRequest) {
            divergences().of(topic).endSketch();
        } else {
            IncomingDigestSketch sketch = Objects.requireNonNull(streams().sketch(topic));
            endSketch(topic, List.of(sketch.fallbackRequest()));
        }
    }

    // Retries

    private void armRetry() {
        repairs().retry.arm(usualAnswerMillis());
    }

    /**
     * Repeats requests that have not had their result. Gaps go to another peer if this one has not answered.
     *
     * @param linkNumber the connection for which the timer was set; a timer of an earlier one is ignored
     */
    public void onRetryTimer(long linkNumber) {
        if (linkNumber != link.number()) {
            return;
        }
        repairs().retry.onFired();
        dueTopics().resumePostponed();
        if (!sources.isAnswerExpected(this)) {
            PeerSync gapSource = isAwaitingAnswer() ? randomIdlePeer().orElse(this) : this;
            gaps().check(gapSource.gaps());
            gapSource.sendNextRequest();
        } else if (!requestsEntries()) {
            gaps().check(gaps()); // On a busy line some comparison is nearly always in progress.
        }
        sendNextRequest();
        boolean isWorkLeft = gaps().hasUnrequested()
                || gaps().hasUnfilled()
                || !dueTopics().due().isEmpty();
        if (isWorkLeft) {
            armRetry();
        }
    }

    private Optional<PeerSync> randomIdlePeer() {
        List<PeerSync> idle = links.up().stream()
                .map(PeerSync::of)
                .filter(other -> other.phase == Phase.IDLE)
                .toList();
        return idle.isEmpty()
                ? Optional.empty()
                : Optional.of(idle.get(context.random().nextInt(idle.size())));
    }

    // For the connection pool

    @Override
    public boolean isQuiet() {
        if (isAwaitingAnswer() || isProbeWaiting || !waitingRounds.isEmpty()) {
            return false;
        }
        return repairs == null
                || (dueTopics().due().isEmpty()
                        && repairs.wantedDigests.isEmpty()
                        && repairs.visiting.isEmpty()
                        && !gaps().hasUnrequested()
                        && !streams().hasStateStreams()
                        && !outgoing().isActive(context.nowMillis())
                        && !divergences().isRepairing());
    }

    @Override
    public void forget(String topic) {
        requests = requests.stream()
                .filter(request -> !request.topic().equals(topic))
                .toList();
        if (repairs != null) {
            dueTopics().forget(topic);
            repairs.visiting.remove(topic);
            repairs.wantedDigests.remove(topic);
            streams().forget(topic);
            digests().forget(topic);
            divergences().forget(topic);
            gaps().forget(topic);
        }
    }

    @Override
    public void close() {
        sources.onClosed(this);
        if (repairs != null) {
            divergedPeers.keep(peer(), divergences());
        }
    }

    // Parts of the state

    SummaryBackoff summaryBackoff() {
        return summaryBackoff;
    }

    DueTopics dueTopics() {
        return repairs().dueTopics;
    }

    /** Whether the peer is believed to download many entries of a topic, from this node or another. */
    boolean isFetching(String topic) {
        return repairs != null && dueTopics().isLeftToPeer(topic);
    }

    Gaps gaps() {
        return repairs().gaps;
    }

    IncomingStreams streams() {
        return repairs().streams;
    }

    OutgoingStreams outgoing() {
        return repairs().outgoing;
    }

    DigestMemory digests() {
        return repairs().digests;
    }

    /** Compares a topic at once, and again later if a report that it is closed may overtake that. */
    void compareNow(String topic) {
        dueTopics().add(topic);
        if (link.pushes().mayBeReportingClosed(context.nowMillis())) {
            dueTopics().postpone(topic);
            armRetry();
        }
        sendNextRequest();
    }

    DivergenceChecks divergences() {
        return repairs().divergences;
    }

    /** Returns null if the peer's state of this topic has never been checked. Allocates nothing, for each push. */
    DivergenceChecks.@Nullable Check findDivergenceCheck(String topic) {
        return repairs == null ? null : divergences().find(topic);
    }

    private Repairs repairs() {
        if (repairs == null) {
            repairs = new Repairs(new DivergenceChecks());
        }
        return repairs;
    }
}
