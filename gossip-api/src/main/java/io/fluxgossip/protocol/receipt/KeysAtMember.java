package io.fluxgossip.protocol.receipt;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.message.HashedWrite;
import io.fluxgossip.protocol.message.KeyFindings;
import io.fluxgossip.protocol.message.KeyRanges;
import io.fluxgossip.protocol.store.WrittenKeys;
import io.fluxgossip.protocol.topic.OpenTopic;
import java.util.Collection;
import java.util.List;

/**
 * Proves by keys that a member holds the writes of this node. The missing writes are listed in requests until the
 * member confirms them. A member that has confirmed one state is asked only about the keys written since.
 */
final class KeysAtMember extends KeyProof {

    private static final long NO_PROOF = -1;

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

    @Override
    List<HashedWrite> createList(int maxBytes, boolean isRetry) {
        if (isRetry) {
            removeWritesNoLongerHeld();
        }
        return KeyComparison.firstThatFit(missingWrites.values(), maxBytes);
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

    @Override
    public Collection<HashedWrite> writesMissingAtMember() {
        return missingWrites.values();
    }
}
