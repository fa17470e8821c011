package io.fluxgossip.protocol.confirmation;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Receipt;
import io.fluxgossip.protocol.message.HashedWrite;
import io.fluxgossip.protocol.message.KeyFindings;
import io.fluxgossip.protocol.message.KeyRanges;
import io.fluxgossip.protocol.message.Message.ReceiptRequest;
import io.fluxgossip.protocol.store.HeldWrites;
import io.fluxgossip.protocol.topic.OpenTopic;
import java.util.BitSet;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Proves by keys that this node holds the writes of a member. The missing writes are checked as they arrive. If they
 * are late, a request asks whether the member still holds them.
 *
 * <p>While a thin line is delivering a backlog, each member would list the keys that are on their way. So the first
 * page then covers few keys, and the next one is compared only when their writes have arrived. Keys are in the order
 * of their hashes, so the last of these writes arrives late in the backlog.
 */
final class KeysHere extends KeyProof {

    /** Number of positions in the first page during a backlog. */
    private static final long FIRST_PAGE_POSITIONS = KeyRanges.POSITIONS / 1_024;

    /** Factor by which each further page during a backlog multiplies the compared positions. */
    private static final int PAGE_GROWTH = 4;

    private final BooleanSupplier isBacklogArriving;

    private boolean isLastPageSmall;

    /** Whether the member no longer held any write of the last list, so that it pays to list all. */
    private boolean hasLastListHelped;

    KeysHere(NodeId self, OpenTopic topic, BooleanSupplier isBacklogArriving) {
        super(self, topic);
        this.isBacklogArriving = isBacklogArriving;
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
    ReceiptRequest createListRequest(long number, int maxBytes, boolean isRetry) {
        List<HashedWrite> listed =
                KeyComparison.firstThatFit(hasLastListHelped ? missingWrites.values() : sample(), maxBytes);
        return listRequest(
                number, listed.stream().map(KeyProof::withoutEndedFlag).toList());
    }

    /** A write that the member no longer holds will not arrive. */
    @Override
    void onListAnswered(ReceiptRequest request, Receipt receipt, KeyFindings findings) {
        List<HashedWrite> listed = request.writes();
        BitSet lacked = findings.marked().get(0, listed.size());
        lacked.stream().forEach(index -> missingWrites.remove(listed.get(index).keyHash()));
        hasLastListHelped = lacked.cardinality() == listed.size();
    }

    @Override
    boolean isComparing() {
        return super.isComparing() && (missingWrites.isEmpty() || !isLastPageSmall);
    }

    @Override
    long choosePageEnd() {
        isLastPageSmall = isBacklogArriving.getAsBoolean();
        return isLastPageSmall
                ? Math.clamp(PAGE_GROWTH * comparedUpTo, FIRST_PAGE_POSITIONS, KeyRanges.POSITIONS)
                : KeyRanges.POSITIONS;
    }

    @Override
    boolean isAwaitingArrivals() {
        return !isComparing() && !missingWrites.isEmpty();
    }

    @Override
    void removeArrived() {
        Iterator<HashedWrite> writes = missingWrites.values().iterator();
        while (writes.hasNext() && hasArrived(writes.next())) {
            writes.remove();
        }
    }

    @Override
    Collection<HashedWrite> removeAllArrived() {
        missingWrites.values().removeIf(this::hasArrived);
        return missingWrites.values();
    }

    /** A value that was dropped here would stay hidden while its owner is absent, so it is not waited for. */
    private boolean hasArrived(HashedWrite write) {
        return topic.holds(write)
                || topic.holds(new HashedWrite(HashedWrite.UNKNOWN_KEY, write.version(), false))
                || hasExpiredAndBeenPurged(write);
    }

    /** A member that has received a value late shows it for longer. This node would not accept it again. */
    private boolean hasExpiredAndBeenPurged(HashedWrite write) {
        HeldWrites held = topic.replica().heldWrites();
        return write.version().equals(held.purgedDeleteOf(write.keyHash())) && !held.mayHaveDropped(write.version());
    }
}
