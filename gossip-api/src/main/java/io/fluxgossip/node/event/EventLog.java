package io.fluxgossip.node.event;

import io.fluxgossip.Event;
import io.fluxgossip.EventTopic;
import io.fluxgossip.GossipNode;
import io.fluxgossip.internal.SpecParts;
import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Lease;
import io.fluxgossip.model.Limits;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Version;
import io.fluxgossip.model.WriteRefusedException;
import io.fluxgossip.node.codec.EntryCodec;
import io.fluxgossip.node.health.RefusedWrites;
import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.node.loop.OneTimeSignal;
import io.fluxgossip.node.loop.ThrottledLog;
import io.fluxgossip.node.loop.WaitingCalls;
import io.fluxgossip.node.pipeline.TopicWriter;
import io.fluxgossip.node.stream.Subscribers;
import io.fluxgossip.protocol.AllWritten;
import io.fluxgossip.protocol.context.PendingWrite;
import io.fluxgossip.protocol.event.Senders;
import io.fluxgossip.protocol.store.Replica;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.Logger;
import reactor.util.Loggers;

/**
 * Writes and distributes the events of one open {@link EventTopic}. {@code LocalEventTopic} is the API in front of it.
 *
 * <p>An event is stored as an entry of the topic's replica. Its key consists of the sender and a sequence number,
 * and it expires after the topic's {@code keep} time. Subscribers read the events from the replica, each at its
 * own {@link EventPosition}, so this class only wakes them.
 *
 * <p>When the topic is full ({@code maxBytes}), new events wait in a queue until older ones have expired. They are
 * retried after each change of the topic and once a second, and fail after 30 seconds.
 *
 * <p>Invariant: the events of this node are written in the order in which they were published, also if they wait for
 * room.
 */
public final class EventLog {

    private static final Logger LOG = Loggers.getLogger(GossipNode.class);

    /** Longest time that an event waits for room in a full topic. */
    private static final Duration MAX_WAIT = Duration.ofSeconds(30);

    /**
     * Added to {@link #MAX_WAIT}, which equals the default {@code keep}. So the rest of a burst that has filled
     * the topic is still waiting when the first events of that burst expire.
     */
    private static final long GRACE_MILLIS = 200;

    /** Time between retries of waiting events. Other topics may free shared memory without a change of this topic. */
    private static final long RETRY_MILLIS = 1_000;

    /** Number of intervals that an event is assumed to need to reach all members by exchanges alone. */
    private static final int ASYNC_INTERVALS_TO_REACH_ALL = 5;

    private final Loop loop;
    private final TopicWriter topicWriter;
    private final RefusedWrites refusals;
    private final EntryCodec<?, ?> codec;
    private final Replica replica;
    private final Limits limits;
    private final ThrottledLog lossLog;
    private final WaitingCalls.Account waitingEvents;
    private final Subscribers subscribers;
    private final LongAdder missedEvents = new LongAdder();
    private final long createdMillis;

    /** The core's record of which events of each sender have arrived. Null until the topic is open. */
    private volatile @Nullable Senders senders;

    /** The batches that wait for room, oldest first. */
    private final Deque<Batch> waitingBatches = new ArrayDeque<>();

    /** Whether a batch is being written. The write calls {@link #onEventsChanged}, which must not start another one. */
    private boolean isWriting;

    private boolean isRetryScheduled;

    public EventLog(
            Loop loop,
            TopicWriter topicWriter,
            RefusedWrites refusals,
            EntryCodec<?, ?> codec,
            Replica replica,
            Limits limits) {
        this.loop = loop;
        this.topicWriter = topicWriter;
        this.refusals = refusals;
        this.codec = codec;
        this.replica = replica;
        this.limits = limits;
        this.waitingEvents = loop.delayedCalls()
                .newAccount("topic '" + codec.topic() + "', which is full of events (maxBytes, keep),");
        this.lossLog = new ThrottledLog(loop::now, line -> LOG.warn("{}", line));
        this.createdMillis = loop.now();
        this.subscribers = new Subscribers(loop.delivery());
    }

    /** The events of one call, which are written in order, in several steps if the topic is full. */
    private static final class Batch {
        private List<Bytes> unwritten;

        /** The version of the last event, or the failure; null until the batch is finished. */
        private volatile @Nullable Mono<Version> result;

        /** Completes when a batch that has waited is finished; null if it has not waited. */
        private volatile @Nullable OneTimeSignal whenFinished;

        /** The permits of {@link WaitingCalls} that the batch holds while it waits for room. */
        private final int permits;

        private WaitingCalls.Admission admission = WaitingCalls.Admission.REGULAR;

        private final long deadlineMillis;

        Batch(List<Bytes> values, int permits, long deadlineMillis) {
            this.permits = permits;
            this.deadlineMillis = deadlineMillis;
            this.unwritten = values;
        }

        boolean isFinished() {
            return result != null;
        }

        boolean isWritten() {
            return unwritten.isEmpty();
        }

        void finish(Mono<Version> outcome) {
            result = outcome;
            OneTimeSignal signal = whenFinished;
            if (signal != null) {
                signal.complete();
            }
        }
    }

    /**
     * Throws an {@link IllegalArgumentException} if events could expire before this mode has spread them to all
     * members.
     */
    public static void checkModeIsFastEnough(String topic, SpecParts<?, ?> spec, Mode mode) {
        whyTooSlow(topic, spec, mode).ifPresent(reason -> {
            throw new IllegalArgumentException(reason);
        });
    }

    /** Explains why a mode is too slow for the time for which a topic keeps events; empty if it is not. */
    private static Optional<String> whyTooSlow(String topic, SpecParts<?, ?> spec, Mode mode) {
        Duration keep = Duration.ofMillis(
                Objects.requireNonNull(spec.lease(), "events expire").ttlMillis());
        Duration needed = mode.pushes()
                ? mode.interval().plus(mode.window())
                : mode.interval().multipliedBy(ASYNC_INTERVALS_TO_REACH_ALL);
        return needed.compareTo(keep) <= 0
                ? Optional.empty()
                : Optional.of("mode " + mode + " needs up to " + needed
                        + " to reach all members, and topic '" + topic + "' keeps events for " + keep
                        + " (EventSpec.keep)");
    }

    /**
     * Logs events that a subscriber of {@code payloads()} has missed, since that stream has no element for a loss.
     * Called from any thread.
     */
    public void logLoss(Event.Missed<?> loss) {
        lossLog.write("a subscriber of payloads() has missed " + loss.count() + " events of " + loss.sender()
                + " in topic '" + codec.topic() + "'; events() reports such losses");
    }

    /**
     * Returns the position of a subscriber that starts at this moment.
     *
     * @param replay whether the subscriber also receives the earlier events that are still held
     */
    public EventPosition newPosition(boolean replay) {
        long nowMillis = loop.now();
        Senders openSenders = senders;
        return new EventPosition(openSenders == null ? List.of() : openSenders.all(), nowMillis, replay);
    }

    /** Emits the events from a position on, and advances it. A position supports one subscriber at a time. */
    public <T> Flux<Event<T>> flux(Reader<T> reader, EventPosition position) {
        return subscribers.flux(subscriber -> new EventSubscription<>(
                subscriber, subscribers, replica, () -> senders, missedEvents, reader, position));
    }

    /** Creates the element for an event of a sender; null if the event is for other members. */
    @FunctionalInterface
    public interface Reader<T> {
        @Nullable
        Event<T> read(NodeId sender, long number, Entry event);
    }

    /**
     * Writes one event, and emits its version. Fails at once if it has to wait for room and too many calls wait
     * already.
     */
    public Mono<Version> write(Bytes value) {
        int permits = WaitingCalls.permitsFor(value.size());
        return outcomeOf(topicWriter.call(() -> writeOrEnqueue(List.of(value), permits), permits));
    }

    /** Writes one event, and emits its version. Completes empty if it would wait, or if the topic is half full. */
    public Mono<Version> offer(Bytes value) {
        Mono<Batch> tried = topicWriter.call(() -> writeIfRoom(value), WaitingCalls.permitsFor(value.size()));
        return outcomeOf(tried.filter(Batch::isFinished));
    }

    private Batch writeIfRoom(Bytes value) {
        assert loop.isWithin();
        Batch batch = new Batch(List.of(value), 0, loop.now());
        if (waitingBatches.isEmpty() && !replica.capacity().isHalfFull()) {
            tryWrite(batch);
        }
        return batch;
    }

    /** Emits the version of the last event of a batch when that has been written. */
    private Mono<Version> outcomeOf(Mono<Batch> submitted) {
        return topicWriter.observe("gossip.publish", submitted.flatMap(this::whenWritten));
    }

    /** Writes events at once if no earlier ones wait, and queues those that are not written. */
    private Batch writeOrEnqueue(List<Bytes> values, int permits) {
        assert loop.isWithin();
        Batch batch = new Batch(values, permits, loop.now() + MAX_WAIT.toMillis() + GRACE_MILLIS);
        boolean isFinished = waitingBatches.isEmpty() && tryWrite(batch);
        if (!isFinished) {
            batch.admission = waitingEvents.acquireOrThrow(permits, /* mayBlock= */ () -> false);
            batch.whenFinished = new OneTimeSignal();
            waitingBatches.add(batch);
            scheduleRetry();
        }
        return batch;
    }

    /**
     * Writes an event for each element of a publisher.
     *
     * @param encoder creates the value of an event
     */
    public <T> Mono<Void> writeAll(Publisher<? extends T> payloads, Function<T, Bytes> encoder) {
        return topicWriter.callAll(
                payloads,
                encoder,
                new TopicWriter.Batches<>(
                        limits, Bytes::size, values -> writeOrEnqueue(values, 0), Batch::isWritten, this::outcomeOf));
    }

    /**
     * Returns the result of a batch. Cancelling it withdraws the events that still wait. If a test has paused virtual
     * time, the time is advanced until the batch is finished, since no event would expire otherwise.
     */
    private Mono<Version> whenWritten(Batch batch) {
        if (!batch.isFinished()) {
            loop.advanceVirtualTimeUntil(batch::isFinished, MAX_WAIT.plusMillis(GRACE_MILLIS));
        }
        Mono<Version> result = batch.result;
        return result != null
                ? result
                : Objects.requireNonNull(batch.whenFinished)
                        .asMono()
                        .then(Mono.defer(() -> Objects.requireNonNull(batch.result)))
                        .publishOn(loop.delivery())
                        .doOnCancel(() -> loop.run(() -> dequeue(batch)));
    }

    /**
     * Writes as many events of a batch as there is room for. Returns whether the batch is finished: written completely,
     * or failed because an event is too large by itself, or because of a limit other than {@code maxBytes}.
     */
    private boolean tryWrite(Batch batch) {
        assert loop.isWithin();
        Senders openSenders = Objects.requireNonNull(senders, "calls wait until the topic is open");
        List<PendingWrite> writes = new ArrayList<>(batch.unwritten.size());
        Lease lease = codec.parts().lease();
        for (int i = 0; i < batch.unwritten.size(); i++) {
            writes.add(new PendingWrite(openSenders.nextKey(i), batch.unwritten.get(i), lease, null));
        }
        isWriting = true;
        AllWritten written = topicWriter.applyAll(writes);
        isWriting = false;

        WriteRefusedException refusal = written.refusal();
        if (refusal == null) {
            batch.unwritten = List.of();
            Bytes lastKey = writes.getLast().key();
            batch.finish(Mono.just(Objects.requireNonNull(replica.get(lastKey), "it was written")
                    .version()));
        } else if (refusal.limit() != WriteRefusedException.Limit.MAX_BYTES || !refusal.isTransient()) {
            refusals.onRefused();
            batch.finish(Mono.error(refusal));
        } else {
            batch.unwritten = List.copyOf(batch.unwritten.subList(written.count(), writes.size()));
        }
        return batch.isFinished();
    }

    private void dequeue(Batch batch) {
        assert loop.isWithin();
        if (waitingBatches.remove(batch)) {
            waitingEvents.release(batch.permits, batch.admission);
        }
    }

    private void scheduleRetry() {
        if (!isRetryScheduled && !waitingBatches.isEmpty()) {
            isRetryScheduled = true;
            loop.schedule(
                    () -> loop.submit(this::retryWaiting),
                    Math.min(RETRY_MILLIS, waitingBatches.getFirst().deadlineMillis - loop.now()));
        }
    }

    /** Retries the waiting batches, and fails those whose deadline has passed. */
    private void retryWaiting() {
        assert loop.isWithin();
        isRetryScheduled = false;
        writeWaitingBatches();
        while (!waitingBatches.isEmpty() && waitingBatches.getFirst().deadlineMillis <= loop.now()) {
            Batch overdue = waitingBatches.getFirst();
            dequeue(overdue);
            refusals.onRefused();
            overdue.finish(
                    Mono.error(WriteRefusedException.noRoomForEvent(codec.topic(), limits.maxBytes(), MAX_WAIT)));
        }
        scheduleRetry();
    }

    // Notifications from the topic

    /** Starts to deliver events, once the core has opened the topic. */
    public void onTopicOpened(Senders openSenders) {
        assert loop.isWithin();
        openSenders.setOpenedMillis(createdMillis);
        senders = openSenders;
        subscribers.notifyChanged();
    }

    /** Records that the topic is ready, so that all events that arrive from here on are new. */
    public void onTopicReady() {
        assert loop.isWithin();
        Objects.requireNonNull(senders, "the topic is open").onTopicReady();
        subscribers.notifyChanged();
    }

    /**
     * Wakes the subscribers and retries waiting events, after events have arrived or expired.
     */
    public void onEventsChanged() {
        assert loop.isWithin();
        subscribers.notifyChanged();
        writeWaitingBatches();
    }

    private void writeWaitingBatches() {
        while (!isWriting && !waitingBatches.isEmpty() && tryWrite(waitingBatches.getFirst())) {
            dequeue(waitingBatches.getFirst());
        }
    }

    /**
     * Logs a warning if the new mode is too slow for this node's {@code keep} time. A member that keeps events for
     * longer may have switched the whole cluster to it.
     */
    public void onModeSwitched(Mode mode) {
        assert loop.isWithin();
        whyTooSlow(codec.topic(), codec.parts(), mode)
                .ifPresent(reason -> LOG.warn(
                        "{}: members may miss its events after a switch of the cluster: {}", loop.id(), reason));
    }

    /** Completes the streams of events, after their subscribers have received the remaining ones. */
    public void completeStreams() {
        subscribers.completeStreams();
    }

    public int subscriberCount() {
        return subscribers.size();
    }

    /** Returns the number of missed events, summed over all subscribers. */
    public long missedCount() {
        return missedEvents.sum();
    }

    /** Fails the events that wait for room, because the topic or the node is closed. */
    public void failWaiting(Throwable reason) {
        assert loop.isWithin();
        List<Batch> abandoned = new ArrayList<>(waitingBatches);
        abandoned.forEach(this::dequeue);
        abandoned.forEach(batch -> batch.finish(Mono.error(reason)));
    }
}
