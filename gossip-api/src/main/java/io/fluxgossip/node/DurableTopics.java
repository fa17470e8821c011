package io.fluxgossip.node;

import io.fluxgossip.GossipNode;
import io.fluxgossip.model.Fsync;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.node.health.HealthMonitor;
import io.fluxgossip.node.journal.JournalContent;
import io.fluxgossip.node.journal.JournalContents;
import io.fluxgossip.node.journal.JournalWriter;
import io.fluxgossip.node.journal.StoredTopics;
import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.protocol.GossipCore;
import io.fluxgossip.protocol.context.Update;
import io.fluxgossip.storage.Storage;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The durable topics of a node: reads their journals when they are opened, and writes them while they are open. Used
 * within the loop unless a method says otherwise.
 */
final class DurableTopics {

    private final Loop loop;
    private final GossipCore core;
    private final HealthMonitor healthMonitor;
    private final Meters meters;
    private final Storage.@Nullable Journal journal;

    /** Null if the node has no storage. */
    private final @Nullable StoredTopics stored;

    private final Map<String, JournalWriter> writers = new ConcurrentHashMap<>();

    /** The writers of the topics that have changed in this turn of the loop. */
    private final Set<JournalWriter> changed = new LinkedHashSet<>();

    /** The durable topics that this node has closed. */
    private final Map<String, JournalWriter.End> ends = new LinkedHashMap<>();

    DurableTopics(Loop loop, GossipCore core, HealthMonitor healthMonitor, Meters meters, JournalContents contents) {
        this.loop = loop;
        this.core = core;
        this.healthMonitor = healthMonitor;
        this.meters = meters;
        this.journal = contents.journal();
        this.stored = journal == null ? null : new StoredTopics(loop, journal, contents.read());
    }

    /** The node has begun. */
    void begin() {
        if (stored != null) {
            stored.begin();
        }
    }

    /** From any thread: what the disk has of a topic that is about to be opened; null if it has nothing. */
    @Nullable
    JournalContent contentOf(TopicConfig config) {
        if (!config.isDurable()) {
            return null;
        }
        if (stored == null) {
            throw new IllegalArgumentException("topic '" + config.name() + "' is durable, and node "
                    + loop.id().name() + " has no storage; NodeSpec.storage gives it one");
        }
        return stored.of(config.name());
    }

    /** From any thread: the durable topics that are on the disk and not open. */
    Set<String> stored() {
        return stored == null ? Set.of() : stored.names();
    }

    /** See {@link GossipNode#dropTopic}. */
    Mono<Void> drop(String topic) {
        return Mono.defer(() -> {
            if (stored == null) {
                return Mono.error(new IllegalArgumentException(
                        "node " + loop.id().name() + " has no storage, so there is no topic '" + topic + "' to drop"));
            }
            return loop.internalCall(() -> {
                        if (core.isOpen(topic)) {
                            throw new IllegalArgumentException("topic '" + topic + "' is open on node "
                                    + loop.id().name() + "; leave() it first");
                        }
                        JournalWriter.End last = ends.get(topic);
                        return last == null
                                ? Mono.<Void>empty()
                                : last.stored()
                                        .onErrorComplete()
                                        .doOnSuccess(ended -> loop.run(() -> ends.remove(topic, last)));
                    })
                    .flatMap(ended -> ended)
                    .then(stored.drop(topic))
                    .publishOn(loop.delivery());
        });
    }

    /**
     * From any thread: completes when all that was written so far is kept, or when the journal keeps up with what is
     * written; null where nobody waits for either.
     */
    @Nullable
    Supplier<Mono<Void>> whenKept(TopicConfig config) {
        Fsync fsync = config.fsync();
        if (fsync == null) {
            return null;
        }
        return fsync.isEachWrite() ? () -> whenKept(config.name()) : () -> whenKeepingUp(config.name());
    }

    private Mono<Void> whenKept(String topic) {
        return Mono.<Void>create(sink -> loop.run(() -> {
                    JournalWriter writer = writers.get(topic);
                    JournalWriter.End end = ends.get(topic);
                    if (writer != null) {
                        writer.await(sink);
                    } else if (end != null) {
                        end.stored().subscribe(null, sink::error, sink::success);
                    } else {
                        sink.success(); // stored, and dropped since
                    }
                }))
                .publishOn(loop.delivery());
    }

    private Mono<Void> whenKeepingUp(String topic) {
        JournalWriter writer = writers.get(topic);
        return writer == null ? Mono.empty() : writer.whenKeepingUp();
    }

    /** A topic is about to be opened. */
    void open(TopicConfig config, @Nullable JournalContent read) {
        if (read != null) {
            read.finish(loop.now(), config.limits());
        }
    }

    /** It is open. */
    void opened(TopicConfig config, @Nullable JournalContent read) {
        Fsync fsync = config.fsync();
        if (fsync != null && stored != null) {
            stored.opened(config.name());
            JournalWriter.End before = ends.remove(config.name());
            JournalWriter writer = new JournalWriter(
                    loop, core, Objects.requireNonNull(journal), config.name(), fsync, healthMonitor::keeps);
            if (before != null) {
                writer.beginAfter(before);
            } else if (read != null) {
                writer.goOn(read.generation(), read.bytes());
            }
            writers.put(config.name(), writer);
            meters.watch(config.name(), writer);
        }
    }

    /**
     * A topic is closed. Its last writes are still stored.
     *
     * @param last the history that this node wrote to
     */
    void closed(String topic, NodeId last) {
        JournalWriter writer = writers.remove(topic);
        if (writer != null && stored != null) {
            stored.closed(topic, last, writer.cursor());
            JournalWriter.End end = writer.finish();
            ends.put(topic, end);
            end.stored().subscribe(null, failure -> loop.submit(() -> healthMonitor.keeps(false)));
        }
    }

    /** Notes updates for the journal of their topic, if it has one. */
    void changed(String topic, List<Update> updates) {
        JournalWriter writer = writers.isEmpty() ? null : writers.get(topic);
        if (writer != null) {
            writer.changed(updates);
            changed.add(writer);
        }
    }

    /** Lets the journals with updates of this turn write them, in one batch each. */
    void reviewChanged() {
        if (!changed.isEmpty()) {
            changed.forEach(JournalWriter::review);
            changed.clear();
        }
    }

    /** Lets each journal write what it lacks, also if its topic has changed without an update. */
    void reviewAll() {
        writers.values().forEach(JournalWriter::review);
    }

    /**
     * When the loop takes no input any more: completes when all is on the disk. A topic that cannot be written delays
     * its error, so that the others are written and the journal is closed.
     */
    Mono<Void> finish() {
        if (journal == null) {
            return Mono.empty();
        }
        Mono<List<JournalWriter.End>> all = Mono.create(sink -> loop.run(() -> sink.success(finishAll())));
        Flux<Void> written = all.flatMapMany(Flux::fromIterable).concatMapDelayError(JournalWriter.End::stored);
        return Flux.concatDelayError(written, journal.close()).then();
    }

    private List<JournalWriter.End> finishAll() {
        writers.forEach((topic, writer) -> ends.put(topic, writer.finish()));
        writers.clear();
        if (stored != null) {
            stored.releaseAll();
        }
        return List.copyOf(ends.values());
    }
}
