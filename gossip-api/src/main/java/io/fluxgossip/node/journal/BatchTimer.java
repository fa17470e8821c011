package io.fluxgossip.node.journal;

import io.fluxgossip.model.Fsync;
import io.fluxgossip.node.loop.Loop;

/**
 * Decides when the next piece of changes of a topic is written. At most one batch begins in each {@link
 * Fsync#interval}. With {@link Fsync#eachWrite} a batch begins at once if a caller or a confirmation waits for it, and
 * otherwise at the next full second, so that all topics share one sync.
 */
final class BatchTimer {

    /** Time between two batches of writes for which no caller waits, if callers wait for theirs. */
    private static final long UNAWAITED_MILLIS = 1_000;

    private static final long NEVER = Long.MAX_VALUE;

    /** How soon a piece is needed. */
    enum Urgency {
        AWAITED,

        /** It is written as soon as the pause after the last piece has ended. */
        AFTER_PAUSE,

        /** It also waits for the next full second. */
        GATHERED
    }

    private final Loop loop;
    private final Runnable onDue;
    private long pauseEndMillis;

    /** The time for which a timer is set. */
    private long timerMillis = NEVER;

    /** The time at which the journal was found to lack something that no stored batch has yet. */
    private volatile long behindSinceMillis = NEVER;

    BatchTimer(Loop loop, Runnable onDue) {
        this.loop = loop;
        this.onDue = onDue;
    }

    /** Records that the journal lacks something, and returns whether to write it now. If not, it sets the timer. */
    boolean request(Urgency urgency) {
        long now = loop.now();
        if (behindSinceMillis == NEVER) {
            behindSinceMillis = now;
        }
        long dueMillis = switch (urgency) {
            case AWAITED -> now;
            case AFTER_PAUSE -> pauseEndMillis;
            case GATHERED -> Math.max(pauseEndMillis, (behindSinceMillis / UNAWAITED_MILLIS + 1) * UNAWAITED_MILLIS);
        };
        if (now < dueMillis && dueMillis < timerMillis) {
            timerMillis = dueMillis;
            loop.schedule(() -> loop.storageSteps().submit(this::onTimer), dueMillis - now);
        }
        return dueMillis <= now;
    }

    private void onTimer() {
        timerMillis = NEVER;
        onDue.run();
    }

    void pauseFor(long millis) {
        pauseEndMillis = loop.now() + millis;
    }

    void endPause() {
        pauseEndMillis = 0;
    }

    void onBatchStored() {
        behindSinceMillis = NEVER;
    }

    /** Safe from any thread. */
    long lagMillis() {
        long since = behindSinceMillis;
        return since == NEVER ? 0 : loop.now() - since;
    }
}
