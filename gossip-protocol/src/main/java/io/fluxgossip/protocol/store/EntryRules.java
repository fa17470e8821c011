package io.fluxgossip.protocol.store;

import io.fluxgossip.model.Entry;
import io.fluxgossip.model.NodeId;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The kind of the entries in a {@link Replica}, with what it cannot know about them by itself.
 *
 * @param replacesOtherCells tests whether a received entry makes others unnecessary, as cells of a merging topic can.
 *     Those others are removed soon, so such an entry needs no room, up to the limits of the topic once for each writer
 * @param needsKey tests whether a tombstone is a delete by the cleanup of a merging topic that must not become dormant
 * @param onOtherKind receives the origin of an entry that is not kept, because it is an event and the topic has state,
 *     or the reverse
 */
public record EntryRules(
        TopicKind kind, Predicate<Entry> replacesOtherCells, Predicate<Entry> needsKey, Consumer<NodeId> onOtherKind) {

    public static final EntryRules VALUES = new EntryRules(TopicKind.VALUES, _ -> false, _ -> false, _ -> {});

    /** Events expire without a trace, so only digests are compared. */
    public static final EntryRules EVENTS = new EntryRules(TopicKind.EVENTS, _ -> false, _ -> false, _ -> {});

    public static EntryRules ofCells(Predicate<Entry> replacesOtherCells, Predicate<Entry> needsKey) {
        return new EntryRules(TopicKind.MERGING, replacesOtherCells, needsKey, _ -> {});
    }

    public EntryRules reportingOtherKindTo(Consumer<NodeId> listener) {
        return new EntryRules(kind, replacesOtherCells, needsKey, listener);
    }
}
