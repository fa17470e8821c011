/**
 * Measures how the cost of one key, topic, member or subscriber grows with their number.
 */
@NullMarked
package io.fluxgossip.benchmarks.scale;

import org.jspecify.annotations.NullMarked;
