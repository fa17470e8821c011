package io.fluxgossip.node.journal;

import io.fluxgossip.GossipNode;
import io.fluxgossip.model.GossipException;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.protocol.store.JournalCursor;
import io.fluxgossip.storage.Storage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.util.Logger;
import reactor.util.Loggers;

/**
 * The stored topics of a node that are not open. Their content stays in memory for some minutes, so that opening a
 * topic does not read the disk; after that it is read again when needed.
 */
public final class StoredTopics {

    private static final Logger LOG = Loggers.getLogger(GossipNode.class);

    private static final long KEPT_MILLIS = 300_000;

    private final Loop loop;
    private final Storage.Journal journal;
    private final Map<String, Stored> topics = new ConcurrentHashMap<>();

    /**
     * One topic.
     *
     * @param writer whose history the topic will be written to when it is opened: none that the disk has
     * @param content null if it is on the disk alone
     */
    private record Stored(
            long sinceMillis, NodeId writer, @Nullable Supplier<JournalContent> content) {}

    /** @param read what was read when the node started; it is emptied, so that nothing else refers to the content */
    public StoredTopics(Loop loop, Storage.Journal journal, Map<String, JournalContent> read) {
        this.loop = loop;
        this.journal = journal;
        long now = loop.now();
        read.forEach((topic, content) -> topics.put(topic, new Stored(now, loop.id(), () -> content)));
        read.clear();
    }

    public void begin() {
        if (!topics.isEmpty()) {
            releaseLater();
        }
    }

    /** From any thread: the content of a topic that is about to be opened; null if the disk has nothing of it. */
    @Nullable
    public JournalContent of(String topic) {
        Stored stored = topics.computeIfPresent(topic, (name, known) -> {
            Supplier<JournalContent> content = known.content;
            JournalContent now = content == null ? read(name, known.writer) : content.get();
            return new Stored(known.sinceMillis, known.writer, () -> now);
        });
        Supplier<JournalContent> content = stored == null ? null : stored.content;
        return content == null ? null : content.get();
    }

    private JournalContent read(String topic, NodeId writer) {
        return new JournalContent(topic, writer)
                .readAll(
                        journal.records(topic),
                        loop.clockMillis(),
                        failure -> LOG.warn(
                                "{}: topic '{}' could not be read from the disk as a whole, and is fetched from the"
                                        + " others: {}",
                                loop.id().name(),
                                topic,
                                GossipException.reasonOf(failure)));
    }

    public void opened(String topic) {
        topics.remove(topic);
    }

    /**
     * This node has closed a topic.
     *
     * @param last whose history it was written to
     * @param cursor of a replica that does not change any more
     */
    public void closed(String topic, NodeId last, JournalCursor cursor) {
        long now = loop.now();
        NodeId next = last.nextHistory();
        topics.put(topic, new Stored(now, next, () -> new JournalContent(topic, next).readClosed(cursor, now)));
        releaseLater();
    }

    private void releaseLater() {
        loop.later(() -> loop.submit(this::release), KEPT_MILLIS);
    }

    private void release() {
        List<String> released = new ArrayList<>();
        topics.replaceAll((topic, stored) -> {
            if (stored.content == null || loop.now() - stored.sinceMillis < KEPT_MILLIS) {
                return stored;
            }
            released.add(topic);
            return new Stored(stored.sinceMillis, stored.writer, null);
        });
        if (!released.isEmpty()) {
            LOG.info(
                    "{}: the disk has {} topics that nobody has opened for {} minutes; their content is released from"
                            + " memory, and GossipNode.dropTopic deletes it: {}",
                    loop.id().name(),
                    released.size(),
                    KEPT_MILLIS / 60_000,
                    released);
        }
    }

    /** The node is closed: only the names stay in memory. */
    public void releaseAll() {
        topics.replaceAll((topic, stored) -> new Stored(stored.sinceMillis, stored.writer, null));
    }

    public Set<String> names() {
        return Collections.unmodifiableSet(new TreeSet<>(topics.keySet()));
    }

    /** Deletes a topic from the disk. */
    public Mono<Void> drop(String topic) {
        return Mono.defer(() -> {
            topics.remove(topic);
            return journal.forget(topic, Long.MAX_VALUE);
        });
    }
}
