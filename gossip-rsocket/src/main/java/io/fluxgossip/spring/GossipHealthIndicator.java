package io.fluxgossip.spring;

import io.fluxgossip.GossipNode;
import org.springframework.boot.health.contributor.AbstractReactiveHealthIndicator;
import org.springframework.boot.health.contributor.Health;
import reactor.core.publisher.Mono;

/**
 * The health indicator {@code gossip}, with the reasons. Use it for readiness and never for liveness, since a restart
 * does not help.
 */
final class GossipHealthIndicator extends AbstractReactiveHealthIndicator {

    private final Mono<ProbeResult> readiness;

    GossipHealthIndicator(GossipNode node) {
        super("the health of the node cannot be told");
        this.readiness = ProbeResult.of(node);
    }

    @Override
    protected Mono<Health> doHealthCheck(Health.Builder builder) {
        return readiness.map(
                now -> builder.status(now.status()).withDetails(now.details()).build());
    }
}
