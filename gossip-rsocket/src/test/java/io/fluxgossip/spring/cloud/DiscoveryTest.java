package io.fluxgossip.spring.cloud;

import static org.assertj.core.api.Assertions.assertThat;
import static org.springframework.web.reactive.function.server.RouterFunctions.route;
import static org.springframework.web.reactive.function.server.ServerResponse.ok;

import io.fluxgossip.GossipNode;
import io.fluxgossip.Seeds;
import io.fluxgossip.fixtures.Await;
import io.fluxgossip.fixtures.ChildJvm;
import io.fluxgossip.spring.Applications;
import io.fluxgossip.storm.SampleSize;
import io.fluxgossip.testing.SimulatedCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.cloud.client.discovery.event.HeartbeatMonitor;
import org.springframework.cloud.client.loadbalancer.reactive.ReactiveLoadBalancer;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.web.reactive.function.server.RouterFunction;
import org.springframework.web.reactive.function.server.ServerResponse;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.netty.http.client.HttpClient;

/** Checks that members discover each other's web servers, and that no request is sent to one that is shutting down. */
public class DiscoveryTest {

    /** Number of instances. {@code -Dgossip.instances=8} runs a production-sized test. */
    private static final int INSTANCES = Integer.getInteger("gossip.instances", SampleSize.of(2, 3));

    private static final Duration EVERY = Duration.ofMillis(10);

    /**
     * Number of concurrent requests. It is low, so that a request is sent soon after its instance was chosen, even on a
     * slow machine.
     */
    private static final int AT_ONCE = 4;

    private final List<ConfigurableApplicationContext> running = new ArrayList<>();
    private final List<Process> processes = new ArrayList<>();

    /** A web server with its own event loops, since they are closed with the application. */
    @Configuration(proxyBeanMethods = false)
    static class Shop {
        final Set<String> servicesDuringRunner = new HashSet<>();

        @Bean
        ApplicationRunner warmUp(ObjectProvider<Services> services) {
            return arguments -> services.ifAvailable(
                    all -> servicesDuringRunner.addAll(all.current().keySet()));
        }

        @Bean
        RouterFunction<ServerResponse> routes() {
            return route().GET("/", request -> ok().bodyValue("here")).build();
        }
    }

    @AfterEach
    void end() {
        processes.forEach(Process::destroyForcibly);
        running.forEach(ConfigurableApplicationContext::close);
    }

    private ConfigurableApplicationContext start(String service, String name, String... properties) {
        String seeds = running.isEmpty()
                ? ""
                : running.get(0).getBean(GossipNode.class).address().toString();
        ConfigurableApplicationContext context = new SpringApplicationBuilder(
                        Applications.Everything.class, Applications.OwnEventLoops.class, Shop.class)
                .web(WebApplicationType.REACTIVE)
                .properties(
                        "spring.application.name=" + service,
                        "fluxgossip.cluster=shop",
                        "fluxgossip.name=" + name,
                        "fluxgossip.seeds=" + seeds,
                        "server.port=0",
                        "server.address=127.0.0.1",
                        "spring.main.banner-mode=off",
                        "spring.reactor.netty.shutdown-quiet-period=0s")
                .properties(properties)
                .run();
        running.add(context);
        return context;
    }

    private static List<ServiceInstance> found(ConfigurableApplicationContext by, String service) {
        return Objects.requireNonNull(by.getBean(ReactiveDiscoveryClient.class)
                .getInstances(service)
                .collectList()
                .block(Applications.LIMIT));
    }

    /** An instance of the service in a process of its own. */
    public static final class Orders {
        public static void main(String[] arguments) {
            SpringApplication.run(
                    new Class<?>[] {Applications.Everything.class, Applications.OwnEventLoops.class, Shop.class},
                    arguments);
        }
    }

    /** Starts an instance with a name, and returns the action that stops it in order. */
    private Runnable startProcess(String name) {
        try {
            Process process = ChildJvm.of(
                            Orders.class,
                            List.of("-Xmx200m", "-XX:TieredStopAtLevel=1"),
                            "--spring.application.name=orders",
                            "--server.address=127.0.0.1",
                            "--server.port=0",
                            "--fluxgossip.cluster=shop",
                            "--fluxgossip.name=" + name,
                            "--fluxgossip.seeds="
                                    + running.get(0).getBean(GossipNode.class).address())
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start();
            processes.add(process);
            return () -> {
                process.destroy();
                process.onExit().join();
            };
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    @Test
    @Tag("long")
    @DisabledOnOs(OS.WINDOWS)
    void aRollingRestartOfProcessesFailsNoRequest() {
        ConfigurableApplicationContext client = start("client", "client");
        Runnable[] stoppers = IntStream.range(0, INSTANCES)
                .mapToObj(i -> startProcess("orders-" + i))
                .toArray(Runnable[]::new);
        Await.until("all are found", () -> found(client, "orders").size() == INSTANCES);
        ReactiveLoadBalancer<ServiceInstance> balancer =
                client.getBean(LoadBalancerClientFactory.class).getInstance("orders");
        AtomicInteger answered = new AtomicInteger();
        Queue<String> failed = new ConcurrentLinkedQueue<>();
        Set<Integer> withdrawn = ConcurrentHashMap.newKeySet();
        Disposable load = Flux.interval(EVERY)
                .onBackpressureDrop()
                .flatMap(
                        tick -> Mono.from(balancer.choose())
                                .flatMap(chosen -> {
                                    ServiceInstance instance = Objects.requireNonNull(chosen.getServer());
                                    if (withdrawn.contains(instance.getPort())) {
                                        failed.add("sent to " + instance.getInstanceId() + ", which had ended");
                                    }
                                    return HttpClient.create()
                                            .get()
                                            .uri(instance.getUri())
                                            .responseContent()
                                            .aggregate()
                                            .asString();
                                })
                                .timeout(Duration.ofSeconds(10))
                                .doOnNext(here -> answered.incrementAndGet())
                                .doOnError(failure -> failed.add(failure.toString()))
                                .onErrorComplete(),
                        AT_ONCE)
                .subscribe();
        Await.until("requests are answered", () -> answered.get() > 10);
        for (int i = 0; i < INSTANCES; i++) {
            int port = found(client, "orders").get(i).getPort();
            stoppers[i].run();
            withdrawn.add(port);
            stoppers[i] = startProcess("orders-" + i);
            Await.until("the new one is found", () -> found(client, "orders").size() == INSTANCES);
        }
        load.dispose();
        assertThat(failed).isEmpty();
        assertThat(answered).hasValueGreaterThan(100);
    }

    @Test
    void aServiceThatNoMemberOffersIsLeftToSpringCloud() {
        ConfigurableApplicationContext shop = start(
                "shop",
                "shop-1",
                "spring.cloud.discovery.client.simple.instances.billing[0].uri=http://127.0.0.1:9999");
        assertThat(chosen(shop, "billing").getPort()).isEqualTo(9999);
        Await.until(
                "its own service is offered by a member",
                () -> found(shop, "shop").size() == 1);
        assertThat(chosen(shop, "shop").getInstanceId())
                .isEqualTo(shop.getBean(GossipNode.class).id().name());
    }

    private static ServiceInstance chosen(ConfigurableApplicationContext by, String service) {
        ReactiveLoadBalancer<ServiceInstance> balancer =
                by.getBean(LoadBalancerClientFactory.class).getInstance(service);
        return Mono.from(balancer.choose())
                .flatMap(response -> Mono.justOrEmpty(response.getServer()))
                .blockOptional(Applications.LIMIT)
                .orElseThrow();
    }

    @Test
    @Tag("slow")
    void theSettingsOfTheLoadBalancerApplyToMembersWithoutATopicBean() {
        ConfigurableApplicationContext client = start(
                "orders",
                "client",
                "spring.cloud.service-registry.auto-registration.enabled=false",
                "spring.cloud.loadbalancer.configurations=zone-preference",
                "spring.cloud.loadbalancer.zone=b");
        start("orders", "in-a", "fluxgossip.tags.zone=a");
        Await.until("the first is found", () -> found(client, "orders").size() == 1);
        assertThat(chosen(client, "orders").getInstanceId()).isEqualTo("in-a");
        ConfigurableApplicationContext near = start("orders", "in-b", "spring.cloud.loadbalancer.zone=b");
        Await.until(
                "the second is chosen",
                () -> "in-b".equals(chosen(client, "orders").getInstanceId()));
        assertThat(Stream.generate(() -> chosen(client, "orders").getInstanceId())
                        .limit(10))
                .containsOnly("in-b");
        near.close();
        assertThat(chosen(client, "orders").getInstanceId()).isEqualTo("in-a");
    }

    @Test
    @Tag("slow")
    @EnabledOnOs(value = OS.LINUX, disabledReason = "needs a second loopback address")
    void serverWithAnAddressOfItsOwnIsReachedThere() {
        ConfigurableApplicationContext orders = start("orders", "orders-1", "server.address=127.0.0.2");
        awaitOffers(orders, 1);

        assertThat(HttpClient.create()
                        .get()
                        .uri(chosen(orders, "orders").getUri())
                        .responseContent()
                        .aggregate()
                        .asString()
                        .block(Applications.LIMIT))
                .isEqualTo("here");
    }

    @Test
    void propertiesSetThePublishedHostAndPortAndDisabledSslIsInsecure() {
        ConfigurableApplicationContext orders = start(
                "orders",
                "orders-1",
                "fluxgossip.discovery-host=orders.example",
                "fluxgossip.discovery-port=30080",
                "server.ssl.enabled=false",
                "server.ssl.key-store=classpath:none.p12",
                "server.ssl.key-store-password=x");
        awaitOffers(orders, 1);

        assertThat(found(orders, "orders").get(0).getUri()).hasToString("http://orders.example:30080");
        assertThat(found(orders, "orders").get(0).isSecure()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"127.0.0.1:8080, false", "http://orders, false", "[::1]:8080, false", "[::1], true", "fe80::1, true"})
    void publishedHostHasNeitherSchemeNorPort(String host, boolean isValid) {
        Applications.shop()
                .withPropertyValues("fluxgossip.discovery-host=" + host)
                .run(context -> assertThat(context.getStartupFailure() == null).isEqualTo(isValid));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 65_536})
    void publishedPortMustBeAPort(int port) {
        Applications.shop()
                .withPropertyValues("fluxgossip.discovery-port=" + port)
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasRootCauseMessage("fluxgossip.discovery-port must be 1 to 65535, was " + port));
    }

    @ParameterizedTest
    @CsvSource({
        "'', '', 192.0.2.1, 192.0.2.1",
        "0.0.0.0, '', 192.0.2.1, 192.0.2.1",
        "::, '', 192.0.2.1, 192.0.2.1",
        "192.0.2.2, '', 192.0.2.1, 192.0.2.1",
        "localhost, '', 127.0.0.2, localhost",
        "192.0.2.2, '', 127.0.0.1, 192.0.2.2",
        "127.0.0.2, '', 127.0.0.1, 127.0.0.2",
        "127.0.0.1, '', localhost, localhost",
        "127.0.0.1, '', 192.0.2.1, 192.0.2.1",
        "127.0.0.2, 127.0.0.1:7400, 127.0.0.1, 127.0.0.1"
    })
    void specificAddressOfTheServerIsRegisteredUnlessThatOfTheNodeCanWork(
            String server, String advertise, String node, String registered) {
        StandardEnvironment environment = new StandardEnvironment();
        TestPropertyValues.of("server.address=" + server, "fluxgossip.advertise=" + advertise)
                .applyTo(environment);

        assertThat(WebHost.of(environment, node)).isEqualTo(registered);
    }

    @Test
    @Tag("slow")
    void nameOfAServiceIgnoresCaseAlsoInTheCacheOfTheLoadBalancer() {
        ConfigurableApplicationContext client = start("client", "client");
        ConfigurableApplicationContext first = start("orders", "first");
        awaitOffers(client, 2);
        assertThat(chosen(client, "ORDERS").getInstanceId()).isEqualTo("first");

        start("orders", "second");
        awaitOffers(client, 3);
        first.close();

        assertThat(Stream.generate(() -> chosen(client, "ORDERS").getInstanceId())
                        .limit(4))
                .containsOnly("second");
    }

    @Test
    void servicesWhoseNamesDifferOnlyInCaseStayApart() {
        try (SimulatedCluster cluster = SimulatedCluster.of(2, 1)) {
            List<Services> all = cluster.nodes().stream().map(Services::new).toList();
            all.get(0).offer("orders", "a", 80, false, Map.of());
            all.get(1).offer("Orders", "b", 80, false, Map.of());
            cluster.advance(Duration.ofSeconds(5));

            assertThat(all.get(0).instancesOf("orders"))
                    .extracting(ServiceInstance::getHost)
                    .containsExactly("a");
            assertThat(all.get(0).instancesOf("Orders"))
                    .extracting(ServiceInstance::getHost)
                    .containsExactly("b");
            assertThat(all.get(0).instancesOf("ORDERS")).isEmpty();

            cluster.node("n2").leave().subscribe();
            cluster.advance(Duration.ofSeconds(5));
            assertThat(all.get(0).instancesOf("Orders")).isEmpty();
        }
    }

    @Test
    void anIpv6HostIsBracketed() {
        assertThat(new Services.Offer("orders", "n", "fd00::1", 80, false, Map.of())
                        .instance()
                        .getUri())
                .hasToString("http://[fd00::1]:80");
    }

    private static void awaitOffers(ConfigurableApplicationContext context, int count) {
        assertThat(context.getBean(GossipNode.class)
                        .topic(Services.OFFERS)
                        .view()
                        .states()
                        .any(offers -> offers.size() == count)
                        .block(Applications.LIMIT))
                .isTrue();
    }

    @Test
    void instanceIsOfferedOnlyWhileItAcceptsTraffic() {
        ConfigurableApplicationContext context = start("orders", "orders-1");
        awaitOffers(context, 1);
        assertThat(context.getBean(Shop.class).servicesDuringRunner).isEmpty();

        AvailabilityChangeEvent.publish(context, ReadinessState.REFUSING_TRAFFIC);
        awaitOffers(context, 0);
        AvailabilityChangeEvent.publish(context, ReadinessState.ACCEPTING_TRAFFIC);
        awaitOffers(context, 1);
    }

    @Test
    void propertyKeepsAnInstanceOfferedThatRefusesTraffic() {
        ConfigurableApplicationContext context =
                start("orders", "orders-1", "fluxgossip.discovery-follows-readiness=false");
        awaitOffers(context, 1);

        AvailabilityChangeEvent.publish(context, ReadinessState.REFUSING_TRAFFIC);
        context.getBean(GossipNode.class).fingerprints().block(Applications.LIMIT);

        assertThat(context.getBean(Services.class).current()).containsOnlyKeys("orders");
    }

    @Test
    @Tag("slow")
    void heartbeatFollowsTheFirstAndTheLastInstanceOfAService() {
        ConfigurableApplicationContext gateway = start("gateway", "gateway-1");
        HeartbeatMonitor monitor = new HeartbeatMonitor();
        AtomicReference<List<String>> routes = new AtomicReference<>(List.of());
        gateway.addApplicationListener(event -> {
            if (event instanceof HeartbeatEvent heartbeat && monitor.update(heartbeat.getValue())) {
                routes.set(gateway.getBean(Services.class).current().keySet().stream()
                        .toList());
            }
        });

        ConfigurableApplicationContext orders = start("orders", "orders-1");
        Await.until("the route", () -> Objects.requireNonNull(routes.get()).contains("orders"));
        orders.close();
        Await.until(
                "the end of the route",
                () -> !Objects.requireNonNull(routes.get()).contains("orders"));
    }

    @Test
    void instanceThatHasNeverBeenRegisteredRemovesNothing() {
        try (SimulatedCluster cluster = SimulatedCluster.of(1, 1)) {
            GossipNode node = cluster.add("new", spec -> spec.strict().seeds(Seeds.fixed("nowhere:1")));
            Duration start = cluster.time();
            Services services = new Services(node);

            services.setAcceptsTraffic(false);
            services.offer("orders", "host", 80, false, Map.of());
            services.withdraw().block(Applications.LIMIT);

            // A write would have waited for the check, and advanced the time.
            assertThat(cluster.time()).isEqualTo(start);
        }
    }
}
