/**
 * The implementation of an open topic. {@link io.fluxgossip.node.topic.LocalTopic} is the entry point; the other
 * classes implement acknowledgements, agreement, converged states, mirrors and each kind of topic.
 */
@NullMarked
package io.fluxgossip.node.topic;

import org.jspecify.annotations.NullMarked;
