package io.fluxgossip.rsocket.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.rsocket.secret.Keyring;
import io.fluxgossip.rsocket.wire.Frame;
import org.junit.jupiter.api.Test;

/** Checks that a proof of the cluster key is valid for only one connection, one direction and one node. */
class MutualProofTest {

    private static final NodeId ANN = new NodeId("ann", 1);
    private static final NodeId BOB = new NodeId("bob", 1);
    private static final Bytes CERTIFICATES = Bytes.utf8("ann's and bob's");

    private final Keyring keyring = Keyring.of("a key of 16 bytes");
    private final MutualProof ann = new MutualProof(keyring, ANN, true, CERTIFICATES);
    private final MutualProof bob = new MutualProof(keyring, BOB, false, CERTIFICATES);

    private static void challenge(MutualProof one, MutualProof other) {
        one.challenged(other.challenge());
        other.challenged(one.challenge());
    }

    @Test
    void bothSidesAcceptProofAndIdentityOfEachOther() {
        challenge(ann, bob);
        assertThat(bob.refusalOf(ann.proof())).isEmpty();
        assertThat(ann.refusalOf(bob.proof())).isEmpty();
        assertThat(bob.refusalOf(ANN, ann.opening())).isEmpty();
        assertThat(ann.refusalOf(BOB, bob.opening())).isEmpty();
    }

    @Test
    void proofReplayedOnNextConnectionIsRefused() {
        challenge(ann, bob);
        Frame.Proof recorded = ann.proof();
        assertThat(bob.refusalOf(recorded)).isEmpty();
        MutualProof next = new MutualProof(keyring, BOB, false, CERTIFICATES);
        next.challenged(ann.challenge());
        assertThat(next.refusalOf(recorded)).isPresent();
    }

    /** A hostile node that is dialled echoes what it receives. */
    @Test
    void proofReflectedToItsSenderIsRefused() {
        ann.challenged(ann.challenge());
        assertThat(ann.refusalOf(ann.proof())).isPresent();
    }

    /** A man in the middle presents a certificate of its own to each side. */
    @Test
    void proofRelayedOverAnotherTlsSessionIsRefused() {
        MutualProof beyond = new MutualProof(keyring, BOB, false, Bytes.utf8("mallory's and bob's"));
        challenge(ann, beyond);
        assertThat(beyond.refusalOf(ann.proof())).isPresent();
    }

    @Test
    void helloWithOtherIdentityThanProvedIsRefused() {
        challenge(ann, bob);
        assertThat(bob.refusalOf(ann.proof())).isEmpty();
        assertThat(bob.refusalOf(BOB, ann.opening())).isPresent();
        assertThat(bob.refusalOf(new NodeId("ann", 2), ann.opening())).isPresent();
    }

    @Test
    void helloWithoutProofIsRefused() {
        challenge(ann, bob);
        assertThat(bob.refusalOf(ANN, ann.opening())).isPresent();
    }
}
