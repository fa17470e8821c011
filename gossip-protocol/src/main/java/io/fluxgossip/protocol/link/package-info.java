/** The connections of a node: which ones are opened, and which pushes wait for each. */
@NullMarked
package io.fluxgossip.protocol.link;

import org.jspecify.annotations.NullMarked;
