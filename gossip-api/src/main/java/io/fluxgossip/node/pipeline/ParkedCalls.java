package io.fluxgossip.node.pipeline;

import io.fluxgossip.GossipNode;
import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.protocol.store.HeapBudget;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;
import reactor.util.Logger;
import reactor.util.Loggers;

/**
 * The calls that wait until a strict node has checked a topic, so that a version which cannot read the topic does not
 * overwrite it. They wait in one list, which belongs to the loop. <b>A call parks if its topic is unchecked, or if its
 * topic or its thread has a parked call.</b> So the calls of each topic, and of each thread, keep their order.
 *
 * <p>All topics share one deadline, so a node that cannot reach its cluster is delayed only once. From that deadline
 * on, and once the node is closing, all topics count as checked.
 */
final class ParkedCalls {

    private static final Logger LOG = Loggers.getLogger(GossipNode.class);

    /** Longest time for which writes wait without a pause. */
    static final Duration MAX_WAIT = Duration.ofSeconds(10);

    /** Limit on the batches that are ahead, since the entries that are being fetched may need the whole budget. */
    private static final long MAX_BYTES_AHEAD = Runtime.getRuntime().maxMemory() / 4;

    private record Parked(OfTopic topic, Object caller, Loop.ParkedCall call) {}

    private final Loop loop;
    private final HeapBudget budget;
    private List<Parked> parked = new ArrayList<>();

    /** The topics and the callers that have a parked call. */
    private final Set<Object> blocked = new HashSet<>();

    /** The unchecked topics that a call has waited for, even a cancelled one. The deadline runs while there are any. */
    private final Set<OfTopic> awaited = new HashSet<>();

    private Disposable deadline = Disposables.disposed();

    // Used by other threads too
    private final AtomicLong bytesAhead = new AtomicLong();
    private final AtomicBoolean isReleaseScheduled = new AtomicBoolean();
    private volatile boolean hasParkedCalls;
    private volatile boolean hasStoppedWaiting;

    ParkedCalls(Loop loop, HeapBudget budget) {
        this.budget = budget;
        this.loop = loop;
    }

    /** Parks the calls to one topic. */
    final class OfTopic implements Loop.Parking {
        private volatile boolean needsCheck;

        OfTopic(boolean needsCheck) {
            this.needsCheck = needsCheck;
        }

        boolean isUnchecked() {
            return needsCheck && !hasStoppedWaiting;
        }

        @Override
        public boolean mayPark() {
            return isUnchecked() || hasParkedCalls;
        }

        @Override
        public boolean tryPark(Object caller, Loop.ParkedCall call) {
            if (!mustWait(this, caller)) {
                return false;
            }
            if (isUnchecked()) {
                if (awaited.isEmpty()) {
                    deadline = loop.schedule(ParkedCalls.this::onDeadline, MAX_WAIT.toMillis());
                }
                awaited.add(this);
            }
            park(new Parked(this, caller, call));
            call.onCancel(ParkedCalls.this::scheduleRelease);
            return true;
        }

        Mono<Void> whenCallsResumed() {
            return Mono.create(sink -> loop.run(() -> {
                if (!tryPark(this, sink::success)) {
                    sink.success();
                }
            }));
        }

        /** Returns whether the heap has room for another batch that a {@link BatchWriter} submits ahead. */
        boolean hasRoomAhead() {
            return bytesAhead.get() < Math.min(MAX_BYTES_AHEAD, budget.maxBytes() - budget.usedBytes());
        }

        void addBytesAhead(long bytes) {
            bytesAhead.addAndGet(bytes);
        }

        /** Lets the calls to this topic go on. Safe for any thread. */
        void endCheck() {
            if (needsCheck) {
                loop.run(() -> {
                    needsCheck = false;
                    release();
                });
            }
        }
    }

    private boolean mustWait(OfTopic topic, Object caller) {
        return topic.isUnchecked() || (hasParkedCalls && (blocked.contains(topic) || blocked.contains(caller)));
    }

    private void park(Parked next) {
        parked.add(next);
        blocked.add(next.topic);
        blocked.add(next.caller);
        hasParkedCalls = true;
    }

    /** Resumes the calls that need not wait any longer, in their order. */
    private void release() {
        assert loop.isWithin();
        awaited.removeIf(topic -> !topic.isUnchecked());
        if (awaited.isEmpty()) {
            deadline.dispose();
        }
        isReleaseScheduled.set(false);
        List<Parked> all = parked;
        parked = new ArrayList<>();
        blocked.clear();
        for (Parked next : all) {
            if (mustWait(next.topic, next.caller) && !next.call.isCancelled()) {
                park(next);
            } else {
                next.call.resume();
            }
        }
        hasParkedCalls = !parked.isEmpty();
    }

    /** Uses the timer, so that many cancellations share one pass over the list. */
    private void scheduleRelease() {
        if (!isReleaseScheduled.getAndSet(true)) {
            loop.schedule(() -> loop.run(this::release), 1);
        }
    }

    private void onDeadline() {
        LOG.warn(
                "{}: writes have waited {} s for the check of their topics (strict), and are applied without it",
                loop.id().name(),
                MAX_WAIT.toSeconds());
        stopWaiting();
    }

    /** Lets all waiting and later calls go on. Those to a topic that is held back still fail. Safe for any thread. */
    void stopWaiting() {
        loop.run(() -> {
            hasStoppedWaiting = true;
            release();
        });
    }
}
