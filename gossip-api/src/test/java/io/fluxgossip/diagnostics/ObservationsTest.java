package io.fluxgossip.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.TestNodes;
import io.fluxgossip.testing.SimulatedCluster;
import io.micrometer.common.KeyValue;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import reactor.util.context.Context;

/** Checks that operations on topics create Micrometer observations. */
class ObservationsTest {

    private final ObservationRegistry registry = ObservationRegistry.create();
    private final List<String> ended = new ArrayList<>();

    /** Records each stopped observation with its outcome and whether it has a parent. */
    private final class RecordingHandler implements ObservationHandler<Observation.Context> {

        @Override
        public void onStop(Observation.Context context) {
            ended.add(context.getName() + " "
                    + context.getLowCardinalityKeyValues().stream()
                            .map(KeyValue::getValue)
                            .collect(Collectors.joining())
                    + " "
                    + (context.getError() == null ? "done" : "failed")
                    + (context.getParentObservation() == null ? "" : " within a request"));
        }

        @Override
        public boolean supportsContext(Observation.Context context) {
            return !"request".equals(context.getName());
        }
    }

    @Test
    void writesAndReadinessAreObservedUnderSubscribersParentObservation() {
        registry.observationConfig().observationHandler(new RecordingHandler());
        try (SimulatedCluster cluster = SimulatedCluster.of(2, 3, spec -> spec.observations(registry))) {
            Topic<String, String> topic = cluster.topics(
                            TopicSpec.of("t", Codec.utf8(), Codec.utf8()).maxKeys(1))
                    .get(0);
            Observation request = Observation.start("request", registry);
            topic.put("k", "1")
                    .contextWrite(Context.of("micrometer.observation", request))
                    .block();
            topic.put("l", "1").onErrorComplete().block();
            topic.remove("k").block();
            topic.ready().subscribe();
            cluster.advance(Duration.ofSeconds(5));
        }
        assertThat(ended)
                .containsExactly(
                        "gossip.put t done within a request",
                        "gossip.put t failed",
                        "gossip.remove t done",
                        "gossip.ready t done");
    }

    @Test
    void observationOfAWriteEndsBeforeTheNextStepOfItsCaller() {
        registry.observationConfig().observationHandler(new RecordingHandler());
        try (SimulatedCluster cluster = SimulatedCluster.of(1, 3, spec -> spec.observations(registry))) {
            cluster.topics(TestNodes.SPEC).get(0).put("k", "1").subscribe(version -> ended.add("next step"));
        }

        assertThat(ended).containsExactly("gossip.put t done", "next step");
    }
}
