package io.fluxgossip.views;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofMillis;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.View;
import io.fluxgossip.fixtures.ChildJvm;
import io.fluxgossip.model.WriteRefusedException;
import io.fluxgossip.testing.SimulatedCluster;
import java.io.IOException;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;

/** Fills a topic with default limits in a small heap, beside each kind of view that needs no decoded rows. */
@Tag("long")
class ViewOfAFullTopicTest {

    private record Line(String article, String size, Long cents) {}

    private record Order(String customer, int number, List<Line> lines) {}

    private static final Comparator<Map.Entry<String, Order>> NEWEST_FIRST =
            Map.Entry.comparingByValue(Comparator.comparingInt(Order::number).reversed());

    private static final List<Function<View<String, Order>, Flux<?>>> KINDS = List.of(
            view -> view.diffs(ZERO),
            view -> view.filter((_, order) -> order.number % 10 > 0).states(),
            view -> view.mapValues((_, order) -> order.number).states(),
            view -> view.countBy((_, order) -> order.customer).states(),
            view -> view.groupBy((_, order) -> order.customer).states(),
            view -> view.indexBy((_, order) -> order.customer).get("c1").diffs(ZERO),
            view -> view.aggregate(
                            (_, order) -> order.customer,
                            0L,
                            (sum, order) -> sum + order.number,
                            (sum, order) -> sum - order.number)
                    .states(),
            view -> view.overlay(view.filter((_, order) -> order.number % 2 == 0))
                    .states(),
            view -> view.join(view, (_, _) -> "o0", (order, _) -> order.number).states(),
            view -> view.top(10, NEWEST_FIRST),
            view -> view.topBy((_, order) -> order.customer, 3, NEWEST_FIRST).states());

    @ParameterizedTest
    @ValueSource(strings = {"-XX:+UseG1GC", "-XX:+UseZGC"})
    void topicRefusesAWriteBeforeTheHeapIsExhausted(String collector) throws IOException, InterruptedException {
        Process child = ChildJvm.of(
                        ViewOfAFullTopicTest.class, List.of("-Xmx128m", collector, "-XX:+ExitOnOutOfMemoryError"))
                .redirectErrorStream(true)
                .start();
        try {
            List<String> lines = child.inputReader().lines().toList();

            assertThat(child.waitFor(1, TimeUnit.MINUTES)).isTrue();
            assertThat(lines)
                    .filteredOn(line -> line.startsWith("refused by MAX_BYTES"))
                    .as("%s", lines)
                    .hasSameSizeAs(KINDS);
        } finally {
            child.destroyForcibly();
        }
    }

    /** Decoded, the orders would take more than the whole heap. */
    public static void main(String... args) {
        List<Line> lines = Collections.nCopies(64, new Line("tea", "M", 250L));
        for (Function<View<String, Order>, Flux<?>> kind : KINDS) {
            try (SimulatedCluster cluster = SimulatedCluster.of(1, 1)) {
                Topic<String, Order> orders =
                        cluster.node("n1").topic(TopicSpec.of("orders", Codec.utf8(), Codec.json(Order.class)));
                kind.apply(orders.view())
                        .subscribe(null, failure -> Runtime.getRuntime().halt(1));
                for (int number = 0; ; number++) {
                    orders.put("o" + number, new Order("c" + number % 100, number, lines))
                            .block();
                    cluster.advance(ofMillis(number % 20 == 0 ? 1 : 0));
                }
            } catch (WriteRefusedException refused) {
                System.out.println("refused by " + refused.limit());
            }
        }
    }
}
