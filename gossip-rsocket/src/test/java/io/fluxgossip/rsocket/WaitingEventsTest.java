package io.fluxgossip.rsocket;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.EventSpec;
import io.fluxgossip.EventTopic;
import io.fluxgossip.GossipNode;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.Await;
import io.fluxgossip.model.OverloadedException;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Test;

/** Events that wait for room, on a node with real threads. */
class WaitingEventsTest {

    private static final EventSpec<String> SPEC = TopicSpec.events("orders", Codec.utf8());

    @Test
    void eventsWaitingForRoomAreBoundedAndDoNotBlockOtherTopics() {
        try (Cluster real = new Cluster()) {
            GossipNode node = real.start("a");
            EventTopic<byte[]> full =
                    node.topic(TopicSpec.events("full", Codec.bytes()).maxBytes(100_000));
            byte[] large = new byte[60_000];
            Queue<Throwable> refusals = new ConcurrentLinkedQueue<>();
            for (long bytes = 0; bytes < Runtime.getRuntime().maxMemory() / 15; bytes += large.length) {
                full.publish(large).subscribe(null, refusals::add);
            }
            Await.until("a refusal", () -> !refusals.isEmpty());
            assertThat(refusals.peek()).isInstanceOf(OverloadedException.class);
            assertThat(node.topic(SPEC).publish("e").block(Cluster.LIMIT)).isNotNull();
        }
    }
}
