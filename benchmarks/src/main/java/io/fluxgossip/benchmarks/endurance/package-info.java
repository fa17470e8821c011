/** Keeps nodes at full load for minutes, and reports their memory and delay over time. */
@NullMarked
package io.fluxgossip.benchmarks.endurance;

import org.jspecify.annotations.NullMarked;
