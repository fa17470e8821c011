package io.fluxgossip.protocol.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.message.Segment;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A write that has lost against one from the future must show as missing once that one is moved back before it. */
class RestampedSketchTest {

    @Test
    void supersededWriteIsNoPartOfTheStateAfterItsSuccessorWasMovedBack() {
        NodeId other = new NodeId("other", 1);
        NodeId wrong = new NodeId("wrong", 1);
        Bytes key = Bytes.utf8("k");
        Replica replica = Replica.empty(TopicConfig.of("t"), new NodeId("self", 1));
        for (Version version : List.of(new Version(50, other), new Version(1_000, wrong))) {
            replica.apply(
                    new Segment(version.origin(), 0, version.timestamp(), List.of(new Entry(key, key, version))),
                    Long.MAX_VALUE,
                    new ArrayList<>());
        }

        replica.beginHistory(/* rewriteAll= */ false, 100, 980, 0);

        List<Long> sketched = new ArrayList<>();
        replica.expectedPeerState().asOf(100).cursor().read(Integer.MAX_VALUE, origin -> sketched::add);
        assertThat(sketched).containsExactly(20L);
    }
}
