package io.fluxgossip.protocol.receipt;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.link.PushQueue;
import io.fluxgossip.protocol.message.HashedWrite;
import io.fluxgossip.protocol.message.KeyFindings;
import io.fluxgossip.protocol.message.KeyRanges;
import io.fluxgossip.protocol.store.WrittenKeys;
import io.fluxgossip.protocol.topic.OpenTopic;
import java.util.List;

/**
 * Proves by keys that a member holds the writes of this node. The missing writes are listed in requests until the
 * member confirms them. A member that has confirmed one state is asked only about the keys written since.
 *
 * <p>On a thin line, a list takes room from the writes that it asks about, and each node that asks sends its own. So
 * a member that is behind is only sent a sample of the missing writes, and answers again when it has them. The last of
 * them is the newest, so the others have usually arrived by then, and are listed once, unless the checksums of the
 * states are equal by then. A list that would be bulk also waits for such a sample, unless the member has just
 * confirmed bulk.
 */
final class KeysAtMember extends KeyProof {

    private static final long NO_PROOF = -1;

    /** Number of writes from which a list is bulk. */
    private static final int BULK_WRITES = PushQueue.BULK_BYTES / HashedWrite.BYTES;

    /** What the last list has shown of the member. */
    private enum Standing {
        /** There was none, or it has confirmed a short one. */
        UNTESTED,
        /** It has just confirmed a sample. */
        CAUGHT_UP,
        /** It has confirmed bulk, or a sample before the last request. */
        KEEPING_UP,
        /** It has not confirmed all of the list, or was late in the last proof. */
        BEHIND
    }

    private Standing standing = Standing.UNTESTED;

    /** Whether a list of the running proof has timed out. The next proof then begins with a sample. */
    private boolean wasLate;

    /** The last list if it was a sample; empty otherwise. */
    private List<HashedWrite> lastSample = List.of();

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
            standing = Standing.BEHIND;
        }
        wasLate = false;
    }

    private void addLastWriteOf(long keyHash) {
        missingWrites.computeIfAbsent(keyHash, replica.heldWrites()::lastWriteOf);
    }

    @Override
    void discardEvidence() {
        super.discardEvidence();
        wasLate = false;
        writeLogPosition = NO_PROOF;
        standing = Standing.UNTESTED;
        lastSample = List.of();
    }

    @Override
    List<HashedWrite> missingIn(KeyRanges page, KeyFindings findings) {
        return KeyComparison.writesMissingAtPeer(replica, page, findings);
    }

    @Override
    List<HashedWrite> createList(int maxBytes, boolean isRetry) {
        if (isRetry) {
            wasLate = true;
            removeWritesNoLongerHeld();
        }
        lastSample = needsSample() ? sample() : List.of();
        standing = Standing.BEHIND;
        return KeyComparison.firstThatFit(lastSample.isEmpty() ? missingWrites.values() : lastSample, maxBytes);
    }

    private boolean needsSample() {
        return switch (standing) {
            case UNTESTED -> missingWrites.size() >= BULK_WRITES;
            case CAUGHT_UP, KEEPING_UP -> false;
            case BEHIND -> missingWrites.size() > SAMPLE_WRITES;
        };
    }

    @Override
    void onListAnswered(int listedCount, int resolvedCount) {
        if (resolvedCount < listedCount) {
            return;
        }
        if (!lastSample.isEmpty()) {
            standing = Standing.CAUGHT_UP;
        } else {
            standing = listedCount >= BULK_WRITES ? Standing.KEEPING_UP : Standing.UNTESTED;
        }
    }

    @Override
    boolean mayChecksumReplaceList() {
        return standing == Standing.CAUGHT_UP && missingWrites.size() >= BULK_WRITES;
    }

    @Override
    void onChecksumCompared(boolean isEqual) {
        if (isEqual) {
            missingWrites.clear();
            standing = Standing.UNTESTED;
        } else if (standing == Standing.CAUGHT_UP) {
            standing = Standing.KEEPING_UP;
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

    @Override
    boolean isResolved(boolean isLackedByMember) {
        return !isLackedByMember;
    }

    /** A sample is only offered: if it overtook the other writes, its confirmation would say nothing about them. */
    @Override
    public void repair(NodeId member, WriteTransfer transfer) {
        if (lastSample.isEmpty()) {
            transfer.push(member, topic, missingWrites.values());
        } else {
            transfer.offer(
                    member,
                    topic,
                    lastSample.stream()
                            .filter(write -> missingWrites.containsKey(write.keyHash()))
                            .toList());
        }
    }
}
