package io.fluxgossip.storm;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks that subscribers receive each event in order or report it as missed, under faults of nodes, network and
 * clocks.
 */
@Tag("storm")
class EventStormTest {

    private static final int SEEDS = SampleSize.of(150, 300);

    /** The actions of a storm. Each must occur at least once in a build. */
    private static final String[] ACTS = {
        "publish",
        "events",
        "replay",
        "resume",
        "partition",
        "loss",
        "pause",
        "clock",
        "crash",
        "leave",
        "reopen",
        "switch"
    };

    @Test
    void eachEventIsReceivedOrCountedAsMissed() {
        Map<String, Integer> acts = new ConcurrentHashMap<>();
        boolean ranMany = StormSeeds.each(
                "storm of events", SEEDS, new EventStorm(StormSeeds.trace(), act -> acts.merge(act, 1, Integer::sum)));
        if (ranMany) {
            assertThat(acts).containsOnlyKeys(ACTS);
        }
    }

    @Test
    void packingChangesNoMessage() {
        StormSeeds.each(
                "storm of packed events",
                SampleSize.of(25, 300),
                seed -> assertThat(hashOfMessages(seed, 1)).isEqualTo(hashOfMessages(seed, Integer.MAX_VALUE)));
    }

    private static long hashOfMessages(long seed, int packFrom) {
        AtomicLong hash = new AtomicLong();
        new EventStorm()
                .run(
                        seed,
                        packFrom,
                        (from, to, message) -> hash.set(31 * hash.get() + Objects.hash(from, to, message)));
        return hash.get();
    }
}
