package io.fluxgossip.rsocket;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipMeter;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.Await;
import io.fluxgossip.model.Mode;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;

/** Tests two nodes with different message size limits, as they occur while the limits are being raised. */
@Tag("long")
class UnequalLimitsTest {

    private static final int SMALL = 256 << 10;

    private static TopicSpec<String, String> spec(boolean pushes, int maxEntryBytes) {
        return TopicSpec.of("t", Codec.utf8(), Codec.utf8())
                .maxEntryBytes(maxEntryBytes)
                .mode(pushes ? Mode.sync() : Mode.async(Duration.ofMillis(200)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void entryTooLargeForPeerDoesNotBlockOtherEntries(boolean pushes) {
        SimpleMeterRegistry registry = new SimpleMeterRegistry();
        try (Cluster cluster = new Cluster()) {
            GossipNode small = cluster.start("small", spec -> spec.socket(socket -> socket.withMaxMessageBytes(SMALL)));
            GossipNode large = cluster.start("large", spec -> spec.meters(registry));
            Topic<String, String> here = large.topic(spec(pushes, SMALL * 2));
            Topic<String, String> there = small.topic(spec(pushes, SMALL / 2));
            here.put("before", "v").block(Cluster.LIMIT);
            here.put("large", "v".repeat(SMALL)).block(Cluster.LIMIT);
            here.put("behind", "v").block(Cluster.LIMIT);
            Await.until("the other two keys have arrived", () -> there.keys().size() == 2);
            double before = registry.get(GossipMeter.BYTES_SENT.meterName())
                    .functionCounter()
                    .count();
            Flux.interval(Duration.ofSeconds(5)).blockFirst();
            double sent = registry.get(GossipMeter.BYTES_SENT.meterName())
                            .functionCounter()
                            .count()
                    - before;
            assertThat(sent).as("bytes in five idle seconds").isLessThan(SMALL / 16.0);
        }
    }
}
