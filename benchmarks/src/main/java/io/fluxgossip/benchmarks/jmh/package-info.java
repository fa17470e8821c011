/** JMH benchmarks, their runner, and the measurement of heap per entry. */
@NullMarked
package io.fluxgossip.benchmarks.jmh;

import org.jspecify.annotations.NullMarked;
