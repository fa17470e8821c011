/** Tests of seeds, connections and members, and of clusters whose members change. */
@NullMarked
package io.fluxgossip.cluster;

import org.jspecify.annotations.NullMarked;
