package io.fluxgossip.protocol.topic;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Dissemination;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Exchanges;
import io.fluxgossip.model.Fingerprint;
import io.fluxgossip.model.Fsync;
import io.fluxgossip.model.Hashing;
import io.fluxgossip.model.Lease;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Receipt;
import io.fluxgossip.model.Rights;
import io.fluxgossip.model.Rights.Access;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.context.RttEstimator;
import io.fluxgossip.protocol.context.Timer;
import io.fluxgossip.protocol.context.Update;
import io.fluxgossip.protocol.event.EventKey;
import io.fluxgossip.protocol.event.KeptEvents;
import io.fluxgossip.protocol.event.Senders;
import io.fluxgossip.protocol.membership.Peers;
import io.fluxgossip.protocol.message.DigestRequest;
import io.fluxgossip.protocol.message.HashedWrite;
import io.fluxgossip.protocol.message.Run;
import io.fluxgossip.protocol.store.JournalCursor;
import io.fluxgossip.protocol.store.MemberKnowledge;
import io.fluxgossip.protocol.store.Replica;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** An open topic in the core of one node: its replica, mode, and the state of its exchanges. */
public final class OpenTopic {

    /** The built-in topic that carries the modes of all topics; never reported as changed. */
    public static final String MODES = Rights.MODES;

    /** Time between two checks whether refused entries fit now. */
    private static final long ROOM_REVIEW_MILLIS = 30_000;

    private final CoreContext context;
    private final Peers peers;

    /** The members that may read the topic and are not known to have closed it. */
    private final Peers holders;

    private final Set<NodeId> closedAt = new HashSet<>();
    private final TopicConfig config;
    private final Replica replica;
    private final long nameHash;

    private final AdaptiveWindow adaptiveWindow = new AdaptiveWindow();
    private final PushCounts pushes = new PushCounts();
    private final MissingUpdates missingUpdates;
    private final AgreementState holding;
    private final Tombstones tombstones;

    /** The events of an event topic, whose entries end in their own way; null for other topics. */
    private final @Nullable KeptEvents events;

    private final Expiries expiries;
    private final OwnedEntries owned;

    /** The position of the journal; null if the topic is not durable. */
    private @Nullable JournalCursor journal;

    /** The ends of the lifetimes that this node has begun to count after an undecided step of its clock, by key. */
    private final Map<Bytes, Long> sinceStep = new LinkedHashMap<>();

    private Mode mode;

    /** The time of the last switch of the mode if that was for this node alone; 0 otherwise. */
    private long localSwitchMillis;

    private boolean roomReviewArmed;
    private int looksForRoom;

    /** Members to which no path of pushes leads, as last reported. */
    private int unreached;

    public OpenTopic(CoreContext context, Peers peers, RttEstimator answers, TopicConfig config, Replica replica) {
        this.context = context;
        this.config = config;
        this.replica = replica;
        this.nameHash = Hashing.hash(config.name());
        this.missingUpdates = new MissingUpdates(context, answers, config.name(), replica);
        this.holding = new AgreementState(context, peers, replica, this::intervalMillis);
        this.tombstones = new Tombstones(context, config, replica);
        this.events = replica.holdsEvents() ? new KeptEvents(context, config, replica, peers) : null;
        this.expiries = new Expiries(context, config.name(), replica);
        this.owned = new OwnedEntries(context, config.name(), replica, peers);
        this.mode = config.mode();
        this.peers = peers;
        this.holders = new Peers(context.self());
        closeToStrangers(peers.all());
        holders.follow(peers, closedAt);
        replica.ask(new Members());
        if (config.isDurable()) {
            tombstones.expectMissed();
            takeUpRestored();
        }
    }

    /** Answers the replica's questions about members. */
    private final class Members implements MemberKnowledge {
        @Override
        public boolean isPresent(NodeId origin) {
            return peers.isPresent(origin);
        }

        @Override
        public boolean mayHaveMissedDeletes() {
            return tombstones.mayBeMissed();
        }
    }

    /** Schedules the expiry and purging of entries that were read from a journal, as for received ones. */
    private void takeUpRestored() {
        replica.membersChanged(peers.all(), List.of());
        changed(replica.ending().stream().map(entry -> Update.of(entry, null)).toList());
        owned.judgeAll();
    }

    /** From here on a journal stores the entries, and members may return with entries that they have stored. */
    public JournalCursor keep() {
        JournalCursor cursor = new JournalCursor(name(), replica, context::leaseMillisAt);
        journal = cursor;
        return cursor;
    }

    /** Returns the journal if a write counts as held only when it is stored there; null otherwise. */
    public @Nullable JournalCursor requiredJournal() {
        Fsync fsync = config.fsync();
        return fsync != null && fsync.isEachWrite() ? journal : null;
    }

    /** Returns the watermark for receipts: that of the {@linkplain #requiredJournal journal}, if it is lower. */
    public long heldUpTo(NodeId origin) {
        long held = replica.watermark(origin);
        JournalCursor required = requiredJournal();
        return required == null ? held : Math.min(held, required.keptUpTo(origin));
    }

    /** Whether this node holds a write or a newer one of its key in memory, or has received it if it is an event. */
    public boolean holds(HashedWrite write) {
        if (events != null) {
            return events.hasReceived(write.version());
        }
        return write.keyHash() == HashedWrite.UNKNOWN_KEY
                ? replica.knows(write.version())
                : replica.held().holds(write);
    }

    /** Returns why this node lacks a write that a peer holds. */
    public Receipt whyLacking(HashedWrite write, NodeId peer) {
        Version version = write.version();
        if (!mayWrite(peer)) {
            return Receipt.FORBIDDEN;
        }
        boolean isMissedEvent = events != null && replica.watermark(version.origin()) >= version.timestamp();
        if (isMissedEvent || replica.held().hasRefused(write)) {
            return Receipt.FULL;
        }
        if (version.timestamp() > context.latest()) {
            return Receipt.FUTURE;
        }
        return replica.hasGap(version.origin()) ? Receipt.GAP : Receipt.BEHIND;
    }

    /** Updates holders, owners and tombstones after members have joined or departed. */
    public void membersChanged() {
        if (config.isDurable() && !peers.arrived().isEmpty()) {
            tombstones.expectMissed();
        }
        closedAt.removeAll(peers.departed());
        closeToStrangers(peers.arrived());
        holders.follow(peers, closedAt);
        replica.membersChanged(peers.arrived(), peers.departed());
        peers.apartSince().ifPresent(tombstones::noteReturn);
        owned.membersChanged();
    }

    /** Whether the node of an origin has left or failed, which hides the values that it owns. */
    public boolean isGone(NodeId origin) {
        return !peers.isPresent(origin);
    }

    /** Hides the values of an owner that is gone, and leaves out events if this node has opened the topic as state. */
    public Run withLeasesChecked(Run run) {
        if (!replica.holdsEvents() && run.entries().stream().anyMatch(EventKey::isEvent)) {
            context.add(new Effect.Refused(
                    run.origin().life(),
                    "events of " + run.origin() + " in topic '" + name()
                            + "': that node has opened it with TopicSpec.events, and this one as state"));
            return new Run(run.origin(), run.after(), run.upTo(), List.of());
        }
        return isGone(run.origin()) ? run.orphaned() : run;
    }

    private void closeToStrangers(List<NodeId> members) {
        if (!context.config().isOpenToAll()) {
            members.stream().filter(member -> !mayRead(member)).forEach(closedAt::add);
        }
    }

    /** Whether a peer may receive entries of this topic. */
    public boolean mayRead(NodeId peer) {
        return context.config().access(peer, name()) != Access.NONE;
    }

    /** Whether a peer has the right to send entries of this topic. */
    public boolean mayWrite(NodeId peer) {
        return context.config().access(peer, name()) == Access.WRITE;
    }

    /**
     * Returns the members that receive updates: all except those that may not read the topic, or have not opened it.
     */
    public Peers holders() {
        return holders;
    }

    /** Notes whether a peer has this topic open, and returns whether that has changed. */
    public boolean noteOpen(NodeId peer, boolean isOpen) {
        boolean news = isOpen ? closedAt.remove(peer) : peers.contains(peer) && closedAt.add(peer);
        if (news) {
            holders.follow(peers, closedAt);
        }
        if (news && !isOpen) {
            holding.closedAt(peer);
        } else if (news && config.isDurable()) {
            tombstones.expectMissed();
        }
        return news;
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

    public boolean isBuiltIn() {
        return name().equals(MODES);
    }

    // Parts

    /** Returns the part that adjusts the window of the adaptive mode. */
    public AdaptiveWindow adaptiveWindow() {
        return adaptiveWindow;
    }

    /** Returns the counts of received pushes, and of those without a new entry. */
    public PushCounts pushes() {
        return pushes;
    }

    /** Returns the updates that peers hold and that have not arrived yet. */
    public MissingUpdates missingUpdates() {
        return missingUpdates;
    }

    /** The members that hold what this node holds. */
    public AgreementState agreement() {
        return holding;
    }

    /** The senders of an event topic. */
    public Senders senders() {
        return Objects.requireNonNull(events, "only an event topic has senders").senders();
    }

    /** Purges old tombstones, or the senders of events that have been gone for a day. */
    public void collectGarbage() {
        if (events == null) {
            tombstones.fired();
        } else {
            events.review();
        }
    }

    // Mode

    public Mode mode() {
        return mode;
    }

    public long localSwitchMillis() {
        return localSwitchMillis;
    }

    public void setLocalSwitchMillis(long millis) {
        localSwitchMillis = millis;
    }

    public void switchTo(Mode next) {
        mode = next;
        adaptiveWindow.reset();
    }

    /** Returns the strategy that selects the receivers of pushes in the current mode. */
    public Dissemination dissemination() {
        return disseminationIn(mode);
    }

    public Dissemination disseminationIn(Mode some) {
        return some.dissemination().orElse(config.dissemination());
    }

    /**
     * Returns the time for which updates are collected before a push: local writes if {@code own}, else forwarded ones.
     */
    public long windowMillis(boolean own) {
        return mode instanceof Mode.Adaptive
                ? (own ? adaptiveWindow.windowMillis() : 0)
                : mode.window().toMillis();
    }

    public long intervalMillis() {
        return mode.interval().toMillis();
    }

    public boolean mayPull() {
        return config.exchanges() != Exchanges.PUSH;
    }

    public boolean mayPush() {
        return config.exchanges() != Exchanges.PULL;
    }

    /** Sets the number of members that pushes do not reach, and returns whether it has changed. */
    public boolean noteUnreached(int members) {
        boolean news = members != unreached;
        unreached = members;
        return news;
    }

    // Changes

    /** Passes updates to the journal, and schedules their expiry and purging. */
    public void changed(List<Update> updates) {
        if (context.physicalClock().isStepUndecided()) {
            updates.forEach(this::noteSinceStep);
        }
        if (events != null) {
            events.changed(updates);
            return;
        }
        for (int i = 0; i < updates.size(); i++) {
            Update update = updates.get(i);
            Entry entry = update.entry();
            if (entry != null && entry.isTombstone() && replica.holds(entry)) {
                tombstones.buried(entry);
            }
            if (journal != null) {
                journal.applied(update);
            }
            expiries.changed(update);
            owned.changed(update);
        }
        tombstones.review();
        if (replica.lacksRoom() && !roomReviewArmed) {
            roomReviewArmed = true;
            context.arm(new Timer.RoomReview(name()), ROOM_REVIEW_MILLIS);
        }
    }

    private void noteSinceStep(Update update) {
        Lease lease = timedLease(update.entry());
        Lease before = timedLease(update.previous());
        if (lease == null) {
            sinceStep.remove(update.key());
        } else if (before == null || before.endMillis() != lease.endMillis()) {
            sinceStep.put(update.key(), lease.endMillis());
        }
    }

    private static @Nullable Lease timedLease(@Nullable Entry entry) {
        return entry == null || entry.isTombstone() || entry.ttlMillis() == 0 ? null : entry.lease();
    }

    /**
     * Called when the clocks of peers have shown whether a step of this clock was a sleep. Values that arrived after
     * the step keep their remaining time.
     *
     * @param sleptMillis by how much the time of lifetimes has advanced; 0 if the clock was only set
     */
    public void stepDecided(long sleptMillis) {
        if (sleptMillis > 0) {
            List<Update> moved = new ArrayList<>();
            sinceStep.forEach((key, endMillis) -> {
                Entry held = replica.get(key);
                Lease lease = timedLease(held);
                if (held != null && lease != null && lease.endMillis() == endMillis) {
                    long end = endMillis + Math.min(sleptMillis, Long.MAX_VALUE - endMillis);
                    Lease later = new Lease(lease.ttlMillis(), end, lease.owned(), lease.orphaned());
                    moved.add(replica.replace(
                            held,
                            new Entry(key, held.value(), held.timestamp(), held.origin(), later, held.seenMillis())));
                }
            });
            changed(moved);
            if (!moved.isEmpty()) {
                context.add(new Effect.Changed(name(), moved));
            }
        }
        sinceStep.clear();
    }

    /**
     * Checks whether there is room for refused entries; then peers send them once more. Without room they may have
     * become obsolete, so peers send them again at the 1st, 2nd, 4th, 8th... check.
     */
    public void reviewRoom() {
        roomReviewArmed = false;
        looksForRoom++;
        if (replica.hasRoom() || Integer.bitCount(looksForRoom) == 1) {
            looksForRoom = replica.hasRoom() ? 0 : looksForRoom;
            replica.askForRefused();
        }
        changed(List.of());
    }

    /**
     * Removes the oldest events if received ones exceed the limit, and returns those updates.
     *
     * @param updates caused by these entries
     */
    public List<Update> makeRoom(List<Update> updates) {
        return events == null ? List.of() : events.makeRoom(KeptEvents.bytesOf(updates));
    }

    /** Ends the values whose time is over, or whose owner is gone; returns what has changed. */
    public List<Update> expire(long atMillis) {
        List<Update> over = events == null ? expiries.fired(atMillis) : events.fired(atMillis);
        over.addAll(owned.fired());
        changed(over);
        return over;
    }

    /** Expires cells of a merging topic that other cells include, and returns the updates. */
    public List<Update> end(List<Entry> values) {
        List<Update> over =
                values.stream().filter(replica::holds).map(replica::expire).toList();
        changed(over);
        return over;
    }

    // Digests

    /** From here on the listener runs when entries change, or when a node begins to ask who holds them. */
    public void tellChanges(Runnable listener) {
        replica.tellChanges(listener);
        holding.tellInterest(listener);
    }

    /** Returns a request that asks a peer whether its fingerprint of this topic is equal. */
    public DigestRequest compare() {
        return new DigestRequest.Compare(name(), replica.fingerprint(), false, holding.toSend());
    }

    /** Returns a request like {@link #compare} that the peer answers with its digest if the fingerprints differ. */
    public DigestRequest compareOutright() {
        return new DigestRequest.Compare(name(), replica.fingerprint(), true, holding.toSend());
    }

    /**
     * Returns the lower 32 bits of the hash of the state, which peers compare when digests are equal; 0 if a refused
     * write is missing here.
     */
    public int comparableState() {
        return replica.lacksRefused() ? 0 : comparable(replica.fingerprint().state());
    }

    /** Returns the lower 32 bits of a hash, or 1 if those are 0. */
    public static int comparable(long state) {
        int half = (int) state;
        return half == 0 ? 1 : half;
    }

    /** The fingerprint, with 0 for a state that cannot be compared. */
    public Fingerprint comparableFingerprint() {
        Fingerprint held = replica.fingerprint();
        return replica.lacksRefused() ? new Fingerprint(held.digest(), 0) : held;
    }

    /** Returns the part of this topic in the hash of all topics; 0 if it has never been written to. */
    public long summarized() {
        Fingerprint held = replica.fingerprint();
        return held.equals(Fingerprint.EMPTY) ? 0 : Hashing.mix(nameHash ^ Hashing.hash(held.digest(), held.state()));
    }
}
