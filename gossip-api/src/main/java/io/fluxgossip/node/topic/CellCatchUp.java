package io.fluxgossip.node.topic;

import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.protocol.merge.MergedTopic;
import java.util.Optional;
import reactor.core.Disposable;
import reactor.core.Disposables;

/**
 * Decides when a merging topic stops showing the deleted cells that it has kept for their replacements. If a member
 * holds a replacement, a catch-up brings it. So the cells that are still kept after one have none.
 */
final class CellCatchUp {

    /** Time after which a catch-up counts as done, so that a member that never answers keeps no cell for ever. */
    private static final long MAX_MILLIS = 600_000;

    private final Loop loop;
    private final StateConfirmations confirmations;
    private final MergedTopic topic;
    private final Runnable publishChanges;

    private final Disposable.Swap running = Disposables.swap();
    private boolean isRunning;

    private boolean isClosed;

    /** @param publishChanges passes the changes of the merged values to the readers */
    CellCatchUp(Loop loop, StateConfirmations confirmations, MergedTopic topic, Runnable publishChanges) {
        this.loop = loop;
        this.confirmations = confirmations;
        this.topic = topic;
        this.publishChanges = publishChanges;
    }

    /** Called by each cleanup, so that most replacements arrive before any member is asked. */
    void beginIfCellsAreKept() {
        assert loop.isWithin();
        if (!isRunning && topic.keepsCells()) {
            isRunning = true;
            long number = topic.lastKeptNumber();
            running.update(confirmations
                    .awaitCatchUp(MAX_MILLIS)
                    .filter(hasEnded -> hasEnded)
                    .flatMap(ended -> loop.slicedCall(() -> releaseBatchUpTo(number), Optional::<Void>empty))
                    .subscribe(null, closed -> {}, () -> isRunning = false));
        }
    }

    /** Releases some of the cells that were kept when a catch-up began, and returns whether none is left. */
    private boolean releaseBatchUpTo(long number) {
        if (isClosed) {
            return true;
        }
        boolean hasMore = topic.releaseKeptUpTo(number);
        publishChanges.run();
        return !hasMore;
    }

    void close() {
        isClosed = true;
        running.dispose();
    }
}
