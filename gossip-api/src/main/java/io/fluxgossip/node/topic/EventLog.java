package io.fluxgossip.node.topic;

import io.fluxgossip.EventTopic;
import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Lease;
import io.fluxgossip.model.Version;
import io.fluxgossip.model.WriteRefusedException;
import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.node.stream.EventFeed;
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
import java.util.Queue;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * The events of an open {@link EventTopic}: numbers and writes those of this node, and passes all to subscribers.
 * Events without room wait, in the order in which they were published.
 */
public final class EventLog {

    private static final Duration MAX_WAIT = Duration.ofSeconds(30);

    private final TopicCalls calls;
    private final EntryCodec<?, ?> codec;
    private final Replica replica;
    private final long maxBytes;
    private final EventFeed feed;
    private final long createdMillis;

    // Within the loop:

    private @Nullable Senders senders;
    private final Deque<Batch> waiting = new ArrayDeque<>();
    private boolean writing;

    EventLog(TopicCalls calls, EntryCodec<?, ?> codec, Replica replica, long maxBytes) {
        Loop loop = calls.loop();
        this.calls = calls;
        this.codec = codec;
        this.replica = replica;
        this.maxBytes = maxBytes;
        this.createdMillis = loop.now();
        this.feed = new EventFeed(replica, loop.timers(), loop.delivery());
    }

    /** Events that are written one after the other. */
    private static final class Batch {
        private final Queue<Bytes> left;
        private final Sinks.One<Version> written = Sinks.one();
        private volatile boolean isOver;

        Batch(List<Bytes> values) {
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

    public EventFeed feed() {
        return feed;
    }

    /**
     * Writes events in their order.
     *
     * @param values 1 or more
     * @return emits the version of the last one
     */
    public Mono<Version> write(List<Bytes> values) {
        Loop loop = calls.loop();
        return calls.observe(
                "gossip.publish",
                calls.call(() -> {
                            Batch batch = new Batch(values);
                            if (!waiting.isEmpty() || !goOn(batch)) {
                                waiting.add(batch);
                                loop.later(() -> loop.submit(() -> giveUp(batch)), MAX_WAIT.toMillis());
                            }
                            return batch;
                        })
                        .flatMap(this::whenWritten));
    }

    /**
     * Writes an event for each element of a publisher.
     *
     * @param encoder creates the value of an event
     */
    public <T> Mono<Void> writeAll(Publisher<? extends T> payloads, Function<T, Bytes> encoder) {
        return Mono.create(sink -> payloads.subscribe(new Writes<T, Bytes>(encoder, this::write, sink)));
    }

    private Mono<Version> whenWritten(Batch batch) {
        Loop loop = calls.loop();
        if (!batch.isOver && loop.timers() instanceof SteppedTime time && time.isStanding()) {
            time.runUntil(() -> batch.isOver, MAX_WAIT);
        }
        Mono<Version> written = batch.written.asMono();
        return batch.isOver
                ? written
                : written.publishOn(loop.delivery()).doOnCancel(() -> loop.run(() -> waiting.remove(batch)));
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
        AllWritten written = calls.writeNow(writes);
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

    private void giveUp(Batch batch) {
        if (waiting.remove(batch)) {
            batch.fail(WriteRefusedException.noRoomForEvent(codec.topic(), maxBytes, MAX_WAIT));
        }
    }

    // Within the loop

    public void opened(Senders known) {
        senders = known;
        known.opened(createdMillis);
        feed.opened(known);
    }

    /** The topic is ready: events that arrive from here on are new. */
    void ready() {
        Objects.requireNonNull(senders, "the topic is open").ready();
    }

    /** Events have arrived or expired. */
    void changed() {
        feed.changed();
        while (!writing && !waiting.isEmpty() && goOn(waiting.getFirst())) {
            waiting.removeFirst();
        }
    }

    /** Subscribers receive what is there, and complete. */
    void end() {
        feed.end();
    }

    int subscribers() {
        return feed.subscriberCount();
    }

    /** Number of events that subscribers have missed. */
    long missed() {
        return feed.missed();
    }

    /** Events that wait for room are not sent any more. */
    void close(Throwable reason) {
        List<Batch> left = new ArrayList<>(waiting);
        waiting.clear();
        left.forEach(batch -> batch.fail(reason));
    }
}
