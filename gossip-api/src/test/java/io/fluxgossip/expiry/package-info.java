/** Tests of values with a time to live or an owner, and of clocks and durations. */
@NullMarked
package io.fluxgossip.expiry;

import org.jspecify.annotations.NullMarked;
