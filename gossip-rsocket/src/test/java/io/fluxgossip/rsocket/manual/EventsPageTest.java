package io.fluxgossip.rsocket.manual;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.Event;
import io.fluxgossip.EventSpec;
import io.fluxgossip.EventTopic;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.Await;
import io.fluxgossip.fixtures.LogLines;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.NodeClosedException;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Version;
import io.fluxgossip.rsocket.Cluster;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Runs the examples of docs/events.md on two nodes that have just started. */
@Tag("slow")
class EventsPageTest {
    private record Order(String item, int amount) {}

    private record Placed(String id, Version written) {}

    private static final TopicSpec<String, Order> SAVED = TopicSpec.of("saved", Codec.utf8(), Codec.json(Order.class));

    @AutoClose
    private final Cluster cluster = new Cluster();

    private final GossipNode other = cluster.start("other");
    private final GossipNode node = cluster.start("node");
    private final Queue<Object> handled = new ConcurrentLinkedQueue<>();

    private void handle(@Nullable Object event) {
        Mono.delay(Duration.ZERO).block(Cluster.LIMIT); // Each handler may block.
        handled.add(Objects.requireNonNullElse(event, "absent"));
        if (event instanceof Event.Received<?> received && received.number() == 10) {
            throw new IllegalStateException("the database was away");
        }
    }

    private static EventTopic<Order> orders(GossipNode at) {
        return at.topic(TopicSpec.events("orders", Codec.json(Order.class)));
    }

    @RepeatedTest(5)
    void theFirstEventReachesBothNodes() {
        orders(other).payloads().subscribe(this::handle);
        // docs begin
        EventTopic<Order> orders = node.topic(TopicSpec.events("orders", Codec.json(Order.class)));
        orders.payloads().subscribe(order -> handle(order)); // on every instance, including this one
        orders.publish(new Order("tea", 2)).block();
        // docs end
        orders(other).publish(new Order("rum", 1)).block(Cluster.LIMIT);
        Await.until("both events on both nodes", () -> handled.size() == 4);
    }

    @Test
    void eventsOfTheOthersAreHandledInBatches() {
        EventTopic<Order> orders = orders(node);
        // docs begin
        orders.events()
                .filter(event -> !event.sender().name().equals(node.id().name()))
                .<Order>handle((event, sink) -> {
                    if (event instanceof Event.Received<Order> received) {
                        sink.next(received.payload());
                    } else if (event instanceof Event.Missed<Order> missed) {
                        reportMissed(missed.count());
                    }
                })
                .bufferTimeout(100, ofSeconds(1), /* fairBackpressure= */ true)
                .publishOn(Schedulers.boundedElastic(), 1) // The thread of the timer must not block.
                .subscribe(batch -> handle(batch));
        // docs end
        orders.publish(new Order("own", 1)).block(Cluster.LIMIT);
        orders(other).publish(new Order("tea", 1)).block(Cluster.LIMIT);

        Await.until("a batch", () -> !handled.isEmpty());
        assertThat(handled).containsExactly(List.of(new Order("tea", 1)));

        orders(other)
                .publishAll(Flux.range(1, 5_000).map(amount -> new Order("tea", amount)))
                .block(Cluster.LIMIT);
        Await.until(
                "all events of a burst",
                () -> handled.stream()
                                .mapToInt(batch -> ((List<?>) batch).size())
                                .sum()
                        == 5_001);
    }

    @Test
    void lastBatchIsWrittenBeforeTheNodeLeaves() {
        Topic<String, Order> saved = other.topic(SAVED);
        Flux<List<Order>> batches = orders(node)
                .payloads()
                .bufferTimeout(100, ofMinutes(10), /* fairBackpressure= */ true)
                .publishOn(Schedulers.boundedElastic(), 1);
        CompletableFuture<Void> handled =
                batches.doOnNext(batch -> save(batch)).then().toFuture();
        Mono<Void> shutdown = Mono.fromRunnable(node::completeStreams)
                .then(Mono.fromFuture(handled).onErrorComplete())
                .then(node.leave());
        orders(node).publish(new Order("tea", 1)).block(Cluster.LIMIT);

        shutdown.block(Cluster.LIMIT);

        assertThat(saved.get("tea")).isEqualTo(new Order("tea", 1));
    }

    private void save(List<Order> batch) {
        batch.forEach(order -> node.topic(SAVED).put(order.item(), order).block(Cluster.LIMIT));
    }

    private void reportMissed(long count) {
        handled.add("missed " + count);
    }

    @Test
    void aHandlerContinuesAfterTheEventAtWhichItFailed() {
        EventTopic<Order> orders = orders(node);
        // docs begin
        orders.resumable().doOnNext(event -> handle(event)).retry().subscribe();
        // docs end
        orders(other)
                .publishAll(Flux.range(1, 100).map(i -> new Order("tea", i)))
                .block(Cluster.LIMIT);
        Await.until("all events", () -> handled.size() >= 100);
        assertThat(handled)
                .map(event -> (int) ((Event.Received<?>) event).number())
                .isEqualTo(IntStream.rangeClosed(1, 100).boxed().toList());
    }

    @Test
    void anEventIsHandledWhenItsWriteHasArrived() {
        TopicSpec<String, Order> state =
                TopicSpec.of("stock", Codec.utf8(), Codec.json(Order.class)).mode(Mode.async(Duration.ofMillis(200)));
        EventSpec<Placed> events = TopicSpec.events("placed", Codec.json(Placed.class));
        receive(node.topic(state), node.topic(events));
        for (int i = 0; i < 200; i++) {
            send(other.topic(state), other.topic(events), "order-" + i, new Order("tea", i));
        }
        Await.until("all events", () -> handled.size() == 200);
        assertThat(handled).doesNotContain("absent");
    }

    @Test
    @Tag("long")
    void eventsWhoseWritesNeverArriveHoldUpNeitherLaterEventsNorTheShutdown() {
        Topic<String, Order> orders = node.topic(TopicSpec.of("by-id", Codec.utf8(), Codec.json(Order.class)));
        EventTopic<Placed> placed = node.topic(TopicSpec.events("placed", Codec.json(Placed.class)));
        Placed lost = new Placed("lost", new Version(1, new NodeId("crashed", 1)));
        receive(orders, placed);

        try (LogLines log = LogLines.ofAll()) {
            placed.publishAll(Flux.just(lost).repeat(99)).block(Cluster.LIMIT);
            send(orders, placed, "17", new Order("tea", 1));
            Await.until("all events", () -> handled.size() == 101);
            placed.publish(lost).then(node.leave()).block(Cluster.LIMIT);

            assertThat(handled).hasSize(101).endsWith("absent", new Order("tea", 1));
            assertThat(log.errors()).isEmpty();
        }
    }

    private static void send(Topic<String, Order> orders, EventTopic<Placed> placed, String id, Order order) {
        // docs begin
        orders.put(id, order)
                .flatMap(written -> placed.publish(new Placed(id, written)))
                .block();
        // docs end
    }

    private void receive(Topic<String, Order> orders, EventTopic<Placed> placed) {
        // docs begin
        placed.payloads()
                .flatMapSequential(event -> orders.await(event.written())
                        .timeout(ofSeconds(10), Mono.empty(), Schedulers.boundedElastic())
                        .thenReturn(event)
                        .onErrorComplete(NodeClosedException.class))
                .subscribe(event -> handle(orders.get(event.id())));
        // docs end
    }

    @Test
    void replayGivesEarlierEventsSenderBySender() {
        EventTopic<Order> asking = orders(node);
        EventTopic<Order> answering = orders(other);
        asking.payloads().subscribe(this::handle);
        for (int number = 1; number <= 2; number++) {
            asking.publish(new Order("question", number)).block(Cluster.LIMIT);
            answering.publish(new Order("answer", number)).block(Cluster.LIMIT);
            int published = 2 * number;
            Await.until("the answer", () -> handled.size() == published);
        }

        List<String> senders = asking.replay()
                .take(4)
                .map(event -> event.sender().name())
                .collectList()
                .block(Cluster.LIMIT);

        assertThat(senders).isIn(List.of("node", "node", "other", "other"), List.of("other", "other", "node", "node"));
    }
}
