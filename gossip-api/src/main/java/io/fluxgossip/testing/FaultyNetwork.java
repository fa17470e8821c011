package io.fluxgossip.testing;

import io.fluxgossip.model.internal.Durations;
import io.fluxgossip.transport.Transport;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * Disturbs the connections between nodes of one process, for tests: messages are lost or delayed, and nodes are
 * separated. Open connections stay open, as behind a firewall that drops packets, until the nodes notice. Safe to use
 * from any thread.
 *
 * <pre>{@code
 * FaultyNetwork network = new FaultyNetwork();
 * GossipNode a = RSocketGossip.cluster("shop").name("a").transport(network::over).startNow(limit);
 * GossipNode b = RSocketGossip.cluster("shop").name("b").transport(network::over).startNow(limit);
 * network.cut(List.of("a"), List.of("b"));
 * }</pre>
 */
public final class FaultyNetwork {

    private final Scheduler timers = Schedulers.parallel();
    private final Set<Way> cuts = ConcurrentHashMap.newKeySet();

    /** The ends of open connections. Two nodes that dial each other at once have two connections for a moment. */
    private final Map<Sent, Way> ends = new ConcurrentHashMap<>();

    private final Map<String, Sinks.Empty<Void>> paused = new ConcurrentHashMap<>();

    private volatile Duration latency = Duration.ZERO;
    private volatile double loss;

    /** From one node to another, by name. */
    record Way(String from, String to) implements Comparable<Way> {
        @Override
        public int compareTo(Way other) {
            int byFrom = from.compareTo(other.from);
            return byFrom != 0 ? byFrom : to.compareTo(other.to);
        }

        Way back() {
            return new Way(to, from);
        }
    }

    /**
     * One end of an open connection.
     *
     * @param pushes number of pushes that were sent and not lost
     * @param announcements number of announcements that were sent instead of pushes, because a push tree does not use
     *     this connection
     */
    public record Link(String from, String to, long pushes, long announcements) {}

    /** Counts what is sent over one end of a connection. */
    record Sent(LongAdder pushes, LongAdder announcements) {}

    /** Wraps the transport of one node. Each node needs a wrapper of its own. */
    public Transport over(Transport transport) {
        return new FaultyTransport(transport, this);
    }

    /** Loses what one node sends to the other. Messages in the other direction arrive. */
    public void cut(String from, String to) {
        cuts.add(new Way(from, to));
    }

    /** Separates two groups of nodes from each other. */
    public void cut(Collection<String> some, Collection<String> others) {
        for (String one : some) {
            for (String other : others) {
                cut(one, other);
                cut(other, one);
            }
        }
    }

    /**
     * Holds back all messages from and to a node until {@link #resume}, as if its process had stopped. Its connections
     * stay open.
     */
    public void pause(String node) {
        paused.computeIfAbsent(node, name -> Sinks.empty());
    }

    /** Delivers the messages that {@link #pause} has held back. */
    public void resume(String node) {
        Sinks.Empty<Void> end = paused.remove(node);
        if (end != null) {
            end.tryEmitEmpty();
        }
    }

    /** Returns whether {@link #cut} loses what one node sends to the other. */
    public boolean isCut(String from, String to) {
        return isCut(new Way(from, to));
    }

    /** Returns whether {@link #pause} holds back the messages of a node. */
    public boolean isPaused(String node) {
        return paused.containsKey(node);
    }

    /** Ends all cuts. */
    public void heal() {
        cuts.clear();
    }

    /**
     * Delays each message.
     *
     * @param oneWay 0 or more. A request with its answer takes twice as long
     */
    public void latency(Duration oneWay) {
        if (oneWay.isNegative()) {
            throw new IllegalArgumentException("latency must not be negative, was " + oneWay);
        }
        latency = Durations.bounded(oneWay);
    }

    /**
     * Loses messages at random.
     *
     * @param share probability for each message, from 0 to 1
     */
    public void loss(double share) {
        if (!(share >= 0 && share <= 1)) {
            throw new IllegalArgumentException("loss must be 0 to 1, was " + share);
        }
        loss = share;
    }

    /** Returns the delay of each message. */
    public Duration latency() {
        return latency;
    }

    /** Returns the share of the messages that are lost at random, from 0 to 1. */
    public double loss() {
        return loss;
    }

    /** Returns both ends of all open connections. */
    public List<Link> links() {
        Map<Way, Sent> links = new TreeMap<>();
        ends.forEach((sent, way) -> links.put(way, sent));
        return links.entrySet().stream()
                .map(link -> new Link(
                        link.getKey().from(),
                        link.getKey().to(),
                        link.getValue().pushes().sum(),
                        link.getValue().announcements().sum()))
                .toList();
    }

    // For the transport

    boolean isCut(Way way) {
        return cuts.contains(way);
    }

    /** Whether a message that is sent now gets lost. */
    boolean loses(Way way) {
        return isCut(way) || (loss > 0 && ThreadLocalRandom.current().nextDouble() < loss);
    }

    boolean isPaused(Way way) {
        return !paused.isEmpty() && (paused.containsKey(way.from()) || paused.containsKey(way.to()));
    }

    /** Completes when neither end is paused, at once if none is. */
    Mono<Void> awake(Way way) {
        return Mono.when(Stream.of(way.from(), way.to())
                .map(paused::get)
                .filter(Objects::nonNull)
                .map(Sinks.Empty::asMono)
                .toList());
    }

    /** Runs it when a message that is sent now would arrive. */
    void later(Runnable action) {
        timers.schedule(action, latency.toNanos(), TimeUnit.NANOSECONDS);
    }

    Scheduler timers() {
        return timers;
    }

    /** A connection is up; returns its counters. */
    Sent up(Way way) {
        Sent sent = new Sent(new LongAdder(), new LongAdder());
        ends.put(sent, way);
        return sent;
    }

    /** It is down; another one may be up in its place. */
    void down(Way way, Sent sent) {
        ends.remove(sent, way);
    }
}
