/** Finds out whether a node can read what the other members have written, and holds a strict node back if not. */
@NullMarked
package io.fluxgossip.node.check;

import org.jspecify.annotations.NullMarked;
