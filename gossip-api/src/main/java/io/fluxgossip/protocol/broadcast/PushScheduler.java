package io.fluxgossip.protocol.broadcast;

import io.fluxgossip.model.Digest;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.Counter;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.link.ConnectionPool;
import io.fluxgossip.protocol.link.Outbox;
import io.fluxgossip.protocol.link.PeerLink;
import io.fluxgossip.protocol.link.PushQueue;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.Run;
import io.fluxgossip.protocol.receipt.Receipts;
import io.fluxgossip.protocol.topic.OpenTopic;
import io.fluxgossip.protocol.topic.Topics;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Decides when and to which peers changes are pushed in sync mode. A change only moves cursors and marks connections;
 * the message is computed when a connection can send.
 *
 * <p>Invariant: at most one push per connection waits for the socket. So only the newest entry of each key is sent, and
 * a slow peer needs no memory.
 */
public final class PushScheduler {

    private final CoreContext context;
    private final Topics topics;
    private final ConnectionPool links;
    private final Outbox outbox;
    private final PushTargets targets;
    private final PullRequests pulls;
    private final Map<String, Strategy> strategies = new HashMap<>();
    private final RequiredPeers needs = new RequiredPeers();
    private final OutgoingNotices notices;
    private final TrailingAnnouncements trailing;

    public PushScheduler(
            CoreContext context,
            Topics topics,
            ConnectionPool links,
            Outbox outbox,
            PushTargets targets,
            PullRequests pulls,
            Receipts questions) {
        this.context = context;
        this.topics = topics;
        this.links = links;
        this.outbox = outbox;
        this.targets = targets;
        this.pulls = pulls;
        this.notices = new OutgoingNotices(context, topics, this::strategyOf, questions);
        this.trailing = new TrailingAnnouncements(context, this::strategyOf);
    }

    // Strategies

    private Strategy strategyOf(OpenTopic topic) {
        return Objects.requireNonNull(strategies.get(topic.name()), "a topic that is open has a strategy");
    }

    /** Selects the strategy for the current mode of a topic. */
    public void choose(OpenTopic topic) {
        topic.missingUpdates().waitAsUsual();
        strategies.put(
                topic.name(),
                topic.dissemination().read(new Strategies(context, topic.holders(), links, topic, targets, pulls)));
    }

    /** The peers that topics in sync mode need a connection to. */
    public List<List<NodeId>> needs() {
        return needs.review(topic ->
                topic.mode().pushes() && !topic.isBuiltIn() ? strategyOf(topic).needs() : List.of());
    }

    /** Reviews the connections that a topic needs, after a change of its mode or its holders. */
    public void needsChanged(OpenTopic topic) {
        needs.changed(topic);
        links.needsChanged();
    }

    public void membersChanged() {
        for (OpenTopic topic : topics.all()) {
            strategyOf(topic).membersChanged();
            needsChanged(topic);
        }
    }

    /** The next round of rumors is due. */
    public void rumorsDue(OpenTopic topic) {
        strategyOf(topic).rumorsDue();
    }

    /** A peer has pushed segments that contained nothing new. */
    public void stale(PeerLink from, OpenTopic topic, List<Run> known) {
        if (topic.mode().pushes() && !known.isEmpty()) {
            strategyOf(topic).stale(from, known);
        }
    }

    /** Stops pushing a topic to a peer that has asked for that. */
    public void pruned(NodeId from, OpenTopic topic) {
        strategyOf(topic).pruned(from);
    }

    /**
     * A peer has opened this topic, or has closed it: updates are sent to nodes that have it open. Peers that take its
     * place in the strategy may lack updates that only it has received, so they are compared with.
     */
    public void noteOpen(NodeId peer, OpenTopic topic, boolean isOpen) {
        if (topic.noteOpen(peer, isOpen)) {
            Set<NodeId> before = Set.copyOf(strategyOf(topic).needs());
            strategyOf(topic).membersChanged();
            needsChanged(topic);
            strategyOf(topic).needs().stream()
                    .filter(needed -> !before.contains(needed) && !isOpen)
                    .forEach(needed -> pulls.ask(needed, topic.compareOutright()));
        }
    }

    /** Resumes pushing a topic to a peer that has asked for that. */
    public void grafted(NodeId from, OpenTopic topic) {
        strategyOf(topic).grafted(from);
    }

    /** Requests updates that peers have announced and that have not arrived in time. */
    public void lookForOverdue(OpenTopic topic) {
        topic.missingUpdates().look(strategyOf(topic)::overdue);
    }

    /** Announces the histories of a topic that have not gone on for a while. */
    public void announceTrailing(OpenTopic topic) {
        trailing.announce(topic);
    }

    /** A topic was closed: nothing of it is sent any more, and connected peers are informed. */
    public void closed(OpenTopic topic) {
        strategies.remove(topic.name());
        needs.forget(topic);
        trailing.forget(topic);
        targets.closed(topic);
        for (PeerLink link : links.up()) {
            if (topic.mayRead(link.peer())) {
                send(link.peer(), new Message.Prune(topic.name(), true));
            }
        }
    }

    // What there is to spread

    /** Local writes extended our own history. */
    public void written(OpenTopic topic, long before, int changes) {
        if (topic.mode().pushes()) {
            strategyOf(topic).written(before, changes);
            trailing.noteSpread(topic, topic.writer(), null);
        }
    }

    /**
     * A segment of a peer has extended the history of an origin from {@code before}, or has shown what the peer holds
     * of it.
     */
    public void received(OpenTopic topic, NodeId origin, long before, int changes, RunSource source) {
        long watermark = topic.replica().watermark(origin);
        PeerLink from = source.peer() == null ? null : links.find(source.peer());
        if (from != null) {
            from.pushes().raise(topic.name(), origin, source.known(), watermark);
        }
        if (watermark > before && topic.mode().pushes()) {
            Strategy strategy = strategyOf(topic);
            strategy.extended(origin, before, changes, source);
            if (strategy.announcesOthers()) {
                trailing.noteSpread(topic, origin, source.peer());
            }
        }
    }

    /** A peer has announced how much it holds. */
    public void announced(OpenTopic topic, Message.Announce announce, PeerLink from) {
        Digest held = announce.held();
        held.watermarks()
                .forEach((origin, known) -> from.pushes()
                        .raise(topic.name(), origin, known, topic.replica().watermark(origin)));
        if (topic.mode().pushes()) {
            strategyOf(topic).announced(from, held, announce.hops());
        } else {
            pulls.pullMissing(from.peer(), topic, held);
        }
    }

    /** Sends a message to a peer ahead of all pushes. */
    public void send(NodeId peer, Message.Notice urgent) {
        outbox.send(peer, urgent);
    }

    /**
     * The peer holds no more of these origins than this, so the cursors move back. If it needs the same entries again
     * and again, they are sent less and less often, since it seems to refuse them.
     */
    public void sendLacking(PeerLink link, OpenTopic topic, Digest lacking) {
        PushQueue queue = link.pushes();
        queue.sendCursors(topic.name());
        lacking.watermarks().forEach((origin, theirs) -> {
            boolean more = topic.replica().watermark(origin) > theirs;
            if (more && queue.isWorthSending(topic.name(), origin, theirs)) {
                queue.lower(topic.name(), origin, theirs);
            }
        });
        queue.release(topic.name());
        outbox.wake(link);
    }

    /** Sends a peer what it lacks; with {@code leavesFresh}, except for recent writes whose pushes are on their way. */
    public void sendLacking(PeerLink link, OpenTopic topic, Digest lacking, boolean leavesFresh) {
        sendLacking(link, topic, leavesFresh ? topic.missingUpdates().leaveFresh(lacking) : lacking);
    }

    // Links

    public void linkReady(PeerLink link) {
        link.pushes().becomeReady();
        if (notices.mayHaveNext(link)) {
            outbox.wake(link);
        } else {
            link.pushes().noteChosen(false);
        }
    }

    public void linkGone(PeerLink link) {
        outbox.forget(link);
        targets.linkGone(link);
    }

    /** Sends the next message on each marked connection that has room. */
    public void flush() {
        notices.begin();
        for (PeerLink link : outbox.woken()) {
            if (link.pushes().isReady()) {
                Message.Notice next = notices.next(link);
                if (next != null) {
                    send(link, next);
                }
            }
        }
        outbox.clear();
    }

    private void send(PeerLink link, Message.Notice notice) {
        links.used(link);
        link.pushes().noteSent(context.nowMillis(), notice instanceof Message.Push);
        if (notice instanceof Message.Push push) {
            context.count(Counter.PUSHES_SENT, 1);
            context.count(Counter.ENTRIES_PUSHED, push.delta().entryCount());
        } else {
            context.count(Counter.ANNOUNCEMENTS_SENT, 1);
        }
        context.add(new Effect.Send(link.peer(), notice));
    }
}
