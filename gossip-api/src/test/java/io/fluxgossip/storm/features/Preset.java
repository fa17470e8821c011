package io.fluxgossip.storm.features;

import static io.fluxgossip.storm.features.Feature.ACKS;
import static io.fluxgossip.storm.features.Feature.CLOCKS;
import static io.fluxgossip.storm.features.Feature.COUNTERS;
import static io.fluxgossip.storm.features.Feature.CRASHES;
import static io.fluxgossip.storm.features.Feature.CRASH_LOOPS;
import static io.fluxgossip.storm.features.Feature.CUT_PAIRS;
import static io.fluxgossip.storm.features.Feature.DISK_FAULTS;
import static io.fluxgossip.storm.features.Feature.DURABLE;
import static io.fluxgossip.storm.features.Feature.FEW_LINKS;
import static io.fluxgossip.storm.features.Feature.FEW_TOMBSTONES;
import static io.fluxgossip.storm.features.Feature.FULL_RESTARTS;
import static io.fluxgossip.storm.features.Feature.LIFETIMES;
import static io.fluxgossip.storm.features.Feature.LIMITS;
import static io.fluxgossip.storm.features.Feature.LONG_LIFETIMES;
import static io.fluxgossip.storm.features.Feature.LOSS;
import static io.fluxgossip.storm.features.Feature.MANY_EVENTS;
import static io.fluxgossip.storm.features.Feature.MANY_READERS;
import static io.fluxgossip.storm.features.Feature.MERGE_FUNCTION;
import static io.fluxgossip.storm.features.Feature.MODES;
import static io.fluxgossip.storm.features.Feature.NEARLY_FULL_HEAP;
import static io.fluxgossip.storm.features.Feature.PARTIAL;
import static io.fluxgossip.storm.features.Feature.PARTITIONS;
import static io.fluxgossip.storm.features.Feature.PAUSES;
import static io.fluxgossip.storm.features.Feature.ROLLING_UPDATES;
import static io.fluxgossip.storm.features.Feature.SETS;
import static io.fluxgossip.storm.features.Feature.SHARDS;
import static io.fluxgossip.storm.features.Feature.SHORT_RETENTION;
import static io.fluxgossip.storm.features.Feature.SIBLINGS;
import static io.fluxgossip.storm.features.Feature.SINGLETON;
import static io.fluxgossip.storm.features.Feature.TINY_MESSAGES;
import static io.fluxgossip.storm.features.Feature.UNPACKED_EVENTS;
import static io.fluxgossip.storm.features.Feature.UNREACHABLE_PAIRS;
import static io.fluxgossip.storm.features.Feature.VALUES;
import static io.fluxgossip.storm.features.Feature.ZONES;

import io.fluxgossip.storm.features.FeatureStorm.Phase;
import java.util.EnumSet;
import java.util.Set;

/** A selection of features and faults that aims the storm at one subject. {@link Script} has the steps of each. */
@SuppressWarnings("ImmutableEnumChecker") // the sets are private, and are never changed
enum Preset {
    /** Comes first, since {@code mvn verify} runs only the first seeds, and a mixed one can take many seconds. */
    MERGING(
            4,
            Phase.RECOVERY,
            Set.of(COUNTERS, SETS, SIBLINGS, MERGE_FUNCTION, MODES, PARTITIONS, PAUSES, CRASHES, Feature.LEAVES),
            Set.of(LOSS)),
    MIXED(10, Phase.IDLE, Set.of(), EnumSet.allOf(Feature.class)),
    WORK(4, Phase.IDLE, Set.of(SHARDS, SINGLETON), EnumSet.complementOf(EnumSet.range(VALUES, Feature.EVENTS))),
    ORDERED(
            2,
            Phase.RECOVERY,
            Set.of(Feature.ORDERED, ROLLING_UPDATES, Feature.LEAVES, LOSS, CRASHES),
            Set.of(TINY_MESSAGES, DURABLE, MODES, PAUSES, PARTITIONS, CUT_PAIRS, FULL_RESTARTS)),
    EVENTS(
            4,
            Phase.RECOVERY,
            Set.of(Feature.EVENTS, MANY_EVENTS, PARTITIONS, LOSS, PAUSES, CRASHES, Feature.LEAVES),
            Set.of(UNPACKED_EVENTS, MODES, CLOCKS, SHORT_RETENTION)),
    REPLACEMENTS(
            1,
            Phase.RECOVERY,
            Set.of(SETS, SIBLINGS, MERGE_FUNCTION, TINY_MESSAGES, LONG_LIFETIMES),
            Set.of(VALUES, COUNTERS, LIFETIMES, Feature.OWNERS, DURABLE, MODES)),
    DISKS(
            8,
            Phase.RECOVERY,
            Set.of(VALUES, DURABLE, CRASHES, FULL_RESTARTS, PARTITIONS, MODES),
            Set.of(DISK_FAULTS, SHORT_RETENTION, FEW_TOMBSTONES, CRASH_LOOPS, LOSS)),
    RIGHTS(3, Phase.RECOVERY, Set.of(MANY_READERS), Set.of(ZONES)),
    LEAVES(8, Phase.FAULTS, Set.of(UNREACHABLE_PAIRS), Set.of()),
    OWNERS(
            3,
            Phase.RECOVERY,
            Set.of(VALUES, Feature.OWNERS, NEARLY_FULL_HEAP, ACKS, MODES, PARTITIONS, PAUSES, CRASHES, Feature.LEAVES),
            Set.of(LOSS, SETS, SIBLINGS)),
    /** Counters must lose no addition on full nodes or in long partitions. */
    FULL_COUNTERS(
            3, Phase.IDLE, Set.of(COUNTERS, LIMITS, PAUSES, PARTITIONS, Feature.LEAVES, SHORT_RETENTION), Set.of()),
    /** The idle check waits longer for full members with few links, and must still notice endless traffic. */
    FULL_MEMBERS(2, Phase.IDLE, Set.of(COUNTERS, LIMITS, PARTIAL, FEW_LINKS, PARTITIONS), Set.of()),
    /** A counter with a lifetime gets additions throughout a rolling update. */
    ACTIVE_COUNTERS(3, Phase.RECOVERY, Set.of(COUNTERS, LIFETIMES, Feature.LEAVES), Set.of(DURABLE)),
    /** The messages of one member after the other are lost, while it still receives those of the others. */
    MUTE_HOLDERS(3, Phase.RECOVERY, Set.of(SHARDS, SINGLETON, Feature.ONE_WAY_CUTS), Set.of());

    /** Number of seeds that the preset has in each round of the storm. */
    final int weight;

    final Phase lastPhase;
    private final Set<Feature> always;
    private final Set<Feature> sometimes;

    Preset(int weight, Phase lastPhase, Set<Feature> always, Set<Feature> sometimes) {
        this.weight = weight;
        this.lastPhase = lastPhase;
        this.always = always;
        this.sometimes = sometimes;
    }

    /** @param drawn a random number below 100 */
    boolean has(Feature feature, int drawn) {
        return always.contains(feature) || (sometimes.contains(feature) && drawn < feature.percent);
    }

    /** Adapts the size of a cluster, from 1 to 9. Beyond 32 members, writes are pushed along a tree. */
    int members(long seed, int drawn) {
        return switch (this) {
            case ORDERED, EVENTS, REPLACEMENTS -> 3 + drawn % 3;
            case MERGING, OWNERS -> 2 + drawn % 5;
            case DISKS -> 1 + drawn % 4;
            case RIGHTS, LEAVES -> seed % 40 == 0 ? 34 + drawn : 3 + drawn % 6;
            default -> drawn;
        };
    }
}
