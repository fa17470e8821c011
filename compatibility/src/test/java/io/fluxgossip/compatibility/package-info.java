/** Tests that compare this build with a baseline. */
@NullMarked
package io.fluxgossip.compatibility;

import org.jspecify.annotations.NullMarked;
