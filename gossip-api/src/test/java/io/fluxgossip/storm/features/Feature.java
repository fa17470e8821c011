package io.fluxgossip.storm.features;

/** A feature of the library or a kind of fault, which a seed turns on or off. */
enum Feature {
    VALUES(70),
    COUNTERS(50),
    SETS(35),
    SIBLINGS(30),
    MERGE_FUNCTION(25),
    EVENTS(35),
    SHARDS(25),
    /** A singleton that mirrors one topic into another. */
    SINGLETON(25),

    LIFETIMES(40),
    OWNERS(40),
    DURABLE(35),
    CONDITIONS(40),
    /** Some members open a topic late, or never. */
    SOME_MEMBERS(25),
    /** {@code maxKeys} is nearly reached, and may differ between the nodes. */
    LIMITS(35),
    /** {@code heapBudget} is nearly reached, and may differ between the nodes. */
    BUDGETS(12),
    PARTIAL(30),
    /** Deletes and departed members are forgotten within minutes. */
    SHORT_RETENTION(55),
    FEW_TOMBSTONES(10),
    FEW_LINKS(25),
    ACKS(50),
    AWAIT(40),
    CONVERGED(40),
    VIEWS(40),
    OBSERVERS(25),
    /** Topics start in any mode and with any reconciliation, and are switched. */
    MODES(50),

    PARTITIONS(55),
    CUT_PAIRS(35),
    ONE_WAY_CUTS(25),
    LOSS(30),
    PAUSES(45),
    CRASHES(50),
    CRASH_LOOPS(20),
    LEAVES(45),
    ROLLING_UPDATES(25),
    FULL_RESTARTS(25),
    CLOCKS(20),
    DISK_FAULTS(40),
    /** Disks are empty after a crash. No seed has this fault, since it must fail: it tests the checker. */
    WIPED_DISKS(0),

    /** Topics that few members open, close and switch. */
    ROOMS(35),
    /** 18 members or more with {@code maxLinks} 8, the smallest cluster that follows the rules of large ones. */
    LARGE_CLUSTER(3),
    /** Lines of limited bandwidth, bursts that fill them, and sources that stall or crash in a transfer. */
    THIN_LINES(30),
    /** Members are in two or three zones, and sometimes one has none. */
    ZONES(35),
    /** Some topics have a topology. */
    TOPOLOGIES(25),
    /** Some members may only read one topic, or not even that. */
    RIGHTS(20),
    /** All members subscribe to {@code staleAfter} of one topic that is written all the time. */
    STALENESS(35),
    /** Topics with keys have intervals of up to a minute, and members leave while all write and have a backlog. */
    SLOW_MODES(10),
    /** Members are in {@link io.fluxgossip.storm.Regions}, and those of the last one start together. */
    REGIONS(25),
    /** In half of the crashes the machine loses power, so that dials get no answer. */
    SILENT_CRASHES(30),
    /** A busy topic in fast async mode competes with one in slow async mode. */
    TWO_INTERVALS(6),
    /** The slow mode has a window of up to a minute and rare repairs, and the retention is short. */
    LONG_WINDOWS(2),
    PATIENT_DETECTION(5),
    /** The topic that is written during a leave has tens of thousands of keys. */
    LARGE_TOPIC(1),
    /** A message has room for a few entries, so that a catch-up takes many. */
    TINY_MESSAGES(25),
    /** Topics with steps, with and without {@code ordered()}. One of them is a mirror. */
    ORDERED(15),
    /** The events that a node keeps are never packed. This must change no message. */
    UNPACKED_EVENTS(33),

    // Only presets have the following features.

    /** Events come in floods, some for certain members, and their topic is opened again and may be small. */
    MANY_EVENTS(0),
    /** Merging topics whose writes expire keep them for longer than any run. */
    LONG_LIFETIMES(0),
    /** In half of the seeds the heap has room for all values, but so little that those of absent owners are dropped. */
    NEARLY_FULL_HEAP(0),
    /** Most members may only read, and their rules may differ. */
    MANY_READERS(0),
    /** Topics have few holders, some pairs of which can never connect. */
    UNREACHABLE_PAIRS(0);

    /** Share of the seeds that have the feature, in percent. */
    final int percent;

    Feature(int percent) {
        this.percent = percent;
    }

    /** Whether the feature has a random generator of its own, so that seeds without it keep their plans. */
    boolean isDrawnApart() {
        return compareTo(WIPED_DISKS) > 0;
    }
}
