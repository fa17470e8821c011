package io.fluxgossip;

import java.time.Instant;
import java.util.List;

/**
 * The state of a node in its cluster, with the reasons for it.
 *
 * @param reasons explanations for people; empty if the node is {@link State#UP} and has members, unless a singleton or
 *     shards have not run for a minute
 * @param since start of this state, by the clock of the node
 */
public record Health(State state, List<String> reasons, Instant since) {

    public Health {
        reasons = List.copyOf(reasons);
    }

    /** The states in which a node can be. */
    public enum State {
        /**
         * The node is looking for its cluster: it has found no member, and has no evidence that it is the first one.
         * See {@link NodeSpec#joinWithin}.
         */
        JOINING,
        /**
         * The node is connected to other members, or is alone for a good reason: it has no seeds, it is the first one,
         * or all others have left.
         */
        UP,
        /** The node had members, and all that have not left are failed or cannot be reached. */
        ISOLATED,
        /**
         * The node needs attention, and the reasons say why: it is too slow to answer, or suspects more than half of
         * the members; its clock differs by more than {@code maxClockAhead} from the others; its new certificate is
         * unusable; its storage fails; its heap budget is nearly used up; a topic lacks room to become ready; or
         * another node has its name.
         */
        DEGRADED,
        /** The node transfers what it holds to other members, and then closes. */
        LEAVING
    }

    /** The state, and why. */
    @Override
    public String toString() {
        return reasons.isEmpty() ? state.toString() : state + ": " + String.join("; ", reasons);
    }
}
