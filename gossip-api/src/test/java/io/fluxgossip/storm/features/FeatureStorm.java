package io.fluxgossip.storm.features;

import io.fluxgossip.Member;
import io.fluxgossip.storm.features.Step.Action;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Runs a plan: first its steps with their faults, then the time without faults in which the cluster must recover. */
public final class FeatureStorm implements Function<String, LongConsumer> {

    /** Time in which the members have to find each other after the faults, in milliseconds. */
    private static final int REUNION = 600_000;

    /** Time after the probes in which all waits and backoffs end, in milliseconds. */
    private static final int SETTLING = 40_000;

    /** The parts of a run, in their order. */
    enum Phase {
        FAULTS,
        RECOVERY,
        IDLE
    }

    /** The first occurrence of a kind of violation in a run. */
    record Violation(String kind, Phase phase, String message) {}

    /** Returns the storm of a preset, which fails at any violation. Sabotages use this, and need no reduction. */
    @Override
    public LongConsumer apply(String presetName) {
        Preset preset = Preset.valueOf(presetName);
        return seed -> {
            List<Violation> violations = run(Plan.of(preset, seed, Set.of(), Set.of()), preset.lastPhase, line -> {});
            if (!violations.isEmpty()) {
                throw new AssertionError(violations);
            }
        };
    }

    /** Runs a plan up to the end of a phase, and returns its violations; empty if it has kept all guarantees. */
    static List<Violation> run(Plan plan, Phase last, Consumer<String> trace) {
        return run(new World(plan, trace), last);
    }

    /** Runs the plan of a new world, and closes the world. */
    static List<Violation> run(World world, Phase last) {
        try (world) {
            run(world, addCheckers(world), last);
        } catch (RuntimeException | AssertionError failure) {
            world.report(
                    "throws " + failure.getClass().getSimpleName(),
                    () -> failure + " at "
                            + Stream.of(failure.getStackTrace()).limit(6).toList());
        }
        return List.copyOf(world.violations.values());
    }

    private static void run(World world, List<TopicChecker<?>> topics, Phase last) {
        IntStream.rangeClosed(1, world.plan.members()).forEach(world::start);
        if (world.plan.has(Feature.OBSERVERS)) {
            world.start(0);
        }
        world.advance(world.plan.choose("start", 3) == 0 ? 500 : World.SPREAD + 2_000);
        world.plan.steps().forEach(world::perform);
        if (last == Phase.FAULTS || !recover(world, topics) || last == Phase.RECOVERY) {
            return;
        }
        world.beginIdlePhase();
        new IdleChecker(world, topics).check();
        world.checkers.forEach(Checker::settled);
        topics.forEach(TopicChecker::checkThatRoomIsUsed);
    }

    private static boolean recover(World world, List<TopicChecker<?>> topics) {
        world.endFaults();
        boolean isCalm = world.advanceUntil(() -> world.calmFor() > 5_000, REUNION);
        world.check(
                isCalm,
                Check.MEMBERS_DO_NOT_FIND_EACH_OTHER,
                () -> world.members().stream()
                        .map(member -> member + " lists "
                                + member.node.currentMembers().stream()
                                        .map(Member::name)
                                        .toList())
                        .toList()
                        .toString());
        if (isCalm) {
            world.checkers.forEach(Checker::probe);
            world.advance(world.plan.stretched(SETTLING));
            if (!world.plan.has(Feature.LONG_LIFETIMES)
                    && topics.stream().anyMatch(TopicChecker::hasRunningLifetimes)) {
                world.advanceUntil(() -> topics.stream().noneMatch(TopicChecker::hasRunningLifetimes), REUNION);
                world.advance(world.plan.stretched(World.SPREAD));
            }
            world.checkers.forEach(Checker::settled);
        }
        return isCalm;
    }

    private static List<TopicChecker<?>> addCheckers(World world) {
        Map<Feature, TopicChecker<?>> all = new EnumMap<>(Feature.class);
        all.put(Feature.VALUES, new ValueChecker(world));
        all.put(Feature.COUNTERS, new CounterChecker(world));
        all.put(Feature.SETS, new ItemChecker(world, "sets", Action.WRITE_SET));
        all.put(Feature.SIBLINGS, new ItemChecker(world, "siblings", Action.WRITE_SIBLINGS));
        all.put(Feature.MERGE_FUNCTION, new ItemChecker(world, "merged", Action.WRITE_MERGED));
        all.keySet().retainAll(world.plan.features());
        List<TopicChecker<?>> topics = List.copyOf(all.values());
        world.checkers.addAll(topics);
        world.checkers.add(new LeaveChecker(world));
        world.checkers.add(new ConfirmationChecker(world, topics));
        if (world.plan.has(Feature.ROOMS) && !world.plan.has(Feature.BUDGETS)) {
            world.checkers.add(new RoomChecker(world));
        }
        if (world.plan.has(Feature.THIN_LINES) && !world.plan.has(Feature.BUDGETS)) {
            world.checkers.add(new BurstChecker(world));
        }
        if ((world.plan.has(Feature.ZONES) || world.plan.has(Feature.RIGHTS)) && !world.plan.has(Feature.BUDGETS)) {
            world.checkers.add(new FeedChecker(world));
        }
        if (world.plan.has(Feature.STALENESS) && !world.plan.has(Feature.BUDGETS)) {
            world.checkers.add(new StalenessChecker(world));
        }
        if (world.plan.has(Feature.TWO_INTERVALS) && !world.plan.has(Feature.BUDGETS)) {
            world.checkers.add(new IntervalChecker(world));
        }
        if (world.plan.has(Feature.ORDERED) && !world.plan.has(Feature.BUDGETS)) {
            world.checkers.add(new OrderChecker(world));
        }
        if (world.plan.has(Feature.MANY_READERS)) {
            world.checkers.add(new RightsChecker(world));
        }
        if (world.plan.has(Feature.UNREACHABLE_PAIRS)) {
            world.checkers.add(new HandoverChecker(world));
        }
        if (world.plan.has(Feature.EVENTS)) {
            world.checkers.add(new EventChecker(world));
        }
        if (world.plan.has(Feature.SHARDS) || world.plan.has(Feature.SINGLETON)) {
            world.checkers.add(new WorkChecker(world));
        }
        return topics;
    }
}
