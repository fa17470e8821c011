package io.fluxgossip.examples;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.View;
import io.fluxgossip.rsocket.RSocketGossip;
import java.time.Duration;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Users who are online, and the instance that each of them is connected to. */
public final class Presence {

    /** One connection of a user. A user who reconnects has two for a moment, so the key is that of the connection. */
    record Connection(String user, String instance) {}

    static final TopicSpec<String, Connection> PRESENCE =
            TopicSpec.of("connections", Codec.utf8(), Codec.json(Connection.class));

    private final Topic<String, Connection> presence;
    private final View<String, String> instancesByUser;

    Presence(Topic<String, Connection> presence) {
        this.presence = presence;
        this.instancesByUser = presence.view()
                .groupBy((id, connection) -> connection.user())
                .mapValues((user, all) ->
                        all.values().stream().map(Connection::instance).sorted().collect(Collectors.joining(", ")));
    }

    /** Instances by user: now, then after each change. */
    Flux<Map<String, String>> online() {
        return instancesByUser.states();
    }

    /** Keeps a user online until the subscriber cancels, or this node fails or leaves. */
    Flux<Void> connected(String user, String instance) {
        return Flux.defer(() -> {
            String id = Long.toHexString(ThreadLocalRandom.current().nextLong());
            return presence.track(id, new Connection(user, instance), Duration.ZERO, Mono.never());
        });
    }

    private static Flux<?> serve(GossipNode node, Flux<String> lines) {
        Presence presence = new Presence(node.topic(PRESENCE));
        String instance = node.id().name();
        Flux<String> shown = Flux.merge(
                presence.online().map(users -> "online: " + new TreeSet<>(users.keySet())),
                presence.connected("guest-of-" + instance, instance).thenMany(Mono.empty()));
        return Terminal.converse(lines, shown, line -> Mono.empty());
    }

    public static void main(String[] args) {
        Terminal terminal = Terminal.open(Presence.class, args);
        terminal.print(Flux.usingWhen(
                RSocketGossip.cluster("presence")
                        .name("chat-" + terminal.port())
                        .bind("127.0.0.1", terminal.port())
                        .seeds(terminal.seeds())
                        .start(),
                node -> serve(node, terminal.lines()),
                GossipNode::leave));
    }
}
