/** Tests of the built jars, alone and against the release. */
@NullMarked
package io.fluxgossip.compatibility;

import org.jspecify.annotations.NullMarked;
