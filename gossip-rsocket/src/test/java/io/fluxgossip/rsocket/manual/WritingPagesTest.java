package io.fluxgossip.rsocket.manual;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxgossip.Ack;
import io.fluxgossip.Codec;
import io.fluxgossip.CounterTopic;
import io.fluxgossip.Event;
import io.fluxgossip.EventSpec;
import io.fluxgossip.EventTopic;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Held;
import io.fluxgossip.Put;
import io.fluxgossip.To;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.LogLines;
import io.fluxgossip.model.Fsync;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.Scope;
import io.fluxgossip.model.TopicClosedException;
import io.fluxgossip.model.Topology;
import io.fluxgossip.model.Version;
import io.fluxgossip.testing.MemoryStorage;
import io.fluxgossip.testing.MergeLaws;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Runs the examples of the pages on topics, merging topics, events, modes, durability, limits and guarantees. */
@Tag("slow")
class WritingPagesTest extends PageExamples {

    private record Order(String article, int count) {}

    private final List<String> handled = new ArrayList<>();

    private void handle(Order order) {
        handled.add(order.article());
    }

    private void reloadFromDatabase() {
        handled.add("reload");
    }

    @Test
    void writesAreReadAtOnce() {
        Topic<String, String> flags = node.topic(TopicSpec.of("flags", Codec.utf8(), Codec.utf8()));
        flags.put("dark-mode", "on").block();
        String now = flags.get("dark-mode");
        assertThat(now).isEqualTo("on");

        // docs begin
        flags.putAll(Map.of("search", "on", "sale", "off")).block();
        flags.remove("sale").block();
        // docs end
        assertThat(flags.keys()).containsOnly("dark-mode", "search");

        // docs begin
        flags.leave().subscribe();
        // docs end
        pass(ofSeconds(20));
        assertThatThrownBy(() -> flags.put("search", "off").block()).isInstanceOf(TopicClosedException.class);
    }

    @Test
    void concurrentWriteIsReported() {
        List<Topic<String, String>> copies = texts("flags");
        Topic<String, String> flags = copies.get(0);
        // docs begin
        flags.conflicts().subscribe(winner -> log.warn("{} has replaced {}", winner.value(), winner.previous()));
        // docs end
        cluster.partition("n2");
        flags.put("sale", "on").block();
        pass(ofSeconds(1));
        copies.get(1).put("sale", "off").block();
        cluster.heal();
        pass(ofSeconds(10));

        assertThat(log.all).containsExactly("off has replaced on");
    }

    @Test
    void valuesEndWithTheirLifetimeOrOwner() {
        List<Topic<String, String>> copies = texts("sessions");
        Topic<String, String> sessions = copies.get(0);
        // docs begin
        sessions.put("s-17", "user-1", Put.expiring(ofMinutes(5))).block();
        // docs end
        // docs begin
        sessions.put("s-18", "user-2", Put.owned()).block();
        // docs end

        pass(ofMinutes(6));
        assertThat(copies.get(1).keys()).containsOnly("s-18");
        cluster.crash("n1");
        pass(ofMinutes(1));
        assertThat(copies.get(1).keys()).isEmpty();
    }

    @Test
    void conditionalWritesSucceed() {
        Topic<String, String> flags = texts("flags").get(0);
        // docs begin
        flags.putIfAbsent("theme", "light").block(); // emits the value that is there, if there is one
        Version first = flags.put("banner", "sale").block();
        flags.put("banner", "sold out", Put.ifVersion(first)).block();
        flags.update("banner", text -> text + "!").block();
        // docs end

        assertThat(flags.snapshot()).isEqualTo(Map.of("theme", "light", "banner", "sold out!"));
    }

    @Test
    void writesWaitForOtherNodes() {
        List<Topic<String, String>> copies = texts("flags");
        Topic<String, String> flags = copies.get(0);
        Topic<String, String> flagsElsewhere = copies.get(1);
        Topic<String, String> sessions = texts("sessions").get(0);
        // docs begin
        Mono<Version> everywhere = flags.put("dark-mode", "off", Put.heldBy(Ack.holders(), ofSeconds(2)));
        Mono<Version> twice =
                sessions.put("s-17", "user-1", Put.expiring(ofMinutes(30)).heldBy(Ack.of(2), ofSeconds(2)));
        // docs end
        assertThat(elementsOf(everywhere)).hasSize(1);
        assertThat(elementsOf(twice)).hasSize(1);

        Mono<Held> gone =
                flags.remove("dark-mode").flatMap(version -> flags.whenHeldBy(version, Ack.holders(), ofSeconds(2)));
        assertThat(elementsOf(gone))
                .singleElement()
                .matches(held -> held.missing().isEmpty());

        // docs begin
        String cookie = flags.put("theme", "dark").map(Version::toString).block();
        Mono<String> theme = flagsElsewhere
                .await(Version.parse(cookie))
                .timeout(ofSeconds(2)) // A client can make a version up.
                .mapNotNull(version -> flagsElsewhere.get("theme"));
        // docs end
        assertThat(elementsOf(theme)).containsExactly("dark");
    }

    @Test
    void guaranteesHold() {
        List<Topic<String, String>> copies = texts("flags");
        Topic<String, String> flags = copies.get(0);
        flags.put("search", "on").block(); // This node reads "on" from here on.
        Mono<Version> held =
                flags.put("sale", "on", Put.heldBy(Ack.holders(), ofSeconds(2))); // All holders do once this emits.

        assertThat(flags.get("search")).isEqualTo("on");
        assertThat(elementsOf(held.map(version -> copies.get(2).containsKey("sale"))))
                .containsExactly(true);
    }

    @Test
    void maximumIsAMergeFunctionAndASumIsNot() {
        // docs begin
        MergeLaws.check(Math::max, List.of(1, 5, 3));
        // docs end

        assertThatThrownBy(() -> MergeLaws.check(Integer::sum, List.of(1, 5, 3)))
                .isInstanceOf(AssertionError.class);
    }

    @Test
    void expiringCounterEndsAsAWhole() {
        // docs begin
        CounterTopic<String> running =
                node.topic(TopicSpec.counter("running", Codec.utf8()).owned());
        CounterTopic<String> logins =
                node.topic(TopicSpec.counter("logins", Codec.utf8()).expiring(ofHours(1)));
        // docs end
        running.add("shop", 1).block();
        logins.add("user-1", 5).block();
        CounterTopic<String> elsewhere = cluster.node("n2")
                .topic(TopicSpec.counter("logins", Codec.utf8()).expiring(ofHours(1)));
        pass(ofMinutes(10));

        elsewhere.add("user-1", -5).block();
        assertThat(elsewhere.get("user-1")).isZero();
        pass(ofMinutes(55));

        assertThat(elsewhere.snapshot()).containsEntry("user-1", 0L);
        pass(ofMinutes(6));
        assertThat(elsewhere.size()).isZero();
        assertThat(running.get("shop")).isOne();
    }

    @Test
    void subscriberReloadsAfterMissedEventsAndRecipientsAreSelected() {
        // docs begin
        EventSpec<Order> spec = TopicSpec.events("orders", Codec.json(Order.class))
                .keep(ofSeconds(30))
                .maxBytes(64 << 20);
        // docs end
        EventTopic<Order> elsewhere = cluster.add("shop-2").topic(spec);
        EventTopic<Order> orders = node.topic(spec);
        List<Order> ofShop2 = elementsOf(elsewhere.payloads());
        // docs begin
        orders.events().subscribe(event -> {
            if (event instanceof Event.Received<Order> received) {
                handle(received.payload());
            } else {
                reloadFromDatabase(); // Event.Missed or Event.Unreadable
            }
        });
        // docs end
        pass(ofSeconds(5));

        // docs begin
        orders.publish(new Order("tea", 2), To.members("shop-2")).subscribe();
        // docs end
        pass(ofSeconds(1));
        assertThat(ofShop2).hasSize(1);
        elsewhere.publish(new Order("coffee", 1)).block();
        pass(ofSeconds(1));
        cluster.partition("n1");
        elsewhere.publish(new Order("milk", 1)).block();
        pass(ofMinutes(1));
        cluster.heal();
        pass(ofMinutes(1));

        assertThat(handled).containsExactly("coffee", "reload");
    }

    @Test
    void modesAreSwitchedAndReset() {
        Topic<String, String> prices =
                node.topic(TopicSpec.of("prices", Codec.utf8(), Codec.utf8()).mode(Mode.sync()));
        prices.modes().subscribe(mode -> log.info("prices: {}", mode));
        prices.switchTo(Mode.sync(ofMillis(100)), Scope.CLUSTER).block();
        pass(ofSeconds(1));
        assertThat(prices.mode()).isEqualTo(Mode.sync(ofMillis(100)));

        // docs begin
        prices.switchTo(Mode.async(ofSeconds(5)), Scope.CLUSTER).block();
        prices.resetMode(Scope.CLUSTER).block();
        // docs end
        pass(ofSeconds(1));
        assertThat(log.all).last().isEqualTo("prices: " + Mode.sync());
    }

    @Test
    void writesTravelThroughTheHub() {
        cluster.add("hub");
        // docs begin
        Topology viaHub = (self, peers) -> self.equals("hub") ? peers : List.of("hub");
        TopicSpec<String, String> readings =
                TopicSpec.of("readings", Codec.utf8(), Codec.utf8()).topology(viaHub);
        // docs end
        List<Topic<String, String>> copies = cluster.topics(readings);
        pass(ofSeconds(10));

        cluster.pause("hub", ofMillis(300));
        node.topic(readings).put("north", "17").block();
        pass(ofMillis(100));
        assertThat(cluster.node("n2").topic(readings).size()).isZero();
        pass(ofMillis(300));
        assertThat(copies).allMatch(copy -> copy.containsKey("north"));
    }

    @Test
    void storedTopicIsDropped() {
        MemoryStorage disks = new MemoryStorage(1);
        // docs begin
        TopicSpec<String, String> prices =
                TopicSpec.of("prices", Codec.utf8(), Codec.utf8()).durable(Fsync.every(ofSeconds(1)));
        // docs end
        cluster.add("d", settings -> settings.storage(disks))
                .topic(prices)
                .put("tea", "4.50")
                .subscribe();
        pass(ofSeconds(5));
        cluster.crash("d");
        GossipNode node = cluster.restart("d", settings -> settings.storage(disks));
        assertThat(node.storedTopics()).containsExactly("prices");

        // docs begin
        Mono<Void> cleanUp = node.dropTopic("prices");
        // docs end

        assertThat(elementsOf(cleanUp.then(Mono.fromSupplier(node::storedTopics))))
                .containsExactly(Set.of());
    }

    @Test
    void limitsAreSetAndABulkWriteDoesNotOverloadTheNode() {
        // docs begin
        TopicSpec<String, String> sessions = TopicSpec.of("sessions", Codec.utf8(), Codec.utf8())
                .maxKeys(1_000_000)
                .maxBytes(256 << 20);
        // docs end
        // docs begin
        TopicSpec<String, String> some = sessions.maxKeys(10_000).partial();
        // docs end
        assertThat(some.config().isPartial()).isTrue();

        Topic<String, String> flags = node.topic(sessions);
        // docs begin
        Mono<Void> loaded = flags.putAll(Flux.range(0, 70_000).map(number -> Map.entry("flag-" + number, "off")));
        // docs end
        assertThat(elementsOf(loaded.then(Mono.fromSupplier(flags::size)))).containsExactly(70_000);
    }

    @Test
    void trackedValueEndsWithItsStream() {
        Topic<String, String> sessions = texts("sessions").get(0);
        Flux<String> updates = Flux.just("welcome");
        // docs begin
        Flux<String> visit = sessions.track("s-19", "user-3", ofSeconds(10), updates);
        // docs end
        assertThat(visit.blockLast()).isEqualTo("welcome");
        assertThat(sessions.keys()).containsOnly("s-19");
        pass(ofSeconds(11));
        assertThat(sessions.keys()).isEmpty();
    }

    @Test
    void onlyATopicThatEndsWithKeysWarnsOfItsLastCopy() {
        List<Topic<String, String>> emptied = texts("emptied");
        List<Topic<String, String>> kept = texts("kept");
        elementsOf(emptied.get(0).put("title", "Tea").then(kept.get(0).put("title", "Tea")));
        try (LogLines lines = new LogLines()) {
            for (Topic<String, String> room : emptied) {
                Mono<Void> ended = Flux.fromIterable(room.snapshot().keySet())
                        .concatMap(room::remove)
                        .then(room.leave());
                assertThat(elementsOf(ended.thenReturn("ended"))).hasSize(1);
            }
            kept.forEach(room -> elementsOf(room.leave()));

            assertThat(lines.warnings())
                    .noneMatch(line -> line.contains("'emptied'"))
                    .anyMatch(line -> line.contains("takes the last copy of topic 'kept'"));
        }
    }
}
