/** Tests of the start and the end of a node. */
@NullMarked
package io.fluxgossip.lifecycle;

import org.jspecify.annotations.NullMarked;
