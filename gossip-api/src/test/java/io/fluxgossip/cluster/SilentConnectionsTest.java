package io.fluxgossip.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Ack;
import io.fluxgossip.Codec;
import io.fluxgossip.MemberEvent;
import io.fluxgossip.Put;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.storm.SampleSize;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A node replaces a connection that has gone silent, before it gives up the member. */
@Tag("virtual-time")
class SilentConnectionsTest {

    private static final TopicSpec<String, String> SPEC = TopicSpec.of("flags", Codec.utf8(), Codec.utf8());

    @ParameterizedTest
    @CsvSource({"2, 1, 3", "2, 1, 60", "5, 2, 3", "5, 1, 60", "40, 15, 70"})
    @Tag("long")
    void noMemberFailsWhenAFirewallForgetsItsConnections(int members, int behindFirewall, int ageSeconds) {
        try (SimulatedCluster cluster = SimulatedCluster.of(members, 1)) {
            List<Topic<String, String>> topics = cluster.topics(SPEC);
            List<MemberEvent> failures = new ArrayList<>();
            cluster.nodes()
                    .forEach(node ->
                            node.members().ofType(MemberEvent.Failed.class).subscribe(failures::add));
            cluster.advance(Duration.ofSeconds(ageSeconds));
            for (int inside = 1; inside <= behindFirewall; inside++) {
                for (int outside = behindFirewall + 1; outside <= members; outside++) {
                    cluster.hooks().dropConnections("n" + inside, "n" + outside);
                }
            }

            topics.get(0).put("first", "on").subscribe();
            cluster.advance(Duration.ofSeconds(10));
            assertThat(topics).allMatch(topic -> topic.containsKey("first"));

            cluster.advance(Duration.ofSeconds(50));
            topics.get(0).put("second", "on").subscribe();
            cluster.advance(Duration.ofMillis(100));
            assertThat(topics).allMatch(topic -> topic.containsKey("second"));
            assertThat(failures).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 6})
    @Tag("slow")
    void outageHealsWithinEightSecondsAlthoughTheOldConnectionsStaySilent(int members) {
        for (int seconds = 4; seconds < 80; seconds += SampleSize.of(7, 3)) {
            try (SimulatedCluster cluster = SimulatedCluster.of(members, seconds)) {
                List<Topic<String, String>> topics = cluster.topics(SPEC);
                cluster.advance(Duration.ofSeconds(15));
                List<String> names =
                        cluster.nodes().stream().map(node -> node.id().name()).toList();
                List<String> one = names.subList(0, members / 2);
                List<String> other = names.subList(members / 2, members);
                one.forEach(from -> other.forEach(to -> cluster.hooks().dropConnections(from, to)));
                cluster.cutSilently(one, other);
                cluster.advance(Duration.ofSeconds(seconds));
                topics.get(0).put("flag", "on").subscribe();

                cluster.heal();
                cluster.advance(Duration.ofSeconds(8));

                assertThat(topics).as("after an outage of %d s", seconds).allMatch(topic -> topic.containsKey("flag"));
            }
        }
    }

    @Test
    void connectionIsReplacedWhenOnlyARelayGetsAnAnswer() {
        try (SimulatedCluster cluster = SimulatedCluster.of(20, 1)) {
            Topic<String, String> topic = cluster.topics(SPEC).get(0);
            cluster.advance(Duration.ofSeconds(20));
            cluster.hooks().dropConnections("n1", "n2");
            Put confirmed = Put.heldBy(Ack.all(), Duration.ofSeconds(10));
            cluster.runUntil(topic.put("first", "on", confirmed).toFuture()::isDone);
            cluster.advance(Duration.ofMillis(50));

            assertThat(cluster.runUntil(topic.put("second", "on", confirmed).toFuture()::isDone))
                    .isLessThan(Duration.ofMillis(100));
        }
    }
}
