/**
 * Merging topics: counters, registers and sets, which combine concurrent writes instead of keeping the latest one.
 *
 * <p>Each writer stores its contribution to a key in an entry of its own, a <i>cell</i>. Cells are replicated like any
 * other entries, and each node computes the value that readers see from all cells of the key. Start with {@link
 * io.fluxgossip.protocol.merge.MergedTopic}.
 */
@NullMarked
package io.fluxgossip.protocol.merge;

import org.jspecify.annotations.NullMarked;
