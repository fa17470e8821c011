package io.fluxgossip.protocol.exchange;

import io.fluxgossip.model.Digest;
import io.fluxgossip.model.Fingerprint;
import io.fluxgossip.protocol.broadcast.PushScheduler;
import io.fluxgossip.protocol.exchange.form.DigestForms;
import io.fluxgossip.protocol.exchange.form.SketchOffers;
import io.fluxgossip.protocol.link.PeerLink;
import io.fluxgossip.protocol.membership.Membership;
import io.fluxgossip.protocol.message.DigestRequest;
import io.fluxgossip.protocol.message.DigestResponse;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.sketch.HashedDigest;
import io.fluxgossip.protocol.sketch.HashedOrigins;
import io.fluxgossip.protocol.sketch.PeerDigest;
import io.fluxgossip.protocol.sketch.Sketching;
import io.fluxgossip.protocol.topic.OpenTopic;
import java.util.List;
import java.util.Optional;
import java.util.function.LongPredicate;

/**
 * Compares the digest of a peer for one topic, complete or as a sketch, with that of this node. Pushes the entries that
 * the peer lacks and requests those that this node lacks.
 *
 * <p>Each method returns the next request to the peer.
 */
public record DigestComparison(
        Membership membership,
        PushScheduler pushScheduler,
        StateFetcher stateFetcher,
        SketchPulls sketches,
        Repairs repairs) {

    /** Entries from which on a peer that lacks them is left to fetch them, from one peer rather than from all. */
    private static final int LARGE = 256;

    /**
     * One comparison.
     *
     * @param initialSync whether the topic is new on one of the two nodes; entries then go both ways in any mode
     */
    record Comparison(OpenTopic topic, PeerLink link, boolean initialSync) {

        /** Whether what was written just now is left to the pushes of others. */
        boolean leavesFresh() {
            return topic.mode().pushes() && !initialSync;
        }

        boolean mayPull() {
            return (initialSync || topic.mayPull()) && topic.mayWrite(link.peer());
        }

        boolean mayPush() {
            return initialSync || topic.mayPush();
        }
    }

    /**
     * The whole digest. Where none of what the peer has is known here it would be a waste to name it all: it is fetched
     * first, and what the peer lacks is looked for when that has come.
     */
    List<DigestRequest> compare(Comparison comparison, PeerDigest digest, int state) {
        OpenTopic topic = comparison.topic();
        PeerLink link = comparison.link();
        Digest theirs = digest.known();
        if (digest.size() == theirs.watermarks().size()) {
            repairs.told(link, topic, theirs, state);
        }
        if (comparison.mayPull()
                && !membership.isLeaving()
                && digest.size() > SketchOffers.MAX_DIGEST_ORIGINS
                && !knowsSome(topic, theirs)) {
            stateFetcher.fetch(link, topic, Digest.EMPTY);
            return List.of();
        }
        Digest ahead = topic.replica().ahead(theirs);
        if (comparison.mayPush() && !isLeftToFetch(comparison, digest, ahead)) {
            pushScheduler.sendLacking(link, topic, ahead, comparison.leavesFresh());
        }
        return askForMissing(comparison, digest, theirs);
    }

    private List<DigestRequest> askForMissing(Comparison comparison, PeerDigest digest, Digest theirs) {
        OpenTopic topic = comparison.topic();
        PeerLink link = comparison.link();
        boolean leavesFresh = comparison.leavesFresh();
        Digest behind = topic.replica().behind(theirs);
        if (leavesFresh) {
            behind = topic.missingUpdates().awaitFresh(behind, theirs, link.peer());
        }
        LongPredicate wanted =
                watermark -> !leavesFresh || !topic.missingUpdates().leavesUnknown(watermark);
        return comparison.mayPull() ? stateFetcher.fetch(link, topic, digest.request(behind, wanted)) : List.of();
    }

    /** The whole digest, by hashes. */
    List<DigestRequest> compare(Comparison comparison, DigestResponse.Listed listed) {
        OpenTopic topic = comparison.topic();
        HashedOrigins origins = new HashedOrigins(listed.key(), topic.replica());
        return compare(
                comparison, new HashedDigest(topic.name(), listed.key(), origins, listed.held()), listed.state());
    }

    private static boolean knowsSome(OpenTopic topic, Digest theirs) {
        return theirs.watermarks().keySet().stream()
                .anyMatch(origin -> topic.replica().knownUpTo(origin) > 0);
    }

    /**
     * A peer that is new, or was cut off, fetches what it lacks from one node at a time. If this node pushed the same,
     * the peer would get it twice. If the peer lacks as much at the next exchange, this node pushes it.
     */
    private boolean isLeftToFetch(Comparison comparison, PeerDigest theirs, Digest ahead) {
        OpenTopic topic = comparison.topic();
        return (comparison.initialSync() || theirs.size() == 0)
                && topic.replica().deltaBuilder().isMuchBeyond(ahead, LARGE)
                && !membership.isLeaving()
                && comparison.link().sync().leaveToFetch(topic.name());
    }

    /** A sketch of a digest begins. A node that holds nothing asks for everything. */
    List<DigestRequest> beginSketch(Comparison comparison, DigestResponse.Sketched sketched) {
        OpenTopic topic = comparison.topic();
        if (topic.replica().fingerprint().equals(Fingerprint.EMPTY)) {
            if (comparison.mayPull()) {
                stateFetcher.fetch(comparison.link(), topic, Digest.EMPTY);
            }
            return List.of();
        }
        int limit =
                DigestForms.of(topic).sketchLimit(topic.replica().histories().size(), sketched.origins());
        if (limit == 0) {
            return askForList(comparison, new DigestRequest.Listing(topic.name(), sketched.key()));
        }
        Sketching sketch = new Sketching(comparison.initialSync(), sketched, topic.replica(), limit);
        sketch.add(0, sketched.symbols());
        Optional<List<DigestRequest>> shown = shown(comparison, sketch);
        if (shown.isEmpty()) {
            sketches.begin(comparison.link(), topic.name(), sketch);
        }
        return shown.orElse(List.of());
    }

    /**
     * A sketch goes on, unless this brings nothing; when it is over, what it has shown is asked for with what others
     * have.
     */
    void continueSketch(OpenTopic topic, PeerLink link, Message.Symbols symbols) {
        Sketching sketch = link.incomingStreams().sketch(topic.name());
        if (sketch == null) {
            return;
        }
        boolean goesOn = sketch.add(symbols.from(), symbols.symbols()) && !symbols.last();
        Comparison asBegun = new Comparison(topic, link, sketch.isInitialSync());
        Optional<List<DigestRequest>> shown = shown(asBegun, sketch);
        if (shown.isPresent() || !goesOn) {
            sketches.end(link, topic.name(), shown.orElseGet(() -> askForList(asBegun, sketch.instead())));
        }
    }

    /** Requests that follow from a sketch; empty if it is to go on. */
    private Optional<List<DigestRequest>> shown(Comparison comparison, Sketching sketch) {
        if (sketch.isDecoded()) {
            return Optional.of(compare(comparison, sketch.theirs(), sketch.state()));
        }
        return sketch.isHopeless() ? Optional.of(askForList(comparison, sketch.instead())) : Optional.empty();
    }

    /** The digest itself, which is still the same comparison. */
    private static List<DigestRequest> askForList(Comparison comparison, DigestRequest.Listing listing) {
        if (comparison.initialSync()) {
            comparison.link().sync().ask(comparison.topic().name());
        }
        return List.of(listing);
    }
}
