/** Measures writes of one or many keys until all readers have them, with the whole cluster in one JVM. */
@NullMarked
package io.fluxgossip.benchmarks.steps;

import org.jspecify.annotations.NullMarked;
