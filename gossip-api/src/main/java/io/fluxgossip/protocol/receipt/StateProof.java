package io.fluxgossip.protocol.receipt;

import io.fluxgossip.model.Digest;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Receipt;
import io.fluxgossip.protocol.context.Inquiry;
import io.fluxgossip.protocol.message.HashedWrite;
import io.fluxgossip.protocol.message.KeyFindings;
import io.fluxgossip.protocol.message.KeyRanges;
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

/**
 * The evidence for one {@link Inquiry} with one member: which keys have been compared, and which writes are still
 * lacking. It creates questions and reads answers; {@link StateInquiries} decides when to ask.
 *
 * <p>Invariant: every write that one side held when the proof {@linkplain #begin began} is held by the other side, or
 * superseded there, or its key is {@link #lacking} or has not been compared yet.
 *
 * <p>Watermarks are the evidence instead for events, and for members of earlier versions, which cannot compare keys.
 */
final class StateProof {

    /** With this many lacking writes, no further keys are compared until some have arrived. */
    private static final int MAX_LACKING = 16_384;

    private static final long NONE = -1;

    private final NodeId self;
    private final OpenTopic topic;
    private final Replica replica;

    /** Whether the member has to hold the writes of this node; otherwise it is the other way round. */
    private final boolean isOfOurs;

    /** The replica of the member to which the evidence belongs; {@link #NONE} before the member has answered. */
    private long theirReplica = NONE;

    /** Whether the member has answered since the proof began. */
    private boolean answered;

    /** The position before which keys have been compared. */
    private long compared;

    /** The position in {@link WrittenKeys} at which the proof began. */
    private long begunAt = NONE;

    /** The writes that are not known to be on the other side, by the hash of their key. */
    private final Map<Long, HashedWrite> lacking = new LinkedHashMap<>();

    private boolean byWatermarks;

    /** The watermarks that the other side is not known to have reached. */
    private final NavigableMap<NodeId, Long> lackingWatermarks = new TreeMap<>();

    /** The digest of this node that the last proof by watermarks was about. */
    private Digest begunWith = Digest.EMPTY;

    StateProof(NodeId self, OpenTopic topic, Inquiry inquiry) {
        this.self = self;
        this.topic = topic;
        this.replica = topic.replica();
        this.isOfOurs = inquiry == Inquiry.MEMBER_HOLDS_OURS;
        this.byWatermarks = replica.holdsEvents();
    }

    /** Begins with the present state. If the member has confirmed an earlier one, only later writes are asked about. */
    void begin() {
        answered = false;
        if (!isOfOurs) {
            compared = 0;
        } else if (byWatermarks) {
            Digest now = replica.held().toCover();
            lackingWatermarks.putAll(now.where((origin, watermark) -> watermark > begunWith.watermark(origin))
                    .watermarks());
            begunWith = now;
            compared = KeyRanges.POSITIONS;
        } else {
            WrittenKeys written = replica.held().written();
            compared = begunAt != NONE && written.readSince(begunAt, this::addLastWriteOf) ? KeyRanges.POSITIONS : 0;
            begunAt = written.position();
        }
    }

    private void addLastWriteOf(long keyHash) {
        lacking.computeIfAbsent(keyHash, replica.held()::last);
    }

    /** Discards all evidence and begins again, since the member has closed the replica to which it belonged. */
    void restart() {
        theirReplica = NONE;
        begunAt = NONE;
        begunWith = Digest.EMPTY;
        lacking.clear();
        lackingWatermarks.clear();
        begin();
    }

    boolean isComplete() {
        return answered && compared == KeyRanges.POSITIONS && lacking.isEmpty() && lackingWatermarks.isEmpty();
    }

    /** Whether the next step is to compare keys. */
    private boolean isComparing() {
        return !byWatermarks && compared < KeyRanges.POSITIONS && lacking.size() < MAX_LACKING;
    }

    /** Whether the next step is an exchange that asks for the digest of the member. */
    boolean needsDigest() {
        return byWatermarks && !isOfOurs && answered;
    }

    /** Whether nothing is to be done but to wait for writes to arrive at this node. */
    boolean isWaitingHere() {
        return !isOfOurs && !isComparing() && !(lacking.isEmpty() && lackingWatermarks.isEmpty());
    }

    /**
     * Returns the next question. If this node lacks the writes, it asks whether the member still holds them.
     *
     * @param isRepeated whether the member has lacked writes at the last question
     */
    ReceiptRequest question(long number, int bytes, boolean isRepeated) {
        if (isComparing()) {
            KeyRanges ranges = theirReplica == NONE
                    ? new KeyRanges(replica.fingerprint().state(), 0, 1, List.of())
                    : KeyComparison.page(replica, compared);
            return new ReceiptRequest(number, topic.name(), self, 0, List.of(), ranges, null);
        }
        if (isOfOurs && isRepeated) {
            dropWithdrawn();
        }
        Map.Entry<NodeId, Long> watermark = isOfOurs ? lackingWatermarks.firstEntry() : null;
        if (watermark != null) {
            return new ReceiptRequest(number, topic.name(), watermark.getKey(), watermark.getValue());
        }
        List<HashedWrite> writes = KeyComparison.fitting(lacking.values(), bytes);
        if (!isOfOurs) {
            writes = writes.stream().map(StateProof::unlessPurged).toList();
        }
        return new ReceiptRequest(number, topic.name(), self, 0, writes, null, null);
    }

    /** Returns the write in the form in which a node that has purged it does not hold it. */
    private static HashedWrite unlessPurged(HashedWrite write) {
        return new HashedWrite(write.keyHash(), write.version(), false);
    }

    /** Writes that this node has purged, or dated again after a clock fault, will never reach the member. */
    private void dropWithdrawn() {
        lacking.values().removeIf(write -> !topic.holds(unlessPurged(write)));
        lacking.replaceAll((keyHash, write) -> replica.held().named(keyHash, write.version()));
        if (byWatermarks) {
            lowerWatermarksTo(replica.held().toCover());
        }
    }

    /** Reads the answer of a member that has the topic open. */
    void read(ReceiptRequest question, ReceiptAnswer answer) {
        KeyFindings found = answer.keys();
        if (found == null && answer.receipt() != Receipt.HELD) {
            return;
        }
        if (found == null ? !byWatermarks : theirReplica != NONE && theirReplica != found.replica()) {
            byWatermarks |= found == null;
            restart();
            return;
        }
        answered = true;
        if (answer.receipt() == Receipt.HELD) {
            lackingWatermarks.remove(question.origin(), question.upTo());
        }
        if (found != null) {
            theirReplica = found.replica();
            readKeys(question, found);
        }
    }

    private void readKeys(ReceiptRequest question, KeyFindings found) {
        KeyRanges page = question.ranges();
        if (page != null) {
            List<HashedWrite> writes = isOfOurs
                    ? KeyComparison.lackingThere(replica, page, found)
                    : found.writes().stream()
                            .filter(write -> !topic.holds(write))
                            .toList();
            writes.forEach(write -> lacking.putIfAbsent(write.keyHash(), write));
            compared = Math.min(KeyRanges.POSITIONS, Math.max(compared, found.comparedUpTo()));
        }
        BitSet lackingThere = found.marked();
        for (int i = 0; i < question.writes().size(); i++) {
            // Our write is settled when the member has it; a write of the member, when the member has withdrawn it.
            if (lackingThere.get(i) != isOfOurs) {
                lacking.remove(question.writes().get(i).keyHash());
            }
        }
    }

    /** Reads the digest of the member. A later digest only shows which origins the member has retired meanwhile. */
    void readDigest(Digest theirs) {
        if (compared == 0) {
            lackingWatermarks.putAll(theirs.watermarks());
            compared = KeyRanges.POSITIONS;
        }
        lowerWatermarksTo(theirs);
    }

    private void lowerWatermarksTo(Digest held) {
        lackingWatermarks.replaceAll((origin, watermark) -> Math.min(watermark, held.watermark(origin)));
    }

    /** Removes writes that have arrived at this node, up to the first that has not. */
    void noteArrivals() {
        if (!isOfOurs) {
            Iterator<HashedWrite> writes = lacking.values().iterator();
            while (writes.hasNext() && topic.holds(writes.next())) {
                writes.remove();
            }
            lackingWatermarks.entrySet().removeIf(next -> replica.watermark(next.getKey()) >= next.getValue());
        }
    }

    /** Returns the writes of this node that the member has said it lacks, or has not been asked about yet. */
    Collection<HashedWrite> lackingThere() {
        return isOfOurs ? lacking.values() : List.of();
    }

    /** Returns the writes of the member that this node lacks. */
    Collection<HashedWrite> lackingHere() {
        lacking.values().removeIf(topic::holds);
        return lacking.values();
    }
}
