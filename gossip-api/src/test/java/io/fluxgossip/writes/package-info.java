/** Tests of write options, conditional writes and bulk writes. */
@NullMarked
package io.fluxgossip.writes;

import org.jspecify.annotations.NullMarked;
