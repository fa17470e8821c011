package io.fluxgossip.protocol.topic;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.Timer;
import io.fluxgossip.protocol.context.Update;
import io.fluxgossip.protocol.membership.Absences;
import io.fluxgossip.protocol.membership.Peers;
import io.fluxgossip.protocol.store.Replica;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Values of one topic that exist as long as the node that wrote them. Each node hides the values of members that it
 * considers gone, and shows them again when the member returns. They expire when the member has restarted or was
 * forgotten.
 */
final class OwnedEntries {

    /** Of more that change at one time the rest follows a moment later: other work comes in between. */
    private static final int SLICE = 256;

    private final CoreContext context;
    private final String topic;
    private final Replica replica;
    private final Peers peers;

    private final Map<NodeId, Owner> owners = new TreeMap<>();

    /** What is still to be hidden, shown or ended. */
    private final Deque<Bytes> due = new ArrayDeque<>();

    /** When absent owners are reviewed next. */
    private long reviewMillis = Long.MAX_VALUE;

    /** One life, as this node judges it. */
    private static final class Owner {
        private final Set<Bytes> keys = new LinkedHashSet<>();
        private boolean present;

        Owner(boolean present) {
            this.present = present;
        }
    }

    OwnedEntries(CoreContext context, String topic, Replica replica, Peers peers) {
        this.context = context;
        this.topic = topic;
        this.replica = replica;
        this.peers = peers;
    }

    void changed(Update update) {
        Entry previous = update.previous();
        if (previous != null && previous.isOwned()) {
            forget(previous);
        }
        Entry entry = update.entry();
        if (entry != null && entry.isOwned() && !entry.isTombstone()) {
            Owner owner = owners.get(entry.origin().life());
            if (owner == null) {
                owner = new Owner(peers.isPresent(entry.origin()));
                owners.put(entry.origin().life(), owner);
                armEnd(entry.origin().life(), owner);
            }
            owner.keys.add(entry.key());
        }
    }

    private void forget(Entry entry) {
        NodeId life = entry.origin().life();
        Owner owner = owners.get(life);
        if (owner != null) {
            owner.keys.remove(entry.key());
            if (owner.keys.isEmpty()) {
                owners.remove(life);
            }
        }
    }

    /** Others than before are there. */
    void membersChanged() {
        owners.forEach((life, owner) -> {
            boolean present = peers.isPresent(life);
            if (present != owner.present) {
                owner.present = present;
                due.addAll(owner.keys);
                armEnd(life, owner);
            } else if (!present && hasStartedAnew(life)) {
                due.addAll(owner.keys);
            }
        });
        goOn();
    }

    /** What is held was judged by somebody who knew nobody. */
    void judgeAll() {
        owners.values().forEach(owner -> due.addAll(owner.keys));
        goOn();
    }

    private void goOn() {
        if (!due.isEmpty()) {
            context.arm(new Timer.Expiry(topic, 0), 1);
        }
    }

    private void armEnd(NodeId life, Owner owner) {
        if (!owner.present) {
            long delay = Math.max(1, Math.min(untilForgotten(life), Absences.REVIEW_MILLIS));
            if (context.nowMillis() + delay < reviewMillis) {
                reviewMillis = context.nowMillis() + delay;
                context.arm(new Timer.Expiry(topic, 0), delay);
            }
        }
    }

    private long untilForgotten(NodeId life) {
        long remembered = context.config().detection().forgetAfter().toMillis();
        return peers.absences().untilGoneFor(life, remembered, context.nowMillis());
    }

    private boolean hasStartedAnew(NodeId life) {
        return isLaterLife(context.self(), life) || peers.all().stream().anyMatch(peer -> isLaterLife(peer, life));
    }

    private static boolean isLaterLife(NodeId one, NodeId other) {
        return one.name().equals(other.name()) && one.generation() > other.generation();
    }

    private boolean isOver(NodeId life, Owner owner) {
        return !owner.present && (untilForgotten(life) == 0 || hasStartedAnew(life));
    }

    /** A timer has run out: returns what has changed. */
    List<Update> fired() {
        if (due.isEmpty()) {
            owners.forEach((life, owner) -> {
                if (isOver(life, owner)) {
                    due.addAll(owner.keys);
                }
            });
        }
        if (reviewMillis <= context.nowMillis()) {
            reviewMillis = Long.MAX_VALUE;
            owners.forEach(this::armEnd);
        }
        List<Update> updates = new ArrayList<>();
        while (updates.size() < SLICE && !due.isEmpty()) {
            Entry entry = replica.get(due.removeFirst());
            Owner owner = entry == null || !entry.isOwned()
                    ? null
                    : owners.get(entry.origin().life());
            if (entry != null && owner != null && !entry.isTombstone()) {
                judge(entry, owner, updates);
            }
        }
        goOn();
        return updates;
    }

    private void judge(Entry entry, Owner owner, List<Update> updates) {
        if (isOver(entry.origin().life(), owner)) {
            updates.add(replica.replace(entry, entry.orphaned(true).over()));
        } else if (entry.isShown() != owner.present) {
            updates.add(replica.replace(entry, entry.orphaned(!owner.present)));
        }
    }
}
