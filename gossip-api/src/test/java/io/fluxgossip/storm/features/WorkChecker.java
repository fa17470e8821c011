package io.fluxgossip.storm.features;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;

import io.fluxgossip.Ack;
import io.fluxgossip.Codec;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.storm.features.Step.Action;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.SignalType;

/** Checks shards, and a singleton that mirrors their rows, by the starts and ends of their work. */
final class WorkChecker implements Checker {

    private static final String SINGLETON = "mirror";
    private static final int STOP_WITHIN = 3_000;

    private final World world;
    private final int atLeast;
    private final Map<Instance, Topics> topics = new LinkedHashMap<>();
    private final Map<Instance, Disposable> candidates = new LinkedHashMap<>();

    /** "Subscribing makes an instance a candidate, as soon as its node is ready." */
    private final Set<Instance> ready = new HashSet<>();

    /** All starts in their order, so that a check can ask for the reason of each. */
    private final List<Start> starts = new ArrayList<>();

    private record Topics(Topic<String, String> rows, Topic<String, String> copy) {}

    /** How the work of a row behaves. The value of the row begins with it. */
    private enum Behaviour {
        PROMPT,
        SLOW_TO_STOP,
        IGNORES_STOP,
        FAILS,
        THROWS;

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
            topics.put(instance, new Topics(open(instance, "rows"), open(instance, "copy")));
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
            String value = Behaviour.values()[Math.max(0, step.amount() % 8 - 3)] + " " + step.amount();
            (step.amount() < 12 ? own.rows.remove(key) : own.rows.put(key, value)).subscribe(null, refused -> {});
        } else if (own != null && step.action() == Action.TOGGLE_CANDIDATE) {
            Optional.ofNullable(candidates.remove(instance))
                    .ifPresentOrElse(Disposable::dispose, () -> becomeCandidate(instance));
        }
    }

    private void becomeCandidate(Instance instance) {
        Topics own = Objects.requireNonNull(topics.get(instance));
        ready.remove(instance);
        instance.node.ready().subscribe(null, closed -> {}, () -> ready.add(instance));
        Mono<Void> shards = Mono.defer(() -> instance.node
                .shards("shards")
                .atLeast(atLeast)
                .stopWithin(ofMillis(STOP_WITHIN))
                .run(own.rows.view(), (row, value, stop) -> work(instance, row, value, stop)));
        Mono<Void> singleton = Mono.defer(() -> instance.node
                .singleton(SINGLETON)
                .atLeast(atLeast)
                .stopWithin(ofMillis(STOP_WITHIN))
                .run(stop -> recorded(new Start(instance, SINGLETON, "", world.now()), stop, mirror(own, stop))));
        candidates.put(
                instance,
                Mono.when(
                                world.plan.has(Feature.SHARDS) ? shards : Mono.empty(),
                                world.plan.has(Feature.SINGLETON) ? singleton : Mono.empty())
                        .subscribe(
                                null,
                                error -> world.check(
                                        !instance.isUp() || world.plan.has(Feature.BUDGETS),
                                        "work: run fails",
                                        error::toString)));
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
        };
    }

    private Mono<?> recorded(Start start, Mono<Void> stop, Mono<?> work) {
        stop.subscribe(null, null, () -> start.stoppedAt = world.now());
        return work.doFirst(() -> begin(start))
                .doOnSuccess(result -> end(start, SignalType.ON_COMPLETE))
                .doOnError(error -> end(start, SignalType.ON_ERROR))
                .doOnCancel(() -> end(start, SignalType.CANCEL));
    }

    private void begin(Start start) {
        world.log("  work starts: " + start);
        // "The work of a row runs on one instance at a time, unless a running instance is taken for failed."
        // "Both sides of a network partition run the work."
        boolean isSplit = world.wasSplitLately();
        for (Start other : running()) {
            world.check(
                    !other.row.equals(start.row) || (isSplit && !other.instance.equals(start.instance)),
                    "work: runs twice",
                    () -> start + " while " + other);
        }
        starts.add(start);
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
        for (Start start : running()) {
            // "After 5 s (stopWithin) it is cancelled."
            long due = Math.max(start.stoppedAt, start.instance.pausedUntil) + STOP_WITHIN + World.TICK;
            world.check(start.stoppedAt < 0 || world.now() <= due, "work: not cancelled", start::toString);
        }
    }

    /** A mirror "keeps this topic equal to a source". */
    private void checkMirror(Map<String, String> rows) {
        topics.forEach((instance, own) -> {
            world.check(
                    !instance.isUp() || own.copy.snapshot().equals(rows),
                    "work: mirror differs",
                    () -> instance + " has " + own.copy.snapshot() + " instead of " + rows);
        });
    }

    /** Work that does not fail has to run within seconds after the members have found each other. */
    @Override
    public void probe() {
        List<Instance> up = readyCandidates();
        // Async mode takes "several intervals" for each step of a handover.
        if (up.size() >= atLeast
                && world.plan.has(Feature.SHARDS)
                && !world.plan.has(Feature.MODES)
                && !world.plan.has(Feature.BUDGETS)) {
            Objects.requireNonNull(topics.get(up.get(0)))
                    .rows
                    .snapshot()
                    .forEach((row, value) -> world.check(
                            Behaviour.of(value).compareTo(Behaviour.FAILS) >= 0
                                    || running().stream().anyMatch(start -> start.row.equals(row)),
                            "work: starts late",
                            () -> row + " is not among " + running()));
        }
    }

    @Override
    public void settled() {
        List<Instance> up = readyCandidates();
        // "All candidates must see the same rows", which those with a full heap may not.
        if (world.members().stream().anyMatch(Instance::isHeapFull)) {
            return;
        }
        List<String> expected = new ArrayList<>();
        // "There are fewer candidates than atLeast: Nothing runs."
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
                actual.containsAll(expected) ? "work: too much runs" : "work: does not run",
                () -> running() + " instead of " + expected + " among " + up);
        for (Instance instance : up) {
            long own = running().stream()
                    .filter(start -> start.instance.equals(instance))
                    .count();
            Map<String, Integer> reported = instance.node.runningWork();
            world.check(
                    reported.values().stream().mapToInt(rows -> rows).sum() == own,
                    "work: runningWork is wrong",
                    () -> instance + " reports " + reported + " of " + running());
        }
    }
}
