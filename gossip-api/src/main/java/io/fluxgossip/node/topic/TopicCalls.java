package io.fluxgossip.node.topic;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.Scope;
import io.fluxgossip.model.TopicClosedException;
import io.fluxgossip.model.Version;
import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.node.loop.WaitingCalls;
import io.fluxgossip.node.settings.Telemetry;
import io.fluxgossip.protocol.AllWritten;
import io.fluxgossip.protocol.GossipCore;
import io.fluxgossip.protocol.Written;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.context.PendingWrite;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** Passes calls of the application to the core, for one topic. */
public final class TopicCalls {

    private final Loop loop;
    private final GossipCore core;
    private final Telemetry telemetry;
    private final String topic;

    /** Completes when all that was written so far is on the disk; null if nobody waits for that. */
    private final @Nullable Supplier<Mono<Void>> kept;

    private final RefusalLog refusals;

    /** Bounds the writes that wait for the disk. */
    private final WaitingCalls unfinished = new WaitingCalls();

    private volatile boolean closed;

    /** Completes when the topic is open in the core; null if it is, or is to be at once. */
    private volatile @Nullable Mono<Void> opening;

    public TopicCalls(
            Loop loop, GossipCore core, Telemetry telemetry, String topic, @Nullable Supplier<Mono<Void>> kept) {
        this.loop = loop;
        this.core = core;
        this.telemetry = telemetry;
        this.topic = topic;
        this.kept = kept;
        this.refusals = new RefusalLog(loop::now);
    }

    public Loop loop() {
        return loop;
    }

    /** The same call, with an observation if the application wants one. */
    <T> Mono<T> observe(String name, Mono<T> call) {
        return telemetry.observe(name, topic, call);
    }

    /** One write. */
    Mono<Version> write(PendingWrite pending) {
        Bytes value = pending.value();
        int places = WaitingCalls.placesFor((long) pending.key().size() + (value == null ? 0 : value.size()));
        Mono<Version> write = call(() -> written(pending), places);
        return telemetry.observe(value == null ? "gossip.remove" : "gossip.put", topic, whenKept(write, places));
    }

    /**
     * One write that is made of what is held when its turn comes.
     *
     * @param pending returns null if there is nothing to write; then this completes without a version
     * @param bytes size of the key and value that wait
     */
    Mono<Version> write(Supplier<@Nullable PendingWrite> pending, int bytes) {
        int places = WaitingCalls.placesFor(bytes);
        Mono<Version> write = call(
                        () -> {
                            PendingWrite made = pending.get();
                            return made == null ? Optional.<Version>empty() : Optional.of(written(made));
                        },
                        places)
                .flatMap(Mono::justOrEmpty);
        return telemetry.observe("gossip.put", topic, whenKept(write, places));
    }

    private Version written(PendingWrite pending) {
        Written written = core.write(loop.now(), topic, pending);
        loop.carryOut(written.effects());
        return written.entry().version();
    }

    /** Within the loop: a write that no user has asked for; returns whether it was taken. */
    boolean writeOwn(PendingWrite pending) {
        AllWritten written = writeNow(List.of(pending));
        if (written.refusal() != null) {
            refusals.refused(written.refusal().getMessage());
        }
        return written.refusal() == null;
    }

    /** Values do not count any more, since others account for them. */
    void end(List<Entry> values) {
        if (!values.isEmpty()) {
            loop.input(now -> closed ? List.of() : core.end(now, topic, values));
        }
    }

    /** Within the loop: writes up to the first that is refused. */
    public AllWritten writeNow(List<PendingWrite> writes) {
        AllWritten written = core.write(loop.now(), topic, writes);
        loop.carryOut(written.effects());
        return written;
    }

    /** Writes one batch of a publisher, up to the first write that is refused. Its size bounds what waits. */
    Mono<Boolean> write(List<PendingWrite> writes) {
        return whenKept(
                call(
                        () -> {
                            AllWritten written = writeNow(writes);
                            if (written.refusal() != null) {
                                throw written.refusal()
                                        .ofEntry(writes.get(written.count()).key());
                            }
                            return true;
                        },
                        0),
                0);
    }

    private <T> Mono<T> whenKept(Mono<T> write, int places) {
        Supplier<Mono<Void>> disk = kept;
        return disk == null
                ? write
                : unfinished.during(write.delayUntil(written -> disk.get()), places, loop::mayBlock, topic);
    }

    /** Emits the mode before. */
    Mono<Mode> switchTo(Mode mode, Scope scope) {
        return changeMode(now -> core.switchTo(now, topic, mode, scope));
    }

    /** Emits the mode before. */
    Mono<Mode> resetMode(Scope scope) {
        return changeMode(now -> core.resetMode(now, topic, scope));
    }

    private Mono<Mode> changeMode(LongFunction<List<Effect>> input) {
        return call(() -> {
            Mode previous = core.mode(topic);
            loop.carryOut(input.apply(loop.now()));
            return previous;
        });
    }

    /** The agreement of this topic has got its first subscriber, or lost its last one. */
    void watch(BooleanSupplier isWatched) {
        loop.input(now -> closed ? List.of() : core.watch(now, topic, isWatched.getAsBoolean()));
    }

    /** Calls wait from here on until this completes. */
    public void waitFor(Mono<Void> opened) {
        Mono<Void> once = opened.doFinally(end -> opening = null).cache();
        opening = once;
        once.subscribe();
    }

    /** Asks the core within the loop, unless the topic is closed. */
    public <T> Mono<T> call(Callable<T> question) {
        return call(question, 1);
    }

    /** See {@link Loop#call(Callable, int)}. */
    <T> Mono<T> call(Callable<T> question, int places) {
        Mono<Void> first = opening;
        return first == null
                ? callNow(question, places)
                : first.publishOn(loop.delivery()).then(callNow(question, places));
    }

    private <T> Mono<T> callNow(Callable<T> question, int places) {
        return loop.call(
                () -> {
                    if (closed) {
                        throw new TopicClosedException(topic);
                    }
                    loop.checkWritable();
                    return question.call();
                },
                places);
    }

    /** Calls from here on fail with a {@link TopicClosedException}, also if the topic is opened again. */
    void close() {
        closed = true;
    }

    boolean isClosed() {
        return closed;
    }
}
