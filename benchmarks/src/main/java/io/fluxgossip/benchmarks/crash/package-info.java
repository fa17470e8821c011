/** Kills one of several processes that hold a large topic, and measures the others. */
@NullMarked
package io.fluxgossip.benchmarks.crash;

import org.jspecify.annotations.NullMarked;
