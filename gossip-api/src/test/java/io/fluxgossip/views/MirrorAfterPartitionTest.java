package io.fluxgossip.views;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.testing.SimulatedCluster;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;

/** A mirror corrects what a second one has written on the other side of a partition. */
class MirrorAfterPartitionTest {

    private static final TopicSpec<String, String> COPY = TopicSpec.of("copy", Codec.utf8(), Codec.utf8());

    @AutoClose
    private final SimulatedCluster cluster = SimulatedCluster.of(2, 1);

    private final List<Topic<String, String>> copies = cluster.topics(COPY);

    private Disposable mirror(int node, Map<String, String> rows) {
        return copies.get(node)
                .mirrorMaps(Flux.just(rows).concatWith(Flux.never()))
                .subscribe(null, closed -> {});
    }

    @ParameterizedTest
    @ValueSource(ints = {5, 120})
    void rowsAndDeletesOfTheOtherSideAreCorrected(int secondsUntilHealed) {
        Map<String, String> rows = Map.of("changed", "1", "deleted", "1");
        mirror(0, rows);
        cluster.advance(ofSeconds(10));
        cluster.partition("n2");
        cluster.advance(ofSeconds(30));
        Disposable second = mirror(1, Map.of("changed", "2", "added", "2"));
        cluster.advance(ofSeconds(secondsUntilHealed));
        second.dispose();

        cluster.heal();
        cluster.advance(ofSeconds(30));

        assertThat(copies).allSatisfy(copy -> assertThat(copy.snapshot()).isEqualTo(rows));
    }

    @Test
    void writeThatIsDatedJustAfterTheResetIsCorrected() {
        cluster.advance(ofSeconds(10));
        cluster.setClock("n2", ofMillis(800));
        cluster.latency(ofMillis(50));
        copies.get(1).put("row", "late").subscribe();

        mirror(0, Map.of("row", "1"));
        cluster.advance(ofSeconds(5));

        assertThat(copies.get(1).get("row")).isEqualTo("1");
    }
}
