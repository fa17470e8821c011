package io.fluxgossip.protocol.store;

import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Limits;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.context.Update;
import io.fluxgossip.protocol.message.Delta;
import io.fluxgossip.protocol.message.DormantTombstone;
import io.fluxgossip.protocol.message.Message.State;
import io.fluxgossip.protocol.message.Segment;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Restores the replica of a durable topic from the records of its journal, which {@link JournalCursor} has produced.
 * The caller passes each record to {@link #read} in order, calls {@link #finish}, and opens the topic with
 * {@link #replicaFor}. Records are merged like the messages of peers, so a record that occurs twice does no harm.
 */
public final class JournalReader {

    /** While a journal is read, this node has not met any member yet, so all origins are treated as departed. */
    static final Predicate<NodeId> NO_MEMBERS = origin -> false;

    /** A journal is read before the settings of its topic are known. */
    private static final TopicConfig UNLIMITED = TopicConfig.of("journal").withLimits(Limits.NONE);

    private static final long CLOCK_TOLERANCE_MILLIS = 1_000;

    private final Replica replica;

    /**
     * The origins that occur both in older records and in a copy. Their waiting segments are kept in full, because the
     * copy may omit a confirmed write that was superseded by a write which a crash then lost.
     */
    private final Set<NodeId> copiedOrigins = new TreeSet<>();

    /** Receives the updates of each merge. They are discarded, since there are no subscribers yet. */
    private final List<Update> discardedUpdates = new ArrayList<>();

    /**
     * Creates a reader with an empty replica.
     *
     * @param self the origin under which this node will write. Its writes before the restart have another origin, and
     *     are treated like those of any departed member.
     */
    public JournalReader(NodeId self) {
        replica = Replica.empty(UNLIMITED, self);
        replica.setMembers(NO_MEMBERS);
    }

    /**
     * Merges the next record of the journal into the replica.
     *
     * @param writtenMillis the time at which the record was written, in cluster time. The remaining lifetimes in
     *     the record are counted from then.
     */
    public void read(State piece, long writtenMillis) {
        merge(piece.delta(), writtenMillis, this::wholeSteps);
        merge(piece.beyondGaps(), writtenMillis, List::of);
        Delta unproven = piece.unproven();
        if (unproven != null) {
            replica.unprovenRanges().replaceAll(unproven);
        }
        piece.retirement().forEach(replica.keyIndex().histories()::markRetiredLast);
    }

    /**
     * Returns the segments that are complete with this one. The rest of a step may follow in a later record, which a
     * crash may have lost. A record states that by a horizon beyond its segment, with or without the end of the step.
     */
    private List<Segment> wholeSteps(Segment segment) {
        boolean isWithinStep = segment.horizon() > segment.upTo() && segment.lastStep() == 0;
        if (segment.after() == 0 && replica.staged().receivedUpTo(segment.origin()) > 0) {
            copiedOrigins.add(segment.origin());
        }
        return replica.staged()
                .offer(isWithinStep ? segment.ordered() : segment, copiedOrigins.contains(segment.origin()));
    }

    /** @param toMerge returns the segments that may be merged now that one has been read */
    private void merge(Delta delta, long writtenMillis, Function<Segment, List<Segment>> toMerge) {
        long lastWrite =
                delta.segments().stream().mapToLong(Segment::upTo).max().orElse(0);
        // A record that seems older than its writes was dated by a clock that was behind.
        long heldMillis = Math.max(writtenMillis, (lastWrite >> Version.COUNTER_BITS) - CLOCK_TOLERANCE_MILLIS);
        for (Segment segment : delta.heldAt(heldMillis).segments()) {
            if (segment.isEnd()) {
                segment.deleted().forEach(write -> applyRemoval(write, segment));
            } else {
                // Owned values stay hidden until their owner is seen again. No timestamp is refused as too high.
                for (Segment whole : toMerge.apply(segment)) {
                    replica.restore(whole.hidden(), discardedUpdates);
                    discardedUpdates.clear();
                }
            }
        }
    }

    /**
     * Applies the record of a value that was removed without leaving a tombstone. The journal may have restored that
     * value or an older one of its key; either is removed.
     */
    private void applyRemoval(DormantTombstone removed, Segment end) {
        KeyIndex keyIndex = replica.keyIndex();
        if (end.hasDroppedValues()) {
            History history = keyIndex.histories().getOrCreate(end.origin());
            history.markDropped(removed.timestamp(), end.dropped());
            keyIndex.histories().retireIfFinished(history);
        }
        Entry held = keyIndex.entries().findByKeyHash(removed.keyHash());
        if (held != null && held.version().compareTo(new Version(removed.timestamp(), end.origin())) <= 0) {
            keyIndex.dropOlderValue(removed, keyIndex.histories().getOrCreate(held.origin()));
            keyIndex.histories().retireIfFinished(keyIndex.histories().getOrCreate(held.origin()));
        }
    }

    /** Removes all that has been read. A part of a journal would bring back the values that its rest deletes. */
    public void discardAll() {
        Histories histories = replica.keyIndex().histories();
        for (History history : List.copyOf(histories.listed().values())) {
            replica.keyIndex().rewind(history, 0);
            histories.retireIfFinished(history);
        }
        histories.forgetRetired();
    }

    /** Hides the values whose lifetime has ended by this time. They are kept, since the clock may be wrong. */
    public void hideExpired(long nowMillis) {
        for (Entry entry : replica.tombstonesAndExpiring()) {
            if (entry.isShown() && entry.isExpiredAt(nowMillis)) {
                replica.replace(entry, entry.hidden(true));
            }
        }
    }

    /** Ends the reading, and drops the steps that are incomplete. */
    public void finish() {
        replica.staged().dropAll();
    }

    /**
     * Returns the replica of the topic, which shares the entries with this reader. Change it only after
     * {@link #finish}.
     */
    public Replica replicaFor(TopicConfig config, EntryRules rules) {
        return new Replica(config, replica.writer(), rules, replica.keyIndex());
    }

    /** Returns what has been read, for readers. */
    public Replica replica() {
        return replica;
    }
}
