package io.fluxgossip.rsocket;

import static java.time.Duration.ofHours;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.Await;
import io.fluxgossip.fixtures.LogLines;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.Rights;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;

/** A cluster on real sockets that is too large for direct pushes, and in which most members may only read. */
@Tag("long")
class ReadersTest {

    /** No regular exchange repairs a missing push within the time limit. */
    private static final TopicSpec<String, String> FLAGS =
            TopicSpec.of("flags", Codec.utf8(), Codec.utf8()).mode(Mode.sync().repairEvery(ofHours(1)));

    @Test
    void twoWritersReach38ReadersWithoutARefusal() {
        try (LogLines log = new LogLines();
                Cluster cluster = new Cluster()) {
            Rights rule = Rights.readOnly(name -> name.startsWith("reader"));
            List<GossipNode> nodes = IntStream.range(0, 40)
                    .mapToObj(number ->
                            cluster.start((number < 2 ? "writer" : "reader") + number, node -> node.rights(rule)))
                    .toList();
            Await.until(
                    "all have met",
                    () -> nodes.stream().allMatch(node -> node.currentMembers().size() == 39));
            List<Topic<String, String>> copies =
                    nodes.stream().map(node -> node.topic(FLAGS)).toList();
            Flux.fromIterable(copies).flatMap(Topic::ready).blockLast(Cluster.LIMIT);

            for (int number = 0; number < 50; number++) {
                String key = "k" + number;
                copies.get(number % 2).put(key, "on").block(Cluster.LIMIT);
                Await.until("all have " + key, () -> copies.stream().allMatch(copy -> copy.containsKey(key)));
            }

            assertThat(log.count("may not")).isZero();
        }
    }
}
