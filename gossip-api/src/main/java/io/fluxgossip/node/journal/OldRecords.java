package io.fluxgossip.node.journal;

import io.fluxgossip.GossipNode;
import io.fluxgossip.model.StorageException;
import io.fluxgossip.node.journal.JournalHealth.Fault;
import io.fluxgossip.node.loop.Loop;
import reactor.util.Logger;
import reactor.util.Loggers;

/** Deletes the generations of a topic that a copy has replaced, and repeats a deletion that has failed. */
final class OldRecords {

    private static final Logger LOG = Loggers.getLogger(GossipNode.class);

    private final Loop loop;
    private final WatchedJournal journal;
    private final String topic;
    private final JournalHealth health;

    /** The generation before which the last deletion has failed. It counts during {@link Fault#NOT_DELETED}. */
    private long undeletedBefore;

    private boolean isClosed;

    OldRecords(Loop loop, WatchedJournal journal, String topic, JournalHealth health) {
        this.loop = loop;
        this.journal = journal;
        this.topic = topic;
        this.health = health;
    }

    void deleteBefore(long generation) {
        journal.forget(topic, generation)
                .subscribe(
                        null,
                        error -> loop.background().submit(() -> onNotDeleted(generation, error)),
                        () -> loop.background().submit(() -> onDeleted(generation)));
    }

    private void onDeleted(long generation) {
        if (health.has(Fault.NOT_DELETED) && undeletedBefore <= generation) {
            health.end(Fault.NOT_DELETED);
            health.report();
        }
    }

    private void onNotDeleted(long generation, Throwable cause) {
        LOG.warn(
                "{}: old records of topic '{}' cannot be deleted; retrying in {} ms: {}",
                loop.id(),
                topic,
                JournalWriter.RETRY_MILLIS,
                StorageException.reasonOf(cause));
        undeletedBefore = generation;
        health.begin(Fault.NOT_DELETED, cause);
        health.report();
        loop.schedule(() -> loop.background().submit(() -> retry(generation)), JournalWriter.RETRY_MILLIS);
    }

    private void retry(long generation) {
        if (!isClosed && health.has(Fault.NOT_DELETED) && undeletedBefore == generation) {
            deleteBefore(generation);
        }
    }

    void close() {
        isClosed = true;
    }
}
