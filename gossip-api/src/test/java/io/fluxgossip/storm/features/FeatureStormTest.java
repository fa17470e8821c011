package io.fluxgossip.storm.features;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.storm.SampleSize;
import io.fluxgossip.storm.StormSeeds;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;

/**
 * Runs the storm of all features. The seeds of {@link StormSeeds} go round the {@link Preset}s, each of which numbers
 * its own seeds from 1. A failure names both. Besides the properties of {@link StormSeeds} this test reads these:
 *
 * <ul>
 *   <li>{@code -Dstorm.range=7,1000-3000} runs these seeds of one preset, one after the other.
 *   <li>{@code -Dstorm.preset=EVENTS} names that preset (default: {@code MIXED}).
 *   <li>{@code -Dstorm.on=COUNTERS,LIMITS} and {@code -Dstorm.off=CLOCKS} force {@link Feature}s on or off.
 *   <li>{@code -Dstorm.members=40} gives the seeds with {@code LARGE_CLUSTER} 40 to 80 members and default settings.
 *   <li>{@code -Dstorm.list=true} lists all failing seeds by kind of violation, and reduces none.
 *   <li>{@code -Dstorm.kind=counters} reports only the kinds of violation that contain this text.
 *   <li>{@code -Dstorm.reductions=400} limits the number of runs that a reduction takes.
 * </ul>
 */
@Tag("storm")
@Tag("features")
class FeatureStormTest {

    private static final List<Preset> ROUND = Stream.of(Preset.values())
            .flatMap(preset -> Collections.nCopies(preset.weight, preset).stream())
            .toList();

    private static final int FIRST_ROUNDS = 3;
    private static final int FURTHER_ROUNDS = SampleSize.of(6, 30);

    private static final String RANGE = System.getProperty("storm.range", "");

    private final Map<String, Set<String>> failing = new ConcurrentSkipListMap<>();

    @Test
    void firstSeedsKeepTheGuaranteesOfTheManual() {
        if (RANGE.isEmpty()) {
            StormSeeds.each(
                    "storm of all features",
                    FIRST_ROUNDS * ROUND.size(),
                    List.of(Check.values()),
                    seed -> run(0, seed));
            return;
        }
        Preset preset = Preset.valueOf(System.getProperty("storm.preset", "MIXED"));
        Stream.of(RANGE.split(",", -1))
                .map(part -> part.split("-", -1))
                .flatMapToLong(
                        ends -> LongStream.rangeClosed(Long.parseLong(ends[0]), Long.parseLong(ends[ends.length - 1])))
                .forEach(seed -> run(preset, seed));
    }

    @Test
    @Tag("long")
    @DisabledIfSystemProperty(named = "storm.range", matches = ".+")
    void furtherSeedsKeepTheGuaranteesOfTheManual() {
        StormSeeds.each(
                "further storm of all features",
                FURTHER_ROUNDS * ROUND.size(),
                List.of(Check.values()),
                seed -> run(FIRST_ROUNDS, seed));
    }

    @Test
    @DisabledIfSystemProperty(named = "storm.range", matches = ".+")
    void packingOfEventsChangesNoMessage() {
        Set<Feature> unpacked = Set.of(Feature.UNPACKED_EVENTS);
        StormSeeds.each(
                "storm of packed events",
                10,
                List.of(),
                seed -> assertThat(hashOfMessages(Plan.of(Preset.EVENTS, seed, Set.of(), unpacked)))
                        .isEqualTo(hashOfMessages(Plan.of(Preset.EVENTS, seed, unpacked, Set.of()))));
    }

    @AfterEach
    void noViolationWasListed() {
        assertThat(failing).as("seeds by kind of violation").isEmpty();
    }

    private static long hashOfMessages(Plan plan) {
        AtomicLong hash = new AtomicLong();
        World world = new World(plan, line -> {});
        world.cluster
                .hooks()
                .onMessage((from, to, message) -> hash.set(31 * hash.get() + Objects.hash(from, to, message)));
        assertThat(FeatureStorm.run(world, Preset.EVENTS.lastPhase)).isEmpty();
        return hash.get();
    }

    private void run(int firstRound, long seed) {
        int place = Math.floorMod(seed - 1, ROUND.size());
        Preset preset = ROUND.get(place);
        long round = firstRound + Math.floorDiv(seed - 1, ROUND.size());
        run(preset, round * preset.weight + place - ROUND.indexOf(preset) + 1);
    }

    private void run(Preset preset, long seed) {
        Plan plan = Plan.of(preset, seed, features("storm.on"), features("storm.off"));
        String name = preset + " " + seed;
        for (FeatureStorm.Violation violation : FeatureStorm.run(plan, preset.lastPhase, line -> {})) {
            if (!violation.kind().contains(System.getProperty("storm.kind", ""))) {
                continue;
            }
            if (!Boolean.getBoolean("storm.list")) {
                throw new AssertionError(name + ": " + Reduction.report(plan, violation));
            }
            System.err.println(name + ": " + violation.kind() + " " + violation.message());
            failing.computeIfAbsent(violation.kind(), _ -> new ConcurrentSkipListSet<>())
                    .add(name);
        }
    }

    private static Set<Feature> features(String property) {
        return Stream.of(System.getProperty(property, "").split(",", -1))
                .filter(name -> !name.isEmpty())
                .map(Feature::valueOf)
                .collect(Collectors.toSet());
    }
}
