package io.fluxgossip.node.pipeline;

import io.fluxgossip.GossipNode;
import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.node.loop.OneTimeSignal;
import io.fluxgossip.protocol.GossipCore;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.Logger;
import reactor.util.Loggers;

/**
 * The wait of a strict node's writes for the first check of their topic, so that a version which cannot read the topic
 * does not overwrite it. The first deadline ends the waits of all topics, so a node that cannot reach its cluster is
 * delayed only once. Safe for any thread.
 */
final class CheckWait {

    private static final Logger LOG = Loggers.getLogger(GossipNode.class);

    /** Longest time from the first write until the check, apart from the dials that readiness awaits. */
    private static final int MAX_SECONDS = 10;

    private final Loop loop;
    private final GossipCore core;
    private final OneTimeSignal endOfAllWaits;
    private final OneTimeSignal checked = new OneTimeSignal();
    private final AtomicBoolean hasDeadline = new AtomicBoolean();

    CheckWait(Loop loop, GossipCore core, OneTimeSignal endOfAllWaits) {
        this.loop = loop;
        this.core = core;
        this.endOfAllWaits = endOfAllWaits;
    }

    boolean hasEnded() {
        return checked.hasHappened() || endOfAllWaits.hasHappened();
    }

    Mono<Void> whenEnded() {
        return checked.asMono().or(endOfAllWaits.asMono());
    }

    void end() {
        checked.complete();
    }

    /** Starts the deadline, unless an earlier write has done so. */
    void onWrite() {
        if (!hasDeadline.getAndSet(true)) {
            Flux.interval(Duration.ofSeconds(1), loop.timers())
                    .onBackpressureDrop()
                    .concatMap(_ -> loop.background().internalCall(core::isDiscovering))
                    .filter(awaitsMembers -> !awaitsMembers)
                    .elementAt(MAX_SECONDS - 1)
                    .takeUntilOther(whenEnded())
                    .subscribe(_ -> onDeadline(), _ -> {});
        }
    }

    private void onDeadline() {
        LOG.warn(
                "{}: writes have waited {} s for the check of their topics (strict), and are applied without it",
                loop.id(),
                MAX_SECONDS);
        endOfAllWaits.complete();
    }
}
