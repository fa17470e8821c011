package io.fluxgossip.protocol.confirmation;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Receipt;
import io.fluxgossip.protocol.message.HashedWrite;
import io.fluxgossip.protocol.message.KeyFindings;
import io.fluxgossip.protocol.message.KeyRanges;
import io.fluxgossip.protocol.message.Message.ReceiptAnswer;
import io.fluxgossip.protocol.message.Message.ReceiptRequest;
import io.fluxgossip.protocol.topic.OpenTopic;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * A proof by keys. It has three steps:
 *
 * <ol>
 *   <li>Compare the checksums of the whole states. If they are equal, the proof is complete.
 *   <li>Compare the keys page by page ({@link KeyComparison}), and collect the writes that the target lacks. A range
 *       has about 16 keys, and a page 256 ranges.
 *   <li>Wait until the target holds these writes.
 * </ol>
 *
 * <p>Invariant: every write that the source held when the proof began is held or superseded at the target, or its key
 * is in {@link #missingWrites} or has not been compared yet.
 */
abstract class KeyProof extends StateProof {

    /** Number of writes in a <i>sample</i>, which is listed instead of all missing writes while those are late. */
    static final int SAMPLE_WRITES = 8;

    /** With this many missing writes, no further keys are compared until some of the writes have arrived. */
    private static final int MAX_MISSING_WRITES = 16_384;

    /** The writes of the source that the target is not known to hold, by the hash of their key. */
    final Map<Long, HashedWrite> missingWrites = new LinkedHashMap<>();

    /**
     * The position in the order of key hashes before which keys have been compared: 0 at first, and {@link
     * KeyRanges#POSITIONS} at the end.
     */
    long comparedUpTo;

    KeyProof(NodeId self, OpenTopic topic) {
        super(self, topic);
    }

    /** Returns the writes of the source that the comparison of a page has shown the target to lack. */
    abstract List<HashedWrite> missingIn(KeyRanges page, KeyFindings findings);

    /** Creates a request that lists missing writes. */
    abstract ReceiptRequest createListRequest(long number, int maxBytes, boolean isRetry);

    /** Removes the writes that need no longer be waited for, given the member's answer to a list. */
    abstract void onListAnswered(ReceiptRequest request, Receipt receipt, KeyFindings findings);

    /** Decides at which position the next page ends at the latest. */
    long choosePageEnd() {
        return KeyRanges.POSITIONS;
    }

    /** Returns missing writes at even distances in the order of their times, including the oldest and the newest. */
    final List<HashedWrite> sample() {
        List<HashedWrite> all = missingWrites.values().stream()
                .sorted(Comparator.comparing(HashedWrite::version))
                .toList();
        return all.size() <= SAMPLE_WRITES
                ? all
                : IntStream.range(0, SAMPLE_WRITES)
                        .mapToObj(i -> all.get((int) (i * (all.size() - 1L) / (SAMPLE_WRITES - 1))))
                        .toList();
    }

    @Override
    void discardEvidence() {
        missingWrites.clear();
    }

    @Override
    final boolean isComplete() {
        return hasAnswer() && comparedUpTo == KeyRanges.POSITIONS && missingWrites.isEmpty();
    }

    /** Returns whether the next step is to compare keys. */
    boolean isComparing() {
        return comparedUpTo < KeyRanges.POSITIONS && missingWrites.size() < MAX_MISSING_WRITES;
    }

    @Override
    final ReceiptRequest createRequest(long number, int maxBytes, boolean isRetry) {
        if (!isComparing()) {
            return createListRequest(number, maxBytes, isRetry);
        }
        // The first request contains only the checksum of the whole state, which is enough if both are equal.
        if (!knowsMemberReplica()) {
            return checksumRequest(number, List.of());
        }
        KeyRanges page = KeyComparison.createPage(topic, comparedUpTo, choosePageEnd());
        return new ReceiptRequest(number, topic.name(), self, 0, List.of(), page, null);
    }

    /** Returns a request that lists these writes, and has the checksums of the whole states compared. */
    final ReceiptRequest checksumRequest(long number, List<HashedWrite> writes) {
        KeyRanges state = new KeyRanges(KeyComparison.encodeChecksum(topic), 0, 1, List.of());
        return new ReceiptRequest(number, topic.name(), self, 0, writes, state, null);
    }

    /** Removes the listed writes that are resolved, or adds the missing writes that a compared page has shown. */
    @Override
    final void onEvidence(ReceiptRequest request, ReceiptAnswer answer) {
        KeyFindings findings = answer.keys();
        KeyRanges page = request.ranges();
        if (findings != null && !request.writes().isEmpty()) {
            onListAnswered(request, answer.receipt(), findings);
        } else if (findings != null && page != null) {
            missingIn(page, findings).forEach(write -> missingWrites.putIfAbsent(write.keyHash(), write));
            comparedUpTo = Math.min(KeyRanges.POSITIONS, Math.max(comparedUpTo, findings.comparedUpTo()));
        }
    }

    /**
     * Clears the flag that marks a write as deleted or expired. With the flag, a node that has purged the write is
     * considered to hold it; without the flag, it is not.
     */
    static HashedWrite withoutEndedFlag(HashedWrite write) {
        return new HashedWrite(write.keyHash(), write.version(), false);
    }
}
