package io.fluxgossip.rsocket.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Ack;
import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.rsocket.Cluster;
import io.fluxgossip.testing.MemoryStorage;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Checks that the Grafana dashboard and the alerts query only meters that a node exports. */
class DashboardTest {

    private static Set<String> names(String text) {
        return Pattern.compile("flux_gossip_[a-z_]+")
                .matcher(text)
                .results()
                .map(MatchResult::group)
                .collect(Collectors.toSet());
    }

    @Test
    void dashboardAndAlertsQueryOnlyExistingMeters() throws IOException {
        PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        try (Cluster cluster = new Cluster()) {
            GossipNode node =
                    cluster.start("a", spec -> spec.meters(registry).node(with -> with.storage(new MemoryStorage(1))));
            Topic<String, String> topic =
                    node.topic(TopicSpec.of("t", Codec.utf8(), Codec.utf8()).durable());
            topic.put("k", "v").block(Cluster.LIMIT);
            topic.staleAfter(Cluster.LIMIT, Ack.holders()).blockFirst(Cluster.LIMIT);
            String dashboard = Files.readString(Path.of("../gossip-examples/monitoring/grafana.json"));
            assertThat(names(registry.scrape())).containsAll(names(dashboard));
            assertThat(names(dashboard)).hasSizeGreaterThan(12).containsAll(names(Files.readString(AlertsTest.RULES)));
            assertThat(registry.scrape()).contains("state=\"UP\"} 1.0", "scope=\"heap\"", "scope=\"topic\"");
            assertThat(dashboard.lines().filter(line -> line.contains("\"expr\"")))
                    .allMatch(line -> line.contains("$job"));
        }
    }
}
