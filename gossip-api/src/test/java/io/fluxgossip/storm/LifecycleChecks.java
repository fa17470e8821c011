package io.fluxgossip.storm;

import io.fluxgossip.Ack;
import io.fluxgossip.Agreement;
import io.fluxgossip.Change;
import io.fluxgossip.Explanation;
import io.fluxgossip.Health;
import io.fluxgossip.Held;
import io.fluxgossip.Put;
import io.fluxgossip.Snapshot;
import io.fluxgossip.Topic;
import io.fluxgossip.model.NotHandedOverException;
import io.fluxgossip.model.Version;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Checks the guarantees of each {@link LifecycleCall} against the topics of all nodes at the moment the call succeeds.
 * It knows which faults the storm has injected, but nothing of the protocol.
 */
final class LifecycleChecks {

    /**
     * Key prefixes. Write and default keys are never deleted, and leased keys are always written with {@link #LEASE}.
     */
    static final String WRITE = "write ";

    static final String DEFAULT = "default ";
    static final String LEASED = "leased ";
    static final Duration LEASE = Duration.ofSeconds(5);

    /** Time without faults after which all nodes know each other. */
    private static final Duration SETTLED = Duration.ofSeconds(15);

    /** Time for which a node tries to join a cluster whose members do not answer. */
    private static final Duration UNANSWERED = Duration.ofMinutes(2);

    /** Maximum duration of leave(): 15 s, plus time to announce the departure and close. */
    private static final Duration LEAVE = Duration.ofSeconds(18);

    private final SimulatedCluster cluster;
    private final int seeds;

    /** Time without faults in which a write reaches all nodes. */
    private final Duration spreadTime;

    private final Collection<NodeRun> instances;
    private final List<String> violations = new ArrayList<>();
    private final List<Written> writes = new ArrayList<>();
    private final Map<String, Duration> defaults = new HashMap<>();
    private final List<Updates> updates = new ArrayList<>();
    private int newWrites;

    /** The keys of the second topic that each node held when it closed the topic. */
    private final Map<String, Set<String>> closed = new HashMap<>();

    private final Set<String> withFullDisk = new HashSet<>();

    /** Keys that may not have reached all nodes yet. */
    private final List<Spreading> spreading = new ArrayList<>();

    /** Keys that have reached all nodes, even if other writes of their writer were lost with it. */
    private final Set<String> spread = new TreeSet<>();

    /** The time of the last fault, crash or healing. */
    private Duration quietSince;

    /** The last time at which each node was seen active. */
    private final IdentityHashMap<NodeRun, Duration> lastActive = new IdentityHashMap<>();

    /** The nodes that each node has had among its members. */
    private final IdentityHashMap<NodeRun, Set<NodeRun>> everMet = new IdentityHashMap<>();

    /** The state at the first leave of each node that was open at that time. */
    private final IdentityHashMap<NodeRun, Departure> departures = new IdentityHashMap<>();

    /** Whether the first {@code leave()} or {@code close()} of a node that has ended was a success. */
    private final IdentityHashMap<NodeRun, Boolean> outcomes = new IdentityHashMap<>();

    private boolean faulty;

    /** The checks of this storm, each of which has to run. */
    enum Check {
        READY,
        READY_BESIDE_A_SURVIVOR,
        RESTART_OF_AN_ONLY_SEED,
        NO_FALSE_ABSENCE,
        CAUGHT_UP,
        STRANGER_STAYS_OUT,
        PUT_IF_ABSENT,
        HELD_BY,
        HELD_BY_SETTLED_MEMBERS,
        EXPLAIN,
        AGREEMENT,
        CONVERGED,
        UPDATES,
        REOPENED_TOPIC,
        DISK_AFTER_A_RESTART,
        LEAVE_WITHOUT_LOSS,
        DURABLE_LEAVE_WITHOUT_LOSS,
        LATER_LEAVE_AFTER_A_SUCCESS,
        LATER_LEAVE_AFTER_A_LOSS,
        LEAVE_WITHIN,
        LEAVE_WITH_A_DROPPED_TOPIC,
        LEAVE_UNDER_LOAD
    }

    /** A write of a key that is never written again. */
    record Written(NodeRun by, String key, Version version, Duration at) {}

    /** A key that its writer holds and that is being replicated. */
    private record Spreading(NodeRun by, String key, Duration since) {}

    /** The keys that a node held when it began to leave, and the nodes that were closed by then. */
    private record Departure(Set<String> held, List<NodeRun> ended) {}

    /** A subscriber of changes. */
    private static final class Updates {

        final NodeRun of;
        final Set<String> before;
        final Set<String> received = new HashSet<>();

        Updates(NodeRun of) {
            this.of = of;
            this.before = of.permanentKeys();
        }
    }

    /**
     * Creates the checks for a cluster.
     *
     * @param seeds the number of seed addresses of each node, including its own
     * @param instances all current and past runs of nodes
     * @param interval the time between two exchanges of the topic
     */
    LifecycleChecks(SimulatedCluster cluster, int seeds, Collection<NodeRun> instances, Duration interval) {
        this.spreadTime = Collections.max(List.of(SETTLED, interval.multipliedBy(15)));
        this.cluster = cluster;
        this.seeds = seeds;
        this.instances = instances;
        this.quietSince = cluster.time();
    }

    /** Fails if a guarantee was violated. */
    void verify() {
        instances.stream().filter(NodeRun::isActive).forEach(there -> lastActive.put(there, cluster.time()));
        for (NodeRun self : instances.stream().filter(NodeRun::isActive).toList()) {
            instances.stream()
                    .filter(other -> !other.equals(self) && other.isActive() && isMemberAt(self, other))
                    .forEach(everMet.computeIfAbsent(self, first -> new LinkedHashSet<>())::add);
        }
        spreading.removeIf(write -> {
            return !write.by().isActive() || (hasSpread(write.since()) && spread.add(write.key()));
        });
        checkUpdatesWereReceived();
        if (!violations.isEmpty()) {
            throw new AssertionError(String.join("\n", violations));
        }
    }

    void reportViolation(String promise) {
        violations.add(cluster.time() + ": " + promise);
    }

    private void check(boolean holds, Supplier<String> promise) {
        if (!holds) {
            reportViolation(promise.get());
        }
    }

    // Topics that are closed and opened again

    /** Checks that a reopened durable topic still has the keys that it had when it was closed, and writes to it. */
    Mono<Version> opened(NodeRun self, Topic<String, String> topic) {
        Set<String> lost = new TreeSet<>(closed.getOrDefault(self.name(), Set.of()));
        Coverage.countIf(!lost.isEmpty(), Check.REOPENED_TOPIC);
        lost.removeAll(topic.keys());
        check(lost.isEmpty(), () -> self + " has opened a topic again without " + lost);
        return topic.put(WRITE + newWrites++, "v");
    }

    Mono<Void> closed(NodeRun self, Topic<String, String> topic) {
        return topic.leave().doOnSuccess(done -> {
            if (self.isDurable() && !self.node().isDisposed() && !withFullDisk.contains(self.name())) {
                closed.put(self.name(), Set.copyOf(topic.keys()));
            }
        });
    }

    Mono<Void> dropped(NodeRun self) {
        return Mono.defer(() -> {
            closed.remove(self.name());
            return self.node().dropTopic(self.side().config().name()).doOnSuccess(done -> closed.remove(self.name()));
        });
    }

    // Faults of the storm

    /** Records that the disk of a node is full, so that its later writes may be in memory only. */
    void full(String name) {
        closed.remove(name);
        withFullDisk.add(name);
    }

    /** @param lasts whether it lasts until it is healed */
    void fault(boolean lasts) {
        faulty |= lasts;
        quietSince = cluster.time();
    }

    void healed() {
        faulty = false;
        quietSince = cluster.time();
    }

    void crashed(String name) {
        closed.remove(name);
        quietSince = cluster.time();
    }

    private boolean isSettled() {
        return !faulty && cluster.time().minus(quietSince).compareTo(SETTLED) > 0;
    }

    private boolean hasSpread(Duration writtenAt) {
        Duration due = cluster.time().minus(spreadTime);
        return !faulty && quietSince.compareTo(due) < 0 && writtenAt.compareTo(due) < 0;
    }

    String newWrite() {
        return WRITE + newWrites++;
    }

    void written(NodeRun by, String key, Version version) {
        writes.add(new Written(by, key, version, cluster.time()));
        spreading.add(new Spreading(by, key, cluster.time()));
    }

    /** Returns the fully replicated keys that all these nodes hold. */
    Set<String> heldByAll(List<NodeRun> nodes) {
        Set<String> held = new TreeSet<>(spread);
        nodes.forEach(node -> held.retainAll(node.permanentKeys()));
        return nodes.isEmpty() ? Set.of() : held;
    }

    Written someWrite(SplittableRandom random) {
        int recent = Math.min(writes.size(), random.nextBoolean() ? 1 : 10);
        return writes.get(writes.size() - 1 - random.nextInt(recent));
    }

    /** Returns the other members that have run long enough for all nodes to know them. */
    private List<NodeRun> established(NodeRun self) {
        return instances.stream()
                .filter(other -> !other.equals(self) && other.hasJoined())
                .filter(other -> !other.isStranger() && !self.isStranger())
                .filter(other -> age(other).compareTo(SETTLED) > 0)
                .toList();
    }

    // Guarantees of calls

    /**
     * Returns whether the node can only have joined the existing cluster. That is so if most seeds have been members
     * all along, and if no node that ran since its start has waited for them long enough to form a cluster of its own.
     */
    private boolean cannotBeFirst(NodeRun self) {
        long there = self.membersAtStart().stream().filter(NodeRun::hasJoined).count();
        return 2 * there > seeds - 1
                && instances.stream()
                        .filter(other ->
                                other.equals(self) || !self.membersAtStart().contains(other))
                        .filter(other -> lastActive(other).compareTo(self.started()) >= 0)
                        .noneMatch(other ->
                                lastActive(other).minus(other.started()).compareTo(UNANSWERED) >= 0);
    }

    private boolean mayBeFirst(NodeRun self) {
        return Exemption.NODE_MAY_HAVE_BEGUN_A_CLUSTER.appliesIf(!cannotBeFirst(self));
    }

    private Duration lastActive(NodeRun instance) {
        return instance.isActive() ? cluster.time() : lastActive.getOrDefault(instance, instance.started());
    }

    private Duration age(NodeRun instance) {
        return cluster.time().minus(instance.started());
    }

    private Set<String> missing(NodeRun self, Collection<String> keys) {
        Set<String> missing = new TreeSet<>(keys);
        missing.removeAll(self.topic().keys());
        return missing;
    }

    /** Checks that a node that all others refuse is still joining, however long it has waited. */
    void checkStillJoining(NodeRun self) {
        Coverage.count(Check.STRANGER_STAYS_OUT);
        check(self.state() == Health.State.JOINING, () -> "all refuse " + self);
    }

    Mono<Void> ready(NodeRun self, Mono<Void> ready) {
        return ready.doOnSuccess(done -> {
            Coverage.countIf(!self.requiredKeys().isEmpty(), Check.READY);
            Set<String> missing = missing(self, self.requiredKeys());
            check(missing.isEmpty() || mayBeFirst(self), () -> self + " is ready without " + missing);
            check(!self.isStranger() || mayBeFirst(self), () -> "a node is ready that all refuse");
        });
    }

    /** Checks that a restarted seed is ready only with the keys of a member that has kept running. */
    void checkReadyBeside(NodeRun self, NodeRun survivor) {
        Set<String> keys = survivor.permanentKeys();
        Coverage.countIf(!missing(self, keys).isEmpty(), Check.READY_BESIDE_A_SURVIVOR);
        for (String key : missing(self, keys)) {
            self.topic()
                    .value(key)
                    .subscribe(value -> check(value.isPresent(), () -> self + " reports '" + key + "' as absent"));
        }
        self.topic()
                .ready()
                .subscribe(
                        null,
                        failure -> reportViolation(self + " is not ready: " + failure),
                        () -> check(
                                missing(self, keys).isEmpty(),
                                () -> self + " is ready beside " + survivor + " without " + missing(self, keys)));
    }

    /** Checks that a key which the cluster had before the node started is never reported as absent. */
    Flux<Optional<String>> value(NodeRun self) {
        String key = self.requiredKeys().stream().findFirst().orElse("shared");
        boolean isRequired = self.requiredKeys().contains(key);
        Coverage.countIf(isRequired && !self.holds(key), Check.NO_FALSE_ABSENCE);
        return self.topic()
                .value(key)
                .doOnNext(value -> check(
                        value.isPresent() || !isRequired || mayBeFirst(self),
                        () -> self + " reports '" + key + "' as absent"));
    }

    /** Checks that the keys which the cluster had before the node started precede the marker. */
    Flux<Change<String, String>> changes(NodeRun self) {
        Set<String> missing = new TreeSet<>(self.requiredKeys());
        Coverage.countIf(!missing(self, missing).isEmpty(), Check.CAUGHT_UP);
        return self.topic().changes().doOnNext(change -> {
            if (change instanceof Change.Put<String, String> put) {
                missing.remove(put.key());
            } else if (change instanceof Change.CaughtUp) {
                check(missing.isEmpty() || mayBeFirst(self), () -> self + " has caught up without " + missing);
            }
        });
    }

    Mono<Version> absent(NodeRun self, String key) {
        return Mono.defer(() -> self.topic()
                        .put(key, "by " + self.node().id(), Put.plain().ifAbsent()))
                .doOnNext(version -> {
                    Coverage.count(Check.PUT_IF_ABSENT);
                    check(
                            !self.requiredKeys().contains(key) || mayBeFirst(self),
                            () -> self + " has replaced '" + key + "', which was there before it");
                    spreading.add(new Spreading(self, key, cluster.time()));
                    Duration since = defaults.putIfAbsent(key, cluster.time());
                    check(
                            since == null
                                    || !hasSpread(since)
                                    || established(self).stream().noneMatch(other -> other.holds(key)),
                            () -> self + " has replaced '" + key + "', which all have known for long");
                });
    }

    Mono<Held> held(NodeRun self, Written write, Ack wanted) {
        return self.topic()
                .whenHeldBy(write.version(), wanted, Duration.ofSeconds(5))
                .doOnNext(held -> {
                    Coverage.count(isSettled() ? Check.HELD_BY_SETTLED_MEMBERS : Check.HELD_BY);
                    check(holdAll(held.by(), write.key()), () -> held + " is not true of '" + write.key() + "'");
                    boolean isAlone = held.by().equals(Set.of(self.name()));
                    boolean seesNobody = self.state() == Health.State.JOINING || self.state() == Health.State.ISOLATED;
                    check(!isAlone || !seesNobody, () -> self + " takes itself for " + wanted);
                    if (isSettled()) {
                        int there = 1 + established(self).size();
                        check(!isAlone || there == 1, () -> self + " takes itself for " + wanted + " of " + there);
                        boolean isAll = wanted.toString().equals(Ack.all().toString());
                        check(
                                !isAll || established(self).stream().allMatch(other -> other.holds(write.key())),
                                () -> "'" + write.key() + "' is not held by all, as " + self + " says");
                    }
                });
    }

    /** Returns whether those of the named nodes that are active hold the key. */
    private boolean holdAll(Collection<String> names, String key) {
        return instances.stream()
                .filter(other -> other.isActive() && names.contains(other.name()))
                .allMatch(other -> other.holds(key)
                        || Exemption.CONFIRMER_MAY_HAVE_RESTARTED.appliesIf(
                                age(other).compareTo(SETTLED) <= 0));
    }

    Mono<Held> heldByNoMember(NodeRun self, Version version) {
        return self.topic()
                .whenHeldBy(version, Ack.members(member -> false), Duration.ofSeconds(5))
                .doOnNext(held -> reportViolation(held + ", although nobody was asked"));
    }

    Flux<Explanation> explained(NodeRun self, Written write) {
        return Flux.defer(() -> {
            List<NodeRun> known = isSettled() ? established(self) : List.of();
            Duration quietAtFirst = quietSince;
            return self.topic()
                    .explain(write.version())
                    .filter(Explanation::isHeldByAll)
                    .doOnNext(reported -> {
                        List<String> names = reported.members().stream()
                                .map(Explanation.Holder::name)
                                .toList();
                        check(holdAll(names, write.key()), () -> reported + " is not true of '" + write.key() + "'");
                        Coverage.countIf(!known.isEmpty(), Check.EXPLAIN);
                        check(
                                known.stream().filter(NodeRun::isActive).allMatch(other -> names.contains(other.name()))
                                        || Exemption.FAULT_DURING_THE_CALL.appliesIf(!quietSince.equals(quietAtFirst)),
                                () -> reported + " leaves out some of " + known);
                    });
        });
    }

    Flux<Agreement> agreement(NodeRun self, Flux<Agreement> agreement) {
        return agreement.doOnNext(reported -> {
            if (self.state() == Health.State.JOINING || self.state() == Health.State.ISOLATED) {
                Coverage.count(Check.AGREEMENT);
                check(!reported.isComplete(), () -> self + " agrees with itself: " + reported);
            }
        });
    }

    Flux<Snapshot<String, String>> converged(NodeRun self, Flux<Snapshot<String, String>> converged) {
        return converged.doOnNext(reported -> {
            List<String> lasting = reported.entries().keySet().stream()
                    .filter(key -> key.startsWith(WRITE))
                    .toList();
            for (NodeRun other : isSettled() ? established(self) : List.<NodeRun>of()) {
                Coverage.countIf(!lasting.isEmpty(), Check.CONVERGED);
                check(
                        missing(other, lasting).isEmpty(),
                        () -> self + " takes for converged what " + other + " lacks: " + missing(other, lasting));
            }
        });
    }

    Flux<Change<String, String>> updates(NodeRun self, Flux<Change<String, String>> changes) {
        return Flux.defer(() -> {
            Updates subscriber = new Updates(self);
            return changes.doOnSubscribe(begun -> updates.add(subscriber))
                    .doOnNext(change -> {
                        if (change instanceof Change.Put<String, String> put) {
                            subscriber.received.add(put.key());
                        }
                    })
                    .doFinally(end -> updates.remove(subscriber));
        });
    }

    /** Checks that each subscriber has received the writes that its node has made since it subscribed. */
    private void checkUpdatesWereReceived() {
        for (Updates subscriber : updates) {
            Set<String> missed = writes.stream()
                    .filter(write -> write.by().equals(subscriber.of))
                    .filter(write -> cluster.time().minus(write.at()).compareTo(SETTLED) > 0)
                    .map(Written::key)
                    .collect(Collectors.toCollection(TreeSet::new));
            missed.removeAll(subscriber.before);
            Coverage.countIf(!missed.isEmpty(), Check.UPDATES);
            missed.removeAll(subscriber.received);
            check(missed.isEmpty(), () -> "a subscriber of " + subscriber.of + " was not told of " + missed);
        }
    }

    /** Checks {@code close()}, which is a leave unless the node is closed. */
    Mono<Void> closedNode(NodeRun self, Mono<Void> close) {
        return self.node().isDisposed()
                ? close.doOnError(failure -> reportViolation("close() of " + self + " failed with " + failure))
                : left(self, close);
    }

    /** Checks {@code leave()}. */
    Mono<Void> left(NodeRun self, Mono<Void> leave) {
        return Mono.defer(() -> {
            Duration begun = cluster.time();
            return withoutLoss(self, leave)
                    .doOnSuccess(done -> check(
                            cluster.time().minus(begun).compareTo(LEAVE) < 0,
                            () -> self + " took " + cluster.time().minus(begun) + " to leave"))
                    .doOnError(failure ->
                            check(failure instanceof NotHandedOverException, () -> "leave() failed with " + failure))
                    .doOnSuccess(_ -> checkSameOutcome(self, true))
                    .doOnError(_ -> checkSameOutcome(self, false));
        });
    }

    /** "A later leave() has the same outcome." */
    private void checkSameOutcome(NodeRun self, boolean isSuccess) {
        Boolean first = outcomes.putIfAbsent(self, isSuccess);
        if (first != null) {
            Coverage.count(first ? Check.LATER_LEAVE_AFTER_A_SUCCESS : Check.LATER_LEAVE_AFTER_A_LOSS);
            check(first == isSuccess, () -> "a later leave of " + self + (isSuccess ? " succeeds" : " fails"));
        }
    }

    /** Checks {@code leave(Duration)}. */
    Mono<Void> handedOver(NodeRun self, Mono<Void> leave) {
        return Mono.defer(() -> {
            Set<String> held = self.permanentKeys();
            List<NodeRun> met = instances.stream()
                    .filter(other -> other.hasJoined() && isMemberAt(self, other))
                    .toList();
            return withoutLoss(self, leave).doOnSuccess(done -> {
                Coverage.countIf(isSettled() && !met.isEmpty(), Check.LEAVE_WITHIN);
                check(
                        met.stream()
                                        .filter(NodeRun::isActive)
                                        .allMatch(other -> missing(other, held).isEmpty())
                                || Exemption.HOLDER_IS_NOT_CONNECTED.appliesIf(!isSettled()),
                        () -> self + " has left, and not all others hold what it held");
            });
        });
    }

    private static boolean isMemberAt(NodeRun self, NodeRun other) {
        return self.node().currentMembers().stream()
                .anyMatch(member -> member.id().equals(other.node().id()));
    }

    /**
     * Checks that a successful leave has passed each key on, if a node is running that has ever been a member of the
     * leaving one. This holds for each later leave too. A node that ends meanwhile may have received the key.
     */
    private Mono<Void> withoutLoss(NodeRun self, Mono<Void> leave) {
        if (!self.node().isDisposed()) {
            List<NodeRun> ended = instances.stream()
                    .filter(other -> other.node().isDisposed())
                    .toList();
            departures.putIfAbsent(self, new Departure(self.permanentKeys(), ended));
        }
        Departure departure = departures.get(self);
        return departure == null ? leave : leave.doOnSuccess(_ -> checkNothingIsLost(self, departure));
    }

    private void checkNothingIsLost(NodeRun self, Departure departure) {
        List<NodeRun> staying = everMet.getOrDefault(self, Set.of()).stream()
                .filter(NodeRun::hasJoined)
                .toList();
        Set<String> lost = new TreeSet<>(departure.held());
        writes.stream().filter(write -> write.by().equals(self)).forEach(write -> lost.add(write.key()));
        instances.stream()
                .filter(other -> !other.equals(self) && !departure.ended().contains(other))
                .forEach(other -> lost.removeAll(other.permanentKeys()));

        Coverage.countIf(
                !staying.isEmpty(), self.isDurable() ? Check.DURABLE_LEAVE_WITHOUT_LOSS : Check.LEAVE_WITHOUT_LOSS);
        check(
                lost.isEmpty()
                        || Exemption.NO_MET_MEMBER_STAYS.appliesIf(staying.isEmpty())
                        || Exemption.DURABLE_LEAVE_AMONG_FAILED_MEMBERS.appliesIf(
                                self.isDurable() && staying.stream().noneMatch(other -> isMemberAt(self, other))),
                () -> self + " has left, and " + lost + " with it; there are " + staying);
    }
}
