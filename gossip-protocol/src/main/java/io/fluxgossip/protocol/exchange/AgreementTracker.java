package io.fluxgossip.protocol.exchange;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.context.FollowUp;
import io.fluxgossip.protocol.link.ConnectionPool;
import io.fluxgossip.protocol.link.PeerLink;
import io.fluxgossip.protocol.topic.AgreementState;
import io.fluxgossip.protocol.topic.OpenTopic;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Serves the subscribers of {@code agreement()} on this node: reports how many members hold the same state of a topic,
 * and compares fingerprints with the members that are not yet known to hold it.
 */
public final class AgreementTracker {

    /** Members are asked at this rate until each was asked once, and then one per interval. */
    private static final int REQUESTS_PER_INTERVAL = 16;

    /** Members are asked only when the topic has not changed for its interval divided by this. */
    private static final int QUIET_DIVISOR = 8;

    private static final long MIN_PAUSE_MILLIS = 10;

    private final CoreContext context;
    private final ConnectionPool links;
    private final Set<OpenTopic> watched = new LinkedHashSet<>();

    public AgreementTracker(CoreContext context, ConnectionPool links) {
        this.context = context;
        this.links = links;
    }

    public void setWatched(OpenTopic topic, boolean isWatched) {
        topic.agreement().setSubscribed(isWatched);
        if (isWatched) {
            watched.add(topic);
            context.defer(FollowUp.AGREEMENT);
        } else {
            watched.remove(topic);
        }
    }

    /** Reports changes of agreement. Runs at the end of each input while any topic is watched. */
    public void report() {
        for (OpenTopic topic : watched) {
            Effect.Agreed change = topic.agreement().pollChange(topic.name());
            if (change != null) {
                context.add(change);
            }
            scheduleRequest(topic);
            context.defer(FollowUp.AGREEMENT);
        }
    }

    private void scheduleRequest(OpenTopic topic) {
        AgreementState agreement = topic.agreement();
        if (!agreement.alarm().isArmed() && !agreement.isAgreed()) {
            long pauseMillis =
                    topic.mode().intervalMillis() / (agreement.hasQueriedAllPeers() ? 1 : REQUESTS_PER_INTERVAL);
            agreement.alarm().arm(Math.max(MIN_PAUSE_MILLIS, pauseMillis));
        }
    }

    /** If the topic is quiet, sends its fingerprint to the first connected and idle member that may differ. */
    public void onTimer(OpenTopic topic) {
        AgreementState agreement = topic.agreement();
        agreement.alarm().onFired();
        boolean isQuiet = agreement.quietMillis() >= topic.mode().intervalMillis() / QUIET_DIVISOR;
        if (!agreement.hasLocalSubscriber() || !isQuiet) {
            return;
        }
        for (NodeId peer : agreement.unconfirmedPeers()) {
            PeerLink link = links.up(peer);
            if (link != null
                    && PeerSync.of(link).tryRequest(List.of(topic.fingerprints().compareRequest()))) {
                agreement.recordQuery(peer);
                return;
            }
        }
    }
}
