package io.fluxgossip.node.journal;

import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.protocol.GossipCore;

/**
 * Dates the records of one topic in cluster time, and notices if that time later turns out to have been too early.
 * After a restart, such dates would shorten the lifetimes in the records.
 */
final class RecordDates {

    /** Time by which dates may be too early without a rewrite. */
    private static final long TOLERANCE_MILLIS = 10_000;

    private static final long NO_RECORD = Long.MAX_VALUE;

    private final Loop loop;
    private final GossipCore core;

    /** The smallest difference between the date of a record and the loop's time at which it was written. */
    private long smallestLeadMillis = NO_RECORD;

    RecordDates(Loop loop, GossipCore core) {
        this.loop = loop;
        this.core = core;
    }

    /** Returns the date for a record that is written now. */
    long next() {
        long now = loop.now();
        long date = core.recordMillis(now);
        smallestLeadMillis = Math.min(smallestLeadMillis, date - now);
        return date;
    }

    /** Returns whether a record since the last rewrite would get a much later date by the current cluster time. */
    boolean areTooEarly() {
        long now = loop.now();
        return core.recordMillis(now) - now - TOLERANCE_MILLIS > smallestLeadMillis;
    }

    /** Forgets the dates so far, since a rewrite replaces their records. */
    void onRewriteBegun() {
        smallestLeadMillis = NO_RECORD;
    }
}
