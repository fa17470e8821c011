package io.fluxgossip.storm.features;

import io.fluxgossip.model.Mode;
import io.fluxgossip.model.internal.NodeConfig;
import io.fluxgossip.storm.Regions;
import io.fluxgossip.storm.SlowModes;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Everything that decides a run: the same plan gives the same run. */
record Plan(long seed, int members, Set<Feature> features, List<Step> steps) {

    /** If set, a large cluster has between this many members and twice as many, and the default {@code maxLinks}. */
    static final int LARGE_MEMBERS = Integer.getInteger("storm.members", 0);

    Plan {
        features = Collections.unmodifiableSet(new TreeSet<>(features));
        steps = List.copyOf(steps);
    }

    /** Draws the plan of a seed, with some features forced on or off. Half of the plans have at most 3 members. */
    static Plan of(long seed, Set<Feature> on, Set<Feature> off) {
        return of(Preset.MIXED, seed, on, off);
    }

    /** Draws the plan of a preset, with further features forced on or off. */
    static Plan of(Preset preset, long seed, Set<Feature> on, Set<Feature> off) {
        SplittableRandom random = new SplittableRandom(seed);
        int members =
                random.nextBoolean() ? random.nextInt(1, 4) : Math.min(random.nextInt(4, 10), random.nextInt(4, 12));
        members = preset.members(seed, members);
        Set<Feature> features = EnumSet.noneOf(Feature.class);
        for (Feature feature : Feature.values()) {
            int drawn = feature.isDrawnApart() ? choose(seed, feature.name(), 100) : random.nextInt(100);
            if ((preset.has(feature, drawn) || on.contains(feature)) && !off.contains(feature)) {
                features.add(feature);
            }
        }
        if (features.contains(Feature.LONG_WINDOWS)) {
            features.addAll(List.of(Feature.SLOW_MODES, Feature.SHORT_RETENTION));
        }
        if (features.contains(Feature.LARGE_CLUSTER)) {
            features.removeAll(List.of(Feature.FEW_LINKS, Feature.TWO_INTERVALS, Feature.LARGE_TOPIC));
            members = LARGE_MEMBERS > 0
                    ? LARGE_MEMBERS + choose(seed, "members", LARGE_MEMBERS + 1)
                    : 18 + choose(seed, "members", 5);
        }
        // Their backlogs are sized for ordinary messages, and their limits on time count the round trips of those.
        if (Stream.of(Feature.THIN_LINES, Feature.SLOW_MODES, Feature.LARGE_TOPIC)
                .anyMatch(features::contains)) {
            features.remove(Feature.TINY_MESSAGES);
        }
        Plan settings = new Plan(seed, members, features, List.of());
        return settings.withSteps(new Script(settings, random).draw(preset));
    }

    boolean has(Feature feature) {
        return features.contains(feature);
    }

    /** Chooses a setting. The choice depends on the seed and the label only, so it stays when the plan is reduced. */
    int choose(String label, int bound) {
        return choose(seed, label, bound);
    }

    private static int choose(long seed, String label, int bound) {
        return new SplittableRandom(seed * 1_000_003 + label.hashCode()).nextInt(bound);
    }

    <T> T choose(String label, List<T> choices) {
        return choices.get(choose(label, choices.size()));
    }

    /** Returns the mode in which the topics with keys start, if that is a slow one. */
    Optional<Mode> slowMode() {
        List<Mode> modes = has(Feature.LONG_WINDOWS) ? SlowModes.LONG_WINDOWS : SlowModes.ALL;
        return has(Feature.SLOW_MODES) ? Optional.of(modes.get(choose("slow mode", modes.size()))) : Optional.empty();
    }

    /** Returns the largest latency of a message within a region, in milliseconds. */
    int localLatency() {
        // Their checkers have limits on time that are those of a local network.
        return has(Feature.MANY_READERS) || has(Feature.UNREACHABLE_PAIRS) ? 2 : 1 + choose("latency", 50);
    }

    int maxLinks() {
        if (has(Feature.LARGE_CLUSTER) && LARGE_MEMBERS == 0) {
            return 8;
        }
        return has(Feature.FEW_LINKS) ? 1 + choose("links", 3) : NodeConfig.MAX_LINKS;
    }

    Regions regions() {
        return has(Feature.REGIONS)
                ? Regions.draw(new SplittableRandom(choose("regions", Integer.MAX_VALUE)), localLatency())
                : Regions.none();
    }

    /** Stretches a time that suffices for the default detection of failures to that of this plan. */
    long ofDetection(long millis) {
        return has(Feature.PATIENT_DETECTION) ? 6 * millis : millis;
    }

    /** Stretches a time that suffices for intervals of 2 s to the interval of the slow mode. */
    long stretched(long millis) {
        return slowMode().map(mode -> millis * mode.interval().toSeconds() / 2).orElse(millis);
    }

    /** Returns the {@code forgetAfter} of a plan with short retention, in milliseconds. */
    long forgetAfter() {
        return 120_000 + 60_000L * choose("forget", 4);
    }

    /** Returns the {@code tombstoneTtl} of the members, in milliseconds. */
    int retention() {
        return has(Feature.SHORT_RETENTION) ? 15_000 + 5_000 * choose("retention", 6) : 86_400_000;
    }

    Plan withSteps(List<Step> other) {
        return new Plan(seed, members, features, other);
    }

    @Override
    public String toString() {
        return "seed " + seed + ", " + members + " members, " + features + "\n  " + steps;
    }
}
