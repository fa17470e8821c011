package io.fluxgossip.node.health;

import io.fluxgossip.GossipNode;
import io.fluxgossip.Health;
import io.fluxgossip.Health.State;
import io.fluxgossip.node.join.Joining;
import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.node.member.Members;
import io.fluxgossip.node.stream.Subscribers;
import io.fluxgossip.protocol.message.MemberState;
import io.fluxgossip.protocol.store.HeapBudget;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.util.Logger;
import reactor.util.Loggers;

/**
 * Derives the {@link Health} of a node, and publishes it for {@code GossipNode.health()}. Any thread may read it. The
 * first state that applies is reported:
 *
 * <ol>
 *   <li>LEAVING: the node has begun to leave.
 *   <li>JOINING: it does not belong to a cluster yet.
 *   <li>ISOLATED: no other member is up, and at least one failed within the hour before the last was gone.
 *   <li>DEGRADED: it has a fault, such as a failing storage or a wrong clock; {@link #describeFaults} has them all.
 *   <li>UP otherwise.
 * </ol>
 */
public final class HealthMonitor {

    private static final Logger LOG = Loggers.getLogger(GossipNode.class);

    /** Local health score from which on this node is reported as slow: missed answers minus received ones. */
    private static final int SLOW_NODE_SCORE = 4;

    /** Time for which a failure of the storage counts after its topic was closed, which ends the retries. */
    private static final long STORAGE_FAULT_MILLIS = 60_000;

    /** Time after a failure within which the departure of the last other member counts as an isolation. */
    private static final Duration RECENT_FAILURE = Duration.ofHours(1);

    private static final List<String> ALONE_REASONS = List.of("there is no other member");
    private static final List<String> ISOLATED_REASONS =
            List.of("all other members have failed, as it seems from here");
    private static final String STORAGE_FAULT = "the storage fails or is full; durable topics may refuse writes";
    private static final String HEAP_FAULT =
            "the heap of this process is nearly full: topics take 7/8 of their budget (NodeSpec.heapBudget, -Xmx)";
    private static final List<String> LEAVING_REASONS = List.of("the node is leaving the cluster");

    private final Loop loop;
    private final Members members;
    private final Joining joining;
    private final Subscribers subscribers;

    private final HeapBudget heapBudget;

    private volatile Health health;

    /** Whether all other members are gone and some have failed. It stays true until a member is up again. */
    private boolean isIsolated;

    private boolean isLeaving;
    private boolean isHeapNearlyFull;

    /** Why the certificate of this node cannot be used; null if it can. */
    private @Nullable String certificateFault;

    /** The time until which the last failure to store a topic counts, by the name of the topic. */
    private final Map<String, Long> storageFaultEndMillis = new TreeMap<>();

    /** The reason for each topic that does not become ready by itself, by its name. */
    private final Map<String, String> incompleteTopics = new TreeMap<>();

    /** The reasons that leave the state as it is, by their subjects. */
    private final Map<String, String> remarks = new TreeMap<>();

    public HealthMonitor(Members members, Joining joining, HeapBudget heapBudget, Loop loop) {
        this.loop = loop;
        this.members = members;
        this.joining = joining;
        this.heapBudget = heapBudget;
        this.subscribers = new Subscribers(loop.delivery());
        Instant now = Instant.ofEpochMilli(loop.clockMillis());
        this.health = joining.hasJoined()
                ? new Health(State.UP, ALONE_REASONS, now)
                : new Health(State.JOINING, joining.reasonsNotJoined(), now);
    }

    public Health current() {
        return health;
    }

    /** Returns whether this node is alone, and cannot tell that there are no others. */
    public boolean mayBeCutOff() {
        assert loop.isWithin();
        return isIsolated || isAloneAfterFailure() || joining.isAloneDespiteSeeds();
    }

    private boolean isAloneAfterFailure() {
        Members.Census census = members.census();
        return census.present() == 0
                && members.hasHadMembers()
                && census.failed() > 0
                && !members.failedWithin(RECENT_FAILURE).isEmpty();
    }

    /** Emits the current health, and then its changes. */
    public Flux<Health> stream() {
        return subscribers.latest(() -> health);
    }

    /**
     * Changes the state to LEAVING, and notifies the subscribers at once, since the node may be closed before the next
     * check.
     */
    public void onLeaving(long nowMillis) {
        assert loop.isWithin();
        isLeaving = true;
        check(nowMillis, 0, false, null);
    }

    /** Sets why the newest certificate of this node cannot be used, for the next check; null if it can. */
    void setCertificateFault(@Nullable String fault) {
        assert loop.isWithin();
        certificateFault = fault;
    }

    /** Sets whether the last attempt to store a topic has succeeded, for the next check. */
    public void setStorageWorking(String topic, boolean isWorking, boolean isOpen) {
        assert loop.isWithin();
        if (isWorking) {
            storageFaultEndMillis.remove(topic);
        } else {
            storageFaultEndMillis.put(topic, isOpen ? Long.MAX_VALUE : loop.now() + STORAGE_FAULT_MILLIS);
        }
    }

    private boolean isStorageWorking() {
        storageFaultEndMillis.values().removeIf(endMillis -> loop.now() >= endMillis);
        return storageFaultEndMillis.isEmpty();
    }

    /**
     * Sets why a topic does not become ready by itself, for the next check, and logs it; null if nothing prevents that.
     */
    public void setObstacle(String topic, @Nullable String obstacle) {
        assert loop.isWithin();
        if (obstacle == null) {
            incompleteTopics.remove(topic);
            return;
        }
        String reason = "topic '" + topic + "' is not ready: " + obstacle;
        if (incompleteTopics.put(topic, reason) == null) {
            LOG.warn("{}: {}", loop.id(), reason);
        }
    }

    /**
     * Sets the limit because of which a topic lacks entries; null if there is none. A topic that is not ready says so
     * already.
     */
    void setLackingEntries(String topic, @Nullable String limit) {
        boolean isReported = limit != null && !incompleteTopics.containsKey(topic);
        setRemark(
                "limit of " + topic,
                isReported
                        ? "topic '" + topic + "' lacks entries that members hold, because of this node's limit of "
                                + limit + ". Raise it, delete keys, or declare the topic partial()"
                        : null);
    }

    /** Returns why a topic does not become ready by itself; null if nothing prevents that. */
    public @Nullable String obstacleOf(String topic) {
        assert loop.isWithin();
        return incompleteTopics.get(topic);
    }

    /** Sets a reason that leaves the state as it is, for the next check; null removes that of the subject. */
    public void setRemark(String subject, @Nullable String reason) {
        assert loop.isWithin();
        remarks.compute(subject, (same, earlier) -> reason);
    }

    /** Returns whether topics have filled or freed their heap budget since the last check. */
    public boolean hasHeapStateChanged() {
        assert loop.isWithin();
        return heapBudget.isNearlyFull() != isHeapNearlyFull;
    }

    /**
     * Determines the health again, and publishes it if it has changed.
     *
     * @param localHealth the score of the failure detector, from 0 to 8, which rises when this node misses answers
     * @param namesake another node that is up with this node's name; null if there is none
     */
    public void check(long nowMillis, int localHealth, boolean isClockWrong, @Nullable MemberState namesake) {
        assert loop.isWithin();
        isHeapNearlyFull = heapBudget.isNearlyFull();
        Members.Census census = members.census();
        boolean isAlone = census.present() == 0;

        if (!isAlone) {
            isIsolated = false;
        } else if (!isIsolated) {
            isIsolated = isAloneAfterFailure();
        }
        if (isLeaving) {
            publish(State.LEAVING, LEAVING_REASONS, nowMillis);
        } else if (!joining.hasJoined()) {
            publish(State.JOINING, joining.reasonsNotJoined(), nowMillis);
        } else {
            // Slowness and clock skew are measured against other members, so they are no faults of a node that is
            // alone.
            boolean isSlow = !isAlone && localHealth >= SLOW_NODE_SCORE;
            boolean hasClockFault = !isAlone && isClockWrong;
            boolean suspectsMajority = 2 * census.suspected() > census.present();
            boolean isHealthy = certificateFault == null
                    && isStorageWorking()
                    && !isHeapNearlyFull
                    && incompleteTopics.isEmpty()
                    && namesake == null
                    && !suspectsMajority
                    && !isSlow
                    && !hasClockFault;
            List<String> faults =
                    isHealthy ? List.of() : describeFaults(isSlow, suspectsMajority, hasClockFault, namesake);
            publishAsMember(isAlone, faults, nowMillis);
        }
    }

    private List<String> describeFaults(
            boolean isSlow, boolean suspectsMajority, boolean hasClockFault, @Nullable MemberState namesake) {
        Stream<String> faults = Stream.<String>of(
                        isSlow ? "this node misses many answers, so it may be too slow" : "",
                        suspectsMajority ? "this node suspects more than half of the members" : "",
                        hasClockFault ? "the clock of this node is wrong" : "",
                        Objects.requireNonNullElse(certificateFault, ""),
                        isStorageWorking() ? "" : STORAGE_FAULT,
                        isHeapNearlyFull ? HEAP_FAULT : "",
                        namesake == null ? "" : describeNamesake(namesake))
                .filter(fault -> !fault.isEmpty());
        return Stream.concat(incompleteTopics.values().stream(), faults).toList();
    }

    /** Publishes the health of a node that belongs to a cluster and is not leaving. */
    private void publishAsMember(boolean isAlone, List<String> faults, long nowMillis) {
        if (isIsolated) {
            List<String> reasons = Stream.of(ISOLATED_REASONS, joining.wayOutOfIsolation(), faults)
                    .flatMap(List::stream)
                    .toList();
            publish(State.ISOLATED, reasons, nowMillis);
        } else if (!faults.isEmpty()) {
            publish(State.DEGRADED, faults, nowMillis);
        } else {
            publish(State.UP, isAlone ? ALONE_REASONS : List.of(), nowMillis);
        }
    }

    private static String describeNamesake(MemberState other) {
        return "another node has the same name, " + other.member() + " at " + other.address()
                + ". Node names must be unique";
    }

    /**
     * Stores a changed health, and notifies the subscribers. They are not notified of new reasons while the node is
     * joining, since each attempt to reach a seed can change those.
     */
    private void publish(State state, List<String> ofState, long nowMillis) {
        List<String> reasons = remarks.isEmpty()
                ? ofState
                : Stream.concat(ofState.stream(), remarks.values().stream()).toList();
        Health previous = health;
        boolean isSameState = state == previous.state();
        if (!isSameState || !reasons.equals(previous.reasons())) {
            Instant since = isSameState ? previous.since() : Instant.ofEpochMilli(nowMillis);
            health = new Health(state, reasons, since);
            boolean isStillJoining = isSameState && state == State.JOINING;
            if (!isStillJoining) {
                subscribers.notifyChanged();
            }
        }
    }

    public void completeStreams() {
        subscribers.completeStreams();
    }
}
