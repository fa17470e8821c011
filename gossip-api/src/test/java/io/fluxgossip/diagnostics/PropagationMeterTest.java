package io.fluxgossip.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipMeter;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.testing.SimulatedCluster;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** The meter of propagation compares the wall clocks of writer and receiver. */
class PropagationMeterTest {

    private static final TopicSpec<String, String> SPEC = TopicSpec.of("t", Codec.utf8(), Codec.utf8());

    @Test
    void delayIsRightAfterBothClocksWereSet() {
        MeterRegistry meters = new SimpleMeterRegistry();
        try (SimulatedCluster cluster = SimulatedCluster.of(1, 1).latency(Duration.ofMillis(50))) {
            Topic<String, String> writer = cluster.node("n1").topic(SPEC);
            Topic<String, String> reader =
                    cluster.add("n2", node -> node.meters(meters)).topic(SPEC);
            cluster.setClock("n1", Duration.ofSeconds(20));
            cluster.setClock("n2", Duration.ofSeconds(20));
            cluster.advance(Duration.ofMinutes(1));

            writer.put("k", "v").subscribe();
            cluster.runUntil(() -> reader.containsKey("k"));

            Timer delays = meters.get(GossipMeter.PROPAGATION.meterName()).timer();
            assertThat(delays.totalTime(TimeUnit.MILLISECONDS)).isEqualTo(50);
        }
    }
}
