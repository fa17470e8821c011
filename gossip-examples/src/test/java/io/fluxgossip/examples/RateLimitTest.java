package io.fluxgossip.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.GossipNode;
import io.fluxgossip.rsocket.RSocketGossip;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/** A client asks all instances at once, far more often than it may. */
@Tag("slow")
class RateLimitTest {

    private static final int INSTANCES = 5;
    private static final int BURST = 100;
    private static final int PER_SECOND = 50;

    /** Time between two requests of the client to each instance. */
    private static final Duration STEP = Duration.ofMillis(2);

    private static final int SECONDS = 20;

    @ParameterizedTest
    @ValueSource(ints = {1, 20, 100})
    void admittedRequestsExceedLimitOnlyByIncrementsInFlight(int latencyMillis) {
        try (SimulatedCluster cluster = SimulatedCluster.of(INSTANCES, 1)) {
            cluster.latency(Duration.ofMillis(latencyMillis));
            List<RateLimit> limits = cluster.topics(RateLimit.USED).stream()
                    .map(used -> new RateLimit(used, BURST, PER_SECOND, cluster.scheduler()))
                    .toList();
            cluster.advance(Duration.ofSeconds(5));
            long passed = 0;
            long steps = Duration.ofSeconds(SECONDS).dividedBy(STEP);
            for (long step = 0; step < steps; step++) {
                passed += limits.stream()
                        .filter(limit ->
                                Boolean.TRUE.equals(limit.mayPass("client").block()))
                        .count();
                cluster.advance(STEP);
            }
            long allowed = BURST + SECONDS * PER_SECOND;
            long onTheWay = (INSTANCES - 1) * (latencyMillis / STEP.toMillis() + 1);
            System.out.println(latencyMillis + " ms: " + passed + " passed, " + allowed + " allowed, bound "
                    + (allowed + onTheWay));
            assertThat(passed).isBetween(allowed - 1, allowed + onTheWay);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1_000, 2_000})
    void eightThreadsGetExactlyTheBurst(int requests) {
        Scheduler threads = Schedulers.newParallel("requests", 8);
        try (GossipNode node = RSocketGossip.cluster("test").startNow(Duration.ofSeconds(60))) {
            RateLimit limit = new RateLimit(node.topic(RateLimit.USED), 1_000, 0, threads);
            for (int client = 0; client < 20; client++) {
                Mono<Boolean> request = limit.mayPass("client-" + client).subscribeOn(threads);

                Mono<Long> passed = Flux.range(0, requests)
                        .flatMap(number -> request)
                        .filter(mayPass -> mayPass)
                        .count();

                assertThat(passed.block(Duration.ofSeconds(60))).isEqualTo(1_000);
            }
        } finally {
            threads.dispose();
        }
    }
}
