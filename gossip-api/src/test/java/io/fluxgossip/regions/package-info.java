/** Tests of clusters whose members are up to 600 ms apart. */
@NullMarked
package io.fluxgossip.regions;

import org.jspecify.annotations.NullMarked;
