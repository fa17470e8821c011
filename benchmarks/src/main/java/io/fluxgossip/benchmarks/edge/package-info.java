/** Compares two nodes with their lower bounds, RSocket and plain TCP over loopback. Depends on {@code jvm} only. */
@NullMarked
package io.fluxgossip.benchmarks.edge;

import org.jspecify.annotations.NullMarked;
