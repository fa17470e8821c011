package io.fluxgossip.node.health;

import io.fluxgossip.Health;
import io.fluxgossip.Health.State;
import io.fluxgossip.node.join.Joining;
import io.fluxgossip.node.member.Members;
import io.fluxgossip.node.stream.Latest;
import io.fluxgossip.node.stream.Subscribers;
import io.fluxgossip.protocol.message.MemberState;
import io.fluxgossip.protocol.store.HeapBudget;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Scheduler;

/** Determines the health of a node when it is reviewed. Written within the loop, read from any thread. */
public final class HealthMonitor {

    /** Local health score from which on this node is reported as slow: missed answers minus received ones. */
    private static final int SLOW_NODE_SCORE = 4;

    private static final List<String> ALONE = List.of("there is no other member");
    private static final List<String> ABANDONED = List.of("all other members have failed, as it seems from here");
    private static final String KEEPS_NOTHING = "the storage fails; durable topics are kept in memory only";
    private static final String OUT_OF_MEMORY =
            "the heap of this process is nearly full: topics take 7/8 of their budget (NodeSpec.heapBudget, -Xmx)";
    private static final List<String> LEAVES = List.of("the node is leaving the cluster");

    private final Members members;
    private final Joining joining;
    private final Subscribers subscribers;

    private final HeapBudget memory;

    private volatile Health health;

    private boolean met;

    /** Whether the others have failed, as it seems: this node is isolated until it meets somebody. */
    private boolean abandoned;

    private boolean leaving;
    private boolean isOutOfMemory;
    private boolean renews = true;
    private boolean keeps = true;

    public HealthMonitor(Members members, Joining joining, HeapBudget memory, Scheduler timers, Scheduler delivery) {
        this.members = members;
        this.joining = joining;
        this.memory = memory;
        this.subscribers = new Subscribers(timers, delivery);
        Instant now = Instant.ofEpochMilli(timers.now(TimeUnit.MILLISECONDS));
        this.health =
                joining.isOver() ? new Health(State.UP, ALONE, now) : new Health(State.JOINING, joining.reasons(), now);
    }

    public Health now() {
        return health;
    }

    public Flux<Health> stream() {
        return subscribers.flux(subscriber -> new Latest<>(subscriber, subscribers, () -> health));
    }

    /** Called within the loop. Subscribers are notified at once, since the node may be closed before the input ends. */
    public void leaves(long nowMillis) {
        leaving = true;
        judge(nowMillis, 0, false, null);
    }

    /** Within the loop: whether the newest certificate of this node's own can be used. */
    void renews(boolean itDoes) {
        renews = itDoes;
    }

    /** Within the loop: whether what is durable is kept. */
    public void keeps(boolean itIs) {
        keeps = itIs;
    }

    /** Returns whether topics have filled or freed their budget since the last review. Called within the loop. */
    public boolean isMemoryOutdated() {
        return memory.isNearlyFull() != isOutOfMemory;
    }

    /**
     * Reviews the health. Called within the loop.
     *
     * @param namesake another node that is up with this node's name; null if there is none
     */
    public void judge(long nowMillis, int localHealth, boolean clockIsWrong, @Nullable MemberState namesake) {
        isOutOfMemory = memory.isNearlyFull();
        Members.Census census = members.census();
        met |= census.present() > 0;
        abandoned = census.present() == 0 && (abandoned || (met && census.failed() > 0));
        if (leaving) {
            tell(State.LEAVING, LEAVES, nowMillis);
        } else if (!joining.isOver()) {
            tell(State.JOINING, joining.reasons(), nowMillis);
        } else {
            boolean isAlone = census.present() == 0;
            boolean isSuspicious = 2 * census.suspected() > census.present();
            boolean isWell = renews
                    && keeps
                    && !isOutOfMemory
                    && namesake == null
                    && !isSuspicious
                    && (isAlone || (localHealth < SLOW_NODE_SCORE && !clockIsWrong));
            List<String> faults =
                    isWell ? List.of() : faults(isAlone, isSuspicious, localHealth, clockIsWrong, namesake);
            tell(isAlone, faults, nowMillis);
        }
    }

    private List<String> faults(
            boolean isAlone,
            boolean isSuspicious,
            int localHealth,
            boolean clockIsWrong,
            @Nullable MemberState namesake) {
        return Stream.of(
                        !isAlone && localHealth >= SLOW_NODE_SCORE
                                ? "this node misses many answers, so it may be too slow"
                                : "",
                        isSuspicious ? "this node suspects more than half of the members" : "",
                        !isAlone && clockIsWrong ? "the clock of this node is wrong" : "",
                        renews ? "" : "the renewed certificate is invalid; the previous one is used until it expires",
                        keeps ? "" : KEEPS_NOTHING,
                        isOutOfMemory ? OUT_OF_MEMORY : "",
                        namesake == null ? "" : sameName(namesake))
                .filter(fault -> !fault.isEmpty())
                .toList();
    }

    private void tell(boolean isAlone, List<String> faults, long nowMillis) {
        if (abandoned) {
            List<String> reasons =
                    Stream.concat(ABANDONED.stream(), faults.stream()).toList();
            tell(State.ISOLATED, reasons, nowMillis);
        } else if (!faults.isEmpty()) {
            tell(State.DEGRADED, faults, nowMillis);
        } else {
            tell(State.UP, isAlone ? ALONE : List.of(), nowMillis);
        }
    }

    private static String sameName(MemberState other) {
        return "another node has the same name, " + other.member() + " at " + other.address()
                + ". Node names must be unique";
    }

    private void tell(State state, List<String> reasons, long nowMillis) {
        Health before = health;
        if (state != before.state() || !reasons.equals(before.reasons())) {
            Instant since = state == before.state() ? before.since() : Instant.ofEpochMilli(nowMillis);
            health = new Health(state, reasons, since);
            if (state != State.JOINING || before.state() != State.JOINING) {
                subscribers.changed(); // while it joins, each attempt has reasons of its own
            }
        }
    }

    public void end() {
        subscribers.end();
    }
}
