package io.fluxgossip.node;

import io.fluxgossip.GossipNode;
import io.fluxgossip.model.Fsync;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Rights;
import io.fluxgossip.model.StorageException;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.node.health.HealthMonitor;
import io.fluxgossip.node.journal.ClosedWriter;
import io.fluxgossip.node.journal.JournalContent;
import io.fluxgossip.node.journal.JournalWriter;
import io.fluxgossip.node.journal.OpenedJournal;
import io.fluxgossip.node.journal.SharedAllowance;
import io.fluxgossip.node.journal.StoredTopics;
import io.fluxgossip.node.journal.WatchedJournal;
import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.node.loop.OneTimeSignal;
import io.fluxgossip.node.member.Members;
import io.fluxgossip.node.pipeline.JournalBarrier;
import io.fluxgossip.protocol.GossipCore;
import io.fluxgossip.protocol.context.Update;
import io.fluxgossip.storage.Storage;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.Logger;
import reactor.util.Loggers;

/**
 * Connects the durable topics of a node with its journal. It supplies the stored content of a topic that is
 * opened, keeps a {@link JournalWriter} for each open durable topic, and finishes the writers when their topics or
 * the node are closed. For topics that are not durable it does nothing.
 */
final class DurableTopics {

    private static final Logger LOG = Loggers.getLogger(GossipNode.class);

    /** The subject under which health records the faults of reading. No topic has this name. */
    private static final String READING = "";

    /** Shortest time between two visits of all writers, so that opening many topics does not visit them for each. */
    private static final long FLUSH_PAUSE_MILLIS = 100;

    private static final Duration SWITCHES_INTERVAL = Duration.ofSeconds(1);

    private final SharedAllowance allowance = new SharedAllowance(this::topicCount);
    private final Loop loop;
    private final GossipCore core;
    private final HealthMonitor healthMonitor;
    private final Meters meters;

    /** Null if the node has no storage. */
    private final @Nullable WatchedJournal journal;

    /** The topics that are in the journal and not open; null if the node has no storage. */
    private final @Nullable StoredTopics storedTopics;

    private final Map<String, JournalWriter> writers = new ConcurrentHashMap<>();

    /** The writers of the topics that have changed in this turn of the loop. */
    private final Set<JournalWriter> changedWriters = new LinkedHashSet<>();

    /**
     * The final state of the writer of each topic that this node has closed. Its last writes may still be in progress,
     * so reopening or dropping the topic has to wait for them.
     */
    private final Map<String, ClosedWriter> closedWriters = new LinkedHashMap<>();

    private final boolean hasStoredEntries;
    private final @Nullable JournalContent storedSwitches;
    private long nextFlushMillis;

    /** How the journal has lost records; null if it has not, or all open topics have been refilled since. */
    private @Nullable String loss;

    /** The open topics that wait for a holder after that loss. */
    private final Set<String> unrefilled = new HashSet<>();

    private volatile int overwritesAtFinish = Integer.MAX_VALUE;

    DurableTopics(
            Loop loop,
            GossipCore core,
            HealthMonitor healthMonitor,
            Meters meters,
            Members members,
            OpenedJournal contents) {
        this.loop = loop;
        this.core = core;
        this.healthMonitor = healthMonitor;
        this.meters = meters;
        Storage.Journal opened = contents.journal();
        this.hasStoredEntries = contents.hasEntries();
        this.storedSwitches = contents.switches();
        this.loss = opened == null ? null : opened.loss().orElse(null);
        this.journal = opened == null ? null : new WatchedJournal(opened, contents.sizes(), loop);
        this.storedTopics =
                journal == null ? null : new StoredTopics(loop, journal, contents, () -> members.presentCount() == 0);
    }

    /**
     * Starts the timer that frees the memory of stored topics that are not opened. Called once, by the thread that
     * starts the node.
     */
    void start() {
        if (storedTopics != null) {
            storedTopics.start();
        }
    }

    /**
     * Returns the stored content of a topic that is about to be opened; null if the topic is not durable or the journal
     * has nothing of it. Called from any thread.
     *
     * @throws IllegalArgumentException if the topic is durable and the node has no storage
     */
    @Nullable
    JournalContent contentOf(TopicConfig config) {
        if (!config.isDurable()) {
            return null;
        }
        if (storedTopics == null) {
            throw new IllegalArgumentException("topic '" + config.name() + "' is durable, and node "
                    + loop.id().name() + " has no storage; NodeSpec.storage gives it one");
        }
        return storedTopics.contentOf(config.name());
    }

    /** Returns the names of the topics that are in the journal and not open. Called from any thread. */
    Set<String> storedTopicNames() {
        return storedTopics == null ? Set.of() : storedTopics.names();
    }

    /**
     * Deletes a topic that is not open from the journal, after its last writes have ended; see
     * {@link GossipNode#dropTopic}. Called from any thread.
     *
     * @param isOpen whether a caller has begun to open the topic, which the core may not know yet
     */
    Mono<Void> drop(String topic, BooleanSupplier isOpen) {
        return Mono.defer(() -> {
            if (storedTopics == null) {
                return Mono.error(new IllegalArgumentException(
                        "node " + loop.id().name() + " has no storage, so there is no topic '" + topic + "' to drop"));
            }
            return loop.internalCall(() -> afterLastWrites(topic, storedTopics.drop(topic, isOpen)))
                    .flatMap(deleted -> deleted)
                    .publishOn(loop.delivery());
        });
    }

    /** Starts a deletion as the last step of the topic's closed writer, so that the next writer waits for it. */
    private Mono<Void> afterLastWrites(String topic, Mono<Void> deletion) {
        ClosedWriter last =
                closedWriters.getOrDefault(topic, new ClosedWriter(0, 0, /* mayDelete= */ true, Mono.empty()));
        Mono<Void> deleted = last.stored().onErrorComplete().then(deletion).cache();
        Mono<Void> ended = deleted.onErrorComplete();
        ClosedWriter dropped = new ClosedWriter(last.generation(), 0, last.mayDelete(), ended.then(last.stored()));
        closedWriters.put(topic, dropped);
        ended.subscribe(null, null, () -> loop.run(() -> closedWriters.remove(topic, dropped)));
        return deleted;
    }

    /** Returns what the writes to a topic need of the journal; null if it is not durable. Called from any thread. */
    @Nullable
    JournalBarrier journalBarrier(TopicConfig config) {
        Fsync fsync = config.fsync();
        if (fsync == null) {
            return null;
        }
        String topic = config.name();
        return new JournalBarrier(
                () -> Optional.ofNullable(writers.get(topic)).ifPresent(JournalWriter::requireWorking),
                fsync.isEachWrite() ? () -> whenStored(topic) : () -> whenKeepingUp(topic));
    }

    /**
     * Completes when all writes so far are stored, also if the topic has been closed meanwhile. If the storage has
     * answered at once, as a simulated one does, the caller's own thread emits the result.
     */
    private Mono<Void> whenStored(String topic) {
        return Mono.defer(() -> {
            OneTimeSignal stored = new OneTimeSignal();
            loop.storageSteps().run(() -> awaitStored(topic, stored));
            return stored.hasHappened() && !loop.isWithin()
                    ? stored.asMono()
                    : stored.asMono().publishOn(loop.delivery());
        });
    }

    private void awaitStored(String topic, OneTimeSignal stored) {
        JournalWriter writer = writers.get(topic);
        ClosedWriter closedWriter = closedWriters.get(topic);
        if (writer != null) {
            writer.awaitStored(stored);
        } else if (closedWriter != null) {
            closedWriter.stored().subscribe(null, stored::fail, stored::complete);
        } else {
            stored.complete(); // The topic has been stored and then dropped.
        }
    }

    /** Completes when the writes so far to all topics are stored. Called from any thread. */
    Mono<Void> whenAllStored() {
        return Mono.defer(() -> Mono.whenDelayError(
                writers.keySet().stream().map(this::whenStored).toList()));
    }

    private Mono<Void> whenKeepingUp(String topic) {
        JournalWriter writer = writers.get(topic);
        return writer == null ? Mono.empty() : writer.whenKeepingUp();
    }

    /** Completes the replica that was read from the journal, if any, before the core opens the topic. */
    void beforeOpen(@Nullable JournalContent content) {
        assert loop.isWithin();
        if (content != null) {
            content.reader().finish();
        }
    }

    /**
     * Creates the writer of a durable topic that the core has opened. It continues after the previous writer if the
     * topic was open before on this node, and otherwise after the content that was read, if any.
     */
    void afterOpen(TopicConfig config, @Nullable JournalContent content) {
        assert loop.isWithin();
        Fsync fsync = config.fsync();
        if (fsync != null && storedTopics != null) {
            storedTopics.onTopicOpened(config.name());
            ClosedWriter previousWriter = closedWriters.remove(config.name());
            JournalWriter writer = newWriter(config);
            if (previousWriter != null) {
                writer.startAfter(previousWriter, content);
            } else if (content != null) {
                writer.continueRestoredGeneration(content);
            }
            writers.put(config.name(), writer);
            if (content != null && !content.isWhole()) {
                reportHealth(config.name(), /* isStored= */ false);
            }
            meters.register(config.name(), writer);
            reportLoss(config.name());
        }
    }

    private JournalWriter newWriter(TopicConfig config) {
        return new JournalWriter(
                loop,
                core,
                Objects.requireNonNull(journal),
                config,
                allowance,
                isStored -> reportHealth(config.name(), isStored));
    }

    private void reportLoss(String topic) {
        if (loss != null || hasStoredEntries) {
            core.setStoreDamaged(topic, /* isDamaged= */ loss != null);
        }
        if (loss != null) {
            unrefilled.add(topic);
        }
    }

    /** Returns why a topic waits for a member that refills it; null if it does not. */
    @Nullable
    String lossIn(String topic) {
        assert loop.isWithin();
        return unrefilled.contains(topic) ? loss : null;
    }

    /** Ends a loss when all open topics have been refilled and stored. */
    void onReady(String topic) {
        assert loop.isWithin();
        if (unrefilled.remove(topic) && unrefilled.isEmpty()) {
            loss = null;
            whenAllStored()
                    .then(Objects.requireNonNull(journal).markRefilled())
                    .subscribe(
                            null,
                            failure -> LOG.warn(
                                    "{}: the refilled topics cannot be stored: {}",
                                    loop.id(),
                                    StorageException.reasonOf(failure)));
        }
    }

    /**
     * Finishes the writer of a topic that has been closed. Its last writes are still stored; if that fails, the node's
     * health shows it for a minute.
     *
     * @param lastOrigin the origin under which this node wrote to the topic last
     */
    void afterClose(String topic, NodeId lastOrigin) {
        assert loop.isWithin();
        unrefilled.remove(topic);
        JournalWriter writer = writers.remove(topic);
        if (writer != null && storedTopics != null) {
            storedTopics.onTopicClosed(topic, lastOrigin, writer.newCursor(), core.recordMillis(loop.now()));
            ClosedWriter end = writer.finish();
            closedWriters.put(topic, end);
            end.stored()
                    .thenReturn(true)
                    .onErrorReturn(false)
                    .subscribe(isStored -> loop.submit(() -> reportHealth(topic, isStored)));
        }
    }

    private void reportHealth(String topic, boolean isStored) {
        healthMonitor.setStorageWorking(topic, isStored, writers.containsKey(topic));
    }

    /** Passes updates to the writer of their topic, if it has one. {@link #flushChanged} triggers the write. */
    void recordUpdates(String topic, List<Update> updates) {
        assert loop.isWithin();
        JournalWriter writer = writers.isEmpty() ? null : writers.get(topic);
        if (writer != null) {
            writer.onUpdates(updates);
            changedWriters.add(writer);
        }
    }

    /** Lets the writers that have received updates in this turn of the loop write them when due, in one batch each. */
    void flushChanged() {
        assert loop.isWithin();
        if (!changedWriters.isEmpty()) {
            changedWriters.forEach(JournalWriter::writeIfDue);
            changedWriters.clear();
        }
    }

    /** Lets every writer write what is due, since a topic can also change without an update. */
    void flushAll() {
        assert loop.isWithin();
        beginStoringSwitches();
        if (!writers.isEmpty() && loop.now() >= nextFlushMillis) {
            nextFlushMillis = loop.now() + FLUSH_PAUSE_MILLIS;
            writers.values().forEach(JournalWriter::writeIfDue);
        }
    }

    /**
     * Gives the built-in topic of modes a writer once it has a switch, or had one. The first batch is a whole copy,
     * since the topic has been open before. Nothing waits for these records, so a switch works on a full disk too.
     */
    private void beginStoringSwitches() {
        if (journal == null || writers.containsKey(Rights.MODES) || closedWriters.containsKey(Rights.MODES)) {
            return;
        }
        if (storedSwitches != null || core.replica(Rights.MODES).entryCount() > 0) {
            JournalWriter writer = newWriter(TopicConfig.of(Rights.MODES).withFsync(Fsync.every(SWITCHES_INTERVAL)));
            if (storedSwitches != null) {
                writer.startAfter(
                        new ClosedWriter(
                                storedSwitches.generation(),
                                storedSwitches.bytes(),
                                /* mayDelete= */ true,
                                Mono.empty()),
                        storedSwitches);
            }
            writers.put(Rights.MODES, writer);
        }
    }

    /** Reports to the node's health whether a topic waits in vain for its stored entries. */
    void checkReading() {
        if (storedTopics != null) {
            healthMonitor.setStorageWorking(READING, !storedTopics.isReadingStuck(), /* isOpen= */ true);
        }
    }

    /** See {@link StoredTopics#whenStuck}. */
    Mono<Void> whenStuck(JournalContent content) {
        return Objects.requireNonNull(storedTopics).whenStuck(content);
    }

    /**
     * Stores the remaining writes of all topics and closes the journal. If a topic cannot be written, its error is
     * delayed until the others are written and the journal is closed. Called from any thread, after the loop has
     * stopped accepting inputs.
     */
    Mono<Void> finish() {
        if (journal == null) {
            return Mono.empty();
        }
        Mono<List<ClosedWriter>> finishedWriters = Mono.create(sink -> loop.run(() -> sink.success(finishAll())));
        Flux<Void> written = finishedWriters.flatMapMany(Flux::fromIterable).concatMapDelayError(ClosedWriter::stored);
        return journal.unlessHung(
                Flux.concatDelayError(written, journal.close()).then(Mono.fromRunnable(this::requireNotOverwritten)));
    }

    private void requireNotOverwritten() {
        if (wasOverwrittenAtTheEnd()) {
            throw new StorageException("another program has overwritten the journal just before it was closed,"
                    + " so it lacks confirmed writes");
        }
    }

    private List<ClosedWriter> finishAll() {
        assert loop.isWithin();
        overwritesAtFinish = Objects.requireNonNull(journal).overwrites();
        beginStoringSwitches();
        writers.forEach((topic, writer) -> closedWriters.put(topic, writer.finish()));
        writers.clear();
        if (storedTopics != null) {
            storedTopics.releaseAll();
        }
        return List.copyOf(closedWriters.values());
    }

    /** Returns whether another program has overwritten the journal too late for the topics to be written again. */
    boolean wasOverwrittenAtTheEnd() {
        return journal != null && journal.overwrites() > overwritesAtFinish;
    }

    private int topicCount() {
        return writers.size() + Objects.requireNonNull(storedTopics).count();
    }
}
