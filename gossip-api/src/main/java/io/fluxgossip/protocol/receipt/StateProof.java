package io.fluxgossip.protocol.receipt;

import io.fluxgossip.model.Digest;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Receipt;
import io.fluxgossip.protocol.context.Inquiry;
import io.fluxgossip.protocol.message.HashedWrite;
import io.fluxgossip.protocol.message.KeyFindings;
import io.fluxgossip.protocol.message.KeyRanges;
import io.fluxgossip.protocol.message.MemberReceipts;
import io.fluxgossip.protocol.message.Message.ReceiptAnswer;
import io.fluxgossip.protocol.message.Message.ReceiptRequest;
import io.fluxgossip.protocol.store.Replica;
import io.fluxgossip.protocol.store.WrittenKeys;
import io.fluxgossip.protocol.topic.OpenTopic;
import java.util.BitSet;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Collects the evidence that one node holds everything that another one held of a topic. The two nodes are this node
 * and one member; the {@link Inquiry} says which is the <i>source</i>, and which the <i>target</i> that must hold the
 * source's writes. This class creates requests and evaluates their answers; {@link StateInquiries} decides when to send
 * them. An instance is reused for successive proofs.
 *
 * <p>A proof by keys has three steps:
 *
 * <ol>
 *   <li>Compare the checksums of the whole states. If they are equal, the proof is complete.
 *   <li>Compare the keys page by page ({@link KeyComparison}), and collect the writes that the target lacks.
 *   <li>Wait until the target holds these writes. If the member is the target, list them in requests until it confirms
 *       them. If this node is the target, check them as they arrive.
 * </ol>
 *
 * <p>Invariant: every write that the source held when the proof {@linkplain #begin began} is held or superseded at the
 * target, or its key is in {@link #missingWrites} or has not been compared yet.
 *
 * <p>A proof by watermarks only shows that the target has reached the watermarks of the source. It is used for event
 * topics, and for members that cannot compare keys.
 *
 * <p>A range has about 16 keys, and a page 256 ranges. Writes that the member lacks are pushed if they are late. A
 * member that has confirmed one state is asked only about the keys written since. An unanswered question is repeated
 * after 200 ms, and that pause doubles after every ten repetitions, up to 3.2 s.
 */
final class StateProof {

    /** With this many missing writes, no further keys are compared until some of the writes have arrived. */
    private static final int MAX_MISSING_WRITES = 16_384;

    private static final long NONE = -1;

    private final NodeId self;
    private final OpenTopic topic;
    private final Replica replica;

    /** True if the member must hold the writes of this node; false if this node must hold those of the member. */
    private final boolean isMemberTarget;

    /**
     * Whether the member is a {@link Collector}. Its round is the last step if it is the target, and else the first.
     */
    private final boolean needsCollection;

    /** The id of that request; 0 until the running proof has created it. */
    private long collectionId;

    private @Nullable MemberReceipts collected;
    private boolean isCollectionAnswered;

    /**
     * Identifies the member's replica to which the evidence applies; see {@link KeyComparison#encodeReplicaId}.
     * {@link #NONE} until an answer has contained it.
     */
    private long memberReplicaId = NONE;

    /** Whether the member has answered since the proof began. */
    private boolean hasAnswer;

    /**
     * The position in the order of key hashes before which keys have been compared: 0 at first, and {@link
     * KeyRanges#POSITIONS} at the end. A proof by watermarks jumps to the end when it knows the source's digest.
     */
    private long comparedUpTo;

    /**
     * The position in the replica's {@link WrittenKeys} when the last proof by keys began; {@link #NONE} if none has
     * begun, or if this node is the target.
     */
    private long writeLogPosition = NONE;

    /** The writes of the source that the target is not known to hold, by the hash of their key. */
    private final Map<Long, HashedWrite> missingWrites = new LinkedHashMap<>();

    /** Whether the last answer to a list has resolved all of its writes. */
    private boolean hasLastListHelped;

    private boolean usesWatermarks;

    /** The watermarks of the source that the target is not known to have reached, by origin. */
    private final NavigableMap<NodeId, Long> missingWatermarks = new TreeMap<>();

    /** The digest of this node when the last proof by watermarks began, if the member is the target. */
    private Digest digestAtBegin = Digest.EMPTY;

    StateProof(NodeId self, OpenTopic topic, Inquiry direction, boolean needsCollection) {
        this.self = self;
        this.topic = topic;
        this.replica = topic.replica();
        this.isMemberTarget = direction == Inquiry.MEMBER_HOLDS_OURS;
        this.needsCollection = needsCollection;
        this.usesWatermarks = replica.holdsEvents();
    }

    /** Returns the direction of the inquiry that a request for a collection asks for. */
    static Inquiry directionOfCollection(ReceiptRequest request) {
        return request.offersToCollect() ? Inquiry.WE_HOLD_MEMBERS : Inquiry.MEMBER_HOLDS_OURS;
    }

    /**
     * Begins a proof for the current state. If the member has confirmed an earlier state of this node, it only has to
     * confirm the keys that were written since, or the watermarks that have advanced. If the replica does not remember
     * all of those keys, all keys are compared again.
     */
    void begin() {
        hasAnswer = false;
        collectionId = 0;
        collected = null;
        isCollectionAnswered = false;
        if (!isMemberTarget) {
            comparedUpTo = 0;
        } else if (usesWatermarks) {
            Digest current = replica.heldWrites().requiredWatermarks();
            Digest advanced = current.where((origin, watermark) -> watermark > digestAtBegin.watermark(origin));
            missingWatermarks.putAll(advanced.watermarks());
            digestAtBegin = current;
            comparedUpTo = KeyRanges.POSITIONS;
        } else {
            WrittenKeys writeLog = replica.heldWrites().writtenKeys();
            boolean hasAddedAllChanges =
                    writeLogPosition != NONE && writeLog.forEachSince(writeLogPosition, this::addLastWriteOf);
            comparedUpTo = hasAddedAllChanges ? KeyRanges.POSITIONS : 0;
            writeLogPosition = writeLog.mark();
        }
    }

    private void addLastWriteOf(long keyHash) {
        missingWrites.computeIfAbsent(keyHash, replica.heldWrites()::lastWriteOf);
    }

    /** Discards all evidence and begins again, for example because the member has closed the topic. */
    void restart() {
        memberReplicaId = NONE;
        writeLogPosition = NONE;
        digestAtBegin = Digest.EMPTY;
        missingWrites.clear();
        missingWatermarks.clear();
        begin();
    }

    boolean usesWatermarks() {
        return usesWatermarks;
    }

    boolean hasLastListHelped() {
        return hasLastListHelped;
    }

    /** Makes later proofs use watermarks, since the member cannot compare keys. */
    void switchToWatermarks() {
        usesWatermarks = true;
    }

    boolean isComplete() {
        return areWritesConfirmed() && !isCollecting();
    }

    /** Whether the next step is to request a collection, or to wait for it. */
    boolean isCollecting() {
        return needsCollection && !isCollectionAnswered && (!isMemberTarget || areWritesConfirmed());
    }

    /** Returns the result of the collection; null if there is none. */
    @Nullable
    MemberReceipts collected() {
        return collected;
    }

    private boolean areWritesConfirmed() {
        return hasAnswer && comparedUpTo == KeyRanges.POSITIONS && !isAnythingMissing();
    }

    private boolean isAnythingMissing() {
        return !missingWrites.isEmpty() || !missingWatermarks.isEmpty();
    }

    /** Whether the next step is to compare keys. */
    private boolean isComparing() {
        return !usesWatermarks && comparedUpTo < KeyRanges.POSITIONS && missingWrites.size() < MAX_MISSING_WRITES;
    }

    /** Whether the next step is an exchange that fetches the member's digest, since receipts do not contain it. */
    boolean needsDigest() {
        return usesWatermarks && !isMemberTarget && hasAnswer;
    }

    /** Whether the next answer would list the keys in which the member is ahead. */
    boolean needsPageOfMember() {
        return !isMemberTarget && !isCollecting() && isComparing() && memberReplicaId != NONE;
    }

    /** Whether the proof can continue only when writes of the member have arrived at this node. */
    boolean isAwaitingArrivals() {
        return !isMemberTarget && !isComparing() && isAnythingMissing();
    }

    /**
     * Creates the next request: a comparison of keys, one missing watermark, or a list of missing writes. If this node
     * is the target, the list asks whether the member still holds these writes, since they can no longer be expected
     * otherwise.
     *
     * @param maxBytes the maximum size of a list of writes
     * @param isRetry whether the previous request has timed out without progress
     */
    ReceiptRequest createRequest(long number, int maxBytes, boolean isRetry) {
        if (isCollecting()) {
            if (collectionId == 0) {
                collectionId = number;
            }
            return new ReceiptRequest(
                    number, topic.name(), self, 0, List.of(), null, null, !isMemberTarget, collectionId);
        }

        if (isComparing()) {
            // The first request contains only the checksum of the whole state, which is enough if both are equal.
            KeyRanges ranges = memberReplicaId == NONE
                    ? new KeyRanges(KeyComparison.encodeChecksum(topic.confirmableState()), 0, 1, List.of())
                    : KeyComparison.createPage(topic, comparedUpTo);
            return new ReceiptRequest(number, topic.name(), self, 0, List.of(), ranges, null);
        }
        if (isMemberTarget && isRetry) {
            removeWritesNoLongerHeld();
        }
        Map.Entry<NodeId, Long> watermark = isMemberTarget ? missingWatermarks.firstEntry() : null;
        if (watermark != null) {
            return new ReceiptRequest(number, topic.name(), watermark.getKey(), watermark.getValue());
        }
        List<HashedWrite> writes = KeyComparison.firstThatFit(missingWrites.values(), maxBytes);
        if (!isMemberTarget) {
            writes = writes.stream().map(StateProof::withoutEndedFlag).toList();
        }
        return new ReceiptRequest(number, topic.name(), self, 0, writes, null, null);
    }

    /**
     * Clears the flag that marks a write as deleted or expired. With the flag, a node that has purged the write is
     * considered to hold it; without the flag, it is not.
     */
    private static HashedWrite withoutEndedFlag(HashedWrite write) {
        return new HashedWrite(write.keyHash(), write.version(), false);
    }

    /**
     * Stops waiting for writes that will never reach the member, because this node has purged them, or has written them
     * again with another version after a clock fault. Also updates the ended flag of the remaining writes.
     */
    private void removeWritesNoLongerHeld() {
        missingWrites.values().removeIf(write -> !topic.holds(withoutEndedFlag(write)));
        missingWrites.replaceAll((keyHash, write) -> replica.heldWrites().toHashedWrite(keyHash, write.version()));
        if (usesWatermarks) {
            limitMissingWatermarksTo(replica.heldWrites().requiredWatermarks());
        }
    }

    /** Returns whether an answer shows that the member may have lost what it has confirmed. */
    boolean isFromAnotherReplica(ReceiptAnswer answer) {
        KeyFindings findings = answer.keys();
        return findings != null && memberReplicaId != NONE && memberReplicaId != findings.replica();
    }

    /** Adds the evidence from the answer of a member that has the topic open. */
    void applyAnswer(ReceiptRequest request, ReceiptAnswer answer) {
        KeyFindings findings = answer.keys();
        if (findings == null && answer.receipt() != Receipt.HELD) {
            return;
        }

        hasAnswer = true;
        if (answer.receipt() == Receipt.HELD && request.collection() != 0) {
            isCollectionAnswered = true;
            collected = answer.collected();
        } else if (answer.receipt() == Receipt.HELD) {
            missingWatermarks.remove(request.origin(), request.upTo());
        }
        if (findings != null) {
            memberReplicaId = findings.replica();
            applyFindings(request, findings);
        }
    }

    /** Adds the missing writes that a compared page has shown, or removes the listed writes that are resolved. */
    private void applyFindings(ReceiptRequest request, KeyFindings findings) {
        KeyRanges page = request.ranges();
        if (page != null) {
            List<HashedWrite> missing = isMemberTarget
                    ? KeyComparison.writesMissingAtPeer(replica, page, findings)
                    : findings.writes().stream()
                            .filter(write -> !hasArrived(write))
                            .toList();
            missing.forEach(write -> missingWrites.putIfAbsent(write.keyHash(), write));
            comparedUpTo = Math.min(KeyRanges.POSITIONS, Math.max(comparedUpTo, findings.comparedUpTo()));
        }
        BitSet lackedByMember = findings.marked();
        hasLastListHelped = !request.writes().isEmpty()
                && lackedByMember.cardinality()
                        == (isMemberTarget ? 0 : request.writes().size());
        for (int i = 0; i < request.writes().size(); i++) {
            // A write of this node is resolved when the member holds it. A write that this node awaits from the member
            // is resolved when the member no longer holds it, since it will not arrive then.
            boolean isResolved = isMemberTarget ? !lackedByMember.get(i) : lackedByMember.get(i);
            if (isResolved) {
                missingWrites.remove(request.writes().get(i).keyHash());
            }
        }
    }

    /**
     * Adds the evidence from the member's digest. The first digest of a proof sets the watermarks that this node has to
     * reach. A later one can only lower them, for origins that the member has removed from its digest meanwhile.
     */
    void applyDigest(Digest theirs) {
        if (comparedUpTo == 0) {
            missingWatermarks.putAll(theirs.watermarks());
            comparedUpTo = KeyRanges.POSITIONS;
        }
        limitMissingWatermarksTo(theirs);
    }

    private void limitMissingWatermarksTo(Digest ofSource) {
        missingWatermarks.replaceAll((origin, watermark) -> Math.min(watermark, ofSource.watermark(origin)));
    }

    /**
     * If this node is the target, removes the missing watermarks that it has reached, and the missing writes that have
     * arrived. It stops at the first write that has not arrived, which keeps it cheap enough to run after each input.
     */
    void removeArrived() {
        if (!isMemberTarget) {
            Iterator<HashedWrite> writes = missingWrites.values().iterator();
            while (writes.hasNext() && hasArrived(writes.next())) {
                writes.remove();
            }
            missingWatermarks.entrySet().removeIf(missing -> replica.watermark(missing.getKey()) >= missing.getValue());
        }
    }

    /** Returns the writes of this node that the member has not confirmed; none if this node is the target. */
    Collection<HashedWrite> writesMissingAtMember() {
        return isMemberTarget ? missingWrites.values() : List.of();
    }

    /**
     * Removes all writes that have arrived, and returns those still missing. Call it only if this node is the target.
     */
    Collection<HashedWrite> writesMissingHere() {
        missingWrites.values().removeIf(this::hasArrived);
        return missingWrites.values();
    }

    /** A value that was dropped here would stay hidden while its owner is absent, so it is not waited for. */
    private boolean hasArrived(HashedWrite write) {
        return topic.holds(write) || topic.holds(new HashedWrite(HashedWrite.UNKNOWN_KEY, write.version(), false));
    }
}
