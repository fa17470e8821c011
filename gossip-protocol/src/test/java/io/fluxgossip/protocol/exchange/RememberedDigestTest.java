package io.fluxgossip.protocol.exchange;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.Digest;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.protocol.message.Segment;
import io.fluxgossip.protocol.store.Replica;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** After a digest was sent once, only its changes are sent. */
class RememberedDigestTest {

    private static final NodeId SELF = new NodeId("self", 1);
    private static final NodeId A = new NodeId("a", 1);
    private static final NodeId B = new NodeId("b", 1);

    private final RememberedDigest remembered = new RememberedDigest();

    /** Returns a replica with these watermarks. */
    private static Replica replica(Map<NodeId, Long> watermarks) {
        Replica replica = Replica.empty(TopicConfig.of("t"), SELF);
        watermarks.forEach((origin, watermark) -> hold(replica, origin, 0, watermark));
        return replica;
    }

    private static void hold(Replica replica, NodeId origin, long after, long upTo) {
        replica.apply(new Segment(origin, after, upTo, List.of()), Long.MAX_VALUE, new ArrayList<>());
    }

    @Test
    void onlyAdvancedWatermarkIsAChangeAndUpdatesTheHash() {
        Replica replica = replica(Map.of(A, 5L, B, 7L));
        remembered.put(replica.digest());
        hold(replica, A, 5, 6);
        assertThat(remembered.changes(replica)).isEqualTo(Digest.of(A, 6));
        remembered.put(Digest.of(A, 6));
        assertThat(remembered.hash()).isEqualTo(replica.fingerprint().digest());
        assertThat(remembered.digest()).isEqualTo(replica.digest());
    }

    @Test
    void historyHeldOnlyBeyondAGapIsNoChange() {
        Replica replica = replica(Map.of(A, 5L));
        hold(replica, B, 3, 7);
        assertThat(new RememberedDigest().changes(replica)).isEqualTo(Digest.of(A, 5));
    }

    @Test
    void hashIsIndependentOfHowTheDigestWasSplit() {
        RememberedDigest atOnce = new RememberedDigest();
        atOnce.put(new Digest(new TreeMap<>(Map.of(A, 5L, B, 7L))));
        RememberedDigest inParts = new RememberedDigest();
        inParts.put(Digest.of(B, 2));
        inParts.put(Digest.of(A, 5));
        inParts.put(Digest.of(B, 7));
        inParts.put(Digest.of(A, 5));
        assertThat(inParts.hash()).isEqualTo(atOnce.hash()).isNotZero();
        assertThat(inParts.digest()).isEqualTo(atOnce.digest());
    }

    @Test
    void changesAfterClearAreTheWholeDigest() {
        Replica replica = replica(Map.of(A, 5L));
        remembered.put(replica.digest());
        remembered.clear();
        assertThat(remembered.hash()).isZero();
        assertThat(remembered.changes(replica)).isEqualTo(replica.digest());
    }

    @Test
    void returnedDigestIsUnaffectedByLaterUpdates() {
        remembered.put(Digest.of(A, 5));
        Digest before = remembered.digest();
        remembered.put(Digest.of(A, 6));
        assertThat(before).isEqualTo(Digest.of(A, 5));
    }

    @Test
    void rememberedOriginsAreLimitedToTheMaximum() {
        TreeMap<NodeId, Long> many = new TreeMap<>();
        for (long generation = 1; generation < RememberedDigest.MAX_ORIGINS; generation++) {
            many.put(new NodeId("n", generation), 1L);
        }
        remembered.put(new Digest(many));
        assertThat(remembered.hasRoomFor(Digest.of(A, 1))).isTrue();
        remembered.put(Digest.of(A, 1));
        assertThat(remembered.hasRoomFor(Digest.of(B, 1))).isFalse();
    }
}
