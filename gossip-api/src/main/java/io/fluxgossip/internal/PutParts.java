package io.fluxgossip.internal;

import io.fluxgossip.Ack;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Lease;
import java.time.Duration;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The options of a write, {@link io.fluxgossip.Put}.
 *
 * @param condition of the entry that this node holds of the key; null if the write has no condition
 * @param heldBy members that have to hold the write before it completes; null if it does not wait
 * @param heldWithin time limit for that
 */
public record PutParts(
        @Nullable Lease lease,
        @Nullable Predicate<@Nullable Entry> condition,
        @Nullable Ack heldBy,
        Duration heldWithin) {}
