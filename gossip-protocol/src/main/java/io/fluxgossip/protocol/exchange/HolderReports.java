package io.fluxgossip.protocol.exchange;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.broadcast.PushScheduler;
import io.fluxgossip.protocol.confirmation.Confirmations;
import io.fluxgossip.protocol.link.ConnectionPool;
import io.fluxgossip.protocol.link.PeerLink;
import io.fluxgossip.protocol.membership.Peers;
import io.fluxgossip.protocol.message.DigestRequest;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.topic.Holders;
import io.fluxgossip.protocol.topic.NotOpenReplies;
import io.fluxgossip.protocol.topic.OpenTopic;
import io.fluxgossip.protocol.topic.Topics;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Sends and receives the statements whether a node has a topic open, and keeps the {@link Holders} of each topic up to
 * date. A request about a topic says that its sender holds it. The answer names the requested topics that are not open,
 * and a prune does so after a push or when a topic is closed.
 */
public final class HolderReports {

    private final Peers peers;
    private final Topics topics;
    private final ConnectionPool links;
    private final NotOpenReplies notOpenReplies;
    private final PushScheduler pushScheduler;
    private final Confirmations confirmations;

    /** The topics that some node lacks or may only read. In most clusters there are none. */
    private final Set<OpenTopic> partial = new LinkedHashSet<>();

    public HolderReports(
            Peers peers,
            Topics topics,
            ConnectionPool links,
            NotOpenReplies notOpenReplies,
            PushScheduler pushScheduler,
            Confirmations confirmations) {
        this.peers = peers;
        this.topics = topics;
        this.links = links;
        this.notOpenReplies = notOpenReplies;
        this.pushScheduler = pushScheduler;
        this.confirmations = confirmations;
    }

    /** Returns the open topics that some node lacks or may only read. */
    Set<OpenTopic> partialTopics() {
        return partial;
    }

    /** Returns the names of the open topics that a peer lacks. */
    Set<String> lackedBy(NodeId peer) {
        return partial.isEmpty()
                ? Set.of()
                : partial.stream()
                        .filter(topic -> topic.holders().lacks(peer) && !topic.isBuiltIn())
                        .map(OpenTopic::name)
                        .collect(Collectors.toSet());
    }

    // What this node says

    /** Tells a peer by a prune that a topic is not open here. */
    void deny(NodeId peer, String topic) {
        notOpenReplies.add(peer, topic);
        pushScheduler.sendUrgent(peer, new Message.Prune(topic, /* closed= */ true));
    }

    /** Records that an answer names these topics as not open. */
    void onDeniedInAnswer(NodeId peer, List<String> notOpen) {
        notOpen.forEach(topic -> notOpenReplies.add(peer, topic));
    }

    public void onTopicOpened(OpenTopic topic) {
        takeBackNotOpenReplies(topic, peers.all());
    }

    /** Notifies the connected peers. Other holders learn it from the answer to their next message about the topic. */
    public void onTopicClosed(OpenTopic topic) {
        partial.remove(topic);
        for (PeerLink link : links.up()) {
            if (topic.mayRead(link.peer()) && topic.holders().mayHold(link.peer())) {
                deny(link.peer(), topic.name());
            }
        }
    }

    /** A member that returns may have kept this node as a member, and so its replies that topics are not open. */
    public void onMembersChanged() {
        notOpenReplies.forgetDeparted();
        topics.all().forEach(topic -> takeBackNotOpenReplies(topic, peers.arrived()));
    }

    private void takeBackNotOpenReplies(OpenTopic topic, List<NodeId> candidates) {
        List<NodeId> denied = notOpenReplies.possiblyDenied(topic.name(), candidates);
        boolean needsQuestions = topic.holders().areFew() || !denied.isEmpty();
        denied.forEach(topic.holders()::doubt);
        if (needsQuestions) {
            confirmations.findHolders(topic);
        }
        updatePartial(topic);
    }

    // What peers say

    /** Asks a peer again that has sent a push or an announcement, although it was known to lack the topic. */
    void doubtIfLacking(NodeId peer, OpenTopic topic) {
        if (topic.holders().lacks(peer)) {
            doubt(peer, topic);
        }
    }

    private void doubt(NodeId peer, OpenTopic topic) {
        topic.holders().doubt(peer);
        confirmations.findHolders(topic);
    }

    /** Records what the answer to an exchange says about each requested topic. */
    void onAnswer(NodeId peer, List<DigestRequest> requests, Message.Answer answer) {
        Set<String> notOpen = answer.notOpen().isEmpty() ? Set.of() : Set.copyOf(answer.notOpen());
        for (DigestRequest request : requests) {
            OpenTopic topic = topics.get(request.topic());
            Holders holders = topic.holders();
            if (notOpen.contains(topic.name())) {
                confirmations.onTopicClosedAt(peer, topic.name());
                if (holders.holds(peer) && !holders.isDoubted(peer)) {
                    doubt(peer, topic); // The request by which the peer has opened it may have overtaken this answer.
                } else {
                    set(peer, topic, /* isOpen= */ false);
                }
            } else if (topic.mayRead(peer)) {
                set(peer, topic, /* isOpen= */ true);
            }
        }
    }

    /** Records whether a node has a topic open, and passes that on if it is news. */
    public void set(NodeId node, OpenTopic topic, boolean isOpen) {
        Holders holders = topic.holders();
        boolean wereFew = holders.areFew();
        boolean wasRecipient = !holders.lacks(node);
        boolean wasExpected = holders.isExpectedToHold(node);
        if (!topic.setOpenAtPeer(node, isOpen)) {
            return;
        }
        if (wasRecipient != isOpen || wasExpected != isOpen) {
            pushScheduler.onHoldersChanged(topic, /* isLoss= */ !isOpen, /* isExpected= */ wasExpected == isOpen);
        }
        if (holders.areFew() && !wereFew) {
            confirmations.findHolders(topic);
        }
        confirmations.onHoldersChanged(node, topic);
        updatePartial(topic);
    }

    private void updatePartial(OpenTopic topic) {
        if (topic.holders().isLackedByAny() || topic.readers().exist()) {
            partial.add(topic);
        } else {
            partial.remove(topic);
        }
    }
}
