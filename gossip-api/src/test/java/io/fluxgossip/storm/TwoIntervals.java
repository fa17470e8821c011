package io.fluxgossip.storm;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;

import io.fluxgossip.Codec;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.model.Mode;
import java.time.Duration;
import java.util.List;

/** Two topics in async mode whose rounds compete for the same peers, and the time in which each has to deliver. */
public final class TwoIntervals {

    public static final TopicSpec<String, Long> FAST = topic("fast", ofMillis(100));
    public static final TopicSpec<String, Long> SLOW = topic("slow", ofSeconds(2));
    public static final List<TopicSpec<String, Long>> BOTH = List.of(FAST, SLOW);

    private TwoIntervals() {}

    private static TopicSpec<String, Long> topic(String name, Duration interval) {
        return TopicSpec.of(name, Codec.utf8(), Codec.json(Long.class)).mode(Mode.async(interval));
    }

    /**
     * Returns the time in which a write reaches all members without faults, whatever other topics do. Two members
     * compare in each interval, and more members choose their peers at random. A round may have to wait for those of
     * two other intervals, and each takes up to three round trips.
     */
    public static Duration bound(Mode mode, int members, Regions regions) {
        int intervals = members <= 2 ? 2 : 15;
        return mode.interval()
                .multipliedBy(intervals)
                .plus(regions.roundTrips(9))
                .plusSeconds(1);
    }
}
