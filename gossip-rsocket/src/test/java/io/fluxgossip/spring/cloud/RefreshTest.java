package io.fluxgossip.spring.cloud;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.GossipNode;
import io.fluxgossip.fixtures.Await;
import io.fluxgossip.spring.Applications;
import io.fluxgossip.testing.SimulatedCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.event.ApplicationPreparedEvent;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.context.event.ApplicationStartedEvent;
import org.springframework.cloud.endpoint.event.RefreshEvent;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import reactor.core.publisher.Mono;

/** Checks that a refresh of the configuration on one instance reaches all instances of the same application. */
class RefreshTest {

    @TempDir
    private Path folder = Path.of("replaced");

    private static Mono<Instant> startedNow() {
        return Mono.just(Instant.now());
    }

    private static List<String> refreshed(SimulatedCluster cluster, String application, String node) {
        List<String> events = new ArrayList<>();
        GossipNode of = cluster.node(node);
        new GossipRefreshEndpoint(
                of, application, event -> events.add(((RefreshEvent) event).getEventDesc()), startedNow());
        return events;
    }

    @Test
    void refreshReachesAllInstancesOfSameApplication() {
        try (SimulatedCluster cluster = SimulatedCluster.of(4, 1)) {
            GossipRefreshEndpoint asked =
                    new GossipRefreshEndpoint(cluster.node("n1"), "orders", event -> {}, startedNow());
            List<String> same = refreshed(cluster, "orders", "n2");
            List<String> another = refreshed(cluster, "invoices", "n3");
            cluster.advance(Duration.ofSeconds(5));
            asked.refresh().block();
            cluster.runUntilConverged();
            List<String> late = refreshed(cluster, "orders", "n4");
            cluster.advance(Duration.ofSeconds(5));
            assertThat(same).containsExactly("asked for by n1");
            assertThat(another).isEmpty();
            assertThat(late).as("it has read its configuration just now").isEmpty();
            asked.refresh().block();
            cluster.runUntilConverged();
            assertThat(List.of(same, late)).extracting(List::size).containsExactly(2, 1);
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {ApplicationPreparedEvent.class, ApplicationStartedEvent.class})
    @Tag("slow")
    void instanceThatIsStartingReloadsOnceWhenItIsReady(Class<?> moment) throws IOException {
        Files.writeString(settings(), "discount=0");
        try (ConfigurableApplicationContext running = start("", event -> {})) {
            String seed = running.getBean(GossipNode.class).address().toString();
            List<Object> refreshes = new CopyOnWriteArrayList<>();
            AtomicBoolean isRequested = new AtomicBoolean();
            ApplicationListener<ApplicationEvent> listener = event -> {
                if (moment.isInstance(event) && !isRequested.getAndSet(true)) {
                    changeAndRefresh(running, "10");
                } else if (event instanceof RefreshEvent) {
                    refreshes.add(event);
                }
            };

            try (ConfigurableApplicationContext starting = start(seed, listener)) {
                awaitDiscount(starting, "10");
                changeAndRefresh(running, "20");
                awaitDiscount(starting, "20");
                assertThat(refreshes).hasSize(2);
            }

            refreshes.clear();
            try (ConfigurableApplicationContext later = start(seed, listener)) {
                changeAndRefresh(running, "30");
                awaitDiscount(later, "30");
                assertThat(refreshes).as("the old request causes none").hasSize(1);
            }
        }
    }

    @Test
    @Tag("slow")
    void instanceIsRefreshedWhileAListenerOfItsStartHasNotReturned() throws IOException {
        Files.writeString(settings(), "discount=0");
        try (ConfigurableApplicationContext running = start("", event -> {})) {
            ApplicationListener<ApplicationEvent> worker = event -> {
                if (event instanceof ApplicationReadyEvent ready) {
                    changeAndRefresh(running, "10");
                    awaitDiscount(ready.getApplicationContext(), "10");
                }
            };

            try (ConfigurableApplicationContext busy =
                    start(running.getBean(GossipNode.class).address().toString(), worker)) {
                assertThat(busy.getEnvironment().getProperty("discount")).isEqualTo("10");
            }
        }
    }

    private Path settings() {
        return folder.resolve("shop.properties");
    }

    private ConfigurableApplicationContext start(String seeds, ApplicationListener<ApplicationEvent> listener) {
        return new SpringApplicationBuilder(Applications.Everything.class, Applications.OwnEventLoops.class)
                .web(WebApplicationType.REACTIVE)
                .listeners(listener)
                .run(
                        "--spring.application.name=shop",
                        "--spring.config.import=file:" + settings(),
                        "--fluxgossip.cluster=shop",
                        "--fluxgossip.seeds=" + seeds,
                        "--management.endpoints.web.exposure.include=gossiprefresh",
                        "--server.address=127.0.0.1",
                        "--server.port=0",
                        "--spring.main.banner-mode=off");
    }

    private void changeAndRefresh(ConfigurableApplicationContext running, String discount) {
        try {
            Files.writeString(settings(), "discount=" + discount);
        } catch (IOException unwritten) {
            throw new UncheckedIOException(unwritten);
        }
        Applications.client(running)
                .post()
                .uri("/actuator/gossiprefresh")
                .response()
                .block(Applications.LIMIT);
        awaitDiscount(running, discount);
    }

    private static void awaitDiscount(ConfigurableApplicationContext instance, String discount) {
        Await.until(
                "the discount is " + discount,
                () -> discount.equals(instance.getEnvironment().getProperty("discount")));
    }
}
