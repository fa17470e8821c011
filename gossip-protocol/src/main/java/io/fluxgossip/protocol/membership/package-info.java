/**
 * The members of the cluster, and failure detection: SWIM with Lifeguard, or heartbeats with phi accrual.
 * {@link io.fluxgossip.protocol.membership.Membership} is the entry point, and
 * {@link io.fluxgossip.protocol.membership.Peers} the result that the rest of the core reads.
 *
 * <p>A member is <i>present</i> while it is alive or suspected, and <i>absent</i> when it has failed or left.
 */
@NullMarked
package io.fluxgossip.protocol.membership;

import org.jspecify.annotations.NullMarked;
