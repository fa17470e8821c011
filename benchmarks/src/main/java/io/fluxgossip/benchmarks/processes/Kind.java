package io.fluxgossip.benchmarks.processes;

import io.fluxgossip.benchmarks.libraries.Library;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** A part of the comparison. Each part has processes of its own. */
public enum Kind {
    /** Updates of a replicated map, after a warm-up. */
    STATE("State"),
    /** The first updates of a replicated map, with new processes in each turn. */
    FIRST_UPDATES("New processes"),
    /** Events, after a warm-up. */
    EVENTS("Events"),
    /** Additions to counters, after a warm-up. */
    COUNTERS("Counter's `add`"),
    /** Writes that return when all members hold them. A delay ends with that return. */
    CONFIRMED("`heldBy` all"),
    /** Updates of 1 kB, while the last process stands still. */
    STALL("One of 3 processes stands still for 5 s"),
    /** Updates of a map among eight processes. */
    EIGHT_NODES("8 processes"),
    /** Bursts of updates of a map, over mutual TLS. */
    TLS("Mutual TLS"),
    /** A new process that joins one with a full map. */
    JOIN("Join with 100,000 keys"),
    /** A {@link #JOIN} with the classes that a training run has archived. */
    CACHED_JOIN("Join with an AOT cache"),
    /** Reads of single keys from the local replica, or from the client-side cache of Redis. */
    READS("Read of one key"),
    /** Reads of texts that are kept decoded, which Flux Gossip does in a {@code LiveMap}. */
    DECODED_READS("`LiveMap.get` of a text"),
    /** Reads that ask a server. */
    REMOTE_READS("`GET` without a cache"),
    /** Reads that decode a record. */
    JSON_READS("`get` of a JSON value"),
    /** Reads of records that are kept decoded. */
    LIVE_MAP_READS("`LiveMap.get` of a JSON value"),
    /** A new process that joins one with an empty map. */
    START("Start"),
    /** A {@link #START} with the classes that a training run has archived. */
    CACHED_START("Start with an AOT cache"),
    /** The writes of {@link #CONFIRMED}, at 20 a second. */
    RARELY_CONFIRMED("`heldBy` all, 20 writes/s"),
    /** Updates of a map at 20 a second. A delay ends when the writer receives a converged state with the update. */
    CONVERGED("`put` until `converged`, 20 writes/s"),
    /** Events at a steady rate, while the earlier ones expire. */
    SUSTAINED("10,000 events/s with G1");

    /** The kinds that measure delays and rates in a healthy cluster of any size. */
    public static final Set<Kind> OF_SPEED = Collections.unmodifiableSet(EnumSet.range(STATE, CONFIRMED));

    /** The other kinds, each of which has its own number of nodes. */
    public static final Set<Kind> OF_SITUATIONS = Collections.unmodifiableSet(EnumSet.range(STALL, CONVERGED));

    public final String label;

    Kind(String label) {
        this.label = label;
    }

    /** Returns the number of processes, given the number for the kinds that have none of their own. */
    int nodes(int usual) {
        return switch (this) {
            case EIGHT_NODES -> 8;
            case JOIN, CACHED_JOIN, START, CACHED_START -> 2;
            case READS, DECODED_READS, REMOTE_READS, JSON_READS, LIVE_MAP_READS -> 2;
            default -> usual;
        };
    }

    /** Returns whether each turn offers the {@link LoadCurve} and bursts. */
    boolean hasLoadCurve() {
        return this == STATE || this == EVENTS;
    }

    /** Returns whether each turn needs new processes. */
    boolean startsAfresh() {
        return this == FIRST_UPDATES || this == JOIN || this == START || usesArchive();
    }

    boolean hasEvents() {
        return this == EVENTS || this == SUSTAINED;
    }

    /** Returns the further options for each JVM of each library. */
    List<String> jvmOptions() {
        return this == SUSTAINED ? List.of("-XX:+UseG1GC", "-Xms1g", "-Xmx1g") : List.of();
    }

    boolean usesArchive() {
        return this == CACHED_START || this == CACHED_JOIN;
    }

    /** Returns whether the processes are warmed up until their JIT compilers rest. */
    boolean needsRestingCompilers() {
        return this == TLS || this == EIGHT_NODES || (OF_SPEED.contains(this) && !startsAfresh());
    }

    boolean isOfferedBy(Library library) {
        if (library.equals(Library.INLINE)) {
            return this == STATE;
        }
        return switch (this) {
            case STATE, EVENTS, READS -> true;
            case FIRST_UPDATES, STALL, EIGHT_NODES, JOIN -> !library.isRedis();
            case REMOTE_READS -> library.isRedis();
            case TLS -> library.starterWithTls().isPresent();
            case CONFIRMED, RARELY_CONFIRMED, START, CACHED_START, CACHED_JOIN, DECODED_READS, SUSTAINED ->
                library.isFlux() || library.name().startsWith("jgroups");
            case COUNTERS, CONVERGED, JSON_READS, LIVE_MAP_READS -> library.isFlux();
        };
    }
}
