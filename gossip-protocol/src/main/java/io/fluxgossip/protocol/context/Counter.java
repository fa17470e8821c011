package io.fluxgossip.protocol.context;

/** The counters of a core. They count from its start on. */
public enum Counter {
    PUSHES_SENT,

    PUSHES_RECEIVED,
    /** Announcements and prunes sent. */
    ANNOUNCEMENTS_SENT,
    /** Received pushes that contained nothing new. */
    PUSHES_STALE,
    /** Exchanges begun by this node, including requests for gaps. */
    EXCHANGES_STARTED,
    /** Exchanges begun by peers. */
    EXCHANGES_ANSWERED,
    /** Exchanges of this node that got no answer in time. */
    EXCHANGES_UNANSWERED,
    /** Rounds without an exchange, because there was no peer, or the selected one had not answered the last. */
    ROUNDS_SKIPPED,
    /** State streams that this node has requested. */
    STREAMS_STARTED,
    /** Entries sent in pushes. */
    ENTRIES_PUSHED,
    /** Entries from peers that were applied. */
    ENTRIES_APPLIED,
    /** Entries from peers that were known or superseded. */
    ENTRIES_DUPLICATE,

    TOMBSTONES_PURGED,
    /** Entries dropped because other members had deleted them and purged the tombstones. */
    ENTRIES_PURGED,
    /** Messages of repairs that brought writes which the digests had hidden. */
    DIVERGENCES,
    /** Received segments of which entries were refused. */
    RUNS_REFUSED,
    /** Histories that this node has begun because peers refused the previous one, or disputed it. */
    HISTORIES_BEGUN,
    /** Segments that arrived before the preceding part of their history. */
    GAPS,
    /** Exchanges begun because of a gap. */
    GAP_PULLS,
    /** Changes that were never pushed to a peer because a later one replaced them first. */
    CONFLATED_FOR_PEERS,
    /** Increases of the window of a topic in adaptive mode. */
    WINDOWS_WIDENED,
    /** Decreases of the window of a topic in adaptive mode. */
    WINDOWS_NARROWED,

    CONNECTIONS_OPENED,
    /** Connections that ended though this node had not closed them. */
    CONNECTIONS_LOST,
    /** Messages about a topic that is not open here. */
    UNKNOWN_TOPIC
}
