package io.fluxgossip.protocol.context;

import io.fluxgossip.protocol.message.MemberState;

/**
 * The optional parts of the protocol that one run of a node supports. Each member announces them in its
 * {@link MemberState}; {@link LegacyPeers} supplies them for members that announce none. {@code fluxgossip.proto} lists
 * the bits.
 */
public record Capabilities(long bits) {

    public static final long RELAYS = 1;
    public static final long COMPARES_KEYS = 1 << 1;
    public static final long COLLECTS = 1 << 2;
    public static final long DELETES_REPLACED_CELLS = 1 << 3;
    public static final long USES_RINGS = 1 << 4;
    public static final long REPORTS_TOPICS = 1 << 5;
    public static final long OFFERS = 1 << 6;
    public static final long RELAYS_IN_ZONE = 1 << 7;

    /**
     * A mark that is no capability, and is never stored. A node sets it in its own state within one message, if the
     * size of the cluster in that message may be too small because the node is new.
     */
    public static final long STILL_COUNTING = 1 << 8;

    /** Announced only by a node that has rights. */
    public static final long FOLLOWS_WRITERS = 1 << 9;

    /** The capabilities of this version. */
    public static final Capabilities OWN = new Capabilities(RELAYS
            | COMPARES_KEYS
            | COLLECTS
            | DELETES_REPLACED_CELLS
            | USES_RINGS
            | REPORTS_TOPICS
            | OFFERS
            | RELAYS_IN_ZONE);

    /** Whether the member forwards receipt requests to other members. */
    public boolean relays() {
        return (bits & RELAYS) != 0;
    }

    /** Whether the member confirms writes key by key, and not only by its watermarks. */
    public boolean comparesKeys() {
        return (bits & COMPARES_KEYS) != 0;
    }

    /** Whether the member serves requests for a collection in both directions, without having offered that. */
    public boolean collects() {
        return (bits & COLLECTS) != 0;
    }

    /** Whether the member deletes its cells with an owner or a lifetime when other cells replace them. */
    public boolean deletesReplacedCells() {
        return (bits & DELETES_REPLACED_CELLS) != 0;
    }

    /** Whether the member draws the random graph of a push tree from hash rings, once all members can. */
    public boolean usesRings() {
        return (bits & USES_RINGS) != 0;
    }

    /** Whether the member names in its answers the topics that it has not opened, and takes that back when it does. */
    public boolean reportsTopics() {
        return (bits & REPORTS_TOPICS) != 0;
    }

    /** Whether the member fetches offered entries, and answers a query with an offer. */
    public boolean offers() {
        return (bits & OFFERS) != 0;
    }

    /** Whether the member passes on within its zone what a push asks it to, or else declines with a prune. */
    public boolean relaysInZone() {
        return (bits & RELAYS_IN_ZONE) != 0;
    }

    /** Whether the member has rights, and keeps connections to a few members that may write a topic. */
    public boolean followsWriters() {
        return (bits & FOLLOWS_WRITERS) != 0;
    }
}
