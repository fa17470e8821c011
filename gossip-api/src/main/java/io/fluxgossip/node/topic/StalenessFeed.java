package io.fluxgossip.node.topic;

import io.fluxgossip.Ack;
import io.fluxgossip.GossipNode;
import io.fluxgossip.model.NodeClosedException;
import io.fluxgossip.model.internal.Durations;
import io.fluxgossip.node.health.HealthMonitor;
import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.node.loop.OneTimeSignal;
import io.fluxgossip.node.member.Members;
import io.fluxgossip.node.member.Waits;
import io.fluxgossip.node.stream.Subscribers;
import io.fluxgossip.protocol.context.InquiryDirection;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.util.Logger;
import reactor.util.Loggers;

/**
 * Implements {@code staleAfter} for one topic. While it has subscribers, this class has the core check at intervals
 * that this node holds what the members hold, and compares the time since the last successful check began with each
 * limit.
 *
 * <p>Subscribers with equal {@link Ack}s share their checks, one at a time. Those of different {@code Ack}s begin
 * together, so that the core can share their messages.
 */
public final class StalenessFeed {

    private static final Logger LOG = Loggers.getLogger(GossipNode.class);

    /**
     * Number of checks within the shortest limit. The rest of the limit is left for a check that is slow: 26 s of 30,
     * which outlasts the detection of a machine that has fallen silent.
     */
    private static final int CHECKS_PER_LIMIT = 8;

    /** Number of intervals after which a check fetches the writes that have not arrived by themselves. */
    private static final int INTERVALS_UNTIL_LATE = 2;

    private static final long NEVER = Long.MIN_VALUE;

    private final Loop loop;
    private final Waits waits;
    private final Members members;
    private final HealthMonitor health;
    private final StateConfirmations stateConfirmations;
    private final String topic;
    private final Consumer<StalenessFeed> registerGauge;
    private final Subscribers subscribers;

    /** Changed only while this object is locked. */
    private final Map<Ack, Checks> checksByAck = new LinkedHashMap<>();

    /** The checks that have last lost their subscribers. Their result spares a caller that polls a check each time. */
    private @Nullable Checks lastReleased;

    // Used only within the loop
    private Disposable timer = Disposables.disposed();
    private long tickMillis = NEVER;
    private boolean hasGauge;
    private boolean isReportedStale;
    private boolean isClosed;

    /** The checks for one {@link Ack}. */
    private static final class Checks {
        private final Ack ack;
        private final NavigableMap<Long, Limit> limits = new TreeMap<>();

        /** Fails the subscribers if the predicate of the {@code Ack} throws. */
        private final OneTimeSignal failure = new OneTimeSignal();

        /** When the last successful check began. */
        private volatile long freshMillis = NEVER;

        // Used only within the loop
        private long begunMillis = NEVER;
        private @Nullable Disposable running;

        Checks(Ack ack) {
            this.ack = ack;
        }

        void stop() {
            Optional.ofNullable(running).ifPresent(Disposable::dispose);
            running = null;
        }
    }

    /** The subscribers with one {@link Ack} and one limit. */
    private final class Limit {
        private final Checks checks;
        private final long millis;

        /** The time since which checks have been frequent enough for this limit. Earlier gaps do not count. */
        private final long watchedMillis;

        private int subscriberCount;

        Limit(Checks checks, long millis) {
            this.checks = checks;
            this.millis = millis;
            this.watchedMillis = checks.limits.headMap(millis).values().stream()
                    .mapToLong(shorter -> shorter.watchedMillis)
                    .min()
                    .orElseGet(loop::now);
        }

        /** Returns whether a check has succeeded. One from before counts only if it leaves time for the next. */
        boolean hasSucceeded() {
            return checks.freshMillis >= watchedMillis - millis / 2;
        }

        /** Returns the time from which the age counts. */
        long baseMillis() {
            return hasSucceeded() ? checks.freshMillis : watchedMillis;
        }

        /** Returns null until a check has succeeded, or the limit has passed without one. */
        @Nullable
        Boolean isStale() {
            boolean hasSucceeded = hasSucceeded();
            if (loop.now() - baseMillis() > millis) {
                return true;
            }
            return hasSucceeded ? Boolean.FALSE : null;
        }
    }

    /** @param registerGauge is called when the first subscriber arrives */
    public StalenessFeed(
            Loop loop,
            Waits waits,
            Members members,
            HealthMonitor health,
            StateConfirmations stateConfirmations,
            String topic,
            Consumer<StalenessFeed> registerGauge) {
        this.loop = loop;
        this.waits = waits;
        this.members = members;
        this.health = health;
        this.stateConfirmations = stateConfirmations;
        this.topic = topic;
        this.registerGauge = registerGauge;
        this.subscribers = new Subscribers(loop.delivery());
    }

    // Subscribers

    Flux<Boolean> staleAfter(Duration limit, Ack ack) {
        Objects.requireNonNull(ack, "who");
        long millis = Durations.bounded(limit).toMillis();
        if (millis < 1) {
            throw new IllegalArgumentException("the limit must be at least 1 ms, was " + limit + " (staleAfter)");
        }
        return Flux.using(
                () -> acquire(ack, millis),
                watched ->
                        subscribers.<Boolean>latest(watched::isStale).takeUntilOther(watched.checks.failure.asMono()),
                this::release);
    }

    private Limit acquire(Ack ack, long millis) {
        Limit limit;
        boolean isFirst;
        synchronized (this) {
            Checks checks = checksByAck.computeIfAbsent(ack, same -> newChecks(ack, millis));
            limit = checks.limits.containsKey(millis) ? checks.limits.get(millis) : new Limit(checks, millis);
            checks.limits.put(millis, limit);
            isFirst = ++limit.subscriberCount == 1;
        }
        if (isFirst) {
            loop.submit(this::update);
        }
        return limit;
    }

    private Checks newChecks(Ack ack, long limitMillis) {
        Checks checks = new Checks(ack);
        long now = loop.now();
        if (lastReleased != null
                && lastReleased.ack.equals(ack)
                && lastReleased.freshMillis > now - limitMillis / CHECKS_PER_LIMIT) {
            checks.freshMillis = lastReleased.freshMillis;
            checks.begunMillis = now;
        }
        return checks;
    }

    private void release(Limit limit) {
        Checks checks = limit.checks;
        boolean isLastOfAck;
        synchronized (this) {
            if (--limit.subscriberCount > 0) {
                return;
            }
            checks.limits.remove(limit.millis);
            isLastOfAck = checks.limits.isEmpty();
            if (isLastOfAck) {
                checksByAck.remove(checks.ack, checks);
                lastReleased = checks;
            }
        }
        loop.submit(() -> {
            if (isLastOfAck) {
                checks.stop();
            }
            update();
        });
    }

    private synchronized List<Limit> limits() {
        return checksByAck.values().stream()
                .flatMap(checks -> checks.limits.values().stream())
                .toList();
    }

    /** Returns the largest age among the subscribers; 0 without any. */
    public double ageMillis() {
        return (double) limits().stream()
                .mapToLong(limit -> loop.now() - limit.baseMillis())
                .max()
                .orElse(0);
    }

    // Checks

    /**
     * Begins the checks that are due, reports what has become stale or fresh, and sets the timer for the next event.
     */
    private void update() {
        assert loop.isWithin();
        timer.dispose();
        List<Limit> limits = isClosed ? List.of() : limits();
        report(limits.stream()
                .filter(limit -> Boolean.TRUE.equals(limit.isStale()))
                .findFirst());
        if (limits.isEmpty()) {
            return;
        }
        if (!hasGauge) {
            hasGauge = true;
            registerGauge.accept(this);
        }
        long now = loop.now();
        long shortestMillis =
                limits.stream().mapToLong(limit -> limit.millis).min().orElseThrow();
        long intervalMillis =
                Math.max(shortestMillis / CHECKS_PER_LIMIT, InquiryDirection.pauseMillis(members.presentCount()));
        if (tickMillis <= now - intervalMillis) {
            tickMillis = now;
        }
        limits.stream()
                .map(limit -> limit.checks)
                .distinct()
                .forEach(checks -> beginIfDue(checks, now, INTERVALS_UNTIL_LATE * intervalMillis));
        long nextMillis = limits.stream()
                .mapToLong(limit -> limit.baseMillis() + limit.millis + 1)
                .filter(staleMillis -> staleMillis > now)
                .reduce(tickMillis + intervalMillis, Math::min);
        timer = waits.pause(nextMillis - now).subscribe(null, closed -> {}, () -> loop.submit(this::update));
        subscribers.notifyChanged();
    }

    /** The predicate of an {@code Ack} is code of the application, so a check is subscribed to outside the loop. */
    private void beginIfDue(Checks checks, long now, long lateMillis) {
        if (checks.running == null && checks.begunMillis < tickMillis) {
            checks.begunMillis = now;
            checks.running = stateConfirmations
                    .awaitFreshness(withoutFailedMembers(checks.ack), now, lateMillis)
                    .subscribeOn(loop.delivery())
                    .subscribe(
                            null,
                            failure -> onFailure(checks, failure),
                            () -> loop.submit(() -> onSuccess(checks, now)));
        }
    }

    /** A node that is alone would count failed members for many hours. {@link #onSuccess} decides that case instead. */
    private static Ack withoutFailedMembers(Ack ack) {
        return ack.parts().quorum().isMetByClusterOfOne() ? ack.orAlone() : ack;
    }

    /** A node that is cut off forgets the failed members after a while, or has never met them. They still count. */
    private void onSuccess(Checks checks, long begunMillis) {
        checks.running = null;
        if (!health.mayBeCutOff() || checks.ack.parts().quorum().isMetAlone()) {
            checks.freshMillis = begunMillis;
        }
        update();
    }

    /** A subscriber that retries gets checks of its own, which have not failed. */
    private void onFailure(Checks checks, Throwable failure) {
        if (!(failure instanceof NodeClosedException)) {
            synchronized (this) {
                checksByAck.remove(checks.ack, checks);
            }
            checks.failure.fail(failure);
        }
    }

    private void report(Optional<Limit> exceeded) {
        String reason = exceeded.map(limit -> "topic '" + topic + "' is stale: this node may lack writes that "
                        + limit.checks.ack + " held more than " + describe(limit.millis) + " ago")
                .orElse(null);
        health.setRemark("staleness of " + topic, reason);
        if (reason != null && !isReportedStale) {
            LOG.warn("{}: {}", loop.id(), reason);
        } else if (reason == null && isReportedStale) {
            LOG.info("{}: topic '{}' is no longer reported as stale", loop.id(), topic);
        }
        isReportedStale = reason != null;
    }

    private static String describe(long millis) {
        return millis % 1_000 == 0 ? millis / 1_000 + " s" : millis + " ms";
    }

    /** Completes the subscribers, and stops the checks. */
    void completeStreams() {
        subscribers.completeStreams();
        loop.run(() -> {
            isClosed = true;
            limits().forEach(limit -> limit.checks.stop());
            update();
        });
    }
}
