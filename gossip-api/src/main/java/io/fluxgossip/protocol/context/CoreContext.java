package io.fluxgossip.protocol.context;

import io.fluxgossip.model.NodeConfig;
import io.fluxgossip.model.NodeConfig.Timing;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Version;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * What all parts of a core share while an input is processed: the time, the configuration, the random generator, and
 * the effects so far.
 */
public final class CoreContext {

    private final NodeConfig config;
    private final RandomGenerator chance;
    private final Counters counters = new Counters();

    private final PhysicalClock physical = new PhysicalClock();

    private long nowMillis;

    private final Set<FollowUp> due = EnumSet.noneOf(FollowUp.class);

    private final SmallList<Effect> effects = new SmallList<>();

    public CoreContext(NodeConfig config, RandomGenerator chance) {
        this.config = config;
        this.chance = chance;
    }

    /** An input comes at this time. */
    public void begin(long now) {
        nowMillis = Math.max(nowMillis, now);
    }

    public NodeId self() {
        return config.self();
    }

    public NodeConfig config() {
        return config;
    }

    /** The source of all chance. */
    public RandomGenerator chance() {
        return chance;
    }

    /** The time of this input, which never goes back: waiting times are measured by it. */
    public long nowMillis() {
        return nowMillis;
    }

    /** The physical clock at this input, in milliseconds since the epoch: writes are dated by it. It may go back. */
    public long wallMillis() {
        return physical.millis(nowMillis);
    }

    /** The time by which leases are counted: see {@link PhysicalClock#elapsedMillis}. */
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

    /** This node's own clock shows this time; it may differ from the time of inputs. */
    public void setClock(long ownMillis) {
        physical.set(nowMillis, ownMillis);
        due(FollowUp.CLOCK);
    }

    /** A peer's clock showed this at some moment of a round trip that has just ended. */
    public void compareClock(NodeId peer, long theirMillis, long roundTripMillis) {
        long half = roundTripMillis / 2;
        physical.compare(peer.name(), theirMillis + half, half, nowMillis);
        due(FollowUp.CLOCK);
    }

    /** The highest timestamp that is not too far in the future. */
    public long latest() {
        return (wallMillis() + config.maxClockAhead().toMillis() + 1) << Version.COUNTER_BITS;
    }

    /** Time until a round of this interval begins anew: the whole interval, less where rounds are aligned. */
    public long untilNextRound(long intervalMillis) {
        return switch (config.timing()) {
            case PHASED ->
                Math.max(1, Math.round(intervalMillis * (1 + config.jitter() * (2 * chance.nextDouble() - 1))));
            case ALIGNED -> intervalMillis - Math.floorMod(wallMillis(), intervalMillis);
            case EXPONENTIAL -> Math.max(1, Math.round(-intervalMillis * Math.log1p(-chance.nextDouble())));
        };
    }

    /** The same for the first round, which comes at a phase of its own. */
    public long untilFirstRound(long intervalMillis) {
        return config.timing() == Timing.PHASED ? chance.nextLong(intervalMillis) + 1 : untilNextRound(intervalMillis);
    }

    public Counters counters() {
        return counters;
    }

    public void count(Counter counter, long amount) {
        counters.add(counter, amount);
    }

    /** Adds an effect to those of this input. */
    public void add(Effect effect) {
        effects.add(effect);
    }

    /** A peer has done what it may not do. */
    public void deny(NodeId peer, String what) {
        effects.add(new Effect.Refused(peer, peer + " may not " + what));
    }

    /** Asks to be woken after this time. */
    public void arm(Timer timer, long delayMillis) {
        effects.add(new Effect.Arm(timer, delayMillis));
    }

    /** Leaves work to the end of the input. */
    public void due(FollowUp step) {
        due.add(step);
    }

    /** The work that is left to the end of the input. Work that is done is removed from this set. */
    public Set<FollowUp> due() {
        return due;
    }

    public List<Effect> takeEffects() {
        return effects.drain();
    }
}
