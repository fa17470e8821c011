package io.fluxgossip.protocol.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.protocol.message.DormantTombstone;
import io.fluxgossip.protocol.message.Segment;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Nodes with the same GC watermark must keep the same tombstones, or their states would differ. */
class GcWatermarkTest {

    private static final NodeId A = new NodeId("a", 1);
    private static final NodeId B = new NodeId("b", 1);

    private final Replica replica = Replica.empty(TopicConfig.of("t"), new NodeId("here", 1));

    private void apply(Segment segment) {
        replica.apply(segment, Long.MAX_VALUE, new ArrayList<>());
    }

    @Test
    void adoptedGcWatermarkPurgesTombstonesUpToIt() {
        apply(new Segment(A, 0, 9, List.of(), List.of(new DormantTombstone(1, 5), new DormantTombstone(2, 8)), 0));
        assertThat(replica.dormantCount()).isEqualTo(2);
        apply(new Segment(B, 0, 9, List.of(), List.of(), 6));
        assertThat(replica.gcWatermark()).isEqualTo(6);
        assertThat(replica.dormantCount()).isEqualTo(1);
    }

    @Test
    void gcWatermarkOfASegmentIsLimitedToItsRange() {
        GcWatermark gc = new GcWatermark();
        gc.raise(7);
        assertThat(gc.forSegment(0, 9)).isEqualTo(7);
        assertThat(gc.forSegment(0, 5)).isEqualTo(5);
        assertThat(gc.forSegment(7, 9))
                .as("it begins behind all that was forgotten")
                .isZero();
    }
}
