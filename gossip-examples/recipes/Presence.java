// src/main/java/shop/Presence.java
package shop;

import io.fluxgossip.*;
import java.time.Duration;
import java.util.UUID;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.http.codec.ServerSentEvent;
import org.springframework.http.server.reactive.ServerHttpResponse;
import org.springframework.web.bind.annotation.*;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

record Connection(String user) {}

record Status(String text) {}

@Configuration
class PresenceTopics {

    @Bean
    TopicSpec<String, Connection> connections() {
        return TopicSpec.of("connections", Codec.utf8(), Codec.json(Connection.class));
    }

    @Bean
    TopicSpec<String, Status> statuses() {
        return TopicSpec.of("statuses", Codec.utf8(), Codec.json(Status.class)).expiring(Duration.ofHours(8));
    }
}

@RestController
class Presence {

    private final Topic<String, Connection> connections;
    private final Topic<String, Status> statuses;
    final View<String, String> online;

    Presence(Topic<String, Connection> connections, Topic<String, Status> statuses) {
        this.connections = connections;
        this.statuses = statuses;
        View<String, Long> connectionsPerUser = connections.view().countBy((id, connection) -> connection.user());
        this.online = connectionsPerUser.leftJoin(
                statuses.view(), (user, count) -> user, (count, status) -> status == null ? "online" : status.text());
    }

    @GetMapping("/online/{user}")
    Flux<ServerSentEvent<?>> visit(@PathVariable String user, ServerHttpResponse response) {
        response.getHeaders().set("X-Accel-Buffering", "no"); // nginx would hold the events back.
        Flux<ServerSentEvent<?>> diffs = online.diffs(Duration.ofSeconds(1)).map(diff -> ServerSentEvent.builder(diff).build());
        Flux<ServerSentEvent<?>> heartbeat = Flux.interval(Duration.ofSeconds(15))
                .onBackpressureDrop()
                .map(tick -> ServerSentEvent.builder().comment("").build());
        String id = UUID.randomUUID().toString();
        return connections.track(id, new Connection(user), Duration.ofSeconds(10), Flux.merge(1, diffs, heartbeat));
    }

    @PutMapping("/status/{user}/{text}")
    Mono<Void> setStatus(@PathVariable String user, @PathVariable String text) {
        return statuses.put(user, new Status(text)).then();
    }
}
