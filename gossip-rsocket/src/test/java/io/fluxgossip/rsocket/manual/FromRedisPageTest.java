package io.fluxgossip.rsocket.manual;

import static java.time.Duration.ofDays;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Put;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.model.Entry;
import io.fluxgossip.testing.SimulatedCluster;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;

/** The recipe for sessions of the guide's page on Redis, and the rows of its table that its program lacks. */
class FromRedisPageTest {

    @AutoClose
    private final SimulatedCluster cluster = SimulatedCluster.of(2, 1).latency(ofMillis(2));

    private final Instance first = new Instance(cluster.node("n1"));
    private final Instance second = new Instance(cluster.node("n2"));

    private record Instance(Topic<String, String> sessions, Topic<String, String> revoked) {

        Instance(GossipNode node) {
            this(
                    node.topic(TopicSpec.of("sessions", Codec.utf8(), Codec.utf8())),
                    node.topic(TopicSpec.of("revoked", Codec.utf8(), Codec.utf8())));
        }

        // docs begin
        void logOut(String id) {
            sessions.remove(id)
                    .then(revoked.put(id, "", Put.expiring(ofDays(1))))
                    .subscribe();
        }

        @Nullable
        String userOf(String id) { // null after a logout
            String user = revoked.containsKey(id) ? null : sessions.get(id);
            if (user != null) {
                sessions.put(id, user, Put.expiring(ofMinutes(30))).subscribe();
            }
            return user;
        }
        // docs end
    }

    private void logIn(String id) {
        first.sessions.put(id, "user-1", Put.expiring(ofMinutes(30))).block();
        cluster.runUntilConverged();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void renewalThatCrossesALogoutDoesNotUndoIt(boolean isCut) {
        logIn("s-1");
        if (isCut) {
            cluster.partition("n2");
        }
        first.logOut("s-1");
        cluster.advance(ofMillis(isCut ? 3_000 : 1));
        assertThat(second.userOf("s-1")).isEqualTo("user-1");

        cluster.heal();
        cluster.runUntilConverged();

        assertThat(first.sessions.get("s-1")).as("the renewal has won").isEqualTo("user-1");
        assertThat(List.of(first, second)).allMatch(instance -> instance.userOf("s-1") == null);
        cluster.advance(ofMinutes(31));
        assertThat(first.sessions.size()).isZero();
    }

    @Test
    void logoutEndsASessionWhileTheRevokedIdsAreFull() {
        Topic<String, String> full = cluster.node("n1")
                .topic(TopicSpec.of("full", Codec.utf8(), Codec.utf8()).maxKeys(1));
        full.put("s-0", "").block();
        Instance instance = new Instance(first.sessions, full);
        logIn("s-1");

        instance.logOut("s-1");

        assertThat(instance.userOf("s-1")).isNull();
    }

    @Test
    void leaseOfAnEntryHasItsRemainingLifetime() {
        logIn("s-1");
        cluster.advance(ofMinutes(10));

        Entry entry = Objects.requireNonNull(second.sessions.entry("s-1"));

        assertThat(ofMillis(Objects.requireNonNull(entry.lease()).endMillis())).isCloseTo(ofMinutes(20), ofSeconds(1));
    }

    @Test
    void removalOfEachKeyEmptiesATopic() {
        List.of("s-1", "s-2", "s-3").forEach(this::logIn);

        Flux.fromIterable(second.sessions.keys())
                .concatMap(second.sessions::remove)
                .blockLast();

        cluster.runUntilConverged();
        assertThat(first.sessions.size()).isZero();
    }
}
