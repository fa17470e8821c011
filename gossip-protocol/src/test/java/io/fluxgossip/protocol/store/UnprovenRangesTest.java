package io.fluxgossip.protocol.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.protocol.message.Delta;
import io.fluxgossip.protocol.message.Segment;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A range stays unproven as far as the peer that was asked has not received it, or has it unproven itself. */
class UnprovenRangesTest {

    private static final NodeId X = new NodeId("x", 1);

    private static Delta range(long after, long upTo) {
        return Delta.of(new Segment(X, after, upTo, List.of()));
    }

    private static UnprovenRanges receivedUpTo(long watermark) {
        Replica replica = Replica.empty(TopicConfig.of("t"), new NodeId("self", 1));
        replica.apply(new Segment(X, 0, watermark, List.of()), Long.MAX_VALUE, new ArrayList<>());
        return replica.unprovenRanges();
    }

    private static Delta afterAsking(UnprovenRanges peer) {
        UnprovenRanges own = receivedUpTo(9);
        own.add(X, 2, 9);
        own.narrow(own.all(), peer.unprovenPartsOf(own.all()));
        return own.all();
    }

    @Test
    void peerProvesWhatItHasReceived() {
        assertThat(afterAsking(receivedUpTo(9))).isEqualTo(Delta.EMPTY);
        assertThat(afterAsking(receivedUpTo(5))).isEqualTo(range(5, 9));
        assertThat(afterAsking(receivedUpTo(1))).isEqualTo(range(2, 9));
    }

    @Test
    void peerDoesNotProveItsOwnUnprovenRange() {
        UnprovenRanges peer = receivedUpTo(9);
        peer.add(X, 0, 4);

        assertThat(afterAsking(peer)).isEqualTo(range(2, 4));
    }

    @Test
    void rangeThatHasGrownSinceTheQuestionStays() {
        UnprovenRanges own = receivedUpTo(9);
        own.add(X, 0, 5);
        Delta asked = own.all();
        own.add(X, 5, 9);

        own.narrow(asked, Delta.EMPTY);

        assertThat(own.all()).isEqualTo(range(0, 9));
    }
}
