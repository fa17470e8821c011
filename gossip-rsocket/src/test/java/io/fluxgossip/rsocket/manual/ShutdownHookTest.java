package io.fluxgossip.rsocket.manual;

import static java.time.Duration.ofMinutes;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Health;
import io.fluxgossip.Seeds;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.Await;
import io.fluxgossip.fixtures.ChildJvm;
import io.fluxgossip.model.Mode;
import io.fluxgossip.rsocket.Cluster;
import io.fluxgossip.rsocket.RSocketGossip;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Runs the shutdown hook of docs/production.md in another process. */
@Tag("slow")
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "has no SIGTERM")
class ShutdownHookTest {

    private static final TopicSpec<String, String> ARTICLES =
            TopicSpec.of("articles", Codec.utf8(), Codec.utf8()).mode(Mode.async(ofMinutes(10)));

    /** Joins the seed, writes, sets a tag, and waits for its end. */
    public static void main(String[] args) {
        GossipNode node =
                RSocketGossip.cluster("test").seeds(Seeds.fixed(args[0])).startNow(Cluster.LIMIT);
        // docs begin
        Runtime.getRuntime().addShutdownHook(new Thread(() -> node.leave().block()));
        // docs end
        node.topic(ARTICLES)
                .putIfAbsent("tea", "green")
                .then(node.tag(Map.of("written", "tea")))
                .block(Cluster.LIMIT);
        node.onDispose().block(Cluster.LIMIT);
    }

    @Test
    void survivorOfASigtermIsUpAndHasTheLastWrite() throws IOException {
        try (Cluster cluster = new Cluster()) {
            GossipNode survivor = cluster.start("survivor");
            Topic<String, String> articles = survivor.topic(ARTICLES);
            Process other = ChildJvm.of(
                            getClass(),
                            List.of("-XX:TieredStopAtLevel=1"),
                            survivor.address().toString())
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start();
            try {
                survivor.members()
                        .filter(event -> event.member().tags().containsKey("written"))
                        .blockFirst(Cluster.LIMIT);
                other.destroy();
                Await.until(
                        "the other node is gone",
                        () -> !other.isAlive() && survivor.currentMembers().isEmpty());

                assertThat(survivor.currentHealth().state()).isEqualTo(Health.State.UP);
                assertThat(articles.get("tea")).isEqualTo("green");
            } finally {
                other.destroyForcibly();
            }
        }
    }
}
