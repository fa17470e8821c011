package io.fluxgossip.protocol.receipt;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.message.HashedWrite;
import io.fluxgossip.protocol.message.KeyFindings;
import io.fluxgossip.protocol.message.KeyRanges;
import io.fluxgossip.protocol.topic.OpenTopic;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;

/**
 * Proves by keys that this node holds the writes of a member. The missing writes are checked as they arrive. If they
 * are late, a request asks whether the member still holds them.
 */
final class KeysHere extends KeyProof {

    KeysHere(NodeId self, OpenTopic topic) {
        super(self, topic);
    }

    @Override
    void onBegin() {
        comparedUpTo = 0;
    }

    @Override
    List<HashedWrite> missingIn(KeyRanges page, KeyFindings findings) {
        return findings.writes().stream().filter(write -> !hasArrived(write)).toList();
    }

    @Override
    List<HashedWrite> createList(int maxBytes, boolean isRetry) {
        return KeyComparison.firstThatFit(missingWrites.values(), maxBytes).stream()
                .map(KeyProof::withoutEndedFlag)
                .toList();
    }

    /** A write that the member no longer holds will not arrive. */
    @Override
    boolean isResolved(boolean isLackedByMember) {
        return isLackedByMember;
    }

    @Override
    public boolean needsPageOfMember() {
        return isComparing() && knowsMemberReplica();
    }

    @Override
    public boolean isAwaitingArrivals() {
        return !isComparing() && !missingWrites.isEmpty();
    }

    @Override
    public void removeArrived() {
        Iterator<HashedWrite> writes = missingWrites.values().iterator();
        while (writes.hasNext() && hasArrived(writes.next())) {
            writes.remove();
        }
    }

    @Override
    public Collection<HashedWrite> removeAllArrived() {
        missingWrites.values().removeIf(this::hasArrived);
        return missingWrites.values();
    }

    /** A value that was dropped here would stay hidden while its owner is absent, so it is not waited for. */
    private boolean hasArrived(HashedWrite write) {
        return topic.holds(write) || topic.holds(new HashedWrite(HashedWrite.UNKNOWN_KEY, write.version(), false));
    }
}
