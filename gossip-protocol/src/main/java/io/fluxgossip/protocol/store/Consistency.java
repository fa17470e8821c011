package io.fluxgossip.protocol.store;

import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Fingerprint;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.message.DormantTombstone;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Computes all that a {@link KeyIndex} maintains step by step again from its entries, and compares the results. It
 * reads every entry, so only assertions and tests use it.
 */
final class Consistency {

    private final KeyIndex index;

    private long stateSum;
    private long digestSum;
    private int entries;
    private int dormant;
    private int withRefusals;

    private Consistency(KeyIndex index) {
        this.index = index;
    }

    /** Throws an {@link AssertionError} that names the first inconsistency, if there is one. */
    static void check(KeyIndex index) {
        Consistency consistency = new Consistency(index);
        index.histories().listed().values().forEach(consistency::checkHistory);
        consistency.checkSums();
        consistency.checkCounts();
    }

    /** Each write of a history must be the one that is found by its key. */
    private void checkHistory(History history) {
        history.entries().forEachTimestampAfter(0, timestamp -> {
            Entry entry = Objects.requireNonNull(history.find(timestamp));
            require("origin of an entry in the history", history.origin(), entry.origin());
            require("timestamp of an entry in the history", timestamp, entry.timestamp());
            require("entry in the table", entry, index.get(entry.key()));
            require(
                    "dormant tombstone of a key with an entry",
                    null,
                    index.dormantVersionOf(entry.key().longHash()));
            stateSum += KeyIndex.versionHash(history, timestamp);
            entries++;
        });
        for (DormantTombstone tombstone : history.listDormant()) {
            Version version = new Version(tombstone.timestamp(), history.origin());
            require("dormant tombstone by key", version, index.dormantVersionOf(tombstone.keyHash()));
            stateSum += KeyIndex.versionHash(history, tombstone.timestamp());
            dormant++;
        }
        digestSum += Fingerprint.shareOf(history.originHash(), history.watermark());
        withRefusals += history.ranges().hasRefusedWrites() ? 1 : 0;
    }

    /** Equal numbers show that the indexes by key contain nothing that the histories lack. */
    private void checkSums() {
        require("size of the table", entries, index.size());
        require(
                "number of dormant tombstones by key",
                dormant,
                index.deletedKeys().size());
        require("count of dormant tombstones", dormant, index.dormantCount());
        require(
                "count of histories with refusals",
                withRefusals,
                index.histories().historiesWithRefusals());
        require(
                "state sum",
                index.fingerprint().hasStateSum() ? stateSum : 0,
                index.fingerprint().stateSum());
        require("digest sum", digestSum, index.fingerprint().digestSum());
    }

    private void checkCounts() {
        int inTable = 0;
        int tombstones = 0;
        int hidden = 0;
        long payloadBytes = 0;
        long heapBytes = 0;
        for (Entry entry : index.stream().toList()) {
            inTable++;
            tombstones += entry.isTombstone() ? 1 : 0;
            hidden += entry.isTombstone() || entry.isShown() ? 0 : 1;
            payloadBytes += entry.isTombstone() ? 0 : entry.payloadBytes();
            heapBytes += index.heapAccount().chargeFor(entry);
        }
        require("number of entries in the table", entries, inTable);
        require("count of tombstones", tombstones, index.tombstoneCount());
        require("count of hidden values", hidden, index.hiddenCount());
        require("count of bytes", payloadBytes, index.bytes());
        require("heap account", heapBytes, index.heapAccount().entryBytes());
    }

    private static void require(String subject, @Nullable Object expected, @Nullable Object actual) {
        if (!Objects.equals(expected, actual)) {
            throw new AssertionError(subject + ": expected " + expected + ", was " + actual);
        }
    }
}
