/**
 * The state that all parts of the core share: time, randomness, counters, timers and effects. It depends on no other
 * part.
 */
@NullMarked
package io.fluxgossip.protocol.context;

import org.jspecify.annotations.NullMarked;
