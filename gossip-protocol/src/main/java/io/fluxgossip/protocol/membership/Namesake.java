package io.fluxgossip.protocol.membership;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.message.MemberState;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the <i>namesake</i> that was reported last: another node that is up and has the same name as this one. Node
 * names must be unique, so the node reports a namesake as a conflict.
 */
final class Namesake {

    /** Time without a new report after which the namesake is forgotten. */
    private static final long REMEMBERED_MILLIS = 30_000;

    private static final long CONNECT_INTERVAL_MILLIS = 10_000;

    private @Nullable MemberState namesake;
    private long lastReportMillis;
    private long lastConnectMillis;

    /**
     * Records a report that a namesake is up. Returns whether it is time to connect to it, so that it learns of
     * this node: at the first report, and then at most once per {@link #CONNECT_INTERVAL_MILLIS}.
     */
    boolean recordReport(MemberState reported, long nowMillis) {
        boolean isNew = current(nowMillis) == null;
        namesake = reported;
        lastReportMillis = nowMillis;
        if (!isNew && nowMillis - lastConnectMillis < CONNECT_INTERVAL_MILLIS) {
            return false;
        }
        lastConnectMillis = nowMillis;
        return true;
    }

    /** Forgets the namesake if it is {@code node}, which has failed or left. */
    void forget(NodeId node) {
        if (namesake != null && namesake.member().equals(node)) {
            namesake = null;
        }
    }

    /** Returns the state of the namesake; null if none was reported recently. */
    @Nullable
    MemberState current(long nowMillis) {
        return namesake != null && nowMillis - lastReportMillis < REMEMBERED_MILLIS ? namesake : null;
    }
}
