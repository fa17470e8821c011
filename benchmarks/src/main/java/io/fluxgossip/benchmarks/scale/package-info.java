/**
 * Measures how the cost of one key, topic, member or subscriber grows with their number. Depends on no other package of
 * this module.
 */
@NullMarked
package io.fluxgossip.benchmarks.scale;

import org.jspecify.annotations.NullMarked;
