/** Tests of acknowledgements, {@code await} and {@code converged}. */
@NullMarked
package io.fluxgossip.confirmations;

import org.jspecify.annotations.NullMarked;
