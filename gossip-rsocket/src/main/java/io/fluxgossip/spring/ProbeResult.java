package io.fluxgossip.spring;

import io.fluxgossip.GossipNode;
import io.fluxgossip.Health;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import reactor.core.publisher.Mono;

/**
 * The health of a node as a status for load balancers and probes, independent of the version of Spring Boot.
 *
 * <p>A node is out of service only if other nodes can replace it. One that is isolated or degraded stays in service,
 * since all nodes may be in that state at once.
 *
 * @param status the code of Spring Boot's status
 */
record ProbeResult(String status, Map<String, Object> details) {

    /** Time that a check waits for the node to become ready. It is shorter than the timeout of a probe. */
    private static final Duration ANSWER_TIMEOUT = Duration.ofMillis(500);

    /** Checks the node for each subscription. */
    static Mono<ProbeResult> of(GossipNode node) {
        AtomicBoolean wasReady = new AtomicBoolean();
        return Mono.defer(node::ready)
                .thenReturn(true)
                .doOnNext(wasReady::set)
                .timeout(ANSWER_TIMEOUT, Mono.just(false))
                .map(isReady -> {
                    Health health = node.currentHealth();
                    boolean isCatchingUp = health.state() == Health.State.UP && !isReady;
                    Map<String, Object> details = new LinkedHashMap<>();
                    details.put("state", health.state());
                    details.put("since", health.since());
                    details.put("reasons", isCatchingUp ? reasonsNotReady(health) : health.reasons());
                    details.put("others", node.currentMembers().size());
                    return new ProbeResult(statusOf(health, isReady, wasReady.get()), details);
                });
    }

    /**
     * Returns the status code for a node.
     *
     * @param isReady whether all its topics hold what the other members held when they were opened
     * @param wasReady whether it has been ready at any check so far. Until then it cannot serve, even if it is isolated
     */
    static String statusOf(Health health, boolean isReady, boolean wasReady) {
        boolean serves = switch (health.state()) {
            case LEAVING, JOINING -> false;
            case UP -> isReady;
            case ISOLATED, DEGRADED -> wasReady;
        };
        return serves ? "UP" : "OUT_OF_SERVICE";
    }

    private static List<String> reasonsNotReady(Health health) {
        return Stream.concat(health.reasons().stream(), Stream.of("the node is fetching the entries of other members"))
                .toList();
    }
}
