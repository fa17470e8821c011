package io.fluxgossip.rsocket;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.GossipMeter;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Seeds;
import io.fluxgossip.fixtures.Await;
import io.fluxgossip.fixtures.LogLines;
import io.fluxgossip.model.Detection;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that connections that answer keep-alives stay open, and that silent ones are closed. */
class KeepAliveTest {

    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();

    private double count(GossipMeter meter) {
        return registry.get(meter.meterName()).functionCounter().count();
    }

    private static UnaryOperator<RSocketGossip> withKeepAlive(Duration every, Duration timeout) {
        return spec -> spec.socket(socket -> socket.withKeepAlive(every, timeout))
                .node(node -> node.detection(Detection.probing().every(Duration.ofHours(1))));
    }

    @Test
    @Tag("long")
    void aTimeoutThatIsTooShortIsLengthened() {
        Duration every = Duration.ofSeconds(3);
        try (Cluster cluster = new Cluster();
                LogLines log = new LogLines()) {
            UnaryOperator<RSocketGossip> spec = withKeepAlive(every, every);
            GossipNode a = cluster.start("a", spec);
            GossipNode b = cluster.start(
                    "b",
                    node -> spec.apply(node).seeds(Seeds.fixed(a.address())).meters(registry));
            Cluster.awaitMet(b, "a");
            assertThat(log.count("keepAliveTimeout is PT3S", "PT6S is used")).isEqualTo(2);
            Await.until(
                    "three tests",
                    () -> count(GossipMeter.CONNECTIONS_OPENED) >= 1 && hasPassed(every.multipliedBy(3)));
            assertThat(count(GossipMeter.CONNECTIONS_LOST)).isZero();
        }
    }

    private final long begun = System.nanoTime();

    private boolean hasPassed(Duration time) {
        return System.nanoTime() - begun > time.toNanos();
    }

    @Test
    void aSilentConnectionIsClosed() {
        try (Cluster cluster = new Cluster()) {
            UnaryOperator<RSocketGossip> spec = withKeepAlive(Duration.ofMillis(200), Duration.ofSeconds(3));
            GossipNode a = cluster.start("a", spec);
            try (StallingProxy proxy = new StallingProxy(a.address())) {
                GossipNode b = cluster.start(
                        "b",
                        node -> spec.apply(node)
                                .seeds(Seeds.fixed(proxy.address()))
                                .meters(registry));
                Cluster.awaitMet(b, "a");
                proxy.stall();
                Await.until("closed", () -> count(GossipMeter.CONNECTIONS_LOST) >= 1);
            }
        }
    }

    @Test
    void foreverIsAcceptedAsKeepAliveAndConnectTimeout() {
        Duration forever = ChronoUnit.FOREVER.getDuration();
        RSocketSpec spec = RSocketSpec.DEFAULT.withKeepAlive(forever, forever).withConnectTimeout(forever);
        assertThat(spec.keepAlive()).isEqualTo(RSocketSpec.NEVER);
        assertThat(spec.connectTimeout()).isEqualTo(RSocketSpec.NEVER);
    }
}
