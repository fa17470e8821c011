package io.fluxgossip.views;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.CounterTopic;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Put;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.View;
import io.fluxgossip.model.Bytes;
import io.fluxgossip.testing.SimulatedCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Signal;

/**
 * {@code view().value(key)} decodes one key, and emits what the same call emits after an operator that changes nothing.
 */
class ViewOfOneKeyTest {

    private final AtomicInteger decoded = new AtomicInteger();
    private final Codec<String> counting = new Codec<>() {
        @Override
        public Bytes encode(String text) {
            return Codec.utf8().encode(text);
        }

        @Override
        public String decode(Bytes bytes) {
            decoded.incrementAndGet();
            String text = Codec.utf8().decode(bytes);
            if (text.equals("unreadable")) {
                throw new IllegalArgumentException(text);
            }
            return text;
        }
    };
    private final TopicSpec<String, String> spec = TopicSpec.of("flags", counting, counting);

    @AutoClose
    private final SimulatedCluster cluster = SimulatedCluster.of(2, 1);

    private final Topic<String, String> flags = cluster.topics(spec).get(0);

    private record Tenant(String region, int number) {}

    private <T> List<Signal<T>> record(Flux<T> stream) {
        List<Signal<T>> signals = new ArrayList<>();
        stream.materialize().subscribe(signals::add);
        return signals;
    }

    private <T> T first(Flux<T> stream) {
        CompletableFuture<@Nullable T> first = stream.next().toFuture();
        cluster.runUntil(first::isDone);
        return first.join();
    }

    @Test
    void readDecodesOneKeyAndOneValue() {
        IntStream.range(0, 1_000)
                .forEach(tenant -> flags.put("tenant-" + tenant, "on").subscribe());
        cluster.advance(ofSeconds(5));
        decoded.set(0);

        assertThat(first(flags.view().value("tenant-7"))).contains("on");
        assertThat(decoded).hasValue(2);
    }

    @Test
    void recordAsKeyCostsOneValue() {
        Topic<Tenant, String> byTenant = cluster.topics(TopicSpec.of("t", Codec.json(Tenant.class), counting))
                .get(0);
        IntStream.range(0, 100)
                .forEach(number -> byTenant.put(new Tenant("eu", number), "on").subscribe());
        cluster.advance(ofSeconds(5));
        decoded.set(0);

        assertThat(first(byTenant.view().value(new Tenant("eu", 7)))).contains("on");
        assertThat(decoded).hasValue(1);
    }

    @Test
    void subscribersOfAKeyShareItsDecodedValue() {
        IntStream.range(0, 100).forEach(subscriber -> flags.view().value("k").subscribe());
        cluster.advance(ofSeconds(5));
        decoded.set(0);

        flags.put("k", "on").subscribe();
        flags.put("other", "on").subscribe();
        cluster.advance(ofSeconds(1));

        assertThat(decoded).hasValue(1);
    }

    @Test
    void laterSubscriberStartsWhileOtherKeysChange() {
        flags.view().value("k").subscribe();
        flags.put("k", "on").subscribe();
        cluster.advance(ofSeconds(5));
        flags.put("other", "on").subscribe();

        assertThat(first(flags.view().value("k"))).contains("on");
    }

    @Test
    void elementsAreThoseOfTheWholeView() {
        flags.put("k", "before the join").subscribe();
        cluster.advance(ofSeconds(1));
        GossipNode joiner = cluster.add("n3");
        View<String, String> view = joiner.topic(spec).view();
        List<Signal<Optional<String>>> ofKey = record(view.value("k"));
        List<Signal<Optional<String>>> ofAllRows =
                record(view.filter((key, value) -> true).value("k"));

        for (Mono<?> write : List.of(
                flags.put("k", "a"),
                flags.put("k", "a"),
                flags.put("other", "b"),
                flags.put("k", "unreadable"),
                flags.remove("k"),
                flags.put("k", "brief", Put.expiring(ofSeconds(1))),
                flags.put("k", "last"))) {
            cluster.advance(ofSeconds(3));
            write.subscribe();
        }
        cluster.advance(ofSeconds(3));
        joiner.dispose();
        cluster.advance(ofSeconds(1));

        assertThat(ofKey)
                .hasSize(7)
                .isEqualTo(ofAllRows)
                .startsWith(Signal.next(Optional.of("before the join")))
                .endsWith(Signal.complete());
    }

    @Test
    void streamCompletesEmptyIfTheNodeClosesBeforeItIsReady() {
        GossipNode joiner = cluster.add("n3");
        List<Signal<Optional<String>>> signals =
                record(joiner.topic(spec).view().value("k"));

        joiner.dispose();
        cluster.advance(ofSeconds(1));

        assertThat(signals).containsExactly(Signal.complete());
    }

    @Test
    void keyThatTheCodecRefusesHasNoValue() {
        assertThat(first(flags.view().value("unpaired \ud800"))).isEmpty();
    }

    @Test
    void counterIsReadAsItsSum() {
        List<CounterTopic<String>> counters = cluster.topics(TopicSpec.counter("hits", Codec.utf8()));
        counters.forEach(counter -> counter.add("k", 2).subscribe());
        cluster.advance(ofSeconds(1));

        assertThat(first(counters.get(0).view().value("k"))).contains(4L);
    }
}
