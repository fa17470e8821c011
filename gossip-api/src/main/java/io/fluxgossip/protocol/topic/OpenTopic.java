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

    /** Between two looks whether there is room for what was refused. */
    private static final long ROOM_REVIEW_MILLIS = 30_000;

    private final CoreContext context;
    private final Peers peers;

    /** Those who have the topic open, as far as is known. */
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

    /** Where the journal of a durable topic is; null if it has none. */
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

    /** The members, as the replica needs to know them. */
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

    /** What was read from a journal is looked after from here on, as what comes from others is. */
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

    /** Others than before are there. */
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

    /** Whether the node behind an origin is taken to be gone: what it owned counts no more. */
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

    /** Whether entries are taken from a peer. */
    public boolean mayWrite(NodeId peer) {
        return context.config().access(peer, name()) == Access.WRITE;
    }

    /** The members that updates are for: all but those that may not read them, or have not opened the topic. */
    public Peers holders() {
        return holders;
    }

    /** Returns whether it is news that a peer has opened this topic, or has not. */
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

    /** The origin of what this node writes here. */
    public NodeId writer() {
        return replica.writer();
    }

    public boolean isBuiltIn() {
        return name().equals(MODES);
    }

    // Parts

    /** How long an adaptive topic gathers. */
    public AdaptiveWindow adaptiveWindow() {
        return adaptiveWindow;
    }

    /** Pushes of peers, and how many of them bring nothing new. */
    public PushCounts pushes() {
        return pushes;
    }

    /** Updates that others hold and that have not come yet. */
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

    /** The time has come to forget what is remembered of deleted keys. */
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

    /** To whom updates are pushed in the present mode. */
    public Dissemination dissemination() {
        return disseminationIn(mode);
    }

    public Dissemination disseminationIn(Mode some) {
        return some.dissemination().orElse(config.dissemination());
    }

    /** How long what this node writes, or passes on, is gathered before it is pushed. */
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

    /** So many members are not reached by pushes; returns whether that is news. */
    public boolean noteUnreached(int members) {
        boolean news = members != unreached;
        unreached = members;
        return news;
    }

    // Changes

    /** Takes note of what has changed and will have to be looked at again. */
    public void changed(List<Update> updates) {
        if (context.physicalClock().isStepUndecided()) {
            updates.forEach(this::noteSinceStep);
        }
        if (events != null) {
            events.changed(updates);
            return;
        }
        for (Update update : updates) {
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
     * Peers have shown what a step of the clock was. Values that arrived after the step keep their remaining time.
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
     * Entries of peers have been applied: returns the further changes that this causes.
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

    /** Ends values for which others account, as if their time was over; returns what has changed. */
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

    /** The question whether a peer holds the same. */
    public DigestRequest compare() {
        return new DigestRequest.Compare(name(), replica.fingerprint(), false, holding.toSend());
    }

    /** The same, to be answered with a digest if not. */
    public DigestRequest compareOutright() {
        return new DigestRequest.Compare(name(), replica.fingerprint(), true, holding.toSend());
    }

    /**
     * The lower half of the sum of the state, for others to compare with what the digest says; 0 if it cannot be
     * compared, since something was refused here.
     */
    public int comparableState() {
        return replica.lacksRefused() ? 0 : comparable(replica.fingerprint().state());
    }

    /** The lower half of a sum, and never 0. */
    public static int comparable(long state) {
        int half = (int) state;
        return half == 0 ? 1 : half;
    }

    /** The fingerprint, with 0 for a state that cannot be compared. */
    public Fingerprint comparableFingerprint() {
        Fingerprint held = replica.fingerprint();
        return replica.lacksRefused() ? new Fingerprint(held.digest(), 0) : held;
    }

    /** The share of this topic in a summary; nothing of one to which nobody has written. */
    public long summarized() {
        Fingerprint held = replica.fingerprint();
        return held.equals(Fingerprint.EMPTY) ? 0 : Hashing.mix(nameHash ^ Hashing.hash(held.digest(), held.state()));
    }
}
