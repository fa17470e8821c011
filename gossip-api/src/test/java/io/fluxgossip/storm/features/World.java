package io.fluxgossip.storm.features;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;

import io.fluxgossip.GossipNode;
import io.fluxgossip.MemberEvent;
import io.fluxgossip.NodeSpec;
import io.fluxgossip.ReplicatedTopic;
import io.fluxgossip.Seeds;
import io.fluxgossip.TopicSettings;
import io.fluxgossip.model.Address;
import io.fluxgossip.model.Detection;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Reconciliation;
import io.fluxgossip.model.Rights;
import io.fluxgossip.model.Scope;
import io.fluxgossip.model.Topology;
import io.fluxgossip.storm.Coverage;
import io.fluxgossip.storm.Regions;
import io.fluxgossip.storm.features.Step.Action;
import io.fluxgossip.testing.MemoryStorage;
import io.fluxgossip.testing.SimulatedCluster;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** The cluster of a run with its faults, and the record of those faults. Times are virtual milliseconds. */
final class World implements AutoCloseable {

    /** Longest time between two observations. */
    static final int TICK = 1_000;

    /** Time in which a write has to reach all members of a cluster without faults: 15 of the longest intervals. */
    static final int SPREAD = 30_000;

    /** Time that nodes get after an absence to exchange what they have missed. It counts as part of the absence. */
    static final int CATCH_UP = 6_000;

    /** The default of {@code maxClockAhead}. */
    private static final int MAX_CLOCK_AHEAD = 60_000;

    private static final long NEVER = Long.MIN_VALUE / 2;

    /** Time that each call to a hanging disk takes. */
    private static final int HANG = 40_000;

    /** The condition of the disk of a node. */
    enum Disk {
        FULL,
        SLOW,
        SOUND,
        FAULTY,
        HANGING;

        /** Returns the step that gives a member such a disk. */
        Step stepOn(int member) {
            return new Step(Step.Action.SET_DISK, member, 0, List.of(values()).indexOf(this));
        }
    }

    final Plan plan;
    final SimulatedCluster cluster;
    final Regions regions;
    final List<Checker> checkers = new ArrayList<>();

    /** The first violation of each kind. */
    final Map<String, FeatureStorm.Violation> violations = new LinkedHashMap<>();

    /** The last time at which a cut, loss, a pause or a thin line was in effect. */
    long disturbedAt = NEVER;

    /** The last time at which members were kept apart by more than a thin line. */
    long brokenAt = NEVER;

    /** The last time at which a node has crashed. */
    long crashedAt = NEVER;

    /** The last time at which no member was up. */
    long extinctAt = NEVER;

    /** Total time for which pauses and cuts may have kept messages on their way. */
    long delays;

    /** Total distance by which the clocks of members have been moved. */
    long clockJumps;

    /** The part of {@link #clockJumps} by which nodes without members have moved forward. */
    long clockJumpsAlone;

    /** The last time at which a cut or a pause was in effect. */
    long cutAt = NEVER;

    /** The last time at which a silent cut has begun. */
    long silentlyCutAt = NEVER;

    /** The last time at which a clock was moved. */
    long clockSetAt = NEVER;

    FeatureStorm.Phase phase = FeatureStorm.Phase.FAULTS;

    /** Number of nodes that have been started. */
    int starts;

    private final Consumer<String> trace;
    private final Map<Integer, Instance> latest = new TreeMap<>();
    private final Map<Integer, MemoryStorage> disks = new HashMap<>();
    private final Map<Integer, Disk> diskStates = new HashMap<>();

    /** The time until which calls that began on a hanging disk may still be waiting, by node. */
    private final Map<Integer, Long> hangsUntil = new HashMap<>();

    private final Set<Integer> withAllTopics = new HashSet<>();
    private final Map<List<Integer>, Long> cutSince = new HashMap<>();

    /** The last time at which each of the cuts was in effect. */
    private final Map<List<Integer>, Long> cutUntil = new HashMap<>();

    private final List<Absence> absences = new ArrayList<>();
    private final Set<String> thinLines = new TreeSet<>();
    private final Sinks.Empty<Void> settled = Sinks.empty();
    private boolean isLossy;
    private long lossyAt = NEVER;
    private long splitAt = NEVER;
    private long restlessAt;
    private long largestClockLead;

    /** A time in which some members could not exchange with the others. */
    private record Absence(long from, long until) {}

    World(Plan plan, Consumer<String> trace) {
        this.plan = plan;
        this.trace = trace;
        cluster = SimulatedCluster.of(1, plan.seed());
        cluster.crash("n1"); // it starts again with settings of its own
        cluster.latency(ofMillis(1), ofMillis(plan.localLatency()));
        regions = plan.regions();
        IntStream.rangeClosed(0, plan.members())
                .forEach(number -> regions.place(cluster, Step.nameOf(number), regions.regionOf(number)));
    }

    /** Returns the milliseconds of so many of the longest round trips between regions; 0 in a single region. */
    long roundTrips(long number) {
        return regions.roundTrips(number).toMillis();
    }

    long now() {
        return cluster.time().toMillis();
    }

    void log(String line) {
        trace.accept(String.format(Locale.ROOT, "%9.3f %s", now() / 1000.0, line));
    }

    /** Counts a check that has examined something, and records a violation unless the condition holds. */
    void check(boolean holds, Check check, Supplier<String> message) {
        check(holds, "", check, message);
    }

    /** Counts and records a check that several topics share. */
    void check(boolean holds, String topic, Check check, Supplier<String> message) {
        Coverage.count(check);
        if (!holds) {
            report((topic.isEmpty() ? "" : topic + ": ") + check.kind(), message);
        }
    }

    /** Records the first violation of a kind. The run goes on, so that one kind does not hide another. */
    void report(String kind, Supplier<String> message) {
        if (!violations.containsKey(kind)) {
            violations.put(kind, new FeatureStorm.Violation(kind, phase, "at " + now() + " ms: " + message.get()));
            log("VIOLATION " + kind + ": " + message.get());
        }
    }

    /** Returns the nodes that are up, including the observer. */
    List<Instance> instances() {
        return latest.values().stream().filter(Instance::isUp).toList();
    }

    List<Instance> members() {
        return instances().stream().filter(instance -> !instance.isObserver()).toList();
    }

    boolean areFaultsOver() {
        return phase != FeatureStorm.Phase.FAULTS;
    }

    /** Completes when the cluster has recovered, before its idle traffic is measured. */
    Mono<Void> settled() {
        return settled.asMono();
    }

    void beginIdlePhase() {
        phase = FeatureStorm.Phase.IDLE;
        settled.tryEmitEmpty().orThrow();
    }

    private boolean isDelaying() {
        return !thinLines.isEmpty()
                || !cutSince.isEmpty()
                || instances().stream().anyMatch(this::isPaused);
    }

    boolean isPaused(Instance instance) {
        return instance.pausedUntil >= now();
    }

    /** Returns for how long all members have been connected, without a fault, a start or an end. */
    long calmFor() {
        // maxClockAhead: "the node refuses an entry whose timestamp is further ahead of its own clock".
        return now() - restlessAt - Math.max(0, largestClockLead - MAX_CLOCK_AHEAD);
    }

    /** Whether a running member has lately been taken for failed, or been unknown to another because of a fault. */
    boolean wasSplitLately() {
        splitAt = isSplit() ? now() : splitAt;
        return splitAt > now() - SPREAD;
    }

    private boolean isSplit() {
        List<Instance> joined =
                members().stream().filter(member -> !member.isJoining()).toList();
        // A dial that began during a silent cut takes 10 s to time out.
        return Math.max(cutAt + 10_000, splitAt) >= now() - TICK && !areAllListed(joined);
    }

    /** Whether members were apart for longer than this, in an absence that has not ended before that time. */
    boolean hadAbsence(long longerThan, long since) {
        return absences.stream().anyMatch(gap -> gap.until - gap.from > longerThan && gap.until >= since);
    }

    /** Whether a message that one node sent at that time may have reached the other by now, on any path. */
    boolean mayHaveReached(Instance from, long sentAt, Instance to) {
        List<Integer> reached = new ArrayList<>(List.of(from.number));
        for (int i = 0; i < reached.size() && sentAt < now(); i++) {
            for (int next : latest.keySet()) {
                if (!reached.contains(next)
                        && cutSince.getOrDefault(List.of(reached.get(i), next), Long.MAX_VALUE) >= sentAt) {
                    reached.add(next);
                }
            }
        }
        return reached.contains(to.number);
    }

    /** Returns since when messages from one node do not reach the other; {@code Long.MAX_VALUE} without a cut. */
    long cutSince(Instance from, Instance to) {
        return cutSince.getOrDefault(List.of(from.number, to.number), Long.MAX_VALUE);
    }

    /** Whether a cut, a pause or loss may have kept two nodes from connecting at some moment since that time. */
    boolean wereApart(Instance one, Instance other, long since) {
        long cutAt = Math.max(
                cutUntil.getOrDefault(List.of(one.number, other.number), NEVER),
                cutUntil.getOrDefault(List.of(other.number, one.number), NEVER));
        return Math.max(Math.max(cutAt, lossyAt), Math.max(one.pausedUntil, other.pausedUntil)) >= since - TICK;
    }

    boolean isStrict() {
        return plan.seed() % 2 == 0;
    }

    /** Whether the node should open this topic and has not done so. */
    boolean shouldOpen(Instance instance, String topic) {
        return !instance.topics.containsKey(topic)
                && (!plan.has(Feature.SOME_MEMBERS)
                        || withAllTopics.contains(instance.number)
                        || plan.choose("opens " + topic + instance.name, 3) > 0);
    }

    /** Adds the settings that all kinds of topics have. The observer has others than the members. */
    <S extends TopicSettings<S>> S configure(S spec, Instance instance) {
        if (instance.isObserver()) {
            return spec.tombstoneTtl(ofSeconds(2)).maxTombstones(1).mode(mode(plan.choose("observer", 60)));
        }
        S retained = spec.tombstoneTtl(ofMillis(plan.retention()));
        S common = topologyOf(spec.name()).map(retained::topology).orElse(retained);
        List<Reconciliation> methods = List.of(
                Reconciliation.auto(), Reconciliation.handshake(), Reconciliation.sketch(), Reconciliation.perPeer());
        return plan.has(Feature.MODES)
                ? common.mode(mode(plan.choose("mode " + spec.name(), 60)))
                        .reconciliation(methods.get(plan.choose("reconciliation " + spec.name(), 6) % 4))
                : common;
    }

    Optional<Topology> topologyOf(String topic) {
        List<Topology> graphs = List.of(Topology.line(), Topology.ring(), Topology.star(), Topology.tree(2));
        int drawn = plan.choose("topology " + topic, graphs.size() + 2);
        return plan.has(Feature.TOPOLOGIES) && drawn < graphs.size()
                ? Optional.of(graphs.get(drawn))
                : Optional.empty();
    }

    static Mode mode(int variant) {
        return switch (variant % 6) {
            case 0 -> Mode.sync(ofMillis(300));
            case 1 -> Mode.adaptive(ofMillis(200));
            case 2 -> Mode.async(ofMillis(500));
            case 3 -> Mode.async(ofSeconds(2));
            default -> Mode.sync();
        };
    }

    void perform(Step step) {
        log(step.toString());
        Instance instance = latest.get(step.node());
        switch (step.action()) {
            case WAIT -> advance(step.amount());
            case HEAL -> heal();
            case LOSS -> {
                isLossy = true;
                cluster.loss(step.amount() / 200.0);
            }
            case PARTITION -> partition(step);
            case CUT_ONE_WAY -> cut(step.node(), step.target(), step);
            case CUT_PAIR -> {
                cut(step.node(), step.target(), step);
                cut(step.target(), step.node(), step);
            }
            case START -> {
                if (instance != null && !instance.isUp()) {
                    start(step.node());
                }
            }
            default -> {
                if (instance != null && instance.isUp() && !isPaused(instance)) {
                    boolean isDelaying = isDelaying();
                    long before = now();
                    performOn(instance, step); // A conditional write lets time pass until its topic is ready.
                    delays += isDelaying ? now() - before : 0;
                }
            }
        }
        observe();
    }

    private void performOn(Instance instance, Step step) {
        if (step.action() == Action.CRASH) {
            crash(instance, plan.has(Feature.SILENT_CRASHES) && step.amount() % 2 == 0);
            return;
        }
        if (instance.isLeaving) {
            return;
        }
        switch (step.action()) {
            case LEAVE -> leave(instance, step.amount() % 2 == 0);
            case PAUSE -> {
                instance.pausedUntil = now() + step.amount();
                cluster.pause(instance.name, ofMillis(step.amount()));
            }
            case LIMIT_LINE -> {
                thinLines.add(instance.name);
                cluster.bandwidth(instance.name, 1_000L * step.amount());
            }
            case SET_CLOCK -> setClock(instance, step.amount());
            case SET_DISK -> setDisk(instance.number, Disk.values()[step.amount() % Disk.values().length]);
            case OPEN_TOPICS -> {
                withAllTopics.add(instance.number);
                checkers.forEach(checker -> checker.open(instance));
            }
            case SWITCH_MODE -> switchMode(List.copyOf(instance.topics.values()), step);
            default -> checkers.forEach(checker -> checker.perform(step, instance));
        }
    }

    void start(int number) {
        MeterRegistry meters = new SimpleMeterRegistry();
        UnaryOperator<NodeSpec> settings = spec ->
                settings((isStrict() ? spec.strict() : spec).meters(meters).seeds(seedsOf(number)), number);
        String name = Step.nameOf(number);
        GossipNode node = number == 1 || latest.containsKey(number)
                ? cluster.restart(name, settings)
                : cluster.add(name, settings);
        Instance instance = new Instance(number, node, meters, now());
        latest.put(number, instance);
        starts++;
        restlessAt = now();
        node.members().subscribe(event -> onMember(instance, event));
        checkers.forEach(checker -> checker.open(instance));
    }

    /** Returns the addresses of the other members, without that of the observer. */
    private Seeds seedsOf(int number) {
        return Seeds.fixed(latest.values().stream()
                .filter(other -> other.number != number && !other.isObserver())
                .map(other -> other.node.address())
                .toArray(Address[]::new));
    }

    private NodeSpec settings(NodeSpec defaults, int number) {
        if (number == 0) {
            return defaults.observer();
        }
        NodeSpec spec = defaults.storage(
                plan.has(Feature.DISK_FAULTS)
                        ? new FaultyStorage(
                                disk(number), () -> diskStates.get(number) == Disk.FAULTY, plan.seed() + starts)
                        : disk(number));
        if (plan.has(Feature.ZONES) && plan.choose("without zone", 4 * plan.members()) != number) {
            spec = spec.zone("zone" + number % (2 + plan.choose("zones", 2)));
        }
        if (plan.has(Feature.RIGHTS)) {
            spec = spec.rights(Rights.ALL.with(FeedChecker.NAME, (node, topic) -> FeedChecker.accessOf(node, plan)));
        }
        for (Checker checker : checkers) {
            spec = checker.configure(spec, Step.nameOf(number));
        }
        spec = spec.maxLinks(plan.maxLinks());
        if (plan.has(Feature.THIN_LINES) && plan.choose("small messages", 3) == 0) {
            spec = spec.deltaBytes(16 << 10);
        }
        if (plan.has(Feature.TINY_MESSAGES)) {
            spec = spec.deltaBytes(128 << plan.choose("tiny messages", 3));
        }
        Detection detection = plan.has(Feature.PATIENT_DETECTION) ? Detection.patient() : Detection.probing();
        spec = spec.detection(
                plan.has(Feature.SHORT_RETENTION)
                        ? detection.withForgetAfter(ofMillis(plan.forgetAfter()))
                        : detection);
        if (plan.has(Feature.BUDGETS)) {
            spec = spec.heapBudget(8_000
                    + 4_000L * plan.choose("budget" + plan.choose("equal budgets", 2) * number, 8));
        }
        return spec;
    }

    private void onMember(Instance instance, MemberEvent event) {
        NodeId id = event.member().id().life();
        if (event instanceof MemberEvent.Restarted restarted) {
            instance.listedSince.remove(restarted.previous().life());
        }
        if (event instanceof MemberEvent.Suspected
                || event instanceof MemberEvent.Recovered
                || event instanceof MemberEvent.Failed) {
            instance.doubtedAt.put(id, now());
        }
        if (event.member().isPresent()) {
            instance.listedSince.putIfAbsent(id, now());
        } else {
            log(instance + " sees " + id.name() + " " + event.member().state());
            instance.listedSince.remove(id);
            instance.hasSeenFailure |= event instanceof MemberEvent.Failed;
            if (event instanceof MemberEvent.Failed
                    && !instance.isObserver()
                    && members().stream()
                            .anyMatch(other -> other.node.id().life().equals(id))) {
                splitAt = now();
            }
        }
        // "Members neither list it nor wait for it".
        if (plan.has(Feature.OBSERVERS)) {
            check(!id.name().equals(Step.nameOf(0)), Check.OBSERVER_IS_LISTED, () -> instance + " reports " + event);
        }
    }

    private void leave(Instance instance, boolean reportsFailure) {
        checkers.forEach(checker -> checker.beforeLeave(instance));
        long since = now();
        instance.isLeaving = true;
        Runnable onEnd = () -> {
            instance.hasLeftInOrder =
                    !instance.hasCrashed && disturbedAt < since - SPREAD && now() - since < LeaveChecker.LIMIT;
            checkers.forEach(checker -> checker.left(instance, since));
        };
        Consumer<Throwable> onFailure = notHandedOver -> {
            instance.leaveFailure = notHandedOver;
            onEnd.run();
        };
        if (!reportsFailure) {
            instance.node.leave().subscribe(null, onFailure, onEnd);
            return;
        }
        // "A holder that is suspected or not connected may get them from another holder later." Users cannot see which
        // members are connected, unless maxLinks suffices for all. RoomChecker covers large clusters.
        List<Instance> others = members().stream()
                .filter(other -> instance.hasListed(other, since - TICK) && plan.members() - 1 <= plan.maxLinks())
                .toList();
        instance.node.leave(ofSeconds(15)).subscribe(null, onFailure, () -> {
            onEnd.run();
            if (disturbedAt < since - SPREAD && !instance.hasCrashed) {
                others.stream()
                        .filter(other -> other.isUp() && !other.isLeaving)
                        .forEach(other -> checkers.forEach(checker -> checker.handedOver(instance, other, since)));
            }
        });
    }

    private void crash(Instance instance, boolean isSilent) {
        instance.hasCrashed = true;
        crashedAt = now();
        disk(instance.number).crash(instance.name);
        if (isSilent) {
            cluster.hooks().losePower(instance.name);
        } else {
            cluster.crash(instance.name);
        }
        if (plan.has(Feature.WIPED_DISKS)) {
            disks.remove(instance.number);
        }
    }

    private MemoryStorage disk(int number) {
        return disks.computeIfAbsent(number, absent -> new MemoryStorage(plan.seed() + number));
    }

    private void setDisk(int number, Disk state) {
        disk(number).full(Step.nameOf(number), state == Disk.FULL);
        int latency = switch (state) {
            case HANGING -> HANG;
            case SLOW -> 200;
            case FAULTY -> 20;
            default -> 0;
        };
        disk(number).latency(Step.nameOf(number), ofMillis(latency), cluster.scheduler());
        if (diskStates.put(number, state) == Disk.HANGING) {
            hangsUntil.put(number, now() + HANG);
        }
    }

    private boolean hasBadDisk(int number) {
        Disk state = diskStates.getOrDefault(number, Disk.SOUND);
        return (state != Disk.SOUND && state != Disk.SLOW) || now() <= hangsUntil.getOrDefault(number, NEVER);
    }

    private void setClock(Instance instance, long ahead) {
        if (!instance.isObserver()) {
            clockJumps += Math.abs(ahead - instance.clockAhead);
            clockJumpsAlone += instance.listedSince.isEmpty() ? Math.max(0, ahead - instance.clockAhead) : 0;
            largestClockLead = Math.max(largestClockLead, ahead);
        }
        clockSetAt = ahead == instance.clockAhead ? clockSetAt : now();
        if (ahead > instance.clockAhead) {
            instance.clockAdvancedAt.add(now());
        }
        instance.clockAhead = ahead;
        cluster.setClock(instance.name, ofMillis(ahead));
    }

    private static void switchMode(List<ReplicatedTopic> topics, Step step) {
        if (!topics.isEmpty()) {
            Scope scope = step.amount() < 40 ? Scope.CLUSTER : Scope.LOCAL;
            topics.get(step.target() % topics.size())
                    .switchTo(mode(step.amount()), scope)
                    .subscribe();
        }
    }

    private void partition(Step step) {
        for (int from : latest.keySet()) {
            for (int to : latest.keySet()) {
                if (step.isOnFirstSide(from) != step.isOnFirstSide(to)) {
                    cut(from, to, step);
                }
            }
        }
    }

    private void cut(int from, int to, Step step) {
        if (from != to && latest.containsKey(from) && latest.containsKey(to)) {
            cutSince.putIfAbsent(List.of(from, to), now());
            if (step.isSilent()) {
                silentlyCutAt = now();
                cluster.cutSilently(Step.nameOf(from), Step.nameOf(to));
            } else {
                cluster.cut(Step.nameOf(from), Step.nameOf(to));
            }
        }
    }

    private void heal() {
        thinLines.forEach(name -> cluster.bandwidth(name, Long.MAX_VALUE));
        thinLines.clear();
        cutSince.clear();
        isLossy = false;
        cluster.loss(0).heal();
    }

    /** Ends all faults. Members that are down stay down, unless they have a disk to bring back or none is left. */
    void endFaults() {
        log("the faults end");
        phase = FeatureStorm.Phase.RECOVERY;
        heal();
        latest.keySet().forEach(number -> setDisk(number, Disk.SOUND));
        instances().forEach(instance -> setClock(instance, 0));
        advanceUntil(() -> instances().stream().noneMatch(one -> one.isLeaving || isPaused(one)), 200_000);
        // Without a cluster, a node begins one only "if a seed is up", so all have to start.
        boolean lacksCluster = members().stream().allMatch(Instance::isJoining);
        for (int number = 1; number <= plan.members(); number++) {
            if (plan.has(Feature.DURABLE) || lacksCluster) {
                perform(new Step(Action.START, number, 0, 0));
            }
        }
    }

    void advance(long millis) {
        for (long left = millis; left > 0; left -= TICK) {
            long tick = Math.min(left, TICK);
            delays += isDelaying() ? tick : 0;
            cluster.advance(ofMillis(tick));
            observe();
        }
    }

    /** Advances time until the condition holds, and returns false if it does not within the limit. */
    boolean advanceUntil(BooleanSupplier condition, long limit) {
        for (long end = now() + limit; !condition.getAsBoolean(); advance(TICK)) {
            if (now() >= end) {
                return false;
            }
        }
        return true;
    }

    private void observe() {
        noteFaults();
        for (Checker checker : checkers) {
            long before = now();
            checker.observe(); // Its write to a strict topic lets time pass until that has been checked.
            if (now() > before) {
                delays += isDelaying() ? now() - before : 0;
                noteFaults();
            }
        }
    }

    private void noteFaults() {
        long now = now();
        cutSince.keySet().forEach(pair -> cutUntil.put(pair, now));
        if (isLossy) {
            lossyAt = now;
        }
        if (plan.has(Feature.BUDGETS)) {
            instances().stream().filter(Instance::isHeapFull).forEach(full -> full.heapFullAt = now);
        }
        List<Instance> members = members();
        boolean isDisturbed = isLossy || !cutSince.isEmpty() || members.stream().anyMatch(this::isPaused);

        brokenAt = isDisturbed || !areAllListed(members) ? now : brokenAt;
        isDisturbed |= !thinLines.isEmpty();
        cutAt = !cutSince.isEmpty() || members.stream().anyMatch(this::isPaused) ? now : cutAt;
        splitAt = isSplit() ? now : splitAt;
        disturbedAt = isDisturbed ? now : disturbedAt;
        extinctAt = members.isEmpty() ? now : extinctAt;
        boolean isApart =
                isDisturbed || !areAllListed(members) || (plan.has(Feature.DURABLE) && members.size() < plan.members());
        if (isApart) {
            boolean goesOn = !absences.isEmpty() && absences.get(absences.size() - 1).until >= now;
            absences.add(new Absence(
                    goesOn ? absences.remove(absences.size() - 1).from : now, now + plan.stretched(CATCH_UP)));
        }
        for (Instance member : members) {
            if (isPaused(member) || hasBadDisk(member.number)) {
                member.diskStalledAt = now;
            }
            boolean listsTheGone = member.listedSince.size() >= members.size();

            if (isApart
                    || listsTheGone
                    || member.isJoining()
                    || member.isLeaving
                    || member.clockAhead != 0
                    || member.diskStalledAt == now) {
                restlessAt = now;
            }
        }
    }

    /** Whether a member has joined, and all others that have joined list it. */
    boolean isKnownToAll(Instance member) {
        return !member.isJoining()
                && members().stream()
                        .allMatch(other -> other.equals(member) || other.isJoining() || other.hasListed(member, now()));
    }

    private boolean areAllListed(List<Instance> nodes) {
        return nodes.stream()
                .allMatch(one -> nodes.stream().allMatch(other -> one.equals(other) || one.hasListed(other, now())));
    }

    @Override
    public void close() {
        cluster.close();
    }
}
