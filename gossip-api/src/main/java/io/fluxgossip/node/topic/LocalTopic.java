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
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.Scope;
import io.fluxgossip.model.TopicClosedException;
import io.fluxgossip.model.Version;
import io.fluxgossip.node.join.ReadyGate;
import io.fluxgossip.node.journal.JournalContent;
import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.node.stream.Latest;
import io.fluxgossip.node.stream.Subscribers;
import io.fluxgossip.node.view.ViewEngine;
import io.fluxgossip.protocol.context.Effect;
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
import java.util.function.DoubleSupplier;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.Logger;
import reactor.util.Loggers;

/** The implementation of {@link Topic}: reads use the store directly, writes run in the loop. */
public final class LocalTopic<K, V> implements Topic<K, V> {

    private static final Logger LOG = Loggers.getLogger(GossipNode.class);

    private final TopicCalls calls;
    private final TopicLifecycle lifecycle;
    private final WriteReceipts receipts;
    private final TopicSpec<K, V> spec;
    private final EntryCodec<K, V> codec;
    private final TopicWrites<K, V> writes;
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
    private volatile Mode mode;
    private volatile Duration window = Duration.ZERO;
    private volatile int unreached;

    /** The share of received pushes in which every entry was known already. */
    private volatile DoubleSupplier duplicateShare = () -> 0;

    /**
     * A topic that is about to be opened.
     *
     * @param merged what its entries are merged to; null if each is a value by itself
     * @param times measures how long writes take; null if nobody wants to know
     */
    public LocalTopic(
            TopicCalls calls,
            TopicLifecycle lifecycle,
            WriteReceipts receipts,
            AgreementFeed agreement,
            ViewEngine views,
            TopicSpec<K, V> spec,
            Replica replica,
            @Nullable MergedTopic merged,
            @Nullable SpreadTimes times) {
        Loop loop = calls.loop();
        this.calls = calls;
        this.lifecycle = lifecycle;
        this.receipts = receipts;
        this.agreement = agreement;
        this.spec = spec;
        this.replica = replica;
        this.times = times;
        this.codec = new EntryCodec<>(spec, loop::now);
        this.cells = merged == null ? null : new MergedCells<>(loop, calls, codec, merged, this::mode);
        this.events = replica.holdsEvents()
                ? new EventLog(calls, codec, replica, spec.config().limits())
                : null;
        this.store = merged == null ? replica : merged.store();
        this.writes = new TopicWrites<>(
                calls, codec, replica, lifecycle.gate(), spec.config().limits().maxEntryBytes());
        this.mode = spec.config().mode();
        this.streams = new ChangeStreams<>(store, codec, merged != null, loop);
        this.whole =
                new WholeTopic<>(loop, store, replica, codec, receipts.quorums(), this::mode, views, lifecycle.ready());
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

    public TopicCalls calls() {
        return calls;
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

    @Override
    public Mono<Version> put(K key, V value) {
        return put(key, value, Put.plain());
    }

    @Override
    public Mono<Version> put(K key, V value, Put how) {
        return writes.put(key, value, how, this::whenHeldBy);
    }

    @Override
    public Mono<Void> putAll(Publisher<? extends Map.Entry<K, V>> entries) {
        return writes.putAll(entries);
    }

    @Override
    public Mono<Version> update(K key, Function<@Nullable V, @Nullable V> change) {
        return writes.update(key, change);
    }

    @Override
    public Mono<Version> remove(K key) {
        return writes.remove(key, null);
    }

    @Override
    public Mono<Version> remove(K key, Version expected) {
        return writes.remove(key, expected);
    }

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
        return lifecycle.untilClosed(receipts.await(replica, version));
    }

    @Override
    public Mono<Held> whenHeldBy(Version version, Ack wanted, Duration within) {
        return lifecycle.untilClosed(receipts.whenHeldBy(version, wanted, within, await(version)));
    }

    @Override
    public Flux<Explanation> explain(Version version) {
        return receipts.explain(version, receipts.await(replica, version), mode().interval())
                .takeUntilOther(lifecycle.whenClosed());
    }

    @Override
    public Mono<Void> ready() {
        return lifecycle.ready();
    }

    @Override
    public Mono<Void> leave() {
        return lifecycle.leave();
    }

    /** Whether it is closed, or being closed. */
    public boolean isClosed() {
        return calls.isClosed();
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

    @Override
    public Mono<Void> mirror(Publisher<Diff<K, V>> source) {
        return lifecycle
                .untilClosed(writes.mirror(Objects.requireNonNull(source, "source")))
                .or(receipts.whenNodeIsClosed());
    }

    /** Returns the age of the oldest change whose confirmation a subscriber is waiting for. */
    public double behindMillis() {
        return Math.max(whole.lagMillis(), agreement.lagMillis());
    }

    /** Within the loop, at once when it changes. */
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
        return calls.switchTo(next, scope);
    }

    @Override
    public Mono<Mode> resetMode(Scope scope) {
        return calls.resetMode(Objects.requireNonNull(scope, "scope"));
    }

    /** Within the loop: the store shows it already. */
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

    /** Within the loop. */
    public void windowChanged(Duration to) {
        window = to;
        windows.changed();
    }

    public double windowMillis() {
        return window.toMillis();
    }

    /** Within the loop. */
    public void unreached(int members) {
        unreached = members;
    }

    public int unreached() {
        return unreached;
    }

    /** Within the loop. */
    public void switched(Mode to) {
        if (!to.equals(spec.config().mode())) {
            LOG.info(
                    "{}: topic '{}' uses {}, since a switch overrides the {} of its spec; resetMode ends that",
                    calls.loop().id().name(),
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
        lifecycle.close(name());
    }

    /** Within the loop: the core knows it. */
    public void opened(Mode as, DoubleSupplier duplicates) {
        switched(as);
        windowChanged(as.window());
        duplicateShare = duplicates;
        if (events != null) {
            lifecycle.ready().onErrorComplete().subscribe();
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
