package io.fluxgossip.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.GossipNode;
import io.fluxgossip.Seeds;
import io.fluxgossip.Topic;
import io.fluxgossip.fixtures.FreePorts;
import io.fluxgossip.fixtures.LogLines;
import io.fluxgossip.rsocket.RSocketGossip;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.test.context.assertj.AssertableReactiveWebApplicationContext;
import org.springframework.boot.test.context.runner.ReactiveWebApplicationContextRunner;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** Requests and jobs of an instance that stays unready. The consumer {@code starting} covers a slow join. */
class StartingRequestsTest {

    private final int seedPort = FreePorts.next();

    /** A request and a job that count the flags. */
    @RestController
    @EnableScheduling
    static class Counting {

        private final Topic<String, String> flags;
        private final CompletableFuture<Integer> countOfFirstJob = new CompletableFuture<>();

        Counting(Topic<String, String> flags) {
            this.flags = flags;
        }

        @GetMapping("/count")
        String count() {
            return "" + flags.size();
        }

        @Scheduled(cron = "* * * * * *")
        void job() {
            countOfFirstJob.complete(flags.size());
        }
    }

    /** The beans of the library, with a short time in place of 10 s. */
    @Configuration(proxyBeanMethods = false)
    static class ShortWaits {

        private static final Duration WAIT = Duration.ofMillis(50);

        /** A job that the application has scheduled itself. */
        private volatile @Nullable Future<?> ownJob;

        @Bean
        StateArrival state(ConfigurableApplicationContext context) {
            return new StateArrival(context);
        }

        @Bean
        StartingRequests.Reactive requests(StateArrival state, BeanFactory beans) {
            return new StartingRequests.Reactive(new StartingRequests(state, beans, WAIT));
        }

        @Bean
        SchedulingConfigurer jobs(StateArrival state) {
            return jobs -> {
                StartingJobs.postpone(jobs, state, WAIT);
                ownJob = Objects.requireNonNull(jobs.getScheduler()).schedule(() -> {}, Instant.now());
            };
        }
    }

    private ReactiveWebApplicationContextRunner withoutOwnWaits(Class<?>... configurations) {
        return Applications.web(Applications.OwnEventLoops.class, Applications.Flags.class, Counting.class)
                .withUserConfiguration(configurations)
                .withPropertyValues(
                        "fluxgossip.seeds=127.0.0.1:" + seedPort,
                        "fluxgossip.wait-until-ready=false",
                        "management.endpoint.health.probes.enabled=true");
    }

    private static @Nullable String get(AssertableReactiveWebApplicationContext context, String path) {
        return Applications.client(context.getSourceApplicationContext())
                .get()
                .uri(path)
                .responseSingle((response, body) -> body.asString()
                        .defaultIfEmpty(
                                "retry after " + response.responseHeaders().get("Retry-After"))
                        .map(text -> response.status().code() + " " + text))
                .block(Applications.LIMIT);
    }

    @Test
    void requestsAreRefusedAfterTheWaitUntilTheStateArrives() {
        try (LogLines log = LogLines.ofAllLevels()) {
            withoutOwnWaits(ShortWaits.class).run(context -> {
                CompletableFuture<Integer> job = context.getBean(Counting.class).countOfFirstJob;
                assertThat(get(context, "/count")).isEqualTo("503 retry after 1");
                assertThat(get(context, "/actuator")).startsWith("200");
                log.await("If such a method supplies the seeds", "Seeds.lookedUp");
                assertThat(job).isNotDone();
                Future<?> ownJob = context.getBean(ShortWaits.class).ownJob;
                assertThat(ownJob).isNotDone();

                try (GossipNode holder = RSocketGossip.cluster("shop").startNow(Applications.LIMIT)) {
                    holder.topic(Applications.Flags.FLAGS).put("sale", "on").block(Applications.LIMIT);
                    try (GossipNode seed = RSocketGossip.cluster("shop")
                            .bind("127.0.0.1", seedPort)
                            .seeds(Seeds.fixed(holder.address()))
                            .startNow(Applications.LIMIT)) {
                        assertThat(job).succeedsWithin(Applications.LIMIT).isEqualTo(1);
                        assertThat(ownJob).succeedsWithin(Applications.LIMIT);
                        assertThat(get(context, "/count")).isEqualTo("200 1");
                        assertThat(seed.currentMembers()).isNotEmpty();
                    }
                }
            });
        }
    }

    @Test
    void propertyTurnsBothWaitsOff() {
        withoutOwnWaits().run(context -> {
            assertThat(get(context, "/count")).isEqualTo("200 0");
            assertThat(context.getBean(Counting.class).countOfFirstJob)
                    .succeedsWithin(Applications.LIMIT)
                    .isEqualTo(0);
            context.getBean(GossipNode.class).dispose();
        });
    }
}
