package io.fluxgossip.protocol;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.LiveView;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.NodeConfig;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Rights;
import io.fluxgossip.model.Scope;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.Version;
import io.fluxgossip.model.WriteRefusedException;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.Counters;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.context.Inquiry;
import io.fluxgossip.protocol.context.PendingWrite;
import io.fluxgossip.protocol.context.Timer;
import io.fluxgossip.protocol.context.Update;
import io.fluxgossip.protocol.event.Senders;
import io.fluxgossip.protocol.message.DigestRequest;
import io.fluxgossip.protocol.message.HashedWrite;
import io.fluxgossip.protocol.message.MemberState;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.PieceReader;
import io.fluxgossip.protocol.store.JournalCursor;
import io.fluxgossip.protocol.store.Replica;
import io.fluxgossip.protocol.topic.OpenTopic;
import io.fluxgossip.protocol.topic.Topics;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.function.DoubleSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The protocol of one node as a state machine: each input returns effects, and nothing else happens.
 *
 * <p>Each input has a time in milliseconds from a steady clock, which starts at the wall time of the node; {@link
 * #clockSet} reports a different wall time. The effects of an input must be performed in order before the next input.
 * The core is used by one thread at a time, and no message of a peer makes it throw. All randomness comes from the
 * given generator.
 *
 * <p>Invariant: the same inputs with the same generator have the same effects, in every JVM.
 */
public final class GossipCore {

    private final CoreParts parts;
    private final CoreContext context;
    private final Topics topics;
    private final EndOfInput end;

    public GossipCore(NodeConfig config, RandomGenerator random) {
        parts = new CoreParts(config, random);
        context = parts.context;
        topics = parts.topics;
        end = new EndOfInput(parts);
    }

    public NodeId self() {
        return context.self();
    }

    public Counters counters() {
        return context.counters();
    }

    public boolean isOpen(String topic) {
        return topics.contains(topic);
    }

    /** Names of the open topics, in order, built-in ones left out. */
    public List<String> topics() {
        return topics.names().stream()
                .filter(name -> !name.equals(Rights.MODES))
                .toList();
    }

    /** The replica of an open topic. */
    public Replica replica(String topic) {
        return topics.get(topic).replica();
    }

    public Mode mode(String topic) {
        return topics.get(topic).mode();
    }

    /** Whether no peer owes an answer, has a push under way or is still to be sent something. */
    public boolean isQuiet() {
        return parts.links.isQuiet();
    }

    /** Member states by name, this node's among them; empty if members are given from outside. */
    public NavigableMap<String, MemberState> memberStates() {
        return parts.membership.memberStates();
    }

    /** Returns Lifeguard's local health multiplier, 0 to 8, which rises when this node misses answers. */
    public int localHealth() {
        return parts.membership.localHealth();
    }

    /** The senders of an event topic. */
    public Senders senders(String topic) {
        return topics.get(topic).senders();
    }

    /** The share of received pushes of an open topic that bring nothing new; any thread may ask for it. */
    public DoubleSupplier duplicateShare(String topic) {
        return topics.get(topic).pushes()::duplicateShare;
    }

    // Inputs

    /**
     * Begins to detect members: connected nodes become members, and others learn of them. Before this call {@link
     * #members} sets the members.
     */
    public List<Effect> join(long now, MemberState self) {
        return end.process(now, () -> parts.membership.join(self));
    }

    /** Changes the tags of this node. */
    public List<Effect> tag(long now, Map<String, String> tags) {
        return end.process(now, () -> parts.membership.tag(tags));
    }

    /**
     * Opens a topic, unless it is open already, and requests its entries from the peers.
     *
     * @param replica empty, or read from a journal; the caller may read it from here on
     */
    public List<Effect> open(long now, TopicConfig config, Replica replica) {
        context.begin(now);
        if (!topics.contains(config.name())) {
            OpenTopic topic = parts.add(config, replica);
            parts.modes.begin(topic);
            parts.urgent.syncWithAll(topic);
        }
        return end.finish();
    }

    /** Begins to store an open topic; returns the position of its journal. */
    public JournalCursor keep(String topic) {
        return topics.get(topic).keep();
    }

    /** A journal has stored more: peers that wait for that get an answer. */
    public List<Effect> kept(long now) {
        context.begin(now);
        return end.finish();
    }

    /** Compares a topic with all connected peers at once, and sends them the entries that they lack. */
    public List<Effect> compare(long now, String topic) {
        return end.process(now, () -> parts.urgent.syncWithAll(topics.get(topic)));
    }

    /**
     * Closes a topic: nothing of it is sent or received any more. Its replica stays unchanged for readers. If the topic
     * is opened again, it begins with another replica.
     *
     * @throws IllegalStateException if it was opened too often in this life of the node
     */
    public List<Effect> close(long now, String topic) {
        return end.process(now, () -> parts.remove(topics.get(topic)));
    }

    /** This node's clock shows another time than the one of inputs: it was set, or the machine has slept. */
    public List<Effect> clockSet(long now, long clockMillis) {
        return end.process(now, () -> context.setClock(clockMillis));
    }

    /**
     * Returns the milliseconds by which this node's clock is ahead of those of the members; negative if it is behind,
     * and 0 if it is close. With a difference, writes are dated by the members' clocks.
     */
    public long clockAheadMillis() {
        return context.physicalClock().aheadMillis();
    }

    /** A local write without a lifetime; null deletes the key, also if it is unknown here. */
    public Written write(long now, String topic, Bytes key, @Nullable Bytes value) {
        return write(now, topic, new PendingWrite(key, value));
    }

    /**
     * A local write.
     *
     * @throws WriteRefusedException if a limit forbids it; nothing happened then
     * @throws io.fluxgossip.model.WriteConflictException if its condition does not hold; the same
     */
    public Written write(long now, String topic, PendingWrite pending) {
        context.begin(now);
        List<Update> update = new ArrayList<>(1);
        parts.writes.write(topics.get(topic), List.of(pending), update);
        context.add(new Effect.Changed(topic, update));
        return new Written(Objects.requireNonNull(update.get(0).entry()), end.finish());
    }

    /** Ends cells of a merging topic that other cells account for. Each node does this by itself, and sends nothing. */
    public List<Effect> end(long now, String topic, List<Entry> values) {
        return end.process(
                now,
                () -> context.add(new Effect.Changed(topic, topics.get(topic).end(values))));
    }

    /** Local writes in one step, in this order, up to the first that is refused. */
    public AllWritten write(long now, String topic, List<PendingWrite> pending) {
        context.begin(now);
        List<Update> updates = new ArrayList<>(pending.size());
        WriteRefusedException refusal = parts.writes.writeUntilRefused(topics.get(topic), pending, updates);
        if (!updates.isEmpty()) {
            context.add(new Effect.Changed(topic, updates));
        }
        return new AllWritten(updates.size(), refusal, end.finish());
    }

    /**
     * Changes how a topic's updates travel from here on.
     *
     * @throws WriteRefusedException if the scope is the cluster and no more topics can be switched; nothing changed
     * @throws IllegalArgumentException if the scope is the cluster and the mode spreads by a topology that has no name
     */
    public List<Effect> switchTo(long now, String topic, Mode mode, Scope scope) {
        return end.process(now, () -> parts.modes.switchTo(topics.get(topic), mode, scope));
    }

    /** Returns a topic to the mode of its configuration, on this node or on each node. */
    public List<Effect> resetMode(long now, String topic, Scope scope) {
        return end.process(now, () -> parts.modes.reset(topics.get(topic), scope));
    }

    /** Sets whether {@link Effect.Agreed} reports how many members hold what this node holds of a topic. */
    public List<Effect> watch(long now, String topic, boolean watched) {
        return end.process(now, () -> parts.agreement.watch(topics.get(topic), watched));
    }

    /** From here on {@link Effect.Received} reports whether these members hold a write. */
    public List<Effect> seek(long now, String topic, Version version, Collection<NodeId> members) {
        return end.process(now, () -> parts.receiptExchange.questions().seek(topic, version, members));
    }

    /** No caller waits for this write any more. */
    public void seekNoMore(String topic, Version version) {
        parts.receiptExchange.questions().seekNoMore(topic, version);
    }

    /** Whether this node holds the write with exactly this version, or has received it if it is an event. */
    public boolean holds(String topic, Version version) {
        return topics.get(topic).holds(new HashedWrite(HashedWrite.UNKNOWN_KEY, version, false));
    }

    /**
     * Compares the whole state of a topic with that of each member; {@link Effect.Inquired} reports the results.
     *
     * @param ticket higher than all before; or that of an earlier call, to add members to it
     */
    public List<Effect> inquire(long now, String topic, Inquiry inquiry, long ticket, Collection<NodeId> members) {
        return end.process(
                now, () -> parts.receiptExchange.inquiries().inquire(topics.get(topic), inquiry, ticket, members));
    }

    /** No caller waits for this inquiry any more. */
    public void inquireNoMore(String topic, Inquiry inquiry) {
        parts.receiptExchange.inquiries().stop(topic, inquiry);
    }

    /**
     * Sets the members that are alive, for a core that does not detect them. Until the first call there are none.
     *
     * @param view this node among them or not
     */
    public List<Effect> members(long now, LiveView view) {
        context.begin(now);
        parts.peers.set(view, context.nowMillis());
        end.membersChanged();
        return end.finish();
    }

    /** This node's own state, null before it joins; safe from any thread. */
    @Nullable
    public MemberState memberState() {
        return parts.membership.memberState();
    }

    /**
     * A connection to a peer is up.
     *
     * @param peer what it says of itself
     * @param byUs whether this node opened it
     * @param largestEntry that the peer takes, in bytes on the wire
     */
    public List<Effect> linkUp(long now, MemberState peer, boolean byUs, int largestEntry) {
        return end.process(now, () -> parts.linkEvents.up(peer, byUs, largestEntry));
    }

    /** Reports a connection to a peer that accepts entries of any size. */
    public List<Effect> linkUp(long now, MemberState peer, boolean byUs) {
        return linkUp(now, peer, byUs, Integer.MAX_VALUE);
    }

    /** Reports a connection when the members are set by {@link #members}. */
    public List<Effect> linkUp(long now, NodeId peer, boolean byUs) {
        return end.process(now, () -> parts.linkEvents.up(peer, byUs, Integer.MAX_VALUE));
    }

    /** Reports that a connection has closed. Its open requests will not be answered. */
    public List<Effect> linkDown(long now, NodeId peer) {
        return end.process(now, () -> parts.linkEvents.down(peer));
    }

    /** The connection that this node wanted to open did not come up. */
    public List<Effect> unreachable(long now, NodeId peer) {
        return unreachable(now, peer, false);
    }

    /**
     * Reports that a connection could not be opened.
     *
     * @param isRefused whether the machine of the peer has answered that nothing listens at the address
     */
    public List<Effect> unreachable(long now, NodeId peer, boolean isRefused) {
        return end.process(now, () -> parts.linkEvents.unreachable(peer, isRefused));
    }

    /** Another node answers at the address of this peer. */
    public List<Effect> addressTaken(long now, NodeId peer) {
        return end.process(now, () -> parts.linkEvents.addressTaken(peer));
    }

    /** Reports that the connection to a peer has room for one more message. */
    public List<Effect> ready(long now, NodeId peer) {
        context.begin(now);
        parts.linkEvents.ready(peer);
        return end.finish();
    }

    /** A message of a peer has arrived. */
    public List<Effect> receive(long now, NodeId peer, Message.News news) {
        context.begin(now);
        parts.receiver.receive(peer, news);
        return end.finish();
    }

    /** The peer did not answer the exchange that it owed. */
    public List<Effect> unanswered(long now, NodeId peer) {
        return end.process(now, () -> parts.linkEvents.unanswered(peer));
    }

    /** A stream broke off; after a while it is asked for again, from what has arrived on. */
    public List<Effect> streamEnded(long now, NodeId peer, Message.Request request) {
        return end.process(now, () -> parts.linkEvents.streamBroken(peer, request));
    }

    /** A timer that was armed has run out. */
    public List<Effect> fired(long now, Timer timer) {
        return end.process(now, () -> timer.on(parts.timers));
    }

    // Joining and leaving a cluster

    /** Reports that this node, which began as {@link MemberState#joining}, has found a cluster or begun one. */
    public List<Effect> joined(long now) {
        return end.process(now, () -> parts.membership.joined());
    }

    /** Changes the address at which members reach this node. */
    public List<Effect> moved(long now, String address) {
        return end.process(now, () -> parts.membership.move(address));
    }

    /**
     * A peer has answered an exchange that does not belong to the regular ones. Its answer contains updates about
     * members, and perhaps its clock, which it does not send again for a minute.
     */
    public List<Effect> answered(long now, long askedMillis, NodeId peer, Message.Answer answer) {
        return end.process(now, () -> {
            if (answer.clockMillis() > 0) {
                context.compareClock(peer, answer.clockMillis(), now - askedMillis);
            }
            parts.membership.merge(peer, answer.memberUpdates());
        });
    }

    /** Returns the number of members that only peers know; at least 1 until a peer has reported its count. */
    public int unknownMembers() {
        return parts.membership.unknownMembers();
    }

    /** Returns another running node that has this node's name; null if there is none. */
    public @Nullable MemberState namesake() {
        return parts.membership.namesake();
    }

    /** Creates a request for the digests of these topics, or of as many as fit into a message. */
    public StateQuery stateQuery(long now, NodeId peer, Collection<String> names) {
        context.begin(now);
        List<DigestRequest> requests =
                names.stream().map(name -> topics.get(name).compareOutright()).toList();
        Message.Exchange message = parts.exchanges.apart(peer, requests);
        Map<String, Long> written = new HashMap<>();
        for (DigestRequest request : message.requests()) {
            OpenTopic topic = topics.get(request.topic());
            written.put(topic.name(), topic.replica().watermark(topic.writer()));
        }
        return new StateQuery(message, written);
    }

    /** Begins to leave: peers are sent all that they lack, and this node fetches nothing large any more. */
    public List<Effect> handOver(long now) {
        return end.process(now, this::beginToLeave);
    }

    private void beginToLeave() {
        parts.membership.beginToLeave();
        parts.links.up().forEach(parts.urgent::syncAll);
    }

    /** Informs the members that this node has left. The entries that they lack are still sent. */
    public List<Effect> leave(long now) {
        return end.process(now, () -> {
            beginToLeave();
            parts.membership.leave();
        });
    }

    /** Creates an exchange without topics, by which a peer receives the state of this member at once. */
    public Message.Exchange memberExchange(long now, NodeId peer) {
        context.begin(now);
        return parts.exchanges.apart(peer, List.of());
    }

    /** Sets how long the address of a member must refuse connections before the member has failed. */
    public void failAfterRefusing(Duration time) {
        parts.membership.failAfterRefusing(time);
    }

    // Questions of peers

    /** The answer to an exchange, with one response for each topic. Member updates of the request are merged. */
    public Answered answer(long now, NodeId peer, Message.Exchange exchange) {
        context.begin(now);
        return new Answered(parts.answers.answer(peer, exchange), end.finish());
    }

    /** The reader that answers a request piece by piece. */
    public PieceReader pieces(NodeId peer, Message.Request request) {
        return parts.answers.pieces(peer, request);
    }

    /** Whether another piece is to be asked for. */
    public boolean wants(NodeId peer, Message.Request request) {
        return parts.linkEvents.wants(peer, request);
    }
}
