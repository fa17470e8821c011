/** Compares two nodes with their lower bound, plain RSocket over loopback. */
@NullMarked
package io.fluxgossip.benchmarks.edge;

import org.jspecify.annotations.NullMarked;
