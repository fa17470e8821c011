@NullMarked
package io.fluxgossip.benchmarks.gossip;

import org.jspecify.annotations.NullMarked;
