/** Event topics: publishing, and the position of each subscriber. */
@NullMarked
package io.fluxgossip.node.event;

import org.jspecify.annotations.NullMarked;
