/**
 * The production core under virtual time: a cluster in one thread, a network with faults, one seed.
 *
 * <p>{@link io.fluxgossip.simulator.Simulation} is the entry point. A run is a function of its seed and of the calls
 * made on it; it is the same in every JVM.
 */
@NullMarked
package io.fluxgossip.simulator;

import org.jspecify.annotations.NullMarked;
