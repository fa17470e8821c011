package io.fluxgossip.protocol.store;

import io.fluxgossip.model.Entry;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.context.Update;
import io.fluxgossip.protocol.message.Budget;
import io.fluxgossip.protocol.message.Delta;
import io.fluxgossip.protocol.message.DormantTombstone;
import io.fluxgossip.protocol.message.Message.State;
import io.fluxgossip.protocol.message.PieceReader;
import io.fluxgossip.protocol.message.Run;
import io.fluxgossip.protocol.table.ReceivedRanges;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * What the journal of a replica still lacks. A journal is treated like a peer that receives everything and sends
 * nothing: each batch is created when the previous one is stored, so entries that were superseded meanwhile are not
 * written. Used by the thread that runs the core.
 */
public final class JournalCursor implements PieceReader {

    private static final int PIECE_BYTES = 256 << 10;

    /** Number of removed keys in one batch. */
    private static final int MAX_REMOVED_KEYS = 4_096;

    private final String topic;
    private final Replica replica;
    private final LongUnaryOperator leaseMillis;

    private final NavigableMap<NodeId, ReceivedRanges> told = new TreeMap<>();

    /** Origins with changes that are not in a batch yet. A batch visits only these. */
    private final NavigableSet<NodeId> due;

    /** Origins in the batches that the journal has not stored yet. */
    private final Set<NodeId> underWay = new HashSet<>();

    /** Number of origins in {@link #told} at which those are removed that the replica has forgotten. */
    private int pruneAt;

    /**
     * The key hashes of values that have ended without a write and without a lifetime, such as absorbed cells. They are
     * gone when their tombstones are purged; a restart would bring them back otherwise.
     */
    private final NavigableMap<Version, Long> ended = new TreeMap<>();

    /** How much of each history the journal has taken. */
    private final Map<NodeId, Long> kept = new HashMap<>();

    /** Number of pieces that were not cut, so that each contained all that the journal lacked. */
    private long completePieces;

    /** Number of these pieces that the journal has stored. */
    private long completePiecesKept;

    /**
     * The last value of each key that has ended since the journal was written, by the hash of the key. If nothing is
     * known of the key any more, no segment reports its end.
     */
    private final Map<Long, Version> gone = new HashMap<>();

    /**
     * The position of an empty journal.
     *
     * @param leaseMillis the time by which lifetimes are counted, at a time of inputs
     */
    public JournalCursor(String topic, Replica replica, LongUnaryOperator leaseMillis) {
        this(topic, replica, leaseMillis, origins(replica));
        replica.keyIndex().histories().tellChanges(due::add);
    }

    private JournalCursor(String topic, Replica replica, LongUnaryOperator leaseMillis, NavigableSet<NodeId> due) {
        this.topic = topic;
        this.replica = replica;
        this.leaseMillis = leaseMillis;
        this.due = due;
    }

    /** The replica was read from the journal: there is nothing to write. */
    public void skipAll() {
        underWay.addAll(due);
        for (NodeId origin : due) {
            History history = replica.historyToTell(origin);
            if (history != null) {
                ReceivedRanges ranges = told.computeIfAbsent(origin, first -> new ReceivedRanges());
                ranges.cover(0, history.watermark());
                history.ranges().heldOutOfOrder().forEach(ranges::cover);
            }
        }
        taken();
    }

    /** Returns a cursor that reads all that the replica holds now. Later changes are left to this cursor. */
    public JournalCursor anew() {
        return new JournalCursor(topic, replica, leaseMillis, origins(replica));
    }

    /**
     * Reads the whole replica into another one, as from a journal, when its topic has been closed.
     *
     * @param closedMillis a time of inputs when the topic was open
     */
    public void copyTo(JournalReader reader, long closedMillis) {
        JournalCursor all = anew();
        long lease = leaseMillis.applyAsLong(closedMillis);
        for (State piece = all.next(closedMillis);
                piece != null;
                piece = piece.last() ? null : all.next(closedMillis)) {
            reader.read(piece, lease);
        }
    }

    /** Something has changed. */
    public void changed(List<Update> updates) {
        for (Update update : updates) {
            Entry previous = update.previous();
            if (previous != null && !previous.isTombstone() && isEnd(update.entry())) {
                gone.put(previous.key().longHash(), previous.version());
            }
            Entry entry = update.entry();
            if (previous != null
                    && entry != null
                    && entry.isTombstone()
                    && entry.isSameWriteAs(previous)
                    && entry.ttlMillis() == 0) {
                ended.put(entry.version(), entry.key().longHash());
            } else if (previous != null && entry != null && !ended.isEmpty()) {
                ended.remove(previous.version());
            }
        }
    }

    private static boolean isEnd(@Nullable Entry now) {
        return now == null || (now.isTombstone() && !now.expires());
    }

    /** Whether values have ended that the journal may still contain. */
    public boolean hasGone() {
        while (!ended.isEmpty() && !replica.knows(ended.firstKey())) {
            Map.Entry<Version, Long> purged = ended.pollFirstEntry();
            gone.putIfAbsent(purged.getValue(), purged.getKey());
        }
        return !gone.isEmpty();
    }

    /**
     * An entry was applied. If a repair has put it before the position of this cursor, its history is written again.
     */
    public void applied(Update update) {
        Entry entry = update.entry();
        Entry previous = update.previous();
        if (entry != null && (previous == null || !previous.isSameWriteAs(entry))) {
            ReceivedRanges ranges = told.get(entry.origin());
            if (ranges != null && ranges.covers(entry.timestamp())) {
                told.remove(entry.origin());
                kept.remove(entry.origin());
                due.add(entry.origin());
            }
        }
    }

    /** Returns a condition that holds as soon as the journal has all that the replica holds now, or newer writes. */
    public BooleanSupplier caughtUpWithNow() {
        long before = completePieces;
        return () -> completePiecesKept > before;
    }

    /** The journal has stored the piece that was created last. */
    public void taken() {
        completePiecesKept = completePieces;
        for (NodeId origin : underWay) {
            ReceivedRanges ranges = told.get(origin);
            if (ranges != null) {
                kept.put(origin, ranges.knownUpTo());
            }
        }
        underWay.clear();
        if (told.size() >= pruneAt) {
            told.keySet().removeIf(origin -> replica.historyToTell(origin) == null);
            kept.keySet().retainAll(told.keySet());
            pruneAt = 2 * told.size() + 1;
        }
    }

    /** How much of a history the journal has taken. */
    public long keptUpTo(NodeId origin) {
        return kept.getOrDefault(origin, 0L);
    }

    @Override
    public State next(long nowMillis) {
        Budget budget = new Budget(PIECE_BYTES);
        List<Run> runs = new ArrayList<>();
        List<Run> beyondGaps = new ArrayList<>();
        boolean all = true;
        while (all && !due.isEmpty()) {
            NodeId origin = due.first();
            History history = replica.historyToTell(origin);
            underWay.add(origin);
            all = history == null || cut(history, budget, runs, beyondGaps);
            if (all) {
                due.remove(origin);
            }
        }
        completePieces += all ? 1 : 0;
        if (all && beyondGaps.isEmpty()) {
            takeGone(beyondGaps);
        }
        long lease = leaseMillis.applyAsLong(nowMillis);
        return new State(
                topic, new Delta(runs).toldAt(lease), new Delta(beyondGaps).toldAt(lease), all && gone.isEmpty());
    }

    /** Those that were retired lately among them: that nothing of them counts has to be known as well. */
    private static NavigableSet<NodeId> origins(Replica replica) {
        NavigableSet<NodeId> origins = new TreeSet<>(replica.histories().keySet());
        origins.addAll(replica.latelyRetired());
        return origins;
    }

    /** Returns whether all of it fitted. */
    private boolean cut(History history, Budget budget, List<Run> runs, List<Run> beyondGaps) {
        ReceivedRanges ranges = told.computeIfAbsent(history.origin(), first -> new ReceivedRanges());
        boolean all = cut(history, ranges, 0, history.watermark(), budget, runs);
        for (Map.Entry<Long, Long> range : history.ranges().heldOutOfOrder().entrySet()) {
            all = all && cut(history, ranges, range.getKey(), range.getValue(), budget, beyondGaps);
        }
        return all;
    }

    private static boolean cut(
            History history, ReceivedRanges ranges, long after, long upTo, Budget budget, List<Run> runs) {
        long from = ranges.knownFrom(after);
        if (from >= upTo) {
            return true;
        }
        Run run = budget.isSpent() ? null : history.cut(from, upTo, budget);
        if (run == null) {
            return false;
        }
        runs.add(run);
        ranges.cover(run.after(), run.upTo());
        return run.upTo() == upTo;
    }

    private void takeGone(List<Run> ends) {
        Iterator<Map.Entry<Long, Version>> all = gone.entrySet().iterator();
        while (all.hasNext() && ends.size() < MAX_REMOVED_KEYS) {
            Map.Entry<Long, Version> next = all.next();
            Version last = next.getValue();
            if (!replica.keyIndex().isKnown(next.getKey())) {
                DormantTombstone write = new DormantTombstone(next.getKey(), last.timestamp());
                ends.add(Run.end(last.origin(), write, Math.max(replica.gcWatermark(), last.timestamp())));
            }
            all.remove();
        }
        ends.sort(Comparator.comparing(Run::origin).thenComparingLong(Run::after));
    }
}
