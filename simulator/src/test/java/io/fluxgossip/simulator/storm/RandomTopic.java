package io.fluxgossip.simulator.storm;

import io.fluxgossip.model.Dissemination;
import io.fluxgossip.model.Dissemination.Stop;
import io.fluxgossip.model.Limits;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.Reconciliation;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.Topology;
import java.time.Duration;
import java.util.Set;
import java.util.SplittableRandom;

/** A topic of a {@link MixedFaultStorm}: the settings that all nodes share, and random settings for each node. */
final class RandomTopic {

    static final Duration LONGEST_INTERVAL = Duration.ofSeconds(1);

    /** The largest key and value together, and the keys of all tombstones. */
    static final int LARGEST_ENTRY_BYTES = 72;

    private static final int TOMBSTONE_BYTES = 80;

    private final SplittableRandom random;
    private final Set<Fault> faults;
    private final String name;
    private final int keys;
    private final Duration tombstoneTtl;

    private int minKeyLimit = Integer.MAX_VALUE;

    private boolean streamsAlways;

    RandomTopic(SplittableRandom random, Set<Fault> faults, String name) {
        this.random = random;
        this.faults = faults;
        this.name = name;
        this.keys = random.nextInt(2, 25);
        Duration shortMemory = Duration.ofMillis(random.nextInt(500, 20_000));
        this.tombstoneTtl = faults.contains(Fault.SHORT_MEMORY) ? shortMemory : TopicConfig.TOMBSTONE_TTL;
    }

    String name() {
        return name;
    }

    int keys() {
        return keys;
    }

    /** Returns the guaranteed lifetime of a tombstone, which is zero if the tombstone limit may be reached. */
    Duration minTombstoneTtl() {
        return faults.contains(Fault.FEW_TOMBSTONES) ? Duration.ZERO : tombstoneTtl;
    }

    boolean purgesEarly() {
        return !minTombstoneTtl().equals(TopicConfig.TOMBSTONE_TTL);
    }

    /** Returns the number of keys that every node has room for. */
    int minKeyLimit() {
        return minKeyLimit;
    }

    /** Records that a node may have room for no more than this number of keys. */
    void noteRoomFor(int keyCount) {
        minKeyLimit = Math.min(minKeyLimit, keyCount);
    }

    /** Returns a new random configuration for one node. It is partial, so that small limits refuse received entries. */
    TopicConfig config() {
        return TopicConfig.of(name)
                .withMode(mode())
                .withDissemination(dissemination(random))
                .withReconciliation(reconciliation())
                .withTombstoneTtl(tombstoneTtl)
                .withPartial(true)
                .withLimits(limits());
    }

    private Limits limits() {
        int maxKeys = random.nextInt(1, keys + 1);
        int maxTombstones = random.nextInt(1, keys + 1);
        boolean small = random.nextInt(3) == 0;
        Limits limits = Limits.DEFAULT;
        if (small && faults.contains(Fault.FULL_TOPICS)) {
            noteRoomFor(maxKeys);
            limits = random.nextBoolean()
                    ? limits.withMaxKeys(maxKeys)
                    : limits.withMaxBytes(maxKeys * LARGEST_ENTRY_BYTES + TOMBSTONE_BYTES);
        }
        return faults.contains(Fault.FEW_TOMBSTONES) ? limits.withMaxTombstones(maxTombstones) : limits;
    }

    Mode mode() {
        Duration interval = LONGEST_INTERVAL.dividedBy(random.nextInt(1, 5));
        Duration window = Duration.ofMillis(random.nextInt(3) == 0 ? random.nextInt(300) : 0);
        Dissemination by = dissemination(random);
        return switch (random.nextInt(6)) {
            case 0 -> Mode.adaptive(Duration.ofMillis(random.nextInt(1, 300))).repairEvery(interval);
            case 1 -> Mode.sync(window).repairEvery(interval).by(by);
            case 2, 3 -> Mode.sync(window).repairEvery(interval);
            default -> Mode.async(interval);
        };
    }

    static Dissemination dissemination(SplittableRandom random) {
        return switch (random.nextInt(8)) {
            case 0 -> Dissemination.direct();
            case 1 -> Dissemination.flood(Topology.ring());
            case 2 -> Dissemination.flood(Topology.grid());
            case 3 -> Dissemination.flood(Topology.randomRegular(3));
            case 4 -> Dissemination.tree(Topology.full());
            case 5 -> Dissemination.rumor(2, Duration.ofMillis(50), Stop.useless(3));
            case 6 -> Dissemination.flood(Topology.full());
            default -> Dissemination.auto();
        };
    }

    private Reconciliation reconciliation() {
        Reconciliation drawn = reconciliation(random);
        streamsAlways |= drawn == Reconciliation.fullState();
        return drawn;
    }

    static Reconciliation reconciliation(SplittableRandom random) {
        return switch (random.nextInt(8)) {
            case 0 -> Reconciliation.handshake();
            case 1 -> Reconciliation.perPeer();
            case 2 -> Reconciliation.bloom();
            case 3 -> Reconciliation.sketch();
            case 4 -> Reconciliation.fullState();
            default -> Reconciliation.auto();
        };
    }

    /** Returns whether any node sends its full state in each round. */
    boolean streamsAlways() {
        return streamsAlways;
    }

    @Override
    public String toString() {
        return name + " with " + keys + " keys, deletes for " + tombstoneTtl
                + (minKeyLimit < Integer.MAX_VALUE ? ", room for " + minKeyLimit : "");
    }
}
