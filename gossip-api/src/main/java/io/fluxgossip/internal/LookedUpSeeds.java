package io.fluxgossip.internal;

import io.fluxgossip.GossipNode;
import io.fluxgossip.Seeds;
import io.fluxgossip.model.Address;
import io.fluxgossip.model.GossipException;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;
import reactor.util.Logger;
import reactor.util.Loggers;
import reactor.util.context.Context;

/**
 * Implements {@link Seeds#lookedUp}: addresses from a lookup, such as a DNS query, that is repeated every 30 s, and
 * every 5 s while a dial of one has failed, since that seed may restart at another address. After a failed lookup the
 * previous addresses stay in use, and the pause grows from 100 ms to 5 s. The log says when lookups begin to fail,
 * and when they succeed again.
 *
 * @param name identifies the seeds in the log and in the health of the node
 * @param lookUp is subscribed to for each lookup; an error or an empty completion is a failure
 */
public record LookedUpSeeds(String name, Mono<List<Address>> lookUp) implements Seeds {

    /** The result of {@link Seeds#none()}, which a node recognizes by its identity. */
    public static final Seeds NONE = Flux::empty;

    private static final Logger LOG = Loggers.getLogger(GossipNode.class);

    /**
     * Number of failed lookups, about 26 s, before that is a warning. The name of a new service is unknown at first.
     */
    private static final int FAILURES_BEFORE_WARNING = 10;

    private static final Duration LOOKUP_INTERVAL = Duration.ofSeconds(30);

    /**
     * Connects the lookups to the node that subscribes. The node passes it in the Reactor context, since
     * {@link Seeds#addresses} has no parameters.
     *
     * @param timers the node's scheduler for the pauses
     * @param failureListener receives the reason when a lookup fails, and null when one succeeds
     * @param hasDeadSeed returns whether the last dial of a seed has failed; safe from any thread
     */
    public record NodeContext(
            Scheduler timers, Consumer<@Nullable String> failureListener, BooleanSupplier hasDeadSeed) {
        /** Applies if the subscriber is not a node. */
        private static final NodeContext NONE = new NodeContext(Schedulers.parallel(), reason -> {}, () -> false);

        public Context addTo(Context context) {
            return context.put(NodeContext.class, this);
        }
    }

    @Override
    public Flux<List<Address>> addresses() {
        return Flux.deferContextual(context -> {
            Attempts attempts = new Attempts(
                    context.<NodeContext>getOrEmpty(NodeContext.class).orElse(NodeContext.NONE));
            return lookUp.doOnNext(attempts::onFound)
                    .onErrorResume(failure -> attempts.onFailure(GossipException.reasonOf(failure)))
                    .switchIfEmpty(Mono.defer(() -> attempts.onFailure("no address was found")))
                    .repeatWhen(done -> done.concatMap(count -> attempts.pause()));
        });
    }

    /** Counts the failed lookups of one subscription, and derives the log lines and pauses from them. */
    private final class Attempts {

        private final NodeContext node;
        private int consecutiveFailures;

        Attempts(NodeContext node) {
            this.node = node;
        }

        void onFound(List<Address> addresses) {
            if (consecutiveFailures > 0) {
                LOG.info("seeds {} are resolved again: {}", name, addresses);
            }
            consecutiveFailures = 0;
            node.failureListener().accept(null);
        }

        /** Reports a failed lookup, and emits nothing, so that the node keeps the previous addresses. */
        <T> Mono<T> onFailure(String reason) {
            if (consecutiveFailures == 0) {
                LOG.info("seeds {} cannot be resolved yet: {}", name, reason);
            } else if (consecutiveFailures == FAILURES_BEFORE_WARNING) {
                LOG.warn(
                        "seeds {} cannot be resolved, retrying every {} s at most: {}",
                        name,
                        Backoff.SEARCH.longestMillis() / 1_000,
                        reason);
            }
            consecutiveFailures++;
            node.failureListener().accept(name + " cannot be resolved: " + reason);
            return Mono.empty();
        }

        Mono<Long> pause() {
            if (consecutiveFailures > 0) {
                return Mono.delay(Duration.ofMillis(Backoff.SEARCH.millis(consecutiveFailures - 1)), node.timers());
            }
            Duration step = Duration.ofMillis(Backoff.SEARCH.longestMillis());
            return Mono.delay(step, node.timers())
                    .repeat(LOOKUP_INTERVAL.dividedBy(step) - 1)
                    .takeUntil(_ -> node.hasDeadSeed().getAsBoolean())
                    .last();
        }
    }
}
