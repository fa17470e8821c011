package io.fluxgossip.views;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.Diff;
import io.fluxgossip.GossipNode;
import io.fluxgossip.LiveMap;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.View;
import io.fluxgossip.fixtures.TestNodes;
import io.fluxgossip.model.ViewException;
import io.fluxgossip.testing.SimulatedCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Schedulers;
import reactor.test.subscriber.TestSubscriber;

/** The rules of {@link GossipNode#view} and {@link GossipNode#viewOfMaps}. */
class ViewOfStreamTest {

    private static final TopicSpec<String, String> ORDERS = TopicSpec.of("orders", Codec.utf8(), Codec.utf8());
    private static final Duration LIMIT = ofSeconds(30);

    @AutoClose
    private final SimulatedCluster cluster = SimulatedCluster.of(1, 1);

    private final GossipNode node = cluster.node("n1");
    private final Topic<String, String> orders = node.topic(ORDERS);
    private final Sinks.Many<Map<String, Integer>> polls =
            Sinks.many().multicast().directBestEffort();
    private final View<String, Integer> prices = node.viewOfMaps(polls.asFlux());

    private final AtomicInteger runningClocks = new AtomicInteger();
    private final Flux<Map<String, Long>> clock = Flux.interval(ZERO, ofSeconds(1), cluster.scheduler())
            .map(tick -> Map.of("now", tick))
            .doFirst(runningClocks::incrementAndGet)
            .doFinally(_ -> runningClocks.decrementAndGet());

    private <T> TestSubscriber<T> subscribe(Flux<T> stream) {
        TestSubscriber<T> subscriber = stream.subscribeWith(TestSubscriber.create());
        cluster.advance(ofMillis(500));
        return subscriber;
    }

    private void poll(Map<String, Integer> table) {
        polls.tryEmitNext(table).orThrow();
        cluster.advance(ofMillis(1));
    }

    private View<String, Integer> pricedOrders(View<String, Integer> table) {
        orders.put("o1", "tea").block();
        return orders.view().join(table, (_, article) -> article, (_, price) -> price);
    }

    @Test
    void joinWaitsForTheFirstElementAndAllSubscribersShareOneSubscription() {
        View<String, Integer> priced = pricedOrders(prices);
        assertThat(polls.currentSubscriberCount()).isZero();
        TestSubscriber<Map<String, Integer>> first = subscribe(priced.states());
        assertThat(first.getReceivedOnNext()).isEmpty();

        poll(Map.of("tea", 1));
        poll(Map.of("tea", 2));
        TestSubscriber<Map<String, Integer>> later = subscribe(priced.states());

        assertThat(first.getReceivedOnNext()).containsExactly(Map.of("o1", 1), Map.of("o1", 2));
        assertThat(later.getReceivedOnNext()).containsExactly(Map.of("o1", 2));
        assertThat(polls.currentSubscriberCount()).isOne();
        first.cancel();
        later.cancel();
        cluster.advance(ofMillis(1));
        assertThat(polls.currentSubscriberCount()).isZero();
    }

    @Test
    void onlyRowsThatDifferFromThePreviousMapAreChanges() {
        TestSubscriber<Diff<String, Integer>> diffs = subscribe(prices.diffs(ZERO));
        Map<String, Integer> reused = new HashMap<>(Map.of("tea", 1, "rum", 9));

        poll(reused);
        poll(reused);
        reused.remove("rum");
        reused.put("gin", 7);
        poll(reused);

        assertThat(diffs.getReceivedOnNext())
                .containsExactly(
                        new Diff<>(true, Map.of("tea", 1, "rum", 9), Set.of()),
                        new Diff<>(false, Map.of("gin", 7), Set.of("rum")));
    }

    @Test
    void rowsThatAMapOmitsOrHasAsNullAreRemoved() {
        TestSubscriber<Map<String, Integer>> states = subscribe(prices.states());

        poll(Map.of("tea", 1, "rum", 9, "gin", 7, "ale", 3));
        poll(Map.of("tea", 1, "rum", 9));
        poll(Collections.singletonMap("tea", null));

        assertThat(states.getReceivedOnNext()).hasSize(3).endsWith(Map.of("tea", 1, "rum", 9), Map.of());
    }

    @Test
    void subscriberWithoutDemandNeitherSlowsTheSourceNorQueues() {
        TestSubscriber<Map<String, Integer>> stalled = prices.states()
                .subscribeWith(TestSubscriber.builder().initialRequest(0).build());
        cluster.advance(ofMillis(1));
        for (int price = 1; price <= 1_000; price++) {
            poll(Map.of("tea", price));
        }

        stalled.request(10);
        cluster.advance(ofMillis(1));

        assertThat(stalled.getReceivedOnNext()).containsExactly(Map.of("tea", 1_000));
    }

    @Test
    void errorOfTheSourceIsTheCauseWithWhichDerivedViewsFail() {
        TestSubscriber<Map<String, Integer>> priced =
                subscribe(pricedOrders(prices).states());

        polls.tryEmitError(new IOException("no database")).orThrow();
        cluster.advance(ofMillis(1));

        assertThat(priced.expectTerminalError())
                .isInstanceOf(ViewException.class)
                .hasCauseInstanceOf(IOException.class);
    }

    @Test
    void completionEndsAJoinAfterItsLastRows() {
        TestSubscriber<Map<String, Integer>> once = subscribe(
                pricedOrders(node.viewOfMaps(Mono.just(Map.of("tea", 7)))).states());
        TestSubscriber<Map<String, Integer>> never =
                subscribe(pricedOrders(node.viewOfMaps(Flux.empty())).states());

        assertThat(once.getReceivedOnNext()).containsExactly(Map.of("o1", 7));
        assertThat(never.getReceivedOnNext()).isEmpty();
        assertThat(List.of(once, never)).allMatch(TestSubscriber::isTerminatedComplete);
    }

    @Test
    void diffsWithoutTheirResetAreRefused() {
        Flux<Diff<String, Integer>> withoutReset = Flux.just(new Diff<>(false, Map.of("tea", 1), Set.of()));

        assertThat(subscribe(node.view(withoutReset).states()).expectTerminalError())
                .isInstanceOf(ViewException.class)
                .hasMessageContaining("the first diff is no reset");
    }

    @Test
    void liveMapFollowsItsTopicAfterAJoinedStreamHasCompleted() {
        View<String, Integer> constant = node.viewOfMaps(Mono.just(Map.of("tea", 7)));
        LiveMap<String, Integer> joined = requireNonNull(cluster.await(orders.view()
                .join(constant, (_, item) -> item, (_, price) -> price)
                .keep()));

        orders.put("o2", "tea").block();
        cluster.advance(ofSeconds(1));

        assertThat(joined.get("o2")).isEqualTo(7);
    }

    @Test
    void liveMapSubscribesAgainAfterAnErrorOfTheSource() {
        AtomicInteger attempts = new AtomicInteger();
        Flux<Map<String, Long>> flaky = Flux.defer(() ->
                attempts.incrementAndGet() == 1 ? clock.take(2).concatWith(Mono.error(new IOException())) : clock);
        LiveMap<String, Long> time =
                requireNonNull(cluster.await(node.viewOfMaps(flaky).keep()));

        cluster.advance(ofSeconds(60));

        assertThat(attempts).hasValue(2);
        assertThat(time.get("now")).isEqualTo(58);
    }

    @Test
    void shutdownEndsStreamsButAnswersRequestsAndLetsLiveMapsFollowUntilTheNodeCloses() {
        View<String, String> slowly = node.view(orders.view().diffs(ofMillis(100)));
        LiveMap<String, String> kept = requireNonNull(cluster.await(slowly.keep()));
        LiveMap<String, Long> time =
                requireNonNull(cluster.await(node.viewOfMaps(clock).keep()));
        TestSubscriber<Map<String, Long>> ticking =
                subscribe(node.viewOfMaps(clock).states());
        TestSubscriber<Map<String, Integer>> silent = subscribe(prices.states());

        node.completeStreams();
        cluster.advance(ofSeconds(2));
        orders.put("o1", "late").block();
        TestSubscriber<Optional<String>> request = subscribe(slowly.value("o1"));

        assertThat(List.of(ticking, request)).allMatch(TestSubscriber::isTerminatedComplete);
        assertThat(request.getReceivedOnNext()).containsExactly(Optional.of("late"));
        assertThat(kept.get("o1")).isEqualTo("late");
        assertThat(time.get("now")).isPositive();
        assertThat(silent.isTerminated()).isFalse();

        cluster.await(node.leave());
        cluster.advance(ofSeconds(1));
        assertThat(silent.isTerminatedComplete()).isTrue();
        assertThat(runningClocks).hasValue(0);
    }

    @Test
    void sourceThatBlocksWhenItIsSubscribedToOrCancelledDelaysNoOtherView() {
        CompletableFuture<Integer> gate = new CompletableFuture<Integer>().orTimeout(1, TimeUnit.MINUTES);
        Sinks.Empty<Void> subscribed = Sinks.empty();
        Sinks.Empty<Void> cancelled = Sinks.empty();
        try (GossipNode real = TestNodes.start(Schedulers.boundedElastic())) {
            real.viewOfMaps(Mono.fromCallable(() -> {
                        subscribed.tryEmitEmpty().orThrow();
                        return Map.of("tea", gate.join());
                    }))
                    .states()
                    .subscribe();
            Flux<Map<String, Integer>> endless =
                    Flux.<Map<String, Integer>>never().startWith(List.of(Map.of()));
            real.viewOfMaps(endless.doOnCancel(() -> {
                        cancelled.tryEmitEmpty().orThrow();
                        gate.join();
                    }))
                    .states()
                    .blockFirst(LIMIT);
            Mono.when(subscribed.asMono(), cancelled.asMono()).block(LIMIT);

            assertThat(real.topic(ORDERS).view().states().blockFirst(LIMIT)).isEmpty();
            assertThat(gate.complete(1)).isTrue();
        }
    }
}
