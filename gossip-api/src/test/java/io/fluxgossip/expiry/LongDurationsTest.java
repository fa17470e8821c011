package io.fluxgossip.expiry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxgossip.Ack;
import io.fluxgossip.Codec;
import io.fluxgossip.Held;
import io.fluxgossip.NodeSpec;
import io.fluxgossip.Put;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.model.Detection;
import io.fluxgossip.model.Dissemination;
import io.fluxgossip.model.Fsync;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.Topology;
import io.fluxgossip.model.internal.Durations;
import io.fluxgossip.storm.SampleSize;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that {@code ChronoUnit.FOREVER} is either treated as the longest supported duration or refused with a message.
 */
@Tag("virtual-time")
class LongDurationsTest {

    private static final Duration FOREVER = ChronoUnit.FOREVER.getDuration();
    private static final TopicSpec<String, String> SPEC = TopicSpec.of("t", Codec.utf8(), Codec.utf8());

    @Test
    void topicSettingsAcceptForever() {
        assertThat(Fsync.every(FOREVER).interval()).isEqualTo(Durations.LONGEST);
        assertThat(SPEC.tombstoneTtl(FOREVER).toString()).contains(Durations.LONGEST.toString());
        assertThat(TopicSpec.counter("c", Codec.utf8()).expiring(FOREVER)).isNotNull();
        assertThat(Dissemination.rumor(3, FOREVER, Dissemination.Stop.never())).isNotNull();
        assertThat(new Dissemination.Tree(Topology.full(), FOREVER).graftAfter())
                .isEqualTo(Durations.LONGEST);
    }

    @Test
    void modeIntervalsRefuseForever() {
        assertThatThrownBy(() -> Mode.async(FOREVER))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("at most 1 day");
        assertThatThrownBy(() -> Mode.sync(FOREVER)).isInstanceOf(IllegalArgumentException.class);
    }

    static List<UnaryOperator<NodeSpec>> settings() {
        return List.of(
                spec -> spec.joinWithin(FOREVER),
                spec -> spec.joinUnansweredWithin(FOREVER),
                spec -> spec.maxClockAhead(FOREVER),
                spec -> spec.detection(Detection.probing().withForgetAfter(FOREVER)));
    }

    @ParameterizedTest
    @MethodSource("settings")
    @Tag("long")
    void nodeWithSettingOfForeverReplicates(UnaryOperator<NodeSpec> setting) {
        try (SimulatedCluster cluster = SimulatedCluster.of(2, 1, setting)) {
            List<Topic<String, String>> topics = cluster.topics(SPEC);
            topics.get(0).put("k", "v", Put.expiring(FOREVER)).subscribe();
            cluster.advance(Duration.ofHours(SampleSize.of(3, 24)));
            assertThat(topics.get(1).get("k")).isEqualTo("v");
        }
    }

    @Test
    void callsAcceptForeverAsTimeout() {
        try (SimulatedCluster cluster = SimulatedCluster.of(2, 1)) {
            Topic<String, String> topic = cluster.topics(SPEC).get(0);
            AtomicReference<Held> held = new AtomicReference<>();
            topic.put("k", "v")
                    .flatMap(version -> topic.whenHeldBy(version, Ack.all(), FOREVER))
                    .subscribe(held::set);
            AtomicReference<Throwable> failure = new AtomicReference<>();
            cluster.advance(Duration.ofSeconds(5));
            cluster.node("n1").leave(FOREVER).subscribe(null, failure::set);
            cluster.advance(Duration.ofSeconds(20));
            assertThat(held.get()).extracting(Held::by).isEqualTo(Set.of("n1", "n2"));
            assertThat(failure.get()).isNull();
            assertThat(cluster.node("n1").isDisposed()).isTrue();
        }
    }
}
