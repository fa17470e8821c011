package io.fluxgossip.protocol.exchange;

import io.fluxgossip.model.Digest;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Fingerprint;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.broadcast.PushScheduler;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.Counter;
import io.fluxgossip.protocol.context.SparseSet;
import io.fluxgossip.protocol.exchange.MissingWrite.Evidence;
import io.fluxgossip.protocol.exchange.SegmentApplier.Coverage;
import io.fluxgossip.protocol.link.ConnectionPool;
import io.fluxgossip.protocol.link.HistoryId;
import io.fluxgossip.protocol.membership.Membership;
import io.fluxgossip.protocol.message.Delta;
import io.fluxgossip.protocol.message.DigestRequest;
import io.fluxgossip.protocol.message.DigestResponse;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.Segment;
import io.fluxgossip.protocol.message.TopicState;
import io.fluxgossip.protocol.sketch.HashedDigest;
import io.fluxgossip.protocol.sketch.HashedOrigins;
import io.fluxgossip.protocol.sketch.IncomingDigestSketch;
import io.fluxgossip.protocol.sketch.PeerDigest;
import io.fluxgossip.protocol.store.StateSum;
import io.fluxgossip.protocol.topic.OpenTopic;
import io.fluxgossip.protocol.topic.Topics;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The side of an exchange that has sent the request. It processes the peer's answer, and the streams that follow it.
 *
 * <p>An answer has a response for each topic that differs. A response contains entries, which are applied, or the
 * peer's digest in some form: complete, with hashed origins, or as the beginning of a sketch. For a digest,
 * {@link Comparison} plans what is pushed, requested or streamed, and this class carries that out. Methods that return
 * a list of requests return these <i>follow-up requests</i>, which {@link PeerSync} sends next.
 */
public record ExchangeInitiator(
        CoreContext context,
        Topics topics,
        ConnectionPool links,
        Membership membership,
        PushScheduler pushScheduler,
        Rounds rounds,
        DivergenceRepairs repairs,
        SegmentApplier segments,
        Sources sources,
        RangeProofs proofs) {

    /** Number of pieces in a row without a new entry, after which a stream is continued without their origins. */
    private static final int MAX_REPEATED_PIECES = 2;

    // Answers

    /** Processes the peer's clock, its member updates, and the response for each topic. */
    List<DigestRequest> onAnswer(PeerSync sync, Message.Answer answer) {
        NodeId peer = sync.peer();
        if (answer.clockMillis() > 0) {
            context.compareClock(peer, answer.clockMillis(), sync.roundTripMillis());
        }
        List<DigestRequest> requests = sync.requests();
        long summarizedMillis = sync.summary().intervalMillis();
        Set<String> dueTopics = sync.onAnswer();
        Set<String> digestOnlyTopics = sync.takeDigestOnlyTopics();
        membership.onOwnStateDelivered(peer);
        membership.merge(peer, answer.memberUpdates());
        membership.onAnswerReceived();
        List<DigestRequest> followUps = rounds.onAnswer(sync, requests, summarizedMillis, answer);
        if (!proofs.openTopics().isEmpty()) {
            advanceProofs(sync, requests, summarizedMillis, answer);
        }
        if (!answer.responses().isEmpty()) {
            followUps = new ArrayList<>(followUps);
            followUps.addAll(new Responses(sync, requests, dueTopics, digestOnlyTopics).process(answer.responses()));
        }
        return sync.afterAnswer(followUps);
    }

    /**
     * Passes the answer to the {@link RangeProofs}. A topic without a response is equal on both nodes, or is proven.
     *
     * @param summarizedMillis the interval of the topics that the exchange has summarized; 0 if it had no summary
     */
    private void advanceProofs(
            PeerSync sync, List<DigestRequest> requests, long summarizedMillis, Message.Answer answer) {
        Map<String, DigestResponse> responses = new HashMap<>();
        answer.responses().forEach(response -> responses.putIfAbsent(response.topic(), response));
        boolean isPeerReady = answer.topicState() == TopicState.READY;
        for (DigestRequest request : requests) {
            OpenTopic topic = topics.get(request.topic());
            DigestResponse response = responses.get(topic.name());
            if (request instanceof DigestRequest.Proof asked
                    && !answer.notOpen().contains(topic.name())) {
                DigestResponse.Proof all = new DigestResponse.Proof(topic.name(), Delta.EMPTY, List.of());
                if (Objects.requireNonNullElse(response, all) instanceof DigestResponse.Proof proof) {
                    proofs.onResponse(sync.peer(), topic, asked, proof);
                }
            } else if (request.isOfAll() && (response == null || response instanceof DigestResponse.Equal)) {
                proofs.onHoldsAllOf(sync, topic, isPeerReady);
            }
        }
        if (summarizedMillis > 0 && !answer.differs()) {
            proofs.openTopics().stream()
                    .filter(topic -> rounds.isSummarized(topic, summarizedMillis))
                    .forEach(topic -> proofs.onHoldsAllOf(sync, topic, /* isPeerReady= */ false));
        }
    }

    /** Processes the responses of one answer. Responses for topics that are not open are ignored. */
    private final class Responses {

        private final NodeId peer;
        private final PeerSync sync;

        /** The requests that the responses belong to. */
        private final List<DigestRequest> requests;

        /** The topics that are compared because they were due, and not in a regular round. */
        private final Set<String> dueTopics;

        /** The topics for which this exchange fetches only the digest, and no writes. */
        private final Set<String> digestOnlyTopics;

        /** The topics whose requests allowed a sketch as the response; null until the first sketch. */
        private @Nullable Set<String> sketchable;

        Responses(PeerSync sync, List<DigestRequest> requests, Set<String> dueTopics, Set<String> digestOnlyTopics) {
            this.peer = sync.peer();
            this.sync = sync;
            this.requests = requests;
            this.dueTopics = dueTopics;
            this.digestOnlyTopics = digestOnlyTopics;
        }

        /** Only the first response for each topic is processed. */
        List<DigestRequest> process(List<DigestResponse> responses) {
            List<DigestRequest> followUps = new ArrayList<>();
            Set<String> processed = new SparseSet<>();
            for (DigestResponse response : responses) {
                OpenTopic topic = processed.add(response.topic()) ? topics.findForPeer(peer, response.topic()) : null;
                if (topic != null) {
                    followUps.addAll(process(topic, response));
                }
            }
            return followUps;
        }

        private List<DigestRequest> process(OpenTopic topic, DigestResponse response) {
            return switch (response) {
                case DigestResponse.Differs differs -> onDigest(topic, differs);
                case DigestResponse.Listed listed -> onHashedDigest(topic, listed);
                case DigestResponse.Sketched sketched ->
                    isSketchAllowed(topic.name()) ? exchangeOf(topic).beginSketch(sketched) : List.of();
                case DigestResponse.Found found -> onFound(topic, found);
                case DigestResponse.Lacking lacking -> onLacking(topic, lacking);
                case DigestResponse.Diverged diverged -> onDiverged(topic, diverged);
                case DigestResponse.Equal equal -> {
                    topic.agreement().onPeerState(peer, equal.state(), equal.holders());
                    yield List.of();
                }
                case DigestResponse.Forgot _ -> {
                    sync.digests().sent(topic.name()).clear(); // The next round sends the whole digest.
                    yield List.of();
                }
                case DigestResponse.Proof _ -> List.of(); // advanceProofs has applied it.
            };
        }

        private List<DigestRequest> onDigest(OpenTopic topic, DigestResponse.Differs differs) {
            return digestOnlyTopics.contains(topic.name())
                    ? List.of()
                    : exchangeOf(topic)
                            .compare(PeerDigest.of(topic.name(), differs.digest()), new StateSum(differs.state()));
        }

        private List<DigestRequest> onHashedDigest(OpenTopic topic, DigestResponse.Listed listed) {
            HashedOrigins origins = new HashedOrigins(listed.key(), topic.replica());
            PeerDigest digest = new HashedDigest(topic.name(), listed.key(), origins, listed.held());
            return exchangeOf(topic).compare(digest, new StateSum(listed.state()));
        }

        private boolean isSketchAllowed(String topic) {
            if (sketchable == null) {
                sketchable = requests.stream()
                        .filter(request -> request instanceof DigestRequest.Compare compare && !compare.outright())
                        .map(DigestRequest::topic)
                        .collect(Collectors.toSet());
            }
            return sketchable.contains(topic);
        }

        private TopicExchange exchangeOf(OpenTopic topic) {
            return new TopicExchange(topic, sync, dueTopics.contains(topic.name()));
        }

        /**
         * The peer has sent single entries: those that were requested by version, or those that were not in this node's
         * Bloom filter. If a filter has brought nothing new, or not everything, digests are compared next.
         */
        private List<DigestRequest> onFound(OpenTopic topic, DigestResponse.Found found) {

            for (DigestRequest request : requests) {
                if (request instanceof DigestRequest.Writes writes
                        && writes.topic().equals(found.topic())) {
                    boolean isRepair = sync.divergences().of(topic.name()).isOfRepair(writes);
                    apply(sync, topic, found.delta(), Coverage.MAY_HAVE_GAPS, isRepair);
                    repairs.onWritesReceived(sync, topic, writes, found);
                    return List.of();
                }
            }
            List<Segment> duplicates =
                    segments.applyRequested(topic, found.delta(), Coverage.MAY_HAVE_GAPS, sync.peer());
            boolean hasNewEntries = duplicates.size() < found.delta().segments().size();
            return hasNewEntries && !found.more()
                    ? List.of()
                    : List.of(topic.fingerprints().compareRequestForDigest());
        }

        /** The peer has sent segments that this node lacks, and names the origins in which it is behind itself. */
        private List<DigestRequest> onLacking(OpenTopic topic, DigestResponse.Lacking response) {
            Optional<DigestRequest> repeated =
                    response.more() && response.delta().isEmpty() ? toRepeat(topic) : Optional.empty();
            if (repeated.isPresent()) {
                return List.of(repeated.get());
            }
            sources.slowSources().onAnswer(sync, topic.name(), response.delta());
            if (sources.trials().endTrialInFavourOfSource(sync, topic.name(), response.delta())) {
                return List.of();
            }
            segments.applyRequested(topic, response.delta(), Coverage.FETCHED, sync.peer());
            pushScheduler.sendLacking(sync.link(), topic, response.wants());
            repairs.checkPending(sync, topic);
            if (response.more()) {
                sync.streams().fetchState(topic, topic.replica().knownDigest());
            }
            return List.of();
        }

        /**
         * Returns the request whose response has found no room in the answer, unless a stream serves as well. A stream
         * has no checksum, so the last of many busy topics would never be repaired.
         */
        private Optional<DigestRequest> toRepeat(OpenTopic topic) {
            return requests.stream()
                    .filter(request -> request.topic().equals(topic.name()))
                    .filter(request -> request instanceof DigestRequest.Proof
                            || (request instanceof DigestRequest.Compare && !dueTopics.contains(topic.name())))
                    .findFirst();
        }

        /** The digests are equal, but the sums of the states are not. */
        private List<DigestRequest> onDiverged(OpenTopic topic, DigestResponse.Diverged diverged) {
            StateSum stateSum = new StateSum(diverged.state());
            repairs.onDigest(sync, topic, topic.replica().digest(), stateSum);
            if (stateSum.isWithheld()) {
                rounds.onPeerFull(topic);
            }
            return List.of();
        }
    }

    /**
     * Applies requested entries like {@link SegmentApplier}. Counts a repair that has had an effect, and passes it on.
     */
    private List<Segment> apply(PeerSync sync, OpenTopic topic, Delta delta, Coverage coverage, boolean isRepair) {
        HiddenWrites hidden =
                new HiddenWrites(topic.replica(), isRepair ? delta : Delta.EMPTY, membership.quorumMembers()::isAlive);
        List<Segment> duplicates = segments.applyRequested(topic, delta, coverage, sync.peer());
        List<Version> repaired = hidden.applied();
        if (!repaired.isEmpty()) {
            context.count(Counter.DIVERGENCES, 1);
            repairs.passOn(topic, repaired, sync.peer());
        }
        return duplicates;
    }

    // Digests

    /** The exchange about one topic, from the peer's digest to the follow-up request. */
    private final class TopicExchange {
        private final OpenTopic topic;
        private final PeerSync sync;
        private final Comparison comparison;

        /** @param isInitialSync whether the topic is compared because it was due, and not in a regular round */
        TopicExchange(OpenTopic topic, PeerSync sync, boolean isInitialSync) {
            this.topic = topic;
            this.sync = sync;
            NodeId peer = sync.peer();
            this.comparison = new Comparison(
                    topic.replica(),
                    topic.switches(),
                    isInitialSync,
                    new Comparison.Self(membership.isLeaving(), context.isObserver()),
                    new Comparison.Peer(
                            topic.mayWrite(peer) && !membership.isObserver(peer),
                            pushScheduler.mayOffer(topic),
                            sync.leftToFetch(topic.name())));
        }

        /** Returns whether recent writes are skipped, because their pushes are probably still on their way. */
        private boolean skipsRecentWrites() {
            return topic.mode().pushes() && !comparison.isInitialSync();
        }

        /** Pushes the entries that the peer lacks, and requests those that this node lacks. */
        List<DigestRequest> compare(PeerDigest digest, StateSum stateSum) {
            Digest theirs = digest.identifiedPart();
            reportDigest(digest, theirs, stateSum);
            Comparison.Plan plan = comparison.plan(theirs, digest.size(), /* isPeerFull= */ stateSum.isWithheld());
            return switch (plan) {
                case Comparison.Transfer transfer -> {
                    push(transfer);
                    yield request(transfer, digest, theirs);
                }
                case Comparison.SendOwnDigest _ -> List.of(DigestForms.wholeDigest(topic));
                case Comparison.StreamAll _ -> {
                    sync.streams().fetchState(topic, Digest.EMPTY);
                    yield List.of();
                }
            };
        }

        /** Passes the digest to the other parts that learn from it. */
        private void reportDigest(PeerDigest digest, Digest theirs, StateSum stateSum) {
            topic.onDigestOf(sync.peer(), theirs);
            if (stateSum.isWithheld() && digest.size() > 0 && comparison.mayPull()) {
                rounds.onPeerFull(topic);
            }
            boolean areAllOriginsNamed = digest.size() == theirs.watermarks().size();
            if (areAllOriginsNamed) {
                repairs.onDigest(sync, topic, theirs, stateSum);
            }
            if (areAllOriginsNamed && context.isObserver() && (!stateSum.isWithheld() || theirs.isEmpty())) {
                follow(theirs);
            }
        }

        private void follow(Digest theirs) {
            List<NodeId> holders =
                    topic.recipients().all().stream().filter(links::isConnected).toList();
            topic.observerPruning()
                    .onDigest(sync.peer(), theirs, holders)
                    .forEach(member -> PeerSync.of(links.to(member)).waiting().wantDigest(topic.name()));
        }

        private void push(Comparison.Transfer plan) {
            switch (plan.push()) {
                case NOTHING -> {}
                case LACKING -> pushScheduler.sendLacking(sync.link(), topic, plan.ahead(), skipsRecentWrites());
                case REST_OF_FETCH -> {
                    sync.waiting().dueTopics().takeBackFromPeer(topic.name());
                    pushScheduler.sendLacking(sync.link(), topic, plan.ahead(), skipsRecentWrites());
                }
                case LEFT_TO_PEER -> sync.waiting().dueTopics().leaveToPeer(topic.name(), plan.ahead());
            }
        }

        private List<DigestRequest> request(Comparison.Transfer plan, PeerDigest digest, Digest theirs) {
            if (plan.mayRequest() && sources.tryTrial(topic, plan.behind(), sync)) {
                return List.of(new DigestRequest.Fragment(topic.name(), plan.behind()));
            }
            Digest behind = withoutArriving(plan, theirs);
            if (!plan.mayRequest()) {
                return List.of();
            }
            Optional<DigestRequest> request = digest.requestMissing(behind);
            if (request.isEmpty()) {
                return List.of();
            }
            boolean isSource = sources.claimOrMakeDue(topic.name(), sync);
            return isSource ? List.of(request.get()) : List.of();
        }

        /**
         * Returns the origins that this exchange requests at once, and reports those whose writes may be on their way
         * to {@link MissingWrites}.
         */
        private Digest withoutArriving(Comparison.Transfer plan, Digest theirs) {
            boolean mayPostpone = plan.mayRequest()
                    && topic.switches().requestsMissing()
                    && sources.isAvailableTo(topic.name(), sync);
            NavigableMap<NodeId, Long> rest = new TreeMap<>();
            plan.behind().watermarks().forEach((origin, known) -> {
                long upTo = theirs.watermark(origin);
                boolean isRecent = skipsRecentWrites() && topic.pushDelay().isRecent(upTo);
                boolean isReported = false;
                if (isRecent || !topic.mayWrite(sync.peer()) || (mayPostpone && hasOtherSource(origin))) {
                    Evidence evidence = isRecent ? Evidence.ANNOUNCED : Evidence.HELD;
                    isReported = sync.missingOf(topic).report(origin, upTo, sync.peer(), evidence, 0);
                }
                if (!isReported) {
                    rest.put(origin, known);
                }
            });
            return new Digest(rest);
        }

        private boolean hasOtherSource(NodeId origin) {
            return sources.transferStateOf(topic, origin) != Sources.TransferState.NONE
                    || sources.slowSources().isMuchSlower(sync.peer(), new HistoryId(topic.name(), origin));
        }

        /** Begins to decode a sketch, unless it is cheaper to fetch everything or to request the whole digest. */
        List<DigestRequest> beginSketch(DigestResponse.Sketched sketched) {
            boolean isReplicaEmpty = topic.replica().fingerprint().equals(Fingerprint.EMPTY);
            if (isReplicaEmpty) {
                if (comparison.mayPull()) {
                    sync.streams().fetchState(topic, Digest.EMPTY);
                }
                return List.of();
            }
            int maxSymbols = DigestForms.maxSymbols(topic, sketched.origins());
            if (maxSymbols == 0) {
                return requestWholeDigest(new DigestRequest.Listing(topic.name(), sketched.key()));
            }
            IncomingDigestSketch sketch =
                    new IncomingDigestSketch(comparison.isInitialSync(), sketched, topic.replica(), maxSymbols);
            sketch.add(0, sketched.symbols());
            if (sketch.isDecoded() || sketch.isHopeless()) {
                return finishSketch(sketch);
            }
            sync.streams().beginSketch(topic.name(), sketch);
            return List.of();
        }

        /** Compares the digest that a sketch has yielded, or requests the whole digest if it has yielded none. */
        List<DigestRequest> finishSketch(IncomingDigestSketch sketch) {
            return sketch.isDecoded()
                    ? compare(sketch.peerDigest(), sketch.peerStateSum())
                    : requestWholeDigest(sketch.fallbackRequest());
        }

        private List<DigestRequest> requestWholeDigest(DigestRequest.Listing listing) {
            if (comparison.isInitialSync()) {
                sync.waiting().dueTopics().continueInNextExchange(topic.name());
            }
            return List.of(listing);
        }
    }

    // Streams

    /** Adds further symbols to a sketch of the peer's digest. */
    void onSymbols(PeerSync sync, OpenTopic topic, Message.Symbols symbols) {
        IncomingDigestSketch sketch = sync.streams().sketch(topic.name());
        if (sketch == null) {
            return;
        }
        boolean expectsMore = sketch.add(symbols.from(), symbols.symbols()) && !symbols.last();
        if (!expectsMore || sketch.isDecoded() || sketch.isHopeless()) {
            sync.streams()
                    .endSketch(
                            topic.name(), new TopicExchange(topic, sync, sketch.isInitialSync()).finishSketch(sketch));
        }
    }

    /** Applies a piece of a state stream, if its topic is open. An empty piece before the last aborts the stream. */
    void onState(PeerSync sync, @Nullable OpenTopic topic, Message.State piece) {
        if (topic != null) {
            applyPiece(sync, topic, piece);
        }

        boolean isEmpty = piece.delta().isEmpty() && piece.beyondGaps().isEmpty();
        if (piece.last()) {
            sync.streams().endState(piece.topic());
        } else if (isEmpty && sync.streams().hasStateStream(piece.topic())) {
            sync.streams().abortState(piece.topic());
        }
    }

    private void applyPiece(PeerSync sync, OpenTopic topic, Message.State piece) {
        StateDifference difference = sync.streams().difference(piece.topic());
        if (difference != null) {
            difference.add(piece.delta(), piece.beyondGaps());
        }
        DivergenceChecks.Check check = sync.findDivergenceCheck(topic.name());
        boolean isRepair = difference != null && check != null && check.hasSketched();
        List<Segment> duplicates = apply(sync, topic, piece.delta(), Coverage.FETCHED, isRepair);
        apply(sync, topic, piece.beyondGaps(), Coverage.MAY_HAVE_GAPS, isRepair);

        sources.slowSources().onPiece(sync, piece);
        boolean isRepeated = !duplicates.isEmpty()
                && duplicates.size() == piece.delta().segments().size();
        int repeatedPieces = sync.streams().onPiece(topic.name(), isRepeated);
        if (repeatedPieces >= MAX_REPEATED_PIECES && difference == null && !piece.last()) {
            sync.streams().leaveOut(topic, piece.delta().origins());
        }
        if (piece.last()) {
            if (difference != null) {
                sendWhatPeerLacks(sync, topic, difference);
            }

            repairs.checkPending(sync, topic);
        }
    }

    /**
     * Completes a stream of the peer's whole state. Entries beyond the peer's digest are pushed. Entries that its
     * digest covers, but that it did not send, are only offered: the peer may have deleted them.
     */
    private void sendWhatPeerLacks(PeerSync sync, OpenTopic topic, StateDifference difference) {
        if (topic.switches().mayPush() && !DigestForms.sendsWholeState(topic)) {
            Digest ahead = topic.replica().originsAhead(difference.peerDigest());
            pushScheduler.sendLacking(sync.link(), topic, ahead, topic.mode().pushes());
        }
        List<Entry> missingAtPeer = difference.missingAtPeer();
        if (!missingAtPeer.isEmpty() || topic.observerPruning().needsSketchOf(sync.peer())) {
            repairs.offer(sync, topic, missingAtPeer, difference.peerDigest());
        }
    }
}
