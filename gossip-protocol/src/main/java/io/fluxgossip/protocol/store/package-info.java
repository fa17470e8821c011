/**
 * The copy of a topic on one node. {@code Replica} is the entry point.
 *
 * <ul>
 *   <li>{@code KeyIndex} holds the last write to each key, and {@code Histories} the same writes by origin and
 *       timestamp.
 *   <li>{@code SegmentMerge} merges received segments into them.
 *   <li>{@code DeltaBuilder}, {@code StateReader} and {@code JournalCursor} read the segments that a peer or a journal
 *       lacks.
 *   <li>{@code HeldWrites} and {@code ExpectedPeerState} answer the questions of acknowledgements and of the detection
 *       of divergence.
 * </ul>
 */
@NullMarked
package io.fluxgossip.protocol.store;

import org.jspecify.annotations.NullMarked;
