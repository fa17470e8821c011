/** Finds out who holds which writes, for acknowledgements, converged states, readiness and handovers. */
@NullMarked
package io.fluxgossip.protocol.confirmation;

import org.jspecify.annotations.NullMarked;
