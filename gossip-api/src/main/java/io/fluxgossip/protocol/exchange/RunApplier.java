package io.fluxgossip.protocol.exchange;

import io.fluxgossip.model.Entry;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.broadcast.PullRequests;
import io.fluxgossip.protocol.broadcast.PushScheduler;
import io.fluxgossip.protocol.broadcast.RunSource;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.Counter;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.context.FollowUp;
import io.fluxgossip.protocol.context.HybridClock;
import io.fluxgossip.protocol.context.SmallList;
import io.fluxgossip.protocol.context.Update;
import io.fluxgossip.protocol.message.Delta;
import io.fluxgossip.protocol.message.DormantTombstone;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.Run;
import io.fluxgossip.protocol.store.Outcome;
import io.fluxgossip.protocol.topic.OpenTopic;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Applies received segments to the replica, forwards news, and remembers gaps. */
public final class RunApplier {

    private final CoreContext context;
    private final HybridClock clock;
    private final PushScheduler pushScheduler;
    private final PullRequests pulls;

    /** Updates of the built-in topic of modes, until {@link #takeModeUpdates} removes them. */
    private final SmallList<Update> modeUpdates = new SmallList<>();

    /** Whether the sender of a segment holds the whole history before it. */
    enum Claim {
        HOLDS_ALL_BEFORE,
        HAS_GAPS
    }

    public RunApplier(CoreContext context, HybridClock clock, PushScheduler pushScheduler, PullRequests pulls) {
        this.context = context;
        this.clock = clock;
        this.pushScheduler = pushScheduler;
        this.pulls = pulls;
    }

    /** Changes of the built-in topic since the last call. */
    public List<Update> takeModeUpdates() {
        return modeUpdates.drain();
    }

    /**
     * Applies a delta.
     *
     * @param connected whether the connection over which it came is still up
     * @return the runs in which there was no news
     */
    List<Run> apply(OpenTopic topic, Delta delta, Claim claim, int hops, NodeId peer, boolean connected) {
        if (!topic.mayWrite(peer) && !delta.isEmpty()) {
            context.deny(peer, "write to topic '" + topic.name() + "'");
            return delta.runs();
        }
        List<Run> known = new ArrayList<>();
        List<Update> updates = new ArrayList<>(delta.entryCount());
        @Nullable NodeId from = connected ? peer : null;
        List<Run> runs = delta.heldAt(context.leaseMillis()).runs();
        for (int i = 0; i < runs.size(); i++) {
            Run told = runs.get(i);
            Run run = told.hasLeases() ? topic.withLeasesChecked(told) : told;
            long upTo = claim == Claim.HOLDS_ALL_BEFORE ? run.upTo() : 0;
            Outcome outcome = topic.replica().apply(run, context.latest(), updates);
            if (!outcome.isNews()) {
                known.add(run);
            }
            count(outcome);
            context.count(Counter.ENTRIES_PURGED, run.isEnd() ? outcome.applied() : 0);
            observe(run);
            if (connected && !outcome.over().isEmpty()) {
                tellOver(peer, topic, run.origin(), outcome.over());
            }
            pushScheduler.received(
                    topic, run.origin(), outcome.before(), outcome.applied(), new RunSource(from, upTo, hops));
            if (outcome.refused() != Outcome.Refusal.NONE) {
                refuse(peer, topic, run, outcome);
            } else if (outcome.gap() && claim == Claim.HOLDS_ALL_BEFORE) {
                context.count(Counter.GAPS, 1);
                pulls.pullMissing(peer, topic, run.origin(), run.after());
            }
        }
        report(topic, updates);
        if (updates.isEmpty() && known.size() < delta.runs().size() && !topic.isBuiltIn()) {
            context.add(new Effect.Changed(topic.name(), List.of())); // the digest has advanced, and snapshots show it
        }
        return known;
    }

    /** Informs a peer that it has sent purged writes, so that it removes them too. */
    private void tellOver(NodeId peer, OpenTopic topic, NodeId origin, List<DormantTombstone> over) {
        long gcWatermark = topic.replica().gcWatermark();
        List<Run> ends = over.stream()
                .sorted(Comparator.comparingLong(DormantTombstone::timestamp))
                .map(write -> Run.end(origin, write, gcWatermark))
                .toList();
        pushScheduler.send(peer, new Message.Push(topic.name(), new Delta(ends)));
    }

    /** Reports updates to subscribers, or to this node itself if they belong to the built-in topic. */
    void report(OpenTopic topic, List<Update> updates) {
        topic.changed(updates);
        updates.addAll(topic.makeRoom(updates));
        if (topic.isBuiltIn()) {
            updates.forEach(modeUpdates::add);
            context.due(FollowUp.MODES);
        } else if (!updates.isEmpty()) {
            context.add(new Effect.Changed(topic.name(), updates));
        }
    }

    private void count(Outcome outcome) {
        context.count(Counter.ENTRIES_APPLIED, outcome.applied());
        context.count(Counter.ENTRIES_DUPLICATE, outcome.duplicate());
    }

    /** Advances the clock beyond the received timestamps, except for those that are too far in the future. */
    private void observe(Run run) {
        List<Entry> entries = run.entries();
        int last = entries.size() - 1;
        while (last >= 0 && entries.get(last).timestamp() > context.latest()) {
            last--;
        }
        if (last >= 0) {
            clock.observe(entries.get(last).timestamp());
        }
        for (DormantTombstone tombstone : run.deleted()) {
            clock.observe(Math.min(tombstone.timestamp(), context.latest()));
        }
    }

    private void refuse(NodeId peer, OpenTopic topic, Run run, Outcome outcome) {
        context.count(Counter.RUNS_REFUSED, 1);
        if (outcome.refused() == Outcome.Refusal.OWN_HISTORY) {
            clock.noteClaimed();
            context.due(FollowUp.CLOCK);
        }
        String what = "from " + peer + " in topic '" + topic.name() + "': " + run.range();
        context.add(new Effect.Refused(
                peer, what + " was partly refused: " + outcome.refused().reason()));
    }
}
