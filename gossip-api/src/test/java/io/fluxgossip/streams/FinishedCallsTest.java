package io.fluxgossip.streams;

import static io.fluxgossip.fixtures.TestNodes.SPEC;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Ack;
import io.fluxgossip.Put;
import io.fluxgossip.Topic;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Version;
import io.fluxgossip.testing.SimulatedCluster;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.reactivestreams.Publisher;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;

/** A call or a stream that has ended, by itself or by a cancellation, holds no object of its caller. */
class FinishedCallsTest {

    private static final Duration LONG = Duration.ofHours(1);
    private static final Version UNKNOWN = new Version(Long.MAX_VALUE / 2, new NodeId("other", 1));

    static Stream<Arguments> calls() {
        Stream<Named<Function<Topic<String, String>, Publisher<?>>>> calls = Stream.of(
                Named.of("heldBy", topic -> topic.put("k", "v", Put.heldBy(Ack.all(), LONG))),
                Named.of("whenHeldBy", topic -> topic.whenHeldBy(UNKNOWN, Ack.all(), LONG)),
                Named.of("await", topic -> topic.await(UNKNOWN)),
                Named.of("explain", topic -> topic.put("k", "v").flatMapMany(topic::explain)),
                Named.of("ready", Topic::ready),
                Named.of("update", topic -> topic.update("k", value -> "v")),
                Named.of("mirror", topic -> topic.mirrorMaps(Flux.just(Map.of("k", "v")))),
                Named.of("converged", topic -> topic.converged().next()),
                Named.of("agreement", topic -> topic.agreement().next()),
                Named.of("changes", topic -> topic.changes().next()),
                Named.of("value", topic -> topic.value("k").next()),
                Named.of("states", topic -> topic.states().next()),
                Named.of("diffs", topic -> topic.view().diffs(LONG).next()),
                Named.of(
                        "convergedView",
                        topic -> topic.convergedView(Ack.all()).states().next()));
        return calls.flatMap(call -> Stream.of(Arguments.of(call, false), Arguments.of(call, true)));
    }

    @ParameterizedTest
    @MethodSource("calls")
    @Tag("slow")
    void endedCallHoldsNothingOfItsCaller(Function<Topic<String, String>, Publisher<?>> call, boolean isCutOff) {
        try (SimulatedCluster cluster = SimulatedCluster.of(2, 1)) {
            if (isCutOff) {
                cluster.partition("n2");
            }
            Topic<String, String> topic = cluster.topics(SPEC).get(0);

            WeakReference<Object> request = subscribeAndEnd(call.apply(topic), cluster);
            cluster.advance(ofMillis(200));
            System.gc();

            assertThat(request.get()).isNull();
        }
    }

    private static WeakReference<Object> subscribeAndEnd(Publisher<?> call, SimulatedCluster cluster) {
        List<Object> request = new ArrayList<>();
        Disposable subscription = Flux.from(call).subscribe(request::add);
        cluster.advance(ofSeconds(2));
        subscription.dispose();
        return new WeakReference<>(request);
    }
}
