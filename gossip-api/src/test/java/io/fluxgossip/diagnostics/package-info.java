/** Tests of observations and error messages. */
@NullMarked
package io.fluxgossip.diagnostics;

import org.jspecify.annotations.NullMarked;
