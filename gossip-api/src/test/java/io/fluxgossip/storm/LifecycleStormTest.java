package io.fluxgossip.storm;

import io.fluxgossip.storm.LifecycleStorm.CallKind;
import io.fluxgossip.storm.LifecycleStorm.Stage;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Every call keeps its guarantee in every state of its node, and whenever it is cancelled. */
@Tag("storm")
class LifecycleStormTest {

    private static final int SEEDS = SampleSize.of(200, 800);

    @Test
    void callsKeepTheirGuaranteesInEveryNodeState() {
        List<?> checks = Stream.concat(Stream.of(LifecycleChecks.Check.values()), kinds())
                .toList();
        StormSeeds.each("storm of calls", SEEDS, checks, new LifecycleStorm());
    }

    /** A call that returns at once cannot be cancelled. */
    private static Stream<CallKind> kinds() {
        return Stream.of(LifecycleCall.values())
                .flatMap(call -> Stream.of(Stage.values())
                        .flatMap(stage -> (call.isImmediate() ? List.of(false) : List.of(false, true))
                                .stream().map(cancelled -> new CallKind(call, stage, cancelled))));
    }
}
