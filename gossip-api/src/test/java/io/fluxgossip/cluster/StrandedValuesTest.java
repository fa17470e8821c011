package io.fluxgossip.cluster;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Seeds;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.LogLines;
import io.fluxgossip.fixtures.TestSeeds;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.Rights;
import io.fluxgossip.protocol.message.DigestRequest;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.testing.SimulatedCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Readers report the values that the writers have lost, and no others. */
class StrandedValuesTest {

    private static final TopicSpec<String, String> FLAGS = TopicSpec.of("flags", Codec.utf8(), Codec.utf8());
    private static final String REASON = "values of topic 'flags' that the writers lack";

    @AutoClose
    private final LogLines log = new LogLines();

    @AutoClose
    private final SimulatedCluster cluster = SimulatedCluster.of(
            1, TestSeeds.one(), node -> node.rights(Rights.readOnly(name -> name.startsWith("reader"))));

    private void start(TopicSpec<String, String> spec, int readers) {
        cluster.node("n1").topic(spec).put("sale", "on").block();
        IntStream.range(0, readers)
                .forEach(number ->
                        cluster.add("reader" + number).topic(spec).ready().subscribe());
        cluster.advance(ofSeconds(30));
    }

    private long reportingNodes() {
        return cluster.nodes().stream()
                .filter(node -> node.currentHealth().reasons().toString().contains(REASON))
                .count();
    }

    @ParameterizedTest
    @CsvSource({"1, false, 10", "1, true, 10", "5, false, 1", "20, true, 1"})
    void readersReportWhatTheOnlyWriterHasLostUntilItIsWrittenAgain(int readers, boolean isSlow, int minutes) {
        TopicSpec<String, String> spec = isSlow ? FLAGS.mode(Mode.async(ofMinutes(1))) : FLAGS;
        start(spec, readers);

        cluster.crash("n1");
        Topic<String, String> empty = cluster.restart("n1").topic(spec);
        cluster.advance(ofMinutes(2));
        assertThat(reportingNodes()).isEqualTo(readers);
        cluster.advance(ofMinutes(minutes));
        assertThat(reportingNodes()).isEqualTo(readers);
        assertThat(log.count(REASON)).isEqualTo(readers);

        empty.put("sale", "off").block();
        cluster.advance(ofSeconds(35));
        assertThat(reportingNodes()).isZero();
    }

    @Test
    void readersReportTheLossWhileTheWriterKeepsRestarting() {
        start(FLAGS, 2);

        for (int restart = 0; restart < 4; restart++) {
            cluster.crash("n1");
            cluster.restart("n1").topic(FLAGS);
            cluster.advance(ofSeconds(30));
        }

        assertThat(reportingNodes()).isEqualTo(2);
        assertThat(log.count(REASON)).isEqualTo(2);
    }

    @Test
    void writerRequestsNoValueThatAReaderOffers() {
        start(FLAGS, 1);
        cluster.crash("n1");
        cluster.restart("n1").topic(FLAGS).put("other", "on").block();
        List<DigestRequest.Writes> requests = new ArrayList<>();
        cluster.hooks().onMessage((from, to, message) -> {
            if (message instanceof Message.Exchange exchange) {
                exchange.requests().stream()
                        .filter(DigestRequest.Writes.class::isInstance)
                        .forEach(request -> requests.add((DigestRequest.Writes) request));
            }
        });

        cluster.advance(ofMinutes(2));

        assertThat(requests).isNotEmpty().allMatch(request -> request.wanted().isEmpty());
    }

    @Test
    @Tag("slow")
    void rollingUpdateWithASlowFetchIsNotReported() {
        start(FLAGS, 2);
        Topic<String, String> second = cluster.add("a").topic(FLAGS);
        cluster.runUntil(second.ready().then(cluster.node("n1").leave()).toFuture()::isDone);
        IntStream.range(0, 3_000)
                .forEach(number -> second.put("k" + number, "x".repeat(1_000)).block());
        Seeds seeds = Seeds.fixed(cluster.node("a").address());

        GossipNode slow = cluster.add("b", node -> node.seeds(seeds));
        cluster.bandwidth("b", 20_000);
        assertThat(cluster.runUntil(slow.topic(FLAGS).ready().toFuture()::isDone))
                .isGreaterThan(ofMinutes(2));
        cluster.node("a").leave().subscribe();
        cluster.advance(ofMinutes(3));

        assertThat(log.count(REASON)).isZero();
    }
}
