package io.fluxgossip.storm.features;

import static io.fluxgossip.storm.Exemption.CANDIDATE_HAS_SUBSCRIBED_AGAIN;
import static io.fluxgossip.storm.Exemption.CANDIDATE_LACKS_ROOM;
import static io.fluxgossip.storm.Exemption.MAJORITY_HOLDER_IS_PAUSED;
import static io.fluxgossip.storm.Exemption.MAJORITY_WORK_IS_SLOW_TO_STOP;
import static io.fluxgossip.storm.Exemption.WORK_MOVES_DURING_A_FAULT;
import static io.fluxgossip.storm.Exemption.WORK_RUNS_ON_BOTH_SIDES;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;

import io.fluxgossip.Ack;
import io.fluxgossip.Codec;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.storm.Coverage;
import io.fluxgossip.storm.features.Step.Action;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.SignalType;

/** Checks shards, and a singleton that mirrors their rows, by the starts and ends of their work. */
final class WorkChecker implements Checker {

    private static final String SINGLETON = "mirror";
    private static final int STOP_WITHIN = 3_000;
    private static final int LONGEST_BACKOFF = 30_000;

    private final World world;
    private final int atLeast;
    private final Map<Instance, Topics> topics = new LinkedHashMap<>();
    private final Map<Instance, Disposable> candidates = new LinkedHashMap<>();

    /** "An instance is a candidate from its subscription on, once its topics are ready." */
    private final Set<Instance> ready = new HashSet<>();

    /** All starts in their order, so that a check can ask for the reason of each. */
    private final List<Start> starts = new ArrayList<>();

    /** When each row was last written, and when each instance last became a candidate or withdrew. */
    private final Map<Object, Long> changedAt = new HashMap<>();

    /** The last time at which each instance was unknown to another one during a split. */
    private final Map<Instance, Long> unlistedAt = new HashMap<>();

    /** The last time at which some instance had fewer candidates than it needs. */
    private long tooFewAt = -1;

    /** Whether a member has ever lacked heap, and so perhaps rows. */
    private boolean hasLackedRoom;

    /** @param cursors has a key for each start, which its work writes just before it ends */
    private record Topics(Topic<String, String> rows, Topic<String, String> copy, Topic<String, String> cursors) {}

    /** How the work of a row behaves. The value of the row begins with it. */
    private enum Behaviour {
        PROMPT,
        SLOW_TO_STOP,
        IGNORES_STOP,
        FAILS,
        THROWS,
        THROWS_ERROR;

        static Behaviour of(String value) {
            return valueOf(value.substring(0, value.indexOf(' ')));
        }
    }

    /** One start of work. Times are virtual milliseconds, and -1 until the event has happened. */
    private static final class Start {
        final Instance instance;
        final String row;
        final String value;
        final long at;
        long stoppedAt = -1;
        long endedAt = -1;

        /** Whether the same work was running on this instance before. */
        boolean isRestart;

        @Nullable
        String cursor;

        /** Whether the work completed, failed or was cancelled. */
        @Nullable
        SignalType end;

        Start(Instance instance, String row, String value, long at) {
            this.instance = instance;
            this.row = row;
            this.value = value;
            this.at = at;
        }

        boolean isRunning() {
            return end == null && instance.isUp();
        }

        @Override
        public String toString() {
            return row + "=" + value + " on " + instance + " since " + at
                    + (end == null ? "" : ", " + end + " at " + endedAt);
        }
    }

    WorkChecker(World world) {
        this.world = world;
        this.atLeast = world.plan.choose("atLeast", 3) == 0 ? world.plan.members() / 2 + 1 : 1;
    }

    @Override
    public void open(Instance instance) {
        if (!instance.isObserver() && world.shouldOpen(instance, "rows")) {
            topics.put(instance, new Topics(open(instance, "rows"), open(instance, "copy"), open(instance, "cursors")));
            becomeCandidate(instance);
        }
    }

    private Topic<String, String> open(Instance instance, String name) {
        Topic<String, String> topic =
                instance.node.topic(world.configure(TopicSpec.of(name, Codec.utf8(), Codec.utf8()), instance));
        instance.topics.put(name, topic);
        return topic;
    }

    @Override
    public void perform(Step step, Instance instance) {
        Topics own = topics.get(instance);
        if (own != null && step.action() == Action.WRITE_ROW) {
            String key = "r" + step.target();
            changedAt.put(key, world.now());
            String value = Behaviour.values()[Math.max(0, step.amount() % 9 - 3)] + " " + step.amount();
            (step.amount() < 12 ? own.rows.remove(key) : own.rows.put(key, value)).subscribe(null, refused -> {});
        } else if (own != null && step.action() == Action.TOGGLE_CANDIDATE) {
            changedAt.put(instance, world.now());
            Optional.ofNullable(candidates.remove(instance))
                    .ifPresentOrElse(Disposable::dispose, () -> becomeCandidate(instance));
        }
    }

    private void becomeCandidate(Instance instance) {
        Topics own = Objects.requireNonNull(topics.get(instance));
        ready.remove(instance);
        Coverage.count(Check.WORK_RUN_FAILS);
        instance.node.ready().subscribe(null, closed -> {}, () -> {
            ready.add(instance);
            changedAt.put(instance, world.now());
        });
        Mono<Void> shards = Mono.defer(() -> instance.node
                .shards("shards")
                .atLeast(atLeast)
                .stopWithin(ofMillis(STOP_WITHIN))
                .run(own.rows.view(), (row, value, stop) -> work(instance, row, value, stop)));
        Mono<Void> singleton = Mono.defer(() -> instance.node
                .singleton(SINGLETON)
                .atLeast(atLeast)
                .stopWithin(ofMillis(STOP_WITHIN))
                .run(stop -> recorded(
                        new Start(instance, SINGLETON, "", world.now()),
                        stop,
                        failsOn(instance) ? Mono.error(new IllegalStateException("no database")) : mirror(own, stop))));
        candidates.put(
                instance,
                Mono.when(
                                world.plan.has(Feature.SHARDS) ? shards : Mono.empty(),
                                world.plan.has(Feature.SINGLETON) ? singleton : Mono.empty())
                        .subscribe(
                                null,
                                error -> world.check(
                                        !instance.isUp()
                                                || CANDIDATE_LACKS_ROOM.appliesIf(world.plan.has(Feature.BUDGETS)),
                                        Check.WORK_RUN_FAILS,
                                        error::toString)));
    }

    private boolean failsOn(Instance instance) {
        return !world.areFaultsOver() && hasFaultyDatabase(instance);
    }

    private boolean hasFaultyDatabase(Instance instance) {
        return world.plan.choose("fails on " + instance.name, 5) == 0;
    }

    private boolean beginsWithBarrier() {
        return world.plan.choose("mirror", 2) == 0;
    }

    /** Returns one of the two mirrors of the manual: of a view after a barrier, or of a table that is polled. */
    private Mono<Void> mirror(Topics own, Mono<Void> stop) {
        if (beginsWithBarrier()) {
            return own.rows
                    .converged(Ack.holders().orAlone())
                    .next()
                    .takeUntilOther(stop)
                    .then(own.copy.mirror(own.rows.view().diffs(ofMillis(50)).takeUntilOther(stop)));
        }
        Flux<Long> polls =
                Flux.interval(ofSeconds(2), world.cluster.scheduler()).onBackpressureDrop();
        return own.copy.mirrorMaps(polls.map(poll -> own.rows.snapshot()).takeUntilOther(stop));
    }

    private Mono<?> work(Instance instance, String row, String value, Mono<Void> stop) {
        Start start = new Start(instance, row, value, world.now());
        Behaviour behaviour = world.areFaultsOver() ? Behaviour.PROMPT : Behaviour.of(value);
        Mono<Long> later = Mono.delay(ofMillis(1_500), world.cluster.scheduler());
        RuntimeException failure = new IllegalStateException("the work fails");
        return switch (behaviour) {
            case PROMPT -> recorded(start, stop, stop);
            case SLOW_TO_STOP -> recorded(start, stop, stop.then(later));
            case IGNORES_STOP -> recorded(start, stop, Mono.never());
            case FAILS -> recorded(start, stop, later.then(Mono.error(failure)));
            case THROWS -> {
                begin(start);
                end(start, SignalType.ON_ERROR);
                throw failure;
            }
            case THROWS_ERROR ->
                Mono.fromRunnable(() -> {
                    begin(start);
                    end(start, SignalType.ON_ERROR);
                    throw new NoClassDefFoundError("Driver");
                });
        };
    }

    private Mono<?> recorded(Start start, Mono<Void> stop, Mono<?> work) {
        stop.subscribe(null, null, () -> start.stoppedAt = world.now());
        return work.doFirst(() -> begin(start))
                .then(Mono.defer(() -> writeCursor(start)))
                .doOnSuccess(result -> end(start, SignalType.ON_COMPLETE))
                .doOnError(error -> end(start, SignalType.ON_ERROR))
                .doOnCancel(() -> end(start, SignalType.CANCEL));
    }

    private Mono<?> writeCursor(Start start) {
        String key = "start " + starts.indexOf(start);
        return Objects.requireNonNull(topics.get(start.instance))
                .cursors
                .put(key, "")
                .doOnNext(version -> start.cursor = key)
                .onErrorComplete();
    }

    private void begin(Start start) {
        world.log("  work starts: " + start);
        // "A job runs on at most one instance at a time".
        boolean isSplit = world.wasSplitLately();
        List<Start> others =
                running().stream().filter(other -> other.row.equals(start.row)).toList();
        world.check(
                others.stream()
                        .allMatch(other ->
                                WORK_RUNS_ON_BOTH_SIDES.appliesIf(isSplit && !other.instance.equals(start.instance))),
                Check.WORK_RUNS_TWICE,
                () -> start + " while " + others);
        if (atLeast > 1 && isSplit) {
            checkMajority(start, others);
        }
        noteSplits();
        noteLackOfRoom();
        starts.stream()
                .filter(other -> other.row.equals(start.row))
                .reduce((first, second) -> second)
                .ifPresent(previous -> {
                    start.isRestart = previous.instance.equals(start.instance) && previous.value.equals(start.value);
                    world.check(
                            hasReason(start, previous) || CANDIDATE_LACKS_ROOM.appliesIf(hasLackedRoom),
                            Check.WORK_STARTS_WITHOUT_A_REASON,
                            () -> start + " after " + previous);
                    checkPause(start, previous);
                    checkCursor(start, previous);
                });
        starts.add(start);
    }

    /** With a majority, "the smaller side of a partition stops its work [...] before they take over". */
    private void checkMajority(Start start, List<Start> others) {
        world.check(
                others.stream()
                        .allMatch(other ->
                                MAJORITY_HOLDER_IS_PAUSED.appliesIf(wasPausedLately(other) || wasPausedLately(start))
                                        || MAJORITY_WORK_IS_SLOW_TO_STOP.appliesIf(isStoppingSlowly(other))),
                Check.WORK_RUNS_TWICE_DESPITE_A_MAJORITY,
                () -> start + " while " + others);
    }

    /** Whether work that does not end at its stop signal has received it, and has not used up its time since. */
    private boolean isStoppingSlowly(Start start) {
        return !start.row.equals(SINGLETON)
                && Behaviour.of(start.value) != Behaviour.PROMPT
                && start.stoppedAt >= Math.max(0, world.now() - STOP_WITHIN);
    }

    private boolean wasPausedLately(Start start) {
        return start.instance.pausedUntil >= Math.max(0, world.now() - World.SPREAD);
    }

    /** Looks for a row of the manual's table that explains why the work was ended and is started again. */
    private boolean hasReason(Start start, Start previous) {
        long since = previous.at - World.SPREAD - world.delays - world.clockJumps;
        boolean hasLostCandidate = !previous.instance.isUp()
                || previous.instance.isLeaving
                || (changedAt(previous.instance) >= since && !ready.contains(previous.instance))
                || changedAt(previous.instance) >= previous.at
                || !candidates.containsKey(previous.instance);
        if (previous.end == SignalType.ON_ERROR
                || changedAt(start.row) >= since
                || !previous.value.equals(start.value)
                || hasLostCandidate
                || tooFewAt >= previous.at - World.TICK) {
            return true;
        }
        // "A new candidate takes over its share of the rows, while a running singleton stays where it is."
        boolean mayHaveMoved = !start.row.equals(SINGLETON)
                && topics.keySet().stream()
                        .anyMatch(
                                other -> changedAt(other) >= since || (unlistedAt(other) >= since && !start.isRestart));
        // "Work moves, as when a candidate leaves or disposes its subscription": the one that was to keep it.
        mayHaveMoved |= starts.stream()
                .anyMatch(other -> other.row.equals(start.row)
                        && !other.instance.equals(start.instance)
                        && other.endedAt >= previous.stoppedAt
                        && changedAt(other.instance) >= previous.stoppedAt
                        && previous.stoppedAt >= 0);
        // After a running instance was taken for failed, "the instance that took over stops the work, and the returning
        // one restarts it once [...] The work of other instances is not disturbed."
        long splitSince = start.isRestart && previous.isRestart ? previous.at - World.TICK : since;
        return mayHaveMoved || Math.max(unlistedAt(start.instance), unlistedAt(previous.instance)) >= splitSince;
    }

    private long changedAt(Object rowOrInstance) {
        return changedAt.getOrDefault(rowOrInstance, Long.MIN_VALUE);
    }

    private long unlistedAt(Instance instance) {
        return unlistedAt.getOrDefault(instance, Long.MIN_VALUE);
    }

    private void noteLackOfRoom() {
        hasLackedRoom |=
                world.plan.has(Feature.BUDGETS) && world.members().stream().anyMatch(Instance::hasLackedRoom);
    }

    private void noteSplits() {
        List<Instance> members = world.members();
        for (Instance instance : members) {
            long listed = readyCandidates().stream()
                    .filter(other -> !other.isLeaving
                            && (other.equals(instance) || instance.hasListed(other, world.now() - World.TICK)))
                    // "the smaller side of a partition stops its work as soon as it suspects the others"
                    .filter(other -> !instance.suspects(other))
                    .count();
            tooFewAt = atLeast > 1 && listed < atLeast ? world.now() : tooFewAt;
            boolean wasSplit = world.wasSplitLately();
            members.stream()
                    .filter(other -> !other.equals(instance) && wasSplit)
                    .forEach(other -> unlistedAt.merge(
                            instance,
                            other.listedSince.getOrDefault(instance.node.id().life(), world.now()),
                            Math::max));
        }
    }

    /**
     * "Work that fails is started again after 100 ms", and "for a changed row, the work starts again 100 ms after it
     * has ended".
     */
    private void checkPause(Start start, Start previous) {
        if (start.instance.equals(previous.instance)) {
            world.check(
                    start.at >= previous.endedAt + 100
                            || CANDIDATE_HAS_SUBSCRIBED_AGAIN.appliesIf(changedAt(start.instance) >= previous.at),
                    Check.WORK_RESTARTS_AT_ONCE,
                    () -> start + " after " + previous);
        }
    }

    /** "The next instance then fetches what the previous one has written [...] and starts the work." */
    private void checkCursor(Start start, Start previous) {
        boolean isGraceful = previous.stoppedAt > world.disturbedAt + World.SPREAD
                && !previous.instance.hasCrashed
                && start.instance.startedAt < previous.endedAt;
        String cursor = previous.cursor;
        if (cursor == null) {
            return;
        }
        world.check(
                Objects.requireNonNull(topics.get(start.instance)).cursors.containsKey(cursor)
                        || WORK_MOVES_DURING_A_FAULT.appliesIf(!isGraceful)
                        || CANDIDATE_LACKS_ROOM.appliesIf(hasLackedRoom),
                Check.WORK_MISSES_A_WRITE_OF_ITS_PREDECESSOR,
                () -> start + " after " + previous);
    }

    private void end(Start start, SignalType signal) {
        if (start.end == null) {
            start.end = signal;
            start.endedAt = world.now();
            world.log("  work ends: " + start);
        }
    }

    private List<Instance> readyCandidates() {
        return candidates.keySet().stream()
                .filter(Instance::isUp)
                .filter(ready::contains)
                .toList();
    }

    private List<Start> running() {
        return starts.stream().filter(Start::isRunning).toList();
    }

    @Override
    public void observe() {
        noteSplits();
        noteLackOfRoom();
        checkProgress();
        for (Start start : running()) {
            // "If the stream has not ended within stopWithin, 5 s by default, it is cancelled."
            long due = Math.max(start.stoppedAt, start.instance.pausedUntil) + STOP_WITHIN + World.TICK;
            if (start.stoppedAt >= 0) {
                world.check(world.now() <= due, Check.WORK_NOT_CANCELLED, start::toString);
            }
        }
    }

    /** A mirror "makes the topic [...] equal to the newest map that it has received". */
    private void checkMirror(Map<String, String> rows) {
        topics.forEach((instance, own) -> {
            world.check(
                    !instance.isUp() || own.copy.snapshot().equals(rows),
                    Check.WORK_MIRROR_DIFFERS,
                    () -> instance + " has " + own.copy.snapshot() + " instead of " + rows);
        });
    }

    /** Work that does not fail has to run within seconds after the last change among members that know each other. */
    private void checkProgress() {
        List<Instance> up = readyCandidates();
        long lastChange = changedAt.values().stream().max(Long::compare).orElse(0L);
        // A row needs "several intervals" in async mode, and its predecessor may take stopWithin.
        long limit = world.plan.has(Feature.MODES) ? World.SPREAD : STOP_WITHIN + 5_000;
        if (up.size() < atLeast
                || Math.min(world.calmFor() + World.CATCH_UP, world.now() - lastChange) < limit + World.CATCH_UP) {
            return;
        }
        Set<String> due = new TreeSet<>();
        if (world.plan.has(Feature.SHARDS)) {
            Objects.requireNonNull(topics.get(up.get(0))).rows.snapshot().forEach((row, value) -> {
                boolean mayPause = starts.stream()
                        .anyMatch(start -> start.row.equals(row)
                                && start.end == SignalType.ON_ERROR
                                && start.endedAt > world.now() - LONGEST_BACKOFF - World.TICK);
                if (!mayPause && Behaviour.of(value).compareTo(Behaviour.FAILS) < 0) {
                    due.add(row);
                }
            });
        }
        if (world.plan.has(Feature.SINGLETON) && up.stream().noneMatch(this::hasFaultyDatabase)) {
            due.add(SINGLETON);
        }
        running().forEach(start -> due.remove(start.row));
        world.check(
                due.isEmpty() || CANDIDATE_LACKS_ROOM.appliesIf(hasLackedRoom),
                Check.WORK_STARTS_LATE,
                () -> due + " not among " + running());
    }

    @Override
    public void settled() {
        List<Instance> up = readyCandidates();
        if (CANDIDATE_LACKS_ROOM.appliesIf(world.members().stream().anyMatch(Instance::isHeapFull))) {
            return;
        }
        List<String> expected = new ArrayList<>();
        // "With fewer candidates than atLeast, 1 by default, nothing runs."
        if (up.size() >= atLeast) {
            Map<String, String> rows =
                    Objects.requireNonNull(topics.get(up.get(0))).rows.snapshot();
            if (world.plan.has(Feature.SHARDS)) {
                rows.forEach((row, value) -> expected.add(row + "=" + value));
            }
            if (world.plan.has(Feature.SINGLETON)) {
                expected.add(SINGLETON + "=");
                checkMirror(rows);
            }
        }
        List<String> actual = running().stream()
                .map(start -> start.row + "=" + start.value)
                .sorted()
                .toList();
        Collections.sort(expected);
        world.check(
                actual.equals(expected),
                Check.WORK_WRONG_JOBS_RUN,
                () -> running() + " instead of " + expected + " among " + up);
        for (Instance instance : up) {
            long own = running().stream()
                    .filter(start -> start.instance.equals(instance))
                    .count();
            Map<String, Integer> reported = new HashMap<>(instance.node.runningWork());
            reported.remove(OrderChecker.SINGLETON);
            world.check(
                    reported.values().stream().mapToInt(rows -> rows).sum() == own,
                    Check.WORK_RUNNINGWORK_IS_WRONG,
                    () -> instance + " reports " + reported + " of " + running());
        }
    }
}
