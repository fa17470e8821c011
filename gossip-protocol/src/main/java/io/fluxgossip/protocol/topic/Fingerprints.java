package io.fluxgossip.protocol.topic;

import io.fluxgossip.model.Fingerprint;
import io.fluxgossip.model.internal.Hashing;
import io.fluxgossip.protocol.message.DigestRequest;
import io.fluxgossip.protocol.store.Replica;
import io.fluxgossip.protocol.store.StateSum;

/**
 * The hashes and requests by which exchanges compare one topic. A <i>fingerprint</i> is a pair of hashes: one of the
 * watermarks, and one of the state, that is, of the last write to each key.
 */
public final class Fingerprints {

    private final String topic;
    private final long nameHash;
    private final Replica replica;
    private final AgreementState agreement;

    Fingerprints(String topic, Replica replica, AgreementState agreement) {
        this.topic = topic;
        this.nameHash = Hashing.hash(topic);
        this.replica = replica;
        this.agreement = agreement;
    }

    /** Sets the listener that runs when the fingerprint, or the interest in the agreement, may have changed. */
    public void setChangeListener(Runnable listener) {
        replica.setChangeListener(listener);
        agreement.setInterestListener(listener);
    }

    /** Returns a request that asks a peer whether its fingerprint of this topic is equal. */
    public DigestRequest compareRequest() {
        return new DigestRequest.Compare(topic, replica.fingerprint(), /* outright= */ false, agreement.viewToSend());
    }

    /**
     * Returns a request like {@link #compareRequest}, which the peer answers with its whole digest, never with a sketch
     * of it, if the fingerprints differ.
     */
    public DigestRequest compareRequestForDigest() {
        return new DigestRequest.Compare(topic, replica.fingerprint(), /* outright= */ true, agreement.viewToSend());
    }

    /** Returns the sum that peers compare to detect a divergence. */
    public StateSum stateSum() {
        return replica.hasRefusedWrites()
                ? StateSum.WITHHELD
                : StateSum.of(replica.fingerprint().state());
    }

    /** Returns the fingerprint, with 0 as the hash of the state if this node lacks a write that it has refused. */
    public Fingerprint comparableFingerprint() {
        Fingerprint held = replica.fingerprint();
        return replica.hasRefusedWrites() ? new Fingerprint(held.digest(), 0) : held;
    }

    /**
     * Returns this topic's term in the summary, the sum by which an exchange compares many topics at once; 0 if the
     * topic has never been written to.
     */
    public long summaryHash() {
        Fingerprint held = replica.fingerprint();
        return held.equals(Fingerprint.EMPTY) ? 0 : Hashing.mix(nameHash ^ Hashing.hash(held.digest(), held.state()));
    }
}
