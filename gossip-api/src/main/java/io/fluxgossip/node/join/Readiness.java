package io.fluxgossip.node.join;

import io.fluxgossip.model.Digest;
import io.fluxgossip.model.MemberStatus;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.TopicConfig;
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
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a topic is ready: when this node holds what every connected member held after the topic was opened here.
 * A node has one instance for all topics.
 *
 * <p>The core fetches the entries; this class only determines when they are complete. For each topic, a member passes
 * through up to three states:
 *
 * <ol>
 *   <li><i>Ahead</i>: it has sent a digest, which says up to which timestamp it knows the writes of each origin, and
 *       this node does not cover that digest yet.
 *   <li><i>Unproven</i>: the digest is covered, but checksums do not prove that this node holds every key. A covered
 *       write may have been superseded by one that has not arrived. The states are then compared key by key.
 *   <li><i>Caught up</i>: this node holds all that the member held. A member with an equal state begins here.
 * </ol>
 * <p>A member also stays ahead while this node lacks entries of it that it has refused, unless the topic is partial or
 * equally full on both; see {@link StateQuery.Held#exceedsLimitsOf}.
 *
 * <p>The regular exchanges provide most digests at no extra cost. Members are queried for the rest, and keys are
 * compared, only when a caller waits for the topic, or a minute after it was opened at the latest.
 */
public final class Readiness implements ExchangeObserver {

    /** Time between two checks while members are queried about any topic. */
    private static final long CHECK_INTERVAL_MILLIS = 10;

    /**
     * Time after which members are queried about topics without a waiting caller. A starting cluster is spared these
     * messages, and the first conditional write need not wait for them later, even if the node is cut off by then.
     */
    private static final long QUERY_ALL_AFTER_MILLIS = 60_000;

    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(2);

    /**
     * Time after which a member that is ahead is queried again. The histories of nodes that have left are combined, so
     * an earlier answer may list histories that no longer exist.
     */
    private static final long REQUERY_MILLIS = 1_000;

    /** Time to wait for members that only peers know, and for unconnected members of a large cluster. */
    private static final long DISCOVERY_WAIT_MILLIS = 1_000;

    /** Time to wait for members that are alive and not connected, since their connection may have broken. */
    private static final long RECONNECT_WAIT_MILLIS = 10_000;

    private final Loop loop;
    private final GossipCore core;
    private final Connections connections;
    private final Members members;
    private final Joining joining;
    private final Inquiries inquiries;

    /** Number of connections that this node keeps. In a larger cluster, some members are never connected. */
    private final int maxLinks;

    /** The open topics that are not ready, by name. */
    private final Map<String, PendingTopic> pendingTopics = new LinkedHashMap<>();

    /** Topics for which a caller began to wait before {@link #onTopicOpened} was called. */
    private final Set<String> awaitedBeforeOpen = new HashSet<>();

    private final Set<NodeId> peersWithPendingQuery = new HashSet<>();

    private boolean isCheckScheduled;

    /** Whether {@link #startQueryingAll} is scheduled. */
    private boolean isQueryAllScheduled;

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

    /** An open topic that is not ready, with the state of each member that has answered. */
    private final class PendingTopic {

        private final String topic;
        private final Replica replica;
        private final long openedMillis;
        private final boolean isPartial;
        private final Runnable onReady;

        /** The limits that keep this node from holding what a member holds; null if there are none. */
        private @Nullable String exceededLimits;

        /** Whether members are queried about this topic, in addition to the regular exchanges. */
        private boolean isQuerying;

        /** Time of the first check at which this node belonged to a cluster and had the topic open; 0 before. */
        private long waitStartMillis;

        private final Map<NodeId, MemberAhead> ahead = new HashMap<>();

        private final Set<NodeId> caughtUp = new HashSet<>();

        /** The members that hold more than fits here. It is stored, since a retry makes the replica forget refusals. */
        private final Set<NodeId> tooLarge = new HashSet<>();

        /** The members whose keys have to be compared. They remain in this map when they are caught up. */
        private final Map<NodeId, MemberAhead> unproven = new TreeMap<>();

        private Inquiries.Waiter keyComparison;

        PendingTopic(TopicConfig config, Replica replica, long openedMillis, Runnable onReady) {
            this.topic = config.name();
            this.isPartial = config.isPartial();
            this.replica = replica;
            this.openedMillis = openedMillis;
            this.onReady = onReady;
            this.keyComparison = inquiries.create(topic, Inquiry.WE_HOLD_MEMBERS, results -> {});
        }

        /** Records a member's answer. It has no digest if the member holds the same, or has not opened the topic. */
        void recordAnswer(NodeId member, StateQuery.Held held, long nowMillis) {
            if (held.digest() == null) {
                ahead.remove(member);
                caughtUp.add(member);
            } else if (!caughtUp.contains(member) && !unproven.containsKey(member)) {
                ahead.put(member, new MemberAhead(held.digest(), held, nowMillis));
            }
        }

        /**
         * Moves members to their next state, as far as the replica has caught up with them. A covered digest needs no
         * proof in an event topic, since expired events are not waited for, or if this node has refused entries that it
         * may do without.
         */
        void updateMemberStates() {
            ahead.entrySet().removeIf(member -> {
                MemberAhead state = member.getValue();
                boolean isCovered = replica.originsBehind(state.digest).isEmpty() && !exceedsLimits(state);
                if (isCovered
                        && (replica.holdsEvents() || replica.hasRefusedWrites() || state.answer.isProvenBy(replica))) {
                    caughtUp.add(member.getKey());
                } else if (isCovered) {
                    unproven.put(member.getKey(), state);
                }
                return isCovered;
            });
            if (isQuerying && !unproven.isEmpty()) {
                compareKeys();
            }
            updateTooLarge();
        }

        /** Without refusals the last result stands, until this node has caught up with one of these members. */
        private void updateTooLarge() {
            if (replica.hasRefusedWrites() || tooLarge.stream().anyMatch(caughtUp::contains)) {
                tooLarge.clear();
            }
            ahead.forEach((member, state) -> {
                if (exceedsLimits(state)) {
                    tooLarge.add(member);
                    exceededLimits = replica.capacity().describeExceededLimits();
                }
            });
        }

        /** Entries may be refused during the comparison. It then begins again when the member's digest is covered. */
        private void compareKeys() {
            if (unproven.values().stream().anyMatch(this::exceedsLimits)) {
                ahead.putAll(unproven);
                caughtUp.removeAll(unproven.keySet());
                unproven.clear();
                keyComparison.close();
                keyComparison = inquiries.create(topic, Inquiry.WE_HOLD_MEMBERS, results -> {});
            } else {
                keyComparison.setMembers(unproven.keySet());
                unproven.keySet().stream().filter(keyComparison::isSettled).forEach(caughtUp::add);
            }
        }

        private boolean exceedsLimits(MemberAhead member) {
            return !isPartial && member.answer.exceedsLimitsOf(replica);
        }

        /** Returns whether a member need not be queried: its digest is covered, or its last answer is recent. */
        boolean hasUsableAnswer(NodeId member, long nowMillis) {
            MemberAhead answer = ahead.get(member);
            boolean isRecent = answer != null && nowMillis - answer.receivedMillis < REQUERY_MILLIS;
            return caughtUp.contains(member) || unproven.containsKey(member) || isRecent;
        }
    }

    /**
     * The latest answer of a member that is ahead.
     *
     * @param digest the digest in the answer, which is not null for such a member
     */
    private record MemberAhead(Digest digest, StateQuery.Held answer, long receivedMillis) {}

    /**
     * Starts to track a topic that the core has just opened.
     *
     * @param onReady runs once when the topic is ready, possibly within this call; never if the topic is closed before
     */
    public void onTopicOpened(TopicConfig config, Replica replica, Runnable onReady) {
        assert loop.isWithin();
        String topic = config.name();
        PendingTopic pending = new PendingTopic(config, replica, loop.now(), onReady);
        replica.capacity().setCatchingUp(!config.isPartial() && !replica.holdsEvents());
        pendingTopics.put(topic, pending);
        completeIfReady(List.of(pending));
        if (awaitedBeforeOpen.remove(topic)) {
            startQuerying(pending);
        }
        if (!isQueryAllScheduled) {
            isQueryAllScheduled = true;
            loop.schedule(() -> loop.submit(this::startQueryingAll), QUERY_ALL_AFTER_MILLIS);
        }
    }

    /** Stops tracking a topic that has been closed. */
    public void onTopicClosed(String topic) {
        assert loop.isWithin();
        PendingTopic pending = pendingTopics.remove(topic);
        if (pending != null) {
            pending.keyComparison.close();
        }
        awaitedBeforeOpen.remove(topic);
    }

    /** Returns a reason for each topic that is not ready because this node has refused entries of it. */
    public List<String> describeIncompleteTopics() {
        assert loop.isWithin();
        return pendingTopics.isEmpty()
                ? List.of()
                : pendingTopics.values().stream()
                        .filter(pending -> pending.exceededLimits != null)
                        .map(pending -> "topic '" + pending.topic
                                + "' is not ready: members hold more than this node's limit of "
                                + pending.exceededLimits
                                + ". Raise it, delete keys, or declare the topic partial()")
                        .toList();
    }

    private void startQueryingAll() {
        isQueryAllScheduled = false;
        pendingTopics.values().forEach(pending -> pending.isQuerying = true);
        check();
    }

    /** Starts to query the members about a topic, because a caller waits until it is ready. Safe from any thread. */
    public void onTopicAwaited(String topic) {
        loop.submit(() -> {
            PendingTopic pending = pendingTopics.get(topic);
            if (pending == null) {
                awaitedBeforeOpen.add(topic);
            } else if (!pending.isQuerying) {
                startQuerying(pending);
            }
        });
    }

    /** Leaves the first query to a timer, so that one query covers several topics that are opened together. */
    private void startQuerying(PendingTopic pending) {
        assert loop.isWithin();
        pending.isQuerying = true;
        completeIfReady(List.of(pending));
        scheduleCheck(0);
    }

    // Digests from the regular exchanges

    @Override
    public void onAnswerReceived(NodeId peer, long askedMillis, Message.Exchange exchange, Message.Answer answer) {
        recordDigests(peer, askedMillis, exchange, answer, held -> true);
    }

    /**
     * Uses an exchange that the peer has started, but only for topics in which both hold the same. For the other topics
     * the answer contains the digest of this node, not that of the peer.
     */
    @Override
    public void onAnswerSent(NodeId peer, Message.Exchange exchange, Message.Answer answer) {
        recordDigests(peer, loop.now(), exchange, answer, held -> held.digest() == null);
    }

    /**
     * Records what an exchange shows of the peer's state, and completes the topics that are ready as a result.
     *
     * @param describesPeer selects the parts of the answer that apply to the peer
     */
    private void recordDigests(
            NodeId peer,
            long requestMillis,
            Message.Exchange exchange,
            Message.Answer answer,
            Predicate<StateQuery.Held> describesPeer) {
        assert loop.isWithin();
        if (pendingTopics.isEmpty() || !joining.hasJoined()) {
            return;
        }
        Map<PendingTopic, StateQuery.Held> heldByPeer = new LinkedHashMap<>();
        StateQuery.held(exchange, answer).forEach((topic, held) -> {
            PendingTopic pending = pendingTopics.get(topic);
            // An exchange that began earlier compared the topic as it was before it was closed and opened again.
            if (pending != null && pending.openedMillis <= requestMillis && describesPeer.test(held)) {
                heldByPeer.put(pending, held);
            }
        });
        heldByPeer.forEach((pending, held) -> pending.recordAnswer(peer, held, loop.now()));
        completeIfReady(heldByPeer.keySet());
    }

    // Digests from queries

    /** Queries the connected members and completes the ready topics. Repeats while any topic is being queried. */
    private void check() {
        assert loop.isWithin();
        joining.check(loop.now());
        if (joining.hasJoined()) {
            connections.sessionsOfJoinedMembers().forEach(this::query);
            completeIfReady(pendingTopics.values());
        }
        pendingTopics.values().stream()
                .filter(pending -> pending.isQuerying)
                .mapToLong(pending -> pending.exceededLimits == null ? CHECK_INTERVAL_MILLIS : REQUERY_MILLIS)
                .min()
                .ifPresent(this::scheduleCheck);
    }

    private void scheduleCheck(long delayMillis) {
        if (!isCheckScheduled) {
            isCheckScheduled = true;
            loop.schedule(
                    () -> loop.submit(() -> {
                        isCheckScheduled = false;
                        check();
                    }),
                    delayMillis);
        }
    }

    /** Asks a peer for its digests of all queried topics without a usable answer, unless a query is pending. */
    private void query(Session session) {
        NodeId peer = session.peer();
        List<String> topics = pendingTopics.values().stream()
                .filter(pending -> pending.isQuerying && !pending.hasUsableAnswer(peer, loop.now()))
                .map(pending -> pending.topic)
                .toList();
        if (!topics.isEmpty() && peersWithPendingQuery.add(peer)) {
            long requestMillis = loop.now();
            connections.queryState(session, topics, ANSWER_TIMEOUT, (query, answer) -> {
                peersWithPendingQuery.remove(peer);
                if (answer != null) {
                    onAnswerReceived(peer, requestMillis, query.message(), answer);
                }
            });
        }
    }

    /** Reports and stops tracking those candidates that are ready. No topic is ready before this node has joined. */
    private void completeIfReady(Collection<PendingTopic> candidates) {
        if (joining.hasJoined() && !candidates.isEmpty()) {
            List<Session> connected = connections.sessionsOfJoinedMembers();
            List<PendingTopic> ready = candidates.stream()
                    .filter(pending -> checkReady(pending, connected))
                    .toList();
            ready.forEach(pending -> pendingTopics.remove(pending.topic, pending));
            ready.forEach(pending -> pending.keyComparison.close());
            ready.forEach(pending -> pending.replica.capacity().setCatchingUp(false));
            ready.forEach(pending -> pending.onReady.run());
        }
    }

    /**
     * Updates the states of the members, and returns whether the topic is ready. Without other members it is ready only
     * if this node has determined that it is the first one of its cluster.
     */
    private boolean checkReady(PendingTopic pending, List<Session> connected) {
        long now = loop.now();
        if (pending.waitStartMillis == 0) {
            pending.waitStartMillis = now;
        }
        pending.updateMemberStates();
        if (members.census().joined() == 0) {
            return joining.isFirst() && !isBehindAbsentMember(pending);
        }
        boolean hasCaughtUp = !connected.isEmpty()
                && connected.stream().allMatch(session -> pending.caughtUp.contains(session.peer()));
        return hasCaughtUp
                && !isBehindAbsentMember(pending)
                && now - pending.waitStartMillis >= unconnectedMembersWaitMillis(pending);
    }

    /** Returns whether a member that has not left or restarted holds more than fits here. It may only be cut off. */
    private boolean isBehindAbsentMember(PendingTopic pending) {
        return pending.tooLarge.stream()
                .anyMatch(id -> members.hasFailed(id)
                        || members.present().stream()
                                .anyMatch(member -> member.id().equals(id)));
    }

    /** Returns how long a topic waits for members that are not connected or not known; 0 if there are none. */
    private long unconnectedMembersWaitMillis(PendingTopic pending) {
        boolean isLargeCluster = members.presentCount() > maxLinks;
        boolean hasCaughtUpWithAllAlive = members.joined().stream()
                .filter(member -> member.state() == MemberStatus.ALIVE)
                .allMatch(member -> pending.caughtUp.contains(member.id()));
        if (!hasCaughtUpWithAllAlive) {
            return isLargeCluster ? DISCOVERY_WAIT_MILLIS : RECONNECT_WAIT_MILLIS;
        }
        return core.unknownMembers() == 0 ? 0 : DISCOVERY_WAIT_MILLIS;
    }
}
