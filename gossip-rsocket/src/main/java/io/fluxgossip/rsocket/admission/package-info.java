/** Limits for connections whose peers are not admitted yet. This package is not exported. */
@NullMarked
package io.fluxgossip.rsocket.admission;

import org.jspecify.annotations.NullMarked;
