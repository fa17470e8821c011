package io.fluxgossip.protocol.context;

/**
 * Work that an input leaves to its end, in the order in which it is done: clocks first, since they may write; then
 * modes, members and connections, so that nothing is sent to closed ones; then requests that waited, and reports.
 * Messages are computed last, so that one push carries all changes of the input.
 */
public enum FollowUp {
    CLOCK,
    MODES,
    CONTACTS,
    MEMBERS,
    NEEDS,
    CONNECTIONS,
    GARBAGE_COLLECTION,
    CONFIRMATIONS,
    FETCHES,
    AGREEMENT,
    RECEIPTS,
    PUSHES
}
