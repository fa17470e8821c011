package io.fluxgossip.events;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.EventTopic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.testing.SimulatedCluster;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import reactor.core.publisher.Flux;

/** Events expire in lumps that are small enough not to delay deliveries, and large enough to need few timers. */
class ExpiryOfManyEventsTest {

    private static final int KEEP_MILLIS = 2_000;
    private static final int SENDING_MILLIS = 500;

    @ParameterizedTest
    @CsvSource({"1, 11", "20, 80"})
    void eventsExpireInSmallLumpsAtMost50MillisLate(int perMillisecond, int maxLumps) {
        SimpleMeterRegistry meters = new SimpleMeterRegistry();
        try (SimulatedCluster cluster = SimulatedCluster.of(1, 1, node -> node.meters(meters))) {
            EventTopic<String> topic = cluster.node("n1")
                    .topic(TopicSpec.events("ticks", Codec.utf8()).keep(ofMillis(KEEP_MILLIS)));
            cluster.advance(ofSeconds(1));
            Gauge kept = meters.get("flux.gossip.keys").tag("topic", "ticks").gauge();
            for (int millis = 0; millis < SENDING_MILLIS; millis++) {
                topic.publishAll(Flux.just("tick").repeat(perMillisecond - 1)).block();
                cluster.advance(ofMillis(1));
            }
            cluster.advance(ofMillis(KEEP_MILLIS - SENDING_MILLIS));

            List<Double> lumps = new ArrayList<>();
            for (int millis = 1; millis <= SENDING_MILLIS + 50; millis++) {
                double before = kept.value();
                cluster.advance(ofMillis(1));
                lumps.add(before - kept.value());
                assertThat(kept.value())
                        .isGreaterThanOrEqualTo((SENDING_MILLIS - millis) * perMillisecond)
                        .isLessThanOrEqualTo((SENDING_MILLIS + 50 - millis) * perMillisecond);
            }

            assertThat(lumps)
                    .filteredOn(size -> size > 0)
                    .hasSizeLessThanOrEqualTo(maxLumps)
                    .allMatch(size -> size <= 150);
        }
    }
}
