/**
 * Measurements in the simulator, whose figures are the same on every machine: the costs of strategies, forms of digest
 * and large clusters.
 */
@NullMarked
package io.fluxgossip.benchmarks.simulator;

import org.jspecify.annotations.NullMarked;
