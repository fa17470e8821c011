package io.fluxgossip.spring.test;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.spring.Applications;
import io.fluxgossip.spring.manual.GuideExample;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.context.ApplicationContext;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.netty.http.client.HttpClient;

/** Tests {@link GossipTest}, which runs an application in a simulated cluster. */
@GossipTest(
        classes = {Applications.Everything.class, GuideExample.Topics.class, GuideExample.FlagsController.class},
        webEnvironment = WebEnvironment.RANDOM_PORT,
        properties = {"spring.application.name=shop", "fluxgossip.discovery=false"})
class GossipTestTest {

    @Autowired
    private SimulatedCluster cluster;

    @Autowired
    private Topic<String, String> flags;

    @Autowired
    private ApplicationContext context;

    /** The tests share the context, and with it the cluster. */
    @AutoClose("dispose")
    private final Disposable.Swap runningTime = Disposables.swap();

    @Test
    void remoteWriteArrivesAfterVirtualTimeAdvances() {
        GossipNode other = cluster.node("n2");
        other.topic(Applications.Flags.FLAGS).put("dark-mode", "on").block();
        assertThat(flags.get("dark-mode")).isNull();
        cluster.runUntilConverged();
        assertThat(flags.get("dark-mode")).isEqualTo("on");
    }

    @Test
    void otherNodesConfirmTheTopicsOfTheApplicationAlsoIfTheyAreAdded() {
        cluster.add("n4");
        cluster.advance(Duration.ofSeconds(3));
        CompletableFuture<?> barrier =
                flags.put("k", "v").then(flags.converged().next()).toFuture();
        cluster.runUntil(barrier::isDone);
        Topic<String, byte[]> withOtherSpec =
                cluster.node("n4").topic(TopicSpec.of("flags", Codec.utf8(), Codec.bytes()));
        cluster.runUntilConverged();
        assertThat(withOtherSpec.get("k")).asString().isEqualTo("v");
    }

    @Test
    void httpRequestsCompleteWhileVirtualTimeRunsAutomatically() {
        runningTime.update(cluster.runByItself());
        HttpClient client = Applications.client(context);
        client.put().uri("/flags/colour/red").response().block(Applications.LIMIT);
        assertThat(client.get()
                        .uri("/flags/colour")
                        .responseContent()
                        .asString()
                        .blockFirst(Applications.LIMIT))
                .isEqualTo("data: red\n\n");
        Topic<String, String> there = cluster.node("n3").topic(Applications.Flags.FLAGS);
        there.value("colour").filter(Optional.of("red")::equals).blockFirst(Duration.ofSeconds(20));
    }
}
