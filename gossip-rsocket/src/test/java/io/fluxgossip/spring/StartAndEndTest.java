package io.fluxgossip.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.openfeature.sdk.OpenFeatureAPI;
import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Health;
import io.fluxgossip.MemberEvent;
import io.fluxgossip.Seeds;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.Await;
import io.fluxgossip.fixtures.FreePorts;
import io.fluxgossip.fixtures.LogLines;
import io.fluxgossip.rsocket.RSocketGossip;
import io.fluxgossip.spring.features.GossipFeatureProvider;
import io.fluxgossip.testing.SimulatedCluster;
import java.lang.reflect.InvocationTargetException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.event.ApplicationStartedEvent;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.support.GenericApplicationContext;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * An application starts its work with complete topics, refuses traffic while it is held back, and hands its state over.
 */
class StartAndEndTest {

    private static final TopicSpec<String, String> TEXTS = TopicSpec.of("prices", Codec.utf8(), Codec.utf8());
    private static final TopicSpec<String, Integer> NUMBERS =
            TopicSpec.of("prices", Codec.utf8(), Codec.json(Integer.class));
    private static final int KEYS = 5_000;

    /** Spring Boot resets the logging at its start, so this is replaced then. */
    private volatile LogLines log = new LogLines();

    private final GossipNode peer = RSocketGossip.cluster("shop").startNow(Applications.LIMIT);
    private final List<ConfigurableApplicationContext> contexts = new CopyOnWriteArrayList<>();
    private final List<Object> milestones = new CopyOnWriteArrayList<>();

    /** The auto-configurations that tie an application to its node. */
    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration({
        SslAutoConfiguration.class,
        ApplicationAvailabilityAutoConfiguration.class,
        GossipAutoConfiguration.class,
        GossipLifecycleAutoConfiguration.class
    })
    static class Application {}

    /** One topic of numbers. */
    @Configuration(proxyBeanMethods = false)
    static class Prices {
        @Bean
        TopicSpec<String, Integer> prices() {
            return NUMBERS;
        }
    }

    /** A node and a topic that must not be created. */
    @Configuration(proxyBeanMethods = false)
    static class LazyBeans {
        @Bean
        @Lazy
        GossipNode node() {
            throw new AssertionError("nothing has asked for the node");
        }

        @Bean
        @Lazy
        Topic<String, String> archive() {
            throw new AssertionError("nothing has asked for the topic");
        }
    }

    @AfterEach
    void close() {
        contexts.forEach(ConfigurableApplicationContext::close);
        peer.dispose();
        log.close();
    }

    private Topic<String, String> fillPeer(String value, int keys) {
        Topic<String, String> prices = peer.topic(TEXTS);
        prices.putAll(Flux.range(0, keys).map(key -> Map.entry("k" + key, value)))
                .block(Applications.LIMIT);
        return prices;
    }

    /** Records the states of availability, and the number of keys that a runner sees. */
    private ConfigurableApplicationContext start(String... properties) {
        return application(properties).run();
    }

    private SpringApplicationBuilder application(String... properties) {
        return new SpringApplicationBuilder(Prices.class, Application.class)
                .web(WebApplicationType.NONE)
                .registerShutdownHook(false)
                .properties(
                        "spring.application.name=shop",
                        "spring.main.banner-mode=off",
                        "fluxgossip.seeds=" + peer.address())
                .properties(properties)
                .initializers((GenericApplicationContext context) -> {
                    log.close();
                    log = LogLines.ofAllLevels();
                    contexts.add(context);
                    context.registerBean(
                            ApplicationRunner.class,
                            () -> arguments ->
                                    milestones.add(context.getBean(Topic.class).size()));
                    context.addApplicationListener(event -> {
                        if (event instanceof AvailabilityChangeEvent<?> change) {
                            milestones.add(change.getState());
                        }
                    });
                });
    }

    private ConfigurableApplicationContext startAsTest(String... properties) {
        return application(properties)
                .initializers(context -> context.getBeanFactory().registerSingleton(TestContexts.MARK, ""))
                .run();
    }

    private static ReadinessState readinessOf(ApplicationContext context) {
        return context.getBean(ApplicationAvailability.class).getReadinessState();
    }

    private void awaitLastMilestone(Object milestone) {
        Await.until(
                "" + milestone,
                () -> !milestones.isEmpty()
                        && milestones.get(milestones.size() - 1).equals(milestone));
    }

    @Test
    void runnersAndTrafficWaitForTheTopics() {
        fillPeer("1", KEYS);

        start();

        assertThat(milestones).containsExactly(LivenessState.CORRECT, KEYS, ReadinessState.ACCEPTING_TRAFFIC);
        assertThat(log.warnings()).isEmpty();
    }

    @Test
    @Tag("slow")
    void runnerSeesFlagsAndServicesWithoutATopicBean() {
        peer.topic(GossipFeatureProvider.topic("flags")).put("sale", true).block(Applications.LIMIT);
        peer.topic(TopicSpec.of("services", Codec.utf8(), Codec.utf8()))
                .put("a", """
                        {"service":"orders","node":"a","host":"a","port":80,"secure":false,"metadata":{}}""")
                .block(Applications.LIMIT);
        CompletableFuture<Void> started = new CompletableFuture<>();
        Seeds late = () -> Mono.fromFuture(started)
                .then(Mono.delay(Duration.ofMillis(300)))
                .thenMany(Seeds.fixed(peer.address()).addresses());

        contexts.add(new SpringApplicationBuilder(Applications.Everything.class)
                .web(WebApplicationType.NONE)
                .registerShutdownHook(false)
                .properties("fluxgossip.cluster=shop", "fluxgossip.features=flags", "spring.main.banner-mode=off")
                .initializers((GenericApplicationContext context) -> {
                    context.registerBean(GossipCustomizer.class, () -> node -> node.seeds(late));
                    context.registerBean(
                            ApplicationRunner.class,
                            () -> arguments -> milestones.add(
                                    OpenFeatureAPI.getInstance().getClient().getBooleanValue("sale", false)));
                    context.addApplicationListener(event -> {
                        if (event instanceof ApplicationStartedEvent) {
                            started.complete(null);
                        } else if (event instanceof HeartbeatEvent) {
                            milestones.addAll(
                                    context.getBean(DiscoveryClient.class).getServices());
                        }
                    });
                })
                .run());

        assertThat(milestones).containsExactly("orders", true);
    }

    /** The offers of services end with their members, so a rolling update loses nothing without them. */
    @Test
    @Tag("long")
    void applicationThatUsesOnlyDiscoveryStartsWhileItsSeedIsDown() {
        SpringApplicationBuilder application = new SpringApplicationBuilder(Applications.Everything.class)
                .web(WebApplicationType.NONE)
                .registerShutdownHook(false)
                .properties("fluxgossip.cluster=shop", "spring.main.banner-mode=off")
                .properties("fluxgossip.seeds=127.0.0.1:" + FreePorts.next())
                .initializers((GenericApplicationContext context) -> contexts.add(context));

        assertThat(CompletableFuture.runAsync(application::run, task -> new Thread(task).start()))
                .succeedsWithin(Applications.LIMIT);
        assertThat(contexts.get(0).getBean(DiscoveryClient.class).getServices()).isEmpty();
    }

    @Test
    void contextOfATestGoesOnWhenAllSeedsHaveFailed() {
        ConfigurableApplicationContext context = startAsTest("fluxgossip.seeds=127.0.0.1:1,127.0.0.1:2");

        assertThat(context.getBean(GossipNode.class).currentHealth().state()).isEqualTo(Health.State.UP);
        assertThat(log.countAtAnyLevel("topic 'prices' is ready")).isOne();
        assertThat(log.warnings()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"join-timeout=10s", "join-timeout=1m", "join-unanswered-timeout=1m", "expected-members=2"})
    void contextOfATestKeepsItsOwnRuleForJoiningButDoesNotWait(String rule) {
        ConfigurableApplicationContext context = startAsTest("fluxgossip.seeds=127.0.0.1:1", "fluxgossip." + rule);

        assertThat(context.getBean(GossipNode.class).currentHealth().state()).isEqualTo(Health.State.JOINING);
        assertThat(log.countAtAnyLevel("the test starts without its seeds")).isOne();
        assertThat(log.warnings()).isEmpty();
    }

    @Test
    void contextOfATestWaitsIfOneSeedAnswers() {
        fillPeer("1", KEYS);

        startAsTest("fluxgossip.seeds=127.0.0.1:1," + peer.address());

        assertThat(milestones).contains(KEYS);
    }

    @ParameterizedTest
    @CsvSource({"1200ms, fluxgossip.wait-until-ready=true", "300ms, fluxgossip.strict=true"})
    @Tag("slow")
    void contextOfATestWaitsOnRequestOrIfItsNodeIsAboutToBegin(String joinTimeout, String property) {
        startAsTest(
                "fluxgossip.seeds=127.0.0.1:1",
                "fluxgossip.join-timeout=" + joinTimeout,
                "fluxgossip.join-unanswered-timeout=" + joinTimeout,
                property);

        assertThat(log.countAtAnyLevel("topic 'prices' is ready")).isOne();
    }

    @Test
    @Tag("slow")
    void contextThatIsClosedOnTheThreadOfTheTimersEnds() {
        // Reactor takes this thread for a non-blocking one. BlockHound, which would end the wait, does not.
        Scheduler timers = Schedulers.newParallel(1, task -> new Thread(task, "only-timer"));
        Schedulers.registerNonBlockingThreadPredicate(thread -> thread.getName().equals("only-timer"));
        try {
            ConfigurableApplicationContext context = application(
                            "fluxgossip.seeds=127.0.0.1:1",
                            "fluxgossip.expected-members=2",
                            "fluxgossip.wait-until-ready=false")
                    .initializers((GenericApplicationContext beans) -> beans.registerBean(
                            GossipCustomizer.class, () -> node -> node.node(spec -> spec.timers(timers))))
                    .run();
            GossipNode node = context.getBean(GossipNode.class);
            node.topic(NUMBERS).put("cannot be handed over", 1).block(Applications.LIMIT);

            Mono.fromRunnable(context::close).subscribeOn(timers).block(Duration.ofSeconds(25));

            assertThat(node.isDisposed()).isTrue();
        } finally {
            Schedulers.resetNonBlockingThreadPredicate();
            timers.dispose();
        }
    }

    /** Treats a failure of the main method as the launcher of Spring Boot's devtools does. */
    private final class Launcher extends Thread {
        private volatile @Nullable Throwable error;

        @Override
        public void run() {
            try {
                application("fluxgossip.seeds=127.0.0.1:1", "fluxgossip.expected-members=2")
                        .run();
            } catch (RuntimeException failure) {
                error = new InvocationTargetException(failure);
                getUncaughtExceptionHandler().uncaughtException(this, error);
            }
        }
    }

    @Test
    void restartDuringTheWaitIsNoFailedStart() {
        Launcher launcher = new Launcher();
        launcher.setUncaughtExceptionHandler((thread, failure) -> milestones.add(failure));
        launcher.start();
        awaitLastMilestone(LivenessState.CORRECT);

        contexts.get(0).close();

        Await.until("the end of the launcher", () -> !launcher.isAlive());
        assertThat(launcher.error).isNull();
        assertThat(milestones).containsExactly(LivenessState.CORRECT);
    }

    @Test
    void waitCanBeTurnedOff() {
        start("fluxgossip.wait-until-ready=false", "fluxgossip.seeds=127.0.0.1:1", "fluxgossip.expected-members=2");

        assertThat(milestones).containsExactly(LivenessState.CORRECT, 0, ReadinessState.ACCEPTING_TRAFFIC);
        assertThat(log.countAtAnyLevel("the start waits")).isZero();
    }

    @Test
    @Tag("slow")
    void contextOfATestThatLacksMembersStartsWithAWarning() {
        startAsTest(
                "fluxgossip.seeds=127.0.0.1:1", "fluxgossip.expected-members=2", "fluxgossip.wait-until-ready=true");

        assertThat(milestones).endsWith(ReadinessState.ACCEPTING_TRAFFIC);
        assertThat(log.countAtAnyLevel("the start waits for the topics [prices]"))
                .isPositive();
        assertThat(log.warnings())
                .singleElement()
                .asString()
                .contains("no other member has been found for 10 s", "1 of 2 expected members");
    }

    @Test
    @Tag("slow")
    void writesDoNotKeepATestWaitingThatLacksMembers() {
        try (GossipNode first = RSocketGossip.cluster("shop")
                .seeds(Seeds.fixed("127.0.0.1:1"))
                .node(node -> node.expectedMembers(3))
                .startNow(Applications.LIMIT)) {
            Topic<String, Integer> ofFirst = first.topic(NUMBERS);
            Disposable writes = Flux.interval(Duration.ofMillis(500))
                    .filter(tick -> milestones.contains(LivenessState.CORRECT))
                    .subscribe(tick -> (tick % 2 == 0
                                    ? contexts.get(0).getBean(GossipNode.class).topic(NUMBERS)
                                    : ofFirst)
                            .put("session" + tick, 1)
                            .subscribe());
            try {
                assertThat(CompletableFuture.runAsync(
                                () -> startAsTest(
                                        "fluxgossip.seeds=" + first.address(),
                                        "fluxgossip.expected-members=3",
                                        "fluxgossip.wait-until-ready=true"),
                                task -> new Thread(task).start()))
                        .succeedsWithin(Applications.LIMIT);
            } finally {
                writes.dispose();
            }
            assertThat(log.count("starts although its topics are not ready", "2 of 3 expected members"))
                    .isOne();
            // Their writes have reached no cluster, so a leave would fail.
            first.dispose();
            contexts.get(0).getBean(GossipNode.class).dispose();
        }
    }

    @Test
    @Tag("slow")
    void applicationWaitsForItsStateHoweverLongThatTakes() {
        int port = FreePorts.next();
        Topic<String, String> prices = fillPeer("1", KEYS);
        CompletableFuture<?> starting = CompletableFuture.runAsync(
                () -> start("fluxgossip.seeds=127.0.0.1:" + port), task -> new Thread(task).start());
        awaitLastMilestone(LivenessState.CORRECT);

        assertThat(starting.copy()).failsWithin(ReadinessWait.PATIENCE.plusSeconds(2));
        assertThat(milestones).containsExactly(LivenessState.CORRECT);

        try (GossipNode seed = RSocketGossip.cluster("shop")
                .bind("127.0.0.1", port)
                .seeds(Seeds.fixed(peer.address()))
                .startNow(Applications.LIMIT)) {
            assertThat(starting).succeedsWithin(Applications.LIMIT);
            assertThat(seed.currentMembers()).hasSize(2);
        }
        assertThat(milestones).containsExactly(LivenessState.CORRECT, prices.size(), ReadinessState.ACCEPTING_TRAFFIC);
    }

    @Test
    @Tag("slow")
    void applicationThatIsHeldBackWaitsUntilItCanReadTheValues() {
        Topic<String, String> prices = fillPeer("no number", 20);
        CompletableFuture<?> starting = CompletableFuture.runAsync(() -> start(), task -> new Thread(task).start());
        awaitLastMilestone(LivenessState.CORRECT);
        GossipNode node = contexts.get(0).getBean(GossipNode.class);
        Await.until(
                "the reason", () -> node.currentHealth().reasons().toString().contains("is held back"));
        assertThat(starting).isNotDone();

        prices.keys().forEach(key -> prices.put(key, "1").subscribe());

        assertThat(starting).succeedsWithin(Applications.LIMIT);
        assertThat(milestones).endsWith(ReadinessState.ACCEPTING_TRAFFIC);
    }

    @Test
    void lazyNodeAndTopicAreNotCreated() {
        contexts.add(new SpringApplicationBuilder(LazyBeans.class, Application.class)
                .web(WebApplicationType.NONE)
                .registerShutdownHook(false)
                .properties("spring.main.banner-mode=off")
                .run());

        assertThat(readinessOf(contexts.get(0))).isEqualTo(ReadinessState.ACCEPTING_TRAFFIC);
    }

    @Test
    @Tag("slow")
    void contextThatIsClosedOnAThreadOfReactorLetsItsNodeLeave() {
        fillPeer("1", 1);
        ConfigurableApplicationContext context = start();
        CompletableFuture<MemberEvent.@Nullable Left> left =
                peer.members().ofType(MemberEvent.Left.class).next().toFuture();

        Mono.fromRunnable(context::close).subscribeOn(Schedulers.parallel()).block(Applications.LIMIT);

        assertThat(left).succeedsWithin(Applications.LIMIT);
        assertThat(log.count("not supported in thread")).isZero();
    }

    @Test
    void lackOfRoomEndsTheWaitOfATest() {
        fillPeer("1", 100);

        startAsTest("fluxgossip.topics.prices.max-keys=10");

        assertThat(log.count("starts although its topics are not ready", "10 keys (maxKeys)"))
                .isOne();
    }

    @Test
    void closingEndsTheWaitAndNoRunnerRuns() {
        CompletableFuture<?> starting = CompletableFuture.runAsync(
                () -> start("fluxgossip.seeds=127.0.0.1:1", "fluxgossip.expected-members=2"),
                task -> new Thread(task).start());
        awaitLastMilestone(LivenessState.CORRECT);

        contexts.get(0).close();

        assertThat(starting)
                .failsWithin(Applications.LIMIT)
                .withThrowableThat()
                .havingCause()
                .isInstanceOf(SpringApplication.AbandonedRunException.class);
        assertThat(milestones).containsExactly(LivenessState.CORRECT);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("slow")
    void nodeThatIsHeldBackRefusesTrafficUntilItIsReleased(boolean doesApplicationRefuse) {
        Topic<String, String> prices = fillPeer("no number", 20);
        ConfigurableApplicationContext context = startAsTest();
        assertThat(readinessOf(context)).isEqualTo(ReadinessState.REFUSING_TRAFFIC);
        assertThat(log.count("starts although its topics are not ready", "is held back"))
                .isOne();
        awaitLastMilestone(ReadinessState.REFUSING_TRAFFIC);
        if (doesApplicationRefuse) {
            AvailabilityChangeEvent.publish(context, ReadinessState.REFUSING_TRAFFIC);
        }

        prices.keys().forEach(key -> prices.put(key, "1").subscribe());
        context.getBean(Topic.class).ready().block(Applications.LIMIT);

        ReadinessState expected =
                doesApplicationRefuse ? ReadinessState.REFUSING_TRAFFIC : ReadinessState.ACCEPTING_TRAFFIC;
        assertThat(readinessOf(context)).isEqualTo(expected);
        awaitLastMilestone(expected);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void nodeOfTheApplicationLeaves(boolean hasApplicationLeft) {
        GossipNode own =
                RSocketGossip.cluster("shop").seeds(Seeds.fixed(peer.address())).startNow(Applications.LIMIT);
        Applications.awaitMet(peer, own);
        CompletableFuture<MemberEvent.@Nullable Left> left =
                peer.members().ofType(MemberEvent.Left.class).next().toFuture();

        new ApplicationContextRunner()
                .withUserConfiguration(Application.class)
                .withBean(GossipNode.class, () -> own)
                .run(context -> {
                    if (hasApplicationLeft) {
                        own.leave().block(Applications.LIMIT);
                    }
                });

        assertThat(left).succeedsWithin(Applications.LIMIT);
        assertThat(log.warnings()).isEmpty();
    }

    @Test
    void nodeThatTheContextDoesNotCloseIsLeftAlone() {
        new ApplicationContextRunner()
                .withUserConfiguration(Application.class)
                .withBean(GossipNode.class, () -> peer, definition -> definition.setDestroyMethodName(""))
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(peer.isDisposed()).isFalse();
    }

    @Test
    void nodeInVirtualTimeIsClosedWithoutWaitingForIt() {
        try (SimulatedCluster cluster = SimulatedCluster.of(2, 1)) {
            GossipNode node = cluster.node("n1");

            new ApplicationContextRunner()
                    .withUserConfiguration(Application.class)
                    .withBean(GossipNode.class, () -> node)
                    .run(context -> assertThat(context).hasNotFailed());

            assertThat(node.isDisposed()).isTrue();
        }
    }
}
