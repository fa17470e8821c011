package io.fluxgossip.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.Mode;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.protocol.context.Counter;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Wrong clocks and clock changes do not lose or delay writes, and do not let an earlier write win. */
class ClockTest {

    private static final String TOPIC = "t";
    private static final TopicConfig PUSHED = TopicConfig.of(TOPIC).withMode(Mode.sync());

    private final Simulation simulation = new Simulation(5);

    @BeforeEach
    void setUpLatency() {
        simulation.network().latency(Duration.ofMillis(5), Duration.ofMillis(5));
    }

    private List<SimulatedNode> startThreeNodes() {
        List<SimulatedNode> nodes = simulation.startAll(List.of("a", "b", "c"), PUSHED);
        simulation.advance(Duration.ofSeconds(10));
        return nodes;
    }

    private void assertHeldByAll(String key, String value) {
        assertThat(simulation.living())
                .allSatisfy(node -> assertThat(node.state(TOPIC)).containsEntry(key, value));
    }

    @Test
    void lostWriteIsRepairedAfterTheWritersClockIsSetBack() {
        SimulatedNode writer = simulation.start("a", PUSHED);
        SimulatedNode reader = simulation.start("b", PUSHED);
        simulation.advance(Duration.ofSeconds(5));
        simulation.network().loss(1);
        writer.put(TOPIC, "k", "lost");
        simulation.advance(Duration.ofMillis(100));
        simulation.network().loss(0);
        writer.setClock(Duration.ofHours(-1));
        simulation.advance(Duration.ofSeconds(5));
        assertThat(reader.state(TOPIC)).containsEntry("k", "lost");
    }

    @ParameterizedTest
    @ValueSource(longs = {24 * 3_600, 58, -30, -24 * 3_600})
    void writeUnderAWrongClockSpreadsAtOnceAndIsSupersededByTheNext(long offSeconds) {
        List<SimulatedNode> nodes = startThreeNodes();
        nodes.get(0).setClock(Duration.ofSeconds(offSeconds));
        nodes.get(0).put(TOPIC, "k", "of the glitch");
        simulation.advance(Duration.ofMillis(100));
        assertHeldByAll("k", "of the glitch");
        nodes.get(1).put(TOPIC, "k", "later");
        simulation.advance(Duration.ofMillis(100));
        assertHeldByAll("k", "later");
        nodes.get(0).setClock(Duration.ZERO);
        nodes.get(0).put(TOPIC, "k", "after the glitch");
        simulation.advance(Duration.ofMillis(100));
        assertHeldByAll("k", "after the glitch");
    }

    @ParameterizedTest
    @ValueSource(longs = {24 * 3_600, 58, -30, -24 * 3_600})
    void writesOfAnIsolatedNodeWithAWrongClockConvergeAfterHealing(long offSeconds) {
        List<SimulatedNode> nodes = startThreeNodes();
        simulation.partition(List.of(List.of("late")));
        SimulatedNode late = simulation.start("late", Duration.ofSeconds(offSeconds), PUSHED);
        late.put(TOPIC, "own", "v");
        late.put(TOPIC, "deleted", "v");
        simulation.advance(Duration.ofSeconds(40));
        late.remove(TOPIC, "deleted");
        simulation.heal();
        simulation.advance(Duration.ofSeconds(10));
        assertHeldByAll("own", "v");
        nodes.get(0).put(TOPIC, "own", "of another");
        simulation.advance(Duration.ofSeconds(10));
        assertHeldByAll("own", "of another");
        late.put(TOPIC, "own", "again");
        simulation.advance(Duration.ofSeconds(10));
        assertHeldByAll("own", "again");
        assertThat(nodes.get(0).state(TOPIC)).doesNotContainKey("deleted");
        assertThat(simulation.isEqual(TOPIC)).isTrue();
    }

    @Test
    void membersLearnWithinSecondsThatMostClocksWereSet() {
        List<SimulatedNode> nodes = startThreeNodes();
        nodes.get(0).setClock(Duration.ofMinutes(5));
        nodes.get(1).setClock(Duration.ofMinutes(5));
        for (int second = 0; second < 15; second++) {
            for (SimulatedNode node : nodes) {
                node.put(TOPIC, "k", "v" + second);
            }
            simulation.advance(Duration.ofSeconds(1));
        }
        assertThat(nodes).extracting(node -> node.core().clockAheadMillis()).startsWith(0L, 0L);
        assertThat(nodes.get(2).core().clockAheadMillis()).isBetween(-300_000L, -299_990L);
    }

    @Test
    void historyDatedTooFarAheadIsRewrittenOnce() {
        startThreeNodes();
        simulation.partition(List.of(List.of("ahead")));
        SimulatedNode ahead = simulation.start("ahead", Duration.ofDays(1), PUSHED);
        ahead.put(TOPIC, "k", "v");
        simulation.heal();
        simulation.advance(Duration.ofMinutes(5));
        assertThat(ahead.core().counters().get(Counter.HISTORIES_BEGUN)).isEqualTo(1);
        assertThat(ahead.core().clockAheadMillis())
                .as("a day, less half a round trip")
                .isBetween(
                        Duration.ofDays(1).toMillis() - 10, Duration.ofDays(1).toMillis());
    }

    @Test
    void briefClockJumpExpiresNoValue() {
        List<SimulatedNode> nodes = startThreeNodes();
        nodes.get(1).put(TOPIC, "leased", "v", Duration.ofHours(8));
        simulation.advance(Duration.ofSeconds(1));
        nodes.get(0).setClock(Duration.ofHours(10));
        simulation.advance(Duration.ofSeconds(4));
        nodes.get(0).setClock(Duration.ZERO);
        simulation.advance(Duration.ofMinutes(5));
        assertHeldByAll("leased", "v");
    }

    /** The clocks of the other nodes have advanced too. */
    @Test
    void valueExpiresAfterAllClocksJumpPastItsLifetime() {
        List<SimulatedNode> nodes = startThreeNodes();
        nodes.get(1).put(TOPIC, "leased", "v", Duration.ofMinutes(30));
        simulation.advance(Duration.ofSeconds(1));
        nodes.forEach(node -> node.setClock(Duration.ofHours(1)));
        simulation.advance(Duration.ofMinutes(3));
        assertThat(nodes.get(0).state(TOPIC)).isEmpty();
    }

    /** The step lasts long enough for the nodes to compare their clocks. */
    @Test
    void lastingStepOfOneClockExpiresNoValue() {
        List<SimulatedNode> nodes = startThreeNodes();
        nodes.get(1).put(TOPIC, "leased", "v", Duration.ofHours(8));
        simulation.advance(Duration.ofSeconds(1));
        nodes.get(0).setClock(Duration.ofHours(10));
        simulation.advance(Duration.ofMinutes(5));
        assertHeldByAll("leased", "v");
    }

    /** No peer exists that could refuse its writes. */
    @Test
    void nodeWithoutPeersKeepsItsHistoryAcrossClockChanges() {
        SimulatedNode alone = simulation.start("a", PUSHED);
        alone.setClock(Duration.ofDays(1));
        alone.put(TOPIC, "k", "v");
        alone.setClock(Duration.ZERO);
        alone.put(TOPIC, "k", "later");
        assertThat(alone.core().counters().get(Counter.HISTORIES_BEGUN)).isZero();
    }
}
