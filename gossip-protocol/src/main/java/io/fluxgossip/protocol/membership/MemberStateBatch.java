package io.fluxgossip.protocol.membership;

import io.fluxgossip.protocol.message.MemberState;
import io.fluxgossip.protocol.message.WireSize;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Collects the member states for one exchange or answer, at most one for each node name. Callers check
 * {@link #hasRoom} before they add optional states; {@link #put} enforces no limit.
 */
final class MemberStateBatch {

    /** Largest number of member states in one message. */
    static final int MAX_STATES = 64;

    /** Number of member states that a message always has room for, whatever their size. */
    private static final int MIN_STATES = 16;

    /**
     * Beyond {@link #MIN_STATES}, states are added only while they take less than half the byte budget of a
     * delta.
     */
    private static final int DELTA_BYTES_DIVISOR = 2;

    private final int maxBytes;
    private final Map<String, MemberState> byName = new LinkedHashMap<>();
    private int bytes;

    MemberStateBatch(int deltaBytes) {
        maxBytes = deltaBytes / DELTA_BYTES_DIVISOR;
    }

    /** Adds a state, or replaces the one with the same node name. */
    void put(MemberState state) {
        MemberState before = byName.put(state.member().name(), state);
        bytes += WireSize.member(state) - (before == null ? 0 : WireSize.member(before));
    }

    boolean hasRoom() {
        return byName.size() < MIN_STATES || (byName.size() < MAX_STATES && bytes < maxBytes);
    }

    List<MemberState> all() {
        return List.copyOf(byName.values());
    }
}
