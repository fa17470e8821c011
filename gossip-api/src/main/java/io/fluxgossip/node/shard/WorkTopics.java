package io.fluxgossip.node.shard;

import io.fluxgossip.Topic;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.node.member.Members;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import reactor.core.Disposable;
import reactor.core.Disposables;

/**
 * Keeps the topic of a singleton or of shards open while it has subscribers, and closes it 50 minutes after the last
 * one. Safe for any thread.
 *
 * <p>A member that was cut off may still hold an entry of this node, and would wait for that candidate for ever. So a
 * topic stays open until the members that failed during its use have returned, and have had time to fetch the delete.
 * That includes forgotten members, since one that was paused has not forgotten this node.
 */
final class WorkTopics {

    /** Time after the last subscription by which each member has the delete, or has been declared failed. */
    private static final Duration SETTLE_TIME = Duration.ofMinutes(5);

    /** Further time until the topic is closed. Frequent jobs thus use up few of the openings that a process has. */
    private static final Duration LINGER_TIME = Duration.ofMinutes(45);

    private final Loop loop;
    private final Members members;
    private final Function<String, Topic<String, Candidacy>> open;
    private final Function<String, Set<NodeId>> membersLacking;
    private final Consumer<String> close;
    private final Map<String, Use> uses = new HashMap<>();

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

    /** @param close closes the topic of the work with this name at once, within the loop */
    WorkTopics(
            Loop loop,
            Members members,
            Function<String, Topic<String, Candidacy>> open,
            Function<String, Set<NodeId>> membersLacking,
            Consumer<String> close) {
        this.membersLacking = membersLacking;
        this.loop = loop;
        this.members = members;
        this.open = open;
        this.close = close;
    }

    /** Returns the topic of the work with this name. It stays open until {@link #release}. */
    Topic<String, Candidacy> acquire(String name) {
        synchronized (this) {
            Use use = uses.computeIfAbsent(name, unused -> new Use(name, loop.now()));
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
            ifUnusedAfter(Duration.ofMillis(1), use, () -> settle(use));
        }
    }

    private void settle(Use use) {
        Set<NodeId> unconcerned = membersLacking.apply(use.name);
        ifUnusedAfter(SETTLE_TIME, use, () -> {
            Set<String> failed = new HashSet<>(failedDuring(use));
            unconcerned.forEach(member -> failed.remove(member.name()));
            awaitReturn(use, failed);
        });
    }

    private Set<String> failedDuring(Use use) {
        return members.failedWithin(Duration.ofMillis(loop.now() - use.sinceMillis));
    }

    private void awaitReturn(Use use, Set<String> failed) {
        boolean haveAllReturned = Collections.disjoint(failed, failedDuring(use));
        ifUnusedAfter(LINGER_TIME, use, haveAllReturned ? () -> close(use) : () -> awaitReturn(use, failed));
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
