/** Tests of counters, sets, siblings and merged values. */
@NullMarked
package io.fluxgossip.merging;

import org.jspecify.annotations.NullMarked;
