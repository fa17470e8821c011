/** Parts that the transports of the library share. This package is not exported. */
@NullMarked
package io.fluxgossip.transport.internal;

import org.jspecify.annotations.NullMarked;
