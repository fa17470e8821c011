package io.fluxgossip.node.journal;

import io.fluxgossip.GossipNode;
import io.fluxgossip.internal.NodeSettings;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Rights;
import io.fluxgossip.storage.Storage;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.util.Logger;
import reactor.util.Loggers;

/**
 * The journal of a starting node, and the durable topics that were read from it. The journal is the node's log of
 * records in its {@link Storage}. The node opens and reads it before it opens its port, so that it requests from its
 * peers only the writes that it has missed. Topics that exceed the heap budget or a third of the heap are left on the
 * disk until they are opened.
 */
public final class OpenedJournal {

    /** The result for a node without a storage. */
    public static final OpenedJournal NONE = new OpenedJournal(null, 0);

    private static final Logger LOG = Loggers.getLogger(GossipNode.class);

    /** Time between two lines of the log about the progress of reading. */
    private static final long PROGRESS_LOG_INTERVAL_MILLIS = 1_000;

    private static final int HEAP_DIVISOR = 3;

    private final Storage.@Nullable Journal journal;
    private final Map<String, JournalContent> contentByTopic = new ConcurrentHashMap<>();
    private final Set<String> leftOnDisk = ConcurrentHashMap.newKeySet();

    private final TopicSizes sizes = new TopicSizes();

    private @Nullable JournalContent switches;

    /** The heap that further entries may take. */
    private long roomBytes;

    private OpenedJournal(Storage.@Nullable Journal journal, long roomBytes) {
        this.journal = journal;
        this.roomBytes = roomBytes;
    }

    /**
     * Opens the journal of a node and reads all of its records. If reading fails, the journal is closed again.
     *
     * @param storage null if the node has none; the result is {@link #NONE} then
     * @param isCancelled returns whether the start of the node was cancelled. Reading stops then, and the incomplete
     *     result is emitted, so that the caller can {@link #close} it
     */
    public static Mono<OpenedJournal> open(
            @Nullable Storage storage, NodeSettings settings, BooleanSupplier isCancelled) {
        NodeId node = settings.config().self();
        long room =
                Math.min(settings.heapBudget().maxBytes(), Runtime.getRuntime().maxMemory() / HEAP_DIVISOR);
        return storage == null
                ? Mono.just(NONE)
                : storage.open(settings.cluster(), node)
                        .flatMap(journal -> new OpenedJournal(journal, room)
                                .readRecords(node, settings.timers(), isCancelled)
                                .onErrorResume(failure ->
                                        journal.close().onErrorComplete().then(Mono.error(failure))));
    }

    public TopicSizes sizes() {
        return sizes;
    }

    private Mono<OpenedJournal> readRecords(NodeId node, Scheduler clock, BooleanSupplier isCancelled) {
        return Mono.defer(() -> {
            long[] lastLogMillis = {clock.now(TimeUnit.MILLISECONDS)};
            return Objects.requireNonNull(journal)
                    .records()
                    .takeWhile(entry -> !isCancelled.getAsBoolean())
                    .doOnNext(entry -> {
                        long now = clock.now(TimeUnit.MILLISECONDS);
                        sizes.add(entry.record().topic(), entry.bytes());
                        apply(entry, node);
                        if (now - lastLogMillis[0] >= PROGRESS_LOG_INTERVAL_MILLIS) {
                            lastLogMillis[0] = now;
                            LOG.info("{} is reading its journal: {} keys so far", node.name(), countKeys());
                        }
                    })
                    .then(Mono.fromSupplier(() -> {
                        if (!isCancelled.getAsBoolean()) {
                            LOG.info(
                                    "{} has read {} keys of {} topics",
                                    node.name(),
                                    countKeys(),
                                    contentByTopic.size());
                            if (!leftOnDisk.isEmpty()) {
                                LOG.info(
                                        "{} reads {} further topics when they are opened",
                                        node.name(),
                                        leftOnDisk.size());
                            }
                        }
                        contentByTopic
                                .values()
                                .forEach(content -> content.markLoaded(clock.now(TimeUnit.MILLISECONDS)));
                        return this;
                    }));
        });
    }

    private void apply(Storage.Entry entry, NodeId node) {
        String topic = entry.record().topic();
        if (topic.equals(Rights.MODES)) {
            if (switches == null) {
                switches = new JournalContent(node);
            }
            switches.applyRecord(entry);
            return;
        }
        if (leftOnDisk.contains(topic)) {
            return;
        }
        JournalContent content = contentByTopic.computeIfAbsent(topic, _ -> new JournalContent(node));
        roomBytes += content.heapBytes();
        content.applyRecord(entry);
        if (content.heapBytes() <= roomBytes) {
            roomBytes -= content.heapBytes();
        } else {
            contentByTopic.remove(topic);
            leftOnDisk.add(topic);
        }
    }

    /** Returns whether the disk holds entries of the application. Call it before the topics are taken over. */
    public boolean hasEntries() {
        return !leftOnDisk.isEmpty()
                || contentByTopic.values().stream()
                        .anyMatch(content -> content.replica().entryCount() > 0);
    }

    /** Returns the built-in topic of modes; null if the journal has no switch. */
    public @Nullable JournalContent switches() {
        return switches;
    }

    /** Returns the topics that did not fit into the heap. */
    Set<String> leftOnDisk() {
        return leftOnDisk;
    }

    /** Returns the open journal; null if the node has no storage. */
    public Storage.@Nullable Journal journal() {
        return journal;
    }

    /** Returns the restored entries by topic. {@link StoredTopics} takes them over, and empties this map. */
    public Map<String, JournalContent> contentByTopic() {
        return contentByTopic;
    }

    /** Closes the journal. Completes when all records are on the disk, and the journal can be opened again. */
    public Mono<Void> close() {
        return journal == null ? Mono.empty() : journal.close();
    }

    private int countKeys() {
        return contentByTopic.values().stream()
                .mapToInt(content -> content.replica().size())
                .sum();
    }
}
