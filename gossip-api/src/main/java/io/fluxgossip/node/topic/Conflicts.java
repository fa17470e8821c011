package io.fluxgossip.node.topic;

import io.fluxgossip.model.Version;
import io.fluxgossip.model.WriteConflictException;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/** Repeats an update whose key was written between its read and its write. */
final class Conflicts {

    private static final int MAX_TRIES = 10_000;

    private Conflicts() {}

    /** Subscribes to the write again after each {@link WriteConflictException}, up to {@value #MAX_TRIES} times. */
    static Mono<Version> retried(Mono<Version> write) {
        return write.retryWhen(Retry.max(MAX_TRIES)
                .filter(WriteConflictException.class::isInstance)
                .onRetryExhaustedThrow((retries, last) -> last.failure()));
    }
}
