package io.fluxgossip.protocol.exchange;

import io.fluxgossip.model.Digest;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.exchange.DivergenceChecks.Check;
import io.fluxgossip.protocol.exchange.DivergenceChecks.ReportedState;
import io.fluxgossip.protocol.link.ConnectionPool;
import io.fluxgossip.protocol.link.PeerLink;
import io.fluxgossip.protocol.message.DigestRequest;
import io.fluxgossip.protocol.message.DigestResponse;
import io.fluxgossip.protocol.message.HashedVersion;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.SketchKey;
import io.fluxgossip.protocol.sketch.HashedOrigins;
import io.fluxgossip.protocol.sketch.IncomingStateSketch;
import io.fluxgossip.protocol.store.StateSum;
import io.fluxgossip.protocol.topic.Audits;
import io.fluxgossip.protocol.topic.OpenTopic;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Detects and repairs divergence: two nodes hold different entries although their digests do not show it. That happens
 * when a writer crashes after a write has superseded an entry, but before all nodes have that write.
 *
 * <ol>
 *   <li>With each digest a peer sends a checksum of its entries. Once this node covers that digest, it computes the
 *       checksum that the peer should have, and compares the two.
 *   <li>If the same difference recurs, this node streams a sketch of the peer's entries, which yields the versions that
 *       only one of the two holds. After a crash, {@link Audits} start that for a busy topic too.
 *   <li>This node requests the versions that it lacks and offers the others, which the peer then requests.
 * </ol>
 *
 * <p>If too much differs for a sketch, the peer's whole state is streamed instead. The requests are only queued here;
 * {@link PeerRequests} sends them.
 *
 * <p>The sketch covers the versions before the first write that the peer does not know, as far as the remembered
 * superseded writes allow, so it contains only what has diverged, at 28 bytes per symbol. It is given up when it
 * grows larger than the entries, or too large to decode. A segment with a requested write covers nothing else.
 */
public record DivergenceRepairs(CoreContext context, ConnectionPool links, RangeProofs proofs) {

    // Detecting

    /**
     * Checks a digest of the peer now, or as soon as this node covers it. It replaces an earlier one that still waits.
     *
     * @param stateSum the lower half of the checksum of the peer's entries
     */
    void onDigest(PeerSync sync, OpenTopic topic, Digest digest, StateSum stateSum) {
        Check check = sync.divergences().of(topic.name());
        checkPending(sync, topic, check);
        boolean isComparable = !stateSum.isWithheld()
                && !topic.replica().capacity().hasUntrackedRefusals()
                && !isLeftTo(sync.peer(), topic);
        if (isComparable) {
            topic.strandedValues().onDigest(sync.peer(), digest);
        } else if (context.isObserver()) {
            topic.observerPruning().onNoObjection(sync.peer(), connectedWriters(topic));
        }
        check.setPending(isComparable ? new ReportedState(digest, stateSum) : null);
        checkPending(sync, topic, check);
    }

    /**
     * Returns whether only the peer checks. A member accepts no writes of others from an observer or a reader, and such
     * a peer finds out itself what it lacks.
     */
    private boolean isLeftTo(NodeId peer, OpenTopic topic) {
        return topic.holders().observers().contains(peer) || (!topic.mayWrite(peer) && !context.isObserver());
    }

    /** Checks the peer's last digest if the entries that have just arrived make this node cover it. */
    void checkPending(PeerSync sync, OpenTopic topic) {
        Check check = sync.findDivergenceCheck(topic.name());
        if (check != null) {
            checkPending(sync, topic, check);
        }
    }

    private void checkPending(PeerSync sync, OpenTopic topic, Check check) {
        ReportedState pending = check.pending();
        if (pending == null || !topic.replica().expectedPeerState().covers(pending.digest())) {
            return;
        }
        check.setPending(null);
        OptionalLong expectedSum = topic.replica().expectedPeerState().expectedSum(pending.digest());
        int difference =
                pending.stateSum().wire() - StateSum.of(expectedSum.orElse(0)).wire();
        boolean hasRecurred = expectedSum.isPresent() && check.recordDifference(difference);
        if (expectedSum.isPresent() && difference == 0) {
            topic.observerPruning().onSameState(sync.peer());
            topic.restoredValues().onLackedBy(sync.peer(), List.of());
            proofs.onHoldsAllOf(sync, topic, /* isPeerReady= */ false);
        } else if (check.undecodedSketch() == null) {
            boolean isAudit = topic.audits().recordUnprovenCheck(sync.peer());
            boolean isAwaited = topic.observerPruning().needsSketchOf(sync.peer())
                    || topic.restoredValues().needRepairWith(sync.peer());
            if (hasRecurred || isAudit || isAwaited) {
                requestSketch(sync, topic, check, pending.digest());
            }
        }
    }

    // Finding the differing writes

    /** The sketch covers only writes that both nodes should know, so that writes on their way do not show in it. */
    private void requestSketch(PeerSync sync, OpenTopic topic, Check check, Digest peerDigest) {
        SketchKey key = SketchOffers.randomKey(context);
        long upTo = Math.min(topic.replica().expectedPeerState().sharedUpTo(peerDigest), context.maxTimestamp());
        IncomingStateSketch sketch = new IncomingStateSketch(topic.name(), key, upTo, topic.replica());
        check.beginSketch(sketch, peerDigest);
        topic.restoredValues().onRepairBegun(sync.peer());
        context.add(new Effect.Stream(sync.peer(), sketch.request()));
    }

    /** Adds symbols to the sketch of the peer's entries. */
    void onSymbols(PeerSync sync, OpenTopic topic, Message.StateSymbols symbols) {
        Check check = sync.findDivergenceCheck(topic.name());
        IncomingStateSketch sketch = check == null ? null : check.undecodedSketch();
        if (check == null || sketch == null) {
            return;
        }
        boolean expectsMore = sketch.add(symbols) && !symbols.last();
        if (sketch.isDecoded()) {
            SketchKey key = sketch.request().key();
            check.queueRequests(
                    topic.name(),
                    key,
                    sketch.versionsOnlyOnPeer(),
                    toOffer(sync, topic, key, sketch.versionsOnlyLocal(), check.sketchedDigest()));
            check.endSketch();
        } else if (!expectsMore || sketch.isHopeless()) {
            check.endSketch();
            sync.streams().streamState(topic, Digest.EMPTY);
        }
    }

    // Transferring them

    /** Offers entries that were not in the peer's whole state. The peer decides whether it has lost or deleted them. */
    void offer(PeerSync sync, OpenTopic topic, List<Entry> entries, Digest peerDigest) {
        SketchKey key = SketchOffers.randomKey(context);
        HashedOrigins origins = new HashedOrigins(key, topic.replica());
        List<HashedVersion> offered = entries.stream()
                .map(entry -> origins.hashedVersion(entry.origin(), entry.timestamp()))
                .toList();
        sync.divergences()
                .of(topic.name())
                .queueRequests(topic.name(), key, List.of(), toOffer(sync, topic, key, offered, peerDigest));
    }

    /** An observer offers only its own writes, and removes the others if all members lack them. */
    private List<HashedVersion> toOffer(
            PeerSync sync, OpenTopic topic, SketchKey key, List<HashedVersion> onlyLocal, Digest peerDigest) {
        topic.restoredValues().onLackedBy(sync.peer(), onlyLocal);
        if (!context.isObserver()) {
            return onlyLocal;
        }
        HashedOrigins origins = new HashedOrigins(key, topic.replica());
        List<HashedVersion> own = new ArrayList<>();
        Set<Version> lacked = new LinkedHashSet<>();
        for (HashedVersion version : onlyLocal) {
            NodeId origin = origins.resolveOrigin(version.origin());
            if (origin != null && origin.life().equals(context.self())) {
                own.add(version);
            } else if (origin != null && version.timestamp() <= peerDigest.watermark(origin)) {
                lacked.add(new Version(version.timestamp(), origin));
            }
        }
        topic.observerPruning()
                .onLacked(sync.peer(), lacked, connectedWriters(topic))
                .forEach(member -> PeerSync.of(links.to(member)).waiting().wantDigest(topic.name()));
        return own;
    }

    private List<NodeId> connectedWriters(OpenTopic topic) {
        return topic.recipients().all().stream()
                .filter(links::isConnected)
                .filter(topic::mayWrite)
                .toList();
    }

    /** Requests the writes that the peer has offered. */
    void onOffer(PeerSync sync, DigestRequest.Writes offer) {
        sync.divergences().of(offer.topic()).queueRequests(offer.topic(), offer.key(), offer.offered(), List.of());
    }

    /** Requests writes by version, as many as fit into one request, unless such a request is queued already. */
    void request(PeerSync sync, OpenTopic topic, List<Version> versions) {
        if (versions.isEmpty() || sync.divergences().of(topic.name()).nextRequest() != null) {
            return;
        }
        SketchKey key = SketchOffers.randomKey(context);
        HashedOrigins origins = new HashedOrigins(key, topic.replica());
        List<HashedVersion> wanted = versions.stream()
                .limit(DigestRequest.Writes.MOST)
                .map(version -> origins.hashedVersion(version.origin(), version.timestamp()))
                .toList();
        sync.divergences().of(topic.name()).queueForCall(topic.name(), key, wanted);
    }

    /** Offers writes by version, unless a request is queued already. */
    void offerOnce(PeerSync sync, OpenTopic topic, Collection<Version> versions) {
        if (sync.divergences().of(topic.name()).nextRequest() == null) {
            offerVersions(sync, topic, versions);
        }
    }

    /** Offers repaired writes to the other connected holders. They move no watermark, so no push would carry them. */
    void passOn(OpenTopic topic, List<Version> repaired, NodeId source) {
        if (!topic.audits().haveBegun()
                || context.isObserver()
                || !topic.readers().isSelfLikelyWriter()) {
            return;
        }
        for (PeerLink link : links.up()) {
            if (!link.peer().equals(source) && topic.holders().holds(link.peer())) {
                offerVersions(PeerSync.of(link), topic, repaired);
                PeerSync.of(link).waiting().sendNextWithRepairsFirst();
            }
        }
    }

    private void offerVersions(PeerSync sync, OpenTopic topic, Collection<Version> versions) {
        SketchKey key = SketchOffers.randomKey(context);
        HashedOrigins origins = new HashedOrigins(key, topic.replica());
        List<HashedVersion> offered = versions.stream()
                .map(version -> origins.hashedVersion(version.origin(), version.timestamp()))
                .toList();
        sync.divergences().of(topic.name()).queueRequests(topic.name(), key, List.of(), offered);
    }

    /** Requests the rest again if the requested writes did not all fit into the peer's answer. */
    void onWritesReceived(PeerSync sync, OpenTopic topic, DigestRequest.Writes request, DigestResponse.Found found) {
        if (found.more() && !found.delta().isEmpty()) {
            HashedOrigins origins = new HashedOrigins(request.key(), topic.replica());
            Set<HashedVersion> rest = new LinkedHashSet<>(request.wanted());
            found.delta()
                    .segments()
                    .forEach(segment -> rest.remove(origins.hashedVersion(segment.origin(), segment.upTo())));
            sync.divergences().of(topic.name()).queueRequests(topic.name(), request.key(), rest, List.of());
        }
    }
}
