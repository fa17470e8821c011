package io.fluxgossip.rsocket.manual;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxgossip.Ack;
import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.NotHeldException;
import io.fluxgossip.Put;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Version;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/** The recipe for sessions of the guide's page on Redis, and the rows of its table that its program lacks. */
class FromRedisPageTest {

    @AutoClose
    private final SimulatedCluster cluster = SimulatedCluster.of(2, 1).latency(ofMillis(2));

    private final Instance first = instanceOn("n1");
    private final Instance second = instanceOn("n2");

    private record Instance(GossipNode node, Topic<String, String> sessions, Scheduler timer) {
        private static final Duration LIMIT = ofSeconds(1);

        // docs begin
        Mono<String> logIn(String id, String user) { // emits the cookie
            return renew(id)
                    .then(sessions.put(id, user, Put.expiring(ofHours(12))))
                    .map(version -> id + " " + version);
        }

        Mono<String> userOf(String id, Version login) { // empty without a session
            Mono<String> read = Mono.fromSupplier(() -> sessions.containsKey("seen/" + id) ? sessions.get(id) : null);
            Mono<Version> arrived = sessions.await(login)
                    .timeout(LIMIT, timer)
                    .onErrorComplete(failure -> failure instanceof TimeoutException
                            && !isMember(login.origin().life()));
            return read.switchIfEmpty(arrived.then(read)).delayUntil(user -> renew(id));
        }

        boolean isMember(NodeId writer) {
            return node.currentMembers().stream().anyMatch(member -> member.id().equals(writer));
        }

        Mono<Version> logOut(String id) {
            return sessions.remove(id, Ack.holders().orAlone(), LIMIT);
        }

        Mono<Version> renew(String id) {
            return sessions.put("seen/" + id, "", Put.expiring(ofMinutes(30)));
        }
        // docs end
    }

    private Instance instanceOn(String name) {
        return new Instance(
                cluster.node(name),
                cluster.node(name)
                        .topic(TopicSpec.of("sessions", Codec.utf8(), Codec.utf8())
                                .ordered()),
                cluster.scheduler());
    }

    private void logIn(String id) {
        first.sessions.put(id, "user-1", Put.expiring(ofMinutes(30))).block();
        cluster.runUntilConverged();
    }

    private Version versionOfLogin(String id) {
        return Version.parse(
                Objects.requireNonNull(cluster.await(first.logIn(id, "user-1"))).substring(id.length() + 1));
    }

    @ParameterizedTest
    @ValueSource(doubles = {0, 0.05})
    void nextRequestOnAnotherInstanceSeesEachLoginAndLogout(double loss) {
        cluster.advance(ofSeconds(5));
        cluster.loss(loss);
        int answered = 0;
        for (int client = 0; client < 50; client++) {
            String id = "s-" + client;
            Version login = versionOfLogin(id);
            assertThat(cluster.await(second.userOf(id, login).onErrorReturn(TimeoutException.class, "503")))
                    .isIn("user-1", "503");

            if (cluster.await(second.logOut(id).onErrorComplete(NotHeldException.class)) != null) {
                assertThat(cluster.await(first.userOf(id, login))).isNull();
                answered++;
            }
        }
        assertThat(answered).isGreaterThanOrEqualTo(loss == 0 ? 50 : 40);
    }

    @Test
    void waitsOfACutOffInstanceFailAndItsRenewalDoesNotUndoALogout() {
        Version known = versionOfLogin("s-1");
        cluster.advance(ofSeconds(5));
        cluster.cutSilently(List.of("n1"), List.of("n2"));
        Version unknown = versionOfLogin("s-2");

        assertThatThrownBy(() -> cluster.await(second.userOf("s-2", unknown)))
                .hasCauseInstanceOf(TimeoutException.class);
        assertThatThrownBy(() -> cluster.await(first.logOut("s-1"))).isInstanceOf(NotHeldException.class);
        assertThat(cluster.await(second.userOf("s-1", known))).isEqualTo("user-1");
        cluster.heal();
        cluster.runUntilConverged();

        assertThat(cluster.await(second.userOf("s-1", known))).isNull();
    }

    @Test
    void cookieFromBeforeARestartOfAllHasNoSession() {
        Version login = versionOfLogin("s-1");
        List.of("n1", "n2").forEach(cluster::crash);
        List.of("n1", "n2").forEach(cluster::restart);

        assertThat(cluster.await(instanceOn("n2").userOf("s-1", login))).isNull();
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
