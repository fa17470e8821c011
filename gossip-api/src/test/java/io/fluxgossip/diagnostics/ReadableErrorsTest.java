package io.fluxgossip.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.model.CodecException;
import io.fluxgossip.model.WriteRefusedException;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import tools.jackson.databind.json.JsonMapper;

/** Checks that error messages and health reasons name what has to be fixed. */
class ReadableErrorsTest {

    private static final TopicSpec<String, String> SPEC = TopicSpec.of("t", Codec.utf8(), Codec.utf8());

    /** A value. */
    record Flag(boolean on) {}

    private static TopicSpec<String, Flag> flags() {
        return TopicSpec.of(
                "flags", Codec.utf8(), Codec.json(JsonMapper.builder().build(), Flag.class));
    }

    @Test
    void errorForSpecsWithDifferentMappersNamesTheMapper() {
        try (SimulatedCluster cluster = SimulatedCluster.of(1, 1)) {
            GossipNode node = cluster.node("n1");
            node.topic(flags());
            assertThatThrownBy(() -> node.topic(flags()))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("the codec of the values, or its mapper");
        }
    }

    private static Throwable failureOfImport(TopicSpec<String, String> spec, String bad) {
        try (SimulatedCluster cluster = SimulatedCluster.of(1, 1)) {
            Topic<String, String> topic = cluster.node("n1").topic(spec);
            AtomicReference<Throwable> failure = new AtomicReference<>();
            topic.putAll(Flux.range(0, 1_000).map(i -> Map.entry("article-" + i, i == 500 ? bad : "x")))
                    .subscribe(null, failure::set);
            cluster.advance(Duration.ofSeconds(1));
            assertThat(topic.containsKey("article-499")).isTrue();
            return Objects.requireNonNull(failure.get(), "the import fails");
        }
    }

    @Test
    void anImportNamesTheEntryThatWasRefused() {
        assertThat(failureOfImport(SPEC.maxEntryBytes(100), "x".repeat(200)))
                .isInstanceOf(WriteRefusedException.class)
                .hasMessageContainingAll("article-500", "maxEntryBytes")
                .hasMessageNotContaining("nothing was written");
    }

    @Test
    void anImportNamesTheCauseButNotTheEntryThatCannotBeEncoded() {
        assertThat(failureOfImport(SPEC, "half a pair: \uD800"))
                .isInstanceOf(CodecException.class)
                .hasMessageContaining("surrogate pair")
                .hasMessageNotContaining("article-500");
    }
}
