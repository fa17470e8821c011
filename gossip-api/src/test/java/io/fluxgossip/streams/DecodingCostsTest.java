package io.fluxgossip.streams;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Ack;
import io.fluxgossip.Change;
import io.fluxgossip.Codec;
import io.fluxgossip.Snapshot;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.Watch;
import io.fluxgossip.testing.SimulatedCluster;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;

/** Counts the values that subscribers decode in a topic of 100 keys. */
class DecodingCostsTest {

    private final AtomicInteger decoded = new AtomicInteger();

    @AutoClose
    private final SimulatedCluster cluster = SimulatedCluster.of(1, 1);

    private final Topic<Integer, String> topic = cluster.node("n1")
            .topic(TopicSpec.of(
                    "orders",
                    Codec.json(Integer.class),
                    Codec.of(text -> text.getBytes(StandardCharsets.UTF_8), this::decode)));

    private String decode(byte[] bytes) {
        decoded.incrementAndGet();
        return new String(bytes, StandardCharsets.UTF_8);
    }

    @BeforeEach
    void fill() {
        putAll("old");
        cluster.advance(ofSeconds(30));
        decoded.set(0);
    }

    private void putAll(String value) {
        IntStream.range(0, 100).forEach(key -> topic.put(key, value).block());
    }

    private void settle() {
        cluster.advance(ofSeconds(1));
    }

    @Test
    void matchingWatchDecodesOnlyTheValuesOfItsKeys() {
        List<Change<Integer, String>> changes = new ArrayList<>();
        topic.changes(Watch.matching(key -> key == 7)).subscribe(changes::add);
        settle();

        putAll("new");
        topic.remove(8).block();
        settle();

        assertThat(changes).as("the entry, the marker and the update").hasSize(3);
        assertThat(decoded).as("the entry, and both values of the update").hasValue(3);
    }

    @Test
    void subscribersOfStatesShareOneDecodedCopy() {
        List<Snapshot<Integer, String>> early = new ArrayList<>();
        List<Snapshot<Integer, String>> late = new ArrayList<>();
        topic.states().subscribe(early::add);
        settle();
        topic.states().subscribe(late::add);
        settle();

        topic.put(7, "new").block();
        settle();

        assertThat(decoded).hasValue(101);
        assertThat(late).hasSize(2).isEqualTo(early);
        assertThat(late.get(0).entries()).containsEntry(7, "old");
        assertThat(late.get(1).entries()).containsEntry(7, "new");
        assertThat(late.get(1).entries().get(8)).isSameAs(early.get(0).entries().get(8));
    }

    @Test
    void subscribersOfConvergedStatesShareOneDecodedCopy() {
        List<Snapshot<Integer, String>> states = new ArrayList<>();
        for (int subscriber = 0; subscriber < 10; subscriber++) {
            topic.converged(Ack.holders().orAlone()).subscribe(states::add);
        }
        settle();

        topic.put(7, "new").block();
        settle();

        assertThat(states)
                .filteredOn(state -> "new".equals(state.entries().get(7)))
                .hasSize(10);
        assertThat(decoded).hasValue(101);
    }

    @Test
    void convergedStateThatIsReadLateHasItsOwnEntries() {
        Flux<Snapshot<Integer, String>> converged =
                topic.converged(Ack.holders().orAlone());
        converged.subscribe();
        CompletableFuture<@Nullable Snapshot<Integer, String>> early =
                converged.next().toFuture();
        settle();

        topic.put(7, "new").then(topic.remove(8)).then(topic.put(100, "new")).block();
        settle();

        assertThat(early.join().entries().values()).hasSize(100).containsOnly("old");
    }

    @Test
    void decodedCopyIsReleasedWithTheLastSubscriber() {
        Disposable only = topic.states().subscribe();
        settle();

        only.dispose();
        topic.states().subscribe();
        settle();

        assertThat(decoded).hasValue(200);
    }
}
