package io.fluxgossip.protocol.message;

/**
 * How much a full node holds of a topic. A node that has refused entries as well compares it with its own limits: if
 * they allow as much, the topic is equally full on both.
 *
 * @param keys the number of keys with a value
 * @param bytes the size of all keys and values
 * @param heapBytes the part of its heap budget that the node uses, for all of its topics
 */
public record Occupancy(long keys, long bytes, long heapBytes) {}
