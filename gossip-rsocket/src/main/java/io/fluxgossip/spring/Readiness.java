package io.fluxgossip.spring;

import io.fluxgossip.GossipNode;
import io.fluxgossip.Health;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import reactor.core.publisher.Mono;

/**
 * What the health of a node means for those who send requests, independent of the version of Spring Boot.
 *
 * <p>Only a node that others can replace is out of service. One that is alone or unwell goes on, since it may be so on
 * all machines at once.
 *
 * @param status the code of Spring Boot's status
 */
record Readiness(String status, Map<String, Object> details) {

    /** For a node that fetches what others hold; a probe waits longer. */
    private static final Duration ANSWER_TIMEOUT = Duration.ofMillis(500);

    /** Checks the node for each subscription. */
    static Mono<Readiness> of(GossipNode node) {
        AtomicBoolean heldAll = new AtomicBoolean();
        return Mono.defer(node::ready)
                .thenReturn(true)
                .doOnNext(heldAll::set)
                .timeout(ANSWER_TIMEOUT, Mono.just(false))
                .map(holdsAll -> {
                    Health health = node.currentHealth();
                    boolean fetches = health.state() == Health.State.UP && !holdsAll;
                    Map<String, Object> details = new LinkedHashMap<>();
                    details.put("state", health.state());
                    details.put("since", health.since());
                    details.put(
                            "reasons",
                            fetches ? List.of("the node is fetching the entries of other members") : health.reasons());
                    details.put("others", node.currentMembers().size());
                    return new Readiness(statusOf(health, holdsAll, heldAll.get()), details);
                });
    }

    /**
     * Judges a node.
     *
     * @param holdsAll whether all its topics hold what the others held when they were opened
     * @param heldAll whether that was so at some time: before, the node can serve nobody, however it is placed
     */
    static String statusOf(Health health, boolean holdsAll, boolean heldAll) {
        boolean serves = switch (health.state()) {
            case LEAVING, JOINING -> false;
            case UP -> holdsAll;
            case ISOLATED, DEGRADED -> heldAll;
        };
        return serves ? "UP" : "OUT_OF_SERVICE";
    }
}
