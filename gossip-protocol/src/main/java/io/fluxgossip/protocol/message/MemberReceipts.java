package io.fluxgossip.protocol.message;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Receipt;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The answers that a <i>collector</i> has received from all members about its whole state, for a node that would
 * otherwise ask each of them itself. Part of the protocol, not for applications.
 *
 * @param membersHash a hash of the collector and its members; the bits apply only on a node that sees the same ones
 * @param held a bit for each of these nodes that holds the state, in the order of their ids, lowest bit first
 * @param notOpen a bit for each one that does not have the topic open
 */
public record MemberReceipts(long membersHash, Bytes held, Bytes notOpen) {

    public MemberReceipts {
        Objects.requireNonNull(held, "held");
        Objects.requireNonNull(notOpen, "notOpen");
    }

    /** Encodes the receipts of these nodes, which are in ascending order. Other receipts than the two are left out. */
    public static MemberReceipts of(long membersHash, List<NodeId> nodes, Map<NodeId, Receipt> receipts) {
        BitSet held = new BitSet();
        BitSet notOpen = new BitSet();
        for (int i = 0; i < nodes.size(); i++) {
            held.set(i, receipts.get(nodes.get(i)) == Receipt.HELD);
            notOpen.set(i, receipts.get(nodes.get(i)) == Receipt.NOT_OPEN);
        }
        return new MemberReceipts(membersHash, Bytes.wrap(held.toByteArray()), Bytes.wrap(notOpen.toByteArray()));
    }

    /** Returns the receipts by node, given the nodes that have the hash in ascending order. */
    public Map<NodeId, Receipt> byNode(List<NodeId> nodes) {
        BitSet heldBits = BitSet.valueOf(held.toArray());
        BitSet notOpenBits = BitSet.valueOf(notOpen.toArray());
        Map<NodeId, Receipt> receipts = new LinkedHashMap<>();
        for (int i = 0; i < nodes.size(); i++) {
            if (heldBits.get(i) || notOpenBits.get(i)) {
                receipts.put(nodes.get(i), heldBits.get(i) ? Receipt.HELD : Receipt.NOT_OPEN);
            }
        }
        return receipts;
    }
}
