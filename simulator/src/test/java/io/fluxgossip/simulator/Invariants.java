package io.fluxgossip.simulator;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Digest;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Fingerprint;
import io.fluxgossip.model.Lease;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.context.Update;
import io.fluxgossip.protocol.store.Replica;
import io.fluxgossip.storm.Coverage;
import io.fluxgossip.storm.Exemption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks the invariants of docs/internals/protocol.md after every event, at the node that handled it. It records every
 * write and its time, and so knows what each node should hold.
 */
public final class Invariants implements Observer {

    /** The invariants, which a storm counts. */
    public enum Check {
        TIMESTAMPS_INCREASE,
        CHANGE_HAS_THE_REPLACED_ENTRY,
        REMOVAL_HAS_ITS_CAUSE,
        REMOVED_VALUE_IS_DELETED_OR_EXPIRED,
        VERSIONS_INCREASE,
        COVERED_WRITE_IS_KNOWN,
        COVERED_VALUE_IS_HELD,
        EXPIRED_VALUE_IS_HIDDEN,
        PURGED_KEY_STAYS_DELETED,
        WATERMARKS_NEVER_DECREASE,
        NO_WATERMARK_IS_AHEAD_OF_ITS_ORIGIN,
        CHANGES_ADD_UP_TO_THE_STATE
    }

    /** Maximum clock skew plus timer delay, in microseconds. */
    private long slackMicros = 500_000;

    /** Maximum time in microseconds that an update is in flight or a node is paused. Lifetimes do not include it. */
    private long maxDelayMicros = 10_000_000;

    /**
     * Sum of all forward clock steps in microseconds. Values may expire, and tombstones be purged, this much too early.
     */
    private long forwardStepsMicros;

    /** A replica with an unchanged fingerprint is checked once in this number of events. */
    private int fullCheckEvery = 16;

    private boolean isStrict;

    private final LongSupplier micros;

    /** Minimum lifetime of tombstones, by topic. Topics that are not listed keep them forever. */
    private final Map<String, Duration> tombstoneTtls = new HashMap<>();

    private final Map<String, Writes> writes = new TreeMap<>();
    private final Map<NodeId, Observations> observations = new HashMap<>();
    private long steps;

    /** Purged tombstones, by the node that purged them. */
    private final Map<NodeId, Map<Version, PurgedTombstone>> purgedTombstones = new HashMap<>();

    /** All writes to one topic. */
    private static final class Writes {
        final Map<Version, Written> all = new HashMap<>();

        /** The write with the highest version, by key. */
        final Map<Bytes, Written> winners = new TreeMap<>();

        /** All writes, by key. */
        final Map<Bytes, List<Written>> byKey = new HashMap<>();

        /** The timestamp of the last write, by origin. */
        final Map<NodeId, Long> last = new TreeMap<>();
    }

    /**
     * A purged tombstone.
     *
     * @param covered the digest of the node that purged it. Older values that it covers must stay deleted while that
     *     node has the topic open.
     */
    private record PurgedTombstone(String topic, Entry tombstone, Digest covered) {}

    private record Written(Entry entry, long atMicros) {
        boolean endsWithoutDelete() {
            return entry.expires();
        }
    }

    /** The observations of one run of a node. */
    private static final class Observations {
        final Map<String, Map<NodeId, Long>> watermarks = new TreeMap<>();

        /**
         * The origin under which the node writes, by topic. A new history may reset the watermarks of other origins.
         */
        final Map<String, NodeId> writers = new HashMap<>();

        /** The newest entry ever reported for each key. It may have been dropped or purged since. */
        final Map<String, Map<Bytes, Entry>> newest = new TreeMap<>();

        /** The entries that have a value, as subscribers see them. */
        final Map<String, Map<Bytes, Entry>> mirror = new TreeMap<>();

        /** The fingerprint of each topic at its last check. */
        final Map<String, Fingerprint> sums = new HashMap<>();
    }

    /** Histories that nodes began after their first. Dormant tombstones are rewritten there without a change event. */
    private final Set<NodeId> laterHistories = new HashSet<>();

    public Invariants(LongSupplier micros) {
        this.micros = micros;
    }

    /** Allows tombstones of this topic to be purged after the given time. */
    public void setTombstoneTtl(String topic, Duration atLeast) {
        tombstoneTtls.put(topic, atLeast);
    }

    /** Allows for this clock skew, and for updates that are in flight, or nodes that are paused, for this long. */
    public void allow(Duration skew, Duration maxDelay) {
        slackMicros += skew.toNanos() / 1_000;
        maxDelayMicros = maxDelay.toNanos() / 1_000;
    }

    /** Records a forward clock step, by which values may expire and tombstones may be purged earlier. */
    public void recordForwardStep(Duration forward) {
        forwardStepsMicros += forward.toNanos() / 1_000;
    }

    /** Forbids {@link Exemption#SUPERSEDED_VALUE_SEEMS_DELETED}. */
    public void beStrict() {
        isStrict = true;
    }

    /** Checks unchanged replicas only once in this number of events, which speeds up runs with many restarts. */
    public void checkUnchangedEvery(int oneIn) {
        fullCheckEvery = oneIn;
    }

    /** Discards the observations of a closed topic, because the node starts empty if it opens the topic again. */
    public void closed(NodeView node, String topic) {
        Observations observed = observationsOf(node);
        observed.watermarks.remove(topic);
        observed.newest.remove(topic);
        observed.mirror.remove(topic);
        observed.sums.remove(topic);
        purgedTombstones(node).values().removeIf(purged -> purged.topic().equals(topic));
    }

    private Map<Version, PurgedTombstone> purgedTombstones(NodeView node) {
        return purgedTombstones.computeIfAbsent(node.id(), unknown -> new HashMap<>());
    }

    private Writes writes(String topic) {
        return writes.computeIfAbsent(topic, unknown -> new Writes());
    }

    @Override
    public void wrote(NodeView node, String topic, Entry entry) {
        wrote(node, topic, new Written(entry, micros.getAsLong()));
    }

    private void wrote(NodeView node, String topic, Written written) {
        Writes to = writes(topic);
        Entry entry = written.entry();
        to.all.put(entry.version(), written);
        to.byKey.computeIfAbsent(entry.key(), unknown -> new ArrayList<>()).add(written);
        to.winners.merge(entry.key(), written, (held, now) -> isLater(now.entry(), held.entry()) ? now : held);
        Long last = to.last.put(entry.origin(), entry.timestamp());
        check(last == null || last < entry.timestamp(), node, Check.TIMESTAMPS_INCREASE, entry);
    }

    /** Compares versions independently of the production code, so that a bug there is not repeated here. */
    private static boolean isLater(Entry one, Entry other) {
        Version a = one.version();
        Version b = other.version();
        return a.timestamp() > b.timestamp()
                || (a.timestamp() == b.timestamp() && a.origin().compareTo(b.origin()) > 0);
    }

    @Override
    public void changed(NodeView node, Effect.Changed changed) {
        String topic = changed.topic();
        Map<Bytes, Entry> mirror = observationsOf(node).mirror.computeIfAbsent(topic, unknown -> new HashMap<>());
        for (Update update : changed.updates()) {
            Entry entry = update.entry();
            recordRestampedWrite(node, topic, update);
            Entry before = entry == null || entry.isTombstone()
                    ? mirror.remove(update.key())
                    : mirror.put(update.key(), entry);
            check(
                    Objects.equals(before, withValue(update.previous())),
                    node,
                    Check.CHANGE_HAS_THE_REPLACED_ENTRY,
                    Arrays.asList(update, before));
            if (before != null && withValue(entry) == null) {
                check(hasItsCause(topic, entry), node, Check.REMOVAL_HAS_ITS_CAUSE, update);
                check(
                        isDeletedOrExpired(topic, before, entry) || maySeemDeleted(topic, before),
                        node,
                        Check.REMOVED_VALUE_IS_DELETED_OR_EXPIRED,
                        update);
            }
            if (entry != null) {
                checkVersionRises(node, topic, entry, update);
            }
        }
    }

    /** Returns whether the entry that ended a value shows the true cause: a delete or an expiry. */
    private boolean hasItsCause(String topic, @Nullable Entry now) {
        return now == null
                || now.expires()
                        != Objects.requireNonNull(writes(topic).all.get(now.version()))
                                .entry()
                                .isTombstone();
    }

    private static @Nullable Entry withValue(@Nullable Entry entry) {
        return entry == null || entry.isTombstone() ? null : entry;
    }

    /** Returns whether the replica knows this write or a newer one of its key, or may have purged its tombstone. */
    public boolean holdsAtLeast(Replica replica, String topic, Entry entry) {
        Entry held = replica.get(entry.key());
        if (held != null && !isLater(entry, held)) {
            return true;
        }
        return writes(topic).byKey.getOrDefault(entry.key(), List.of()).stream()
                .filter(written -> !isLater(entry, written.entry()))
                .anyMatch(written -> replica.containsVersion(written.entry().version())
                        || ((written.entry().isTombstone() || isExpired(written))
                                && mayBePurged(topic, written.entry())));
    }

    /** Returns whether the value has expired, or a newer write to its key is a delete or has expired. */
    private boolean isDeletedOrExpired(String topic, Entry value, @Nullable Entry now) {
        if (now != null && now.version().equals(value.version())) {
            return isExpired(Objects.requireNonNull(writes(topic).all.get(value.version())));
        }
        return writes(topic).byKey.getOrDefault(value.key(), List.of()).stream()
                .anyMatch(written ->
                        !isLater(value, written.entry()) && (written.entry().isTombstone() || isExpired(written)));
    }

    private boolean maySeemDeleted(String topic, Entry value) {
        Written winner = Objects.requireNonNull(writes(topic).winners.get(value.key()));
        return Exemption.SUPERSEDED_VALUE_SEEMS_DELETED.appliesIf(
                !isStrict && isLater(winner.entry(), value) && mayBePurged(topic, value));
    }

    private boolean isExpired(Written written) {
        return written.endsWithoutDelete()
                && micros.getAsLong() + forwardStepsMicros - written.atMicros()
                        >= (written.entry().ttlMillis() - 1) * 1_000;
    }

    private boolean mayBePurged(String topic, Entry entry) {
        Duration ttl = tombstoneTtls.get(topic);
        Written written = writes(topic).all.get(entry.version());
        return ttl != null
                && written != null
                && micros.getAsLong() + forwardStepsMicros - written.atMicros() + slackMicros >= ttl.toNanos() / 1_000;
    }

    /** Checks that the versions of a key increase, except after a purge, an expiry, a restamping or a clock step. */
    private void checkVersionRises(NodeView node, String topic, Entry entry, Update update) {
        Map<Bytes, Entry> newest = observationsOf(node).newest.computeIfAbsent(topic, unknown -> new HashMap<>());
        Entry last = newest.get(entry.key());
        boolean isLater = last == null || isLater(entry, last);
        boolean isExpiry = last != null
                && last.expires()
                && entry.isTombstone()
                && last.version().equals(entry.version());
        boolean isPurged = update.previous() == null && last != null && mayBePurged(topic, last);
        boolean isRedated = last != null
                && isDatedAhead(last.timestamp())
                && isOfLaterHistory(entry, node)
                && Objects.equals(entry.value(), last.value());
        boolean isExtended = last != null && isExtendedByALeap(last, entry);
        check(
                isLater || isExpiry || isPurged || Exemption.CLOCK_WAS_SET.appliesIf(isRedated || isExtended),
                node,
                Check.VERSIONS_INCREASE,
                entry);
        newest.put(entry.key(), entry);
    }

    /** Whether the same value is reported again with a later end, by no more than clocks were set forward. */
    private boolean isExtendedByALeap(Entry last, Entry now) {
        Lease before = last.lease();
        Lease after = now.lease();
        return before != null
                && after != null
                && now.version().equals(last.version())
                && now.value() != null
                && Objects.equals(now.value(), last.value())
                && after.endMillis() > before.endMillis()
                && after.endMillis() - before.endMillis() <= forwardStepsMicros / 1_000;
    }

    @Override
    public void stepped(NodeView node) {
        boolean all = ++steps % fullCheckEvery == 0;
        for (String topic : node.core().topics()) {
            Replica replica = node.replica(topic);
            Fingerprint sums = replica.fingerprint();
            if (sums.equals(observationsOf(node).sums.put(topic, sums)) && !all) {
                continue;
            }
            recordPurgedTombstones(node, topic, replica);
            checkDigestCoverage(node, topic, replica);
            replica.checkConsistency();
            checkExpiredValuesAreHidden(node, topic);
            checkWatermarks(node, topic, replica);
        }
    }

    private void recordPurgedTombstones(NodeView node, String topic, Replica replica) {
        for (Entry newest :
                observationsOf(node).newest.getOrDefault(topic, Map.of()).values()) {
            if (newest.isTombstone()
                    && !replica.containsVersion(newest.version())
                    && replica.get(newest.key()) == null) {
                purgedTombstones(node)
                        .computeIfAbsent(
                                newest.version(), unknown -> new PurgedTombstone(topic, newest, replica.digest()));
            }
        }
    }

    private void checkDigestCoverage(NodeView node, String topic, Replica replica) {
        for (Written winner : writes(topic).winners.values()) {
            Version version = winner.entry().version();
            if (replica.watermark(version.origin()) >= version.timestamp()) {
                boolean isKnown = replica.containsVersion(version);
                boolean isGone = winner.entry().isTombstone() || isExpired(winner);
                check(
                        isKnown || (isGone && mayBePurged(topic, winner.entry())),
                        node,
                        Check.COVERED_WRITE_IS_KNOWN,
                        winner);
                Entry held = withValue(replica.get(winner.entry().key()));
                check(
                        isGone || (held != null && held.version().equals(version)) || winner.endsWithoutDelete(),
                        node,
                        Check.COVERED_VALUE_IS_HELD,
                        winner);
            }
        }
    }

    /** Checks that an expired value is visible no longer than the time in flight and the pauses of the node allow. */
    private void checkExpiredValuesAreHidden(NodeView node, String topic) {
        for (Entry shown :
                observationsOf(node).mirror.getOrDefault(topic, Map.of()).values()) {
            Written written = Objects.requireNonNull(writes(topic).all.get(shown.version()));
            if (shown.expires()) {
                long expiryMicros = written.atMicros() + shown.ttlMillis() * 1_000;
                check(micros.getAsLong() - expiryMicros < maxDelayMicros, node, Check.EXPIRED_VALUE_IS_HIDDEN, shown);
            }
        }
    }

    /** Checks at the end of a run that no key has reappeared whose tombstone was purged by a node that is still up. */
    public void checkNoResurrection(Collection<SimulatedNode> living) {
        living.stream()
                .flatMap(node -> purgedTombstones(node).values().stream())
                .forEach(purged -> living.forEach(node -> checkStaysDeleted(node, purged)));
    }

    private static void checkStaysDeleted(SimulatedNode node, PurgedTombstone purged) {
        Entry held = node.core().isOpen(purged.topic())
                ? withValue(node.replica(purged.topic()).get(purged.tombstone().key()))
                : null;
        boolean rose = held != null
                && isLater(purged.tombstone(), held)
                && purged.covered().covers(held.version());
        check(!rose, node, Check.PURGED_KEY_STAYS_DELETED, purged);
    }

    private void checkWatermarks(NodeView node, String topic, Replica replica) {
        Map<NodeId, Long> seen = observationsOf(node).watermarks.computeIfAbsent(topic, unknown -> new TreeMap<>());
        if (!replica.writer().equals(observationsOf(node).writers.put(topic, replica.writer()))) {
            seen.clear();
        }
        writes(topic).last.forEach((origin, last) -> {
            long watermark = replica.watermark(origin);
            Long before = seen.put(origin, watermark);
            check(before == null || before <= watermark, node, Check.WATERMARKS_NEVER_DECREASE, origin);
            check(
                    watermark <= last || Exemption.WRITES_WERE_RESTAMPED.appliesIf(laterHistories.contains(origin)),
                    node,
                    Check.NO_WATERMARK_IS_AHEAD_OF_ITS_ORIGIN,
                    origin);
        });
    }

    /** Records the writes by which a node copies its entries to a new history. */
    private void recordRestampedWrite(NodeView node, String topic, Update update) {
        Entry entry = update.entry();
        Entry first = update.previous();
        Map<Version, Written> all = writes(topic).all;
        if (entry != null && first != null && isOfLaterHistory(entry, node) && !all.containsKey(entry.version())) {
            Written original = Objects.requireNonNull(all.get(first.version()));
            // A value that has expired is copied without its value, and is no delete.
            Entry copy = new Entry(
                    entry.key(),
                    original.entry().value(),
                    entry.timestamp(),
                    entry.origin(),
                    entry.lease(),
                    entry.seenMillis());
            wrote(node, topic, new Written(copy, original.atMicros()));
            laterHistories.add(entry.origin());
        }
    }

    /** Whether a node wrote this after it had begun another history than its first. */
    private static boolean isOfLaterHistory(Entry entry, NodeView node) {
        return entry.origin().name().equals(node.id().name()) && !entry.origin().equals(node.id());
    }

    /** Returns whether a timestamp is in the future, in which case its writer restamps the write in a new history. */
    private boolean isDatedAhead(long timestamp) {
        return (timestamp >>> Version.COUNTER_BITS) - VirtualWorld.EPOCH_MILLIS > micros.getAsLong() / 1_000;
    }

    /** Checks at the end of a run that the reported changes add up to the state of the node. */
    public void checkChangesMatchState(SimulatedNode node) {
        for (String topic : node.core().topics()) {
            Map<Bytes, Entry> held = new HashMap<>();
            node.replica(topic).liveEntries().forEach(entry -> held.put(entry.key(), entry));
            Map<Bytes, Entry> mirror = observationsOf(node).mirror.getOrDefault(topic, Map.of());
            check(held.equals(mirror), node, Check.CHANGES_ADD_UP_TO_THE_STATE, topic);
        }
    }

    private Observations observationsOf(NodeView node) {
        return observations.computeIfAbsent(node.id(), unknown -> new Observations());
    }

    private static void check(boolean holds, NodeView node, Check invariant, Object about) {
        Coverage.count(invariant);
        if (!holds) {
            throw new AssertionError(invariant + ": violated at " + node.id() + " by " + about);
        }
    }
}
