package io.fluxgossip.node.journal;

import io.fluxgossip.GossipNode;
import io.fluxgossip.model.GossipException;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.protocol.store.JournalCursor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.util.Logger;
import reactor.util.Loggers;
import reactor.util.retry.Retry;

/**
 * The durable topics that are in the node's journal, but are not open: those that were read at the start, and those
 * that the node has closed since. It provides their entries when they are opened, and implements {@code storedTopics}
 * and {@code dropTopic} of {@link GossipNode}.
 *
 * <p>The entries stay in memory for five minutes after the start or the closing, so that opening a topic within that
 * time does not read the disk. After that only the name is kept, and the entries are read again when needed.
 */
public final class StoredTopics {

    private static final Logger LOG = Loggers.getLogger(GossipNode.class);

    private static final long CACHE_MILLIS = 300_000;

    /** Reading begins again so often after a failure. A record that is applied twice does no harm. */
    private static final int READ_RETRIES = 2;

    private final Loop loop;
    private final WatchedJournal journal;
    private final BooleanSupplier isAlone;
    private final Map<String, StoredTopic> topics = new ConcurrentHashMap<>();

    /** The topics that are being read from the disk. */
    private final Set<JournalContent> loading = ConcurrentHashMap.newKeySet();

    /**
     * A topic in the journal that is not open.
     *
     * @param cachedSinceMillis time at which the node started, or closed the topic
     * @param writer the origin under which this node writes when it opens the topic; the journal has no writes of it
     * @param content provides the entries from memory; null if they have been released, and are only on the disk
     */
    private record StoredTopic(
            long cachedSinceMillis, NodeId writer, @Nullable Supplier<JournalContent> content) {}

    /**
     * Takes over the topics that were read when the node started.
     *
     * @param opened is emptied, so that it does not keep released entries in memory
     * @param isAlone tests whether there is no other member, from which an unreadable topic could be fetched
     */
    public StoredTopics(Loop loop, WatchedJournal journal, OpenedJournal opened, BooleanSupplier isAlone) {
        Map<String, JournalContent> restored = opened.contentByTopic();
        this.loop = loop;
        this.journal = journal;
        this.isAlone = isAlone;
        long now = loop.now();
        restored.forEach((topic, content) -> topics.put(topic, new StoredTopic(now, loop.id(), () -> content)));
        restored.clear();
        opened.leftOnDisk().forEach(topic -> topics.put(topic, new StoredTopic(now, loop.id(), null)));
    }

    /** Schedules the release of the topics that were read at the start. */
    public void start() {
        if (!topics.isEmpty()) {
            scheduleRelease();
        }
    }

    /**
     * Returns the entries of a topic that is about to be opened; null if the journal does not have the topic. If they
     * have been released, reading them starts, and the result may still be loading. Concurrent callers get the same
     * object. Safe from any thread.
     */
    @Nullable
    public JournalContent contentOf(String topic) {
        StoredTopic stored = topics.computeIfPresent(topic, (name, existing) -> {
            Supplier<JournalContent> content = existing.content;
            JournalContent shared = content == null ? readFromDisk(name, existing.writer) : content.get();
            return new StoredTopic(existing.cachedSinceMillis, existing.writer, () -> shared);
        });
        Supplier<JournalContent> content = stored == null ? null : stored.content;
        return content == null ? null : content.get();
    }

    private JournalContent readFromDisk(String topic, NodeId writer) {
        JournalContent content = new JournalContent(writer);
        loading.add(content);
        content.whenLoaded().subscribe(null, null, () -> loading.remove(content));
        Retry whileAlone = Retry.fixedDelay(Long.MAX_VALUE, Duration.ofMillis(JournalWriter.RETRY_MILLIS))
                .scheduler(loop.timers())
                .filter(failure -> isAlone.getAsBoolean() && !loop.isClosed())
                .doBeforeRetry(retry -> onUnreadable(content, topic, retry.failure()));
        return content.startLoading(
                journal.records(topic).retry(READ_RETRIES).retryWhen(whileAlone),
                loop::clockMillis,
                failure -> LOG.warn(
                        "{}: topic '{}' could not be read from the disk as a whole, and is fetched from the"
                                + " others. Its records stay until the next start: {}",
                        loop.id(),
                        topic,
                        GossipException.reasonOf(failure)));
    }

    private void onUnreadable(JournalContent content, String topic, Throwable failure) {
        if (!content.failedReading().hasHappened()) {
            LOG.warn(
                    "{}: topic '{}' cannot be read from the disk, and is not ready until it can or another member"
                            + " joins: {}",
                    loop.id(),
                    topic,
                    GossipException.reasonOf(failure));
            content.failedReading().complete();
        }
    }

    /** Returns whether a topic that is being opened waits for a storage that fails or hangs. */
    public boolean isReadingStuck() {
        return !loading.isEmpty()
                && (journal.isHung()
                        || loading.stream()
                                .anyMatch(content -> content.failedReading().hasHappened()));
    }

    /** Completes when the reading of a topic has failed and will be tried again, or when the storage hangs. */
    public Mono<Void> whenStuck(JournalContent content) {
        return content.failedReading().asMono().or(journal.whenHung());
    }

    /** Removes a topic that has been opened, and has taken over its entries. */
    public void onTopicOpened(String topic) {
        topics.remove(topic);
    }

    /**
     * Adds a topic that this node has closed. Its replica is copied only if the topic is opened again.
     *
     * @param lastWriter the origin under which this node wrote to the topic; the next opening begins another history
     * @param cursor reads the replica of the closed topic, which does not change any more
     * @param recordMillis see {@code GossipCore.recordMillis}
     */
    public void onTopicClosed(String topic, NodeId lastWriter, JournalCursor cursor, long recordMillis) {
        long now = loop.now();
        NodeId nextWriter = lastWriter.nextHistory();
        topics.put(
                topic,
                new StoredTopic(
                        now,
                        nextWriter,
                        () -> new JournalContent(nextWriter)
                                .copyFromClosedTopic(
                                        reader -> cursor.copyTo(reader, now, recordMillis), loop.clockMillis())));
        scheduleRelease();
    }

    private void scheduleRelease() {
        loop.schedule(() -> loop.submit(this::releaseExpired), CACHE_MILLIS);
    }

    /** Releases the entries of the topics that have not been opened within {@link #CACHE_MILLIS}. */
    private void releaseExpired() {
        List<String> released = new ArrayList<>();
        topics.replaceAll((topic, stored) -> {
            if (stored.content == null || loop.now() - stored.cachedSinceMillis < CACHE_MILLIS) {
                return stored;
            }
            released.add(topic);
            return new StoredTopic(stored.cachedSinceMillis, stored.writer, null);
        });
        if (!released.isEmpty()) {
            LOG.info(
                    "{}: the disk has {} topics that this node has not opened for {} minutes; their content is"
                            + " released from memory, and GossipNode.dropTopic deletes it: {}",
                    loop.id(),
                    released.size(),
                    CACHE_MILLIS / 60_000,
                    released);
        }
    }

    /** Releases the entries of all topics, because the node is closed. The names remain available. */
    public void releaseAll() {
        topics.replaceAll((topic, stored) -> new StoredTopic(stored.cachedSinceMillis, stored.writer, null));
    }

    public Set<String> names() {
        return Collections.unmodifiableSet(new TreeSet<>(topics.keySet()));
    }

    public int count() {
        return topics.size();
    }

    /**
     * Forgets a topic at once, and returns the deletion of its records. The check is atomic with {@link #contentOf}, so
     * an opening either gets no content or prevents the drop.
     *
     * @throws IllegalArgumentException if the topic is open
     */
    public Mono<Void> drop(String topic, BooleanSupplier isOpen) {
        StoredTopic removed = topics.get(topic);
        topics.compute(topic, (name, stored) -> {
            if (isOpen.getAsBoolean()) {
                throw new IllegalArgumentException(
                        "topic '" + topic + "' is open on node " + loop.id().name() + "; leave() it first");
            }
            return null;
        });
        return Mono.defer(() -> journal.drop(topic)).doOnError(failure -> {
            if (removed != null && !isOpen.getAsBoolean()) {
                topics.putIfAbsent(topic, new StoredTopic(removed.cachedSinceMillis, removed.writer, null));
            }
        });
    }
}
