package io.fluxgossip.simulator;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.simulation.EventQueue;
import io.fluxgossip.simulation.Network;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** What simulated nodes share: time, events, the network, and the observer. */
final class VirtualWorld {

    /** 2026-01-01T00:00:00Z: where virtual time begins. */
    static final long EPOCH_MILLIS = 1_767_225_600_000L;

    /** Time in microseconds that a node waits for the next piece of a stream. */
    static final long PIECE_TIMEOUT_MICROS = 2_000_000;

    /** Interval in microseconds at which a node without other members dials its seed. */
    static final long SEED_RETRY_ALONE_MICROS = 1_000_000;

    /** Interval in microseconds at which a node with other members dials a seed that is not a member. */
    static final long SEED_RETRY_JOINED_MICROS = 10_000_000;

    /** Time in microseconds until a node notices that a connection is broken. */
    static final long DETECTION_MICROS = 1_000_000;

    /** Time after which a connection that carries nothing is closed. */
    static final long KEEP_ALIVE_MICROS = 30_000_000;

    private final Network network;
    private final EventQueue events = new EventQueue();

    private final Map<NodeId, Long> stalledUntilMicros = new HashMap<>();
    private Observer observer = Observer.NONE;
    private ExchangeRules exchangeRules = ExchangeRules.PLAIN;
    private boolean hasExchanges = true;
    private @Nullable RandomGenerator failures;
    private @Nullable Consumer<String> tracer;
    private long micros;

    /** Time without traffic after which a connection vanishes; 0 for never. */
    private long idleMicros;

    private long pushTakesMicros;
    private long connectingTakesMicros;
    private long traceHash;
    private long steps;

    VirtualWorld(SplittableRandom random) {
        network = new Network(random);
    }

    Network network() {
        return network;
    }

    // Exchanges

    /** @param failures decides which exchanges fail */
    void exchangesFollow(ExchangeRules rules, RandomGenerator failures) {
        this.exchangeRules = rules;
        this.failures = failures;
    }

    /** Disables all further exchanges, including the first one on a new connection. */
    void endExchanges() {
        hasExchanges = false;
    }

    boolean hasExchanges() {
        return hasExchanges;
    }

    ExchangeRules exchangeRules() {
        return exchangeRules;
    }

    /** Whether the next exchange fails as a whole. */
    boolean drawFailure() {
        return failures != null
                && exchangeRules.failedExchanges() > 0
                && failures.nextDouble() < exchangeRules.failedExchanges();
    }

    // Observation

    Observer observer() {
        return observer;
    }

    void observe(Observer by) {
        observer = by;
    }

    void traceTo(Consumer<String> lines) {
        tracer = lines;
    }

    /** Adds an input of a core to the trace. */
    void trace(NodeId node, String input, Object detail) {
        traceHash = 31 * (31 * traceHash + micros) + 17L * hash(node) + input.hashCode() + 7L * hash(detail);
        if (tracer != null) {
            tracer.accept(Duration.ofNanos(micros * 1_000) + " " + node + " " + input + " " + detail);
        }
    }

    /** Returns a hash that is the same in every JVM, unlike the hash code of a record. */
    private static int hash(Object detail) {
        return detail instanceof NodeId node
                ? 31 * node.name().hashCode() + Long.hashCode(node.generation())
                : detail.hashCode();
    }

    long traceHash() {
        return traceHash;
    }

    // Time

    long micros() {
        return micros;
    }

    long millis() {
        return EPOCH_MILLIS + micros / 1_000;
    }

    /** Returns the time in microseconds after this delay, saturating instead of overflowing. */
    long after(long delayMillis) {
        return micros + Math.min(delayMillis, (Long.MAX_VALUE - micros) / 1_000) * 1_000;
    }

    void schedule(long atMicros, Runnable event) {
        events.add(atMicros, event);
    }

    /** Runs the next event and returns true if it is due by {@code endMicros}. Otherwise advances to that time. */
    boolean step(long endMicros) {
        if (events.isEmpty() || events.nextTime() > endMicros) {
            micros = endMicros;
            return false;
        }
        steps++;
        micros = events.nextTime();
        events.poll().run();
        return true;
    }

    /** How many events were run. */
    long steps() {
        return steps;
    }

    // Connections

    void connectingTakes(long takesMicros) {
        connectingTakesMicros = takesMicros;
    }

    /** Returns the time at which a dial that starts now succeeds or fails. */
    long whenConnected(boolean reaches) {
        return micros + (reaches ? connectingTakesMicros : DETECTION_MICROS);
    }

    void pushTakes(long takesMicros) {
        pushTakesMicros = takesMicros;
    }

    /** Makes a node read no pushes until the given time. */
    void stall(NodeId id, long untilMicros) {
        stalledUntilMicros.put(id, untilMicros);
    }

    /** Returns the time at which the connection to this peer is ready again after a push that is sent now. */
    long whenReady(NodeId peer) {
        return Math.max(micros + pushTakesMicros, stalledUntilMicros.getOrDefault(peer, 0L));
    }

    long idleMicros() {
        return idleMicros;
    }

    void forgetIdleConnections(long afterMicros) {
        idleMicros = afterMicros;
    }
}
