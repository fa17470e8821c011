package io.fluxgossip.protocol.context;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The change of one key.
 *
 * @param entry the current entry; null if there is none
 * @param previous the entry that it has replaced; null if the key was unknown
 * @param dropped whether the entry was removed because the other members had deleted it and forgotten the delete
 */
public record Update(
        Bytes key, @Nullable Entry entry, @Nullable Entry previous, boolean dropped)
        implements KeyChange<Bytes, Entry> {

    @Override
    public int retainedBytes() {
        return previous == null ? 0 : previous.payloadBytes();
    }

    @Override
    public @Nullable Supplier<Entry> shownEntry() {
        return entry != null && entry.isShown() ? KeyChange.super.shownEntry() : null;
    }

    /** Whether the key is left without a value. */
    public boolean isDelete() {
        return entry == null || entry.isTombstone();
    }

    public static Update of(Entry entry, @Nullable Entry previous) {
        return new Update(entry.key(), entry, previous, false);
    }

    /** Returns the change caused by a delete that contains only the hash of its key. */
    public static Update deleted(Entry previous) {
        return new Update(previous.key(), null, previous, false);
    }

    /** Returns the removal of an entry that other members have deleted, and whose tombstone they have purged. */
    public static Update dropped(Entry previous) {
        return new Update(previous.key(), null, previous, true);
    }
}
