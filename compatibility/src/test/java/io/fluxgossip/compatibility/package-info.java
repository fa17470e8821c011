/** Tests of the built jars, alone and against the baselines. */
@NullMarked
package io.fluxgossip.compatibility;

import org.jspecify.annotations.NullMarked;
