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
 * Waits before a node or a topic is closed until the other members hold what this node holds. Every joined member that
 * is connected and not suspected has to confirm it. Used within the loop.
 */
public final class Handover {

    private static final Logger LOG = Loggers.getLogger(GossipNode.class);

    /** For how long, and for how many topics, a handover looks for another member that has them open. */
    private static final long LOOK_MILLIS = 500;

    private static final int MAX_LOOKED_FOR = 256;

    /** The default limits: without progress, and in all. */
    private static final Duration IDLE = Duration.ofSeconds(5);

    private static final Duration MAX_HANDOVER = Duration.ofSeconds(15);

    private static final long REVIEW_MILLIS = 10;

    /** Without progress for so long, peers are compared with once more: a message may have been lost. */
    private static final long REPEAT_MILLIS = 1_000;

    private final Loop loop;
    private final GossipCore core;
    private final Connections connections;
    private final Members members;
    private final Joining joining;
    private final Inquiries inquiries;

    /** The handovers that are under way. */
    private final Set<Run> runs = new HashSet<>();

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
     * Hands over all topics. The node takes no writes any more when the others have caught up: each would have to be
     * handed over, too.
     *
     * @param longest null for the default limits
     * @return emits a description of what is missing when the time is over; empty if nothing is
     */
    public Mono<String> ofAll(@Nullable Duration longest) {
        return of(
                        () -> {
                            List<String> topics = new ArrayList<>(core.topics());
                            topics.add(Rights.MODES);
                            return topics;
                        },
                        () -> loop.carryOut(core.handOver(loop.now())),
                        loop::endWrites,
                        longest)
                .doOnTerminate(loop::endWrites);
    }

    /** Hands over one topic. */
    public Mono<String> of(String topic) {
        return of(
                () -> core.isOpen(topic) ? List.of(topic) : List.of(),
                () -> {
                    if (core.isOpen(topic)) {
                        loop.carryOut(core.compare(loop.now(), topic));
                    }
                },
                () -> {}, // it takes none already
                null);
    }

    private Mono<String> of(
            Supplier<Collection<String>> topics, Runnable sendMissing, Runnable endWrites, @Nullable Duration longest) {
        return Mono.create(sink -> {
            Run run = new Run(
                    topics,
                    sendMissing,
                    endWrites,
                    longest == null ? IDLE.toMillis() : Long.MAX_VALUE,
                    longest == null ? MAX_HANDOVER.toMillis() : longest.toMillis(),
                    sink);
            sink.onCancel(() -> loop.run(run::stop));
            loop.run(run::begin);
        });
    }

    /** The node is closed: nothing more can be handed over. */
    public void close() {
        List.copyOf(runs).forEach(Run::review);
    }

    /** A peer, and how much of each topic it held when it said so last. */
    private static final class Peer {

        private boolean asked;
        private final Map<String, Answered> topics = new HashMap<>();
    }

    /**
     * A peer's last word about a topic.
     *
     * @param written how far this node's own history went when it asked
     */
    private record Answered(StateQuery.Held held, long written) {}

    /** One handover. */
    private final class Run {

        private final Supplier<Collection<String>> topics;
        private final Runnable sendMissing;
        private final Runnable endWrites;
        private final long idleMillis;
        private final long longestMillis;
        private final MonoSink<String> sink;

        /** What this node held at the beginning: what comes from others later they have to hold themselves. */
        private final Map<String, Digest> begun = new HashMap<>();

        private final Map<NodeId, Peer> peers = new TreeMap<>();

        /** Compares keys at the end, by topic. */
        private final Map<String, Inquiries.Wait> keys = new TreeMap<>();

        /** Asks who has a topic open, by topic; since {@link #lookedMillis}. */
        private final Map<String, Inquiries.Wait> holders = new TreeMap<>();

        private long lookedMillis;
        private long beginMillis;
        private long progressMillis;
        private long sentMillis;
        private boolean hadJoined;

        /** Whether this node takes no writes any more. */
        private boolean frozen;

        Run(
                Supplier<Collection<String>> topics,
                Runnable sendMissing,
                Runnable endWrites,
                long idleMillis,
                long longestMillis,
                MonoSink<String> sink) {
            this.topics = topics;
            this.sendMissing = sendMissing;
            this.endWrites = endWrites;
            this.idleMillis = idleMillis;
            this.longestMillis = longestMillis;
            this.sink = sink;
        }

        void begin() {
            runs.add(this);
            beginMillis = loop.now();
            progressMillis = beginMillis;
            hadJoined = joining.isOver();
            if (!loop.isClosed()) {
                topics.get()
                        .forEach(topic -> begun.put(topic, core.replica(topic).digest()));
                send();
            }
            review();
        }

        private void send() {
            sentMillis = loop.now();
            sendMissing.run();
        }

        private void review() {
            long now = loop.now();
            if (!runs.contains(this)) {
                return;
            }
            if (loop.isClosed()) {
                end("the node was closed meanwhile");
            } else if (isDone()) {
                end(null);
            } else if (now - progressMillis >= idleMillis || now - beginMillis >= longestMillis) {
                end(lookedMillis > 0 && missing().isEmpty() ? null : missing());
            } else {
                if (now - Math.max(sentMillis, progressMillis) >= REPEAT_MILLIS) {
                    send();
                }
                loop.later(() -> loop.run(this::review), REVIEW_MILLIS);
            }
        }

        private void end(@Nullable String missing) {
            stop();
            sink.success(missing);
        }

        void stop() {
            runs.remove(this);
            keys.values().forEach(Inquiries.Wait::end);
            holders.values().forEach(Inquiries.Wait::end);
        }

        private boolean isDone() {
            if (!joining.isOver()) {
                return topics.get().stream().noneMatch(this::hasWritten);
            }
            if (!hadJoined) {
                hadJoined = true;
                noteProgress();
                send();
            }
            if (members.census().joined() == 0) {
                return !members.isAbandoned();
            }
            List<Session> required = connections.joined().stream()
                    .filter(session -> isRequired(session.peer()))
                    .toList();
            required.forEach(this::ask);
            if (!holdAll(required)) {
                return false;
            }
            if (!frozen) {
                frozen = true;
                endWrites.run();
                send();
            }
            return holdAll(required) && holdAllKeys(required) && hasLookedForLastCopies(required);
        }

        /**
         * A peer that does not have a topic open answers an exchange like one that holds the same. So peers are asked
         * which it is, for a moment, and the log names each topic that no other member has.
         */
        private boolean hasLookedForLastCopies(List<Session> required) {
            if (lookedMillis == 0) {
                lookedMillis = loop.now();
                List<NodeId> others = members.joined().stream().map(Member::id).toList();
                topics.get().stream()
                        .filter(topic -> hasLastingValues(topic)
                                && required.stream().noneMatch(session -> differs(session.peer(), topic)))
                        .limit(MAX_LOOKED_FOR)
                        .forEach(topic -> holders.computeIfAbsent(
                                        topic,
                                        first -> inquiries.create(topic, Inquiry.MEMBER_HOLDS_OURS, results -> {}))
                                .ask(others));
            }
            if (loop.now() - lookedMillis < LOOK_MILLIS
                    && holders.values().stream().anyMatch(Run::isUndecided)) {
                return false;
            }
            holders.forEach((topic, asked) -> {
                if (asked.receipts().values().stream().allMatch(Receipt.NOT_OPEN::equals)) {
                    LOG.warn(
                            "{} takes the last copy of topic '{}' out of the cluster: no other member has it open",
                            loop.id().name(),
                            topic);
                }
            });
            return true;
        }

        private static boolean isUndecided(Inquiries.Wait asked) {
            Collection<Receipt> receipts = asked.receipts().values();
            return receipts.contains(Receipt.NO_ANSWER)
                    && receipts.stream()
                            .allMatch(receipt -> receipt == Receipt.NO_ANSWER || receipt == Receipt.NOT_OPEN);
        }

        private boolean hasLastingValues(String topic) {
            Replica replica = core.replica(topic);
            return !topic.equals(Rights.MODES)
                    && !replica.holdsEvents()
                    && StreamSupport.stream(replica.liveEntries().spliterator(), false)
                            .anyMatch(entry -> !entry.isOwned());
        }

        /** A peer whose digest covers an entry may still lack it, so keys are compared unless all was equal. */
        private boolean holdAllKeys(List<Session> required) {
            boolean areHeld = true;
            for (String topic : topics.get()) {
                List<NodeId> differing = required.stream()
                        .map(Session::peer)
                        .filter(peer -> differs(peer, topic))
                        .toList();
                if (!differing.isEmpty() && !core.replica(topic).holdsEvents()) {
                    keys.computeIfAbsent(
                                    topic,
                                    first -> inquiries.create(
                                            topic, Inquiry.MEMBER_HOLDS_OURS, results -> noteProgress()))
                            .ask(differing);
                    areHeld &= differing.stream().noneMatch(peer -> lacksKeys(peer, topic));
                }
            }
            return areHeld;
        }

        private boolean differs(NodeId id, String topic) {
            Peer peer = peers.get(id);
            Answered last = peer == null ? null : peer.topics.get(topic);
            return last == null || last.held().digest() != null;
        }

        private boolean lacksKeys(NodeId peer, String topic) {
            Inquiries.Wait compared = keys.get(topic);
            Receipt receipt = compared == null ? null : compared.receipts().get(peer);
            return receipt != null && receipt != Receipt.HELD && receipt != Receipt.NOT_OPEN;
        }

        private boolean holdAll(List<Session> required) {
            return !required.isEmpty() && required.stream().allMatch(session -> holdsAll(session.peer()));
        }

        /** Members that leave as well count only if nobody stays. */
        private boolean isRequired(NodeId peer) {
            Member member = members.named(peer.name());
            return member != null
                    && member.state() == MemberStatus.ALIVE
                    && (members.census().staying() == 0 || !members.isLeaving(member));
        }

        private void noteProgress() {
            progressMillis = loop.now();
        }

        private boolean hasWritten(String topic) {
            return written(topic) > 0;
        }

        private long written(String topic) {
            Replica replica = core.replica(topic);
            return replica.watermark(replica.writer());
        }

        private void ask(Session session) {
            Peer peer = peers.computeIfAbsent(session.peer(), first -> new Peer());
            List<String> lacking =
                    topics.get().stream().filter(topic -> !holds(peer, topic)).toList();
            if (peer.asked || lacking.isEmpty()) {
                return;
            }
            peer.asked = true;
            connections.inquire(session, lacking, IDLE, (stateQuery, answer) -> {
                peer.asked = false;
                if (answer != null) {
                    note(peer, stateQuery, answer);
                }
            });
        }

        private void note(Peer peer, StateQuery stateQuery, Message.Answer answer) {
            stateQuery.heldBy(answer).forEach((topic, held) -> {
                Answered now = new Answered(held, stateQuery.written().getOrDefault(topic, 0L));
                if (!now.equals(peer.topics.put(topic, now))) {
                    noteProgress();
                }
            });
        }

        private boolean holdsAll(NodeId id) {
            Peer peer = peers.get(id);
            return peer != null && topics.get().stream().allMatch(topic -> holds(peer, topic));
        }

        /** How far others have to know this node's own history: at first as it was at the beginning, then all of it. */
        private long neededOfOwn(String topic) {
            Replica replica = core.replica(topic);
            Digest before = begun.getOrDefault(topic, Digest.EMPTY);
            return frozen ? written(topic) : before.watermark(replica.writer());
        }

        /** Whether a peer holds what this node held at the beginning, and what it has written itself since. */
        private boolean holds(Peer peer, String topic) {
            Answered last = peer.topics.get(topic);
            if (last == null) {
                return false;
            }
            Digest theirs = last.held().digest();
            if (theirs == null) {
                return last.written() >= neededOfOwn(topic);
            }
            Replica replica = core.replica(topic);
            Digest before = begun.getOrDefault(topic, Digest.EMPTY);
            return replica.ahead(theirs).watermarks().entrySet().stream().allMatch(origin -> {
                boolean isOwn = origin.getKey().equals(replica.writer());
                long needed = isOwn ? neededOfOwn(topic) : before.watermark(origin.getKey());
                return origin.getValue() >= needed;
            });
        }

        /** For people: which members lack something, and how many values. */
        private String missing() {
            if (!joining.isOver()) {
                return "no other member was found: " + String.join("; ", joining.reasons());
            }
            if (members.census().joined() == 0) {
                return "all other members have failed";
            }
            List<String> lacking = new ArrayList<>();
            for (Member member : members.joined()) {
                long values = valuesLackedBy(peers.get(member.id()));
                if (values != 0) {
                    lacking.add(member.name() + (values < 0 ? " has not answered" : " lacks " + values + " values"));
                } else if (keys.keySet().stream().anyMatch(topic -> lacksKeys(member.id(), topic))) {
                    lacking.add(member.name() + " has not confirmed all keys");
                }
            }
            return String.join(", ", lacking);
        }

        /** Negative if it has not said what it holds. */
        private long valuesLackedBy(@Nullable Peer peer) {
            long values = 0;
            for (String topic : topics.get()) {
                Answered last = peer == null ? null : peer.topics.get(topic);
                if (last == null) {
                    return -1;
                }
                Digest theirs = last.held().digest();
                for (Entry entry : core.replica(topic).liveEntries()) {
                    long held = theirs == null
                            ? (entry.origin().equals(core.replica(topic).writer()) ? last.written() : Long.MAX_VALUE)
                            : theirs.watermark(entry.origin());
                    values += entry.version().timestamp() > held ? 1 : 0;
                }
            }
            return values;
        }
    }
}
