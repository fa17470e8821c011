package io.fluxgossip.model;

import io.fluxgossip.model.internal.Durations;
import java.time.Duration;

/**
 * How often the storage writes a durable topic to the disk, and so how much can be lost in a crash. Writes are
 * passed to the node's storage in batches.
 *
 * @param interval time between two batches; zero if each begins when the previous one is stored
 * @param forced whether each batch is forced to the disk, so that it survives a failure of the machine; otherwise it
 *     survives only the end of the process
 */
public record Fsync(Duration interval, boolean forced) {

    public Fsync {
        interval = Durations.bounded(interval);
        if (interval.isNegative()) {
            throw new IllegalArgumentException("the interval must be 0 or more, was " + interval);
        }
    }

    /**
     * Writes a batch every second, and leaves it to the operating system when that reaches the disk.
     *
     * <p>The storage still syncs for its own needs. {@code MvStorage} can reuse space only after a sync, so it syncs
     * its file after 32 batches of all topics together, after each 500 kB of records plus 1/32 of the file's size (1 MB
     * at most), when it deletes the old records of a topic, and when it shrinks, opens or closes the file. That is less
     * than once a second unless about 20 topics or 300 kB change each second.
     */
    public static Fsync never() {
        return new Fsync(Duration.ofSeconds(1), false);
    }

    /** Forces writes to the disk at this interval, 1 ms or more. A crash loses those of the last interval. */
    public static Fsync every(Duration interval) {
        if (interval.compareTo(Duration.ofMillis(1)) < 0) {
            throw new IllegalArgumentException(
                    "the interval must be at least 1 ms, was " + interval + "; eachWrite() waits for the disk");
        }
        return new Fsync(interval, true);
    }

    /**
     * Nothing is lost that was acknowledged: a write completes when it is on the disk, and a member holds it when it is
     * on the member's disk. Writes that arrive meanwhile share the next batch, also those to other topics. A member
     * stores the writes for which no caller waits once a second.
     */
    public static Fsync eachWrite() {
        return new Fsync(Duration.ZERO, true);
    }

    /** Whether writes wait until they are on the disk. */
    public boolean isEachWrite() {
        return forced && interval.isZero();
    }
}
