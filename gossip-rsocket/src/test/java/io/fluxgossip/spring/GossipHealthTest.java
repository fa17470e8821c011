package io.fluxgossip.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Health;
import io.fluxgossip.fixtures.Await;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.health.actuate.endpoint.HealthEndpoint;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** Checks that the node's health indicator reports whether the application should receive requests. */
class GossipHealthTest {

    private static ApplicationContextRunner withUnreachableSeed() {
        return new ApplicationContextRunner()
                .withUserConfiguration(Applications.Everything.class, Applications.Flags.class)
                .withPropertyValues(
                        "spring.application.name=shop",
                        "fluxgossip.seeds=127.0.0.1:1",
                        "management.endpoint.health.probes.enabled=true",
                        "management.endpoint.health.group.readiness.include=readinessState,gossip");
    }

    private static Status status(HealthEndpoint endpoint, String path) {
        return Objects.requireNonNull(endpoint.healthForPath(path)).getStatus();
    }

    @Test
    void nodeWithoutMembersIsAliveButNotReady() {
        withUnreachableSeed().run(context -> {
            AvailabilityChangeEvent.publish(context, ReadinessState.ACCEPTING_TRAFFIC);
            AvailabilityChangeEvent.publish(context, LivenessState.CORRECT);
            HealthEndpoint endpoint = context.getBean(HealthEndpoint.class);
            assertThat(status(endpoint, "gossip")).isEqualTo(Status.OUT_OF_SERVICE);
            assertThat(status(endpoint, "readiness")).isEqualTo(Status.OUT_OF_SERVICE);
            assertThat(status(endpoint, "liveness")).isEqualTo(Status.UP);
        });
    }

    /** Otherwise the first node of a cluster, or the last remaining one, would never be ready. */
    @Test
    void nodeWithoutMembersIsReadyAfterTheTimeForUnansweredSeeds() {
        withUnreachableSeed()
                .withPropertyValues("fluxgossip.join-unanswered-timeout=0s")
                .run(context -> Await.until(
                        "the node is ready",
                        () -> status(context.getBean(HealthEndpoint.class), "gossip")
                                .equals(Status.UP)));
    }

    @Test
    @Tag("long")
    void healthIndicatorCanBeDisabled() {
        withUnreachableSeed()
                .withPropertyValues(
                        "management.health.gossip.enabled=false",
                        "management.endpoint.health.group.readiness.include=readinessState")
                .run(context -> assertThat(context).hasNotFailed().doesNotHaveBean(GossipHealthIndicator.class));
    }

    private static Health in(Health.State state) {
        return new Health(state, List.of("because"), Instant.EPOCH);
    }

    @Test
    void nodeThatHasNotCaughtUpIsOutOfService() {
        assertThat(new Status(ProbeResult.statusOf(in(Health.State.UP), false, true)))
                .isEqualTo(Status.OUT_OF_SERVICE);
    }

    @ParameterizedTest
    @EnumSource
    void readyNodeIsOutOfServiceOnlyWhileJoiningOrLeaving(Health.State state) {
        boolean replaceable = state == Health.State.JOINING || state == Health.State.LEAVING;
        assertThat(new Status(ProbeResult.statusOf(in(state), true, true)))
                .isEqualTo(replaceable ? Status.OUT_OF_SERVICE : Status.UP);
    }

    /** Such a node has no data with which to serve requests. */
    @ParameterizedTest
    @EnumSource(Health.State.class)
    void aNodeThatWasNeverReadyIsOutOfService(Health.State state) {
        assertThat(new Status(ProbeResult.statusOf(in(state), false, false))).isEqualTo(Status.OUT_OF_SERVICE);
    }
}
