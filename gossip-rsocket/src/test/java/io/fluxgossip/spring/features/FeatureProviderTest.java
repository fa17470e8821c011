package io.fluxgossip.spring.features;

import static org.assertj.core.api.Assertions.assertThat;

import dev.openfeature.sdk.Client;
import dev.openfeature.sdk.ErrorCode;
import dev.openfeature.sdk.ImmutableContext;
import dev.openfeature.sdk.NoOpProvider;
import dev.openfeature.sdk.OpenFeatureAPI;
import dev.openfeature.sdk.ProviderState;
import dev.openfeature.sdk.Value;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Seeds;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.Allocations;
import io.fluxgossip.fixtures.Await;
import io.fluxgossip.rsocket.RSocketGossip;
import io.fluxgossip.spring.Applications;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;

/** Checks that OpenFeature reads flags from a topic, and is notified when they change. */
class FeatureProviderTest {

    @Test
    @Tag("slow")
    void providerReportsAnErrorWhileTheNodeIsJoiningAndIsReadyLater() {
        try (SimulatedCluster cluster = SimulatedCluster.of(2, 1)) {
            TopicSpec<String, Object> spec = GossipFeatureProvider.topic("features");
            cluster.node("n1").topic(spec).put("dark-mode", true).block();
            OpenFeatureAPI.getInstance()
                    .setProvider(
                            "late", new GossipFeatureProvider(cluster.node("n2").topic(spec), Duration.ofMillis(1)));
            Client client = OpenFeatureAPI.getInstance().getClient("late");
            Await.until("an error", () -> client.getProviderState() == ProviderState.ERROR);
            cluster.advance(Duration.ofSeconds(5));
            Await.until("ready", () -> client.getProviderState() == ProviderState.READY);
            assertThat(client.getBooleanValue("dark-mode", false)).isTrue();
        }
    }

    @Test
    @Tag("slow")
    void providerIsStaleWhileAMemberIsMissingAndGoesOnServingItsValues() {
        Applications.autoConfigured()
                .withPropertyValues(
                        "fluxgossip.cluster=stale",
                        "fluxgossip.features=features",
                        "fluxgossip.topics.features.stale-after=1s",
                        "fluxgossip.topics.features.stale-ack=2")
                .run(context -> {
                    GossipNode node = context.getBean(GossipNode.class);
                    TopicSpec<String, Object> spec = GossipFeatureProvider.topic("features");
                    node.topic(spec).put("dark-mode", true).block(Applications.LIMIT);
                    Client client = OpenFeatureAPI.getInstance().getClient();

                    Await.until("stale", () -> client.getProviderState() == ProviderState.STALE);
                    assertThat(client.getBooleanValue("dark-mode", false)).isTrue();
                    assertThat(client.getBooleanDetails("dark-mode", false).getReason())
                            .isEqualTo("STALE");

                    GossipNode second = RSocketGossip.cluster("stale")
                            .seeds(Seeds.fixed(node.address()))
                            .startNow(Applications.LIMIT);
                    try {
                        second.topic(spec);
                        Await.until("ready", () -> client.getProviderState() == ProviderState.READY);
                    } finally {
                        second.dispose();
                    }
                });
    }

    @Test
    void providerReadsFlagsAndReportsChanges() {
        Applications.autoConfigured()
                .withPropertyValues("fluxgossip.features=features")
                .run(context -> {
                    Topic<String, Object> flags =
                            context.getBean(GossipNode.class).topic(GossipFeatureProvider.topic("features"));
                    Client client = OpenFeatureAPI.getInstance().getClient();
                    Queue<List<String>> changes = new ConcurrentLinkedQueue<>();
                    client.onProviderConfigurationChanged(event -> changes.add(event.getFlagsChanged()));
                    flags.put("dark-mode", true).block(Applications.LIMIT);
                    Await.until("the provider is ready", () -> client.getBooleanValue("dark-mode", false));
                    flags.put("limit", 5).block(Applications.LIMIT);
                    flags.put("shop", Map.of("name", "north")).block(Applications.LIMIT);

                    assertThat(client.getIntegerValue("limit", 0)).isEqualTo(5);
                    flags.putAll(Map.of("whole", 2.0, "half", 2.5, "large", 1L << 40))
                            .block(Applications.LIMIT);
                    assertThat(List.of("whole", "half", "large"))
                            .map(flag -> client.getIntegerValue(flag, 0))
                            .containsExactly(2, 0, 0);
                    assertThat(client.getDoubleValue("limit", 0.0)).isEqualTo(5);
                    assertThat(client.getObjectValue("shop", new Value())
                                    .asStructure()
                                    .getValue("name")
                                    .asString())
                            .isEqualTo("north");
                    assertThat(client.getBooleanDetails("limit", true).getErrorCode())
                            .isEqualTo(ErrorCode.TYPE_MISMATCH);
                    assertThat(client.getStringDetails("unknown", "none").getErrorCode())
                            .isEqualTo(ErrorCode.FLAG_NOT_FOUND);
                    Await.until(
                            "the change is reported", () -> changes.stream().anyMatch(batch -> batch.contains("shop")));
                });
    }

    @Test
    void manyChangedFlagsAreReportedInFewEventsAndTheProviderEndsWithTheApplication() {
        Applications.autoConfigured()
                .withPropertyValues("fluxgossip.features=features")
                .run(context -> {
                    Client client = OpenFeatureAPI.getInstance().getClient();
                    Await.until(
                            "ready",
                            () -> client.getProviderState() == ProviderState.READY
                                    && client.getStringDetails("f0", "").getErrorCode() == ErrorCode.FLAG_NOT_FOUND);
                    Queue<List<String>> changes = new ConcurrentLinkedQueue<>();
                    client.onProviderConfigurationChanged(event -> changes.add(event.getFlagsChanged()));

                    context.getBean(GossipNode.class)
                            .topic(GossipFeatureProvider.topic("features"))
                            .putAll(Flux.range(0, 1_000).map(i -> Map.entry("f" + i, Long.MAX_VALUE - i)))
                            .block(Applications.LIMIT);

                    Await.until(
                            "all are reported",
                            () -> changes.stream().mapToInt(List::size).sum() == 1_000);
                    assertThat(changes).hasSizeLessThan(100);
                    assertThat(client.getLongValue("f1", 0L)).isEqualTo(Long.MAX_VALUE - 1);
                });

        assertThat(OpenFeatureAPI.getInstance().getProvider()).isNotInstanceOf(GossipFeatureProvider.class);
    }

    @Test
    void flagThatBecomesUnreadableIsReportedAsChanged() {
        try (SimulatedCluster cluster = SimulatedCluster.of(2, 1)) {
            Topic<String, Object> flags = cluster.node("n1").topic(GossipFeatureProvider.topic("flags"));
            Topic<String, String> texts = cluster.node("n2").topic(Applications.Flags.FLAGS);
            texts.put("checkout", "true").block();
            cluster.runUntilConverged();
            cluster.runUntil(flags.ready().toFuture()::isDone);
            Client client = OpenFeatureAPI.getInstance().getClient("unreadable");
            OpenFeatureAPI.getInstance().setProviderAndWait("unreadable", new GossipFeatureProvider(flags));
            Queue<String> changed = new ConcurrentLinkedQueue<>();
            client.onProviderConfigurationChanged(event -> changed.addAll(event.getFlagsChanged()));
            assertThat(client.getBooleanValue("checkout", false)).isTrue();

            texts.put("checkout", "off").block();
            cluster.advance(Duration.ofSeconds(1));

            Await.until("the flag is reported", () -> changed.contains("checkout"));
            assertThat(client.getBooleanValue("checkout", false)).isFalse();
        }
    }

    @Test
    void aValueThatIsNoJsonIsAParseError() {
        try (SimulatedCluster cluster = SimulatedCluster.of(2, 1)) {
            GossipFeatureProvider provider =
                    new GossipFeatureProvider(cluster.node("n1").topic(GossipFeatureProvider.topic("flags")));
            cluster.node("n2")
                    .topic(Applications.Flags.FLAGS)
                    .put("broken", "{")
                    .block();
            cluster.runUntilConverged();

            assertThat(provider.getBooleanEvaluation("broken", true, new ImmutableContext())
                            .getErrorCode())
                    .isEqualTo(ErrorCode.PARSE_ERROR);
        }
    }

    @Test
    @Tag("slow")
    void aContextThatIsStartedAgainProvidesTheFlagsAgain() {
        ApplicationContextRunner shop = Applications.autoConfigured()
                .withPropertyValues("fluxgossip.features=flags", "spring.cloud.refresh.on-restart.enabled=false");
        shop.run(first -> {
            Applications.flags(first).put("owner", "first").block(Applications.LIMIT);
            first.stop();
            shop.run(second -> assertThat(second).hasNotFailed());

            first.start();

            assertThat(OpenFeatureAPI.getInstance().getClient().getStringValue("owner", ""))
                    .isEqualTo("first");
        });
    }

    @Test
    void restartWaitsForTheProviderAlsoWhileSimulatedTimeStandsStill() {
        try (SimulatedCluster cluster = SimulatedCluster.of(1, 1)) {
            Topic<String, Object> flags = cluster.node("n1").topic(GossipFeatureProvider.topic("features"));
            flags.put("sale", true).block();
            GossipFeatureProvider provider = new GossipFeatureProvider(flags);
            Disposable clock = cluster.runByItself();
            OpenFeatureAPI.getInstance().setProviderAndWait(provider);
            clock.dispose();
            Registration registration = new Registration(provider);

            for (int restart = 0; restart < 50; restart++) {
                registration.stop();
                OpenFeatureAPI.getInstance().setProviderAndWait(new NoOpProvider());
                registration.start();

                assertThat(OpenFeatureAPI.getInstance().getClient().getBooleanValue("sale", false))
                        .isTrue();
            }
            registration.destroy();
        }
    }

    @Test
    @Tag("slow")
    void restartGoesOnIfTheTopicDoesNotBecomeReady() {
        try (SimulatedCluster cluster = SimulatedCluster.of(1, 1)) {
            Registration registration = new Registration(
                    new GossipFeatureProvider(cluster.add("n2").topic(GossipFeatureProvider.topic("features"))));
            registration.stop();

            registration.start();

            assertThat(OpenFeatureAPI.getInstance().getClient().getProviderState())
                    .isEqualTo(ProviderState.NOT_READY);
            registration.destroy();
        }
    }

    @Test
    @Tag("slow")
    void providerReportsQuickChangesOfStalenessInTheirOrder() {
        try (SimulatedCluster cluster = SimulatedCluster.of(1, 1)) {
            Topic<String, Object> flags = cluster.node("n1").topic(GossipFeatureProvider.topic("features"));
            cluster.runUntil(flags.ready().toFuture()::isDone);
            List<Client> clients = IntStream.range(0, 20)
                    .mapToObj(i -> OpenFeatureAPI.getInstance().getClient("quick" + i))
                    .toList();
            AtomicInteger events = new AtomicInteger();
            for (Client client : clients) {
                client.onProviderStale(event -> events.incrementAndGet());
                OpenFeatureAPI.getInstance()
                        .setProvider(
                                client.getMetadata().getDomain(),
                                new GossipFeatureProvider(flags)
                                        .withStaleness(Flux.just(true, false).repeat(9)));
            }

            Await.until("all events", () -> events.get() == 200);

            Await.until(
                    "ready",
                    () -> clients.stream().allMatch(client -> client.getProviderState() == ProviderState.READY));
        }
    }

    /** An exception with the stack trace of a test takes several kilobytes. */
    @ParameterizedTest
    @ValueSource(strings = {"blue", "1.2.3", "[beta]", "{name}", "on", "17"})
    void textFlagIsEvaluatedWithoutAnException(String text) {
        try (SimulatedCluster cluster = SimulatedCluster.of(1, 1)) {
            Topic<String, String> flags = cluster.node("n1").topic(Applications.Flags.FLAGS);
            GossipFeatureProvider provider = GossipFeatureProvider.ofTexts(flags);
            ImmutableContext context = new ImmutableContext();
            for (String value : List.of("a", "b", "c", "d", text)) {
                flags.put("flag", value).block(Applications.LIMIT);
                assertThat(provider.getStringEvaluation("flag", "", context).getValue())
                        .isEqualTo(value);
            }

            assertThat(Allocations.perRun(() -> provider.getStringEvaluation("flag", "", context)))
                    .isLessThan(500);
        }
    }
}
