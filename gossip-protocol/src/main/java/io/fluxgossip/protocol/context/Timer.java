package io.fluxgossip.protocol.context;

import io.fluxgossip.model.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * A timer of the core. The core requests it with {@link Effect.Arm}, and its caller passes it back when the delay has
 * passed. Timers are never cancelled: one whose topic, connection or probe has ended is ignored when it fires. Most
 * timers are set through an {@link Alarm}.
 *
 * @param topic the topic that the timer belongs to; empty if there is none
 * @param peer the peer that the timer belongs to; null if there is none
 * @param number an argument whose meaning depends on the kind; otherwise 0
 */
public record Timer(Kind kind, String topic, @Nullable NodeId peer, long number) {

    /** The action that is run when the timer fires. */
    public enum Kind {
        /** Starts the regular exchange of all topics whose interval in milliseconds is the number. */
        ROUND,
        /** Pushes the changes of a topic that were collected during its window. */
        WINDOW,
        /** Adapts the window of a topic in adaptive mode to how busy the connections are. */
        ADAPT_WINDOW,
        /** Announces the histories of a topic whose last push might have been lost. */
        TRAILING_ANNOUNCEMENT,
        /** Announces the busy origins of a topic to the lazy neighbours in its tree. */
        COLLECTED_ANNOUNCEMENTS,
        /** Pushes the active rumors of a topic. */
        RUMOR_ROUND,
        /** Decides about the missing writes of a topic again. The number is the time for which it was set. */
        MISSING_UPDATES,
        /** Asks another member whether it holds the same state of a topic. */
        AGREEMENT_REQUEST,
        /** Purges the old tombstones of all topics. The number is the time for which it was set. */
        GARBAGE_COLLECTION,
        /** Removes expired values of a topic. The number is the time for which it was set; 0 for owned values. */
        EXPIRY,
        /** Checks whether a full topic has room for the entries that it has refused. */
        ROOM_CHECK,
        /** Merges the next slice of the segments that a topic has received whole. */
        SLICE,
        /** Fetches the dropped values of a topic from owners that have returned. */
        RESTORE_OWNED,
        /** Starts the next period of failure detection. */
        MEMBER_ROUND,
        /** Ends the wait for a peer's answer to the probe with this number. */
        PROBE_TIMEOUT,
        /** Checks whether suspected members have failed. */
        SUSPICION_CHECK,
        /** Opens the connections that peers were expected to open. */
        OPEN_EXPECTED,
        /** Compares all topics with the next newly connected peer. */
        INITIAL_SYNC,
        /** Ends the wait for peers that were expected to begin the initial sync. */
        PEERS_FIRST,
        /** Dials peers again that were lost or not reached. */
        RECONNECT,
        /** Closes idle connections. */
        IDLE_CHECK,
        /** Repeats requests to a peer over the connection with this number. */
        RETRY,
        /** Runs the retries and time limits of confirmations. The number is the time for which it was set. */
        CONFIRMATIONS,
        /** Checks whether the zones are in use. */
        ZONE_CHECK
    }

    public static Timer of(Kind kind) {
        return of(kind, "");
    }

    public static Timer of(Kind kind, String topic) {
        return new Timer(kind, topic, null, 0);
    }

    public static Timer of(Kind kind, NodeId peer, long number) {
        return new Timer(kind, "", peer, number);
    }

    public static Timer round(long intervalMillis) {
        return new Timer(Kind.ROUND, "", null, intervalMillis);
    }
}
