package io.fluxgossip.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.GossipMeter;
import io.fluxgossip.testing.SimulatedCluster;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;

/** A notification reaches a user through the instance to which the user is connected. */
class NotificationsTest {

    private static final Duration SOON = Duration.ofSeconds(2);

    @Test
    void aNotificationReachesTheInstanceThatHoldsTheConnection() {
        try (SimulatedCluster cluster = SimulatedCluster.of(3, 42)) {
            Notifications first = new Notifications(cluster.node("n1"));
            Notifications second = new Notifications(cluster.node("n2"));
            cluster.advance(SOON);
            List<String> received = new ArrayList<>();
            Disposable connection = second.connect("anna").subscribe(received::add);
            cluster.advance(SOON);
            assertThat(first.send("anna", "your order is ready").block()).isNotNull();
            assertThat(first.send("bert", "your order is ready").block()).isNull();
            cluster.advance(SOON);
            connection.dispose();
            cluster.advance(SOON);
            assertThat(first.send("anna", "hello?").block()).isNull();
            assertThat(received).containsExactly("your order is ready");
        }
    }

    @Test
    void allUsersOfAnInstanceShareOneSubscriptionThatDecodes() {
        SimpleMeterRegistry meters = new SimpleMeterRegistry();
        try (SimulatedCluster one = SimulatedCluster.of(1, 1, node -> node.meters(meters))) {
            Notifications instance = new Notifications(one.node("n1"));
            List<String> texts = new ArrayList<>();
            IntStream.range(0, 500)
                    .forEach(user -> instance.connect("user" + user).subscribe(texts::add));
            instance.send("user7", "hello").subscribe();
            one.advance(Duration.ofSeconds(1));
            assertThat(texts).containsExactly("hello");
            assertThat(meters.get(GossipMeter.SUBSCRIBERS.meterName())
                            .tag("topic", "notifications")
                            .gauge()
                            .value())
                    .isOne();
        }
    }
}
