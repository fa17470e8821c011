package io.fluxgossip.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.GossipMeter;
import io.fluxgossip.GossipNode;
import io.fluxgossip.model.Version;
import io.fluxgossip.rsocket.RSocketGossip;
import io.fluxgossip.testing.SimulatedCluster;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.reactivestreams.Subscription;
import reactor.core.Disposable;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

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
            assertThat(send(cluster, first, "anna")).isNotNull();
            assertThat(send(cluster, first, "bert")).isNull();
            cluster.advance(SOON);
            connection.dispose();
            cluster.advance(SOON);
            assertThat(send(cluster, first, "anna")).isNull();
            assertThat(received).containsExactly("your order is ready");
        }
    }

    private static @Nullable Version send(SimulatedCluster cluster, Notifications from, String user) {
        CompletableFuture<@Nullable Version> sent =
                from.send(user, "your order is ready").toFuture();
        cluster.runUntil(sent::isDone);
        return sent.join();
    }

    @Test
    void aUserWhoReconnectsBeforeTheOldConnectionEndsIsNotified() {
        try (SimulatedCluster cluster = SimulatedCluster.of(3, 1).latency(Duration.ofMillis(20))) {
            List<Notifications> instances =
                    cluster.nodes().stream().map(Notifications::new).toList();
            Disposable old = instances.get(0).connect("anna").subscribe();
            cluster.advance(SOON);
            List<String> received = new ArrayList<>();
            instances.get(1).connect("anna").subscribe(received::add);
            cluster.advance(Duration.ofMillis(5));
            old.dispose();
            cluster.advance(SOON);
            send(cluster, instances.get(2), "anna");
            cluster.advance(SOON);
            assertThat(received).hasSize(1);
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

    @Test
    void usersWhoDisconnectWhileAnotherThreadConnectsThemAreNotRegistered() {
        try (GossipNode node = RSocketGossip.cluster("test").startNow(Duration.ofSeconds(60))) {
            Notifications notifications = new Notifications(node);
            Scheduler other = Schedulers.newSingle("connecting", /* daemon= */ true);
            for (int user = 0; user < 2_000; user++) {
                CompletableFuture<Subscription> connection = new CompletableFuture<>();
                other.schedule(notifications.connect("user-" + user).doOnSubscribe(connection::complete)::subscribe);
                connection.orTimeout(60, TimeUnit.SECONDS).join().cancel();
            }
            other.disposeGracefully().block(Duration.ofSeconds(60));

            assertThat(node.topic(Notifications.CONNECTIONS)
                            .view()
                            .states()
                            .any(Map::isEmpty)
                            .block(Duration.ofSeconds(60)))
                    .isTrue();
        }
    }
}
