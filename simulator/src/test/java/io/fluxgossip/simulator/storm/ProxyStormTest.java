package io.fluxgossip.simulator.storm;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.Detection;
import io.fluxgossip.model.MemberStatus;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.simulator.NodeNames;
import io.fluxgossip.simulator.NodeView;
import io.fluxgossip.simulator.Observer;
import io.fluxgossip.simulator.Simulation;
import io.fluxgossip.storm.Coverage;
import io.fluxgossip.storm.StormSeeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * With the default settings, no member fails because of proxies that restart, members that only dial out, a NAT that
 * forgets idle connections, or a pause. A process that is killed afterwards is still found.
 */
@Tag("storm")
class ProxyStormTest {

    /** The faults after which no member may have failed. */
    private enum Check {
        REFUSALS_OR_RESETS,
        ONLY_DIALS_OUT,
        PAUSE
    }

    @Test
    void runningMemberIsNeverReportedAsFailed() {
        StormSeeds.each("storm of proxies", 100, List.of(Check.values()), seed -> new Run(seed).run());
    }

    private static final class Run implements Observer {
        private final Simulation simulation;
        private final SplittableRandom random;
        private final List<String> names;
        private final List<String> failures = new ArrayList<>();

        Run(long seed) {
            simulation = new Simulation(seed)
                    .membership(Detection.probing())
                    .observe(this)
                    .traceTo(StormSeeds.trace());
            random = simulation.randomForScenario();
            names = NodeNames.of(seed % 10 == 0 ? 40 : random.nextInt(2, 9));
        }

        @Override
        public void memberChanged(NodeView node, Effect.MemberChanged changed) {
            if (changed.now().state() == MemberStatus.FAILED) {
                failures.add(changed.now().member().name());
            }
        }

        void run() {
            simulation.network().latency(ofMillis(1), ofMillis(random.nextInt(1, 30)));
            boolean isBehindNat = names.size() < 9 && random.nextBoolean();
            simulation.forgetIdleConnections(ofSeconds(isBehindNat ? 20 : 0));
            simulation.startAll(names, TopicConfig.of("t"));
            simulation.advance(ofSeconds(65));
            simulation.node(names.get(0)).put("t", "k", "v");
            assertThat(simulation.runUntil(() -> simulation.isEqual("t"), ofMillis(500)))
                    .as("a write after a quiet minute arrives at once")
                    .isTrue();
            for (int i = 0; i < 4; i++) {
                Check check = List.of(Check.values()).get(random.nextInt(isBehindNat ? 2 : 3));
                String fault = fault(check);
                simulation.advance(ofSeconds(50));
                assertThat(failures).as("failures after " + fault).isEmpty();
                Coverage.count(check);
            }
            simulation.crash(names.get(1));
            simulation.advance(ofSeconds(names.size() < 9 ? 7 : 10));
            assertThat(failures).hasSize(names.size() - 1).containsOnly(names.get(1));
        }

        private String fault(Check kind) {
            String one = names.get(random.nextInt(names.size()));
            boolean isRefused = random.nextBoolean();
            return switch (kind) {
                case REFUSALS_OR_RESETS -> {
                    Duration outage = ofSeconds(random.nextInt(1, 5));
                    names.forEach(name -> simulation.blockInbound(name, outage, isRefused));
                    yield (isRefused ? "refusals for " : "resets for ") + outage;
                }
                case ONLY_DIALS_OUT -> {
                    simulation.blockInbound(one, ofSeconds(40), isRefused);
                    yield one + " only dialled out";
                }
                case PAUSE -> {
                    simulation.pause(one, ofSeconds(15));
                    yield "a pause of " + one;
                }
            };
        }
    }
}
