package io.fluxgossip.spring.test;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Ack;
import io.fluxgossip.LiveMap;
import io.fluxgossip.Put;
import io.fluxgossip.Topic;
import io.fluxgossip.spring.Applications;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.ApplicationRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.test.context.TestContextManager;

/** An application whose beans wait for the cluster starts in a test, and its time stands still afterwards. */
@GossipTest(
        classes = {Applications.Everything.class, Applications.Flags.class, BlockingStartTest.Waiting.class},
        properties = {"spring.application.name=shop", "fluxgossip.discovery=false"})
class BlockingStartTest {

    @Autowired
    private SimulatedCluster cluster;

    @Autowired
    private Topic<String, String> flags;

    /** A bean and a runner that wait for the cluster. */
    @Configuration(proxyBeanMethods = false)
    static class Waiting {
        @Bean
        LiveMap<String, String> currentFlags(Topic<String, String> flags) {
            flags.converged().blockFirst(Applications.LIMIT);
            return Objects.requireNonNull(flags.view().keep().block(Applications.LIMIT));
        }

        @Bean
        ApplicationRunner defaults(Topic<String, String> flags) {
            return arguments -> flags.put("default", "on", Put.heldBy(Ack.all(), Applications.LIMIT))
                    .block(Applications.LIMIT);
        }
    }

    @Test
    void timeHasRunDuringTheStartOnly() {
        Duration started = cluster.time();

        assertThat(cluster.node("n3").topic(Applications.Flags.FLAGS).get("default"))
                .isEqualTo("on");
        flags.put("later", "on").block();
        assertThat(cluster.time()).isEqualTo(started);
    }

    @Test
    void theNextClassBeginsWithAHealedNetwork() throws Exception {
        cluster.partition("n1");
        flags.put("cut-off", "on").block();

        new TestContextManager(BlockingStartTest.class).beforeTestClass();

        cluster.runUntilConverged();
        assertThat(cluster.node("n2").topic(Applications.Flags.FLAGS).get("cut-off"))
                .isEqualTo("on");
    }
}
