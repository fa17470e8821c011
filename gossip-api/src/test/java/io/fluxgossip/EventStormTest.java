package io.fluxgossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.simulation.Seeds;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Subscribers of events receive or miss each event, in order, whatever happens to nodes, the network and clocks. */
@Tag("storm")
class EventStormTest {

    private static final int SEEDS = 300;

    /** What a storm can do: each has to occur in a build. */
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
        boolean ranMany = Seeds.each(
                "storm of events", SEEDS, new EventStorm(Seeds.trace(), act -> acts.merge(act, 1, Integer::sum)));
        if (ranMany) {
            assertThat(acts).containsOnlyKeys(ACTS);
        }
    }
}
