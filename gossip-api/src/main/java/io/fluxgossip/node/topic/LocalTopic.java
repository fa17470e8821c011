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
import io.fluxgossip.access.ProgressLog;
import io.fluxgossip.access.PutParts;
import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Limits;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.NotReadyException;
import io.fluxgossip.model.Scope;
import io.fluxgossip.model.TopicClosedException;
import io.fluxgossip.model.TopicInfo;
import io.fluxgossip.model.Version;
import io.fluxgossip.model.WriteConflictException;
import io.fluxgossip.node.codec.EntryCodec;
import io.fluxgossip.node.codec.ForeignEntries;
import io.fluxgossip.node.event.EventLog;
import io.fluxgossip.node.join.ReadyGate;
import io.fluxgossip.node.journal.JournalContent;
import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.node.loop.OneTimeSignal;
import io.fluxgossip.node.member.Members;
import io.fluxgossip.node.pipeline.Inlet;
import io.fluxgossip.node.stream.ChangeStreams;
import io.fluxgossip.node.stream.LatestValueSubscription;
import io.fluxgossip.node.stream.LogBudget;
import io.fluxgossip.node.stream.Subscribers;
import io.fluxgossip.node.view.ViewEngine;
import io.fluxgossip.protocol.GossipCore;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.context.KeyChange;
import io.fluxgossip.protocol.context.PendingWrite;
import io.fluxgossip.protocol.context.Update;
import io.fluxgossip.protocol.merge.MergeSettings;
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
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.DoubleSupplier;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.Logger;
import reactor.util.Loggers;
import reactor.util.retry.Retry;

/**
 * The implementation of {@link Topic}: one topic that is open on this node. Merging topics and event topics are
 * wrappers around an instance of this class as well.
 *
 * <p>A write is encoded on the caller's thread, and enters the loop through the topic's {@link Inlet}. A read
 * uses the store directly, without the loop. All updates that the core applies, local and received, return through
 * {@link #onUpdates} and are passed to the streams. The other calls are delegated: those for single changes to {@link
 * ChangeStreams}, for whole states to {@link WholeTopicReader}, for acknowledgements to {@link WriteReceipts}, and for
 * agreement to {@link AgreementFeed}.
 *
 * <p>Invariant: codecs and functions of the application run on the caller's or a subscriber's thread, never within the
 * loop.
 */
public final class LocalTopic<K, V> implements Topic<K, V> {

    private static final Logger LOG = Loggers.getLogger(GossipNode.class);

    private final Loop loop;
    private final GossipCore core;
    private final Members members;
    private final Inlet inlet;
    private final Lifecycle lifecycle;
    private final WriteReceipts receipts;
    private final TopicSpec<K, V> spec;
    private final EntryCodec<K, V> codec;
    private final Replica replica;
    private final ForeignEntries foreign;
    private final OwnershipGuard ownership;

    /** The entries that readers see: the replica itself, or the merged values of a merging topic. */
    private final Store store;

    /** Null unless this is a merging topic. */
    private final @Nullable MergedCells<K, V> cells;

    /** Null unless this is an event topic. */
    private final @Nullable EventLog events;

    /** Null if the node has no meter registry. */
    private final @Nullable PropagationTimers propagationTimers;

    private final ChangeStreams<K, V> streams;
    private final WholeTopicReader<K, V> wholeTopic;
    private final Subscribers modeSubscribers;
    private final Subscribers windowSubscribers;
    private final AgreementFeed agreement;

    /** Emits an error when the topic is closed, which ends the calls that are waiting. It never completes. */
    private final OneTimeSignal closed = new OneTimeSignal();

    private final Mono<Void> ready;
    private final Mono<Void> leave;
    private final long openedMillis;
    private volatile long readyMillis;

    private final AtomicBoolean isReadyObserved = new AtomicBoolean();
    private volatile Mode mode;

    /** Time for which changes are collected before they are pushed. The adaptive mode changes it. */
    private volatile Duration window = Duration.ZERO;

    /** Number of members that pushes cannot reach, because the topology is not connected. */
    private volatile int unreachedMembers;

    /** The share of received pushes in which every entry was known already, from 0 to 1. */
    private volatile DoubleSupplier duplicateShare = () -> 0;

    /**
     * The parts by which the node opens and closes a topic.
     *
     * @param content the entries from the journal, which fill the replica before the topic is opened; null if the
     *     storage has none
     * @param gate delays conditional writes until the topic is ready
     *
     * @param leave waits until the other members hold the entries, and then closes the topic
     */
    public record Lifecycle(@Nullable JournalContent content, ReadyGate gate, Mono<Void> leave) {}

    /**
     * Creates a topic that is about to be opened.
     *
     * @param merged computes the merged values; null unless this is a merging topic
     * @param propagationTimers measures how long writes take to reach other nodes; null without a meter registry
     */
    public LocalTopic(
            Loop loop,
            GossipCore core,
            Members members,
            Inlet inlet,
            Lifecycle lifecycle,
            WriteReceipts receipts,
            AgreementFeed agreement,
            ViewEngine views,
            LogBudget logBudget,
            TopicSpec<K, V> spec,
            Replica replica,
            ForeignEntries foreign,
            OwnershipGuard ownership,
            @Nullable MergedTopic merged,
            @Nullable PropagationTimers propagationTimers) {
        this.loop = loop;
        this.core = core;
        this.members = members;
        this.inlet = inlet;
        this.lifecycle = lifecycle;
        this.ready = Mono.defer(this::awaitReadiness);
        this.leave =
                Mono.defer(inlet::stopAcceptingCalls).then(lifecycle.leave()).cache();
        this.openedMillis = loop.now();
        this.receipts = receipts;
        this.agreement = agreement;
        this.spec = spec;
        this.replica = replica;
        this.foreign = foreign;
        this.ownership = ownership;
        this.propagationTimers = propagationTimers;
        JournalContent content = lifecycle.content();
        LoadingStore loading = content == null || content.isLoaded()
                ? null
                : new LoadingStore(content, Replica.empty(spec.config(), loop.id()));
        this.store = merged != null ? merged.store() : Objects.requireNonNullElse(loading, replica);
        this.codec = new EntryCodec<>(spec, store, loop::now);
        this.cells =
                merged == null ? null : new MergedCells<>(loop, core, inlet, codec, merged, this::mode, this::publish);
        this.events = replica.holdsEvents()
                ? new EventLog(loop, inlet, codec, replica, spec.config().limits())
                : null;

        this.mode = spec.config().mode();
        this.streams = new ChangeStreams<>(store, codec, logBudget, inlet::runAfterCalls);
        this.wholeTopic = new WholeTopicReader<>(
                loop,
                inlet,
                store,
                loading == null ? () -> replica : loading::visible,
                codec,
                receipts.quorums(),
                this::mode,
                views,
                ready);
        this.modeSubscribers = new Subscribers(loop.delivery());
        this.windowSubscribers = new Subscribers(loop.delivery());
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

    /** Returns the entries from the journal; null if the storage has none for this topic. */
    public @Nullable JournalContent journalContent() {
        return lifecycle.content();
    }

    public ReadyGate readyGate() {
        return lifecycle.gate();
    }

    public Inlet inlet() {
        return inlet;
    }

    public EntryCodec<K, V> codec() {
        return codec;
    }

    /** Returns the entries that readers see. */
    public Store store() {
        return store;
    }

    public ForeignEntries foreignEntries() {
        return foreign;
    }

    public long unreadableCount() {
        return codec.failures() + foreign.total();
    }

    public TopicInfo.Kind kind() {
        MergeSettings merging = codec.parts().merging();
        if (merging == null) {
            return replica.holdsEvents() ? TopicInfo.Kind.EVENTS : TopicInfo.Kind.VALUES;
        }
        return switch (merging.kind()) {
            case COUNTER -> TopicInfo.Kind.COUNTERS;
            case SET -> TopicInfo.Kind.SETS;
            case REGISTER -> TopicInfo.Kind.SIBLINGS;
        };
    }

    /** Returns the cells of a merging topic, the entries that each writer has of its own. Fails for other topics. */
    public MergedCells<K, V> cells() {
        return Objects.requireNonNull(cells, "only a merging topic has cells");
    }

    /** Returns the events of an event topic. Fails for other topics. */
    public EventLog events() {
        return Objects.requireNonNull(events, "only an event topic has events");
    }

    /** Called before the calls that wait until the topic is ready are released. */
    public void onReady() {
        assert loop.isWithin();
        readyMillis = loop.now();
        if (events != null) {
            events.onTopicReady();
        }
    }

    /** Each caller gets a signal of its own, since it may block. The first wait is observed and logged. */
    private Mono<Void> awaitReadiness() {
        if (!isReadyObserved.getAndSet(true)) {
            return inlet.observe("gossip.ready", readyGate().whenOpen()).doOnSuccess(opened -> logReady());
        }
        return readyGate().isOpen() ? Mono.empty() : readyGate().whenOpen();
    }

    private void logReady() {
        ProgressLog.info(
                "{}: topic '{}' is ready: {} keys, {} ms after it was opened",
                loop.id().name(),
                name(),
                replica.size(),
                readyMillis - openedMillis);
    }

    // Writes

    @Override
    public Mono<Version> put(K key, V value) {
        return Mono.defer(() -> inlet.write(codec.encodeWrite(key, value, null, null)));
    }

    @Override
    public Mono<Version> put(K key, V value, Put options) {
        PutParts parts = Access.parts(options, PutParts.class);
        Function<Thread, Mono<Version>> write =
                caller -> inlet.write(caller, codec.encodeWrite(key, value, parts.lease(), parts.condition()));
        Mono<Version> applied =
                parts.condition() == null ? Mono.defer(() -> write.apply(Thread.currentThread())) : whenReady(write);
        Ack ack = parts.heldBy();
        return ack == null
                ? applied
                : applied.flatMap(version -> whenHeldBy(version, ack, parts.heldWithin()))
                        .map(Held::version);
    }

    /**
     * Emits the value that the condition has seen. Reading the key afterwards could find it removed, and a second
     * attempt would then overtake later writes of the caller.
     */
    @Override
    public Mono<V> putIfAbsent(K key, V value) {
        return Mono.defer(() -> {
            Absence absence = new Absence();
            return whenReady(caller -> inlet.write(caller, codec.encodeWrite(key, value, null, absence)))
                    .then(Mono.<V>empty())
                    .onErrorResume(
                            WriteConflictException.class,
                            conflict -> Mono.justOrEmpty(absence.present).map(codec::decodeValue));
        });
    }

    /** The condition that a key has no value. It keeps the entry for which it has failed. */
    private static final class Absence implements Predicate<@Nullable Entry> {
        private volatile @Nullable Entry present;

        @Override
        public boolean test(@Nullable Entry held) {
            boolean isAbsent = held == null || !held.isShown();
            present = isAbsent ? null : held;
            return isAbsent;
        }
    }

    @Override
    public Mono<Void> putAll(Publisher<? extends Map.Entry<K, V>> entries) {
        return inlet.<Map.Entry<K, V>>writeAll(entries, codec::encodeWrite, limits());
    }

    @Override
    public Mono<Version> update(K key, Function<@Nullable V, @Nullable V> change) {
        return whenReady(caller -> {
            Bytes encoded = codec.encodeKey(key);
            return inlet.update(caller, encoded, replica, held -> attempt(encoded, held, change));
        });
    }

    /** Creates a write when the topic is ready. The function receives the thread that has subscribed. */
    private Mono<Version> whenReady(Function<Thread, Mono<Version>> write) {
        return Mono.defer(() -> {
            Thread caller = Thread.currentThread();
            return readyGate().runWhenOpen(Mono.defer(() -> write.apply(caller)));
        });
    }

    /**
     * Applies the function to an entry. The resulting write fails with a conflict if the key has changed meanwhile.
     * A null result deletes the key. A replaced value keeps its remaining lifetime, and a new one gets the topic's.
     */
    private Inlet.@Nullable Attempt attempt(
            Bytes key, @Nullable Entry held, Function<@Nullable V, @Nullable V> change) {
        V oldValue = held == null || !held.isShown() ? null : codec.decodeValue(held);
        V newValue = change.apply(oldValue);
        if (oldValue == null && newValue == null) {
            return null;
        }
        Predicate<@Nullable Entry> isUnchanged = isUnchangedSince(held);
        Bytes value = newValue == null ? null : codec.encodeValue(key, newValue);
        if (value == null) {
            return Inlet.Attempt.of(new PendingWrite(key, null, null, isUnchanged));
        }
        ownership.checkUpdateOf(held);
        return Inlet.Attempt.of(
                oldValue == null
                        ? new PendingWrite(key, value, codec.parts().lease(), isUnchanged)
                        : PendingWrite.thatKeepsLease(key, value, isUnchanged));
    }

    /**
     * Returns a test that the key was not written since it was read, and that its value has neither expired nor become
     * visible again.
     *
     * @param read null if the key had no entry
     */
    private static Predicate<@Nullable Entry> isUnchangedSince(@Nullable Entry read) {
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
        Predicate<@Nullable Entry> condition =
                entry -> entry != null && entry.version().equals(expected);
        return whenReady(caller -> inlet.write(caller, new PendingWrite(codec.encodeKey(key), null, null, condition)));
    }

    @Override
    public Mono<Void> mirror(Publisher<Diff<K, V>> source) {
        Objects.requireNonNull(source, "source");
        // The gate fails after its time limit, but a mirror waits for as long as the topic is not ready.
        Mono<Void> mirroring = readyGate()
                .runWhenOpen(Mono.empty())
                .retryWhen(Retry.indefinitely().filter(NotReadyException.class::isInstance))
                .then(Mono.defer(() -> follow(source)));
        return untilClosed(mirroring).or(receipts.whenNodeIsClosed());
    }

    private Mono<Void> follow(Publisher<Diff<K, V>> source) {
        Mirror<K, V> mirror = new Mirror<>(replica, codec, () -> loop.clockMillis() - core.clockAheadMillis(), members);
        Mono<Void> correcting = streams.changedKeys()
                .filter(mirror::hasLateWrite)
                .concatMap(key -> correct(mirror, key), 0)
                .then(Mono.never());
        Mono<Void> following = Flux.from(source)
                .concatMap(diff -> writeAll(mirror.writesFor(diff)), 0)
                .then();
        return correcting.or(following);
    }

    /** Compares again after each write, since the source may have changed meanwhile. */
    private Mono<Void> correct(Mirror<K, V> mirror, Bytes key) {
        return Mono.fromSupplier(() -> mirror.correctionFor(key))
                .flatMap(write -> inlet.write(write)
                        .onErrorComplete(WriteConflictException.class)
                        .then(correct(mirror, key)));
    }

    private Mono<Void> writeAll(List<PendingWrite> writes) {
        return inlet.writeAll(Flux.fromIterable(writes), Function.identity(), limits());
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
        Entry entry = streams.visibleEntry(codec.encodeKey(key));
        return entry == null ? null : codec.decodeValue(entry);
    }

    @Override
    public @Nullable Entry entry(K key) {
        Entry entry = streams.visibleEntry(codec.encodeKey(key));
        return entry == null ? null : entry.toldAt(loop.now());
    }

    @Override
    public Mono<Version> await(Version version) {
        return untilClosed(receipts.await(version));
    }

    @Override
    public Mono<Held> whenHeldBy(Version version, Ack ack, Duration within) {
        return untilClosed(receipts.whenHeldBy(version, ack, within));
    }

    @Override
    public Flux<Explanation> explain(Version version) {
        return receipts.explain(version, mode().interval()).takeUntilOther(closed.asMono());
    }

    @Override
    public Mono<Void> ready() {
        return ready;
    }

    @Override
    public Mono<Void> leave() {
        return loop.delivery().separately(leave);
    }

    /** Makes a waiting call fail with a {@link TopicClosedException} when the topic is closed. */
    private <T> Mono<T> untilClosed(Mono<T> awaited) {
        return awaited.or(closed.asMono().publishOn(loop.delivery()).then(Mono.never()));
    }

    /** Returns whether the topic is closed, or {@link #leave} has begun to close it. */
    public boolean isClosed() {
        return inlet.isClosed();
    }

    @Override
    public boolean containsKey(K key) {
        return streams.visibleEntry(codec.encodeKey(key)) != null;
    }

    @Override
    public int size() {
        return cells == null ? Math.max(0, store.size() - foreign.heldCount()) : store.size();
    }

    @Override
    public Set<K> keys() {
        return wholeTopic.keys();
    }

    @Override
    public Map<K, V> snapshot() {
        return wholeTopic.snapshot();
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
        return wholeTopic.states();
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
        return wholeTopic.converged(Objects.requireNonNull(who, "who"));
    }

    @Override
    public View<K, V> view() {
        return wholeTopic.view();
    }

    @Override
    public View<K, V> convergedView(Ack who) {
        return wholeTopic.convergedView(Objects.requireNonNull(who, "who"));
    }

    /** Returns the age of the oldest change whose confirmation a subscriber is waiting for; 0 if there is none. */
    public double behindMillis() {
        return Math.max(wholeTopic.lagMillis(), agreement.lagMillis());
    }

    /** Passes a changed agreement to its subscribers. */
    public void onAgreement(Effect.Agreed counts) {
        assert loop.isWithin();
        agreement.publish(counts);
    }

    @Override
    public Mode mode() {
        return mode;
    }

    @Override
    public Flux<Mode> modes() {
        return modeSubscribers.flux(
                subscriber -> new LatestValueSubscription<>(subscriber, modeSubscribers, this::mode));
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

    /** Runs an input of the core that changes the mode, and emits the previous mode. */
    private Mono<Mode> changeMode(LongFunction<List<Effect>> input) {
        Callable<Mode> change = () -> {
            Mode previous = core.mode(name());
            loop.perform(input.apply(loop.now()));
            return previous;
        };
        return inlet.call(change, 1);
    }

    // Notifications from the node, and values for meters

    /**
     * Passes updates that the replica contains already to the streams. In a merging topic, updates of cells are first
     * converted to updates of the merged keys.
     */
    public void onUpdates(List<Update> updates) {
        assert loop.isWithin();
        agreement.onTopicChanged();
        if (events != null) {
            events.onEventsChanged();
            return;
        }
        for (int i = 0; i < updates.size(); i++) {
            foreign.onReplaced(updates.get(i).key());
            trackIfForeign(updates.get(i).entry());
        }
        if (cells == null) {
            publish(updates);
        } else {
            cells.onUpdates(updates);
            replica.chargeMergedKeys(store.size(), cells.store().elementCount());
        }
        if (propagationTimers != null) {
            updates.stream()
                    .flatMap(update -> Stream.ofNullable(update.entry()))
                    .forEach(propagationTimers::onApplied);
        }
    }

    private void publish(List<? extends KeyChange<Bytes, Entry>> changes) {
        streams.changed(changes);
        wholeTopic.onUpdates(changes);
    }

    /** A merging topic finds its foreign entries when it decodes the cells. */
    private void trackIfForeign(@Nullable Entry entry) {
        if (entry != null && codec.isForeign(entry)) {
            foreign.onHeld(entry);
        }
    }

    @Override
    public Flux<Duration> windows() {
        return windowSubscribers.flux(
                subscriber -> new LatestValueSubscription<>(subscriber, windowSubscribers, () -> window));
    }

    /** Sets the time for which changes are collected before they are pushed. */
    public void setWindow(Duration newWindow) {
        assert loop.isWithin();
        window = newWindow;
        windowSubscribers.notifyChanged();
    }

    public double windowMillis() {
        return window.toMillis();
    }

    /** Sets the number of members that pushes cannot reach. */
    public void setUnreachedMembers(int members) {
        assert loop.isWithin();
        unreachedMembers = members;
    }

    public int unreachedMembers() {
        return unreachedMembers;
    }

    /** Records the mode that the core uses, and logs it if it differs from the spec. */
    public void onModeSwitched(Mode newMode) {
        assert loop.isWithin();
        if (!newMode.equals(spec.config().mode())) {
            LOG.info(
                    "{}: topic '{}' uses {}, since a switch overrides the {} of its spec; resetMode ends that",
                    loop.id().name(),
                    name(),
                    newMode,
                    spec.config().mode());
        }
        if (events != null) {
            events.onModeSwitched(newMode);
        }
        mode = newMode;
        requestCleanup();
        modeSubscribers.notifyChanged();
    }

    /** Has a merging topic check which cells it still needs, since that depends on the members and the mode. */
    public void requestCleanup() {
        if (cells != null && core.isOpen(name())) {
            cells.requestCleanup();
        }
    }

    /** Completes all streams after their subscribers have received the last changes. Calls continue to work. */
    public void completeStreams() {
        if (events != null) {
            events.completeStreams();
        }
        streams.completeStreams();
        wholeTopic.completeStreams();
        modeSubscribers.completeStreams();
        windowSubscribers.completeStreams();
        agreement.completeStreams();
    }

    /**
     * Fails the calls that wait until the topic is ready, until it has room for their events, or for their first
     * converged state, because the node or the topic is closed.
     */
    public void failWaiting(Throwable reason) {
        readyGate().fail(reason);
        wholeTopic.failWaiting(reason);
        if (events != null) {
            events.failWaiting(reason);
        }
    }

    /** Completes all streams and fails all waiting calls, after the core has closed the topic. */
    public void close() {
        inlet.onClosed();
        if (cells != null) {
            cells.close();
        }
        failWaiting(new TopicClosedException(name()));
        completeStreams();
        closed.fail(new TopicClosedException(name()));
    }

    /** Starts the streams after the core has opened the topic. */
    public void onOpened(Mode initialMode, DoubleSupplier duplicates) {
        assert loop.isWithin();
        inlet.onOpened();
        onModeSwitched(initialMode);
        setWindow(initialMode.window());
        duplicateShare = duplicates;
        if (events != null) {
            // A subscription makes the node ask its members at once, so the topic becomes ready without a caller.
            ready.onErrorComplete().subscribe();
        }
        if (cells != null) {
            cells.onOpened(replica);
            replica.chargeMergedKeys(store.size(), cells.store().elementCount());
        }
        if (lifecycle.content() != null) {
            replica.liveEntries().forEach(this::trackIfForeign);
        }
        streams.onOpened();
        wholeTopic.onOpened();
    }

    public double duplicateShare() {
        return duplicateShare.getAsDouble();
    }

    /** Returns the number of subscribers of changes, states and events. */
    public int subscriberCount() {
        int eventSubscribers = events == null ? 0 : events.subscriberCount();
        return streams.subscriberCount() + wholeTopic.subscriberCount() + eventSubscribers;
    }

    /** Returns how many changes were skipped for slow subscribers; in an event topic, how many events they missed. */
    public long conflatedCount() {
        return events == null ? streams.conflatedCount() : events.missedCount();
    }
}
