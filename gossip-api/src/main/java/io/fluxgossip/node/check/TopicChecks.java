package io.fluxgossip.node.check;

import io.fluxgossip.node.health.HealthMonitor;
import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.node.member.Members;
import io.fluxgossip.node.topic.LocalTopic;
import io.fluxgossip.protocol.GossipCore;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * Runs a {@link TopicCheck} for each open topic of a node, and decides which topics may be held back: those that
 * a node opens before it is ready for the first time, or while its application is starting. Later topics are
 * only reported, since all instances of a service may open one at the same moment.
 */
public final class TopicChecks {

    /** A node that does not call {@code ready()} counts as ready after this much time with all its topics ready. */
    private static final long READY_AFTER_MILLIS = 60_000;

    /** A time that is never reached. */
    private static final long PAUSED = Long.MAX_VALUE;

    final Loop loop;
    final GossipCore core;
    final HealthMonitor health;
    final ServingHolders holders;

    /** Runs the application's codecs, which may block. */
    final Scheduler decoding;

    private final Map<String, TopicCheck> checks = new HashMap<>();

    /** The open topics that may be held back, and are not ready yet. */
    private final Set<String> unready = new HashSet<>();

    private final Set<String> heldBack = ConcurrentHashMap.newKeySet();
    final boolean isStrict;

    /** The time at which {@link #READY_AFTER_MILLIS} is used up; {@link #PAUSED} while no time counts. */
    private volatile long startEndsMillis = PAUSED;

    /** The part of {@link #READY_AFTER_MILLIS} that was left at the last pause. */
    private long remainingMillis = READY_AFTER_MILLIS;

    private boolean wereAllReady;

    private volatile boolean wasReady;
    private volatile boolean isApplicationStarting;

    public TopicChecks(
            Loop loop, GossipCore core, HealthMonitor health, Members members, TopicSurvey survey, boolean isStrict) {
        this.loop = loop;
        this.core = core;
        this.health = health;
        this.holders = new ServingHolders(loop, members, survey);
        this.decoding = Schedulers.fromExecutor(loop.delivery().threadsForApplication("check"));
        this.isStrict = isStrict;
    }

    /**
     * Returns the signal that a topic waits for after its entries have arrived: its {@link TopicCheck#admission}, and
     * the writes that have waited for that. It completes within the loop.
     */
    public Mono<Void> onOpened(LocalTopic<?, ?> topic) {
        assert loop.isWithin();
        TopicCheck check = new TopicCheck(this, topic);
        checks.put(topic.name(), check);
        if (!topic.mayBeHeldBack()) {
            return check.admission();
        }
        if (unready.isEmpty() && !hasServedLongEnough()) {
            remainingMillis = Math.min(remainingMillis, startEndsMillis - loop.now());
            startEndsMillis = PAUSED;
        }
        unready.add(topic.name());
        return check.admission()
                .then(topic.topicWriter().whenWaitingCallsApplied())
                .doOnSuccess(admitted -> onSettled(topic.name()));
    }

    private void onSettled(String topic) {
        if (unready.remove(topic) && unready.isEmpty() && startEndsMillis == PAUSED) {
            startEndsMillis = loop.now() + remainingMillis;
            wereAllReady = true;
        }
    }

    /** Returns whether a topic is not ready, and there was no moment at which all were. */
    public boolean isStarting() {
        assert loop.isWithin();
        return !unready.isEmpty() && !wereAllReady;
    }

    private boolean hasServedLongEnough() {
        return loop.now() >= startEndsMillis;
    }

    public void onClosed(String topic) {
        assert loop.isWithin();
        onSettled(topic);
        Optional.ofNullable(checks.remove(topic)).ifPresent(TopicCheck::close);
    }

    /** Called from any thread when {@code ready()} of the node completes. */
    public void onNodeReady() {
        wasReady = true;
    }

    /** See {@code NodeInternals.setStarting}. */
    public void setApplicationStarting(boolean isStarting) {
        isApplicationStarting = isStarting;
    }

    public boolean isApplicationStarting() {
        return isApplicationStarting;
    }

    /**
     * Returns whether a topic that is opened at this moment may be held back. A partial topic may be shared with
     * services whose values this one need not read, so only a strict node holds it back. Safe for any thread.
     */
    public boolean mayHoldBackNewTopic(boolean isPartial) {
        boolean hasBeenReady = wasReady || hasServedLongEnough();
        return (isStrict || !isPartial) && (isApplicationStarting || !hasBeenReady);
    }

    /**
     * Whether any topic keeps this node from serving. Two such nodes must not hold each other back. Safe for any
     * thread.
     */
    public boolean isNodeHeldBack() {
        return !heldBack.isEmpty();
    }

    void setHeldBack(String topic, boolean isHeldBack) {
        if (isHeldBack) {
            heldBack.add(topic);
        } else {
            heldBack.remove(topic);
        }
    }

    /**
     * Whether this node cannot read a topic itself. It then keeps nothing safe, and is no reason to hold another back.
     */
    public boolean isUnreadable(String topic) {
        assert loop.isWithin();
        TopicCheck check = checks.get(topic);
        return check != null && check.isUnreadable();
    }

    /**
     * Whether this node is a <i>witness</i> that the values of a topic have become unreadable under a version that is
     * in service. A newcomer that cannot read them is then no worse than this node, and is not held back.
     */
    public boolean isWitness(String topic) {
        assert loop.isWithin();
        TopicCheck check = checks.get(topic);
        return check != null && check.isNoLongerReadable() && !isNodeHeldBack();
    }

    public void onTopicChanged(String topic) {
        TopicCheck check = checks.get(topic);
        if (check != null) {
            check.onTopicChanged();
        }
    }

    /** Brings {@link #isUnreadable} up to date within seconds. */
    public void refresh(String topic) {
        Optional.ofNullable(checks.get(topic)).ifPresent(TopicCheck::refresh);
    }
}
