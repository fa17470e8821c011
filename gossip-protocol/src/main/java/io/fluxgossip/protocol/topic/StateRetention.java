package io.fluxgossip.protocol.topic;

import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.PhysicalClock;
import io.fluxgossip.protocol.context.Update;
import io.fluxgossip.protocol.membership.Peers;
import io.fluxgossip.protocol.message.HashedWrite;
import io.fluxgossip.protocol.store.Replica;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * The retention of keyed state: {@link Tombstones} purges old deletes, {@link Expiries} ends lifetimes, and {@link
 * OwnedEntries} hides and expires the values of absent owners.
 */
final class StateRetention implements Retention {

    private final Replica replica;
    private final Peers peers;
    private final PhysicalClock clock;
    private final DroppedValues droppedValues;
    private final Tombstones tombstones;
    private final Expiries expiries;
    private final OwnedEntries owned;

    StateRetention(CoreContext context, TopicConfig config, Replica replica, Peers peers, DroppedValues droppedValues) {
        this.replica = replica;
        this.peers = peers;
        this.droppedValues = droppedValues;
        this.tombstones = new Tombstones(context, config, replica);
        this.expiries = new Expiries(context, config.name(), replica);
        this.owned = new OwnedEntries(context, config.name(), replica, peers);
        this.clock = context.physicalClock();
    }

    /** Schedules the expiry and purging of entries that were read from a journal, as for received ones. */
    void trackRestoredEntries() {

        replica.onMembersChanged(peers.all(), List.of());
        onUpdates(replica.tombstonesAndExpiring().stream()
                .map(entry -> Update.of(entry, null))
                .toList());
        expiries.markAllUnconfirmed(/* leadMillis= */ 0); // Records are dated in cluster time.
        onUpdates(expiries.followClock());
        expireAllDue();
        owned.recheckAll();
        droppedValues.scheduleIfDue();
    }

    boolean hasUnconfirmedLifetimes() {
        return expiries.hasUnconfirmed();
    }

    private void expireAllDue() {
        for (List<Update> ended = expiries.expireDue(0); !ended.isEmpty(); ended = expiries.expireDue(0)) {
            onUpdates(ended);
        }
    }

    @Override
    public void onUpdates(List<Update> updates) {
        for (int i = 0; i < updates.size(); i++) {
            Update update = updates.get(i);
            Entry entry = update.entry();
            if (entry != null && entry.isTombstone() && replica.holds(entry)) {
                tombstones.add(entry);
            }
            expiries.onUpdate(update);
            owned.onUpdate(update);
        }
        tombstones.enforceLimitsAndSchedule();
    }

    /** State is refused instead. */
    @Override
    public List<Update> evictFor(List<Update> received) {
        return List.of();
    }

    @Override
    public List<Update> onMembersChanged() {

        List<Update> updates = owned.onMembersChanged() ? owned.processDue() : List.of();
        if (!peers.arrived().isEmpty()) {
            droppedValues.scheduleIfDue();
        }
        return updates;
    }

    @Override
    public void onModeSwitched(Mode mode) {
        tombstones.onModeSwitched(mode);
    }

    @Override
    public List<Update> onClockChecked(boolean hasSlept) {
        tombstones.onClockChecked();
        if (hasSlept && !clock.isConfirmed()) {
            expiries.markAllUnconfirmed(clock.ageingLeadMillis());
        }
        return expiries.followClock();
    }

    @Override
    public List<Update> expireDue(long timerMillis) {
        List<Update> expired = expiries.expireDue(timerMillis);
        expired.addAll(owned.processDue());
        return expired;
    }

    @Override
    public List<Update> rewind(NodeId origin, long watermark) {
        return replica.rewind(origin, watermark);
    }

    @Override
    public List<Update> dropHiddenUntil(BooleanSupplier hasRoom) {
        List<Update> updates = expiries.dropHiddenUntil(hasRoom);
        updates.addAll(owned.dropHiddenUntil(hasRoom));
        return updates;
    }

    @Override
    public boolean hasExpiringEntries() {
        return expiries.hasValuesWithLifetime();
    }

    @Override
    public boolean holds(HashedWrite write) {
        return write.keyHash() == HashedWrite.UNKNOWN_KEY
                ? replica.containsVersion(write.version()) && !droppedValues.mayLack(write.version())
                : replica.heldWrites().holds(write);
    }

    @Override
    public boolean hasGivenUp(Version version) {
        return droppedValues.mayLack(version) && replica.capacity().hasRefusedForRoom();
    }

    @Override
    public boolean isUpdatingOwnedValues() {
        return owned.hasDueKeys();
    }

    @Override
    public List<NodeId> awaitedOwners() {
        return owned.awaitedOwners();
    }

    @Override
    public List<Update> onCaughtUpWith(NodeId owner) {
        return owned.onCaughtUpWith(owner);
    }

    @Override
    public void close() {
        tombstones.close();
        owned.close();
    }
}
