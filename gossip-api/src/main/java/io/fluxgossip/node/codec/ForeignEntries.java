package io.fluxgossip.node.codec;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.NodeId;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Tracks the entries that nodes have written which have opened one topic as another kind. Readers leave them out.
 * Values and cells stay in the replica as they are; events cannot be kept together with those, and are refused. Safe
 * for any thread.
 */
public final class ForeignEntries {

    /** Time for which a refused entry is reported. */
    private static final long REFUSAL_MILLIS = 60_000;

    private final LongSupplier clockMillis;
    private final Set<Bytes> heldKeys = ConcurrentHashMap.newKeySet();
    private final AtomicLong total = new AtomicLong();
    private volatile long refusedUntilMillis;
    private volatile String lastWriter = "";
    private volatile Runnable listener = () -> {};

    public ForeignEntries(LongSupplier clockMillis) {
        this.clockMillis = clockMillis;
    }

    /** Sets the listener that runs for each foreign entry, possibly in the middle of an input. */
    public void setListener(Runnable onFound) {
        listener = onFound;
    }

    public void onHeld(Entry entry) {
        if (entry.isShown() && heldKeys.add(entry.key())) {
            onFound(entry.origin());
        }
    }

    public void onRefused(NodeId origin) {
        refusedUntilMillis = clockMillis.getAsLong() + REFUSAL_MILLIS;
        onFound(origin);
    }

    private void onFound(NodeId origin) {
        total.incrementAndGet();
        lastWriter = origin.name();
        listener.run();
    }

    /** Forgets the previous entry of a key. */
    public void onReplaced(Bytes key) {
        if (total.get() > 0) {
            heldKeys.remove(key);
        }
    }

    public int heldCount() {
        return heldKeys.size();
    }

    /** Returns how many have been found since the topic was opened. */
    public long total() {
        return total.get();
    }

    /** Returns the name of the last writer; empty if no entry is held and none was refused recently. */
    public Optional<String> writer() {
        return heldKeys.isEmpty() && clockMillis.getAsLong() >= refusedUntilMillis
                ? Optional.empty()
                : Optional.of(lastWriter);
    }
}
