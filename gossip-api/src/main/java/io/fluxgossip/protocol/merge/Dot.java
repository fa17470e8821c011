package io.fluxgossip.protocol.merge;

/**
 * Identifies one write to a merging topic (the dots of Preguiça et al., <i>Dotted Version Vectors</i>, 2012).
 *
 * @param writer hash of one opening of the topic by one run of a node
 * @param number increases with each write of that writer to the topic
 */
record Dot(long writer, long number) {}
