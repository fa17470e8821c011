package io.fluxgossip.storm.features;

import io.fluxgossip.model.Version;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A write to a topic with keys, and what the storm knows about its fate. Times are virtual milliseconds. */
final class Write {
    final Instance writer;
    final String key;

    /** The value, element or amount for the trace; empty for a removal. */
    final String value;

    final long at;
    final long delaysBefore;

    /** The members that have made, shown or confirmed this write, each with the time of the first such evidence. */
    final Map<Instance, Long> holders = new LinkedHashMap<>();

    /** When each member has last emitted this write. */
    final Map<Instance, Long> emittedAt = new LinkedHashMap<>();

    /** The lifetime; 0 without one. */
    long lifetime;

    /** When the lifetime has begun at the latest: at the call, unless the write has waited for a check of its topic. */
    long appliedAt;

    boolean isOwned;

    /** Whether the call has failed with an error that says that nothing was written. */
    boolean isRefused;

    /** Whether this removes from a merging topic that is not ready. */
    boolean isEarlyRemoval;

    boolean isOnDisk;

    /** Null while the call has not emitted it. */
    @Nullable
    Version version;

    Write(World world, Instance writer, String key, String value) {
        this.writer = writer;
        this.key = key;
        this.value = value;
        this.at = world.now();
        this.appliedAt = at;
        this.delaysBefore = world.delays;
    }

    /**
     * "A topic survives as long as a holder runs that has received its entries." A durable one "survives when all nodes
     * stop".
     */
    boolean survives() {
        return isOnDisk || holders.keySet().stream().anyMatch(Instance::isUp);
    }

    /** "Only a write during which the disk fails is applied although it fails, and its error says so." */
    static boolean isRefusal(Throwable error, Instance writer) {
        return !String.valueOf(error.getMessage()).contains("was applied") && writer.isUp();
    }

    /** Whether both versions are known, and this one is lower. */
    boolean isOlderThan(Write other) {
        return version != null && other.version != null && version.compareTo(other.version) < 0;
    }

    @Override
    public String toString() {
        return key + (value.isEmpty() ? " removed" : "=" + value) + " by " + writer + " at " + at
                + (isOwned ? ", owned" : "") + (lifetime > 0 ? ", for " + lifetime + " ms" : "");
    }
}
