package io.fluxgossip.cluster;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Agreement;
import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.TestSeeds;
import io.fluxgossip.model.Mode;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.storm.SampleSize;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the holders of a topic keep exchanging digests while there are no writes. */
@Tag("virtual-time")
class IdleClusterTest {

    private static final TopicSpec<String, String> SPEC = TopicSpec.of("t", Codec.utf8(), Codec.utf8());
    private static final TopicSpec<String, String> OTHER = TopicSpec.of("other", Codec.utf8(), Codec.utf8());

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("long")
    void aLostPushIsRepairedAmongThreeOfTwelveNodes(boolean writerCrashes) {
        for (long seed : TestSeeds.from(0, 20)) {
            try (SimulatedCluster cluster = SimulatedCluster.of(12, seed)) {
                for (GossipNode node : cluster.nodes()) {
                    node.topic(List.of("n2", "n5", "n8").contains(node.id().name()) ? SPEC : OTHER)
                            .put("k", "old")
                            .block();
                }
                cluster.advance(ofMinutes(1));
                cluster.partition("n8");
                cluster.node("n2").topic(SPEC).put("k", "new").block();
                cluster.advance(ofMillis(100));
                if (writerCrashes) {
                    cluster.crash("n2");
                } else {
                    cluster.loss(1).heal();
                    cluster.advance(ofMillis(1_400));
                }
                cluster.loss(0).heal();
                cluster.advance(ofSeconds(30));
                assertThat(cluster.node("n8").topic(SPEC).get("k"))
                        .as("seed %d", seed)
                        .isEqualTo("new");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 300})
    void peerThatLacksTopicsCostsNoMoreMessagesThanOneThatHasThem(int topicCount) {
        assertThat(idleMessages(topicCount, 1)).isLessThan(idleMessages(topicCount, topicCount) * 102 / 100);
    }

    private static long idleMessages(int topicCount, int openOnLast) {
        try (SimulatedCluster cluster = SimulatedCluster.of(3, 1)) {
            for (GossipNode node : cluster.nodes()) {
                IntStream.range(0, node.id().name().equals("n3") ? openOnLast : topicCount)
                        .forEach(i -> node.topic(numbered(i)).put("k", "v").block());
            }
            cluster.advance(ofMinutes(2));
            long before = messagesOf(cluster);
            cluster.advance(ofMinutes(SampleSize.of(2, 5)));
            return messagesOf(cluster) - before;
        }
    }

    private static TopicSpec<String, String> numbered(int number) {
        return TopicSpec.of("t" + number, Codec.utf8(), Codec.utf8()).mode(Mode.async(ofSeconds(1)));
    }

    private static long messagesOf(SimulatedCluster cluster) {
        return cluster.nodes().stream()
                .mapToLong(node -> cluster.counts(node.id().name()).messages())
                .sum();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void topicThatAPeerOpensLaterIsComparedAgain(boolean isCutOffMeanwhile) {
        try (SimulatedCluster cluster = SimulatedCluster.of(2, 1)) {
            cluster.topics(numbered(0)).get(0).put("k", "v").block();
            cluster.topics(numbered(1)).get(0).put("k", "v").block();
            Topic<String, String> early = cluster.node("n1").topic(numbered(2));
            cluster.advance(ofMinutes(1));
            if (isCutOffMeanwhile) {
                cluster.cutSilently("n2", "n1");
            }
            Topic<String, String> late = cluster.node("n2").topic(numbered(2));
            cluster.advance(ofSeconds(3));
            cluster.heal();
            cluster.advance(ofMinutes(1));

            early.put("a", "v").then(late.put("b", "v")).block();
            cluster.advance(ofSeconds(5));

            assertThat(List.of(early, late))
                    .allSatisfy(topic -> assertThat(topic.snapshot()).containsOnlyKeys("a", "b"));
        }
    }

    @Test
    void subscriberOfAgreementMakesIdleExchangesNameOnlyItsTopic() {
        try (SimulatedCluster members = SimulatedCluster.of(5, 1)) {
            List<Topic<String, String>> topics = IntStream.range(0, 50)
                    .mapToObj(number -> members.topics(TopicSpec.of("t" + number, Codec.utf8(), Codec.utf8()))
                            .get(0))
                    .toList();
            topics.forEach(topic -> topic.put("k", "v").subscribe());
            List<Agreement> agreements = new ArrayList<>();
            topics.get(7).agreement().subscribe(agreements::add);
            members.advance(Duration.ofMinutes(1));
            Set<String> named = new TreeSet<>();
            members.hooks().onMessage((from, to, message) -> {
                if (message instanceof Message.Exchange exchange) {
                    exchange.requests().forEach(request -> named.add(request.topic()));
                }
            });

            members.advance(Duration.ofMinutes(1));

            assertThat(named).containsExactly("t7");
            assertThat(agreements).last().matches(Agreement::isComplete);
        }
    }
}
