/** Views: maps that are derived from the states of topics. The protocol does not know them. */
@NullMarked
package io.fluxgossip.node.view;

import org.jspecify.annotations.NullMarked;
