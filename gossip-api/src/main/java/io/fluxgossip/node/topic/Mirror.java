package io.fluxgossip.node.topic;

import io.fluxgossip.Diff;
import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Lease;
import io.fluxgossip.node.codec.EntryCodec;
import io.fluxgossip.node.member.Members;
import io.fluxgossip.protocol.context.PendingWrite;
import io.fluxgossip.protocol.context.RecentMap;
import io.fluxgossip.protocol.store.StagedSegments;
import io.fluxgossip.protocol.store.Store;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Computes the writes that make a topic equal to the source of {@link io.fluxgossip.Topic#mirror}. {@link ValueTopic}
 * passes it each {@link Diff} of the source, outside of the loop, and applies the result.
 *
 * <p>A reset compares only the entries that this node holds. A member that was cut off may deliver writes after it,
 * for example those of a second mirror. So the mirror keeps the rows of the source, and corrects <i>late</i> entries:
 * those of absent nodes, and those that were written before the reset or before a member last arrived. Later writes
 * are left alone, so that two mirrors do not overwrite each other for ever. The clocks of members may differ a little,
 * so a write that is dated just after that moment is corrected too, once for each key.
 *
 * <p>The last step of an earlier mirror may still be on its way, and would mix with the rows that this one has left
 * unchanged. So if the topic's last writer is out of reach, the first reset that changes anything writes all rows.
 */
final class Mirror<K, V> {

    /** Largest difference between the clocks from which two members take the timestamps of their writes. */
    private static final long MAX_SKEW_MILLIS = 2_000;

    /** Number of keys whose last correction is remembered. */
    private static final int MAX_CORRECTED = 16_384;

    private final Store store;
    private final EntryCodec<K, V> codec;
    private final LongSupplier clockMillis;
    private final Members members;

    /** Whether the next reset that changes anything writes all rows. The diffs come one after the other. */
    private boolean mustTakeOver;

    /** Null before the first reset, since the other diffs do not say which keys the source has. */
    private volatile @Nullable Source source;

    /**
     * The source since its last reset.
     *
     * @param rows the encoded rows
     * @param resetMillis the time of the reset, by the clock for timestamps
     * @param correctedAtLimit for the keys that were corrected because of the skew of clocks, the limit at that time
     */
    private record Source(Map<Bytes, Bytes> rows, long resetMillis, Map<Bytes, Long> correctedAtLimit) {}

    Mirror(Store store, EntryCodec<K, V> codec, LongSupplier clockMillis, Members members, boolean mayLackStep) {
        this.mustTakeOver = mayLackStep;
        this.members = members;
        this.store = store;
        this.codec = codec;
        this.clockMillis = clockMillis;
    }

    /**
     * Returns the writes for one diff, without those that would change nothing. A reset deletes all keys that the diff
     * does not put. Deletes precede puts, since they make room in a full topic.
     *
     * @param encoded the rows of the diff, as far as the topic could hold them
     */
    Steps.Encoded writesFor(Diff<K, V> diff, Steps.Encoded encoded) {
        Set<Bytes> keysToDelete = new LinkedHashSet<>();
        diff.removed().forEach(key -> keysToDelete.add(codec.encodeKey(key)));
        List<PendingWrite> puts = encoded.writes();
        // The rows are recorded before the store is read, so that this comparison or a correction sees each entry.
        if (encoded.refusal() == null) {
            record(diff.reset(), keysToDelete, puts);
        }
        if (diff.reset()) {
            store.keys().forEachRemaining(keysToDelete::add);
        }
        if (encoded.refusal() == null) {
            puts.forEach(put -> keysToDelete.remove(put.key()));
        } else {
            diff.put().keySet().forEach(key -> keysToDelete.remove(codec.encodeKey(key)));
        }
        List<PendingWrite> deletes = keysToDelete.stream()
                .filter(key -> differs(store.get(key), null))
                .map(key -> new PendingWrite(key, null))
                .toList();
        List<PendingWrite> changed = puts.stream()
                .filter(put -> differs(store.get(put.key()), put.value()))
                .toList();
        if (mustTakeOver && diff.reset() && !(deletes.isEmpty() && changed.isEmpty())) {
            mustTakeOver = false;
            if (deletes.size() + puts.size() <= StagedSegments.MAX_STEP_WRITES) {
                changed = puts;
            }
        }
        return new Steps.Encoded(
                Stream.concat(deletes.stream(), changed.stream()).toList(), encoded.refusal());
    }

    /** Shares the bytes of unchanged rows with the store. */
    private void record(boolean isReset, Set<Bytes> removed, List<PendingWrite> puts) {
        Source current = isReset
                ? new Source(new ConcurrentHashMap<>(), clockMillis.getAsLong(), new RecentMap<>(MAX_CORRECTED))
                : source;
        if (current != null) {
            removed.forEach(current.rows()::remove);
            for (PendingWrite put : puts) {
                Entry held = store.get(put.key());
                Bytes key = held == null ? put.key() : held.key();
                Bytes value = held == null || differs(held, put.value()) ? put.value() : held.value();
                current.rows().put(key, Objects.requireNonNull(value));
            }
            source = current;
        }
    }

    /** Whether the value or delete of a changed key was written before the source's. An expiry is never late. */
    private enum Lateness {
        IN_TIME,
        LATE,
        /** It is late unless the clocks differ. It is corrected once, so that two mirrors do not take turns. */
        DOUBTFUL
    }

    /** Returns those of the changed keys that are to be corrected, and remembers the doubtful ones among them. */
    List<Bytes> takeLate(List<Bytes> changedKeys) {
        List<Bytes> late = new ArrayList<>();
        for (Bytes key : changedKeys) {
            Lateness lateness = latenessOf(key);
            if (lateness == Lateness.LATE || (lateness == Lateness.DOUBTFUL && recordDoubtful(key))) {
                late.add(key);
            }
        }
        return late;
    }

    private Lateness latenessOf(Bytes key) {
        Source current = source;
        Entry held = store.get(key);
        if (current == null || held == null) {
            return current != null ? Lateness.LATE : Lateness.IN_TIME; // Only an old delete arrives without its key.
        }
        if ((!held.isShown() && held.lease() != null)
                || !differs(held, current.rows().get(key))) {
            return Lateness.IN_TIME;
        }
        long limitMillis = limitMillis(current);
        if (held.writtenMillis() < limitMillis || members.isAbsent(held.origin().life())) {
            return Lateness.LATE;
        }
        return held.writtenMillis() < limitMillis + MAX_SKEW_MILLIS ? Lateness.DOUBTFUL : Lateness.IN_TIME;
    }

    /** Returns the time before which a write is late: the last reset, or the last arrival of a member. */
    private long limitMillis(Source current) {
        return Math.max(current.resetMillis(), clockMillis.getAsLong() - members.millisSinceLastArrival());
    }

    /** Records a doubtful write, and returns whether it is the first one of its key at the present limit. */
    private boolean recordDoubtful(Bytes key) {
        Source current = Objects.requireNonNull(source);
        long limitMillis = limitMillis(current);
        Long lastLimit = current.correctedAtLimit().put(key, limitMillis);
        return lastLimit == null || limitMillis - lastLimit > MAX_SKEW_MILLIS;
    }

    /** Returns the writes that make these keys equal to the source, each unless its key changes before. */
    List<PendingWrite> correctionsFor(List<Bytes> keys) {
        return keys.stream().map(this::correctionFor).filter(Objects::nonNull).toList();
    }

    private @Nullable PendingWrite correctionFor(Bytes key) {
        Bytes value = Objects.requireNonNull(source).rows().get(key);
        Lease lease = value == null ? null : codec.parts().lease();
        Entry held = store.get(key);
        return differs(held, value) ? new PendingWrite(key, value, lease, now -> Objects.equals(now, held)) : null;
    }

    /** @param value null if the source has no such row */
    private static boolean differs(@Nullable Entry held, @Nullable Bytes value) {
        return value == null
                ? held != null && !held.isTombstone()
                : held == null || !held.isShown() || !Objects.equals(value, held.value());
    }
}
