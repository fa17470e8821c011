package io.fluxgossip.protocol.exchange;

import io.fluxgossip.model.Reconciliation;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.message.DigestRequest;
import io.fluxgossip.protocol.store.Replica;
import io.fluxgossip.protocol.table.VersionFilter;
import io.fluxgossip.protocol.topic.OpenTopic;
import java.util.function.Supplier;

/**
 * The differences between the forms of {@link Reconciliation}: which request opens an exchange about a topic, and in
 * which form a digest is returned.
 */
final class DigestForms {

    /** A peer that reports more origins than this gets no longer sketch for them. */
    private static final int MAX_REPORTED_ORIGINS = 1 << 16;

    private DigestForms() {}

    private static Reconciliation of(OpenTopic topic) {
        return topic.config().reconciliation();
    }

    /**
     * Returns the first request of a regular round.
     *
     * @param memory supplies the digests that the connection remembers; called only if the form needs them
     */
    static DigestRequest opening(OpenTopic topic, Supplier<DigestMemory> memory, CoreContext context) {
        if (context.isObserver()) {
            return topic.fingerprints()
                    .compareRequest(); // Only this is answered with the digest that the observer has to follow.
        }
        return switch (of(topic)) {
            case AUTO, SKETCH -> topic.fingerprints().compareRequest();
            case HANDSHAKE -> wholeDigest(topic);
            case PER_PEER -> topic.replica().hasRefusedWrites() ? wholeDigest(topic) : changes(topic, memory.get());
            case BLOOM ->
                canFilter(topic)
                        ? filter(topic, context.random().nextLong())
                        : topic.fingerprints().compareRequestForDigest();
            case FULL_STATE -> topic.fingerprints().compareRequestForDigest();
        };
    }

    /**
     * Returns the first request for a topic that is due. It must find the differences in both directions, which a Bloom
     * filter and exchanges that only push or only pull do not.
     */
    static DigestRequest initialRequest(OpenTopic topic, Supplier<DigestMemory> memory, CoreContext context) {
        boolean openingFindsBoth = topic.switches().isTwoWay() && of(topic) != Reconciliation.bloom();
        return openingFindsBoth
                ? opening(topic, memory, context)
                : topic.fingerprints().compareRequestForDigest();
    }

    /** The digest covers refused entries too, so that peers do not send them again and again. */
    static DigestRequest wholeDigest(OpenTopic topic) {
        return new DigestRequest.Full(
                topic.name(),
                topic.replica().mergedDigest(),
                topic.fingerprints().comparableFingerprint().state());
    }

    private static DigestRequest changes(OpenTopic topic, DigestMemory memory) {
        RememberedDigest sent = memory.sent(topic.name());
        return new DigestRequest.Changed(
                topic.name(),
                sent.hash(),
                sent.changes(topic.replica()),
                topic.fingerprints().comparableFingerprint());
    }

    private static boolean canFilter(OpenTopic topic) {
        return topic.switches().mayPull()
                && VersionFilter.fitsMaxBytes(topic.replica().entryCount());
    }

    private static DigestRequest filter(OpenTopic topic, long salt) {
        Replica replica = topic.replica();
        VersionFilter filter = replica.deltaBuilder().buildFilter(replica.entryCount(), salt);
        return new DigestRequest.Filter(topic.name(), salt, filter.hashCount(), filter.bits(), replica.fingerprint());
    }

    /** Returns whether a differing fingerprint is answered with a sketch of the digest instead of the digest. */
    static boolean answersWithSketch(OpenTopic topic) {
        return of(topic) == Reconciliation.sketch()
                || (of(topic) == Reconciliation.auto()
                        && topic.replica().histories().size() > SketchOffers.MAX_DIGEST_ORIGINS);
    }

    static boolean answersFilters(OpenTopic topic) {
        return of(topic) == Reconciliation.bloom();
    }

    /** Returns whether a round opens with a fingerprint, so that one summary can replace those of several topics. */
    static boolean canBeSummarized(OpenTopic topic) {
        return of(topic) == Reconciliation.auto() || of(topic) == Reconciliation.sketch();
    }

    /** Returns whether each round transfers all entries in both directions. */
    static boolean sendsWholeState(OpenTopic topic) {
        return of(topic) == Reconciliation.fullState();
    }

    /** Returns the number of symbols after which a peer's sketch is given up; 0 if it is not worth beginning. */
    static int maxSymbols(OpenTopic topic, int peerOrigins) {
        int ownOrigins = topic.replica().histories().size();
        return of(topic) == Reconciliation.sketch()
                ? SketchOffers.maxSymbols(ownOrigins + Math.min(peerOrigins, MAX_REPORTED_ORIGINS))
                : SketchOffers.maxSymbolsCheaperThanDigest(ownOrigins, peerOrigins);
    }
}
