package io.fluxgossip.protocol.merge;

/**
 * Identifies one write to a merging topic (the dots of Preguiça et al., <i>Dotted Version Vectors</i>, 2012).
 *
 * @param writer the writer ID: a hash of the origin as which a node has opened the topic
 * @param number a sequence number that increases with each write of that writer to the topic
 */
record Dot(long writer, long number) {}
