package io.fluxgossip.storm.features;

import static io.fluxgossip.storm.Exemption.NODE_LACKS_ROOM;
import static io.fluxgossip.storm.Exemption.OWNED_VALUE_WAS_DISPLACED;
import static io.fluxgossip.storm.Exemption.OWNER_IS_LEAVING;
import static io.fluxgossip.storm.Exemption.READY_AMONG_UNREACHABLE_MEMBERS;
import static io.fluxgossip.storm.Exemption.READY_WITHOUT_AN_UNKNOWN_OR_DEPARTED_MEMBER;
import static io.fluxgossip.storm.Exemption.READY_WITHOUT_ROOM;
import static java.time.Duration.ofMillis;

import io.fluxgossip.Change;
import io.fluxgossip.MergingSpec;
import io.fluxgossip.ReadableTopic;
import io.fluxgossip.TopicSettings;
import io.fluxgossip.model.Fsync;
import io.fluxgossip.model.GossipException;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.Version;
import io.fluxgossip.model.WriteRefusedException;
import io.fluxgossip.storm.Coverage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The checks that all topics with keys share. A subclass says which writes a node shows, and whether the values of a
 * node account for a write. This class demands that a node accounts for every write that it has once held, in snapshots
 * and in each element of {@code changes()}, and that every surviving write reaches all members with room.
 *
 * @param <T> the kind of topic
 */
abstract class TopicChecker<T extends ReadableTopic<String, ?>> implements Checker {

    /** Time by which nodes may disagree about the end of a lifetime in a network without faults. */
    private static final int EXPIRY_TOLERANCE = 2_000;

    private static final int FEW_TOMBSTONES = 2;

    final World world;
    final Plan plan;
    final String name;
    final List<Write> writes = new ArrayList<>();
    final Map<Instance, T> topics = new LinkedHashMap<>();

    private final Map<String, List<Write>> byKey = new TreeMap<>();
    private final Map<Instance, Map<String, ?>> lastSeen = new HashMap<>();
    private final Map<Instance, List<Write>> lastShown = new HashMap<>();
    private final Map<Instance, Long> openedAt = new HashMap<>();
    private final Map<Instance, Long> fullAt = new HashMap<>();
    private final Set<Instance> ready = new HashSet<>();

    /** Time in which a write to this topic has to reach all members. */
    private final long spread;

    TopicChecker(World world, String name) {
        this.world = world;
        this.plan = world.plan;
        this.name = name;
        this.spread = plan.stretched(World.SPREAD);
    }

    abstract T openOn(Instance instance);

    /** Returns the writes that a value of a key certainly contains, and reports what no write explains. */
    abstract List<Write> shownIn(Instance instance, String key, Object value);

    /**
     * Whether a value of a node contains the write, or the manual gives a reason why it does not.
     *
     * @param value the value of the write's key; null if it has none
     */
    abstract boolean accountsFor(Instance instance, @Nullable Object value, Write write);

    /** Returns the writes that the values of a node certainly contain. */
    final List<Write> shown(Instance instance) {
        List<Write> shown = new ArrayList<>();
        new TreeMap<String, Object>(topic(instance).snapshot())
                .forEach((key, value) -> shown.addAll(shownIn(instance, key, value)));
        return shown;
    }

    final boolean accountsFor(Instance instance, Write write) {
        return accountsFor(instance, topic(instance).get(write.key), write);
    }

    /** Returns the number of entries that a settled member needs at most. */
    abstract long entriesNeeded(Instance instance);

    abstract Mono<Version> writeNewKey(T topic, String key);

    final T topic(Instance instance) {
        return Objects.requireNonNull(topics.get(instance));
    }

    final <S extends TopicSettings<S>> S configure(S defaults, Instance instance) {
        S spec = world.configure(defaults, instance);
        if (instance.isObserver()) {
            return spec;
        }
        spec = plan.slowMode().map(spec::mode).orElse(spec).maxKeys(maxKeys(instance));
        spec = isPartial(instance) ? spec.partial() : spec;
        spec = plan.has(Feature.FEW_TOMBSTONES) ? spec.maxTombstones(FEW_TOMBSTONES) : spec;
        return plan.has(Feature.DURABLE)
                ? spec.durable(syncsEachWrite() ? Fsync.eachWrite() : Fsync.every(ofMillis(fsyncInterval())))
                : spec;
    }

    /** Adds the settings of a merging topic, whose writes are all owned, all expire, or all stay. */
    final <M> MergingSpec<M> configureMerging(MergingSpec<M> defaults, Instance instance) {
        MergingSpec<M> spec = configure(defaults, instance);
        return isAllOwned() ? spec.owned() : commonLifetime() > 0 ? spec.expiring(ofMillis(commonLifetime())) : spec;
    }

    final Write mergingWrite(Instance instance, String key, String value) {
        Write write = new Write(world, instance, key, value);
        write.isOwned = isAllOwned();
        write.lifetime = commonLifetime();
        return write;
    }

    final boolean hasLeases() {
        return isAllOwned() || commonLifetime() > 0;
    }

    private boolean isAllOwned() {
        return plan.has(Feature.OWNERS) && plan.choose("ends " + name, 3) == 0;
    }

    private int commonLifetime() {
        if (!plan.has(Feature.LIFETIMES) || plan.choose("ends " + name, 3) != 1) {
            return 0;
        }
        return plan.has(Feature.LONG_LIFETIMES) ? 72_000_000 : 5_000 + plan.choose(name, 60_000);
    }

    private int maxKeys(Instance instance) {
        String label = "limit " + name + plan.choose("equal limits", 2) * instance.number;
        return plan.has(Feature.LIMITS) && !instance.isObserver()
                ? 2 + plan.choose(label, name.equals("values") ? 6 : 12)
                : 100_000;
    }

    private boolean isPartial(Instance instance) {
        return plan.has(Feature.PARTIAL) && plan.choose("partial " + instance.name, 2) == 0;
    }

    private int fsyncInterval() {
        return 50 + plan.choose("fsync interval", 950);
    }

    private boolean syncsEachWrite() {
        return plan.has(Feature.DURABLE) && plan.choose("fsync", 2) == 0;
    }

    final boolean isFull(Instance instance) {
        return (plan.has(Feature.LIMITS) && mostEntries(instance) >= maxKeys(instance))
                || (plan.has(Feature.BUDGETS) && instance.isHeapFull());
    }

    /**
     * Estimates the most entries that a node holds. No method counts those of a merging topic: "Each node that
     * writes a key has an entry of its own", and a key may have one more for the nodes that have left.
     */
    long mostEntries(Instance instance) {
        return writes.stream()
                        .filter(write -> !write.isRefused)
                        .map(write -> List.of(write.writer, slotOf(write)))
                        .distinct()
                        .count()
                + writes.stream().map(this::slotOf).distinct().count();
    }

    /** Returns the key of a write, together with its element in a set. */
    String slotOf(Write write) {
        return write.key;
    }

    final boolean hasRunningLifetimes() {
        return holders().stream()
                        .flatMap(member -> lastShown.getOrDefault(member, List.of()).stream())
                        .anyMatch(write -> write.lifetime > 0)
                || writes.stream()
                        .anyMatch(write -> write.lifetime > 0
                                && world.now() < write.appliedAt + write.lifetime + EXPIRY_TOLERANCE);
    }

    /** Checks the members that may be full by writing a new key: one that accepts it had room for what it lacks. */
    final void checkThatRoomIsUsed() {
        for (Instance member : holders()) {
            List<Write> lacking = writes.stream()
                    .filter(write -> write.survives() && !accountsFor(member, write))
                    .toList();
            if (!hasRoom(member) && !lacking.isEmpty()) {
                String before = describe(member);
                Coverage.count(Check.WRITE_LACKS_DESPITE_ROOM);
                // Entries differ in size, so a heap has to accept several.
                Flux.range(0, plan.has(Feature.BUDGETS) ? 4 : 1)
                        .concatMap(number -> writeNewKey(topic(member), "new" + number))
                        .subscribe(
                                null,
                                refused -> {},
                                () -> world.check(
                                        false,
                                        name,
                                        Check.WRITE_LACKS_DESPITE_ROOM,
                                        () -> before + " without " + lacking));
            }
        }
    }

    /** Returns the members that are up and have the topic open. */
    final List<Instance> holders() {
        return topics.keySet().stream()
                .filter(one -> one.isUp() && !one.isObserver())
                .toList();
    }

    /** Whether the node has had room for so long that it must have requested and received what it had refused. */
    final boolean hasRoom(Instance instance) {
        return fullAt.getOrDefault(instance, Long.MIN_VALUE) < world.now() - 2 * spread;
    }

    @Override
    public final void open(Instance instance) {
        if (!world.shouldOpen(instance, name)) {
            return;
        }
        Map<Instance, List<Write>> before = new LinkedHashMap<>();
        holders().forEach(member -> before.put(member, shown(member)));
        T topic = openOn(instance);
        topics.put(instance, topic);
        instance.topics.put(name, topic);
        openedAt.put(instance, world.now());
        if (plan.has(Feature.LIMITS)) {
            world.log(instance + " opens " + name + " with maxKeys " + maxKeys(instance));
        }
        List<Instance> established =
                before.keySet().stream().filter(world::isKnownToAll).toList();
        topic.ready().subscribe(null, closed -> {}, () -> onReady(instance, before, established));
        if (!instance.isObserver()) {
            topic.changes().subscribe(change -> onChange(instance, change));
        }
    }

    /** Checks one element against the writes that the node had held before this moment. */
    private void onChange(Instance member, Change<String, ?> change) {
        if (change instanceof Change.Put<String, ?> put) {
            onElement(member, put.key(), put.value());
        } else if (change instanceof Change.Removed<String, ?> removed) {
            onElement(member, removed.key(), null);
        }
    }

    private void onElement(Instance member, String key, @Nullable Object value) {
        if (!member.isUp() || key.startsWith("new")) {
            return;
        }
        forgetDisplacedWrites(member);
        for (Write write : byKey.getOrDefault(key, List.of())) {
            if (write.holders.getOrDefault(member, Long.MAX_VALUE) >= world.now()) {
                continue;
            }
            world.check(
                    accountsFor(member, value, write)
                            || OWNER_IS_LEAVING.appliesIf(write.isOwned && write.writer.isLeaving),
                    name,
                    Check.SUBSCRIBER_SEES_A_WRITE_UNDONE,
                    () -> member + " emits " + key + "=" + value + ", which does not account for " + write);
        }
        List<Write> shown = value == null ? List.of() : shownIn(member, key, value);
        checkReturnedOwners(member, key, shown);
        shown.forEach(write -> write.emittedAt.put(member, world.now()));
        shown.forEach(write -> write.holders.putIfAbsent(member, world.now()));
    }

    /** Of an owner that reconnects, only "the values that it still has are back". */
    private void checkReturnedOwners(Instance member, String key, List<Write> shown) {
        for (Write owned : writesOf(key).filter(write -> write.isOwned).toList()) {
            long returnedAt =
                    member.listedSince.getOrDefault(owned.writer.node.id().life(), Long.MIN_VALUE);
            boolean wasHidden = owned.holders.getOrDefault(member, Long.MAX_VALUE) < returnedAt;
            boolean wasRemoved = wasHidden
                    && writesOf(key)
                            .filter(later -> later.holders.getOrDefault(owned.writer, Long.MAX_VALUE) < returnedAt)
                            .anyMatch(later -> later.writer.equals(owned.writer) && removes(later, owned));
            if (wasRemoved) {
                world.check(
                        !shown.contains(owned) || NODE_LACKS_ROOM.appliesIf(!hasRoom(member)),
                        name,
                        Check.REMOVED_VALUE_RETURNS_WITH_ITS_OWNER,
                        () -> member + " shows " + owned);
            }
        }
    }

    /** Whether a write takes away what another write of the same node has given to their key. */
    boolean removes(Write later, Write earlier) {
        return false;
    }

    /** Returns the writes to a key that were not refused, in the order of their calls. */
    final Stream<Write> writesOf(String key) {
        return byKey.getOrDefault(key, List.of()).stream().filter(write -> !write.isRefused);
    }

    final boolean isReady(Instance instance) {
        return ready.contains(instance);
    }

    /** On a strict node, "writes wait for the check of their topic, which takes as long as fetching it". */
    final boolean mayWriteAfterFetching(Instance instance) {
        return world.isStrict() && !ready.contains(instance);
    }

    /**
     * "The node holds what the other members held of the topic when the node opened it."
     *
     * @param established the holders that count although the node has not met them, since its peers know them
     */
    private void onReady(Instance instance, Map<Instance, List<Write>> before, List<Instance> established) {
        ready.add(instance);
        long since = Objects.requireNonNull(openedAt.get(instance));
        if (!instance.isUp()) {
            return;
        }
        before.forEach((member, held) -> {
            boolean isKnown = instance.hasListed(member, world.now())
                    || (established.contains(member) && !instance.listedSince.isEmpty());
            boolean hasLeft = member.isLeaving && !instance.hasListed(member, world.now());
            boolean counts = member.isUp() && !hasLeft && isKnown;
            boolean isUnreachable = instance.hasDoubted(member, since)
                    || (!instance.hasListed(member, world.now()) && world.wereApart(instance, member, since));
            BooleanSupplier isExempt = () -> READY_WITHOUT_AN_UNKNOWN_OR_DEPARTED_MEMBER.appliesIf(!counts)
                    || READY_AMONG_UNREACHABLE_MEMBERS.appliesIf(isUnreachable)
                    || READY_WITHOUT_ROOM.appliesIf(isPartial(instance)
                            || Stream.of(instance, member).noneMatch(one -> hasRoom(one) && !isFull(one)));
            held.forEach(write -> expect(instance, write, Check.READY_WITHOUT_A_WRITE, isExempt));
        });
    }

    /** "After leave(Duration), the holders of each topic hold all entries of the leaving node". */
    @Override
    public final void handedOver(Instance leaver, Instance member, long since) {
        if (openedAt.getOrDefault(member, Long.MAX_VALUE) < since) {
            writes.stream()
                    .filter(write -> write.holders.getOrDefault(leaver, Long.MAX_VALUE) <= since)
                    .forEach(write -> expect(member, write, Check.LEFT_WITHOUT_HANDOVER));
        }
    }

    /** Records a write and makes the call. */
    final void submit(Write write, Mono<Version> call) {
        Instance writer = write.writer;
        writes.add(write);
        byKey.computeIfAbsent(write.key, key -> new ArrayList<>()).add(write);
        world.log(name + ": " + write);
        boolean mayWait = mayWriteAfterFetching(writer);
        call.subscribe(
                version -> {
                    if (mayWait) {
                        write.appliedAt = world.now();
                    }
                    write.version = version;
                    // "When a write has completed, its node reads that value or a newer one." With eachWrite it
                    // completes "when it is on disk".
                    confirmed(writer, write, Check.OWN_WRITE_NOT_READABLE);
                },
                error -> {
                    world.log(name + ": " + write + " fails: " + error.getMessage());
                    // A removal "before the topic is ready applies at once", also if it then waits in vain.
                    write.isRefused = Write.isRefusal(error, writer) && !write.isEarlyRemoval;
                    boolean hasLimits = plan.has(Feature.LIMITS) || plan.has(Feature.BUDGETS);
                    boolean isExpected =
                            error instanceof WriteRefusedException ? hasLimits : error instanceof GossipException;
                    world.check(isExpected, name, Check.UNEXPECTED_ERROR, () -> write + ": " + error);
                });
    }

    /**
     * Checks the claim that a member holds a write. "With durable(), a member acknowledges a write only when it is on
     * that member's disk."
     */
    final void confirmed(Instance member, Write write, Check check) {
        if (member.isUp() && expect(member, write, check)) {
            write.holders.putIfAbsent(member, world.now());
            write.isOnDisk |= syncsEachWrite();
        }
    }

    final boolean expect(Instance instance, Write write, Check check) {
        return expect(instance, write, check, () -> false);
    }

    /** Returns whether the node accounts for the write, and reports it if not, unless an exemption applies. */
    final boolean expect(Instance instance, Write write, Check check, BooleanSupplier isExempt) {
        boolean holds = topics.containsKey(instance) && accountsFor(instance, write);
        world.check(
                holds || isExempt.getAsBoolean(),
                name,
                check,
                () -> describe(instance) + ", which does not account for " + write
                        + (mayHaveEndedByClock(write) ? "; a clock jump may have ended its lifetime early" : ""));
        return holds;
    }

    /** Tells one cause of a loss from the others. It is no excuse: "Each node counts the time itself". */
    private boolean mayHaveEndedByClock(Write write) {
        return world.clockJumps > 0
                && writesOf(write.key)
                        .anyMatch(
                                other -> other.lifetime > 0 && world.now() < other.at + other.lifetime + World.SPREAD);
    }

    final String describe(Instance instance) {
        return topics.containsKey(instance)
                ? instance + " has " + format(topic(instance).snapshot())
                : instance + " lacks the topic";
    }

    String format(Map<String, ?> values) {
        return new TreeMap<>(values).toString();
    }

    /** Whether the write may have expired or lost its owner, as this node sees it. */
    final boolean mayHaveEnded(Instance instance, Write write) {
        boolean isOwnerGone = write.writer.equals(instance)
                ? instance.isLeaving
                : !instance.hasListed(write.writer, world.now() - World.CATCH_UP) || hasNotReconnected(instance, write);
        // "A node without other members trusts its own clock, so after a jump forward its values expire".
        long earliest = write.at + write.lifetime - EXPIRY_TOLERANCE - world.clockJumpsAlone;
        return (write.isOwned && (isOwnerGone || !write.writer.isUp()))
                || (write.lifetime > 0 && world.now() >= earliest);
    }

    /** Whether the node lists the owner again, but a further cut may have kept it from the owner's later writes. */
    private boolean hasNotReconnected(Instance instance, Write write) {
        long returnedAt =
                instance.listedSince.getOrDefault(write.writer.node.id().life(), Long.MAX_VALUE);
        return write.emittedAt.getOrDefault(instance, write.at) < returnedAt
                && world.cutAt >= world.now() - World.CATCH_UP;
    }

    /** Whether the write must have expired or lost its owner on all nodes. */
    final boolean mustHaveEnded(Write write) {
        // "Each node counts it down from the moment of arrival [...] The time on the network is not counted."
        long latest = write.appliedAt
                + write.lifetime
                + EXPIRY_TOLERANCE
                + world.roundTrips(2)
                + world.delays
                - write.delaysBefore;
        return (write.lifetime > 0 && world.now() > latest)
                || (write.isOwned && !write.writer.isUp() && world.calmFor() > World.SPREAD);
    }

    /** Whether the members may have forgotten that this write has deleted or replaced a value. */
    final boolean mayBeForgotten(Write write) {
        return world.hadAbsence(retention(), write.at)
                || (plan.has(Feature.FEW_TOMBSTONES)
                        && writes.stream().filter(this::mayLeaveTombstone).count() > FEW_TOMBSTONES);
    }

    /** A node that has held a value, and then the write that ends it, never shows that value again. */
    static boolean hasHeldInTurn(Instance instance, Write value, Write end) {
        return value.holders.getOrDefault(instance, Long.MAX_VALUE)
                < end.holders.getOrDefault(instance, Long.MIN_VALUE);
    }

    /** "How long deletes are remembered; at least 16 intervals", unless the mode is switched. */
    private long retention() {
        Mode mode = plan.slowMode().orElse(Mode.sync());
        return Math.max(
                plan.retention(),
                plan.has(Feature.MODES) ? 0 : 16 * mode.interval().toMillis());
    }

    /** Whether a write may count towards {@code maxTombstones}. In a merging topic, a replaced write is deleted. */
    boolean mayLeaveTombstone(Write write) {
        return true;
    }

    @Override
    public void observe() {
        topics.keySet().removeIf(instance -> !instance.isUp());
        for (Instance member : holders()) {
            // A large entry may not fit into a heap that is not nearly full, and a key may have several combined
            // entries. So a node that has refused entries may be full until the last check tests for room.
            boolean isRoomUnknown = plan.has(Feature.BUDGETS) || (plan.has(Feature.LIMITS) && !name.equals("values"));
            if (isFull(member) || (isRoomUnknown && member.total("runs.refused") > 0)) {
                fullAt.put(member, world.now());
            }
            if (!world.isPaused(member)) {
                observe(member);
            }
        }
        for (Write write : writes) {
            // A crash loses "the writes of the last interval; up to two intervals if the disk is
            // slow". After a full disk the node "tries to store again every 5 s".
            write.isOnDisk = write.isOnDisk
                    || (plan.has(Feature.DURABLE)
                            && write.holders.entrySet().stream()
                                    .anyMatch(held -> held.getKey().isUp()
                                            && world.now()
                                                    > Math.max(held.getValue(), held.getKey().diskStalledAt + 5_000)
                                                            + fsyncInterval()
                                                            + Math.max(fsyncInterval(), 800)));
            if (Math.min(world.calmFor(), world.now() - write.at) > spread && write.survives()) {
                expectEverywhere(write);
            }
        }
    }

    private void forgetDisplacedWrites(Instance member) {
        if (!hasRoom(member)) {
            writes.stream()
                    .filter(owned -> owned.isOwned && mayHaveEnded(member, owned))
                    .flatMap(owned -> writes.stream()
                            .filter(write ->
                                    write.equals(owned) || (write.key.equals(owned.key) && write.isOlderThan(owned))))
                    .forEach(write -> {
                        if (OWNED_VALUE_WAS_DISPLACED.appliesIf(write.holders.containsKey(member))) {
                            write.holders.remove(member);
                        }
                    });
        }
    }

    private void observe(Instance member) {
        Map<String, ?> values = topic(member).snapshot();
        forgetDisplacedWrites(member);
        if (!values.equals(lastSeen.put(member, values))) {
            world.log("  " + name + ": " + describe(member));
            lastShown.put(member, shown(member));
            lastShown.getOrDefault(member, List.of()).forEach(write -> write.holders.putIfAbsent(member, world.now()));
            // "The key never goes back to an older value", and "a deleted value does not return".
            writes.stream()
                    .filter(write -> write.holders.containsKey(member))
                    .forEach(write -> expect(member, write, Check.HELD_WRITE_UNDONE));
        }
        byKey.keySet().forEach(key -> checkReturnedOwners(member, key, lastShown.getOrDefault(member, List.of())));
        for (Write write : lastShown.getOrDefault(member, List.of())) {
            Supplier<String> message = () -> describe(member) + " with " + write;
            world.check(!write.isRefused, name, Check.REFUSED_WRITE_APPLIED, message);
            world.check(!mustHaveEnded(lastRenewal(write)), name, Check.VALUE_OUTLIVES_ITS_END, message);
            // "Without a store, the state is gone when the last instance stops." An observer is no instance.
            world.check(
                    plan.has(Feature.DURABLE) || write.at >= world.extinctAt,
                    Check.OBSERVER_REFILLS_THE_MEMBERS,
                    message);
        }
    }

    /** Returns the write whose lifetime decides when this one ends. */
    Write lastRenewal(Write write) {
        return write;
    }

    /**
     * "All holders end with the write that has the highest version." In sets and siblings, "concurrent writes of
     * different nodes are all kept".
     */
    private void expectEverywhere(Write write) {
        for (Instance member : holders()) {
            boolean isDue = openedAt.getOrDefault(member, 0L) < world.now() - spread && hasRoom(member);
            if (isDue && !write.holders.containsKey(member)) {
                boolean isStoredOnly = write.holders.keySet().stream().noneMatch(Instance::isUp);
                if (expect(member, write, isStoredOnly ? Check.STORED_WRITE_LOST : Check.WRITE_DOES_NOT_ARRIVE)) {
                    // A forgotten delete excuses an older value, but the node has then not held the write.
                    boolean showsOlder = lastShown.getOrDefault(member, List.of()).stream()
                            .anyMatch(shown -> shown.key.equals(write.key) && shown.isOlderThan(write));
                    if (!showsOlder || !mayBeForgotten(write)) {
                        write.holders.put(member, world.now());
                    }
                }
            }
        }
    }

    @Override
    public void settled() {
        List<Instance> withRoom = holders().stream().filter(this::hasRoom).toList();
        for (Instance member : holders()) {
            writes.stream()
                    .filter(write -> write.holders.containsKey(member))
                    .forEach(write -> expect(
                            member,
                            write,
                            Check.WRITE_LOST_FOR_GOOD,
                            () -> NODE_LACKS_ROOM.appliesIf(!hasRoom(member))));
            // With partial(), "that node becomes ready without the rest".
            world.check(
                    isReady(member) || NODE_LACKS_ROOM.appliesIf(!hasRoom(member) && !isPartial(member)),
                    name,
                    Check.NEVER_READY,
                    () -> member + " is " + member.node.currentHealth());
        }
        if (withRoom.isEmpty()) {
            return;
        }
        // "The copies become equal whatever the order of arrival."
        Instance first = withRoom.get(0);
        topics.forEach((other, topic) -> {
            boolean lacksRoom = other.isObserver() ? withRoom.size() < holders().size() : !withRoom.contains(other);
            world.check(
                    topic.snapshot().equals(topic(first).snapshot()) || NODE_LACKS_ROOM.appliesIf(lacksRoom),
                    name,
                    other.isObserver() ? Check.OBSERVER_DIFFERS : Check.MEMBERS_DIFFER,
                    () -> describe(first) + ", but " + describe(other));
        });
    }
}
