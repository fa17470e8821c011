package io.fluxgossip.protocol.topic;

import io.fluxgossip.model.Entry;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.Update;
import io.fluxgossip.protocol.store.Replica;
import org.jspecify.annotations.Nullable;

/**
 * Remembers when this node last applied a write to one topic, so that a leave can tell whether a member that no longer
 * answers has missed one. A member has not missed its own writes, so the time before the last writer's is kept too.
 */
public final class LastWrites {

    private final CoreContext context;
    private final Replica replica;
    private boolean hasDeletedLastingValue;
    private @Nullable NodeId lastWriter;
    private long lastMillis;
    private long lastOfOthersMillis;

    LastWrites(CoreContext context, Replica replica) {
        this.context = context;
        this.replica = replica;
    }

    /** Records a write of the application on this node. */
    public void onLocalWrite(Update update) {
        recordIfLasting(update, update.previous() == null ? update.isDelete() : deletesLastingValue(update));
    }

    void onReceived(Update update) {
        recordIfLasting(update, deletesLastingValue(update));
    }

    private void recordIfLasting(Update update, boolean isLastingDelete) {
        hasDeletedLastingValue |= isLastingDelete;
        Entry entry = update.entry();
        if (entry != null && (isLastingDelete || !(entry.isTombstone() || entry.isOwned()))) {
            record(entry.origin(), context.nowMillis());
        }
    }

    private boolean deletesLastingValue(Update update) {
        Entry previous = update.previous();
        Entry delete = update.entry();
        return update.isDelete()
                && previous != null
                && !previous.isTombstone()
                && !previous.isOwned()
                && (delete == null || !delete.expires() || !replica.needsKey(delete));
    }

    private void record(NodeId origin, long nowMillis) {
        if (lastWriter == null || !lastWriter.equals(origin)) {
            lastWriter = origin;
            lastOfOthersMillis = lastMillis;
        }
        lastMillis = nowMillis;
    }

    /** Returns when the last write was applied that is not of this member; 0 if there was none. */
    public long lastMillisBesides(NodeId member) {
        return lastWriter != null && lastWriter.life().equals(member) ? lastOfOthersMillis : lastMillis;
    }

    /**
     * Whether this node has applied the delete of a value that would not have ended with its owner anyway, or has
     * itself deleted an unknown one. The delete of a replaced cell removes no value.
     */
    public boolean hasDeletedLastingValue() {
        return hasDeletedLastingValue;
    }
}
