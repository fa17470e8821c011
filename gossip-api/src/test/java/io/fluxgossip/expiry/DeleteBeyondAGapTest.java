package io.fluxgossip.expiry;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofNanos;
import static java.time.Duration.ofSeconds;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.Internals;
import io.fluxgossip.model.Version;
import io.fluxgossip.testing.MemoryStorage;
import io.fluxgossip.testing.SimulatedCluster;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A value that arrived after a lost push stays deleted, and the lost one is not taken for deleted. */
class DeleteBeyondAGapTest {

    private static final TopicSpec<String, String> FLAGS =
            TopicSpec.of("flags", Codec.utf8(), Codec.utf8()).durable().tombstoneTtl(ofMinutes(2));

    @ParameterizedTest
    @CsvSource({
        // has an earlier value, has a later value, replacements of all members, restarts, values of other writers
        "true, false, 1, false, 0",
        "false, false, 0, false, 0",
        "false, false, 0, true, 0",
        "false, false, 2, false, 0",
        "true, true, 2, true, 0",
        "true, true, 2, false, 300"
    })
    void writerThatReturnsBringsBackOnlyWhatWasNotDeleted(
            boolean hasEarlier, boolean hasLater, int replacements, boolean restarts, int otherValues) {
        MemoryStorage disks = new MemoryStorage(1);
        try (SimulatedCluster cluster = SimulatedCluster.of(3, 1, node -> node.storage(disks))) {
            Topic<String, String> writer = cluster.topics(FLAGS).getFirst();
            Topic<String, String> member = cluster.node("n2").topic(FLAGS);
            for (int number = 0; number < otherValues; number++) {
                member.put("other " + number, "x".repeat(1_000)).subscribe();
            }
            if (hasEarlier) {
                cluster.await(writer.put("earlier", "on"));
            }
            cluster.advance(ofSeconds(5));
            cluster.loss(1);
            writer.put("lost", "on").subscribe();
            cluster.advance(ofMillis(50));
            cluster.loss(0);
            writer.put("deleted", "on").subscribe();
            if (hasLater) {
                writer.put("later", "on").subscribe();
            }
            for (int step = 0; step < 10_000 && !member.containsKey(hasLater ? "later" : "deleted"); step++) {
                cluster.advance(ofNanos(100_000));
            }
            cluster.cutSilently(List.of("n1"), List.of("n2", "n3"));
            cluster.advance(ofSeconds(2));
            cluster.crash("n1");
            cluster.heal();
            cluster.advance(ofSeconds(30));
            Version deleted = requireNonNull(member.entry("deleted")).version();
            assertThat(Internals.replicaOf(member).watermark(deleted.origin())).isLessThan(deleted.timestamp());

            cluster.await(member.remove("deleted"));
            cluster.advance(ofMinutes(4));
            List<String> names = List.of("n2", "n3");
            for (int round = 0; round < replacements; round++) {
                for (String name : names) {
                    cluster.await(cluster.add(name + "+").topic(FLAGS).ready());
                    cluster.await(cluster.node(name).leave());
                }
                names = names.stream().map(name -> name + "+").toList();
            }
            if (restarts) {
                cluster.advance(ofSeconds(5));
                names.forEach(cluster::crash);
                names.forEach(name -> cluster.restart(name).topic(FLAGS));
            }
            cluster.restart("n1").topic(FLAGS);
            cluster.advance(ofMinutes(1));

            assertThat(cluster.topics(FLAGS)).hasSize(3).allSatisfy(copy -> {
                assertThat(copy.keys()).contains("lost").doesNotContain("deleted");
                assertThat(copy.containsKey("later")).isEqualTo(hasLater);
            });
        }
    }
}
