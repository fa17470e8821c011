package io.fluxgossip.rsocket.admission;

import java.net.SocketAddress;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;

/**
 * Limits the number of connections whose peers have not identified themselves yet. Each such connection occupies a
 * slot, and one remote address may occupy at most a quarter of the slots.
 *
 * <p>A new connection always gets a slot. If its address has used its share, the oldest connection of that address is
 * evicted; otherwise, if all slots are taken, the oldest of all. A real member needs its slot only for a moment, so
 * idle connections cannot keep it out. Safe from any thread.
 */
public final class WaitingRoom {

    /** One address may occupy the capacity divided by this number, but at least one slot. */
    private static final int ADDRESS_SHARE_DIVISOR = 4;

    private final int capacity;

    /** The occupied slots, the oldest first. */
    private final Set<Slot> occupied = new LinkedHashSet<>();

    private final Map<Object, Set<Slot>> byAddress = new HashMap<>();

    /** Creates a waiting room with this number of slots. */
    public WaitingRoom(int capacity) {
        this.capacity = capacity;
    }

    /**
     * Occupies a slot for a new connection, and evicts an older connection if necessary.
     *
     * @param onEvicted called if a newer connection needs the slot, which is already free by then; should close the
     *     connection
     * @return frees the slot when it is disposed
     */
    public Disposable enter(@Nullable SocketAddress from, Runnable onEvicted) {
        Slot slot = new Slot(AddressGroups.groupOf(from), onEvicted);
        Slot evicted = null;
        synchronized (this) {
            Set<Slot> sameAddress = byAddress.computeIfAbsent(slot.group, group -> new LinkedHashSet<>());
            if (sameAddress.size() >= Math.max(1, capacity / ADDRESS_SHARE_DIVISOR)) {
                evicted = sameAddress.iterator().next();
            } else if (occupied.size() >= capacity) {
                evicted = occupied.iterator().next();
            }
            occupied.add(slot);
            sameAddress.add(slot);
        }
        if (evicted != null) {
            evicted.dispose();
            evicted.onEvicted.run();
        }
        return slot;
    }

    private synchronized void free(Slot slot) {
        Set<Slot> sameAddress = byAddress.get(slot.group);
        boolean wasOccupied = occupied.remove(slot);
        if (wasOccupied && sameAddress != null && sameAddress.remove(slot) && sameAddress.isEmpty()) {
            byAddress.remove(slot.group);
        }
    }

    /** Returns the number of occupied slots. */
    synchronized int size() {
        return occupied.size();
    }

    private final class Slot implements Disposable {
        private final Object group;
        private final Runnable onEvicted;

        Slot(Object group, Runnable onEvicted) {
            this.group = group;
            this.onEvicted = onEvicted;
        }

        @Override
        public void dispose() {
            free(this);
        }
    }
}
