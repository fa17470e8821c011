package io.fluxgossip.storm;

import static java.time.Duration.ofMillis;

import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/**
 * Spreads the nodes of a storm over up to three regions. The last region is the farthest from all others, and the first
 * two of three are a quarter of that apart.
 */
public final class Regions {

    /** The longest round trip that the manual supports. */
    private static final int MAX_ROUND_TRIP_MILLIS = 600;

    private final int count;
    private final boolean hasOneDistantMember;
    private final int oneWayMillis;
    private final int localMillis;
    private final Map<String, Integer> placed = new LinkedHashMap<>();

    private Regions(int count, boolean hasOneDistantMember, int oneWayMillis, int localMillis) {
        this.count = count;
        this.hasOneDistantMember = hasOneDistantMember;
        this.oneWayMillis = oneWayMillis;
        this.localMillis = localMillis;
    }

    /** Returns a single region. */
    public static Regions none() {
        return new Regions(1, false, 0, 0);
    }

    /**
     * Draws two or three regions, or one distant member.
     *
     * @param localMillis the largest latency that all messages have
     */
    public static Regions draw(SplittableRandom random, int localMillis) {
        int roundTripMillis =
                List.of(150, 300, MAX_ROUND_TRIP_MILLIS, MAX_ROUND_TRIP_MILLIS).get(random.nextInt(4));
        return new Regions(
                random.nextInt(2, 4), random.nextInt(3) == 0, roundTripMillis / 2 - localMillis, localMillis);
    }

    /** Returns the region of the member with this number, from 1. Member 2 is always in the last one. */
    public int regionOf(int member) {
        if (hasOneDistantMember) {
            return member == 2 ? last() : 0;
        }
        return Math.floorMod(member - 3, count);
    }

    public int last() {
        return count - 1;
    }

    /** Puts a node into a region before it starts. The region after the last one is a new one, equally far. */
    public void place(SimulatedCluster cluster, String name, int region) {
        placed.put(name, region);
        placed.forEach((other, itsRegion) -> {
            if (itsRegion != region) {
                int millis = Math.max(region, itsRegion) >= last() ? oneWayMillis : oneWayMillis / 4;
                cluster.latency(List.of(name), List.of(other), ofMillis(millis));
            }
        });
    }

    /** Returns the time of so many of the longest round trips between regions; zero in a single region. */
    public Duration roundTrips(long number) {
        return ofMillis(2L * number * (oneWayMillis + localMillis));
    }

    @Override
    public String toString() {
        return count == 1 ? "one region" : placed + ", up to " + roundTrips(1).toMillis() + " ms apart";
    }
}
