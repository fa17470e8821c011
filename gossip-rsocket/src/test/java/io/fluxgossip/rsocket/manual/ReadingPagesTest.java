package io.fluxgossip.rsocket.manual;

import static java.time.Duration.ofDays;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Ack;
import io.fluxgossip.Change;
import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.LiveMap;
import io.fluxgossip.MemberEvent;
import io.fluxgossip.Put;
import io.fluxgossip.Shards;
import io.fluxgossip.Singleton;
import io.fluxgossip.Snapshot;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.View;
import io.fluxgossip.Watch;
import io.fluxgossip.model.Version;
import io.fluxgossip.testing.SimulatedCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import reactor.util.retry.Retry;

/** Runs the examples of the pages on streams, converged state, staleness and singletons, and those of diagnosis. */
@Tag("slow")
class ReadingPagesTest extends PageExamples {

    private final List<Object> applied = new ArrayList<>();

    private void apply(Object value) {
        applied.add(value);
    }

    private Mono<Long> saveSlowly(Change<String, String> change) {
        if (change instanceof Change.Put<String, String> put) {
            apply(put.value());
        }
        return Mono.delay(ofSeconds(5), cluster.scheduler());
    }

    @Test
    void streamsEmitValuesChangesAndRemovals() {
        Topic<String, String> flags = texts("flags").get(0);
        Topic<String, String> sessions = texts("sessions").get(0);
        // docs begin
        flags.view().value("dark-mode").map(value -> value.orElse("off")).subscribe(this::apply);
        flags.changes(Watch.prefix("eu/")).subscribe(change -> log.info("{}", change));
        // docs end
        // docs begin
        sessions.changes().subscribe(change -> {
            switch (change) {
                case Change.Put<String, String> put -> log.info("{} belongs to {}", put.key(), put.value());
                case Change.Removed<String, String> gone -> log.info("{} has ended: {}", gone.key(), gone.cause());
                case Change.Unreadable<String, String> value -> log.info("{} cannot be read", value.key());
                case Change.CaughtUp<String, String> _ -> log.info("all current sessions are listed");
            }
        });
        // docs end
        pass(ofSeconds(1));

        flags.putAll(Map.of("dark-mode", "on", "eu/sale", "on")).block();
        sessions.put("s-1", "user-1", Put.expiring(ofSeconds(1))).block();
        pass(ofSeconds(3));

        assertThat(applied).containsExactly("off", "on");
        assertThat(log.all).anyMatch(line -> line.contains("eu/sale")).endsWith("s-1 has ended: EXPIRED");
    }

    @Test
    void slowSubscriberGetsTheLastOfOrderedWrites() {
        Topic<String, String> flags = texts("flags").get(0);
        // docs begin
        flags.changes().concatMap(change -> saveSlowly(change), 0).subscribe();
        // docs end
        pass(ofSeconds(1));

        flags.put("checkout", "preparing").subscribe();
        flags.put("checkout", "on").subscribe();
        pass(ofSeconds(20));

        assertThat(applied).containsExactly("on");
    }

    @Test
    void subscribersBlockOrRunInline() {
        Topic<String, String> flags = texts("flags").get(0);
        Topic<String, String> archive = texts("archive").get(0);
        LongAdder changeCount = new LongAdder();
        // docs begin
        flags.changes()
                .subscribe(change ->
                        archive.put("last", change.toString()).onErrorComplete().block());
        // docs end
        // docs begin
        flags.changes().contextWrite(GossipNode.INLINE).subscribe(change -> changeCount.increment());
        // docs end
        pass(ofSeconds(1));

        flags.put("sale", "on").block();
        pass(ofSeconds(1));

        assertThat(archive.get("last")).contains("sale");
        assertThat(changeCount.sum()).isEqualTo(2);
    }

    @Test
    void agreementAndExplanationNameTheMembers() {
        Topic<String, String> flags = texts("flags").get(0);
        Version version = Objects.requireNonNull(flags.put("sale", "on").block());
        // docs begin
        flags.agreement()
                .subscribe(agreement -> log.info(
                        "{} of {}, behind by {}", agreement.holding(), agreement.members(), agreement.behind()));
        // docs end
        // docs begin
        flags.explain(version)
                .subscribe(explanation ->
                        explanation.members().forEach(member -> log.info("{}: {}", member.name(), member.receipt())));
        // docs end
        pass(ofSeconds(5));

        assertThat(log.all).contains("3 of 3, behind by PT0S", "n2: HELD", "n3: HELD");
    }

    @Test
    void convergedStatesFollowAWrite() {
        Topic<String, String> routes = texts("routes").get(0);
        routes.converged(Ack.holders()).subscribe(state -> apply(state.entries()));
        // docs begin
        Mono<Snapshot<String, String>> everywhere = routes.putAll(Map.of("eu", "10.0.0.7"))
                .then(routes.converged(Ack.holders()).next());
        // docs end
        assertThat(elementsOf(everywhere))
                .singleElement()
                .matches(state -> state.entries().containsKey("eu"));
        assertThat(applied).endsWith(Map.of("eu", "10.0.0.7"));

        Flux<Snapshot<String, String>> alsoAlone =
                routes.converged(Ack.holders().orAlone());
        cluster.partition("n1");
        pass(ofMinutes(1));
        assertThat(elementsOf(alsoAlone)).hasSize(1);
    }

    @Test
    @Tag("slow")
    void sampledConvergedStatesReachASlowSubscriberThatBlocks() {
        Topic<String, String> routes = texts("routes").get(0);
        Disposable clock = cluster.runByItself();
        // docs begin
        Flux<Snapshot<String, String>> eachSecond = routes.converged(Ack.holders())
                .sample(ofSeconds(1))
                .onBackpressureLatest() // sample fails if the subscriber is still busy.
                .publishOn(Schedulers.boundedElastic(), 1); // The thread of its timer must not block.
        // docs end

        Flux<Version> writesOfThreeSamples =
                Flux.range(1, 25).delayElements(ofMillis(100)).concatMap(number -> routes.put("eu", "route-" + number));
        Flux<Snapshot<String, String>> handled = eachSecond.doOnNext(state -> {
            if (state.entries().isEmpty()) {
                writesOfThreeSamples.blockLast(ofSeconds(20));
            }
        });

        assertThat(handled.any(state -> "route-25".equals(state.get("eu"))).block(ofSeconds(40)))
                .isTrue();
        clock.dispose();
    }

    @Test
    void signingKeyIsConfirmed() {
        Topic<String, String> keys = texts("keys").get(0);
        String keyId = "2026-12-30";
        String key = "secret";
        // docs begin
        keys.put(keyId, key, Put.expiring(ofDays(2))).block(); // once a day, in a singleton
        Mono<LiveMap<String, String>> confirmed =
                keys.convergedView(Ack.holders()).keep();
        // docs end

        assertThat(elementsOf(confirmed))
                .singleElement()
                .matches(map -> map.rows().containsKey(keyId));
    }

    @Test
    void minorityIsStale() {
        Topic<String, String> flags = texts("flags").get(0);
        Flux<Boolean> stale = flags.staleAfter(ofSeconds(30), Ack.holders());
        Flux<Boolean> inMinority = flags.staleAfter(ofSeconds(30), Ack.of(3));
        List<Boolean> byHolders = elementsOf(stale);
        List<Boolean> byQuorum = elementsOf(inMinority);

        cluster.partition("n3");
        pass(ofMinutes(1));

        assertThat(byHolders).containsExactly(false);
        assertThat(byQuorum).containsExactly(false, true);
    }

    @Test
    void singletonRunsHere() {
        Topic<String, String> prices = texts("prices").get(0);
        Flux<Map<String, String>> tables = Flux.just(Map.of("tea", "250")).concatWith(Flux.never());
        node.singleton("load-prices")
                .run(stop -> prices.mirrorMaps(tables.takeUntilOther(stop)))
                .subscribe();
        // docs begin
        Singleton slowToStop = node.singleton("report").stopWithin(ofSeconds(20));
        // docs end
        slowToStop.run(stop -> stop).subscribe();
        pass(ofSeconds(10));

        // docs begin
        boolean runsHere = node.runningWork().getOrDefault("load-prices", 0) > 0;
        // docs end

        assertThat(runsHere).isTrue();
        assertThat(node.runningWork()).containsKey("report");
        assertThat(prices.get("tea")).isEqualTo("250");
    }

    @Test
    void shardsRunEachFeedOnOneNode() {
        List<Topic<String, String>> feeds = texts("feeds");
        List<Topic<String, String>> quotes = texts("quotes");
        feeds.get(0).putAll(Map.of("1", "north", "2", "south")).block();

        List<View<String, String>> places = IntStream.range(0, 3)
                .mapToObj(i -> poll(cluster.nodes().get(i), feeds.get(i), quotes.get(i)))
                .toList();
        pass(ofSeconds(10));

        assertThat(quotes.get(0).keys()).containsOnly("north", "south");
        assertThat(elementsOf(places.get(0).states()).get(0)).containsOnlyKeys("1", "2");
    }

    private static View<String, String> poll(
            GossipNode node, Topic<String, String> feeds, Topic<String, String> quotes) {
        // docs begin
        Shards polling = node.shards("feeds").atLeast(3);
        polling.run(
                        feeds.view(),
                        (id, feed, stop) -> quotes.putAll(connect(feed)
                                .repeatWhen(closed -> closed.delayElements(ofSeconds(1)))
                                .takeUntilOther(stop)))
                .retryWhen(Retry.fixedDelay(Long.MAX_VALUE, ofSeconds(10))) // run fails with its view
                .subscribe();
        View<String, String> where = polling.holders(feeds.view()); // from row to member name
        // docs end
        return where;
    }

    private static Flux<Map.Entry<String, String>> connect(String feed) {
        return Flux.just(Map.entry(feed, "1")).concatWith(Flux.never());
    }

    @Test
    void healthAndMembersReportACrash() {
        // docs begin
        node.health().subscribe(health -> log.info("{}: {}", health.state(), health.reasons()));
        // docs end
        // docs begin
        node.members()
                .ofType(MemberEvent.Failed.class)
                .subscribe(failed -> log.warn("{} has failed", failed.member().name()));
        // docs end
        pass(ofSeconds(5));

        cluster.partition("n1");
        pass(ofMinutes(1));
        // docs begin
        List<String> reasons = node.currentHealth().reasons();
        // docs end

        assertThat(log.all).contains("UP: []", "n2 has failed", "ISOLATED: " + reasons);
    }

    private void acceptTraffic() {
        apply("accepting");
    }

    @Test
    void nodeAcceptsTrafficWhenItIsReadyAndLeaves() {
        cluster.node("n2")
                .topic(TopicSpec.of("articles", Codec.utf8(), Codec.utf8()))
                .put("tea", "green")
                .block();
        // docs begin
        Topic<String, String> articles = node.topic(TopicSpec.of("articles", Codec.utf8(), Codec.utf8()));
        node.ready().subscribe(null, failure -> log.info("not ready: {}", failure.getMessage()), this::acceptTraffic);
        // docs end
        cluster.runUntil(() -> !applied.isEmpty());
        assertThat(articles.get("tea")).isEqualTo("green");

        Mono<Void> left = node.leave(ofSeconds(30));
        cluster.runUntil(left.toFuture()::isDone);
        assertThat(node.isDisposed()).isTrue();
    }

    @Test
    void visitorsWhoseEntriesExpireAfterADisconnectAreNeverShownAsGone() {
        assertThat(disappearancesInARollingUpdate((topic, id) -> topic.remove(id)))
                .isGreaterThan(300);
        assertThat(disappearancesInARollingUpdate(
                        (topic, id) -> topic.put(id, id.split("/", -1)[0], Put.expiring(ofSeconds(10)))))
                .isZero();
    }

    /** Replaces both instances, whose 300 visitors reconnect to the running ones after three seconds. */
    private static int disappearancesInARollingUpdate(
            BiFunction<Topic<String, String>, String, Mono<Version>> onDisconnect) {
        TopicSpec<String, String> spec = TopicSpec.of("connections", Codec.utf8(), Codec.utf8());
        try (SimulatedCluster shop = SimulatedCluster.of(3, 1)) {
            shop.topics(spec);
            for (int user = 0; user < 300; user++) {
                shop.node("n" + (1 + user % 2))
                        .topic(spec)
                        .put(user + "/n" + (1 + user % 2), "" + user, Put.owned())
                        .block();
            }
            shop.runUntilConverged();
            AtomicInteger gone = new AtomicInteger();
            shop.node("n3")
                    .topic(spec)
                    .view()
                    .countBy((id, user) -> user)
                    .diffs(ofMillis(100))
                    .subscribe(diff -> gone.addAndGet(diff.removed().size()));
            for (String old : List.of("n1", "n2")) {
                List<String> running = List.of("new-" + old, old.equals("n1") ? "n2" : "new-n1");
                shop.runUntil(shop.add(running.get(0)).topic(spec).ready().toFuture()::isDone);
                Topic<String, String> closing = shop.node(old).topic(spec);
                List<String> ids = closing.keys().stream()
                        .filter(id -> id.endsWith("/" + old))
                        .sorted()
                        .toList();
                ids.forEach(id -> onDisconnect.apply(closing, id).block());
                shop.node(old).leave().subscribe();
                shop.advance(ofSeconds(3));
                for (int i = 0; i < ids.size(); i++) {
                    String user = ids.get(i).split("/", -1)[0];
                    shop.node(running.get(i % 2))
                            .topic(spec)
                            .put(user + "/" + running.get(i % 2), user, Put.owned())
                            .block();
                }
                shop.advance(ofSeconds(20));
            }
            return gone.get();
        }
    }
}
