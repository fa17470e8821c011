package io.fluxgossip.protocol.context;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Receipt;
import io.fluxgossip.protocol.message.MemberState;
import io.fluxgossip.protocol.message.Message;
import java.util.Collections;
import java.util.Set;

/**
 * The rules for members of the <i>baselines</i>, or released versions, that announce no {@link Capabilities}: those
 * before {@code 4bcb561e}.
 *
 * <ul>
 *   <li>{@code 2cb75d5} and {@code 76dcdc21} relay receipt requests and compare keys. A member that announces nothing
 *       is assumed to be one of them.
 *   <li>{@code c2d4ab5} and {@code 87228bc} do neither. They are recognized by their first answer to a receipt request
 *       that needs one of the two.
 *   <li>Only {@code 76dcdc21} lists its topics, and leaves observers out of the size of the cluster.
 *   <li>{@code c2d4ab5} pushes along a tree from 17 members on, and the others from 33.
 * </ul>
 */
public final class LegacyPeers {

    private static final Capabilities NEWER = new Capabilities(Capabilities.RELAYS | Capabilities.COMPARES_KEYS);
    private static final Capabilities OLDER = new Capabilities(0);

    private static final int MAX_REMEMBERED = 4_096;

    private final Set<NodeId> older = Collections.newSetFromMap(new RecentMap<>(MAX_REMEMBERED));

    /** Returns the capabilities of a member with this state. */
    public Capabilities capabilitiesOf(MemberState member) {
        if (member.capabilities() != 0) {
            return new Capabilities(member.capabilities());
        }
        return older.contains(member.member()) ? OLDER : NEWER;
    }

    /**
     * Examines the answer to a receipt request. An older baseline answers itself where it should relay, and confirms
     * without findings about keys.
     *
     * @param peer the sender of the answer
     * @param target the member that the request was meant for
     */
    public void onReceiptAnswer(NodeId peer, NodeId target, Message.ReceiptAnswer answer) {
        if (!answer.relayed() && !peer.equals(target)) {
            older.add(peer);
        } else if (answer.receipt() == Receipt.HELD && answer.keys() == null) {
            older.add(target);
        }
    }

    /** Returns whether the answer to a request for topics comes from a baseline that cannot list them. */
    public static boolean cannotListTopics(Message.Answer answer) {
        return answer.topics() == null;
    }
}
