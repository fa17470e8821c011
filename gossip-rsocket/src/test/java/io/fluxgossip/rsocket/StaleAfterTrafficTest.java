package io.fluxgossip.rsocket;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Ack;
import io.fluxgossip.Codec;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.model.Mode;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.rsocket.wire.WireSize;
import io.fluxgossip.simulation.MessageTally;
import io.fluxgossip.testing.SimulatedCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import reactor.core.publisher.Flux;

/** A check of {@code staleAfter} costs a digest, however large and busy the topic is. */
@Tag("slow")
class StaleAfterTrafficTest {

    private static final int KEYS = 100_000;
    private static final int NODES = 4;

    static Stream<Mode> modes() {
        return Stream.of(Mode.sync(), Mode.async(ofSeconds(1)));
    }

    @ParameterizedTest
    @MethodSource("modes")
    void checkOf100000KeysUnder1000WritesASecondSendsUnder1kBForEachMember(Mode mode) {
        try (SimulatedCluster cluster = SimulatedCluster.of(NODES, 1).latency(ofMillis(1))) {
            List<Topic<String, String>> topics = cluster.topics(
                    TopicSpec.of("prices", Codec.utf8(), Codec.utf8()).mode(mode));
            topics.get(0)
                    .putAll(Flux.range(0, KEYS).map(key -> Map.entry("key" + key, "0")))
                    .subscribe();
            cluster.runUntil(() -> topics.stream().allMatch(topic -> topic.size() == KEYS));
            AtomicLong bytes = new AtomicLong();
            // All that the subscriber's node sends or receives apart from entries, its regular exchanges included.
            cluster.hooks().onMessage((from, to, message) -> {
                if ((from.equals("n1") || to.equals("n1")) && MessageTally.entriesIn(message) == 0) {
                    bytes.addAndGet(message instanceof Message.Announce ? 0 : WireSize.bytesOf(message));
                }
            });
            SplittableRandom random = new SplittableRandom(1);
            List<Boolean> stale = new ArrayList<>();

            for (int millis = 0; millis < 20_000; millis++) {
                if (millis == 4_000) {
                    bytes.set(0);
                    topics.get(0).staleAfter(ofSeconds(16), Ack.holders()).subscribe(stale::add);
                }
                topics.get(millis % NODES)
                        .put("key" + random.nextInt(KEYS), "" + millis)
                        .subscribe();
                cluster.advance(ofMillis(1));
            }

            int checks = 8;
            assertThat(stale).containsExactly(false);
            long bytesPerMember = bytes.get() / checks / (NODES - 1);
            System.out.printf("%s: %d bytes for each check and member%n", mode, bytesPerMember);
            assertThat(bytesPerMember).isLessThan(1_000);
        }
    }
}
