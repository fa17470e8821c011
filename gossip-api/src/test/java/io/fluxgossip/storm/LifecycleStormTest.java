package io.fluxgossip.storm;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.storm.LifecycleStorm.CallKind;
import io.fluxgossip.storm.LifecycleStorm.Stage;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Every call keeps its guarantee in every state of its node, and whenever it is cancelled. */
@Tag("storm")
class LifecycleStormTest {

    private static final int SEEDS = SampleSize.of(200, 800);
    private static final int LEAST_CALLS = SampleSize.of(5, 20);

    @Test
    void callsKeepTheirGuaranteesInEveryNodeState() {
        Map<CallKind, Integer> made = new ConcurrentHashMap<>();
        boolean ranMany = StormSeeds.each(
                "storm of calls",
                SEEDS,
                new LifecycleStorm(call -> made.merge(call, 1, Integer::sum), StormSeeds.trace()));
        if (ranMany) {
            assertThat(kinds().filter(kind -> made.getOrDefault(kind, 0) < LEAST_CALLS))
                    .as("calls that were made fewer than " + LEAST_CALLS + " times")
                    .isEmpty();
        }
    }

    /** A call that returns at once cannot be cancelled. */
    private static Stream<CallKind> kinds() {
        return Stream.of(LifecycleCall.values())
                .flatMap(call -> Stream.of(Stage.values())
                        .flatMap(stage -> (call.isImmediate() ? List.of(false) : List.of(false, true))
                                .stream().map(cancelled -> new CallKind(call, stage, cancelled))));
    }
}
