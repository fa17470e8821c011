/** Storms that check staleness and heap. */
@NullMarked
package io.fluxgossip.benchmarks.storm;

import org.jspecify.annotations.NullMarked;
