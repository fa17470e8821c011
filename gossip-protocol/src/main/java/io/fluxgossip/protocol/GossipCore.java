package io.fluxgossip.protocol;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Rights;
import io.fluxgossip.model.Scope;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.Version;
import io.fluxgossip.model.WriteRefusedException;
import io.fluxgossip.model.internal.LiveView;
import io.fluxgossip.model.internal.NodeConfig;
import io.fluxgossip.protocol.confirmation.Goal;
import io.fluxgossip.protocol.confirmation.LocalWriteWait;
import io.fluxgossip.protocol.context.Backlog;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.Counters;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.context.PendingWrite;
import io.fluxgossip.protocol.context.Timer;
import io.fluxgossip.protocol.context.Update;
import io.fluxgossip.protocol.event.Senders;
import io.fluxgossip.protocol.exchange.PeerSync;
import io.fluxgossip.protocol.link.PeerLink;
import io.fluxgossip.protocol.message.MemberState;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.PieceReader;
import io.fluxgossip.protocol.message.Summary;
import io.fluxgossip.protocol.message.TopicState;
import io.fluxgossip.protocol.store.JournalCursor;
import io.fluxgossip.protocol.store.JournalReader;
import io.fluxgossip.protocol.store.Replica;
import io.fluxgossip.protocol.topic.OpenTopic;
import io.fluxgossip.protocol.topic.Topics;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The protocol of one node as a state machine: an input changes its state and returns effects, but performs none.
 *
 * <p>An input is a call of the application, an event of a connection, a message or a timer. Its parameter {@code now}
 * is the time in milliseconds from a steady clock, which starts at the wall time of the node; {@link #clockSet} reports
 * a different wall time. The caller must perform the returned {@link Effect}s in order before the next input. The core
 * is used by one thread at a time, and no message of a peer makes it throw. All randomness comes from the given
 * generator.
 *
 * <p>This class only passes each input to the responsible part; {@link CoreParts} creates those, and {@link EndOfInput}
 * finishes the work that they have deferred.
 *
 * <p>Invariant: the same inputs with the same generator have the same effects, in every JVM.
 */
public final class GossipCore {

    private final CoreParts parts;
    private final CoreContext context;
    private final Topics topics;
    private final EndOfInput end;

    public GossipCore(NodeConfig config, RandomGenerator random) {
        this(config, random, null);
    }

    /** @param storedSwitches the switches of modes that a journal had; null if there are none */
    public GossipCore(NodeConfig config, RandomGenerator random, @Nullable JournalReader storedSwitches) {
        parts = new CoreParts(config, random, storedSwitches);
        context = parts.context;
        topics = parts.topics;
        end = new EndOfInput(parts);
    }

    // Reading the state

    public NodeId self() {
        return context.self();
    }

    public Counters counters() {
        return context.counters();
    }

    public boolean isOpen(String topic) {
        return topics.contains(topic);
    }

    /** Returns the names of the open topics in ascending order, without the built-in topic of modes. */
    public List<String> topics() {
        return topics.names().stream()
                .filter(name -> !name.equals(Rights.MODES))
                .toList();
    }

    public Replica replica(String topic) {
        return topics.get(topic).replica();
    }

    public Mode mode(String topic) {
        return topics.get(topic).mode().current();
    }

    /** Returns the present members that have said that they have a topic open, the connected ones first. */
    public List<NodeId> holders(String topic) {
        OpenTopic open = topics.get(topic);
        return open.recipients().all().stream()
                .filter(open.holders()::holds)
                .sorted(Comparator.comparing(member -> !parts.links.isConnected(member)))
                .toList();
    }

    /** Returns false if the member with this name was known to lack an event topic when it last departed. */
    public boolean mayHaveHeld(String topic, String member) {
        return !topics.get(topic).holders().hasDepartedWithout(member);
    }

    /** Returns the transfers between this node and its peers that have not caught up since that time. */
    public Set<Backlog> backlogsSince(long millis) {
        return parts.syncs.backlogsSince(millis);
    }

    /** Returns the topics of the application in which this reader shows values that the writers lack. */
    public List<String> topicsWithStrandedValues() {
        return parts.topics.all().stream()
                .filter(topic -> topic.strandedValues().exist())
                .map(OpenTopic::name)
                .toList();
    }

    /** Returns the states of all known members by name, including this node; empty before {@link #join}. */
    public NavigableMap<String, MemberState> memberStates() {
        return parts.membership.memberStates();
    }

    /** Returns this node's own state, or null before {@link #join}. May be called from any thread. */
    @Nullable
    public MemberState memberState() {
        return parts.membership.memberState();
    }

    /** Returns Lifeguard's local health multiplier, 0 to 8, which rises when this node misses answers. */
    public int localHealth() {
        return parts.membership.localHealth();
    }

    /** Returns whether a member suspects this node, whose messages do not reach it. Safe from any thread. */
    public boolean isDoubtedBy(NodeId member, long now) {
        return parts.membership.isDoubtedBy(member, now);
    }

    /**
     * Returns whether a timer that is being armed should fire only after the transport has read its sockets again. That
     * holds for probes during a throttled start, when answers wait for this node's own thread for seconds. At other
     * times a busy node must suspect promptly, so that it stops its singletons before a majority takes them over.
     */
    public boolean firesAfterReading(Timer timer) {
        return timer.kind() == Timer.Kind.PROBE_TIMEOUT
                && parts.links.mayBeThrottled(Objects.requireNonNull(timer.peer()));
    }

    /** Returns whether this node has no member, and has found out that no other cluster exists. */
    public boolean isFirst() {
        return parts.membership.quorumMembers().discovery().isFirst();
    }

    /** Returns whether this node has joined and, at least once, has known all members that its peers know. */
    public boolean hasKnownAllMembers() {
        return parts.membership.quorumMembers().discovery().hasKnownAll();
    }

    /** Returns whether this node is new, and waits for the size of the cluster or for members that it has not met. */
    public boolean isDiscovering() {
        return parts.membership.quorumMembers().discovery().isDiscovering();
    }

    /** Returns the round trip to the farthest member, within the supported range; 0 until one has answered. */
    public long farthestRoundTripMillis() {
        return parts.roundTrips.farthestMillis();
    }

    /** Returns another running node that has this node's name; null if there is none. */
    public @Nullable MemberState namesake() {
        return parts.membership.namesake();
    }

    /** Returns the senders of an event topic, with the events that have arrived of each. */
    public Senders senders(String topic) {
        return topics.get(topic).senders();
    }

    /** Returns a gauge for the share of a topic's received pushes that contain nothing new. Any thread may read it. */
    public DoubleSupplier duplicateShare(String topic) {
        return topics.get(topic).pushCounts()::duplicateShare;
    }

    /**
     * Returns the milliseconds by which this node's clock is ahead of those of the members; negative if it is behind,
     * and 0 if it is close. With a difference, the timestamps of writes come from the members' clocks. Any thread may
     * call it.
     */
    public long clockAheadMillis() {
        return context.physicalClock().aheadMillis();
    }

    /** Returns the time by which lifetimes are measured. */
    public long leaseMillis(long now) {
        return context.leaseMillisAt(now);
    }

    /** Returns the time by which a record of a journal is dated, so that its lifetimes can be counted on later. */
    public long recordMillis(long now) {
        return context.physicalClock().recordMillis(now);
    }

    /** Returns whether this node holds the write with exactly this version, or has received it if it is an event. */
    public boolean holds(String topic, Version version) {
        return LocalWriteWait.hasArrived(topics.get(topic), version);
    }

    // Topics

    /**
     * Opens a topic, unless it is open already, and requests its entries from the peers.
     *
     * @param replica empty, or read from a journal; the caller may read it from here on
     */
    public List<Effect> open(long now, TopicConfig config, Replica replica) {
        context.begin(now);
        if (!topics.contains(config.name())) {
            OpenTopic topic = parts.addTopic(config, replica);
            parts.modes.onOpened(topic);
            topic.trackRestoredEntries();
            parts.syncs.compareWithAll(topic);
            parts.holderReports.onTopicOpened(topic);
            parts.confirmations.onTopicOpened(topic.name());
        }
        return end.finish();
    }

    /**
     * Closes a topic: nothing of it is sent or received any more. Its replica stays unchanged for readers. If the topic
     * is opened again, it begins with another replica.
     *
     * @throws IllegalStateException if the topic was opened too often during this run of the node
     */
    public List<Effect> close(long now, String topic) {
        return end.process(now, () -> parts.removeTopic(topics.get(topic)));
    }

    /** Makes an open topic durable. Returns the cursor from which the caller reads the records for its journal. */
    public JournalCursor attachJournal(String topic) {
        return topics.get(topic).startJournal();
    }

    /**
     * Records whether the store from which a topic was opened has lost entries. Call it before a wait for readiness.
     */
    public void setStoreDamaged(String topic, boolean isDamaged) {
        if (isDamaged) {
            topics.get(topic).setState(TopicState.DAMAGED);
            topics.get(topic).replica().unprovenRanges().addAllReceived();
        } else {
            topics.get(topic).onIntactStore();
        }
    }

    /** Reports that a journal has stored more writes, so that peers which wait for that get their receipts. */
    public List<Effect> journalAdvanced(long now) {
        context.begin(now);
        return end.finish();
    }

    /**
     * Changes the mode of a topic, on this node or on all nodes.
     *
     * @throws WriteRefusedException if the scope is the cluster and the built-in topic of modes is full
     * @throws IllegalArgumentException if the scope is the cluster and the mode uses a topology that has no name
     */
    public List<Effect> switchTo(long now, String topic, Mode mode, Scope scope) {
        return end.process(now, () -> parts.modes.switchTo(topics.get(topic), mode, scope));
    }

    /** Returns a topic to the mode of its configuration, on this node or on each node. */
    public List<Effect> resetMode(long now, String topic, Scope scope) {
        return end.process(now, () -> parts.modes.reset(topics.get(topic), scope));
    }

    // Local writes

    /** Writes a value without a lifetime. Null deletes the key, also if this node does not hold it. */
    public Written write(long now, String topic, Bytes key, @Nullable Bytes value) {
        return write(now, topic, new PendingWrite(key, value));
    }

    /**
     * Applies one write. If it throws, nothing has changed.
     *
     * @throws WriteRefusedException if a limit forbids the write
     * @throws io.fluxgossip.model.WriteConflictException if its condition does not hold
     */
    public Written write(long now, String topic, PendingWrite pending) {
        context.begin(now);
        List<Update> update = parts.writes.write(topics.get(topic), pending);

        return new Written(Objects.requireNonNull(update.getFirst().entry()), end.finish());
    }

    /** Applies writes in their order, as one change, up to the first one that a limit forbids. */
    public AllWritten write(long now, String topic, List<PendingWrite> pending) {
        context.begin(now);
        List<Update> updates = new ArrayList<>(pending.size());
        WriteRefusedException refusal = null;
        try {
            parts.writes.write(topics.get(topic), pending, updates);
        } catch (WriteRefusedException refused) {
            refusal = refused;
        }

        return new AllWritten(updates.size(), refusal, end.finish());
    }

    /** Applies writes as one change, or none if a limit forbids that, and returns the entry of the last one. */
    public Written writeStep(long now, String topic, List<PendingWrite> pending) {
        context.begin(now);
        Update last = parts.writes.writeStep(topics.get(topic), pending);
        return new Written(Objects.requireNonNull(last.entry()), end.finish());
    }

    /**
     * Lets entries of a merging topic expire that other entries have made redundant. Each node does this by itself, so
     * nothing is sent.
     */
    public List<Effect> expireRedundant(long now, String topic, List<Entry> values) {
        return end.process(now, () -> topics.get(topic).expireCells(values));
    }

    // Which members hold what

    /** Sets whether {@link Effect.Agreed} reports how many members hold the same state of a topic as this node. */
    public List<Effect> watchAgreement(long now, String topic, boolean isWatched) {
        return end.process(now, () -> parts.agreement.setWatched(topics.get(topic), isWatched));
    }

    /** Pursues a goal, and reports {@link Effect.Progress} with the number of this call until it is cancelled. */
    public List<Effect> await(long now, long call, Goal goal) {
        return end.process(now, () -> parts.confirmations.begin(call, goal));
    }

    public List<Effect> cancel(long now, long call) {
        return end.process(now, () -> parts.confirmations.cancel(call));
    }

    /** Returns what the running handovers would report if their time ended now. */
    public List<Effect.Progress> unfinishedHandovers() {
        return parts.confirmations.unfinishedHandovers();
    }

    /** Asks the members at once for what a topic lacks to be ready, because a caller waits for that. */
    public List<Effect> hurry(long now, String topic) {
        return end.process(now, () -> parts.confirmations.hurry(topic));
    }

    // Members

    /** Starts failure detection and gossip about members. From here on, connected nodes become members. */
    public List<Effect> join(long now, MemberState self) {
        return end.process(now, () -> {
            if (self.isObserver()) {
                context.becomeObserver();
                topics.all().forEach(topic -> topic.replica().setRole(context.role()));
                topics.all().forEach(parts.pushScheduler::selectStrategy);
            }
            parts.membership.join(self);
            if (!self.zone().isEmpty() && !self.isObserver()) {
                parts.pushScheduler.scheduleZoneCheck();
            }
        });
    }

    /** Reports that this node has found a cluster, or else that it is the first because no other member exists. */
    public List<Effect> joined(long now, boolean isFirst) {
        return end.process(now, () -> parts.membership.markJoined(isFirst));
    }

    /**
     * Sets the members that are alive, in simulations that run without {@link #join}.
     *
     * @param view the members, with or without this node
     */
    public List<Effect> setMembers(long now, LiveView view) {
        context.begin(now);
        parts.peers.set(view, context.nowMillis());
        end.onMembersChanged();
        return end.finish();
    }

    /** Replaces the tags of this node. */
    public List<Effect> setTags(long now, Map<String, String> tags) {
        return end.process(now, () -> parts.membership.setTags(tags));
    }

    /** Changes the address at which members reach this node. */
    public List<Effect> setAddress(long now, String address) {
        return end.process(now, () -> parts.membership.setAddress(address));
    }

    /** Sets how long the address of a member must refuse connections before the member has failed. */
    public void failAfterRefusing(Duration time) {
        parts.membership.setRefusalTimeout(time);
    }

    /** Creates an exchange without topics, by which a peer receives the member state of this node at once. */
    public Message.Exchange memberExchange(long now, NodeId peer) {
        context.begin(now);
        return new Message.Exchange(List.of(), Summary.NONE, parts.membership.updatesFor(peer));
    }

    /** Prepares to leave: peers are sent all that they lack, and this node fetches no large state any more. */
    public List<Effect> handOver(long now) {
        return end.process(now, this::beginToLeave);
    }

    /** Informs the members that this node has left. The entries that they lack are still sent. */
    public List<Effect> leave(long now) {
        return leave(now, /* isHandedOver= */ true);
    }

    /** Leaves like {@link #leave(long)}. Without a complete handover, the members repair as they do after a crash. */
    public List<Effect> leave(long now, boolean isHandedOver) {
        return end.process(now, () -> {
            beginToLeave();
            parts.membership.leave(isHandedOver);
        });
    }

    private void beginToLeave() {
        parts.membership.beginToLeave();
        parts.pushScheduler.onLeaving();
        parts.links.up().forEach(parts.syncs::compareAllTopics);
    }

    /** Brings {@link #topicsWithStrandedValues} up to date. Called every few seconds on a node with rights. */
    public List<Effect> reviewStrandedValues(long now) {
        return end.process(now, () -> {
            for (OpenTopic topic : parts.topics.all()) {
                topic.strandedValues().review().forEach(writer -> parts.syncs.compareSoon(writer, topic));
            }
        });
    }

    // Connections

    /**
     * Reports an open connection.
     *
     * @param peer the member state from the peer's hello
     * @param isOutgoing whether this node has opened the connection
     * @param largestEntry the size of the largest entry that the peer accepts, in bytes on the wire
     * @param handshake the time that the connection has taken to open
     */
    public List<Effect> linkUp(long now, MemberState peer, boolean isOutgoing, int largestEntry, Duration handshake) {
        return end.process(now, () -> {
            parts.links.onHandshakeEnded(peer.member(), handshake);
            boolean wasUnknown = parts.membership.onHello(peer);
            onLinkUp(peer.member(), isOutgoing, largestEntry);
            if (isOutgoing && wasUnknown) {
                parts.syncs.probe(peer.member()); // its answer names the members that it knows
            }
        });
    }

    /** Reports a connection that has opened at once, to a peer that accepts entries of any size. */
    public List<Effect> linkUp(long now, MemberState peer, boolean isOutgoing) {
        return linkUp(now, peer, isOutgoing, Integer.MAX_VALUE, Duration.ZERO);
    }

    /** Reports a connection when the members are set by {@link #setMembers}. */
    public List<Effect> linkUp(long now, NodeId peer, boolean isOutgoing) {
        return end.process(now, () -> onLinkUp(peer, isOutgoing, Integer.MAX_VALUE));
    }

    private void onLinkUp(NodeId peer, boolean isOutgoing, int largestEntry) {
        PeerLink link = parts.links.onOpened(peer, isOutgoing, largestEntry);
        parts.pushScheduler.onLinkReady(link);
        parts.rounds.onConnected(link);
    }

    /** Reports that a connection has closed. If messages may have been lost, a new one compares all topics. */
    public List<Effect> linkDown(long now, NodeId peer) {
        return end.process(now, () -> {
            if (parts.links.onClosed(peer)) {
                parts.syncs.compareAllTopics(parts.links.to(peer));
            }
        });
    }

    /** Reports that a connection could not be opened, for another reason than a refusal. */
    public List<Effect> unreachable(long now, NodeId peer) {
        return unreachable(now, peer, false);
    }

    /**
     * Reports that a connection could not be opened.
     *
     * @param isRefused whether the machine of the peer has answered that nothing listens at the address
     */
    public List<Effect> unreachable(long now, NodeId peer, boolean isRefused) {
        return end.process(now, () -> {
            parts.links.onUnreachable(peer);
            if (isRefused) {
                parts.membership.onConnectionRefused(peer);
            } else {
                parts.membership.onUnreachable(peer);
            }
        });
    }

    /** Reports that another node answers at the address of this peer. */
    public List<Effect> addressTaken(long now, NodeId peer) {
        return end.process(now, () -> {
            parts.links.onUnreachable(peer);
            parts.membership.onAddressTaken(peer);
        });
    }

    /** Reports that the connection to a peer has room for one more message. */
    public List<Effect> ready(long now, NodeId peer) {
        context.begin(now);
        PeerLink link = parts.links.up(peer);
        if (link != null) {
            parts.pushScheduler.onLinkReady(link);
        }
        return end.finish();
    }

    // Messages

    /** Processes a message of a peer that needs no answer: a notice, an answer, or a piece of a stream. */
    public List<Effect> receive(long now, NodeId peer, Message.News news) {
        context.begin(now);
        parts.receiver.receive(peer, news);
        return end.finish();
    }

    /** Reports that a part of a message has arrived from a peer. A report every 100 ms is enough. */
    public List<Effect> receiving(long now, NodeId peer) {
        return end.process(now, () -> parts.syncs.onPart(peer));
    }

    /** Answers an exchange that a peer has started. */
    public Answered answer(long now, NodeId peer, Message.Exchange exchange) {
        context.begin(now);
        Message.Answer answer = parts.responder.answer(peer, exchange);
        parts.confirmations.onAnswerSent(peer, exchange, answer);
        return new Answered(answer, end.finish());
    }

    /** Returns the source of the pieces of a stream that a peer has requested. */
    public PieceReader pieces(NodeId peer, Message.Request request) {
        return parts.responder.openStream(peer, request);
    }

    /** Reports that a peer has not answered an {@link Effect.Ask} in time. */
    public List<Effect> unanswered(long now, NodeId peer) {
        return end.process(now, () -> ifConnected(peer, PeerSync::onTimeout));
    }

    /** Returns whether more pieces of an {@link Effect.Stream} are needed. */
    public boolean wants(NodeId peer, Message.Request request) {
        PeerLink link = parts.links.up(peer);
        return link != null && PeerSync.of(link).isWanted(request);
    }

    /**
     * Does at most one slice of the work that a piece of a sketch needs, and returns whether none is left. Otherwise
     * {@link #receive} does all of it at once. Neither the effects nor the messages depend on this call.
     */
    public boolean computeSlice(NodeId peer, Message.Piece piece) {
        PeerLink link = parts.links.up(peer);
        return link == null || PeerSync.of(link).computeSlice(piece);
    }

    /** Reports that an {@link Effect.Stream} has ended before its last piece. The rest is requested again later. */
    public List<Effect> streamBroken(long now, NodeId peer, Message.Request request) {
        return end.process(now, () -> ifConnected(peer, sync -> sync.onStreamBroken(request)));
    }

    private void ifConnected(NodeId peer, Consumer<PeerSync> action) {
        PeerLink link = parts.links.up(peer);
        if (link != null) {
            action.accept(PeerSync.of(link));
        }
    }

    // Time

    /** Reports that the wall clock differs from the time of inputs: it was set, or the machine was suspended. */
    public List<Effect> clockSet(long now, long clockMillis) {
        return end.process(now, () -> context.setClock(clockMillis));
    }

    /** Reports that the delay of an {@link Effect.Arm} has passed. */
    public List<Effect> fired(long now, Timer timer) {
        context.begin(now);
        switch (timer.kind()) {
            case ROUND -> parts.rounds.onTimer(timer.number());
            case WINDOW -> ifOpen(timer, parts.pushTargets::endWindow);
            case ADAPT_WINDOW -> ifOpen(timer, parts.pushTargets::adaptWindow);
            case TRAILING_ANNOUNCEMENT -> ifOpen(timer, parts.pushScheduler::announceTrailing);
            case COLLECTED_ANNOUNCEMENTS ->
                ifOpen(timer, topic -> parts.pushScheduler.strategyOf(topic).announceCollected());
            case RUMOR_ROUND ->
                ifOpen(timer, topic -> parts.pushScheduler.strategyOf(topic).runRumorRound());
            case MISSING_UPDATES -> ifOpen(timer, topic -> parts.syncs.onMissingTimer(topic, timer.number()));
            case AGREEMENT_REQUEST -> ifOpen(timer, parts.agreement::onTimer);
            case GARBAGE_COLLECTION -> context.garbageCollection().onTimer(timer.number());
            case EXPIRY -> ifOpen(timer, topic -> topic.expireDue(timer.number()));
            case ROOM_CHECK -> ifOpen(timer, parts.syncs::checkForRoom);
            case SLICE -> ifOpen(timer, parts.runs::mergeSlice);
            case RESTORE_OWNED -> ifOpen(timer, parts.syncs::restoreOwnedValues);
            case MEMBER_ROUND -> parts.membership.runRound();
            case PROBE_TIMEOUT -> parts.membership.onProbeTimeout(Objects.requireNonNull(timer.peer()), timer.number());
            case SUSPICION_CHECK -> parts.membership.checkSuspicions();
            case OPEN_EXPECTED -> parts.links.openExpected();
            case INITIAL_SYNC -> Optional.ofNullable(parts.links.nextToSync()).ifPresent(parts.syncs::compareAllTopics);
            case PEERS_FIRST -> parts.links.initialSync().onPeersFirstTimer();
            case RECONNECT -> parts.links.reconnect();
            case IDLE_CHECK -> parts.links.closeIdle(!parts.selection.isLarge());
            case RETRY -> ifConnected(Objects.requireNonNull(timer.peer()), sync -> sync.onRetryTimer(timer.number()));
            case CONFIRMATIONS -> parts.confirmations.onTimer(timer.number());
            case ZONE_CHECK -> parts.pushScheduler.checkZones();
        }
        return end.finish();
    }

    private void ifOpen(Timer timer, Consumer<OpenTopic> action) {
        OpenTopic topic = topics.find(timer.topic());
        if (topic != null) {
            action.accept(topic);
        }
    }
}
