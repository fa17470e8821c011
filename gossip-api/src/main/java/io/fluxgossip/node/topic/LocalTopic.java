package io.fluxgossip.node.topic;

import io.fluxgossip.Ack;
import io.fluxgossip.Agreement;
import io.fluxgossip.Change;
import io.fluxgossip.Diff;
import io.fluxgossip.Explanation;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Held;
import io.fluxgossip.Put;
import io.fluxgossip.Snapshot;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.View;
import io.fluxgossip.Watch;
import io.fluxgossip.access.Access;
import io.fluxgossip.access.PutParts;
import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Limits;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.NotReadyException;
import io.fluxgossip.model.Scope;
import io.fluxgossip.model.TopicClosedException;
import io.fluxgossip.model.Version;
import io.fluxgossip.node.codec.EntryCodec;
import io.fluxgossip.node.event.EventLog;
import io.fluxgossip.node.join.ReadyGate;
import io.fluxgossip.node.journal.JournalContent;
import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.node.pipeline.BatchWriter;
import io.fluxgossip.node.pipeline.Pipeline;
import io.fluxgossip.node.stream.ChangeStreams;
import io.fluxgossip.node.stream.Latest;
import io.fluxgossip.node.stream.Subscribers;
import io.fluxgossip.node.view.ViewEngine;
import io.fluxgossip.protocol.GossipCore;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.context.PendingWrite;
import io.fluxgossip.protocol.context.Update;
import io.fluxgossip.protocol.merge.MergedTopic;
import io.fluxgossip.protocol.store.Replica;
import io.fluxgossip.protocol.store.Store;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.DoubleSupplier;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.util.Logger;
import reactor.util.Loggers;
import reactor.util.retry.Retry;

/**
 * The implementation of {@link Topic}. A write is encoded here and enters the {@link Pipeline}; a read uses the store
 * directly; updates come back through {@link #changed} and go to the streams.
 *
 * <p>Invariant: codecs and functions of the application run on the caller's or a subscriber's thread, never within the
 * loop.
 */
public final class LocalTopic<K, V> implements Topic<K, V> {

    private static final Logger LOG = Loggers.getLogger(GossipNode.class);

    private final Loop loop;
    private final GossipCore core;
    private final Pipeline.Inlet inlet;
    private final Lifecycle lifecycle;
    private final WriteReceipts receipts;
    private final TopicSpec<K, V> spec;
    private final EntryCodec<K, V> codec;
    private final Replica replica;

    /** The store that readers see: the replica, or one that is merged from it. */
    private final Store store;

    private final @Nullable MergedCells<K, V> cells;

    private final @Nullable EventLog events;

    private final @Nullable SpreadTimes times;
    private final ChangeStreams<K, V> streams;
    private final WholeTopic<K, V> whole;
    private final Subscribers switches;
    private final Subscribers windows;
    private final AgreementFeed agreement;

    /** Fails when the topic is closed, which ends the calls that wait for something. */
    private final Sinks.Empty<Void> closed = Sinks.empty();

    private final Mono<Void> ready;
    private final Mono<Void> leave;
    private volatile Mode mode;
    private volatile Duration window = Duration.ZERO;
    private volatile int unreached;

    /** The share of received pushes in which every entry was known already. */
    private volatile DoubleSupplier duplicateShare = () -> 0;

    /**
     * The signals for opening and closing a topic.
     *
     * @param content fills the replica before the topic is opened; null if the storage has nothing of it
     * @param gate opens when the topic is ready
     * @param ready completes then
     * @param leave hands the entries over, and closes the topic
     */
    public record Lifecycle(@Nullable JournalContent content, ReadyGate gate, Mono<Void> ready, Mono<Void> leave) {}

    /**
     * Creates a topic that is about to be opened.
     *
     * @param merged what its entries are merged to; null if each is a value by itself
     * @param times measures how long writes take; null without a meter registry
     */
    public LocalTopic(
            Loop loop,
            GossipCore core,
            Pipeline.Inlet inlet,
            Lifecycle lifecycle,
            WriteReceipts receipts,
            AgreementFeed agreement,
            ViewEngine views,
            TopicSpec<K, V> spec,
            Replica replica,
            @Nullable MergedTopic merged,
            @Nullable SpreadTimes times) {
        this.loop = loop;
        this.core = core;
        this.inlet = inlet;
        this.lifecycle = lifecycle;
        this.ready = untilClosed(lifecycle.ready()).cache();
        this.leave = Mono.fromRunnable(inlet::close).then(lifecycle.leave()).cache();
        this.receipts = receipts;
        this.agreement = agreement;
        this.spec = spec;
        this.replica = replica;
        this.times = times;
        this.codec = new EntryCodec<>(spec, loop::now);
        this.cells = merged == null ? null : new MergedCells<>(loop, core, inlet, codec, merged, this::mode);
        this.events = replica.holdsEvents()
                ? new EventLog(loop, inlet, codec, replica, spec.config().limits())
                : null;
        this.store = merged == null ? replica : merged.store();
        this.mode = spec.config().mode();
        this.streams = new ChangeStreams<>(store, codec, merged != null, loop);
        this.whole = new WholeTopic<>(loop, store, replica, codec, receipts.quorums(), this::mode, views, ready);
        this.switches = new Subscribers(loop.timers(), loop.delivery());
        this.windows = new Subscribers(loop.timers(), loop.delivery());
    }

    @Override
    public String name() {
        return spec.name();
    }

    public TopicSpec<K, V> spec() {
        return spec;
    }

    public Replica replica() {
        return replica;
    }

    public @Nullable JournalContent content() {
        return lifecycle.content();
    }

    public ReadyGate gate() {
        return lifecycle.gate();
    }

    public Pipeline.Inlet inlet() {
        return inlet;
    }

    public EntryCodec<K, V> codec() {
        return codec;
    }

    /** The cells of a merging topic. */
    public MergedCells<K, V> cells() {
        return Objects.requireNonNull(cells, "only a merging topic has cells");
    }

    /** The events of an event topic. */
    public EventLog events() {
        return Objects.requireNonNull(events, "only an event topic has events");
    }

    /** Within the loop: the topic holds what other members held when it was opened. */
    public void becomeReady() {
        if (events != null) {
            events.ready();
        }
        gate().open();
    }

    // Writes

    @Override
    public Mono<Version> put(K key, V value) {
        return put(key, value, Put.plain());
    }

    @Override
    public Mono<Version> put(K key, V value, Put options) {
        PutParts how = Access.parts(options, PutParts.class);
        Mono<Version> write = Mono.defer(() -> inlet.write(codec.write(key, value, how.lease(), how.condition())));
        Mono<Version> applied = how.condition() == null ? write : gate().pass(write);
        Ack wanted = how.heldBy();
        return wanted == null
                ? applied
                : applied.flatMap(version -> whenHeldBy(version, wanted, how.heldWithin()))
                        .map(Held::version);
    }

    @Override
    public Mono<Void> putAll(Publisher<? extends Map.Entry<K, V>> entries) {
        return BatchWriter.<Map.Entry<K, V>, PendingWrite>write(entries, codec::write, inlet::writeAll, limits());
    }

    @Override
    public Mono<Version> update(K key, Function<@Nullable V, @Nullable V> change) {
        return gate().pass(Conflicts.retried(Mono.defer(() -> updateOnce(codec.encodeKey(key), change))));
    }

    private Mono<Version> updateOnce(Bytes key, Function<@Nullable V, @Nullable V> change) {
        Entry held = replica.get(key);
        V now = held == null || !held.isShown() ? null : codec.value(held);
        V next = change.apply(now);
        if (now == null && next == null) {
            return Mono.empty();
        }
        Predicate<@Nullable Entry> isUnchanged = isStill(held);
        Bytes value = next == null ? null : codec.encodeValue(key, next);
        return inlet.write(
                now == null || value == null
                        ? new PendingWrite(
                                key, value, value == null ? null : codec.parts().lease(), isUnchanged)
                        : PendingWrite.thatKeepsLease(key, value, isUnchanged));
    }

    /** Tests that nothing was written to the key since it was read, and that its value has not ended either. */
    private static Predicate<@Nullable Entry> isStill(@Nullable Entry read) {
        return read == null
                ? Objects::isNull
                : held -> held != null && held.version().equals(read.version()) && held.isShown() == read.isShown();
    }

    @Override
    public Mono<Version> remove(K key) {
        return Mono.defer(() -> inlet.write(new PendingWrite(codec.encodeKey(key), null)));
    }

    @Override
    public Mono<Version> remove(K key, @Nullable Version expected) {
        if (expected == null) {
            return remove(key);
        }
        Predicate<@Nullable Entry> condition = Put.isLast(expected);
        return gate().pass(
                        Mono.defer(() -> inlet.write(new PendingWrite(codec.encodeKey(key), null, null, condition))));
    }

    @Override
    public Mono<Void> mirror(Publisher<Diff<K, V>> source) {
        Mirror<K, V> mirror = new Mirror<>(replica, codec);
        Mono<Void> mirroring = gate().pass(Mono.empty())
                .retryWhen(Retry.indefinitely().filter(NotReadyException.class::isInstance))
                .thenMany(Objects.requireNonNull(source, "source"))
                .concatMap(diff -> writeAll(mirror.writesFor(diff)), 0)
                .then();
        return untilClosed(mirroring).or(receipts.whenNodeIsClosed());
    }

    private Mono<Void> writeAll(List<PendingWrite> writes) {
        return BatchWriter.write(Flux.fromIterable(writes), Function.identity(), inlet::writeAll, limits());
    }

    private Limits limits() {
        return spec.config().limits();
    }

    // Reads, acknowledgements and streams

    @Override
    public @Nullable V get(K key) {
        if (cells != null) {
            return cells.get(key);
        }
        Entry entry = streams.shown(codec.encodeKey(key));
        return entry == null ? null : codec.value(entry);
    }

    @Override
    public Mono<Version> await(Version version) {
        return untilClosed(receipts.await(replica, version).publishOn(loop.delivery()));
    }

    @Override
    public Mono<Held> whenHeldBy(Version version, Ack wanted, Duration within) {
        return untilClosed(receipts.whenHeldBy(version, wanted, within, receipts.await(replica, version)));
    }

    @Override
    public Flux<Explanation> explain(Version version) {
        return receipts.explain(version, receipts.await(replica, version), mode().interval())
                .takeUntilOther(closed.asMono());
    }

    @Override
    public Mono<Void> ready() {
        return ready;
    }

    @Override
    public Mono<Void> leave() {
        return leave;
    }

    /** Fails a call that waits with a {@link TopicClosedException} when the topic is closed. */
    private <T> Mono<T> untilClosed(Mono<T> awaited) {
        return awaited.or(closed.asMono().publishOn(loop.delivery()).then(Mono.never()));
    }

    /** Whether the topic is closed, or is being closed. */
    public boolean isClosed() {
        return inlet.isClosed();
    }

    @Override
    public boolean containsKey(K key) {
        return streams.shown(codec.encodeKey(key)) != null;
    }

    @Override
    public int size() {
        return store.size();
    }

    @Override
    public Set<K> keys() {
        return whole.keys();
    }

    @Override
    public Map<K, V> snapshot() {
        return whole.values();
    }

    @Override
    public Flux<Change<K, V>> changes() {
        return streams.changes();
    }

    @Override
    public Flux<Change<K, V>> changes(Watch<K> watch) {
        return streams.changes(watch);
    }

    @Override
    public Flux<Optional<V>> value(K key) {
        return streams.value(key);
    }

    @Override
    public Flux<Snapshot<K, V>> states() {
        return whole.states();
    }

    @Override
    public Flux<Agreement> agreement() {
        return agreement.flux();
    }

    @Override
    public Flux<Snapshot<K, V>> converged() {
        return converged(Ack.all());
    }

    @Override
    public Flux<Snapshot<K, V>> converged(Ack who) {
        return whole.converged(Objects.requireNonNull(who, "who"));
    }

    @Override
    public View<K, V> view() {
        return whole.view();
    }

    @Override
    public View<K, V> convergedView(Ack who) {
        return whole.convergedView(Objects.requireNonNull(who, "who"));
    }

    /** Returns the age of the oldest change whose confirmation a subscriber is waiting for. */
    public double behindMillis() {
        return Math.max(whole.lagMillis(), agreement.lagMillis());
    }

    /** Passes a changed agreement to its subscribers. Called within the loop. */
    public void agreed(Effect.Agreed now) {
        agreement.changed(now);
    }

    @Override
    public Mode mode() {
        return mode;
    }

    @Override
    public Flux<Mode> modes() {
        return switches.flux(subscriber -> new Latest<>(subscriber, switches, this::mode));
    }

    @Override
    public Mono<Mode> switchTo(Mode next, Scope scope) {
        return changeMode(now -> core.switchTo(now, name(), next, scope));
    }

    @Override
    public Mono<Mode> resetMode(Scope scope) {
        Objects.requireNonNull(scope, "scope");
        return changeMode(now -> core.resetMode(now, name(), scope));
    }

    /** Emits the previous mode. */
    private Mono<Mode> changeMode(LongFunction<List<Effect>> input) {
        Callable<Mode> change = () -> {
            Mode previous = core.mode(name());
            loop.carryOut(input.apply(loop.now()));
            return previous;
        };
        return inlet.call(change, 1);
    }

    // Called within the loop

    /** Passes updates to the streams of this topic. The store shows them already. */
    public void changed(List<Update> updates) {
        agreement.topicChanged();
        if (events != null) {
            events.changed();
            return;
        }
        List<Update> shown = cells == null ? updates : cells.changed(updates, streams.needsPrevious());
        streams.changed(shown);
        if (times != null) {
            updates.stream()
                    .flatMap(update -> Stream.ofNullable(update.entry()))
                    .forEach(times::applied);
        }
        whole.changed(shown);
    }

    @Override
    public Flux<Duration> windows() {
        return windows.flux(subscriber -> new Latest<>(subscriber, windows, () -> window));
    }

    /** Sets the time for which the adaptive mode collects writes. */
    public void windowChanged(Duration to) {
        window = to;
        windows.changed();
    }

    public double windowMillis() {
        return window.toMillis();
    }

    /** Sets the number of members that pushes cannot reach. */
    public void unreached(int members) {
        unreached = members;
    }

    public int unreached() {
        return unreached;
    }

    /** The topic uses this mode from here on. */
    public void switched(Mode to) {
        if (!to.equals(spec.config().mode())) {
            LOG.info(
                    "{}: topic '{}' uses {}, since a switch overrides the {} of its spec; resetMode ends that",
                    loop.id().name(),
                    name(),
                    to,
                    spec.config().mode());
        }
        if (events != null) {
            events.switched(to);
        }
        mode = to;
        switches.changed();
    }

    /** Subscribers get what is there, and complete. */
    public void end() {
        if (events != null) {
            events.end();
        }
        streams.end();
        whole.end();
        switches.end();
        windows.end();
        agreement.end();
    }

    /** Within the loop: the node is closed, so callers that wait for the topic get an error. */
    public void abort(Throwable reason) {
        gate().close(reason);
        if (events != null) {
            events.close(reason);
        }
    }

    /** The topic is closed: callers that wait for something get an error. */
    public void close() {
        end();
        if (events != null) {
            events.close(new TopicClosedException(name()));
        }
        closed.tryEmitError(new TopicClosedException(name()));
    }

    /** The core has opened the topic in this mode. */
    public void opened(Mode as, DoubleSupplier duplicates) {
        switched(as);
        windowChanged(as.window());
        duplicateShare = duplicates;
        if (events != null) {
            ready.onErrorComplete().subscribe();
        }
        if (cells != null) {
            streams.changed(cells.opened(replica));
        }
        whole.opened();
    }

    public double duplicateShare() {
        return duplicateShare.getAsDouble();
    }

    public int subscribers() {
        int ofEvents = events == null ? 0 : events.subscribers();
        return streams.subscribers() + whole.subscribers() + ofEvents;
    }

    public long conflated() {
        return events == null ? streams.conflated() : events.missed();
    }
}
