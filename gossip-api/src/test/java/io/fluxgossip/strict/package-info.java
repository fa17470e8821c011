/** Tests of the check with which a strict node holds back a topic that it cannot read. */
@NullMarked
package io.fluxgossip.strict;

import org.jspecify.annotations.NullMarked;
