package io.fluxgossip.manual;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Change;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Watch;
import io.fluxgossip.fixtures.TestNodes;
import io.fluxgossip.testing.SimulatedCluster;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;

/** What the guide says of a subscriber within a singleton. */
class ChangesAndEventsPageTest {

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void changeWhileTheSingletonMovesIsMissedOnlyWithUpdatesOnly(boolean isUpdatesOnly) {
        Watch<String> watch = isUpdatesOnly ? Watch.<String>all().updatesOnly() : Watch.all();
        List<String> listening = new ArrayList<>();
        List<Object> alarms = new ArrayList<>();
        try (SimulatedCluster cluster = SimulatedCluster.of(3, 1)) {
            for (GossipNode node : cluster.nodes()) {
                Flux<?> changes = node.topic(TestNodes.SPEC)
                        .changes(watch)
                        .ofType(Change.Put.class)
                        .doFirst(() -> listening.add(node.id().name()))
                        .doOnNext(alarms::add);
                node.singleton("alarms")
                        .run(stop -> changes.takeUntilOther(stop).then())
                        .subscribe(null, closed -> {});
            }
            cluster.runUntil(() -> listening.size() == 1);

            cluster.crash(listening.get(0));
            cluster.nodes().get(0).topic(TestNodes.SPEC).put("hall", "4").block();
            cluster.advance(ofSeconds(30));

            assertThat(listening).hasSize(2);
            assertThat(alarms).hasSize(isUpdatesOnly ? 0 : 1);
        }
    }
}
