package io.fluxgossip.node.shard;

import io.fluxgossip.Change;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Member;
import io.fluxgossip.Topic;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.node.member.Members;
import io.fluxgossip.protocol.context.SetMultimap;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.Logger;
import reactor.util.Loggers;

/**
 * Keeps the topic of a singleton or of shards open while it has subscribers, and closes it 50 minutes after the last
 * one. Safe for any thread.
 *
 * <p>A member that was cut off or paused may still hold an entry of this node, and would wait for that candidate for
 * ever. So when a member returns that failed during the use of a topic, this node opens the topic again, and removes
 * its ended candidates once more.
 */
final class WorkTopics {

    private static final Logger LOG = Loggers.getLogger(GossipNode.class);

    /** Time after the last subscription by which each member has the delete, or has been declared failed. */
    private static final Duration SETTLE_TIME = Duration.ofMinutes(5);

    /** Further time until the topic is closed. Frequent jobs thus use up few of the openings that a process has. */
    private static final Duration LINGER_TIME = Duration.ofMinutes(45);

    private final Loop loop;
    private final Members members;
    private final Function<String, Topic<String, Candidacy>> open;
    private final Predicate<String> isRunning;
    private final Consumer<String> close;
    private final Map<String, Use> uses = new HashMap<>();

    /** For each failed member, the work whose topics were in use when it failed. Belongs to the loop. */
    private final SetMultimap<NodeId, String> missedByMember = new SetMultimap<>();

    private final Disposable.Swap watchOfMembers = Disposables.swap();

    /** The use of one topic since it was opened; guarded by the enclosing object. */
    private static final class Use {
        final String name;
        final long sinceMillis;
        int subscribers;

        /** Number of subscriptions so far, by which a timer finds that it is outdated. */
        long subscriptions;

        final Disposable.Swap timer = Disposables.swap();

        Use(String name, long sinceMillis) {
            this.name = name;
            this.sinceMillis = sinceMillis;
        }
    }

    /**
     * Creates the topics of one node.
     *
     * @param isRunning tests whether this node has a candidate with this id
     * @param close closes the topic of the work with this name at once, within the loop
     */
    WorkTopics(
            Loop loop,
            Members members,
            Function<String, Topic<String, Candidacy>> open,
            Predicate<String> isRunning,
            Consumer<String> close) {
        this.loop = loop;
        this.members = members;
        this.open = open;
        this.isRunning = isRunning;
        this.close = close;
    }

    /** Returns the topic of the work with this name. It stays open until {@link #release}. */
    Topic<String, Candidacy> acquire(String name) {
        synchronized (this) {
            Use use = uses.computeIfAbsent(name, _ -> new Use(name, loop.now()));
            use.subscribers++;
            use.subscriptions++;
        }
        try {
            return open.apply(name);
        } catch (RuntimeException refused) {
            release(name);
            throw refused;
        }
    }

    synchronized void release(String name) {
        Use use = Objects.requireNonNull(uses.get(name));
        use.subscribers--;
        if (use.subscribers == 0) {
            ifUnusedAfter(SETTLE_TIME, use, () -> settle(use));
        }
    }

    /** Notes the members that may have missed the end of a candidate, and closes the topic later. */
    private void settle(Use use) {
        boolean wasWaiting = !missedByMember.isEmpty();
        for (NodeId member : members.failedWithin(Duration.ofMillis(loop.now() - use.sinceMillis))) {
            missedByMember.add(member, use.name);
        }
        if (!wasWaiting && !missedByMember.isEmpty()) {
            watchOfMembers.update(members.revisions().subscribe(revision -> loop.submit(this::checkMissedMembers)));
        }
        ifUnusedAfter(LINGER_TIME, use, () -> close(use));
    }

    /** A member is awaited until it returns or restarts, or this node gives up its address. */
    private void checkMissedMembers() {
        Set<NodeId> failed = members.failedWithin(Duration.ofNanos(Long.MAX_VALUE));
        Set<String> due = new LinkedHashSet<>();
        for (NodeId member : List.copyOf(missedByMember.keys())) {
            if (!failed.contains(member)) {
                Set<String> names = missedByMember.removeAll(member);
                if (members.present().stream().map(Member::id).anyMatch(member::equals)) {
                    due.addAll(names);
                }
            }
        }
        if (missedByMember.isEmpty()) {
            watchOfMembers.update(Disposables.disposed());
        }
        due.forEach(this::removeEndedCandidates);
    }

    /** Removes the entries of ended candidates that arrive within the time in which a returned member is compared. */
    private void removeEndedCandidates(String name) {
        Flux.using(
                        () -> acquire(name),
                        topic -> topic.changes()
                                .take(SETTLE_TIME, loop.timers())
                                .concatMap(change -> Mono.justOrEmpty(endedCandidateIn(change)))
                                .concatMap(topic::remove),
                        topic -> release(name))
                .subscribe(null, failure -> LOG.debug("ended candidates of '" + name + "' are not removed", failure));
    }

    private Optional<String> endedCandidateIn(Change<String, Candidacy> change) {
        return change instanceof Change.Put<String, Candidacy> put
                        && put.value().member().equals(loop.id().name())
                        && !isRunning.test(put.key())
                ? Optional.of(put.key())
                : Optional.empty();
    }

    private void close(Use use) {
        uses.remove(use.name);
        close.accept(use.name);
    }

    private void ifUnusedAfter(Duration delay, Use use, Runnable step) {
        long subscriptions = use.subscriptions;
        Runnable guarded = () -> {
            synchronized (this) {
                if (use.subscriptions == subscriptions) {
                    step.run();
                }
            }
        };
        use.timer.update(loop.schedule(() -> loop.submit(guarded), delay.toMillis()));
    }
}
