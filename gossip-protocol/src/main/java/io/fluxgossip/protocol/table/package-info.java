/**
 * Data structures for the state of a topic. They send no messages and make no decisions of the protocol.
 *
 * <ul>
 *   <li>{@code EntryTable} finds entries by key.
 *   <li>{@code Timeline} orders the entries and deletes of one origin by timestamp.
 *   <li>{@code ReceivedRanges} records which timestamps of one origin have been received.
 *   <li>{@code VersionFilter} is a Bloom filter over versions.
 *   <li>{@code HashTrie} is the immutable map behind change streams, views and merging topics.
 * </ul>
 */
@NullMarked
package io.fluxgossip.protocol.table;

import org.jspecify.annotations.NullMarked;
