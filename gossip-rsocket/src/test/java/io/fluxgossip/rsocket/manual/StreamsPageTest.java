package io.fluxgossip.rsocket.manual;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Ack;
import io.fluxgossip.Change;
import io.fluxgossip.Codec;
import io.fluxgossip.Diff;
import io.fluxgossip.LiveMap;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.View;
import io.fluxgossip.fixtures.LogLines;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;

/** Runs the copies of docs/streams.md. {@link DocsTest} checks that the page shows this code. */
class StreamsPageTest extends PageExamples {

    private final List<Topic<String, String>> sources = texts("flags");
    private final Topic<String, String> flags = sources.get(0);
    private final List<Topic<String, String>> copies =
            cluster.topics(TopicSpec.of("archive", Codec.utf8(), Codec.utf8()).maxKeys(2));
    private final Topic<String, String> archive = copies.get(0);

    @Test
    void oneTopicFeedsAnother() {
        Flux<Map.Entry<String, String>> puts = flags.changes().handle((change, sink) -> {
            if (change instanceof Change.Put<String, String> put) {
                sink.next(Map.entry(put.key(), put.value()));
            }
        });
        node.singleton("archive")
                .run(stop -> archive.putAll(puts.takeUntilOther(stop)))
                .subscribe();

        expectCopyToResumeAfterARefusal();
        expectQuietLeave();
    }

    @Test
    void topicFollowsAView() {
        Topic<String, String> copy = archive;
        View<String, String> worth = flags.view();
        Disposable copying = node.singleton("copy")
                .run(stop -> copy.mirror(worth.diffs(ofSeconds(1)).takeUntilOther(stop)))
                .subscribe();

        expectCopyToResumeAfterARefusal();
        expectQuietLeave();
        assertThat(copying.isDisposed()).isTrue();
    }

    @Test
    void blockingSubscriberOutlivesARefusedWrite() {
        archive.putAll(Map.of("one", "v", "two", "v")).block();
        flags.changes()
                .subscribe(change ->
                        archive.put("last", change.toString()).onErrorComplete().block());

        pass(ofSeconds(1));
        archive.remove("one").then(flags.put("search", "on")).block();
        pass(ofSeconds(1));

        assertThat(archive.get("last")).contains("search");
        expectQuietLeave();
    }

    private void expectCopyToResumeAfterARefusal() {
        for (String flag : List.of("search", "sale", "one too many")) {
            sources.get(1).put(flag, "on").block();
            pass(ofSeconds(3));
        }
        assertThat(copies.get(1).snapshot()).isEqualTo(Map.of("search", "on", "sale", "on"));

        flags.remove("one too many").then(flags.put("sale", "off")).block();
        pass(ofSeconds(30));
        assertThat(copies.get(1).snapshot()).isEqualTo(Map.of("search", "on", "sale", "off"));
    }

    private void expectQuietLeave() {
        try (LogLines lines = LogLines.ofAll()) {
            Flux.interval(ofMillis(1), cluster.scheduler())
                    .take(500)
                    .concatMap(tick -> sources.get(1).put("sale", "v" + tick))
                    .subscribe();
            node.leave().subscribe();
            pass(ofSeconds(20));

            assertThat(lines.errors()).isEmpty();
        }
    }

    @Test
    void polledTableIsJoinedWithATopic() {
        Map<String, Long> database = new HashMap<>(Map.of("on", 1L));
        Flux<Map<String, Long>> polls =
                Flux.interval(ZERO, ofSeconds(1), cluster.scheduler()).map(_ -> database);
        View<String, Long> rates = node.viewOfMaps(polls);
        flags.put("sale", "on").block();
        List<Map<String, Long>> joined = elementsOf(
                flags.view().join(rates, (_, value) -> value, (_, rate) -> rate).states());

        database.put("on", 2L);
        pass(ofSeconds(3));

        assertThat(joined).containsExactly(Map.of("sale", 1L), Map.of("sale", 2L));
    }

    @Test
    void slowedInputChangesOnceASecond() {
        Topic<String, String> positions = flags;
        View<String, String> slowly = node.view(positions.view().diffs(ofSeconds(1)));
        List<Map<String, String>> states = elementsOf(slowly.states());

        for (int number = 1; number <= 30; number++) {
            positions.put("van", "at " + number).block();
            pass(ofMillis(100));
        }
        pass(ofSeconds(1));

        assertThat(states).hasSizeBetween(4, 5).endsWith(Map.of("van", "at 30"));
    }

    @Test
    void newClientGetsTheLastConfirmedStateAtOnceAfterACrash() {
        View<String, String> confirmed =
                node.view(flags.convergedView(Ack.holders()).diffs(ZERO));
        flags.put("sale", "on").block();
        LiveMap<String, String> kept = requireNonNull(cluster.await(confirmed.keep()));
        cluster.crash("n3");
        flags.put("sale", "unconfirmed").block();

        assertThat(elementsOf(flags.convergedView(Ack.holders()).states())).isEmpty();
        assertThat(elementsOf(confirmed.states())).containsExactly(Map.of("sale", "on"));
        kept.dispose();
    }

    private record Order(long due) {}

    @Test
    void filterFollowsAClock() {
        Topic<String, Order> orders = node.topic(TopicSpec.of("orders", Codec.utf8(), Codec.json(Order.class)));
        orders.put("o-1", new Order(3)).block();
        Flux<Long> ticks = Flux.interval(ZERO, ofSeconds(1), cluster.scheduler());
        View<String, Order> late = node.view(ticks.switchMap(
                now -> orders.view().filter((id, order) -> order.due() < now).diffs(ZERO)));
        List<Set<String>> ids = elementsOf(late.states().map(Map::keySet));

        pass(ofSeconds(9));

        assertThat(ids).containsExactly(Set.of(), Set.of("o-1"));
    }

    @Test
    void rankedRowsAreSentAsDiffs() {
        Topic<String, Long> scores = node.topic(TopicSpec.of("scores", Codec.utf8(), Codec.json(Long.class)));
        scores.putAll(Flux.range(0, 30).map(score -> Map.entry("p" + score, (long) score)))
                .block();
        Comparator<Map.Entry<String, Long>> highestFirst = Map.Entry.comparingByValue(Comparator.reverseOrder());
        View<String, Long> leaders = node.viewOfMaps(scores.view()
                .top(20, highestFirst)
                .map(rows -> rows.stream().collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue))));
        List<Diff<String, Long>> diffs = elementsOf(leaders.diffs(ZERO));

        scores.put("p0", 99L).block();
        pass(ofSeconds(1));

        assertThat(diffs).hasSize(2).last().isEqualTo(new Diff<>(false, Map.of("p0", 99L), Set.of("p10")));
    }
}
