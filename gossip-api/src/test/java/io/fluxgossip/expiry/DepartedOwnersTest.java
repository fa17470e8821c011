package io.fluxgossip.expiry;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.Put;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.node.topic.LocalTopic;
import io.fluxgossip.testing.SimulatedCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The values of an owner that has left or failed take no room from other values, and return with a failed owner. */
class DepartedOwnersTest {

    private static final TopicSpec<String, String> SPEC = TopicSpec.of("presence", Codec.utf8(), Codec.utf8());
    private static final String VALUE = "v".repeat(1_000);

    @AutoClose
    private final SimulatedCluster cluster = SimulatedCluster.of(3, 1, node -> node.heapBudget(3_000_000));

    static Stream<TopicSpec<String, String>> topicsWithRoomForAbout2000() {
        return Stream.of(
                SPEC.maxKeys(2_000),
                SPEC.maxBytes(2_050_000),
                SPEC,
                SPEC.maxKeys(2_000).tombstoneTtl(ofSeconds(5)));
    }

    private void connect(Topic<String, String> topic, String prefix, int count) {
        IntStream.range(0, count)
                .forEach(i -> topic.put(prefix + i, VALUE, Put.owned()).block());
        cluster.advance(ofSeconds(5));
    }

    private static long bytesOf(Topic<?, ?> topic) {
        return ((LocalTopic<?, ?>) topic).replica().bytes();
    }

    @Test
    void valuesOfAnOwnerThatHasLeftAreFreedAndNotSentToNewNodes() {
        List<Topic<String, String>> topics = cluster.topics(SPEC);
        connect(topics.get(0), "a", 1_500);

        cluster.node("n1").leave().subscribe();
        cluster.advance(ofSeconds(5));
        Topic<String, String> joiner = cluster.restart("n1").topic(SPEC);
        cluster.runUntilConverged();

        assertThat(List.of(topics.get(1), joiner))
                .allSatisfy(topic -> assertThat(bytesOf(topic)).isLessThan(1_500 * 10));
    }

    @ParameterizedTest
    @MethodSource("topicsWithRoomForAbout2000")
    @Tag("slow")
    void valuesOfAFailedOwnerGiveWayAndReturnWithIt(TopicSpec<String, String> spec) {
        List<Topic<String, String>> topics = cluster.topics(spec);
        connect(topics.get(0), "a", 1_500);
        cluster.partition("n1");
        cluster.advance(ofMinutes(1));

        connect(topics.get(1), "b", 1_800);
        assertThat(topics.get(2).size()).isEqualTo(1_800);
        IntStream.range(0, 1_800).forEach(i -> topics.get(1).remove("b" + i).block());
        cluster.advance(ofMinutes(1));
        cluster.crash("n3");
        Topic<String, String> joiner = cluster.restart("n3").topic(spec);
        cluster.partition("n1");
        cluster.advance(ofMinutes(1));
        cluster.heal();
        cluster.advance(ofMinutes(2));

        assertThat(List.of(topics.get(0), topics.get(1), joiner))
                .allSatisfy(topic -> assertThat(topic.size()).isEqualTo(1_500));
    }

    @Test
    void droppedValuesReturnAsSoonAsThereIsRoomForThem() {
        List<Topic<String, String>> topics = cluster.topics(SPEC.maxKeys(100).partial());
        connect(topics.get(0), "a", 50);
        cluster.partition("n1");
        cluster.advance(ofMinutes(1));
        connect(topics.get(1), "b", 100);
        cluster.heal();
        cluster.advance(ofMinutes(5));
        assertThat(topics).allSatisfy(topic -> assertThat(topic.size()).isEqualTo(100));

        IntStream.range(0, 60).forEach(i -> topics.get(1).remove("b" + i).block());
        cluster.advance(ofMinutes(2));

        assertThat(topics).allSatisfy(topic -> assertThat(topic.size()).isEqualTo(90));
    }

    @Test
    void valuesOfAFailedOwnerLeaveTheHeapToOtherTopics() {
        List<Topic<String, String>> topics = cluster.topics(SPEC);
        connect(topics.get(0), "a", 2_000);
        cluster.crash("n1");
        cluster.advance(ofMinutes(1));

        Topic<String, String> other = cluster.node("n2").topic(TopicSpec.of("other", Codec.utf8(), Codec.utf8()));
        for (int i = 0; i < 20; i++) {
            connect(other, i + "/", 100);
        }

        assertThat(other.size()).isEqualTo(2_000);
    }

    @Test
    void valuesAreHiddenAtTheMomentAtWhichTheirOwnerFails() {
        List<Topic<String, String>> topics = cluster.topics(SPEC);
        connect(topics.get(0), "a", 10);
        List<Integer> sizesAtFailure = new ArrayList<>();
        cluster.node("n2")
                .members()
                .filter(event -> !event.member().isPresent())
                .subscribe(change -> sizesAtFailure.add(topics.get(1).size()));

        cluster.crash("n1");
        cluster.advance(ofMinutes(1));

        assertThat(sizesAtFailure).containsExactly(0);
    }
}
