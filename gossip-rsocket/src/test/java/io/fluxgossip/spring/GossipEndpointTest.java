package io.fluxgossip.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.CounterTopic;
import io.fluxgossip.GossipNode;
import io.fluxgossip.MergingSpec;
import io.fluxgossip.Seeds;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.model.Dissemination;
import io.fluxgossip.model.Mode;
import io.fluxgossip.rsocket.RSocketGossip;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.runner.ReactiveWebApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.ParameterizedTypeReference;
import reactor.core.publisher.Mono;
import reactor.netty.ByteBufFlux;
import reactor.netty.http.client.HttpClient;

/** {@code /actuator/gossip} shows the cluster, and switches modes where that is allowed. */
class GossipEndpointTest {

    private static ReactiveWebApplicationContextRunner exposed() {
        return Applications.web(Applications.Flags.class)
                .withPropertyValues("management.endpoints.web.exposure.include=gossip");
    }

    @Test
    void endpointShowsMembersAndTopicsWithAgreement() {
        exposed().withPropertyValues("fluxgossip.zone=east").run(context -> {
            GossipNode node = context.getBean(GossipNode.class);
            GossipNode peer = RSocketGossip.cluster("shop")
                    .name("shop-2")
                    .zone("west")
                    .seeds(Seeds.fixed(node.address()))
                    .startNow(Applications.LIMIT);
            peer.topic(Applications.Flags.FLAGS);
            Applications.awaitMet(node, peer);
            String shown = shown(context.getSourceApplicationContext(), "");
            assertThat(shown)
                    .startsWith("{\"node\":\"shop-1\"")
                    .contains("\"members\":[{\"name\":\"shop-2\"", "\"flags\":{\"mode\":\"sync\",\"keys\":0")
                    .contains("\"agreement\":{\"members\":2,\"holding\":2,\"behind\":\"PT0S\",\"complete\":true}");
            assertThat(shown).containsSubsequence("\"zone\":\"east\"", "\"members\"", "\"zone\":\"west\"");
            assertThat(peer.currentMembers().get(0).zone()).contains("east");
            peer.dispose();
        });
    }

    private static int switchToAsync(HttpClient client, String topic) {
        return post(client, topic, "{\"mode\": \"async\", \"interval\": \"5s\"}");
    }

    private static int post(HttpClient client, String topic, String json) {
        return client.headers(headers -> headers.set("Content-Type", "application/json"))
                .post()
                .uri("/actuator/gossip/" + topic)
                .send(ByteBufFlux.fromString(Mono.just(json)))
                .response()
                .map(response -> response.status().code())
                .blockOptional(Applications.LIMIT)
                .orElseThrow();
    }

    @Test
    void modesAreSwitchedWhereTheOperatorAllowsIt() {
        exposed()
                .withPropertyValues("management.endpoint.gossip.access=UNRESTRICTED")
                .run(context -> {
                    assertThat(switchToAsync(Applications.client(context.getSourceApplicationContext()), "flags"))
                            .isEqualTo(200);
                    assertThat(switchToAsync(Applications.client(context.getSourceApplicationContext()), "flugs"))
                            .isEqualTo(400);
                    Topic<?, ?> flags = context.getBean(Topic.class);
                    assertThat(flags.modes().filter(mode -> !mode.pushes()).blockFirst(Applications.LIMIT))
                            .isEqualTo(Mode.async(Duration.ofSeconds(5)));

                    HttpClient client = Applications.client(context.getSourceApplicationContext());
                    Mode.Sync windowed = Mode.sync(Duration.ofMillis(100));
                    for (Mode reported : List.of(
                            windowed,
                            windowed.repairEvery(Duration.ofMinutes(2)).by(Dissemination.tree()),
                            Mode.sync().by(Dissemination.rumor()),
                            Mode.adaptive(Duration.ofSeconds(1)).by(Dissemination.direct()),
                            Mode.async(Duration.ofMillis(1_500)))) {
                        assertThat(post(client, "flags", "{\"mode\": \"" + reported + "\"}"))
                                .isEqualTo(200);
                        assertThat(flags.mode()).isEqualTo(reported);
                    }
                    assertThat(post(client, "flags", "{\"mode\": \"sync(soon)\"}"))
                            .isEqualTo(400);
                    assertThat(post(client, "flags", "{\"mode\": \"reset\"}")).isEqualTo(200);
                    assertThat(flags.mode()).isEqualTo(Mode.sync());
                });
    }

    @Test
    void endpointIsReadOnlyByDefault() {
        exposed().run(context -> {
            assertThat(switchToAsync(Applications.client(context.getSourceApplicationContext()), "flags"))
                    .isEqualTo(404);
            assertThat(context.getBean(Topic.class).mode()).isEqualTo(Mode.sync());
        });
    }

    /** Adds a merging topic. */
    @Configuration(proxyBeanMethods = false)
    static class Merging {
        @Bean
        MergingSpec<CounterTopic<String>> hits() {
            return TopicSpec.counter("hits", Codec.utf8());
        }
    }

    private static String shown(ApplicationContext context, String path) {
        return Applications.client(context)
                .get()
                .uri("/actuator/gossip" + path)
                .responseContent()
                .aggregate()
                .asString()
                .blockOptional(Applications.LIMIT)
                .orElse("");
    }

    @Test
    @Tag("slow")
    void endpointExplainsKeyAndShowsValueOnlyIfEnabled() {
        exposed().withUserConfiguration(Merging.class).run(context -> {
            ApplicationContext application = context.getSourceApplicationContext();
            context.getBeanProvider(new ParameterizedTypeReference<CounterTopic<String>>() {})
                    .getObject()
                    .add("home", 3)
                    .block(Applications.LIMIT);
            assertThat(shown(application, "")).contains("\"flags\":{", "\"hits\":{\"mode\":\"sync\",\"keys\":1");
            assertThat(shown(application, "/hits/home"))
                    .contains("\"present\":true", "\"writtenBy\":\"shop-1\"")
                    .doesNotContain("\"value\":\"3\"");
            assertThat(shown(application, "/flags/none"))
                    .contains("\"present\":false", "\"reasons\":[\"there is no other member\"]");
        });
        exposed()
                .withPropertyValues("management.endpoint.gossip.show-values=always")
                .run(context -> {
                    Applications.flags(context).put("dark", "on").block(Applications.LIMIT);
                    assertThat(shown(context.getSourceApplicationContext(), "/flags/dark"))
                            .contains("\"value\":\"on\"");
                });
    }

    @Test
    void unknownTopicIsNamedInResponse() {
        exposed()
                .withPropertyValues("management.endpoint.gossip.access=UNRESTRICTED")
                .run(context -> {
                    String answer = Applications.client(context.getSourceApplicationContext())
                            .headers(headers -> headers.set("Content-Type", "application/json"))
                            .post()
                            .uri("/actuator/gossip/flugs")
                            .send(ByteBufFlux.fromString(Mono.just("{\"mode\": \"async\"}")))
                            .responseContent()
                            .aggregate()
                            .asString()
                            .blockOptional(Applications.LIMIT)
                            .orElse("");
                    assertThat(answer).contains("unknown topic flugs; open topics are [flags]");
                });
    }

    @Test
    @Tag("slow")
    void endpointShowsHealthAndTellsThatAValueIsUnreadable() {
        TopicSpec<String, Long> stock = TopicSpec.of("stock", Codec.utf8(), Codec.json(Long.class));
        try (SimulatedCluster cluster = SimulatedCluster.of(2, 1)) {
            cluster.node("n1")
                    .topic(TopicSpec.of("stock", Codec.utf8(), Codec.utf8()))
                    .put("tea", "plenty")
                    .block();
            cluster.advance(Duration.ofSeconds(1));
            GossipNode node = cluster.node("n2");
            Topic<String, Long> topic = node.topic(stock);
            node.ready().subscribe();
            cluster.advance(Duration.ofSeconds(5));
            cluster.runByItself();

            Applications.web(Applications.Flags.class)
                    .withBean(GossipNode.class, () -> node)
                    .withBean("stockTopic", Topic.class, () -> topic)
                    .withPropertyValues("management.endpoints.web.exposure.include=gossip")
                    .run(context -> {
                        ApplicationContext application = context.getSourceApplicationContext();
                        assertThat(shown(application, "/stock/tea"))
                                .contains("\"present\":true", "cannot be decoded")
                                .doesNotContain("plenty");
                        assertThat(shown(application, ""))
                                .contains("\"state\":\"UP\"", "1 of 1 sampled values are unreadable");
                    });
        }
    }
}
