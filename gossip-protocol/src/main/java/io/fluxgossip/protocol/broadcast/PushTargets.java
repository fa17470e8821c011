package io.fluxgossip.protocol.broadcast;

import io.fluxgossip.model.Mode;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.Counter;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.context.Timer;
import io.fluxgossip.protocol.link.ConnectionPool;
import io.fluxgossip.protocol.link.Outbox;
import io.fluxgossip.protocol.link.PeerLink;
import io.fluxgossip.protocol.message.Message.Announce.Purpose;
import io.fluxgossip.protocol.topic.AdaptiveWindow;
import io.fluxgossip.protocol.topic.OpenTopic;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * Queues pushes, announcements and prunes for the peers that a {@link Strategy} has selected, opening connections
 * where necessary. A push is queued only as a <i>cursor</i>: the timestamp up to which the peer is assumed to
 * hold a history. {@link PushScheduler} computes the content when the connection can send.
 *
 * <p>A topic may have a <i>window</i>: a time for which changes are collected, so that one push carries them all.
 * Its cursors are <i>released</i> for sending when the window ends, or at once if it has none. In adaptive mode,
 * this class also records how often connections are busy, from which {@link AdaptiveWindow} computes the window.
 */
public final class PushTargets {

    private final CoreContext context;
    private final ConnectionPool links;
    private final Outbox outbox;

    /** For each topic with a running window, the peers that are pushed to when it ends. */
    private final Map<String, Set<NodeId>> waitingByTopic = new HashMap<>();

    public PushTargets(CoreContext context, ConnectionPool links, Outbox outbox) {
        this.context = context;
        this.links = links;
        this.outbox = outbox;
    }

    /**
     * Schedules a push of the writes of an origin after {@code cursor}, if there are any. An existing cursor of the
     * peer stays where it is.
     *
     * @param changes the number of new writes, for the count of writes that were superseded before their push
     */
    void schedulePush(NodeId peer, OpenTopic topic, NodeId origin, long cursor, int changes) {
        schedule(peer, topic, origin, cursor, changes, topic.mode().windowMillis(origin.equals(topic.writer())));
    }

    /** Works as {@link #schedulePush}, but without a window, since the writer has waited for that. */
    void relay(NodeId peer, OpenTopic topic, NodeId origin, long cursor, int changes) {
        schedule(peer, topic, origin, cursor, changes, 0);
    }

    private void schedule(NodeId peer, OpenTopic topic, NodeId origin, long cursor, int changes, long windowMillis) {
        PeerLink link = links.to(peer);
        if (topic.readers().mayBeRefusedBy(peer, origin)) {
            offer(peer, topic, origin, cursor);
        } else if (cursor < topic.replica().watermark(origin)) {
            link.pushes().extend(topic.name(), origin, cursor, changes);
            releaseAfterWindow(link, topic, windowMillis);
        }
    }

    /** Pushes the writes of an origin after a timestamp, even if they were sent before, and without a window. */
    public void resend(NodeId peer, OpenTopic topic, NodeId origin, long after) {
        if (topic.readers().mayBeRefusedBy(peer, origin)) {
            offer(peer, topic, origin, after);
            return;
        }
        PeerLink link = links.to(peer);
        link.pushes().lower(topic.name(), origin, after);
        link.pushes().release(topic.name());
        outbox.wake(link);
    }

    /** Queues an announcement: this node's watermark of an origin, without the entries. */
    public void announce(NodeId peer, OpenTopic topic, NodeId origin) {
        outbox.announce(links.to(peer), topic.name(), origin, Purpose.REPORT);
    }

    /** Lets a peer fetch the writes of an origin after {@code cursor}, if there are any and it lacks them. */
    void offer(NodeId peer, OpenTopic topic, NodeId origin, long cursor) {
        if (cursor < topic.replica().watermark(origin)) {
            outbox.announce(links.to(peer), topic.name(), origin, Purpose.OFFER);
        }
    }

    /** Queues a prune: a request that the peer stop pushing this topic to this node. */
    void prune(NodeId peer, OpenTopic topic) {
        PeerLink link = links.to(peer);
        link.pushes().prune(topic.name());
        outbox.wake(link);
    }

    /** Releases the cursors of a topic when its window ends, or at once if {@code windowMillis} is 0. */
    private void releaseAfterWindow(PeerLink link, OpenTopic topic, long windowMillis) {
        if (windowMillis == 0) {
            release(link, topic);
            return;
        }
        Set<NodeId> waiting = waitingByTopic.computeIfAbsent(topic.name(), unknown -> new LinkedHashSet<>());
        boolean startsWindow = waiting.add(link.peer()) && waiting.size() == 1;
        if (startsWindow) {
            context.arm(Timer.of(Timer.Kind.WINDOW, topic.name()), windowMillis);
        }
    }

    /** Releases the cursors of all peers that have waited for the end of this topic's window. */
    public void endWindow(OpenTopic topic) {
        Set<NodeId> waiting = waitingByTopic.remove(topic.name());
        if (waiting == null) {
            return;
        }
        for (NodeId peer : waiting) {
            PeerLink link = links.find(peer);
            if (link != null) {
                release(link, topic);
            }
        }
    }

    private void release(PeerLink link, OpenTopic topic) {
        link.pushes().release(topic.name());
        outbox.wake(link);
        if (topic.mode().current() instanceof Mode.Adaptive && link.isUp()) {
            topic.mode().adaptiveWindow().recordAttempt(link.pushes().isReady());
            topic.mode().adaptiveWindow().scheduleAdjustment();
        }
    }

    /** Widens or narrows the window of an adaptive topic, depending on how often its connections were busy. */
    public void adaptWindow(OpenTopic topic) {
        AdaptiveWindow window = topic.mode().adaptiveWindow();
        window.onTimer();
        if (topic.mode().current() instanceof Mode.Adaptive adaptive) {
            long before = window.windowMillis();
            if (window.adjust(adaptive.worstLatency().toMillis())) {
                context.count(window.windowMillis() > before ? Counter.WINDOWS_WIDENED : Counter.WINDOWS_NARROWED, 1);
                context.add(new Effect.WindowChanged(topic.name(), window.windowMillis()));
            }
            if (window.windowMillis() > 0) {
                topic.mode().adaptiveWindow().scheduleAdjustment();
            }
        }
    }

    void onLinkRemoved(PeerLink link) {
        waitingByTopic.values().forEach(waiting -> waiting.remove(link.peer()));
    }

    void onTopicClosed(OpenTopic topic) {
        waitingByTopic.remove(topic.name());
    }
}
