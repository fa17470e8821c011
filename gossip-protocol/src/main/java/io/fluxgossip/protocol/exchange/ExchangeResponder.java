package io.fluxgossip.protocol.exchange;

import io.fluxgossip.model.Digest;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Fingerprint;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.broadcast.PushScheduler;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.Counter;
import io.fluxgossip.protocol.context.PhysicalClock;
import io.fluxgossip.protocol.context.SmallList;
import io.fluxgossip.protocol.context.SparseSet;
import io.fluxgossip.protocol.link.ConnectionPool;
import io.fluxgossip.protocol.link.PeerLink;
import io.fluxgossip.protocol.membership.Membership;
import io.fluxgossip.protocol.message.AgreementView;
import io.fluxgossip.protocol.message.Budget;
import io.fluxgossip.protocol.message.Delta;
import io.fluxgossip.protocol.message.DigestRequest;
import io.fluxgossip.protocol.message.DigestResponse;
import io.fluxgossip.protocol.message.DormantTombstone;
import io.fluxgossip.protocol.message.HashedVersion;
import io.fluxgossip.protocol.message.HashedWrite;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.PieceReader;
import io.fluxgossip.protocol.message.Segment;
import io.fluxgossip.protocol.message.Summary;
import io.fluxgossip.protocol.message.TopicState;
import io.fluxgossip.protocol.sketch.DigestSketchReader;
import io.fluxgossip.protocol.sketch.HashedOrigins;
import io.fluxgossip.protocol.sketch.StateSketchReader;
import io.fluxgossip.protocol.store.DeltaBuilder.Excerpt;
import io.fluxgossip.protocol.store.RecentFirstReader;
import io.fluxgossip.protocol.store.Replica;
import io.fluxgossip.protocol.store.StateReader;
import io.fluxgossip.protocol.store.StateSum;
import io.fluxgossip.protocol.table.VersionFilter;
import io.fluxgossip.protocol.topic.OpenTopic;
import io.fluxgossip.protocol.topic.Topics;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * The side of an exchange that answers: it compares each request of the peer with this node's replica, and returns
 * what differs. It also opens the streams that the peer requests afterwards, for more entries or more of a sketch.
 *
 * <p>A {@link PeerSync} parameter is null if the connection has closed since the request arrived.
 */
public record ExchangeResponder(
        CoreContext context,
        Topics topics,
        ConnectionPool links,
        Membership membership,
        PushScheduler pushScheduler,
        Rounds rounds,
        DivergenceRepairs repairs,
        HolderReports holders,
        PeerSyncs syncs) {

    /** Number of passes after which a stream ends, so that the peer also fetches what only other members hold. */
    private static final int MAX_PASSES = 64;

    /** With more streams to one peer, each ends after one pass, since the peer may be waiting to open further ones. */
    private static final int FEW_STREAMS = 4;

    /**
     * Merges the member updates of an exchange, and returns its answer. The answer has at most one response for each
     * topic, and usually none for a topic that is equal on both nodes.
     */
    public Message.Answer answer(NodeId peer, Message.Exchange exchange) {
        context.count(Counter.EXCHANGES_ANSWERED, 1);
        membership.onMessageFrom(peer);
        membership.merge(peer, exchange.memberUpdates());
        PeerLink link = links.up(peer);
        if (link != null) {
            link.onReceived(context.nowMillis());
        }
        if (link != null && membership.isObserver(peer)) {
            pushScheduler.feedObserver(link);
        }
        int maxBytes = context.config().deltaBytes();
        int bytesPerTopic =
                Math.max(1, maxBytes / Math.max(1, exchange.requests().size()));
        ResponseList responses = new ResponseList(maxBytes);
        Set<String> answered = new SparseSet<>();
        SmallList<String> notOpen = new SmallList<>();
        int equalTopics = 0;
        TopicState worst = TopicState.READY;
        for (DigestRequest request : exchange.requests()) {
            if (!answered.add(request.topic())) {
                continue;
            }
            OpenTopic topic = topics.findForPeer(peer, request.topic());
            if (topic == null) {
                notOpen.add(request.topic());
                continue;
            }
            worst = worst.orWorse(topic.state());
            Budget budget = new Budget(bytesPerTopic, largestEntry(link));
            if (link != null && topic.awaitsClock()) {
                // The peer gets entries only with its next request, by when the probe has brought its clock.
                syncs.probe(peer);
                budget = new Budget(0);
            }
            Optional<DigestResponse> response = new TopicResponse(topic, peer, syncOf(link), budget).to(request);
            response.ifPresent(responses::add);
            if (link != null && request instanceof DigestRequest.Graft) {
                pushScheduler.strategyOf(topic).onGraft(peer);
            }
            holders.set(peer, topic, /* isOpen= */ true);
            boolean isEqual = response.isEmpty() || response.get() instanceof DigestResponse.Equal;
            if (request.isOfAll() && isEqual) {
                equalTopics++;
            }
        }
        if (link != null && equalTopics == topics.size()) {
            links.initialSync().onAllTopicsEqual(link);
        }
        Summary summary = exchange.summary();
        boolean hasSummary = !summary.equals(Summary.NONE);
        Set<String> closed = hasSummary ? holders.lackedBy(peer) : Set.of();
        boolean summaryDiffers = hasSummary && !summary.equals(rounds.summary(summary.intervalMillis(), closed));
        if (hasSummary && !summaryDiffers) {
            addAgreement(summary, peer, closed, responses, answered);
        }
        List<Long> parts = summaryDiffers ? rounds.summaryParts(summary.intervalMillis(), closed) : List.of();
        List<String> denied = notOpen.drain();
        holders.onDeniedInAnswer(peer, denied);
        return new Message.Answer(
                responses.drain(),
                summaryDiffers,
                parts,
                membership.updatesFor(peer),
                clockIfDue(link),
                null,
                denied,
                worst);
    }

    /** Returns this node's own clock if it is time to send it, and 0 otherwise. An observer has no say in the time. */
    private long clockIfDue(@Nullable PeerLink link) {
        PhysicalClock clock = context.physicalClock();
        return link != null && !context.isObserver() && link.takeClockDue(context.nowMillis(), clock.lastSetMillis())
                ? clock.ownMillis(context.nowMillis())
                : 0;
    }

    /**
     * An equal summary shows that the peer holds the same state of each of its topics. For those whose agreement has
     * subscribers, this records the peer as a holder, and sends it the known holders.
     */
    private void addAgreement(
            Summary summary, NodeId peer, Set<String> closed, ResponseList responses, Set<String> answered) {
        for (OpenTopic topic : rounds.topicsWithAgreement(summary.intervalMillis())) {
            if (!topic.replica().fingerprint().equals(Fingerprint.EMPTY) && !closed.contains(topic.name())) {
                long state = topic.agreement().currentStateHash();
                topic.agreement().onPeerState(peer, state, AgreementView.NONE);
                AgreementView holders = topic.agreement().viewToSend();
                if (answered.add(topic.name())) {
                    responses.add(new DigestResponse.Equal(topic.name(), state, holders));
                }
            }
        }
    }

    /** Returns the source of the pieces of a stream. For a topic that is not open, the stream is empty. */
    public PieceReader openStream(NodeId peer, Message.Request request) {
        OpenTopic topic = topics.findForPeer(peer, request.topic());
        PeerLink link = links.up(peer);
        return switch (request) {
            case Message.SketchRequest sketch ->
                topic == null || link == null
                        ? DigestSketchReader.empty(request.topic())
                        : SketchOffers.resume(topic, PeerSync.of(link), sketch);
            case Message.StateSketchRequest sketch ->
                topic == null
                        ? _ -> new Message.StateSymbols(sketch.topic(), 0, List.of(), true)
                        : new StateSketchReader(sketch, topic.replica());
            case Message.StateRequest state -> openStateStream(state, topic, link);
        };
    }

    private PieceReader openStateStream(
            Message.StateRequest state, @Nullable OpenTopic topic, @Nullable PeerLink link) {
        Replica replica = topic == null ? null : topic.replica();
        if (topic != null && link != null) {
            PeerSync.of(link).waiting().dueTopics().leaveToPeer(topic.name(), Digest.EMPTY);
        }
        OutgoingStreams streams =
                link == null ? new OutgoingStreams() : PeerSync.of(link).outgoing();
        // A stream makes further passes for what is written meanwhile, unless pushes bring that. A subscriber that
        // awaits recent events always gets them.
        boolean catchesUp = topic != null && (!topic.mode().arePushesEnough() || state.recentMillis() > 0);
        StateReader.Settings settings = new StateReader.Settings(
                context.config().deltaBytes(),
                largestEntry(link),
                context::leaseMillisAt,
                context.supersededBytes(),
                passes -> catchesUp
                        && (state.recentMillis() > 0 || (passes < MAX_PASSES && streams.size() <= FEW_STREAMS)));
        BiFunction<Digest, @Nullable Digest, StateReader> readers =
                (after, upTo) -> new StateReader(state.topic(), replica, after, upTo, settings);
        PieceReader reader = replica != null && replica.holdsEvents() && state.recentMillis() > 0
                ? new RecentFirstReader(replica, state, context.leaseMillis(), readers)
                : readers.apply(state.digest(), null);
        return streams.add(state.topic(), reader, context.nowMillis());
    }

    private static @Nullable PeerSync syncOf(@Nullable PeerLink link) {
        return link == null ? null : PeerSync.of(link);
    }

    private static int largestEntry(@Nullable PeerLink link) {
        return link == null ? Integer.MAX_VALUE : link.largestEntry();
    }

    /** Creates the response to one request. It is empty if the peer needs nothing of the topic. */
    private final class TopicResponse {

        private final OpenTopic topic;
        private final Replica replica;
        private final NodeId peer;
        private final @Nullable PeerSync sync;

        /** Limits the bytes of the entries in the response. */
        private final Budget budget;

        TopicResponse(OpenTopic topic, NodeId peer, @Nullable PeerSync sync, Budget budget) {
            this.topic = topic;
            this.replica = topic.replica();
            this.peer = peer;
            this.sync = sync;
            this.budget = budget;
        }

        Optional<DigestResponse> to(DigestRequest request) {
            return switch (request) {
                case DigestRequest.Compare compare -> compare(compare);
                case DigestRequest.Full full -> full(full);
                case DigestRequest.Changed changed -> changed(changed);
                case DigestRequest.Filter filter -> filter(filter);
                case DigestRequest.Fragment fragment -> requested(fragment.digest());
                case DigestRequest.Graft graft -> requested(graft.digest());
                case DigestRequest.Hashed hashed ->
                    requested(new HashedOrigins(hashed.key(), replica).resolveDigest(hashed.held()));
                case DigestRequest.Listing listing -> listing(listing);
                case DigestRequest.Writes writes -> writes(writes);
                case DigestRequest.Proof proof -> proof(proof);
            };
        }

        /**
         * The peer has sent its fingerprint. If the digests differ, the response is this node's digest or a sketch of
         * it. If only the held entries differ, it is {@code Diverged}.
         */
        private Optional<DigestResponse> compare(DigestRequest.Compare compare) {
            Fingerprint ours = replica.fingerprint();
            if (ours.equals(compare.fingerprint())) {
                return exchangeHolders(compare.holders());
            }
            if (ours.digest() == compare.fingerprint().digest()) {
                return diverged();
            }
            if (sync != null && !compare.outright() && DigestForms.answersWithSketch(topic)) {
                return Optional.of(SketchOffers.begin(topic, sync.digests(), compare.fingerprint(), context));
            }
            return wholeDigest();
        }

        /** Both nodes hold the same state. If agreement has a subscriber, they share who else is known to hold it. */
        private Optional<DigestResponse> exchangeHolders(AgreementView theirs) {
            topic.agreement().onPeerState(peer, topic.agreement().currentStateHash(), theirs);
            AgreementView ours = topic.agreement().viewToSend();
            boolean isRequested = !theirs.equals(AgreementView.NONE);
            boolean isCompleteOnBoth = ours.all() && theirs.all() && ours.view() == theirs.view();
            return isRequested && !isCompleteOnBoth
                    ? Optional.of(new DigestResponse.Equal(
                            topic.name(), topic.agreement().currentStateHash(), ours))
                    : Optional.empty();
        }

        /** The peer has sent its complete digest. */
        private Optional<DigestResponse> full(DigestRequest.Full full) {
            if (sync != null) {
                repairs.onDigest(sync, topic, full.digest(), StateSum.of(full));
            }
            Digest ahead = replica.originsAhead(full.digest());
            Digest behind = replica.originsBehind(full.digest())
                    .where((origin, own) -> membership.roleOf(peer).sends(peer, origin));
            boolean areDigestsEqual = ahead.isEmpty() && behind.isEmpty();
            if (areDigestsEqual && replica.fingerprint().state() != full.state()) {
                return diverged();
            }
            return entriesBeyond(
                    topic.switches().mayPull() ? ahead : Digest.EMPTY,
                    topic.switches().mayPush() ? behind : Digest.EMPTY);
        }

        /** The peer requests the entries of certain origins. */
        private Optional<DigestResponse> requested(Digest peerWatermarks) {
            topic.readers().onRequestBy(peer);
            return entriesBeyond(peerWatermarks, Digest.EMPTY);
        }

        /** The peer has sent the changes of its digest. Together with the remembered one they give its whole digest. */
        private Optional<DigestResponse> changed(DigestRequest.Changed changed) {
            RememberedDigest remembered =
                    sync == null ? new RememberedDigest() : sync.digests().received(changed.topic());
            if (changed.base() == 0) {
                remembered.clear();
            }
            if (remembered.hash() == changed.base() && remembered.hasRoomFor(changed.changes())) {
                remembered.put(changed.changes());
            }
            if (remembered.hash() != changed.now().digest()) {
                remembered.clear();
                return Optional.of(new DigestResponse.Forgot(changed.topic()));
            }
            if (replica.fingerprint().equals(changed.now())) {
                return Optional.empty();
            }
            return full(new DigestRequest.Full(
                    changed.topic(), remembered.digest(), changed.now().state()));
        }

        /** The peer has sent a Bloom filter of its versions, and gets the entries that are not in it. */
        private Optional<DigestResponse> filter(DigestRequest.Filter filter) {
            if (replica.fingerprint().equals(filter.now())) {
                return Optional.empty();
            }
            if (replica.fingerprint().digest() == filter.now().digest()) {
                return diverged();
            }
            if (!DigestForms.answersFilters(topic)) {
                return wholeDigest();
            }
            Excerpt missing = replica.deltaBuilder().writesMissingFrom(VersionFilter.of(filter), budget);
            return missing.delta().isEmpty() ? wholeDigest() : singleEntries(missing);
        }

        /** The peer has given up a sketch, and requests the whole digest with hashed origins. */
        private Optional<DigestResponse> listing(DigestRequest.Listing listing) {
            HashedOrigins origins = new HashedOrigins(listing.key(), replica);
            return Optional.of(new DigestResponse.Listed(
                    listing.topic(),
                    listing.key(),
                    origins.hashedWatermarks(replica.digest()),
                    topic.fingerprints().stateSum().wire()));
        }

        /** The peer repairs a divergence: it requests single writes by version, and offers others. */
        private Optional<DigestResponse> writes(DigestRequest.Writes writes) {
            if (sync != null && !writes.offered().isEmpty() && topic.mayWrite(peer)) {
                repairs.onOffer(sync, withoutArriving(writes));
            } else if (sync != null && writes.wanted().isEmpty() && !context.isObserver()) {
                reportDeleted(writes);
            }
            return singleEntries(HashedOrigins.requestedWrites(writes, replica, budget));
        }

        /**
         * The budget of the retired origins is that of a whole answer. If the response finds no room, it is repeated.
         */
        private Optional<DigestResponse> proof(DigestRequest.Proof proof) {
            return RangeProofs.respond(
                    proof, replica, new Budget(context.config().deltaBytes()));
        }

        /**
         * Tells a peer that may only read which of its offered values were deleted. This node requests none of them, so
         * it knows only their versions. The peer wants no write, so it lacks none that has superseded them.
         */
        private void reportDeleted(DigestRequest.Writes offer) {
            HashedOrigins origins = new HashedOrigins(offer.key(), replica);
            Map<Version, Segment> ends =
                    new TreeMap<>(Comparator.comparing(Version::origin).thenComparingLong(Version::timestamp));
            for (HashedVersion offered : offer.offered()) {
                NodeId origin = origins.resolveOrigin(offered.origin());
                Version version = origin == null ? null : new Version(offered.timestamp(), origin);
                if (version != null && replica.heldWrites().isProvenGone(version)) {
                    DormantTombstone write = new DormantTombstone(HashedWrite.UNKNOWN_KEY, version.timestamp());
                    ends.put(version, Segment.end(version.origin(), write, replica.gcWatermark()));
                }
            }
            if (!ends.isEmpty()) {
                pushScheduler.sendUrgent(peer, new Message.Push(topic.name(), new Delta(List.copyOf(ends.values()))));
            }
        }

        private DigestRequest.Writes withoutArriving(DigestRequest.Writes offer) {
            HashedOrigins origins = new HashedOrigins(offer.key(), replica);
            List<HashedVersion> wanted = new ArrayList<>();
            for (HashedVersion version : offer.offered()) {
                NodeId origin = origins.resolveOrigin(version.origin());
                boolean isArriving = origin == null
                        ? syncs.sources().isAnyConnectionBusy()
                        : isHeldOrArriving(new Version(version.timestamp(), origin));
                if (!isArriving) {
                    wanted.add(version);
                } else if (origin != null && version.timestamp() > replica.knownUpTo(origin)) {
                    syncs.sources().queryPusher(topic, origin);
                }
            }
            return new DigestRequest.Writes(offer.topic(), offer.key(), offer.wanted(), wanted);
        }

        private boolean isHeldOrArriving(Version version) {
            Entry held = replica.find(version);
            return (held != null && !held.isTombstone())
                    || (version.timestamp() > replica.knownUpTo(version.origin())
                            && syncs.sources().transferStateOf(topic, version.origin()) != Sources.TransferState.NONE);
        }

        /** Responds that the digests are equal although the entries are not. */
        private Optional<DigestResponse> diverged() {
            return Optional.of(new DigestResponse.Diverged(
                    topic.name(),
                    topic.fingerprints().stateSum().wire(),
                    topic.fullTopicPolicy().occupancyIfFull()));
        }

        private Optional<DigestResponse> wholeDigest() {
            return Optional.of(new DigestResponse.Differs(
                    topic.name(),
                    replica.digest(),
                    topic.fingerprints().stateSum().wire(),
                    topic.fullTopicPolicy().occupancyIfFull()));
        }

        private Optional<DigestResponse> singleEntries(Excerpt excerpt) {
            return Optional.of(new DigestResponse.Found(topic.name(), forSending(excerpt), excerpt.hasMore()));
        }

        /**
         * Responds with the entries beyond the peer's watermarks, as far as the budget allows.
         *
         * @param wanted this node's watermarks of the origins that the peer is to push
         */
        private Optional<DigestResponse> entriesBeyond(Digest peerWatermarks, Digest wanted) {
            Excerpt excerpt = replica.deltaBuilder().writesAfter(peerWatermarks, budget);
            boolean isNothingToSend = excerpt.delta().isEmpty() && !excerpt.hasMore() && wanted.isEmpty();
            return isNothingToSend
                    ? Optional.empty()
                    : Optional.of(
                            new DigestResponse.Lacking(topic.name(), forSending(excerpt), excerpt.hasMore(), wanted));
        }

        /** Converts the lifetimes of entries to the time that remains now. */
        private Delta forSending(Excerpt excerpt) {
            return excerpt.delta().toldAt(context.leaseMillis());
        }
    }
}
