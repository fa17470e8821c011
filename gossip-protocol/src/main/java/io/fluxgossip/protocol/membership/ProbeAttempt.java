package io.fluxgossip.protocol.membership;

import java.util.EnumSet;
import java.util.Set;

/**
 * One attempt of a probe, with all facts that decide who is asked. {@link ProbeDetector} carries out its {@link #plan}.
 *
 * @param number the number of the attempt within its probe, from 1
 * @param pace how much the probe sends
 */
record ProbeAttempt(Stage stage, Route route, Pace pace, int number) {

    /** A sparing probe sends to its member at every attempt whose number is a multiple of this. */
    private static final int SPARING_PERIOD = 8;

    /** The attempt in which many probers are asked about a member whose address refuses connections. */
    private static final int WIDE_ATTEMPT = 2;

    /** The stage of a probe, which decides what follows if the attempt gets no answer. */
    enum Stage {
        /** Further attempts of an ordinary probe. */
        EARLY,
        /** The member is suspected after this attempt or the next one. */
        BEFORE_SUSPICION,
        /** Further attempts of a final probe. */
        SUSPECTED,
        /** The member has failed. */
        LAST
    }

    /** The result of dialling the member. */
    enum Route {
        /** It is connected, or no dial has failed. */
        DIRECT,
        UNDIALLABLE,
        /** Its machine has answered that nothing listens at the address. */
        REFUSED
    }

    /** How many of the attempts send something. */
    enum Pace {
        FULL,
        /** Other nodes probe the member too, so most attempts only let time pass. */
        SPARING,
        /** This node receives nothing at all, so it also asks no probers. */
        ISOLATED
    }

    /** One step of an attempt. */
    enum Action {
        /** Sends a ping-req to the member. */
        PING,
        /** Tries to replace the connection to the member. */
        RENEW,
        /** Dials the member again. */
        REDIAL,
        /** Sends ping-reqs through a few connected members. */
        PROBERS,
        /** May also dial a neighbour of the member as a prober. */
        DIAL_PROBER,
        MANY_PROBERS,
        /** Probes some other member, whose answer shows that this node is not the one that is cut off. */
        WITNESS,
        /** Sends ping-reqs through the neighbours of the member. */
        NEIGHBOURS
    }

    /**
     * A single message may simply have been lost, so the first attempt uses no probers if the member can be dialled.
     */
    Set<Action> plan() {
        Set<Action> plan = EnumSet.noneOf(Action.class);
        boolean isLast = stage == Stage.LAST;
        if (pace == Pace.FULL || number == 1 || number % SPARING_PERIOD == 0 || isLast) {
            plan.add(route == Route.DIRECT ? Action.PING : Action.REDIAL);
        }
        if (route == Route.DIRECT && stage == Stage.SUSPECTED && number == 2) {
            plan.add(Action.RENEW);
        }
        if (pace == Pace.FULL && (route != Route.DIRECT || number > 1)) {
            addProbers(plan);
        } else if (pace == Pace.SPARING && (number == 2 || isLast)) {
            plan.add(Action.PROBERS);
        }
        if (isLast && pace != Pace.ISOLATED) {
            plan.add(Action.NEIGHBOURS);
        }
        return plan;
    }

    private void addProbers(Set<Action> plan) {
        plan.add(Action.PROBERS);
        if (route != Route.DIRECT) {
            plan.add(Action.DIAL_PROBER);
        }
        if (route == Route.REFUSED && number == WIDE_ATTEMPT) {
            plan.add(Action.MANY_PROBERS);
        }
        if (stage != Stage.EARLY) {
            plan.add(Action.WITNESS);
        }
    }
}
