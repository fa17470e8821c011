/** Tests of the layering, and of the ban on blocking calls. */
@NullMarked
package io.fluxgossip.architecture;

import org.jspecify.annotations.NullMarked;
