/** The path of an update through a node, from writes and frames to pushes and subscribers. */
@NullMarked
package io.fluxgossip.node.pipeline;

import org.jspecify.annotations.NullMarked;
