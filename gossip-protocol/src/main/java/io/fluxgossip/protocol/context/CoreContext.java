package io.fluxgossip.protocol.context;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Version;
import io.fluxgossip.model.internal.NodeConfig;
import io.fluxgossip.model.internal.NodeConfig.Timing;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * The state that all parts of a core share while an input is processed: the time, the configuration, the random
 * generator, and the effects so far.
 */
public final class CoreContext {

    private static final long MAX_SUPERSEDED_BYTES = 32 << 20;

    private final NodeConfig config;
    private final RandomGenerator random;
    private final Counters counters = new Counters();
    private final ByteAllowance supersededBytes = new ByteAllowance(MAX_SUPERSEDED_BYTES);

    private final PhysicalClock physical = new PhysicalClock();

    private long nowMillis;

    private final Set<FollowUp> deferred = EnumSet.noneOf(FollowUp.class);

    private final SmallList<Effect> effects = new SmallList<>();

    private Role role = Role.MEMBER;

    private final TaskScheduler garbageCollection =
            new TaskScheduler(this, Timer.Kind.GARBAGE_COLLECTION, FollowUp.GARBAGE_COLLECTION);

    public CoreContext(NodeConfig config, RandomGenerator random) {
        this.config = config;
        this.random = random;
    }

    /** Begins an input. The time never goes back. */
    public void begin(long now) {
        nowMillis = Math.max(nowMillis, now);
    }

    public NodeId self() {
        return config.self();
    }

    public NodeConfig config() {
        return config;
    }

    /** Returns the only source of randomness in the core. */
    public RandomGenerator random() {
        return random;
    }

    /** Returns the steady time of this input, by which timeouts are measured. */
    public long nowMillis() {
        return nowMillis;
    }

    /** Returns the time for the timestamps of writes, in milliseconds since the epoch. It may go back. */
    public long wallMillis() {
        return physical.millis(nowMillis);
    }

    /** Returns the time by which lifetimes are measured: see {@link PhysicalClock#elapsedMillis}. */
    public long leaseMillis() {
        return leaseMillisAt(nowMillis);
    }

    public long leaseMillisAt(long now) {
        return physical.elapsedMillis(now);
    }

    // The clock

    public PhysicalClock physicalClock() {
        return physical;
    }

    /** Records that this node's wall clock shows this time, which may differ from the steady time. */
    public void setClock(long ownMillis) {
        physical.set(nowMillis, ownMillis);
        defer(FollowUp.CLOCK);
    }

    /** Records the time that a peer's clock showed at some moment of a round trip that has just ended. */
    public void compareClock(NodeId peer, long theirMillis, long roundTripMillis) {
        long half = roundTripMillis / 2;
        physical.compare(peer.name(), theirMillis + half, half, nowMillis);
        defer(FollowUp.CLOCK);
    }

    /** Returns the highest timestamp that this node accepts: the wall time plus {@code maxClockAhead}. */
    public long maxTimestamp() {
        return (wallMillis() + config.maxClockAhead().toMillis() + 1) << Version.COUNTER_BITS;
    }

    /** Returns the delay until the next round: by default the interval with some jitter. */
    public long untilNextRound(long intervalMillis) {
        return switch (config.timing()) {
            case PHASED ->
                Math.max(1, Math.round(intervalMillis * (1 + config.jitter() * (2 * random.nextDouble() - 1))));
            case ALIGNED -> intervalMillis - Math.floorMod(wallMillis(), intervalMillis);
            case EXPONENTIAL -> Math.max(1, Math.round(-intervalMillis * Math.log1p(-random.nextDouble())));
        };
    }

    /** Returns the delay until the first round: by default a random part of the interval, so that nodes differ. */
    public long untilFirstRound(long intervalMillis) {
        return config.timing() == Timing.PHASED ? random.nextLong(intervalMillis) + 1 : untilNextRound(intervalMillis);
    }

    public Counters counters() {
        return counters;
    }

    /** Returns the heap that all transfers together may use for superseded entries which they have yet to send. */
    public ByteAllowance supersededBytes() {
        return supersededBytes;
    }

    public void count(Counter counter, long amount) {
        counters.add(counter, amount);
    }

    /** Adds an effect to those of this input. */
    public void add(Effect effect) {
        effects.add(effect);
    }

    /** Reports that a peer has tried something for which it has no right. */
    public void deny(NodeId peer, String what) {
        effects.add(new Effect.Refused(peer + " may not " + what));
    }

    /** Starts a timer. */
    public void arm(Timer timer, long delayMillis) {
        effects.add(new Effect.Arm(timer, delayMillis));
    }

    /** Returns the scheduler on which topics schedule their purging, which may be hours away. */
    public TaskScheduler garbageCollection() {
        return garbageCollection;
    }

    /** Defers a step to the end of the input. */
    public void defer(FollowUp step) {
        deferred.add(step);
    }

    /** Returns the deferred steps. The caller removes those that it runs. */
    public Set<FollowUp> deferred() {
        return deferred;
    }

    public List<Effect> takeEffects() {
        return effects.drain();
    }

    /** Whether this node is an observer, which sends only its own writes, and follows what the members hold. */
    public boolean isObserver() {
        return role == Role.OBSERVER;
    }

    public void becomeObserver() {
        role = Role.OBSERVER;
    }

    public Role role() {
        return role;
    }
}
