/** Compares the bytes and the heap of replicated maps. */
@NullMarked
package io.fluxgossip.benchmarks.traffic;

import org.jspecify.annotations.NullMarked;
