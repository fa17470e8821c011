package io.fluxgossip.rsocket.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Change;
import io.fluxgossip.Codec;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;

/** Runs the example of docs/reference/streams.md. {@link DocsTest} checks that the page shows this code. */
class StreamsPageTest {

    private static final Duration SECOND = Duration.ofSeconds(1);

    @Test
    void oneTopicFeedsAnother() {
        try (SimulatedCluster cluster = SimulatedCluster.of(2, 1)) {
            List<Topic<String, String>> sources = cluster.topics(TopicSpec.of("flags", Codec.utf8(), Codec.utf8()));
            List<Topic<String, String>> copies = cluster.topics(TopicSpec.of("archive", Codec.utf8(), Codec.utf8()));
            Topic<String, String> flags = sources.get(0);
            Topic<String, String> archive = copies.get(0);

            // docs begin
            Flux<Map.Entry<String, String>> puts = flags.changes().handle((change, sink) -> {
                if (change instanceof Change.Put<String, String> put) {
                    sink.next(Map.entry(put.key(), put.value()));
                }
            });
            archive.putAll(puts).subscribe();
            // docs end
            sources.get(1).put("search", "on").block(SECOND);
            cluster.advance(SECOND);

            assertThat(copies.get(1).snapshot()).isEqualTo(Map.of("search", "on"));
        }
    }
}
