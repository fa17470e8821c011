package io.fluxgossip.protocol.message;

import io.fluxgossip.model.Entry;

/**
 * What a node may have given up in a range of a history although it was current. The absence of such a value shows no
 * delete. Each constant includes those before it.
 */
public enum Dropped {
    NOTHING,

    /** Values whose owner was absent; in an event topic, events for which there was no room. */
    OWNED,

    /** Also values without an owner, whose lifetime had ended by an unconfirmed clock. */
    EXPIRING;

    /** Returns the first constant that includes a value with an owner or a lifetime. */
    public static Dropped of(Entry value) {
        return value.isOwned() ? OWNED : EXPIRING;
    }

    public boolean includes(Dropped other) {
        return compareTo(other) >= 0;
    }
}
