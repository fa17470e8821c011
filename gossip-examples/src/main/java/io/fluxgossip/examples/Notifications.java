package io.fluxgossip.examples;

import io.fluxgossip.Codec;
import io.fluxgossip.EventSpec;
import io.fluxgossip.EventTopic;
import io.fluxgossip.GossipNode;
import io.fluxgossip.To;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.ViewIndex;
import io.fluxgossip.model.Version;
import io.fluxgossip.rsocket.RSocketGossip;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.ThreadLocalRandom;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Notifications for users, sent to the instance that holds the connection of the user. */
public final class Notifications {

    /** One connection of a user. A user who reconnects has two for a moment, so the key is that of the connection. */
    record Connection(String user, String instance) {}

    static final TopicSpec<String, Connection> CONNECTIONS =
            TopicSpec.of("connections", Codec.utf8(), Codec.json(Connection.class));

    static final EventSpec<Notification> NOTIFICATIONS =
            TopicSpec.events("notifications", Codec.json(Notification.class));

    /** Number of notifications that are buffered for a slow user. One more fails the connection of that user. */
    private static final int MAX_WAITING = 1_024;

    private final String instance;
    private final Topic<String, Connection> connections;
    private final ViewIndex<String, String, Connection> connectionsByUser;
    private final EventTopic<Notification> notifications;

    /** One subscription for all users, so that each event is decoded once. */
    private final Flux<Notification> arriving;

    /** A text for one user. */
    record Notification(String user, String text) {}

    Notifications(GossipNode node) {
        this.instance = node.id().name();
        this.connections = node.topic(CONNECTIONS);
        this.connectionsByUser = connections.view().indexBy((id, connection) -> connection.user());
        this.notifications = node.topic(NOTIFICATIONS);
        this.arriving = notifications.payloads().share();
    }

    /** Emits the notifications of a user while the user is connected to this instance. */
    Flux<String> connect(String user) {
        Flux<String> received = arriving.filter(
                        notification -> notification.user().equals(user))
                .map(Notification::text)
                .onBackpressureBuffer(MAX_WAITING);
        Flux<String> registered = Flux.defer(() -> {
            String id = Long.toHexString(ThreadLocalRandom.current().nextLong());
            return connections.track(id, new Connection(user, instance), Duration.ZERO, Mono.never());
        });
        // The user is registered after the subscription, so that no notification is missed.
        return received.materialize().mergeWith(registered.materialize()).dematerialize();
    }

    /** Notifies a user. Completes without a version if the user is not connected to any instance. */
    Mono<Version> send(String user, String text) {
        return connectionsByUser
                .get(user)
                .states()
                .next()
                .map(all -> all.values().stream()
                        .map(Connection::instance)
                        .distinct()
                        .toArray(String[]::new))
                .filter(instances -> instances.length > 0)
                .map(instances -> To.members(instances[0], Arrays.copyOfRange(instances, 1, instances.length)))
                .flatMap(holders -> notifications.publish(new Notification(user, text), holders));
    }

    /** Keeps the index up to date while it is subscribed to. Otherwise each {@link #send} would build it again. */
    Mono<Void> keepIndex() {
        return connectionsByUser.get("").states().then();
    }

    /** Connects one user, and sends what follows the first word of each line to the user with that name. */
    private static Flux<?> serve(GossipNode node, Flux<String> lines) {
        Notifications all = new Notifications(node);
        String user = "guest-of-" + node.id().name();
        return Terminal.converse(
                        lines,
                        all.connect(user).startWith("connected as " + user),
                        words -> all.send(words.getFirst(), String.join(" ", words.subList(1, words.size())))
                                .map(sent -> "sent")
                                .defaultIfEmpty(words.getFirst() + " is not connected"))
                .takeUntilOther(all.keepIndex());
    }

    public static void main(String[] args) {
        Terminal terminal = Terminal.open(Notifications.class, args);
        terminal.print(Flux.usingWhen(
                RSocketGossip.cluster("notifications")
                        .name("web-" + terminal.port())
                        .bind("127.0.0.1", terminal.port())
                        .seeds(terminal.seeds())
                        .start(),
                node -> serve(node, terminal.lines()),
                GossipNode::leave));
    }
}
