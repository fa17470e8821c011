package io.fluxgossip.protocol.topic;

import io.fluxgossip.model.Digest;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Fsync;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Receipt;
import io.fluxgossip.model.Rights;
import io.fluxgossip.model.Rights.Access;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.Topology;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.context.SparseSet;
import io.fluxgossip.protocol.context.Update;
import io.fluxgossip.protocol.event.EventKey;
import io.fluxgossip.protocol.event.KeptEvents;
import io.fluxgossip.protocol.event.Senders;
import io.fluxgossip.protocol.membership.Peers;
import io.fluxgossip.protocol.message.HashedWrite;
import io.fluxgossip.protocol.message.Segment;
import io.fluxgossip.protocol.message.TopicState;
import io.fluxgossip.protocol.store.JournalCursor;
import io.fluxgossip.protocol.store.Replica;
import io.fluxgossip.protocol.store.TopicKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One open topic in the core: its {@link Replica}, its {@link TopicMode}, and all other state that the protocol keeps
 * for it. Writes, pushes and exchanges change the replica and then call {@link #commit}, which passes the updates to
 * the {@link Retention}, to the {@link JournalCursor} of a durable topic, and to the subscribers.
 *
 * <p>The class also checks the rights of peers.
 */
public final class OpenTopic {

    /** The name of the built-in topic that carries the modes of all topics. Its changes never reach subscribers. */
    public static final String MODES = Rights.MODES;

    private final CoreContext context;
    private final Peers peers;

    private final Holders holders;
    private final Readers readers;

    private TopicState state = TopicState.READY;
    private boolean hasIntactStore;

    /** The neighbours in the topic's topology; null if it has none. */
    private final @Nullable Neighbours neighbours;

    /** The present members whose events were refused. */
    private final Set<NodeId> publishers = new SparseSet<>();

    private final TopicConfig config;
    private final ExchangeSwitches switches;
    private final Replica replica;

    private final TopicMode mode;
    private final PushCounts pushCounts = new PushCounts();
    private final Audits audits = new Audits();
    private final LastWrites lastWrites;
    private final RestoredValues restoredValues;
    private final long openedMillis;
    private final PushDelay pushDelay;
    private final AgreementState agreement;
    private final Fingerprints fingerprints;
    private final Retention retention;
    private final LeasesSinceClockStep leasesSinceClockStep;

    private final DroppedValues droppedValues;

    private final FullTopicPolicy fullTopicPolicy;
    private final ObserverPruning observerPruning;
    private final StrandedValues strandedValues;

    /** The position of the journal; null if the topic is not durable. */
    private @Nullable JournalCursor journal;

    /** Runs after the next change; null if nothing waits for one. */
    private @Nullable Runnable changeWaiter;

    public OpenTopic(
            CoreContext context, Peers peers, TopicConfig config, Replica replica, Iterable<OpenTopic> allTopics) {
        this.context = context;
        this.config = config;
        this.switches = ExchangeSwitches.of(config, context.config());
        this.replica = replica;
        this.lastWrites = new LastWrites(context, replica);
        this.openedMillis = context.nowMillis();
        this.restoredValues = new RestoredValues(replica);
        this.pushDelay = new PushDelay(context, replica);
        this.droppedValues = new DroppedValues(context, config.name(), replica, peers);
        this.retention = switch (replica.kind()) {
            case VALUES, MERGING -> new StateRetention(context, config, replica, peers, droppedValues);
            case EVENTS ->
                new EventRetention(new KeptEvents(context, config, replica, peers, this::reportChangedDigest), replica);
        };
        this.leasesSinceClockStep = new LeasesSinceClockStep(replica);
        this.fullTopicPolicy =
                new FullTopicPolicy(context, config.name(), replica, peers, retention, this::commit, allTopics);
        this.observerPruning = new ObserverPruning(context, this);
        this.strandedValues = new StrandedValues(context, this);
        this.mode = new TopicMode(context, config, retention::onModeSwitched);
        this.agreement =
                new AgreementState(context, config.name(), peers.withoutObservers(), replica, mode::intervalMillis);
        this.fingerprints = new Fingerprints(config.name(), replica, agreement);
        this.peers = peers;
        this.holders = new Holders(context, peers, this::mayRead);
        this.readers = new Readers(context, this);
        readers.update(peers);
        Topology topology = config.topology();
        this.neighbours = topology == null ? null : new Neighbours(context, this, topology);
        replica.setMembers(peers::isPresent);
        replica.staged().setClock(context::nowMillis);
        replica.capacity().setPeerCount(peers.size());
    }

    /** Tracks the entries from a journal. Called once the topic has its mode, which decides how long deletes stay. */
    public void trackRestoredEntries() {
        if (config.isDurable() && retention instanceof StateRetention state) {
            state.trackRestoredEntries();
            restoredValues.onRestored(
                    context.wallMillis() - config.tombstoneTtl().toMillis());
            if (context.physicalClock().isStepUndecided()) {
                replica.tombstonesAndExpiring().forEach(entry -> leasesSinceClockStep.track(Update.of(entry, null)));
            }
        }
    }

    /** Starts to track the changes that a journal must store, and returns the cursor from which it reads them. */
    public JournalCursor startJournal() {
        JournalCursor cursor = new JournalCursor(name(), replica, context::leaseMillisAt);
        journal = cursor;
        return cursor;
    }

    /** Returns whether the topic has a journal that works. */
    public boolean isKeptOnDisk() {
        return journal != null && journal.isWorking();
    }

    /** Returns the journal if a write may be confirmed only after it is stored there; null otherwise. */
    public @Nullable JournalCursor requiredJournal() {
        Fsync fsync = config.fsync();
        return fsync != null && fsync.isEachWrite() ? journal : null;
    }

    /**
     * Whether this node holds a write or a newer one of its key in memory. If the key is unknown, only the write itself
     * qualifies. An event only needs to have been received.
     */
    public boolean holds(HashedWrite write) {
        return retention.holds(write);
    }

    /** Returns why this node lacks a write that a peer holds, as the receipt for that write. */
    public Receipt reasonForLacking(HashedWrite write, NodeId peer) {
        Version version = write.version();
        if (!mayWrite(peer)) {
            return Receipt.FORBIDDEN;
        }
        if (retention.hasGivenUp(version) || replica.heldWrites().hasRefused(write)) {
            return Receipt.FULL;
        }
        if (version.timestamp() > context.maxTimestamp()) {
            return Receipt.FUTURE;
        }
        return replica.hasGap(version.origin()) ? Receipt.GAP : Receipt.BEHIND;
    }

    /** Updates recipients, owners and tombstones after members have joined or departed. */
    public void onMembersChanged() {
        peers.departed().stream()
                .filter(this::isLostHolder)
                .forEach(holder -> audits.onLost(holder, context.nowMillis(), isKnownHolder(holder)));
        if (replica.holdsEvents()) {
            peers.departed().forEach(holders::onDeparted);
        }
        holders.onMembersChanged();
        readers.update(peers);
        replica.onMembersChanged(peers.arrived(), peers.departed());
        replica.capacity().setPeerCount(peers.size());
        peers.departed().forEach(publishers::remove);
        commitIfAny(retention.onMembersChanged());
    }

    /** Whether a departed node may have taken a write with it that has superseded others. Observers pass none on. */
    private boolean isLostHolder(NodeId departed) {
        return !replica.holdsEvents()
                && !peers.hasHandedOver(departed)
                && mayWrite(departed)
                && (recipients().contains(departed) || replica.histories().containsKey(departed));
    }

    private boolean isKnownHolder(NodeId member) {
        return holders.holds(member) || replica.histories().containsKey(member);
    }

    /** Whether the node of an origin has left or failed, which hides the values that it owns. */
    public boolean isOriginAbsent(NodeId origin) {
        return !peers.isPresent(origin);
    }

    /**
     * Prepares a received segment with lifetimes or owners for merging. Hides its owned values if their owner is
     * absent. Refuses all its entries if it contains events although this node has opened the topic as state.
     */
    public Segment withLeasesChecked(Segment segment) {
        if (!replica.holdsEvents() && segment.entries().stream().anyMatch(EventKey::isEvent)) {
            replica.reportOtherKind(segment.origin());
            if (peers.isPresent(segment.origin())) {
                publishers.add(segment.origin().life());
            }
            context.add(new Effect.Refused("events of " + segment.origin() + " in topic '" + name()
                    + "': that node has opened it with TopicSpec.events, and this one as state"));
            return new Segment(segment.origin(), segment.after(), segment.upTo(), List.of());
        }
        return isOriginAbsent(segment.origin()) ? segment.hidden() : segment;
    }

    /** Whether a member has opened this topic of state as events, so that none of its entries can be held here. */
    public boolean hasEventsAt(NodeId member) {
        return publishers.contains(member);
    }

    /** Whether a peer may receive entries of this topic. */
    public boolean mayRead(NodeId peer) {
        return context.config().access(peer, name()) != Access.NONE;
    }

    /** Whether a peer has the right to send entries of this topic. */
    public boolean mayWrite(NodeId peer) {
        return context.config().access(peer, name()) == Access.WRITE;
    }

    /** Returns {@link Holders#recipients}. */
    public Peers recipients() {
        return holders.recipients();
    }

    public boolean hasTopology() {
        return neighbours != null;
    }

    /**
     * Returns the members that this topic visits: its neighbours in its topology, or else {@link Holders#partners} and
     * {@link Readers#sources}. A reader needs only the latter.
     */
    public List<NodeId> partners() {
        if (neighbours != null) {
            return neighbours.among(recipients().all());
        }
        List<NodeId> ofReader = readers.isSelfLikelyWriter() ? List.of() : readers.sources();
        return ofReader.isEmpty() ? readers.withSources(holders.partners()) : ofReader;
    }

    public Readers readers() {
        return readers;
    }

    /** Returns the part that knows which members have the topic open. */
    public Holders holders() {
        return holders;
    }

    /** Records whether a peer has this topic open, and returns whether that was news. */
    public boolean setOpenAtPeer(NodeId peer, boolean isOpen) {
        boolean hadItClosed = holders.lacks(peer);
        if (!holders.set(peer, isOpen)) {
            return false;
        }
        if (isOpen) {
            audits.onHolder(peer);
        }
        if (hadItClosed == isOpen) {
            readers.update(peers);
        }
        if (!isOpen) {
            agreement.onClosedAtPeer(peer);
            publishers.remove(peer);
        }
        return true;
    }

    public String name() {
        return config.name();
    }

    public TopicConfig config() {
        return config;
    }

    public Replica replica() {
        return replica;
    }

    /** Returns the origin of local writes. */
    public NodeId writer() {
        return replica.writer();
    }

    /** Whether each write counts as a step, so that the writes of each origin are applied in their order. */
    public boolean isOrdered() {
        return config.isOrdered() && replica.kind() == TopicKind.VALUES;
    }

    public boolean isBuiltIn() {
        return name().equals(MODES);
    }

    // Parts

    public TopicMode mode() {
        return mode;
    }

    public ExchangeSwitches switches() {
        return switches;
    }

    public StrandedValues strandedValues() {
        return strandedValues;
    }

    public LastWrites lastWrites() {
        return lastWrites;
    }

    public RestoredValues restoredValues() {
        return restoredValues;
    }

    /** Returns when the topic was opened, in the time of timestamps. */
    public long openedWallMillis() {
        return context.physicalClock().millis(openedMillis);
    }

    public Audits audits() {
        return audits;
    }

    /** Returns the counts of received pushes, and of those without a new entry. */
    public PushCounts pushCounts() {
        return pushCounts;
    }

    /** Returns the updates that peers hold and that have not arrived yet. */
    public PushDelay pushDelay() {
        return pushDelay;
    }

    /** Returns the part that tracks which members hold the same state as this node. */
    public AgreementState agreement() {
        return agreement;
    }

    public Fingerprints fingerprints() {
        return fingerprints;
    }

    /** Returns the part that makes room for writes, and has refused entries sent again. */
    public FullTopicPolicy fullTopicPolicy() {
        return fullTopicPolicy;
    }

    /** Returns the part that removes from an observer what the members do not hold. */
    public ObserverPruning observerPruning() {
        return observerPruning;
    }

    /** Removes the writes of an origin after a watermark, and returns the updates. */
    List<Update> rewind(NodeId origin, long watermark) {
        return retention.rewind(origin, watermark);
    }

    /** Returns the part that restores the values of owners that have returned. */
    public DroppedValues droppedValues() {
        return droppedValues;
    }

    /** Returns the senders of an event topic; must not be called for other topics. */
    public Senders senders() {
        return ((EventRetention) retention).events().senders();
    }

    /** Returns {@link Senders#ageOfAwaitedEvents}; 0 for a topic that holds no events. */
    public long ageOfAwaitedEvents() {
        return replica.holdsEvents() ? senders().ageOfAwaitedEvents() : 0;
    }

    /** Lets a peer forget the senders of events that it still lists, and that this node has forgotten. */
    public void onDigestOf(NodeId peer, Digest theirs) {
        if (replica.holdsEvents()) {
            peers.absences()
                    .offer(
                            peer,
                            theirs.watermarks().keySet().stream()
                                    .filter(origin ->
                                            !replica.histories().containsKey(origin) && replica.watermark(origin) > 0)
                                    .map(NodeId::life)
                                    .toList());
        }
    }

    // Changes

    /** Whether this node has written to the topic. */
    public boolean hasWritten() {
        return replica.watermark(writer()) > 0;
    }

    /** Sets the task that runs once, when the replica has next applied or refused entries. */
    public void onNextChange(Runnable task) {
        changeWaiter = task;
    }

    /** Whether owned values are still to be hidden or shown after a change of the members. */
    public boolean isUpdatingOwnedValues() {
        return retention.isUpdatingOwnedValues();
    }

    /** Returns the members that have returned, and whose owned values stay hidden until {@link #showValuesOf}. */
    public List<NodeId> awaitedOwners() {
        return retention.awaitedOwners();
    }

    public void showValuesOf(NodeId owner) {
        commitIfAny(retention.onCaughtUpWith(owner));
    }

    /**
     * Passes updates of the replica to the other parts and to the subscribers.
     *
     * @param updates empty if entries were refused or only a watermark has changed; subscribers are not notified then
     */
    public void commit(List<Update> updates) {
        track(updates);
        report(updates);
    }

    /** Commits what received segments have changed. Adds the removals of old events that had to make room for them. */
    public void commitReceived(List<Update> updates) {
        updates.forEach(lastWrites::onReceived);
        track(updates);
        updates.addAll(retention.evictFor(updates));
        report(updates);
    }

    private void commitIfAny(List<Update> updates) {
        if (!updates.isEmpty()) {
            commit(updates);
        }
    }

    /** Notifies subscribers although no entry has changed. Snapshots contain the digest, and events may wait for it. */
    public void reportChangedDigest() {
        if (!isBuiltIn()) {
            context.add(new Effect.Changed(name(), List.of()));
        }
    }

    private void report(List<Update> updates) {
        if (!updates.isEmpty() && !isBuiltIn()) {
            context.add(new Effect.Changed(name(), updates));
        }
    }

    private void track(List<Update> updates) {
        if (changeWaiter != null) {
            changeWaiter.run();
            changeWaiter = null;
        }
        if (context.physicalClock().isStepUndecided()) {
            updates.forEach(leasesSinceClockStep::track);
        }
        if (journal != null) {
            updates.forEach(journal::rewindIfPassed);
        }
        retention.onUpdates(updates);
        if (!replica.holdsEvents()) {
            fullTopicPolicy.scheduleCheckIfRefused();
        }
    }

    /** Returns whether lifetimes here may be wrong, and no other clock is known that could correct them. */
    public boolean awaitsClock() {
        return !context.physicalClock().isCompared()
                && retention instanceof StateRetention state
                && state.hasUnconfirmedLifetimes();
    }

    /** See {@link LeasesSinceClockStep#onStepDecided}. */
    public void onClockStepDecided(long sleptMillis) {
        commitIfAny(leasesSinceClockStep.onStepDecided(sleptMillis));
    }

    /** See {@link Retention#onClockChecked}. */
    public void onClockChecked(boolean hasSlept) {
        commitIfAny(retention.onClockChecked(hasSlept));
    }

    void onClosed() {
        retention.close();
    }

    /** See {@link Retention#expireDue}. */
    public void expireDue(long timerMillis) {
        commit(retention.expireDue(timerMillis));
    }

    /**
     * Expires cells of a merging topic (the entries from which a value such as a counter is merged) that other cells
     * already include. Cells that are no longer held are skipped.
     */
    public void expireCells(List<Entry> cells) {
        List<Update> expired = new ArrayList<>();
        for (Entry cell : cells) {
            if (replica.holds(cell)) {
                expired.add(replica.expire(cell));
            }
        }
        commit(expired);
    }

    public TopicState state() {
        return state;
    }

    public void setState(TopicState newState) {
        state = newState;
        if (newState == TopicState.READY) {
            restoredValues.onReady();
        }
    }

    /** Returns whether the topic comes from a store with entries that has lost none, even if this topic is empty. */
    public boolean hasIntactStore() {
        return hasIntactStore;
    }

    public void onIntactStore() {
        hasIntactStore = true;
    }
}
