package io.fluxgossip.spring.manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxgossip.Codec;
import io.fluxgossip.Diff;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.View;
import io.fluxgossip.model.WriteRefusedException;
import io.fluxgossip.spring.Applications;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.reactivestreams.Subscription;
import org.springframework.http.codec.ServerSentEvent;
import reactor.core.publisher.Flux;

/** The stream of the guide's page on presence leaves no visitor online, whenever it is cancelled. */
class PresenceRecipeTest {

    private record Connection(String user) {}

    @AutoClose
    private final SimulatedCluster cluster = SimulatedCluster.of(1, 1);

    private final Topic<String, Connection> connections =
            cluster.node("n1").topic(TopicSpec.of("connections", Codec.utf8(), Codec.json(Connection.class)));
    private final View<String, Long> online = connections.view().countBy((id, connection) -> connection.user());

    private Flux<ServerSentEvent<?>> visit(String user) {
        // docs begin
        Flux<ServerSentEvent<?>> diffs = online.diffs(Duration.ofSeconds(1))
                .map(diff -> ServerSentEvent.builder(diff).build());
        Flux<ServerSentEvent<?>> heartbeat = Flux.interval(Duration.ofSeconds(15))
                .onBackpressureDrop()
                .map(tick -> ServerSentEvent.builder().comment("").build());
        String id = UUID.randomUUID().toString();
        return connections.track(id, new Connection(user), Duration.ofSeconds(10), Flux.merge(1, diffs, heartbeat));
        // docs end
    }

    @Test
    void visitorWhoIsGoneBeforeTheStreamStartsDoesNotStayOnline() {
        visit("gone").doOnSubscribe(Subscription::cancel).subscribe();
        visit("staying").subscribe();

        cluster.advance(Duration.ofSeconds(12));

        assertThat(connections.snapshot().values()).containsExactly(new Connection("staying"));
    }

    @Test
    void refusedVisitorReceivesTheRefusal() {
        assertThatThrownBy(() -> visit("x".repeat(70_000)).blockFirst(Applications.LIMIT))
                .isInstanceOf(WriteRefusedException.class);
    }

    @Test
    void visitorReceivesOnlyTheChangesAndItsHeartbeatEndsWithTheStreams() {
        List<Object> diffs = new CopyOnWriteArrayList<>();
        CompletableFuture<?> response = visit("first")
                .mapNotNull(ServerSentEvent::data)
                .doOnNext(diffs::add)
                .then()
                .toFuture();
        cluster.advance(Duration.ofSeconds(2));
        visit("second").subscribe();
        cluster.advance(Duration.ofSeconds(2));

        cluster.node("n1").completeStreams();
        cluster.advance(Duration.ofSeconds(1));

        assertThat(diffs)
                .containsExactly(
                        new Diff<>(true, Map.of("first", 1L), Set.of()),
                        new Diff<>(false, Map.of("second", 1L), Set.of()));
        assertThat(response).isCompleted();
    }
}
