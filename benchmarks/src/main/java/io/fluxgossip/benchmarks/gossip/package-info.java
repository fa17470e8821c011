/** Clusters in which all members write, compared with other systems for gossip and membership. */
@NullMarked
package io.fluxgossip.benchmarks.gossip;

import org.jspecify.annotations.NullMarked;
