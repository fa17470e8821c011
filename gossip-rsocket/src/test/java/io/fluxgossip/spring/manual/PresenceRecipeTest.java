package io.fluxgossip.spring.manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxgossip.Codec;
import io.fluxgossip.Put;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.View;
import io.fluxgossip.model.WriteRefusedException;
import io.fluxgossip.spring.Applications;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.reactivestreams.Subscription;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The stream of the guide's page on presence leaves no visitor online, whenever it is cancelled. */
class PresenceRecipeTest {

    private record Connection(String user) {}

    private final SimulatedCluster cluster = SimulatedCluster.of(1, 1);
    private final Topic<String, Connection> connections =
            cluster.node("n1").topic(TopicSpec.of("connections", Codec.utf8(), Codec.json(Connection.class)));
    private final View<String, Long> online = connections.view().countBy((id, connection) -> connection.user());

    private Flux<?> visit(String user) {
        // docs begin
        return withHeartbeat(Flux.defer(() -> {
            String id = UUID.randomUUID().toString();
            Mono<?> joined =
                    connections.put(id, new Connection(user), Put.owned()).cache();
            Mono<?> left = connections.put(id, new Connection(user), Put.expiring(Duration.ofSeconds(10)));
            return Flux.usingWhen(
                    Mono.just(id),
                    open -> joined.thenMany(online.states()).map(TreeMap::new),
                    closed -> joined.onErrorComplete().then(left).onErrorComplete());
        }));
        // docs end
    }

    private static <T> Flux<T> withHeartbeat(Flux<T> data) {
        return data;
    }

    @AfterEach
    void close() {
        cluster.close();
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
}
