package io.fluxgossip.node.pipeline;

import java.util.function.Supplier;
import reactor.core.publisher.Mono;

/**
 * What the writes to a durable topic need of its journal.
 *
 * @param beforeWrite runs within the loop before a write that needs room, and throws if it could not be stored
 * @param afterWrite returns the signal that the result of a write waits for: that all writes so far are stored if the
 *     topic syncs each write, and otherwise that the journal does not lag too far behind
 */
public record JournalBarrier(Runnable beforeWrite, Supplier<Mono<Void>> afterWrite) {}
