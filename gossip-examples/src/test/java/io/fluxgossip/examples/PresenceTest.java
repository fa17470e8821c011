package io.fluxgossip.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.reactivestreams.Subscription;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;

/** Checks that a user is online while connected to a running node. */
class PresenceTest {

    private static final Duration SOON = Duration.ofMillis(500);

    @AutoClose
    private final SimulatedCluster cluster = SimulatedCluster.of(3, 42);

    private final Presence first = presenceOn("n1");
    private final Presence second = presenceOn("n2");

    /** The states that a subscriber at n3 sees. */
    private final List<Map<String, String>> seen = new ArrayList<>();

    PresenceTest() {
        presenceOn("n3").online().subscribe(seen::add);
    }

    private Presence presenceOn(String node) {
        return new Presence(cluster.node(node).topic(Presence.PRESENCE));
    }

    @Test
    void aUserIsOnlineFromConnectingUntilDisconnecting() {
        cluster.advance(SOON);
        Disposable anna = first.connected("anna", "n1").subscribe();
        cluster.advance(SOON);
        second.connected("bert", "n2").subscribe();
        cluster.advance(SOON);
        anna.dispose();
        cluster.advance(SOON);
        assertThat(seen)
                .containsExactly(
                        Map.of(), Map.of("anna", "n1"), Map.of("anna", "n1", "bert", "n2"), Map.of("bert", "n2"));
    }

    @Test
    @Tag("slow")
    void aUserWhoStaysConnectedIsOnlineWithoutInterruption() {
        first.connected("anna", "n1").subscribe();
        cluster.advance(Duration.ofHours(1));
        assertThat(seen).endsWith(Map.of("anna", "n1")).hasSizeLessThanOrEqualTo(2);
    }

    @Test
    void usersOfCrashedInstanceGoOffline() {
        first.connected("anna", "n1").subscribe();
        cluster.advance(SOON);
        cluster.crash("n1");
        cluster.advance(SOON);
        assertThat(seen).as("nobody knows yet").endsWith(Map.of("anna", "n1"));
        cluster.advance(Duration.ofMinutes(1));
        assertThat(seen).endsWith(Map.of());
    }

    @Test
    void usersStayOnlineWhenTheirOldConnectionsEndAfterAReconnect() {
        Disposable old = Flux.range(0, 100)
                .flatMap(i -> first.connected("user" + i, "n1"))
                .subscribe();
        cluster.advance(SOON);
        seen.clear();
        Flux.range(0, 100).flatMap(i -> second.connected("user" + i, "n2")).subscribe();
        cluster.advance(SOON);
        old.dispose();
        cluster.advance(SOON);
        assertThat(seen).allMatch(online -> online.size() == 100);
        assertThat(seen.get(seen.size() - 1).values()).containsOnly("n2");
    }

    @Test
    void userWhoIsGoneBeforeTheStreamStartsDoesNotStayOnline() {
        first.connected("user-1", "n1").doOnSubscribe(Subscription::cancel).subscribe();
        cluster.advance(SOON);

        assertThat(seen).last().isEqualTo(Map.of());
    }
}
