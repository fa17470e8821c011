package io.fluxgossip.node.event;

import io.fluxgossip.Event;
import io.fluxgossip.EventTopic;
import io.fluxgossip.GossipNode;
import io.fluxgossip.access.SpecParts;
import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Lease;
import io.fluxgossip.model.Limits;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.Version;
import io.fluxgossip.model.WriteRefusedException;
import io.fluxgossip.node.codec.EntryCodec;
import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.node.loop.ThrottledLog;
import io.fluxgossip.node.loop.WaitingCalls;
import io.fluxgossip.node.pipeline.BatchWriter;
import io.fluxgossip.node.pipeline.Pipeline;
import io.fluxgossip.node.stream.Subscribers;
import io.fluxgossip.protocol.AllWritten;
import io.fluxgossip.protocol.context.PendingWrite;
import io.fluxgossip.protocol.event.Senders;
import io.fluxgossip.protocol.store.Replica;
import io.fluxgossip.time.SteppedTime;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.util.Logger;
import reactor.util.Loggers;

/**
 * The events of an open {@link EventTopic}: numbers and writes those of this node, and wakes the subscribers, which
 * read them from the store.
 *
 * <p>Invariant: the events of this node are written in the order in which they were published, also if they wait for
 * room.
 */
public final class EventLog {

    private static final Logger LOG = Loggers.getLogger(GossipNode.class);

    private static final Duration MAX_WAIT = Duration.ofSeconds(30);

    /** Added to {@link #MAX_WAIT}, so that a burst outwaits its own first events with the default {@code keep}. */
    private static final long GRACE_MILLIS = 200;

    /** Time between two checks whether other topics have freed room. */
    private static final long REVIEW_MILLIS = 1_000;

    /** An event that is only exchanged reaches all members after this number of intervals. */
    private static final int ROUNDS = 5;

    private final Loop loop;
    private final Pipeline.Inlet inlet;
    private final EntryCodec<?, ?> codec;
    private final Replica replica;
    private final Limits limits;
    private final ThrottledLog losses;
    private final Subscribers subscribers;
    private final LongAdder missed = new LongAdder();
    private final long createdMillis;

    /** Null until the topic is open. */
    private volatile @Nullable Senders senders;

    // Within the loop:

    private final Deque<Batch> waiting = new ArrayDeque<>();
    private boolean writing;
    private boolean isReviewArmed;

    public EventLog(Loop loop, Pipeline.Inlet inlet, EntryCodec<?, ?> codec, Replica replica, Limits limits) {
        this.loop = loop;
        this.inlet = inlet;
        this.codec = codec;
        this.replica = replica;
        this.limits = limits;
        this.losses = new ThrottledLog(loop::now, line -> LOG.warn("{}", line));
        this.createdMillis = loop.now();
        this.subscribers = new Subscribers(loop.timers(), loop.delivery());
    }

    /** Events that are written one after the other. */
    private static final class Batch {
        private final Queue<Bytes> left;
        private final Sinks.One<Version> written = Sinks.one();
        private final int places;
        private final long untilMillis;
        private volatile boolean isOver;

        Batch(List<Bytes> values, int places, long untilMillis) {
            this.places = places;
            this.untilMillis = untilMillis;
            this.left = new ArrayDeque<>(values);
        }

        void succeed(Version last) {
            isOver = true;
            written.tryEmitValue(last).orThrow();
        }

        void fail(Throwable reason) {
            isOver = true;
            written.tryEmitError(reason).orThrow();
        }
    }

    /** Refuses a mode that is too slow for the time for which a topic keeps events. */
    public static void checkSpeed(String topic, SpecParts<?, ?> spec, Mode mode) {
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
                : mode.interval().multipliedBy(ROUNDS);
        return needed.compareTo(keep) <= 0
                ? Optional.empty()
                : Optional.of("mode " + mode + " needs up to " + needed + " to reach all members, and topic '" + topic
                        + "' keeps events for " + keep + " (EventSpec.keep)");
    }

    /** From any thread: logs a loss that the subscriber's stream cannot show. */
    void warnOf(Event.Missed<?> loss) {
        losses.write("a subscriber of payloads() has missed " + loss.count() + " events of " + loss.sender()
                + " in topic '" + codec.topic() + "'; events() reports such losses");
    }

    /**
     * Returns the position of a subscriber that begins now.
     *
     * @param fromKept whether it begins with events that are still held
     */
    EventPosition position(boolean fromKept) {
        long nowMillis = loop.now();
        Senders known = senders;
        return new EventPosition(known == null ? List.of() : known.all(), nowMillis, fromKept);
    }

    /** Emits the events from a position on, for one subscriber at a time. */
    <T> Flux<Event<T>> flux(EventSubscription.Reader<T> read, EventPosition position) {
        return subscribers.flux(subscriber ->
                new EventSubscription<>(subscriber, subscribers, replica, () -> senders, missed, read, position));
    }

    /** Writes one event. It is refused if there is no room, and too many wait for room already. */
    Mono<Version> write(Bytes value) {
        return write(List.of(value), WaitingCalls.placesFor(value.size()));
    }

    /** Writes events in their order, and emits the version of the last one. */
    private Mono<Version> write(List<Bytes> values, int places) {
        return inlet.observe(
                "gossip.publish",
                inlet.call(() -> begin(values, places), places).flatMap(this::whenWritten));
    }

    private Batch begin(List<Bytes> values, int places) {
        Batch batch = new Batch(values, places, loop.now() + MAX_WAIT.toMillis() + GRACE_MILLIS);
        if (!waiting.isEmpty() || !goOn(batch)) {
            if (!loop.parkedCalls().enter(places, /* mayBlock= */ false)) {
                throw WaitingCalls.refusal("topic '" + codec.topic() + "', which is full of events (maxBytes, keep),");
            }
            waiting.add(batch);
            armReview();
        }
        return batch;
    }

    /**
     * Writes an event for each element of a publisher.
     *
     * @param encoder creates the value of an event
     */
    <T> Mono<Void> writeAll(Publisher<? extends T> payloads, Function<T, Bytes> encoder) {
        return BatchWriter.write(payloads, encoder, batch -> write(batch, 0), limits);
    }

    private Mono<Version> whenWritten(Batch batch) {
        if (!batch.isOver && loop.timers() instanceof SteppedTime time && time.isStanding()) {
            time.runUntil(() -> batch.isOver, MAX_WAIT.plusMillis(GRACE_MILLIS));
        }
        Mono<Version> written = batch.written.asMono();
        return batch.isOver
                ? written
                : written.publishOn(loop.delivery()).doOnCancel(() -> loop.run(() -> remove(batch)));
    }

    /** Writes as many as there is room for; returns whether none is left. */
    private boolean goOn(Batch batch) {
        Senders known = Objects.requireNonNull(senders, "calls wait until the topic is open");
        List<PendingWrite> writes = new ArrayList<>(batch.left.size());
        Lease lease = codec.parts().lease();
        for (Bytes value : batch.left) {
            writes.add(new PendingWrite(known.nextKey(writes.size()), value, lease, null));
        }
        writing = true;
        AllWritten written = inlet.applyAll(writes);
        writing = false;
        for (int count = written.count(); count > 0; count--) {
            batch.left.remove();
        }
        WriteRefusedException refusal = written.refusal();
        if (refusal == null) {
            Bytes last = writes.get(writes.size() - 1).key();
            batch.succeed(
                    Objects.requireNonNull(replica.get(last), "it was written").version());
        } else if (refusal.limit() != WriteRefusedException.Limit.MAX_BYTES) {
            batch.fail(refusal);
        }
        return batch.isOver;
    }

    private void remove(Batch batch) {
        if (waiting.remove(batch)) {
            loop.parkedCalls().leave(batch.places);
        }
    }

    private void armReview() {
        if (!isReviewArmed && !waiting.isEmpty()) {
            isReviewArmed = true;
            loop.later(
                    () -> loop.submit(this::review),
                    Math.min(REVIEW_MILLIS, waiting.getFirst().untilMillis - loop.now()));
        }
    }

    private void review() {
        isReviewArmed = false;
        writeWaiting();
        while (!waiting.isEmpty() && waiting.getFirst().untilMillis <= loop.now()) {
            Batch late = waiting.getFirst();
            remove(late);
            late.fail(WriteRefusedException.noRoomForEvent(codec.topic(), limits.maxBytes(), MAX_WAIT));
        }
        armReview();
    }

    // Within the loop

    public void opened(Senders known) {
        known.opened(createdMillis);
        senders = known;
        subscribers.changed();
    }

    /** The topic is ready: events that arrive from here on are new. */
    public void ready() {
        Objects.requireNonNull(senders, "the topic is open").ready();
        subscribers.changed();
    }

    /** Events have arrived or expired. */
    public void changed() {
        subscribers.changed();
        writeWaiting();
    }

    private void writeWaiting() {
        while (!writing && !waiting.isEmpty() && goOn(waiting.getFirst())) {
            remove(waiting.getFirst());
        }
    }

    /** The mode was switched, perhaps by a member that keeps events for longer than this one. */
    public void switched(Mode mode) {
        whyTooSlow(codec.topic(), codec.parts(), mode)
                .ifPresent(reason -> LOG.warn(
                        "{}: members may miss its events after a switch of the cluster: {}",
                        loop.id().name(),
                        reason));
    }

    /** Subscribers receive what is there, and complete. */
    public void end() {
        subscribers.end();
    }

    public int subscribers() {
        return subscribers.size();
    }

    /** Number of events that subscribers have missed. */
    public long missed() {
        return missed.sum();
    }

    /** Events that wait for room are not sent any more. */
    public void close(Throwable reason) {
        List<Batch> left = new ArrayList<>(waiting);
        left.forEach(this::remove);
        left.forEach(batch -> batch.fail(reason));
    }
}
