package io.fluxgossip.protocol.exchange;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.Digest;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.message.SketchKey;
import io.fluxgossip.protocol.sketch.SketchOffer;
import org.junit.jupiter.api.Test;

/** A connection remembers digests separately for each direction and each topic. */
class DigestMemoryTest {

    private static final SketchKey KEY = new SketchKey(1, 2);
    private static final Digest DIGEST = Digest.of(new NodeId("a", 1), 5);

    @Test
    void sentAndReceivedDigestsAreKeptSeparately() {
        DigestMemory digests = new DigestMemory();
        digests.sent("t").put(DIGEST);
        assertThat(digests.received("t").digest()).isEqualTo(Digest.EMPTY);
        assertThat(digests.sent("t").digest()).isEqualTo(DIGEST);
    }

    @Test
    void digestsAreKeptPerTopic() {
        DigestMemory digests = new DigestMemory();
        digests.received("t").put(DIGEST);
        assertThat(digests.received("u").digest()).isEqualTo(Digest.EMPTY);
    }

    @Test
    void lastSketchOfferCanBeResumedOnce() {
        DigestMemory digests = new DigestMemory();
        digests.putOffer("t", new SketchOffer(KEY, 1));
        digests.putOffer("t", new SketchOffer(KEY, 2));
        assertThat(digests.takeOffer("u")).isNull();
        assertThat(digests.takeOffer("t")).isEqualTo(new SketchOffer(KEY, 2));
        assertThat(digests.takeOffer("t")).isNull();
    }
}
