package io.fluxgossip.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.Dissemination;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.Topology;
import io.fluxgossip.protocol.context.Counter;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Updates are pushed only among the nodes that have opened the topic. */
class OpenTopicsTest {

    private static final TopicConfig COMMON = TopicConfig.of("common").withMode(Mode.sync());

    private final Simulation simulation = new Simulation(7);

    static Stream<Dissemination> disseminations() {
        return Stream.of(
                Dissemination.auto(),
                Dissemination.tree(),
                Dissemination.direct(),
                Dissemination.flood(Topology.ring()));
    }

    @ParameterizedTest
    @MethodSource("disseminations")
    void updateReachesTheFewNodesWithTheTopicOpenAtOnce(Dissemination dissemination) {
        TopicConfig rare = TopicConfig.of("rare").withMode(Mode.sync()).withDissemination(dissemination);
        List<SimulatedNode> nodes = simulation.startAll(
                IntStream.range(0, 30).mapToObj(i -> "n" + i).toList(), COMMON);
        List<SimulatedNode> few = List.of(nodes.get(3), nodes.get(14), nodes.get(25));
        few.forEach(node -> node.open(rare));
        simulation.advance(Duration.ofSeconds(5));
        few.forEach(node -> node.put("rare", "first of " + node.id().name(), "v"));
        simulation.advance(Duration.ofSeconds(20));
        few.get(0).put("rare", "k", "v");
        simulation.advance(Duration.ofMillis(20));
        assertThat(few).allSatisfy(node -> assertThat(node.state("rare")).containsKey("k"));
    }

    @ParameterizedTest
    @MethodSource("disseminations")
    void nodeWithANewHistoryPushesInTopicsOpenedLater(Dissemination dissemination) {
        TopicConfig late = TopicConfig.of("late")
                .withMode(Mode.sync().repairEvery(Duration.ofHours(1)))
                .withDissemination(dissemination);
        simulation.startAll(List.of("a", "b", "c"), COMMON);
        simulation.partition(List.of(List.of("ahead")));
        SimulatedNode ahead = simulation.start("ahead", Duration.ofDays(1), COMMON);
        ahead.put("common", "k", "v");
        simulation.heal();
        simulation.advance(Duration.ofMinutes(5));
        assertThat(ahead.core().counters().get(Counter.HISTORIES_BEGUN)).isOne();
        simulation.living().forEach(node -> node.open(late));
        simulation.advance(Duration.ofSeconds(5));
        ahead.put("late", "k", "v");
        simulation.advance(Duration.ofMillis(20));
        assertThat(simulation.living())
                .allSatisfy(node -> assertThat(node.state("late")).containsKey("k"));
    }

    @ParameterizedTest
    @MethodSource("disseminations")
    void closedTopicReceivesNoPushesUntilItIsReopened(Dissemination dissemination) {
        TopicConfig left = TopicConfig.of("left").withMode(Mode.sync()).withDissemination(dissemination);
        List<SimulatedNode> nodes = simulation.startAll(List.of("a", "b", "c", "d"), left);
        SimulatedNode leaver = nodes.get(0);
        simulation.advance(Duration.ofSeconds(5));
        leaver.put("left", "first", "v");
        simulation.advance(Duration.ofSeconds(20));
        leaver.close("left");
        simulation.advance(Duration.ofSeconds(1));
        nodes.get(1).put("left", "second", "v");
        simulation.advance(Duration.ofSeconds(20));
        assertThat(leaver.core().counters().get(Counter.PUSHES_RECEIVED)).isZero();
        leaver.open(left);
        leaver.put("left", "third", "v");
        simulation.advance(Duration.ofSeconds(5));
        nodes.get(2).put("left", "fourth", "v");
        simulation.advance(Duration.ofMillis(20));
        assertThat(nodes)
                .allSatisfy(
                        node -> assertThat(node.state("left")).containsOnlyKeys("first", "second", "third", "fourth"));
    }
}
