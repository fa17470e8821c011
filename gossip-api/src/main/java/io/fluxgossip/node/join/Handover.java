package io.fluxgossip.node.join;

import io.fluxgossip.GossipNode;
import io.fluxgossip.Member;
import io.fluxgossip.model.Digest;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.MemberStatus;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Receipt;
import io.fluxgossip.model.Rights;
import io.fluxgossip.node.connection.Connections;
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
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;
import reactor.util.Logger;
import reactor.util.Loggers;

/**
 * Waits until the other members hold what this node holds, before the node leaves the cluster or closes a topic.
 *
 * <p>The core sends the entries; this class checks every 10 ms whether they have arrived. The <i>required</i> peers are
 * the connected members that belong to the cluster and are not suspected. A handover has these steps:
 *
 * <ol>
 *   <li>Each required peer is asked for its digests, until they cover what this node held at the start. A digest has a
 *       watermark for each origin: the timestamp up to which the peer knows all writes of that origin.
 *   <li>This node stops accepting writes, and waits until the digests also cover its own writes since the start.
 *   <li>If the state of a peer differs from this node's, they are compared key by key. A peer whose digest covers a
 *       superseded write may still lack the newer write to that key.
 *   <li>A warning is logged for each topic that no other member has open, since its last copy leaves with this node.
 * </ol>
 *
 * <p>A handover that runs out of time does not fail. It emits a description of what is missing, and the caller decides.
 */
public final class Handover {

    private static final Logger LOG = Loggers.getLogger(GossipNode.class);

    /** Maximum time to wait for the members to answer whether they have a topic open. */
    private static final long LAST_COPY_CHECK_MILLIS = 500;

    /** Maximum number of topics for which the members are asked whether they have them open. */
    private static final int MAX_LAST_COPY_CHECK_TOPICS = 256;

    /** Default time without progress after which a handover gives up; also the time limit of each digest request. */
    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(5);

    /** Default time limit of a whole handover. */
    private static final Duration TOTAL_TIMEOUT = Duration.ofSeconds(15);

    private static final long CHECK_INTERVAL_MILLIS = 10;

    /** Time without progress after which missing entries are sent again, since a message may have been lost. */
    private static final long RESEND_MILLIS = 1_000;

    private final Loop loop;
    private final GossipCore core;
    private final Connections connections;
    private final Members members;
    private final Joining joining;
    private final Inquiries inquiries;

    private final Set<Attempt> activeAttempts = new HashSet<>();

    public Handover(
            Loop loop,
            GossipCore core,
            Connections connections,
            Members members,
            Joining joining,
            Inquiries inquiries) {
        this.inquiries = inquiries;
        this.loop = loop;
        this.core = core;
        this.connections = connections;
        this.members = members;
        this.joining = joining;
    }

    /**
     * Hands over all topics, including the built-in topic of mode switches. The node stops accepting writes when the
     * peers have caught up, or at the end at the latest, since each further write would have to be handed over too. Any
     * thread may subscribe.
     *
     * @param timeout the only time limit; null to give up after 5 s without progress, or after 15 s in all
     * @return empty on success; otherwise a description of what is missing
     */
    public Mono<String> handOverAllTopics(@Nullable Duration timeout) {
        return handOver(
                        () -> {
                            List<String> topics = new ArrayList<>(core.topics());
                            topics.add(Rights.MODES);
                            return topics;
                        },
                        () -> loop.perform(core.handOver(loop.now())),
                        loop::stopAcceptingWrites,
                        timeout)
                .doOnTerminate(loop::stopAcceptingWrites);
    }

    /**
     * Hands over one topic, within the default time limits. Any thread may subscribe.
     *
     * @return empty on success; otherwise a description of what is missing
     */
    public Mono<String> handOverTopic(String topic) {
        return handOver(
                () -> core.isOpen(topic) ? List.of(topic) : List.of(),
                () -> {
                    if (core.isOpen(topic)) {
                        loop.perform(core.compare(loop.now(), topic));
                    }
                },
                () -> {}, // The topic has stopped accepting writes before this call.
                null);
    }

    private Mono<String> handOver(
            Supplier<Collection<String>> topics,
            Runnable sendMissing,
            Runnable stopWrites,
            @Nullable Duration timeout) {
        return Mono.create(sink -> {
            Attempt attempt = new Attempt(
                    topics,
                    sendMissing,
                    stopWrites,
                    timeout == null ? IDLE_TIMEOUT.toMillis() : Long.MAX_VALUE,
                    timeout == null ? TOTAL_TIMEOUT.toMillis() : timeout.toMillis(),
                    sink);
            sink.onCancel(() -> loop.run(attempt::stop));
            loop.run(attempt::start);
        });
    }

    /** Ends all handovers as incomplete. Called when the loop is closed, which their check detects. */
    public void close() {
        List.copyOf(activeAttempts).forEach(Attempt::check);
    }

    /** The answers of one peer to the digest requests of a handover. */
    private static final class PeerProgress {

        private boolean isRequestPending;
        private final Map<String, TopicAnswer> answersByTopic = new HashMap<>();
    }

    /**
     * The latest answer of a peer about one topic.
     *
     * @param held contains the peer's digest. That is null if the peer held the same as this node at the time of the
     *     request, or does not have the topic open
     * @param ownWatermark the timestamp up to which this node had written the topic at the time of the request
     */
    private record TopicAnswer(StateQuery.Held held, long ownWatermark) {}

    /** One handover, of a single topic or of all topics. */
    private final class Attempt {

        /** Returns the topics to hand over. It is called repeatedly, since topics may be opened or closed meanwhile. */
        private final Supplier<Collection<String>> topics;

        /** Makes the core compare the topics with all peers, and send them what they lack. */
        private final Runnable sendMissing;

        private final Runnable stopWrites;
        private final long idleTimeoutMillis;
        private final long totalTimeoutMillis;
        private final MonoSink<String> sink;

        /** This node's digests at the start, by topic. Later writes of other nodes need not be handed over. */
        private final Map<String, Digest> initialDigests = new HashMap<>();

        private final Map<NodeId, PeerProgress> peers = new TreeMap<>();

        /** The key-by-key comparisons of step 3, by topic. */
        private final Map<String, Inquiries.Waiter> keyComparisons = new TreeMap<>();

        /** The inquiries of step 4, whose answers show which members have a topic open, by topic. */
        private final Map<String, Inquiries.Waiter> lastCopyInquiries = new TreeMap<>();

        /** Time at which step 4 began; 0 before. */
        private long lastCopyCheckStartMillis;

        private long startMillis;
        private long lastProgressMillis;
        private long lastSendMillis;

        /** Whether this node belonged to a cluster at the previous check. */
        private boolean hadJoined;

        private boolean areWritesStopped;

        Attempt(
                Supplier<Collection<String>> topics,
                Runnable sendMissing,
                Runnable stopWrites,
                long idleTimeoutMillis,
                long totalTimeoutMillis,
                MonoSink<String> sink) {
            this.topics = topics;
            this.sendMissing = sendMissing;
            this.stopWrites = stopWrites;
            this.idleTimeoutMillis = idleTimeoutMillis;
            this.totalTimeoutMillis = totalTimeoutMillis;
            this.sink = sink;
        }

        void start() {
            assert loop.isWithin();
            activeAttempts.add(this);
            startMillis = loop.now();
            lastProgressMillis = startMillis;
            hadJoined = joining.hasJoined();
            if (!loop.isClosed()) {
                topics.get()
                        .forEach(topic ->
                                initialDigests.put(topic, core.replica(topic).digest()));
                send();
            }
            check();
        }

        private void send() {
            lastSendMillis = loop.now();
            sendMissing.run();
        }

        /** Finishes the handover if it is complete or out of time, and schedules the next check otherwise. */
        private void check() {
            assert loop.isWithin();
            long now = loop.now();
            if (!activeAttempts.contains(this)) {
                return;
            }
            if (loop.isClosed()) {
                finish("the node was closed meanwhile");
            } else if (advance()) {
                finish(null);
            } else if (now - lastProgressMillis >= idleTimeoutMillis || now - startMillis >= totalTimeoutMillis) {
                boolean isOnlyLastCopyCheckLeft =
                        lastCopyCheckStartMillis > 0 && describeMissing().isEmpty();
                finish(isOnlyLastCopyCheckLeft ? null : describeMissing());
            } else {
                if (now - Math.max(lastSendMillis, lastProgressMillis) >= RESEND_MILLIS) {
                    send();
                }
                loop.schedule(() -> loop.run(this::check), CHECK_INTERVAL_MILLIS);
            }
        }

        /** @param missing null on success */
        private void finish(@Nullable String missing) {
            stop();
            sink.success(missing);
        }

        void stop() {
            assert loop.isWithin();
            activeAttempts.remove(this);
            keyComparisons.values().forEach(Inquiries.Waiter::close);
            lastCopyInquiries.values().forEach(Inquiries.Waiter::close);
        }

        /**
         * Performs the steps as far as the answers so far allow, and returns whether the handover is complete. A node
         * that has not joined a cluster is done if it has written nothing. A node without other members is done, unless
         * they have failed: it may only be cut off from them.
         */
        private boolean advance() {
            if (!joining.hasJoined()) {
                return topics.get().stream().noneMatch(this::hasOwnWrites);
            }
            if (!hadJoined) {
                hadJoined = true;
                recordProgress();
                send();
            }
            if (members.census().joined() == 0) {
                return !members.isAloneAfterFailure();
            }
            List<Session> required = connections.sessionsOfJoinedMembers().stream()
                    .filter(session -> isRequired(session.peer()))
                    .toList();
            required.forEach(this::requestDigests);
            if (!haveAllCaughtUp(required)) {
                return false;
            }
            if (!areWritesStopped) {
                areWritesStopped = true;
                stopWrites.run();
                send();
            }
            // The digests are tested again, since they must also cover the last local writes once writes are stopped.
            return haveAllCaughtUp(required) && compareKeys(required) && checkForLastCopies(required);
        }

        /**
         * Performs step 4, and returns whether it is finished. A peer that does not have a topic open answers a digest
         * request like a peer that holds the same. So the members are asked about each topic for which no required peer
         * has reported a difference.
         */
        private boolean checkForLastCopies(List<Session> required) {
            if (lastCopyCheckStartMillis == 0) {
                lastCopyCheckStartMillis = loop.now();
                List<NodeId> others = members.joined().stream().map(Member::id).toList();
                topics.get().stream()
                        .filter(topic -> hasValuesToPreserve(topic)
                                && required.stream().noneMatch(session -> mayDiffer(session.peer(), topic)))
                        .limit(MAX_LAST_COPY_CHECK_TOPICS)
                        .forEach(topic -> lastCopyInquiries
                                .computeIfAbsent(
                                        topic,
                                        absent -> inquiries.create(topic, Inquiry.MEMBER_HOLDS_OURS, results -> {}))
                                .setMembers(others));
            }
            boolean hasTimeLeft = loop.now() - lastCopyCheckStartMillis < LAST_COPY_CHECK_MILLIS;
            if (hasTimeLeft && lastCopyInquiries.values().stream().anyMatch(Attempt::isUndecided)) {
                return false;
            }
            lastCopyInquiries.forEach((topic, inquiry) -> {
                if (inquiry.receipts().values().stream().allMatch(Receipt.NOT_OPEN::equals)) {
                    LOG.warn(
                            "{} takes the last copy of topic '{}' out of the cluster: no other member has it open",
                            loop.id().name(),
                            topic);
                }
            });
            return true;
        }

        /** Returns whether answers are outstanding, and all answers so far say that the topic is not open. */
        private static boolean isUndecided(Inquiries.Waiter inquiry) {
            Collection<Receipt> receipts = inquiry.receipts().values();
            return receipts.contains(Receipt.NO_ANSWER)
                    && receipts.stream()
                            .allMatch(receipt -> receipt == Receipt.NO_ANSWER || receipt == Receipt.NOT_OPEN);
        }

        /** Returns whether a topic has values of the application that are neither events nor bound to an owner. */
        private boolean hasValuesToPreserve(String topic) {
            Replica replica = core.replica(topic);
            return !topic.equals(Rights.MODES)
                    && !replica.holdsEvents()
                    && StreamSupport.stream(replica.liveEntries().spliterator(), false)
                            .anyMatch(entry -> !entry.isOwned());
        }

        /** Performs step 3, and returns whether all peers have confirmed all keys. Event topics need no comparison. */
        private boolean compareKeys(List<Session> required) {
            boolean areAllConfirmed = true;
            for (String topic : topics.get()) {
                List<NodeId> differing = required.stream()
                        .map(Session::peer)
                        .filter(peer -> mayDiffer(peer, topic))
                        .toList();
                if (!differing.isEmpty() && !core.replica(topic).holdsEvents()) {
                    keyComparisons
                            .computeIfAbsent(
                                    topic,
                                    absent -> inquiries.create(
                                            topic, Inquiry.MEMBER_HOLDS_OURS, results -> recordProgress()))
                            .setMembers(differing);
                    areAllConfirmed &= differing.stream().noneMatch(peer -> hasUnconfirmedKeys(peer, topic));
                }
            }
            return areAllConfirmed;
        }

        /** Returns whether a peer has reported another state of a topic than this node's, or has not answered. */
        private boolean mayDiffer(NodeId id, String topic) {
            PeerProgress peer = peers.get(id);
            TopicAnswer answer = peer == null ? null : peer.answersByTopic.get(topic);
            return answer == null || answer.held().digest() != null;
        }

        /** Returns whether a comparison of keys with a peer has begun and not succeeded, unless it lacks the topic. */
        private boolean hasUnconfirmedKeys(NodeId peer, String topic) {
            Inquiries.Waiter comparison = keyComparisons.get(topic);
            Receipt receipt = comparison == null ? null : comparison.receipts().get(peer);
            return receipt != null && receipt != Receipt.HELD && receipt != Receipt.NOT_OPEN;
        }

        /** Returns whether the digests of all required peers are sufficient; false if no such peer is connected. */
        private boolean haveAllCaughtUp(List<Session> required) {
            return !required.isEmpty() && required.stream().allMatch(session -> hasCaughtUp(session.peer()));
        }

        /** Returns whether a peer must confirm. A peer that is leaving as well must do so only if no member stays. */
        private boolean isRequired(NodeId peer) {
            Member member = members.byName(peer.name());
            if (member == null || member.state() != MemberStatus.ALIVE) {
                return false;
            }
            return members.census().staying() == 0 || !members.isLeaving(member);
        }

        private void recordProgress() {
            lastProgressMillis = loop.now();
        }

        private boolean hasOwnWrites(String topic) {
            return ownWatermark(topic) > 0;
        }

        /** Returns the timestamp up to which this node has written a topic; 0 if it has written nothing. */
        private long ownWatermark(String topic) {
            Replica replica = core.replica(topic);
            return replica.watermark(replica.writer());
        }

        /** Asks a peer for its digests of the topics in which it has not caught up, one request at a time. */
        private void requestDigests(Session session) {
            PeerProgress peer = peers.computeIfAbsent(session.peer(), absent -> new PeerProgress());
            List<String> lagging = topics.get().stream()
                    .filter(topic -> !hasCaughtUpIn(peer, topic))
                    .toList();
            if (peer.isRequestPending || lagging.isEmpty()) {
                return;
            }
            peer.isRequestPending = true;
            connections.queryState(session, lagging, IDLE_TIMEOUT, (query, answer) -> {
                peer.isRequestPending = false;
                if (answer != null) {
                    recordAnswer(peer, query, answer);
                }
            });
        }

        /** Stores the answer of a peer. An answer that differs from the previous one is progress. */
        private void recordAnswer(PeerProgress peer, StateQuery query, Message.Answer answer) {
            query.heldBy(answer).forEach((topic, held) -> {
                TopicAnswer latest = new TopicAnswer(held, query.written().getOrDefault(topic, 0L));
                TopicAnswer previous = peer.answersByTopic.put(topic, latest);
                if (!latest.equals(previous)) {
                    recordProgress();
                }
            });
        }

        private boolean hasCaughtUp(NodeId id) {
            PeerProgress peer = peers.get(id);
            return peer != null && topics.get().stream().allMatch(topic -> hasCaughtUpIn(peer, topic));
        }

        /**
         * Returns the timestamp up to which peers must know this node's own writes: those before the start while it
         * still accepts writes, and all of them afterwards.
         */
        private long requiredOwnWatermark(String topic) {
            Replica replica = core.replica(topic);
            Digest initial = initialDigests.getOrDefault(topic, Digest.EMPTY);
            return areWritesStopped ? ownWatermark(topic) : initial.watermark(replica.writer());
        }

        /** Returns whether a peer's answer covers what this node held at the start, and its required own writes. */
        private boolean hasCaughtUpIn(PeerProgress peer, String topic) {
            TopicAnswer answer = peer.answersByTopic.get(topic);
            if (answer == null) {
                return false;
            }
            Digest peerDigest = answer.held().digest();
            if (peerDigest == null) {
                return answer.ownWatermark() >= requiredOwnWatermark(topic);
            }
            Replica replica = core.replica(topic);
            Digest initial = initialDigests.getOrDefault(topic, Digest.EMPTY);
            Digest peerWatermarksWhereBehind = replica.originsAhead(peerDigest);
            return peerWatermarksWhereBehind.watermarks().entrySet().stream().allMatch(watermark -> {
                NodeId origin = watermark.getKey();
                boolean isOwn = origin.equals(replica.writer());
                long required = isOwn ? requiredOwnWatermark(topic) : initial.watermark(origin);
                return watermark.getValue() >= required;
            });
        }

        /** Describes for a log or an exception which members lack how many values; empty if none lacks anything. */
        private String describeMissing() {
            if (!joining.hasJoined()) {
                return "no other member was found: " + String.join("; ", joining.reasonsNotJoined());
            }
            if (members.census().joined() == 0) {
                return "all other members have failed";
            }
            List<String> lacking = new ArrayList<>();
            for (Member member : members.joined()) {
                long values = countMissingValues(peers.get(member.id()));
                if (values != 0) {
                    lacking.add(member.name() + (values < 0 ? " has not answered" : " lacks " + values + " values"));
                } else if (keyComparisons.keySet().stream().anyMatch(topic -> hasUnconfirmedKeys(member.id(), topic))) {
                    lacking.add(member.name() + " has not confirmed all keys");
                }
            }
            return String.join(", ", lacking);
        }

        /** Returns the number of values that a peer's answers do not cover; -1 if an answer for a topic is missing. */
        private long countMissingValues(@Nullable PeerProgress peer) {
            long missing = 0;
            for (String topic : topics.get()) {
                TopicAnswer answer = peer == null ? null : peer.answersByTopic.get(topic);
                if (answer == null) {
                    return -1;
                }
                for (Entry entry : core.replica(topic).liveEntries()) {
                    if (entry.version().timestamp() > peerWatermark(answer, topic, entry.origin())) {
                        missing++;
                    }
                }
            }
            return missing;
        }

        /**
         * Returns the timestamp up to which a peer knows the writes of an origin. A peer that held the same as this
         * node is assumed to lack only the writes that this node has made since the request.
         */
        private long peerWatermark(TopicAnswer answer, String topic, NodeId origin) {
            Digest peerDigest = answer.held().digest();
            if (peerDigest != null) {
                return peerDigest.watermark(origin);
            }
            return origin.equals(core.replica(topic).writer()) ? answer.ownWatermark() : Long.MAX_VALUE;
        }
    }
}
