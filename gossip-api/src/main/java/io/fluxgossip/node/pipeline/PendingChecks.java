package io.fluxgossip.node.pipeline;

import io.fluxgossip.GossipNode;
import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.node.loop.OneTimeSignal;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;
import reactor.util.Logger;
import reactor.util.Loggers;

/**
 * Makes the writes of a strict node wait until their topic has been checked, so that a version which cannot read a
 * topic does not overwrite it. The writes themselves wait in {@link CallOrder}. Safe for any thread.
 *
 * <p>All topics share one deadline, so a node that cannot reach its cluster is delayed only once. If a write is still
 * waiting then, or the node is closing, no write waits for a check any more.
 */
public final class PendingChecks {

    private static final Logger LOG = Loggers.getLogger(GossipNode.class);

    /** Longest time for which writes wait without a pause. */
    private static final Duration MAX_WAIT = Duration.ofSeconds(10);

    private final Loop loop;

    // Guarded by this object

    /** The checks for which a write is waiting. */
    private final Set<Check> awaited = new LinkedHashSet<>();

    /** The timer of the deadline. It runs while {@link #awaited} is not empty. */
    private Disposable deadline = Disposables.disposed();

    private volatile boolean hasStoppedWaiting;

    public PendingChecks(Loop loop) {
        this.loop = loop;
    }

    /** The first check of one topic. */
    public final class Check {
        private final OneTimeSignal ended = new OneTimeSignal();
        private volatile boolean isPending = true;

        private Check() {}

        boolean delaysWrites() {
            return isPending && !hasStoppedWaiting;
        }

        /** Records that a write has to wait, and returns the signal that ends its wait. */
        OneTimeSignal await() {
            if (!tryAdd(this)) {
                end();
            }

            return ended;
        }

        /** Lets the writes go on. If the topic is to be held back, the caller has done that before. */
        public void end() {
            isPending = false;
            remove(this);
            ended.complete();
        }
    }

    /** Returns the check of a topic that is about to be opened. */
    public Check newCheck() {
        return new Check();
    }

    private synchronized boolean tryAdd(Check check) {
        if (!check.delaysWrites()) {
            return false;
        }
        if (awaited.isEmpty()) {
            deadline = loop.schedule(this::onDeadline, MAX_WAIT.toMillis());
        }
        awaited.add(check);
        return true;
    }

    private synchronized void remove(Check check) {
        if (awaited.remove(check) && awaited.isEmpty()) {
            deadline.dispose();
        }
    }

    private synchronized List<Check> awaited() {
        return List.copyOf(awaited);
    }

    private void onDeadline() {

        LOG.warn(
                "{}: writes have waited {} s for the check of their topics (strict), and are applied without it",
                loop.id().name(),
                MAX_WAIT.toSeconds());
        stopWaiting();
    }

    /** Lets all waiting and later writes go on. Those to a topic that is held back still fail. */
    public void stopWaiting() {
        hasStoppedWaiting = true;
        awaited().forEach(Check::end);
    }

    /** Completes when the checks have ended for which writes are waiting at the subscription. */
    Mono<Void> whenAwaitedChecksEnd() {
        return Mono.defer(() ->
                Mono.when(awaited().stream().map(check -> check.ended.asMono()).toList()));
    }
}
