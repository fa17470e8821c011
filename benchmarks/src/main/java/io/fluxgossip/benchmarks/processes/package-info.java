/** Libraries as users run them: one process per node, measured from a write to the last subscriber. */
@NullMarked
package io.fluxgossip.benchmarks.processes;

import org.jspecify.annotations.NullMarked;
