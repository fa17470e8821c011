package io.fluxgossip.views;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxgossip.Ack;
import io.fluxgossip.Codec;
import io.fluxgossip.LiveMap;
import io.fluxgossip.SetTopic;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.View;
import io.fluxgossip.ViewIndex;
import io.fluxgossip.codec.Codecs;
import io.fluxgossip.fixtures.Allocations;
import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.CodecException;
import io.fluxgossip.model.ViewException;
import io.fluxgossip.node.topic.LocalTopic;
import io.fluxgossip.storm.SampleSize;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Tests that views cost what changes, however many there are. It counts calls and allocated bytes, never time. */
class ViewsPerUserTest {

    private record Seat(int row, int number) {}

    @AutoClose
    private final SimulatedCluster cluster = SimulatedCluster.of(1, 1);

    private final Topic<String, String> orders = open("orders", Codec.utf8());

    private <K> Topic<K, String> open(String name, Codec<K> keys) {
        return cluster.node("n1")
                .topic(TopicSpec.of(name, keys, Codec.utf8()).maxKeys(2_000_000).maxBytes(1L << 30));
    }

    private void settle() {
        cluster.advance(ofMillis(1));
    }

    private void fill(Topic<String, String> topic, int rows) {
        topic.putAll(Flux.range(0, rows).map(i -> Map.entry("o" + i, "c" + i / 10)))
                .block();
    }

    private long bytesPerCall(IntConsumer action) {
        return Allocations.of(() -> IntStream.range(0, 500).forEach(i -> {
                    action.accept(i);
                    settle();
                }))
                / 500;
    }

    @Test
    void aRunningViewDoesNotWaitForTheScansOfNewOnes() {
        fill(orders, 20_000);
        Topic<String, String> flags = open("flags", Codec.utf8());
        AtomicInteger calls = new AtomicInteger();
        List<Integer> callsAtElements = new ArrayList<>();
        flags.view().value("checkout").skip(1).subscribe(flag -> callsAtElements.add(calls.get()));
        settle();
        List<Integer> sizes = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            orders.view()
                    .filter((id, customer) -> {
                        if (calls.incrementAndGet() == 30_000) {
                            flags.put("checkout", "off")
                                    .then(orders.remove("o1"))
                                    .subscribe();
                        }
                        return customer.equals("c0");
                    })
                    .states()
                    .next()
                    .subscribe(rows -> sizes.add(rows.size()));
        }
        settle();
        assertThat(callsAtElements).singleElement().matches(at -> at < 45_000);
        assertThat(sizes).hasSize(20).startsWith(10).endsWith(9);
    }

    @Test
    void aViewThatIsNestedTooDeeplyFailsAlone() {
        fill(orders, 3);
        List<Object> results = new ArrayList<>();
        for (int depth : List.of(200_000, 500)) {
            View<String, String> view = orders.view();
            for (int i = 0; i < depth; i++) {
                view = view.overlay(orders.view());
            }
            view.states().next().subscribe(rows -> results.add(rows.size()), error -> results.add(error.getMessage()));
            settle();
        }
        assertThat(results).containsExactly("the view has too many nested operators", 3);
    }

    @Test
    void aNewJoinNeverSeesARowWithoutItsPartner() {
        fill(orders, 5_000);
        AtomicReference<Map<String, String>> joined = new AtomicReference<>();
        orders.view()
                .leftJoin(
                        orders.view(),
                        (id, customer) -> "o" + Math.floorMod(id.hashCode(), 5_000),
                        (customer, partner) -> Objects.requireNonNull(partner))
                .states()
                .subscribe(joined::set);
        settle();
        assertThat(joined.get()).hasSize(5_000);
    }

    @Test
    void aViewThatIsStillScanningEmitsItsRowsBeforeItCompletes() {
        fill(orders, 5_000);
        List<Integer> sizes = new ArrayList<>();
        orders.view()
                .filter((id, customer) -> {
                    cluster.node("n1").completeStreams();
                    return true;
                })
                .states()
                .subscribe(rows -> sizes.add(rows.size()), null, () -> sizes.add(-1));
        settle();
        assertThat(sizes).containsExactly(5_000, -1);
    }

    @Test
    void aChangeVisitsOnlyTheSubscribersOfItsKey() {
        fill(orders, 10_000);
        View<String, String> view = orders.view();
        view.value("o0").subscribe();
        settle();
        long withOne = bytesPerCall(i -> orders.put("o0", "a" + i).block());
        IntStream.range(1, 10_000).forEach(i -> view.value("o" + i).subscribe());
        settle();
        assertThat(bytesPerCall(i -> orders.put("o0", "b" + i).block())).isLessThan(2 * withOne);
    }

    @Test
    @Tag("slow")
    void aChangeAndANewViewOfAnIndexCostTheirGroup() {
        int rows = SampleSize.of(20_000, 1_000_000);
        long[] tenth = indexCosts(open("tenth", Codec.utf8()), rows / 10);
        long[] whole = indexCosts(orders, rows);
        assertThat(whole[0]).isLessThanOrEqualTo(Math.min(16_000, 2 * tenth[0]));
        assertThat(whole[1]).isLessThanOrEqualTo(Math.min(32_000, 2 * tenth[1]));
    }

    /** Returns the bytes for one change and for one new view, with a subscribed view for each ten rows. */
    private long[] indexCosts(Topic<String, String> topic, int rows) {
        fill(topic, rows);
        ViewIndex<String, String, String> index = topic.view().indexBy((id, order) -> order.split(" ", 2)[0]);
        AtomicInteger elements = new AtomicInteger();
        IntConsumer follow = i ->
                index.get("c" + i % (rows / 10)).diffs(Duration.ZERO).subscribe(diff -> elements.incrementAndGet());
        follow.accept(0);
        settle();
        long heapBefore = usedHeap();
        IntStream.range(1, rows / 10).forEach(follow);
        settle();
        long heapPerView = (usedHeap() - heapBefore) / (rows / 10);
        long change =
                bytesPerCall(i -> topic.put("o" + i, "c" + i / 10 + " paid").block());
        long opening = bytesPerCall(follow);
        assertThat(elements).hasValue(rows / 10 + 1_000);
        System.out.printf(
                "%d rows: a change %d B, a new view %d B, heap per view %d B%n", rows, change, opening, heapPerView);
        return new long[] {change, opening};
    }

    private static long usedHeap() {
        System.gc();
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }

    @Test
    @Tag("long")
    void keysThatAreRecordsOfSmallNumbersCostLittleMoreThanText() {
        long text = changeCost(open("text", Codec.utf8()), i -> i / 1_000 + "/" + i % 1_000);
        long records = changeCost(open("records", Codec.json(Seat.class)), i -> new Seat(i / 1_000, i % 1_000));
        System.out.printf("a change with keys of text %d B, of records %d B%n", text, records);
        assertThat(records).isLessThanOrEqualTo(2 * text);
    }

    private <K> long changeCost(Topic<K, String> topic, IntFunction<K> key) {
        topic.putAll(Flux.range(0, 40_000).map(i -> Map.entry(key.apply(i), "free")))
                .block();
        topic.view()
                .indexBy((seat, state) -> state)
                .get("sold")
                .diffs(Duration.ZERO)
                .subscribe();
        settle();
        return bytesPerCall(i -> topic.put(key.apply(20_000 + i), "sold").block());
    }

    @Test
    void aSubscriberOfALargeSetPaysForTheElementThatHasChanged() {
        SetTopic<String, String> sets = cluster.node("n1").topic(TopicSpec.set("sets", Codec.utf8(), Codec.utf8()));
        Flux.range(0, 20_000).concatMap(i -> sets.add("k", "e" + i)).blockLast();
        List<Set<String>> seen = new ArrayList<>();
        sets.value("k").subscribe(set -> seen.add(set.orElseThrow()));
        sets.changes().subscribe();
        sets.view().mapValues((key, set) -> set.size()).diffs(Duration.ZERO).subscribe();
        settle();
        assertThat(bytesPerCall(i -> sets.add("k", "new" + i).block())).isLessThan(32_000);
        sets.add("k", "new0").block();
        settle();
        assertThat(seen).hasSize(501);
        assertThat(seen.get(1).contains("new0")).isTrue();
        assertThat(seen.get(1).contains("new1")).isFalse();
        assertThat(new HashSet<>(seen.get(1)))
                .hasSize(20_001)
                .contains("new0", "e19999")
                .isEqualTo(seen.get(1));
    }

    @Test
    void anUnreadableElementMakesALargeSetUnreadableUntilItIsRemoved() {
        Codec<String> picky =
                new Codecs.Functions<>("picky", Bytes::utf8, bytes -> "" + Integer.parseInt(bytes.toUtf8()));
        SetTopic<String, String> sets = cluster.node("n1").topic(TopicSpec.set("sets", Codec.utf8(), picky));
        Flux.range(0, 300).concatMap(i -> sets.add("k", "" + i)).blockLast();
        assertThat(sets.elements("k")).hasSize(300);
        sets.add("k", "text").then(sets.add("k", "300")).block();
        assertThatThrownBy(() -> sets.elements("k")).isInstanceOf(CodecException.class);
        sets.add("k", "301").block();
        assertThatThrownBy(() -> sets.elements("k")).isInstanceOf(CodecException.class);
        sets.remove("k", "text").block();
        assertThat(sets.elements("k")).hasSize(302);
    }

    private <T> T await(Mono<T> result) {
        CompletableFuture<@Nullable T> future = result.toFuture();
        cluster.runUntil(future::isDone);
        return future.join();
    }

    @Test
    void aLiveMapFollowsItsViewUntilItIsDisposed() {
        orders.put("a", "1").block();
        LiveMap<String, Integer> numbers = await(orders.view()
                .<Integer>mapValues((id, text) -> Integer.valueOf(text))
                .keep());
        Map<String, Integer> first = numbers.rows();
        orders.remove("a").then(orders.put("b", "2")).block();
        settle();
        assertThat(first).isEqualTo(Map.of("a", 1));
        assertThat(numbers.get("a")).isNull();
        assertThat(numbers.get("b")).isEqualTo(2);
        numbers.dispose();
        settle();
        assertThatThrownBy(() -> numbers.get("b")).hasMessageContaining("disposed");
        assertThat(((LocalTopic<?, ?>) orders).subscriberCount()).isZero();
    }

    @Test
    void aLiveMapThrowsAfterAnErrorAndKeepsItsRowsAfterAShutdown() {
        LiveMap<String, Integer> numbers = await(orders.view()
                .<Integer>mapValues((id, text) -> Integer.valueOf(text))
                .keep());
        LiveMap<String, String> texts =
                await(orders.convergedView(Ack.holders()).keep());
        orders.put("a", "no number").block();
        cluster.advance(ofSeconds(1));
        cluster.node("n1").dispose();
        settle();
        assertThatThrownBy(() -> numbers.get("b")).hasCauseInstanceOf(ViewException.class);
        assertThatThrownBy(numbers::rows).hasCauseInstanceOf(ViewException.class);
        assertThat(texts.get("a")).isEqualTo("no number");
    }

    @Test
    void aLiveMapThrowsOnlyUntilItsViewWorksAgain() {
        AtomicInteger calls = new AtomicInteger();
        LiveMap<String, Integer> numbers = await(orders.view()
                .<Integer>mapValues((id, text) -> {
                    calls.incrementAndGet();
                    return Integer.valueOf(text);
                })
                .keep());
        orders.put("a", "no number").block();
        cluster.advance(ofSeconds(60));
        assertThat(calls.get()).isBetween(8, 14);
        assertThatThrownBy(numbers::rows).hasCauseInstanceOf(ViewException.class);
        orders.remove("a").then(orders.put("b", "2")).block();
        cluster.advance(ofSeconds(10));
        assertThat(numbers.rows()).isEqualTo(Map.of("b", 2));
        assertThat(numbers.get("b")).isEqualTo(2);
    }

    @Test
    void aJoinOfOneGroupCostsThatGroupAndFollowsItsPartners() {
        Topic<String, String> names = open("names", Codec.utf8());
        View<String, String> partners = names.view();
        partners.states().subscribe();
        orders.putAll(Flux.range(0, 500).map(i -> Map.entry("m" + i, "o" + i))).block();
        ViewIndex<String, String, String> inboxes = orders.view().indexBy((id, sender) -> sender);
        inboxes.get("nobody").states().subscribe();
        Map<String, String> joined = new HashMap<>();
        IntConsumer openInbox = i -> inboxes.get("o" + i)
                .join(partners, (id, sender) -> sender, (sender, name) -> name)
                .states()
                .subscribe(joined::putAll);
        fill(names, 500);
        settle();
        long amongFew = bytesPerCall(openInbox);
        fill(names, 20_000);
        settle();
        assertThat(bytesPerCall(openInbox)).isLessThan(2 * amongFew);
        names.put("o7", "renamed").block();
        settle();
        assertThat(joined).hasSize(500).containsEntry("m7", "renamed");
    }

    @Test
    void aLiveMapThatIsCancelledBeforeItsFirstRowsLeavesNoSubscriber() {
        orders.view().keep().subscribe().dispose();
        settle();
        assertThat(((LocalTopic<?, ?>) orders).subscriberCount()).isZero();
    }
}
