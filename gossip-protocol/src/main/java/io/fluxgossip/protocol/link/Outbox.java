package io.fluxgossip.protocol.link;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.FollowUp;
import io.fluxgossip.protocol.context.SmallList;
import io.fluxgossip.protocol.membership.MemberMessenger;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.Message.Announce.Purpose;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Collects, during an input, the connections that may have a message to send and the peers that are to be probed. Both
 * are served at the end of the input.
 */
public final class Outbox implements MemberMessenger {

    private final CoreContext context;
    private final ConnectionPool links;
    private final Set<PeerLink> woken = new LinkedHashSet<>();
    private final SmallList<NodeId> contacts = new SmallList<>();

    public Outbox(CoreContext context, ConnectionPool links) {
        this.context = context;
        this.links = links;
    }

    /** Marks a connection that may have a message to send. One without room is marked when it has room again. */
    public void wake(PeerLink link) {
        if (link.pushes().isReady()) {
            woken.add(link);
            context.defer(FollowUp.PUSHES);
        }
    }

    /** Marks the link to a peer, which need not be connected yet. */
    public void wake(NodeId peer) {
        wake(links.to(peer));
    }

    /** Queues an announcement of this node's watermark of an origin. */
    public void announce(PeerLink link, String topic, NodeId origin, Purpose purpose) {
        link.pushes().announce(topic, origin, purpose);
        wake(link);
    }

    @Override
    public void renewIfSilent(NodeId peer, long sinceMillis) {
        links.renewIfSilent(peer, sinceMillis);
    }

    @Override
    public void send(NodeId peer, Message.Notice notice) {
        PeerLink link = links.to(peer);
        link.pushes().addUrgent(notice);
        wake(link);
    }

    @Override
    public void contact(NodeId peer) {
        contacts.add(peer);
        context.defer(FollowUp.CONTACTS);
    }

    @Override
    public void connectOrContact(NodeId peer) {
        if (links.expect(peer).isUp()) {
            contact(peer);
        }
    }

    @Override
    public void redial(NodeId peer) {
        links.redial(peer);
    }

    @Override
    public List<NodeId> connectedPeers() {
        return links.up().stream().map(PeerLink::peer).toList();
    }

    /** Returns the marked connections, until {@link #clear}. */
    public Set<PeerLink> woken() {
        return woken;
    }

    public void clear() {
        woken.clear();
    }

    /** Removes the mark of a connection that has closed. */
    public void forget(PeerLink link) {
        woken.remove(link);
    }

    /** Removes and returns the peers that are to be probed. */
    public List<NodeId> takeContacts() {
        return contacts.drain();
    }
}
