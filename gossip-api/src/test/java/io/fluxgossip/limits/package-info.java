/** Tests of the limits on entries, heap, writes and requests. */
@NullMarked
package io.fluxgossip.limits;

import org.jspecify.annotations.NullMarked;
