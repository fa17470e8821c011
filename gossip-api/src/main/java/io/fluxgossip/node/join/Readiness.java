package io.fluxgossip.node.join;

import io.fluxgossip.model.Digest;
import io.fluxgossip.model.MemberStatus;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.node.connection.Connections;
import io.fluxgossip.node.connection.ExchangeObserver;
import io.fluxgossip.node.connection.Session;
import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.node.member.Inquiries;
import io.fluxgossip.node.member.Members;
import io.fluxgossip.protocol.GossipCore;
import io.fluxgossip.protocol.StateQuery;
import io.fluxgossip.protocol.context.Inquiry;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.store.Replica;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Determines when this node holds what every connected member held when a topic was opened. Regular exchanges show and
 * fetch most of that. Members are asked for the rest when a caller waits for the topic. Used within the loop.
 */
public final class Readiness implements ExchangeObserver {

    private static final long REVIEW_MILLIS = 10;

    /**
     * Time after which members are asked about a topic without a waiting caller. A starting cluster is spared these
     * messages, and the first conditional write need not wait for them later, even if the node is cut off by then.
     */
    private static final long UNWANTED_MILLIS = 60_000;

    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(2);

    /**
     * Time after which a member that holds more is asked again. The histories of nodes that have left are combined, and
     * an earlier answer may list histories that no longer exist.
     */
    private static final long REPEAT_MILLIS = 1_000;

    /** How long to wait for a connection to members that this node knows only by name. */
    private static final long MEETING_MILLIS = 1_000;

    /** How long to wait for members that are alive and not connected: their connection may have broken. */
    private static final long RECONNECT_MILLIS = 10_000;

    private final Loop loop;
    private final GossipCore core;
    private final Connections connections;
    private final Members members;
    private final Joining joining;
    private final Inquiries inquiries;
    private final int maxLinks;

    /** Topics that are not ready, by name. */
    private final Map<String, Wait> waits = new LinkedHashMap<>();

    /** Topics that are not open yet, and for which a caller waits already. */
    private final Set<String> wantedEarly = new HashSet<>();

    /** Peers that owe an answer. */
    private final Set<NodeId> asked = new HashSet<>();

    private boolean armed;

    /** Whether {@link #askAboutAll} is scheduled. */
    private boolean armedForUnwanted;

    /** @param maxLinks connections that this node keeps: in larger clusters not all members are connected */
    public Readiness(
            Loop loop,
            GossipCore core,
            Connections connections,
            Members members,
            Joining joining,
            Inquiries inquiries,
            int maxLinks) {
        this.inquiries = inquiries;
        this.loop = loop;
        this.core = core;
        this.connections = connections;
        this.members = members;
        this.joining = joining;
        this.maxLinks = maxLinks;
    }

    /** A topic that is not ready. */
    private final class Wait {

        private final String topic;
        private final Replica replica;
        private final long openedMillis;
        private final Runnable ready;

        /** Whether a caller waits for the topic, so that members are asked. */
        private boolean wanted;

        /** Since when this node belongs to a cluster and has the topic open; 0 before. */
        private long sinceMillis;

        /** The members that hold more than this node. */
        private final Map<NodeId, Ahead> ahead = new HashMap<>();

        private final Set<NodeId> caughtUp = new HashSet<>();

        /** The members whose digest is covered, although this node may lack successors of their entries. */
        private final Set<NodeId> doubtful = new TreeSet<>();

        /** Compares keys with these members. */
        private final Inquiries.Wait keys;

        Wait(String topic, Replica replica, long openedMillis, Runnable ready) {
            this.topic = topic;
            this.replica = replica;
            this.openedMillis = openedMillis;
            this.ready = ready;
            this.keys = inquiries.create(topic, Inquiry.WE_HOLD_MEMBERS, results -> {});
        }

        void note(NodeId member, StateQuery.Held held, long nowMillis) {
            if (held.digest() == null) {
                ahead.remove(member);
                caughtUp.add(member);
            } else if (!caughtUp.contains(member) && !doubtful.contains(member)) {
                ahead.put(member, new Ahead(held.digest(), held, nowMillis));
            }
        }

        /** Refused entries and expired events are not waited for, so for them a covered digest is enough. */
        void compare() {
            ahead.entrySet().removeIf(member -> {
                boolean isCovered = replica.behind(member.getValue().held).isEmpty();
                if (isCovered) {
                    boolean isEnough = replica.holdsEvents()
                            || replica.lacksRefused()
                            || member.getValue().answer.isProvenBy(replica);
                    (isEnough ? caughtUp : doubtful).add(member.getKey());
                }
                return isCovered;
            });
            if (wanted && !doubtful.isEmpty()) {
                keys.ask(doubtful);
                doubtful.stream().filter(keys::isSettled).forEach(caughtUp::add);
            }
        }

        boolean hasAsked(NodeId member, long nowMillis) {
            Ahead answer = ahead.get(member);
            return caughtUp.contains(member)
                    || doubtful.contains(member)
                    || (answer != null && nowMillis - answer.atMillis < REPEAT_MILLIS);
        }
    }

    /** What a member held when it was asked last. */
    private record Ahead(Digest held, StateQuery.Held answer, long atMillis) {}

    /**
     * A topic has been opened.
     *
     * @param ready runs once, unless the topic is closed before
     */
    public void opened(String topic, Replica replica, Runnable ready) {
        Wait wait = new Wait(topic, replica, loop.now(), ready);
        waits.put(topic, wait);
        endIfReady(List.of(wait));
        if (wantedEarly.remove(topic)) {
            ask(wait);
        }
        if (!armedForUnwanted) {
            armedForUnwanted = true;
            loop.later(() -> loop.submit(this::askAboutAll), UNWANTED_MILLIS);
        }
    }

    public void closed(String topic) {
        Wait wait = waits.remove(topic);
        if (wait != null) {
            wait.keys.end();
        }
        wantedEarly.remove(topic);
    }

    private void askAboutAll() {
        armedForUnwanted = false;
        waits.values().forEach(wait -> wait.wanted = true);
        review();
    }

    /** From any thread: a caller waits for this topic. */
    public void ask(String topic) {
        loop.submit(() -> {
            Wait wait = waits.get(topic);
            if (wait == null) {
                wantedEarly.add(topic);
            } else if (!wait.wanted) {
                ask(wait);
            }
        });
    }

    /** The review comes a moment later, so that members are asked about several topics at once. */
    private void ask(Wait wait) {
        wait.wanted = true;
        endIfReady(List.of(wait));
        reviewIn(0);
    }

    // What the protocol's own exchanges show

    @Override
    public void answered(NodeId peer, long askedMillis, Message.Exchange exchange, Message.Answer answer) {
        learn(peer, askedMillis, exchange, answer, held -> true);
    }

    /** Where the two differ, the answer has this node's digest and not the peer's. */
    @Override
    public void asked(NodeId peer, Message.Exchange exchange, Message.Answer answer) {
        learn(peer, loop.now(), exchange, answer, held -> held.digest() == null);
    }

    private void learn(
            NodeId peer,
            long askedMillis,
            Message.Exchange exchange,
            Message.Answer answer,
            Predicate<StateQuery.Held> isOfPeer) {
        if (waits.isEmpty() || !joining.isOver()) {
            return;
        }
        Map<Wait, StateQuery.Held> shown = new LinkedHashMap<>();
        StateQuery.held(exchange, answer).forEach((topic, held) -> {
            Wait wait = waits.get(topic);
            // An exchange that began earlier compared the topic as it was before it was closed and opened again.
            if (wait != null && wait.openedMillis <= askedMillis && isOfPeer.test(held)) {
                shown.put(wait, held);
            }
        });
        shown.forEach((wait, held) -> wait.note(peer, held, loop.now()));
        endIfReady(shown.keySet());
    }

    // What members are asked for

    private void review() {
        joining.review(loop.now());
        if (joining.isOver()) {
            connections.joined().forEach(this::ask);
            endIfReady(waits.values());
        }
        if (waits.values().stream().anyMatch(wait -> wait.wanted)) {
            reviewIn(REVIEW_MILLIS);
        }
    }

    private void reviewIn(long millis) {
        if (!armed) {
            armed = true;
            loop.later(
                    () -> loop.submit(() -> {
                        armed = false;
                        review();
                    }),
                    millis);
        }
    }

    /** One question at a time, about all topics that it has not answered yet. */
    private void ask(Session session) {
        NodeId peer = session.peer();
        List<String> topics = waits.values().stream()
                .filter(wait -> wait.wanted && !wait.hasAsked(peer, loop.now()))
                .map(wait -> wait.topic)
                .toList();
        if (!topics.isEmpty() && asked.add(peer)) {
            long askedMillis = loop.now();
            connections.inquire(session, topics, ANSWER_TIMEOUT, (stateQuery, answer) -> {
                asked.remove(peer);
                if (answer != null) {
                    answered(peer, askedMillis, stateQuery.message(), answer);
                }
            });
        }
    }

    private void endIfReady(Collection<Wait> some) {
        if (joining.isOver() && !some.isEmpty()) {
            List<Session> connected = connections.joined();
            List<Wait> ready =
                    some.stream().filter(wait -> isReady(wait, connected)).toList();
            ready.forEach(wait -> waits.remove(wait.topic, wait));
            ready.forEach(wait -> wait.keys.end());
            ready.forEach(wait -> wait.ready.run());
        }
    }

    private boolean isReady(Wait wait, List<Session> connected) {
        long now = loop.now();
        wait.sinceMillis = wait.sinceMillis == 0 ? now : wait.sinceMillis;
        wait.compare();
        if (members.census().joined() == 0) {
            return joining.isFirst();
        }
        boolean hasCaughtUp =
                !connected.isEmpty() && connected.stream().allMatch(session -> wait.caughtUp.contains(session.peer()));
        return hasCaughtUp && now - wait.sinceMillis >= patienceMillis(wait);
    }

    /** How long to wait for members that are not connected. */
    private long patienceMillis(Wait wait) {
        boolean isLarge = members.presentCount() > maxLinks;
        boolean areAllMet = members.joined().stream()
                .filter(member -> member.state() == MemberStatus.ALIVE)
                .allMatch(member -> wait.caughtUp.contains(member.id()));
        if (!areAllMet) {
            return isLarge ? MEETING_MILLIS : RECONNECT_MILLIS;
        }
        return core.unknownMembers() == 0 ? 0 : MEETING_MILLIS;
    }
}
