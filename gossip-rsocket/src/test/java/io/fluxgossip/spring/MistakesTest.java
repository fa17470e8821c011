package io.fluxgossip.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.Await;
import io.fluxgossip.rsocket.Cluster;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.DependsOn;
import reactor.core.publisher.Flux;

/** Mistakes in the settings of an application fail its start, or hold it back. */
class MistakesTest {

    @ParameterizedTest
    @ValueSource(
            strings = {
                "${EMPTY}",
                "${UNSET:}",
                "${secrets/gossip/cluster-key}",
                "${SHOP_GOSSIP_KEY}",
                "$(SHOP_GOSSIP_KEY)",
                "a key of sixteen bytes,${NEXT_GOSSIP_KEY}"
            })
    void missingKeyFailsTheStart(String keys) {
        Applications.shop()
                .withPropertyValues("EMPTY=", "fluxgossip.keys=" + keys)
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("set its variable"));
    }

    @Test
    void misspeltKeyFailsAStartBeyondLoopbackUnlessItIsInsecure() {
        ApplicationContextRunner shop = Applications.shop()
                .withPropertyValues("fluxgossip.bind=0.0.0.0:0", "fluxgossip.key=a key of sixteen bytes");

        shop.run(context -> assertThat(context).getFailure().hasStackTraceContaining("fluxgossip.keys"));
        shop.withPropertyValues("fluxgossip.insecure=true")
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void applicationStartsWithAKeyAndWithoutTheProperty() {
        ApplicationContextRunner shop = Applications.shop();

        shop.run(context -> assertThat(context).hasNotFailed());
        shop.withPropertyValues("fluxgossip.keys=a key with ${ in its middle")
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void featuresWithoutTheSdkFailTheStart() {
        Applications.shop()
                .withClassLoader(new FilteredClassLoader("dev.openfeature"))
                .withPropertyValues("fluxgossip.features=flags")
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasStackTraceContaining("needs the dependency dev.openfeature:sdk"));
    }

    /** A bean blocks until the node is ready, before a topic is opened that this version cannot read. */
    @Configuration(proxyBeanMethods = false)
    static class WaitsBeforeTheLastTopic {
        @Bean
        String announcement(GossipNode node, Topic<String, String> flags) {
            node.ready().block(Applications.LIMIT);
            return "announced";
        }

        @Bean
        @DependsOn("announcement")
        TopicSpec<String, Long> tickets() {
            return TopicSpec.of("tickets", Codec.utf8(), Codec.json(Long.class));
        }
    }

    @Test
    void strictApplicationChecksATopicBeanThatIsOpenedAfterABeanHasWaitedForTheNode() {
        try (Cluster cluster = new Cluster()) {
            GossipNode old = cluster.start("old");
            Topic<String, String> texts = old.topic(TopicSpec.of("tickets", Codec.utf8(), Codec.utf8()));
            texts.putAll(Flux.range(0, 10).map(i -> Map.entry("t" + i, "text"))).block(Applications.LIMIT);

            Applications.shop()
                    .withUserConfiguration(WaitsBeforeTheLastTopic.class)
                    .withPropertyValues(
                            "fluxgossip.cluster=test", "fluxgossip.strict=true", "fluxgossip.seeds=" + old.address())
                    .run(context -> {
                        GossipNode node = context.getBean(GossipNode.class);
                        CompletableFuture<@Nullable Void> ready = node.ready().toFuture();

                        Await.until(
                                "the topic is held back",
                                () -> node.currentHealth().reasons().toString().contains("'tickets' is held back"));
                        assertThat(ready).isNotDone();
                    });
        }
    }
}
