package io.fluxgossip.protocol.topic;

import io.fluxgossip.model.Mode;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.context.Update;
import io.fluxgossip.protocol.event.KeptEvents;
import io.fluxgossip.protocol.message.HashedWrite;
import io.fluxgossip.protocol.store.Replica;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * The retention of an event topic. Events have no owners and no deletes, and their times do not follow the wall clock.
 */
record EventRetention(KeptEvents events, Replica replica) implements Retention {

    @Override
    public void onUpdates(List<Update> updates) {
        events.onReplicaChanged(updates);
    }

    @Override
    public List<Update> evictFor(List<Update> received) {
        return events.makeRoom(received);
    }

    @Override
    public List<Update> onMembersChanged() {
        events.onMembersChanged();
        return List.of();
    }

    @Override
    public void onModeSwitched(Mode mode) {}

    @Override
    public List<Update> onClockChecked(boolean hasSlept) {
        return List.of();
    }

    @Override
    public List<Update> expireDue(long timerMillis) {
        return events.expireDueEvents(timerMillis);
    }

    @Override
    public List<Update> rewind(NodeId origin, long watermark) {
        return events.discardHistory(origin);
    }

    @Override
    public List<Update> dropHiddenUntil(BooleanSupplier hasRoom) {
        return List.of();
    }

    @Override
    public boolean hasExpiringEntries() {
        return true;
    }

    @Override
    public boolean holds(HashedWrite write) {
        return events.hasReceived(write.version());
    }

    @Override
    public boolean hasGivenUp(Version version) {
        return replica.watermark(version.origin()) >= version.timestamp();
    }

    @Override
    public boolean isUpdatingOwnedValues() {
        return false;
    }

    @Override
    public void close() {
        events.close();
    }
}
