package io.fluxgossip.storm.features;

import static io.fluxgossip.storm.Exemption.NODE_LACKS_ROOM;
import static io.fluxgossip.storm.Exemption.STALENESS_WITHOUT_AN_ABSENT_HOLDER;
import static java.time.Duration.ofMillis;

import io.fluxgossip.Ack;
import io.fluxgossip.Change;
import io.fluxgossip.Codec;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import reactor.core.Disposable;
import reactor.core.Disposables;

/**
 * Checks the promise of {@code staleAfter} against what the subscribers of {@code changes()} have seen: a member that
 * calls itself fresh holds what the members of its {@code Ack} held one limit ago. After the faults, all members with
 * room are fresh.
 */
final class StalenessChecker implements Checker {

    private static final String NAME = "watched";
    private static final int KEYS = 10;

    private final World world;
    private final int limit;
    private final int quorum;

    /** The members that have opened the topic, including those that have ended since. */
    private final Map<Instance, Copy> copies = new LinkedHashMap<>();

    private final Disposable.Composite subscriptions = Disposables.composite();
    private long writtenAt;
    private int writes;

    /** What one member has held, and has reported. */
    private static final class Copy {
        final Topic<String, String> topic;

        /** The rank of each value that a key has had, by the time of its arrival. */
        final Map<String, NavigableMap<Long, Rank>> arrivals = new HashMap<>();

        long lastUpAt;
        boolean isFreshWithHolders;
        boolean isFreshWithQuorum;

        Copy(Topic<String, String> topic, long now) {
            this.topic = topic;
            lastUpAt = now;
        }

        /** Returns the keys of which this member lacks the value that another one had at a time, or a newer one. */
        List<String> lackingOf(Copy other, long time) {
            return other.arrivals.keySet().stream()
                    .filter(key -> rankOf(key, Long.MAX_VALUE).compareTo(other.rankOf(key, time)) < 0)
                    .toList();
        }

        Rank rankOf(String key, long time) {
            Map.Entry<Long, Rank> last =
                    arrivals.getOrDefault(key, new TreeMap<>()).floorEntry(time);
            return last == null ? new Rank(0, "") : last.getValue();
        }
    }

    /** Orders the values of a key. */
    private record Rank(long number, String writer) implements Comparable<Rank> {
        @Override
        public int compareTo(Rank other) {
            return Comparator.comparingLong(Rank::number)
                    .thenComparing(Rank::writer)
                    .compare(this, other);
        }
    }

    StalenessChecker(World world) {
        this.world = world;
        int drawn = List.of(4_000, 10_000, 30_000).get(world.plan.choose("stale after", 3));
        limit = Math.max(drawn, (int) world.roundTrips(roundTripsOfRelays(world.plan)));
        quorum = world.plan.members() / 2 + 1;
    }

    /**
     * "Allow 16 round trips for each maxLinks² members that a check needs, rounded up." A few members that are all
     * connected need no such allowance.
     */
    private static long roundTripsOfRelays(Plan plan) {
        int links = plan.maxLinks();
        return plan.members() - 1 <= Math.min(8, links) ? 0 : 16L * (1 + (plan.members() - 2) / (links * links));
    }

    private boolean isFull(Instance instance) {
        return world.plan.has(Feature.LIMITS) && world.plan.choose(NAME + " is full at " + instance.name, 4) == 0;
    }

    @Override
    public boolean hasEveryMemberRoom() {
        return copies.keySet().stream().noneMatch(this::isFull);
    }

    /** A node whose clock was far ahead writes its values again with lower versions, so keys then have one writer. */
    private boolean areKeysShared() {
        return !world.plan.has(Feature.CLOCKS);
    }

    @Override
    public void open(Instance instance) {
        if (instance.isObserver() || !world.shouldOpen(instance, NAME)) {
            return;
        }
        TopicSpec<String, String> spec = world.configure(TopicSpec.of(NAME, Codec.utf8(), Codec.utf8()), instance);
        Copy copy = new Copy(
                instance.node.topic(isFull(instance) ? spec.maxKeys(KEYS / 2).partial() : spec), world.now());
        copies.put(instance, copy);
        instance.topics.put(NAME, copy.topic);
        copy.topic.changes().subscribe(change -> {
            if (change instanceof Change.Put<String, String> put) {
                Rank rank = areKeysShared()
                        ? new Rank(
                                put.version().timestamp(),
                                put.version().origin().name())
                        : new Rank(Long.parseLong(put.value()), "");
                copy.arrivals.computeIfAbsent(put.key(), key -> new TreeMap<>()).put(world.now(), rank);
            }
        });
        subscriptions.add(copy.topic
                .staleAfter(ofMillis(limit), Ack.holders().orAlone())
                .subscribe(isStale -> copy.isFreshWithHolders = !isStale));
        subscriptions.add(copy.topic
                .staleAfter(ofMillis(limit), Ack.of(quorum))
                .subscribe(isStale -> copy.isFreshWithQuorum = !isStale));
    }

    private List<Instance> running() {
        return copies.keySet().stream()
                .filter(instance -> instance.isUp() && !instance.isLeaving && !world.isPaused(instance))
                .toList();
    }

    private Copy copyOf(Instance instance) {
        return Objects.requireNonNull(copies.get(instance));
    }

    @Override
    public void observe() {
        if (subscriptions.isDisposed()) {
            return;
        }
        copies.forEach((instance, copy) -> copy.lastUpAt = instance.isUp() ? world.now() : copy.lastUpAt);
        List<Instance> running = running();
        running.forEach(this::checkPromise);
        if (!world.areFaultsOver() && !running.isEmpty() && world.now() - writtenAt >= World.TICK / 2) {
            writtenAt = world.now();
            writes++;
            Instance writer = running.get(world.plan.choose("writer" + writes, running.size()));
            String key = areKeysShared() ? "key" + writes % KEYS : writer.name + "@" + writer.startedAt;
            copyOf(writer).topic.put(key, String.valueOf(writes)).subscribe(null, refused -> {});
        }
    }

    private void checkPromise(Instance instance) {
        Copy own = copyOf(instance);
        long then = world.now() - limit - 1;
        int held = 1;
        for (Instance other : copies.keySet()) {
            Copy copy = copyOf(other);
            // A member that has ended since the last observation was up for less than a tick more.
            if (other.equals(instance) || copy.lastUpAt < then - World.TICK) {
                continue;
            }
            List<String> lacking = own.lackingOf(copy, then);
            held += lacking.isEmpty() ? 1 : 0;
            boolean counts = other.isUp() && !other.isLeaving && instance.hasListed(other, then);
            if (own.isFreshWithHolders) {
                world.check(
                        lacking.isEmpty() || STALENESS_WITHOUT_AN_ABSENT_HOLDER.appliesIf(!counts),
                        Check.STALENESS_FRESH_WITHOUT_THE_WRITES_OF_A_HOLDER,
                        () -> instance + " lacks " + lacking + " of " + other + " at " + then);
            }
        }
        if (own.isFreshWithQuorum) {
            world.check(
                    held >= quorum,
                    Check.STALENESS_FRESH_WITHOUT_THE_WRITES_OF_A_QUORUM,
                    () -> instance + " holds the state of fewer than " + quorum + " members at " + then);
        }
    }

    /** Ends the subscriptions, so that the idle cluster also shows that nothing is sent without them. */
    @Override
    public void settled() {
        List<Instance> running = subscriptions.isDisposed() ? List.of() : running();
        for (Instance instance : running) {
            Copy copy = copyOf(instance);
            world.check(
                    (copy.isFreshWithHolders && (copy.isFreshWithQuorum || running.size() < quorum))
                            || NODE_LACKS_ROOM.appliesIf(isFull(instance)),
                    Check.STALENESS_STALE_AFTER_THE_FAULTS,
                    () -> instance + " with a limit of " + limit + " ms: " + instance.node.currentHealth());
        }
        subscriptions.dispose();
    }
}
