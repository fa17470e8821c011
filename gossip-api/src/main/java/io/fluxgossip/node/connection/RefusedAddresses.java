package io.fluxgossip.node.connection;

import io.fluxgossip.internal.Backoff;
import io.fluxgossip.protocol.context.RecentMap;
import java.util.Map;

/**
 * Slows down the dialling of a failed member's address at which another node refuses this one, for example because
 * the address has passed to another cluster. The pause doubles with each refusal. An address is never given up,
 * since the member may return after a partition.
 */
public final class RefusedAddresses {

    private static final int MAX_ADDRESSES = 4_096;

    private final Backoff backoff;
    private final Map<String, Refusal> refusals = new RecentMap<>(MAX_ADDRESSES);

    /** The latest refusal at an address, and the number of refusals in a row before it. */
    private record Refusal(int earlierRefusals, long atMillis) {}

    /** Uses pauses from 1 second to 10 minutes. */
    public RefusedAddresses() {
        this(new Backoff(1_000, 600_000));
    }

    public RefusedAddresses(Backoff backoff) {
        this.backoff = backoff;
    }

    /** Returns whether the address has no recorded refusal, or the pause after its latest one has elapsed. */
    public boolean mayDial(String address, long nowMillis) {
        Refusal last = refusals.get(address);
        return last == null || nowMillis - last.atMillis >= backoff.millis(last.earlierRefusals);
    }

    public void recordRefusal(String address, long nowMillis) {
        Refusal last = refusals.get(address);
        refusals.put(address, new Refusal(last == null ? 0 : last.earlierRefusals + 1, nowMillis));
    }

    public void recordSuccess(String address) {
        refusals.remove(address);
    }
}
