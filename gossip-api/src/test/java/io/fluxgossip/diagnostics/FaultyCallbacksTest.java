package io.fluxgossip.diagnostics;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Seeds;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.CodecException;
import io.fluxgossip.model.Dissemination;
import io.fluxgossip.model.Rights;
import io.fluxgossip.model.Topology;
import io.fluxgossip.testing.SimulatedCluster;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import reactor.core.publisher.Flux;

/** A callback of the application that throws or returns null harms nothing else, and the error names it. */
class FaultyCallbacksTest {

    private static final TopicSpec<String, String> SPEC = TopicSpec.of("t", Codec.utf8(), Codec.utf8());

    @SuppressWarnings("NullAway") // the faults under test
    static Stream<Arguments> faultyTopologies() {
        Topology failsToSayWhetherItConnects = new Topology() {
            @Override
            public List<String> neighbours(String self, List<String> peers) {
                return peers;
            }

            @Override
            public boolean connectsAll() {
                throw new IllegalStateException("unknown");
            }
        };
        return Stream.<Topology>of(
                        (self, peers) -> null,
                        (self, peers) -> self.equals("n3") ? null : peers,
                        (self, peers) -> Collections.singletonList(null),
                        (self, peers) -> {
                            throw new NoClassDefFoundError("Zones");
                        },
                        failsToSayWhetherItConnects)
                .flatMap(topology -> Stream.of(Dissemination.flood(topology), Dissemination.tree(topology)))
                .map(Arguments::of);
    }

    @ParameterizedTest
    @MethodSource("faultyTopologies")
    void pushesReachAllPeersIfTheTopologyFails(Dissemination dissemination) {
        try (SimulatedCluster cluster = SimulatedCluster.of(3, 1)) {
            List<Topic<String, String>> topics = cluster.topics(SPEC.dissemination(dissemination));
            cluster.advance(ofSeconds(2));

            topics.forEach(topic -> topic.put("k" + topics.indexOf(topic), "v").block(ofSeconds(10)));
            cluster.advance(ofMillis(20));

            assertThat(topics).allMatch(topic -> topic.size() == 3);
        }
    }

    @Test
    @SuppressWarnings("NullAway") // the fault under test
    void rightsThatReturnNullGrantNothing() {
        Rights forgetful = (node, topic) -> node.equals("n2") && topic.equals("t") ? null : Rights.Access.WRITE;
        try (SimulatedCluster cluster = SimulatedCluster.of(3, 1, node -> node.rights(forgetful))) {
            List<Topic<String, String>> topics = cluster.topics(SPEC);

            topics.get(0).put("k", "v").block(ofSeconds(10));
            cluster.advance(ofSeconds(10));

            assertThat(topics).map(Topic::size).containsExactly(1, 0, 1);
        }
    }

    @Test
    @SuppressWarnings("NullAway") // the fault under test
    void valueThatIsEncodedAsNullDeletesNothing() {
        Codec<String> forgetful = new Codec<>() {
            @Override
            public Bytes encode(String value) {
                return value.isEmpty() ? null : Bytes.utf8(value);
            }

            @Override
            public String decode(Bytes bytes) {
                return bytes.toUtf8();
            }
        };
        try (SimulatedCluster cluster = SimulatedCluster.of(1, 1)) {
            Topic<String, String> topic = cluster.node("n1").topic(TopicSpec.of("t", Codec.utf8(), forgetful));
            topic.put("k", "v").block(ofSeconds(10));

            assertThatThrownBy(() -> topic.put("k", "").block(ofSeconds(10)))
                    .isInstanceOf(CodecException.class)
                    .hasRootCauseMessage("the codec returned null");
            assertThat(topic.get("k")).isEqualTo("v");
        }
    }

    @Test
    @SuppressWarnings("NullAway") // the fault under test
    void listOfSeedsWithNullIsAReasonOfHealth() {
        Seeds faulty = () -> Flux.just(Collections.singletonList(null));
        try (SimulatedCluster cluster = SimulatedCluster.of(1, 1)) {
            GossipNode node = cluster.add("n2", spec -> spec.seeds(faulty));
            cluster.advance(ofSeconds(1));

            assertThat(node.currentHealth().reasons()).anyMatch(reason -> reason.contains("the seeds have failed"));
        }
    }
}
