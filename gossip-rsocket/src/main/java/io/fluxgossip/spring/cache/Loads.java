package io.fluxgossip.spring.cache;

import java.time.Duration;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds out which values were loaded before an eviction. A load begins when an entry is not found, and ends when it is
 * stored. Safe for any thread; callers synchronize on it to combine several steps.
 *
 * <p>A store that has the {@link Ticket} of its load is judged exactly. Any other store does not show to which load it
 * belongs, so its value is not kept while a load from before an eviction may be under way.
 */
final class Loads {

    /** The owner of loads that end on another thread than they begin on. */
    static final long ANY_THREAD = -1;

    /** A load that takes longer is considered failed. */
    private static final Duration MAX_LOAD_TIME = Duration.ofMinutes(1);

    /** Number of keys whose last eviction is remembered. A method that overlaps more may have missed one of its key. */
    private static final int MAX_RECENT_EVICTIONS = 1_024;

    private final LongSupplier nanos;

    /** The loads that are under way, by key; those that began last are behind. */
    private final Map<Object, Map<Long, Group>> all = new LinkedHashMap<>();

    /** Number of evictions of any key. It may be read without the lock. */
    private final AtomicLong evictions = new AtomicLong();

    /** The last eviction of the keys with each hash code; the latest ones are last. */
    private final Map<Integer, Eviction> recentEvictions = new LinkedHashMap<>();

    /** The last eviction that may have been that of any key. */
    private Eviction lastOfAnyKey = Eviction.NONE;

    /** The number of the last eviction that is no longer among the recent ones. */
    private long lastForgotten;

    /**
     * The last eviction of some keys.
     *
     * @param caller null unless an annotated method of this instance has made it
     * @param previous the number of the last one before it that another caller has made
     */
    private record Eviction(long number, @Nullable Caller caller, long tick, long previous) {
        static final Eviction NONE = new Eviction(0, null, 0, 0);

        Eviction followedBy(long next, @Nullable Caller by) {
            return new Eviction(next, by, Caller.tick(), by != null && by.equals(caller) ? previous : number);
        }

        /** Returns the number of the last eviction that is not known to precede the work of a caller. */
        long numberFor(@Nullable Caller updater) {
            return updater != null && caller != null && updater.follows(caller, tick) ? previous : number;
        }
    }

    /** One load, and the number of evictions before it. */
    record Ticket(Object key, long owner, Group group, long evictions) {}

    /** The loads of one key and owner. */
    static final class Group {
        private int underWay;
        private long sinceNanos;

        /** The number of the last eviction of the key, and its time; 0 without one. */
        private long lastEviction;

        private long evictedNanos;
    }

    /** @param nanos a monotonic clock */
    Loads(LongSupplier nanos) {
        this.nanos = nanos;
    }

    /** @param owner a thread, or {@link #ANY_THREAD} */
    synchronized Ticket begin(Object key, long owner) {
        forgetOld();
        Map<Long, Group> groups = all.remove(key);
        Map<Long, Group> last = groups == null ? new HashMap<>() : groups;
        all.put(key, last);
        Group group = last.computeIfAbsent(owner, first -> new Group());
        group.underWay++;
        group.sinceNanos = nanos.getAsLong();
        return new Ticket(key, owner, group, evictionCount());
    }

    private void forgetOld() {
        long oldest = nanos.getAsLong() - MAX_LOAD_TIME.toNanos();
        Iterator<Map<Long, Group>> eldest = all.values().iterator();
        while (eldest.hasNext() && eldest.next().values().stream().allMatch(group -> group.sinceNanos - oldest < 0)) {
            eldest.remove();
        }
    }

    /** The value of this load is put; returns whether its key was, or may have been, evicted meanwhile. */
    synchronized boolean endsEvicted(Ticket load) {
        if (groupsOf(load.key).get(load.owner) != load.group) {
            return mayBeEvictedSince(load.key, load.evictions);
        }
        end(load.key, load.owner);
        return load.group.lastEviction > load.evictions;
    }

    /** A value of an unknown load is put; returns whether it may have been loaded before an eviction. */
    synchronized boolean endsEvicted(Object key, long thread) {
        Map<Long, Group> groups = groupsOf(key);
        Optional<Group> evicted = Stream.of(thread, ANY_THREAD)
                .flatMap(owner -> Stream.ofNullable(groups.get(owner)))
                .filter(this::mayBeOutdated)
                .findFirst();
        // The evicted load may be one of those that are left.
        evicted.ifPresent(known -> groups.values().stream()
                .filter(group -> group.lastEviction < known.lastEviction)
                .forEach(group -> {
                    group.lastEviction = known.lastEviction;
                    group.evictedNanos = known.evictedNanos;
                }));
        end(key, groups.containsKey(thread) ? thread : ANY_THREAD);
        return evicted.isPresent();
    }

    /** If loads have begun for a minute since the eviction, those from before it have failed. */
    private boolean mayBeOutdated(Group group) {
        return group.lastEviction > 0 && group.sinceNanos - group.evictedNanos < MAX_LOAD_TIME.toNanos();
    }

    private Map<Long, Group> groupsOf(Object key) {
        return all.getOrDefault(key, Map.of());
    }

    private void end(Object key, long owner) {
        Map<Long, Group> groups = groupsOf(key);
        Group group = groups.get(owner);
        if (group != null && --group.underWay == 0) {
            groups.remove(owner);
        }
        if (groups.isEmpty()) {
            all.remove(key);
        }
    }

    /** Returns whether a key may have been evicted since {@link #evictionCount} had this value. */
    boolean mayBeEvictedSince(Object key, long count) {
        return mayBeEvictedSince(key, count, null);
    }

    /** Leaves out an eviction that the caller of an update has put before it. */
    synchronized boolean mayBeEvictedSince(Object key, long count, @Nullable Caller updater) {
        return lastForgotten > count
                || lastOfAnyKey.numberFor(updater) > count
                || recentEvictions.getOrDefault(key.hashCode(), Eviction.NONE).numberFor(updater) > count;
    }

    synchronized void evicted(Object key, @Nullable Caller by) {
        Eviction last = Objects.requireNonNullElse(recentEvictions.remove(key.hashCode()), Eviction.NONE);
        recentEvictions.put(key.hashCode(), last.followedBy(evictions.incrementAndGet(), by));
        if (recentEvictions.size() > MAX_RECENT_EVICTIONS) {
            Iterator<Eviction> eldest = recentEvictions.values().iterator();
            lastForgotten = eldest.next().number;
            eldest.remove();
        }
        outdateLoadsOf(key);
    }

    synchronized void allEvicted(@Nullable Caller by) {
        unknownKeyEvicted(by);
        all.keySet().forEach(this::outdateLoadsOf);
    }

    /** Records the eviction of a key that no load has, but that a running update may be about to put. */
    synchronized void unknownKeyEvicted(@Nullable Caller by) {
        lastOfAnyKey = lastOfAnyKey.followedBy(evictions.incrementAndGet(), by);
    }

    private void outdateLoadsOf(Object key) {
        for (Group group : groupsOf(key).values()) {
            group.lastEviction = evictionCount();
            group.evictedNanos = nanos.getAsLong();
        }
    }

    long evictionCount() {
        return evictions.get();
    }
}
