package io.fluxgossip.protocol.confirmation;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Receipt;
import io.fluxgossip.protocol.link.PushQueue;
import io.fluxgossip.protocol.message.DigestRequest;
import io.fluxgossip.protocol.message.HashedWrite;
import io.fluxgossip.protocol.message.KeyFindings;
import io.fluxgossip.protocol.message.KeyRanges;
import io.fluxgossip.protocol.message.Message.ReceiptRequest;
import io.fluxgossip.protocol.store.WrittenKeys;
import io.fluxgossip.protocol.topic.OpenTopic;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Proves by keys that a member holds the writes of this node. The missing writes are listed in requests until the
 * member confirms them. A member that has confirmed one state is asked only about the keys written since.
 *
 * <p>On a thin line, a list takes room from the writes that it asks about, and each node that asks sends its own. So
 * a member that is behind is only sent a sample of the missing writes, and answers again when it has them. The last of
 * them is the newest, so the others have usually arrived by then, and are listed once, unless the checksums of the
 * states are equal by then. A list that would be bulk also waits for such a sample, unless the member has kept up with
 * bulk before.
 *
 * <p>A handover does not wait for writes to arrive by themselves, so it needs no further samples: once the member is
 * behind, pushes and lists of the pushed writes alternate.
 */
final class KeysAtMember extends KeyProof {

    private static final long NO_PROOF = -1;

    /** Number of writes from which a list is bulk. */
    private static final int BULK_WRITES = PushQueue.BULK_BYTES / HashedWrite.BYTES;

    /** Number of writes that one repair pushes at most. */
    private static final int REPAIRED_WRITES = DigestRequest.Writes.MOST;

    /** Largest number of messages that a handover pushes before its next question. */
    private static final int MAX_HANDOVER_MESSAGES = 16;

    /** Size from which a handover leaves this node's own writes to an exchange. */
    private static final int BURST_BYTES = 256 << 10;

    /** Factor by which each confirmation raises {@link #maxListed}. */
    private static final int LIST_GROWTH = 4;

    /** The largest request that the member may be sent next. */
    private enum Allowance {
        /** A sample: it has not confirmed the last list, or was late in the last proof. */
        SAMPLE,
        /** A list, unless that would be bulk. */
        SHORT_LIST,
        ANY_LIST
    }

    private Allowance allowance = Allowance.SHORT_LIST;

    /** Whether a list of the running proof has timed out. */
    private boolean wasLate;

    /** Largest number of writes in a list. It is low after a list has had no answer in time. */
    private int maxListed = Integer.MAX_VALUE;

    /** The last push of a handover; null once the member has confirmed a whole list. */
    private @Nullable HandedOver handedOver;

    /** The size of a push in messages and in writes, and the number of writes that were missing before it. */
    private record HandedOver(int messages, int writes, int missing) {}

    /** Whether a handover has left writes of the running proof to an exchange. */
    private boolean hasStartedExchange;

    /** Whether a proof has had bulk to confirm since the member was last late. */
    private boolean hasKeptUpWithBulk;

    /** The writes that the last complete list has shown the member to lack, and that have not been pushed since. */
    private final Deque<HashedWrite> unrepaired = new ArrayDeque<>();

    /** The position in the replica's {@link WrittenKeys} when the last proof began. */
    private long writeLogPosition = NO_PROOF;

    KeysAtMember(NodeId self, OpenTopic topic) {
        super(self, topic);
    }

    /** If the replica does not remember all keys that were written since the last proof, all are compared again. */
    @Override
    void onBegin() {
        WrittenKeys writeLog = replica.heldWrites().writtenKeys();
        comparedUpTo = 0;
        if (writeLogPosition != NO_PROOF && writeLog.forEachSince(writeLogPosition, this::addLastWriteOf)) {
            comparedUpTo = KeyRanges.POSITIONS;
        }
        writeLogPosition = writeLog.mark();
        if (wasLate) {
            allowance = Allowance.SAMPLE;
            hasKeptUpWithBulk = false;
        } else {
            allowance = hasKeptUpWithBulk ? Allowance.ANY_LIST : Allowance.SHORT_LIST;
        }
        hasKeptUpWithBulk |= missingWrites.size() >= BULK_WRITES;
        wasLate = false;
        handedOver = null;
        hasStartedExchange = false;
        unrepaired.clear();
    }

    @Override
    @Nullable
    Set<Long> lackedKeys() {
        return hasAnswer() && comparedUpTo == KeyRanges.POSITIONS ? missingWrites.keySet() : null;
    }

    private void addLastWriteOf(long keyHash) {
        missingWrites.computeIfAbsent(keyHash, replica.heldWrites()::lastWriteOf);
    }

    @Override
    void discardEvidence() {
        super.discardEvidence();
        writeLogPosition = NO_PROOF;
    }

    @Override
    List<HashedWrite> missingIn(KeyRanges page, KeyFindings findings) {
        return KeyComparison.writesMissingAtPeer(replica, page, findings);
    }

    /**
     * A sample comes with the checksum of the state, which the member compares when it has all writes of the sample.
     */
    @Override
    ReceiptRequest createListRequest(long number, int maxBytes, boolean isRetry) {
        if (isRetry) {
            wasLate = true;
            removeWritesNoLongerHeld();
        }
        if (handedOver != null) {
            // The answer also has to name the writes for the next push, which may be twice as large.
            return listRequest(number, KeyComparison.firstThatFit(firstMissing(3 * handedOver.writes + 1), maxBytes));
        }
        boolean isSample = needsSample();
        allowance = Allowance.SAMPLE;
        return isSample
                ? checksumRequest(number, KeyComparison.firstThatFit(sample(), maxBytes))
                : listRequest(number, KeyComparison.firstThatFit(firstMissing(maxListed), maxBytes));
    }

    private List<HashedWrite> firstMissing(int count) {
        return missingWrites.values().stream().limit(count).toList();
    }

    /**
     * Copies of a list would fill the line that delays its answer, so a sample takes its place. Its confirmation allows
     * half of the list.
     */
    @Override
    boolean tryWithdraw(ReceiptRequest unanswered) {
        if (unanswered.writes().size() <= SAMPLE_WRITES || handedOver != null) {
            return false;
        }
        maxListed = Math.max(SAMPLE_WRITES, unanswered.writes().size() / 2 / LIST_GROWTH);
        return true;
    }

    private boolean needsSample() {
        return switch (allowance) {
            case SAMPLE -> missingWrites.size() > SAMPLE_WRITES;
            case SHORT_LIST -> missingWrites.size() >= BULK_WRITES;
            case ANY_LIST -> false;
        };
    }

    @Override
    void onListAnswered(ReceiptRequest request, Receipt receipt, KeyFindings findings) {
        if (receipt == Receipt.HELD) {
            allowance = Allowance.ANY_LIST;
            handedOver = null;
            maxListed = (int) Math.min(Integer.MAX_VALUE, (long) LIST_GROWTH * maxListed);
        }
        if (request.ranges() == null) {
            unrepaired.clear();
            BitSet lacked = findings.marked();
            for (int i = 0; i < request.writes().size(); i++) {
                if (lacked.get(i)) {
                    unrepaired.add(request.writes().get(i));
                } else {
                    missingWrites.remove(request.writes().get(i).keyHash());
                }
            }
        } else if (findings.comparedUpTo() == KeyRanges.POSITIONS) {
            missingWrites.clear();
        } else if (receipt == Receipt.HELD) {
            request.writes().forEach(write -> missingWrites.remove(write.keyHash()));
        }
    }

    /**
     * Stops waiting for writes that will never reach the member, because this node has purged them, or has written them
     * again with another version after a clock fault. Also updates the ended flag of the remaining writes.
     */
    private void removeWritesNoLongerHeld() {
        missingWrites.values().removeIf(write -> !topic.holds(withoutEndedFlag(write)));
        missingWrites.replaceAll((keyHash, write) -> replica.heldWrites().toHashedWrite(keyHash, write.version()));
    }

    /**
     * Pushes the writes that the member is known to lack. Otherwise the first timeout starts an exchange, and later
     * ones offer a sample, since no digest shows writes behind a gap or those that a diverged member lacks.
     *
     * <p>A sample must not overtake the other writes, or its confirmation would be followed by a list of them all. So
     * it is never pushed, and not offered before the member has had time to notice that a burst is arriving.
     */
    @Override
    void repair(NodeId member, WriteTransfer transfer) {
        List<HashedWrite> next = new ArrayList<>();
        while (!unrepaired.isEmpty() && next.size() < REPAIRED_WRITES) {
            next.add(unrepaired.remove());
        }
        if (!next.isEmpty()) {
            transfer.push(member, topic, next);
        } else if (wasLate) {
            transfer.offer(member, topic, sample());
        } else {
            transfer.compare(member, topic);
        }
    }

    /**
     * Pushes double while answers are prompt, so that neither a long round trip nor a thin line holds them up.
     *
     * <p>A burst that was written during the handover goes by an exchange first. Pushes of it would show the member a
     * gap, and then compete with the stream that fills it.
     */
    @Override
    boolean handOver(NodeId member, WriteTransfer transfer, boolean wasPrompt) {
        HandedOver last = handedOver;
        if (last == null && (!hasStartedExchange || transfer.isLineBusy(member)) && lacksOwnBurst()) {
            hasStartedExchange = true;
            transfer.compare(member, topic);
            return false;
        }
        boolean isAdvancing = last == null || last.missing != missingWrites.size();
        int messages =
                last != null && isAdvancing && wasPrompt ? Math.min(MAX_HANDOVER_MESSAGES, 2 * last.messages) : 1;
        int writes =
                transfer.handOver(member, topic, unrepaired.isEmpty() ? missingWrites.values() : unrepaired, messages);
        handedOver = new HandedOver(messages, writes, missingWrites.size());
        return isAdvancing;
    }

    private boolean lacksOwnBurst() {
        long ownBytes = missingWrites.values().stream()
                .filter(write -> write.version().origin().equals(replica.writer()))
                .mapToLong(write -> HashedWrite.BYTES + replica.heldWrites().payloadBytesOf(write.keyHash()))
                .sum();
        return ownBytes >= BURST_BYTES;
    }
}
