package io.fluxgossip.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.Detection;
import io.fluxgossip.model.MemberStatus;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.protocol.context.Effect;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Some pairs of nodes are permanently cut off from each other. A member that other members reach is not suspected. */
class CutLinksTest implements Observer {

    private static final TopicConfig TOPIC = TopicConfig.of("t").withMode(Mode.sync());

    private final List<String> suspicions = new ArrayList<>();
    private final Simulation simulation =
            new Simulation(1).membership(Detection.probing()).observe(this);

    @Override
    public void memberChanged(NodeView node, Effect.MemberChanged changed) {
        if (changed.now().state() == MemberStatus.SUSPECTED
                && changed.now().by().equals(node.id())) {
            suspicions.add(
                    node.id().name() + " suspects " + changed.now().member().name());
        }
    }

    private void start(int nodes) {
        simulation.startAll(NodeNames.of(nodes), TOPIC);
        simulation.advance(Duration.ofSeconds(20));
        suspicions.clear();
    }

    @ParameterizedTest
    @CsvSource({"3, true", "3, false", "4, true", "4, false", "5, true", "5, false", "6, true", "7, true", "7, false"})
    @Tag("slow")
    void singleCutPairCausesNoSuspicion(int nodes, boolean bothWays) {
        start(nodes);
        simulation.cut("n00000", "n00001");
        if (bothWays) {
            simulation.cut("n00001", "n00000");
        }
        simulation.advance(Duration.ofMinutes(10));
        assertThat(suspicions).isEmpty();
    }

    @Test
    void nodeWithOneReachablePeerCausesFewSuspicionsAndNoneAmongOthers() {
        start(6);
        for (String other : NodeNames.of(6).subList(2, 6)) {
            simulation.cut("n00000", other);
            simulation.cut(other, "n00000");
        }
        simulation.advance(Duration.ofMinutes(20));
        assertThat(suspicions)
                .filteredOn(suspicion -> !suspicion.contains("n00000"))
                .isEmpty();
        assertThat(suspicions).hasSizeLessThanOrEqualTo(10);
    }
}
