package io.fluxgossip.storm.features;

import io.fluxgossip.GossipNode;
import io.fluxgossip.Health;
import io.fluxgossip.ReplicatedTopic;
import io.fluxgossip.model.MemberStatus;
import io.fluxgossip.model.NodeId;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** One run of a node, from its start to its end. Times are virtual milliseconds. */
final class Instance {
    final int number;
    final String name;
    final GossipNode node;
    final long startedAt;

    /** The open topics, by name. */
    final Map<String, ReplicatedTopic> topics = new LinkedHashMap<>();

    /** The members that this node lists, each with the time since which it has done so without a break. */
    final Map<NodeId, Long> listedSince = new HashMap<>();

    /** The last time at which this node has begun or ceased to take each member for suspected or failed. */
    final Map<NodeId, Long> doubtedAt = new HashMap<>();

    /** The times at which the clock of this node has jumped forward. */
    final List<Long> clockAdvancedAt = new ArrayList<>();

    long pausedUntil = -1;
    long clockAhead;
    boolean isLeaving;
    boolean hasCrashed;

    /** Whether the node has left among reachable members, and before its time limit. */
    boolean hasLeftInOrder;

    @Nullable
    Throwable leaveFailure;

    /** Whether the node has declared a member failed. */
    boolean hasSeenFailure;

    /** The last time at which the node was paused, or its disk was full or slow. */
    long diskStalledAt;

    /** The last time at which the heap budget of the node was nearly used up. */
    long heapFullAt = Long.MIN_VALUE;

    private final MeterRegistry meters;

    Instance(int number, GossipNode node, MeterRegistry meters, long startedAt) {
        this.number = number;
        this.name = Step.nameOf(number);
        this.node = node;
        this.meters = meters;
        this.startedAt = startedAt;
    }

    boolean isUp() {
        return !hasCrashed && !node.isDisposed();
    }

    /** Whether the node has ended without a handover. "A leave of a node that runs out of time counts as a crash." */
    boolean countsAsCrashed() {
        return !isUp() && !hasLeftInOrder;
    }

    boolean isJoining() {
        return node.currentHealth().state() == Health.State.JOINING;
    }

    boolean isObserver() {
        return number == 0;
    }

    /** Whether this node has listed the other one as a member from that time until now. */
    boolean hasListed(Instance other, long since) {
        return listedSince.getOrDefault(other.node.id().life(), Long.MAX_VALUE) <= since;
    }

    boolean suspects(Instance other) {
        return node.currentMembers().stream()
                .anyMatch(member -> member.id().equals(other.node.id()) && member.state() == MemberStatus.SUSPECTED);
    }

    /** Whether this node has taken the other one for suspected or failed at some moment since that time. */
    boolean hasDoubted(Instance other, long since) {
        return suspects(other) || doubtedAt.getOrDefault(other.node.id().life(), Long.MIN_VALUE) >= since;
    }

    boolean isHeapFull() {
        return node.currentHealth().reasons().stream().anyMatch(reason -> reason.contains("heap"));
    }

    /** Whether the heap budget is nearly used up, or the node has ever refused entries. */
    boolean hasLackedRoom() {
        return isHeapFull() || total("runs.refused") > 0;
    }

    long gauge(String meter, String topic) {
        Gauge gauge = meters.find("flux.gossip." + meter).tag("topic", topic).gauge();
        return gauge == null ? 0 : (long) gauge.value();
    }

    /** Returns the sum of a counter or gauge over all of its tags. */
    long total(String meter) {
        return (long) meters.find("flux.gossip." + meter).meters().stream()
                .mapToDouble(found -> found.measure().iterator().next().getValue())
                .sum();
    }

    @Override
    public String toString() {
        return name;
    }
}
