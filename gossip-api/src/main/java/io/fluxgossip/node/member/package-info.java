/** The node's table of the other members, and the calls that wait for them. */
@NullMarked
package io.fluxgossip.node.member;

import org.jspecify.annotations.NullMarked;
