package io.fluxgossip.storm.features;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.storm.StormSeeds;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs the storm of all features. Besides the properties of {@link StormSeeds} it reads these:
 *
 * <ul>
 *   <li>{@code -Dstorm.on=COUNTERS,LIMITS} and {@code -Dstorm.off=CLOCKS} force {@link Feature}s on or off.
 *   <li>{@code -Dstorm.range=7,1000-3000} runs these seeds, one after the other.
 *   <li>{@code -Dstorm.members=40} gives the seeds with {@code LARGE_CLUSTER} 40 to 80 members and default settings.
 *   <li>{@code -Dstorm.list=true} lists all failing seeds by kind of violation, and reduces none.
 *   <li>{@code -Dstorm.kind=counters} reports only the kinds of violation that contain this text.
 *   <li>{@code -Dstorm.reductions=400} limits the number of runs that a reduction takes.
 * </ul>
 */
@Tag("storm")
@Tag("features")
class FeatureStormTest {

    private static final int SEEDS = 150;
    private static final int SEEDS_OF_WORK = 60;

    @Test
    void mixedFeaturesKeepTheGuaranteesOfTheManual() {
        run("storm of all features", SEEDS, Set.of(), Set.of());
    }

    @Test
    void singletonsAndShardsKeepTheGuaranteesOfTheManual() {
        run(
                "storm of singletons and shards",
                SEEDS_OF_WORK,
                EnumSet.of(Feature.SHARDS, Feature.SINGLETON),
                EnumSet.range(Feature.VALUES, Feature.EVENTS));
    }

    /** The sabotages of counters rely on these seeds. */
    @Test
    @Tag("long")
    void countersLoseNoAdditionOnFullNodesOrInLongPartitions() {
        Set<Feature> on = EnumSet.of(
                Feature.COUNTERS,
                Feature.LIMITS,
                Feature.PAUSES,
                Feature.PARTITIONS,
                Feature.LEAVES,
                Feature.SHORT_RETENTION);
        runWithOnly(on, 48);
    }

    /** The idle check waits longer for such members, and must still notice entries that are sent again for ever. */
    @Test
    @Tag("long")
    void fullMembersWithFewLinksBecomeIdle() {
        runWithOnly(
                EnumSet.of(Feature.COUNTERS, Feature.LIMITS, Feature.PARTIAL, Feature.FEW_LINKS, Feature.PARTITIONS),
                24);
    }

    private static void runWithOnly(Set<Feature> on, int seeds) {
        LongStream.rangeClosed(1, seeds).parallel().forEach(seed -> {
            Plan plan = Plan.of(seed, on, EnumSet.complementOf(EnumSet.copyOf(on)));
            assertThat(FeatureStorm.run(plan, FeatureStorm.Phase.IDLE, line -> {}))
                    .as("seed %d", seed)
                    .isEmpty();
        });
    }

    private static void run(String name, int inBuilds, Set<Feature> on, Set<Feature> off) {
        Map<String, Set<Long>> failing = new ConcurrentSkipListMap<>();
        LongConsumer run = seed -> {
            Plan plan = Plan.of(seed, features("storm.on", on), features("storm.off", off));
            FeatureStorm.run(plan, FeatureStorm.Phase.IDLE, line -> {}).forEach(violation -> {
                String kind = violation.kind();
                if (!kind.contains(System.getProperty("storm.kind", ""))) {
                    return;
                }
                if (!Boolean.getBoolean("storm.list")) {
                    throw new AssertionError(Reduction.report(plan, violation));
                }
                System.err.println("seed " + seed + ": " + kind + " " + violation.message());
                failing.computeIfAbsent(kind, absent -> new ConcurrentSkipListSet<>())
                        .add(seed);
            });
        };
        String range = System.getProperty("storm.range");
        if (range == null) {
            StormSeeds.each(name, inBuilds, run);
        } else {
            Stream.of(range.split(",", -1))
                    .map(part -> part.split("-", -1))
                    .flatMapToLong(ends ->
                            LongStream.rangeClosed(Long.parseLong(ends[0]), Long.parseLong(ends[ends.length - 1])))
                    .forEach(run);
        }
        failing.forEach((kind, seeds) -> System.err.println(kind + ": " + seeds));
        assertThat(failing.keySet()).as("kinds of violation").isEmpty();
    }

    private static Set<Feature> features(String property, Set<Feature> always) {
        Stream<Feature> named = Stream.of(System.getProperty(property, "").split(",", -1))
                .filter(name -> !name.isEmpty())
                .map(Feature::valueOf);
        return Stream.concat(always.stream(), named).collect(Collectors.toSet());
    }
}
