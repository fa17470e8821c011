package io.fluxgossip.node.journal;

import reactor.core.publisher.Mono;

/**
 * The state that remains of a writer whose topic is closed, for {@link JournalWriter#startAfter}. It does not
 * refer to the replica, so that the entries can be released from memory.
 *
 * @param generation the generation of the last records
 * @param bytes the size of all generations, without the records that were still to be stored
 * @param mayDelete false if the journal may hold entries that the replica lacks
 * @param stored completes when the last changes are stored, and fails if they cannot be
 */
public record ClosedWriter(long generation, long bytes, boolean mayDelete, Mono<Void> stored) {}
