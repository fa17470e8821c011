/**
 * Local Spring caches whose evictions reach all instances.
 *
 * <p>Invariant: once all methods and transactions have ended and their evictions have arrived, no cache holds a value
 * that is older than the last change of its key. Where the order of a value and an eviction is in doubt, the value is
 * dropped: a miss is cheap, and an old row is not. Three rules keep the invariant:
 *
 * <ul>
 *   <li>A value is not kept if its key was evicted or updated since its method began ({@code Loads}).
 *   <li>An eviction or update within a transaction drops its key again, on all instances, when the transaction ends.
 *   <li>An eviction is an event. An instance that has missed one, or cannot read it, clears all its caches
 *       ({@code Evictions}).
 * </ul>
 */
@NullMarked
package io.fluxgossip.spring.cache;

import org.jspecify.annotations.NullMarked;
