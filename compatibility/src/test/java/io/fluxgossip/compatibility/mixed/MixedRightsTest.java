package io.fluxgossip.compatibility.mixed;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.compatibility.Baseline;
import io.fluxgossip.compatibility.NeedsBaselines;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.test.scheduler.VirtualTimeScheduler;

/** Upgrading some members of a large cluster with rights does not delay its readers. */
@Tag("long")
@NeedsBaselines
class MixedRightsTest {

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void readersLackWritesNoLongerThanAmongOldMembers(boolean isSync) throws IOException {
        Baseline beforeLeaves = Baseline.all().stream()
                .filter(baseline -> baseline.commit().startsWith("2c832050"))
                .findFirst()
                .orElseThrow();
        try (VersionLoader old = VersionLoader.of(beforeLeaves);
                VersionLoader today = VersionLoader.ofThisBuild()) {
            long before = secondsWithoutWrites(isSync, number -> old);

            assertThat(secondsWithoutWrites(isSync, number -> number < 2 ? today : old))
                    .as("new writers")
                    .isLessThanOrEqualTo(before);
            assertThat(secondsWithoutWrites(isSync, number -> number < 2 ? old : today))
                    .as("new readers")
                    .isLessThanOrEqualTo(before);
            assertThat(secondsWithoutWrites(isSync, number -> number % 2 == 0 ? old : today))
                    .as("half of both")
                    .isLessThanOrEqualTo(before);
        }
    }

    /** Lets 2 of 40 members write once a second, and adds up how many writes the members lack after each second. */
    private static long secondsWithoutWrites(boolean isSync, IntFunction<VersionLoader> versions) {
        VirtualTimeScheduler time = VirtualTimeScheduler.create();
        time.advanceTimeTo(Instant.parse("2026-01-01T00:00:00Z"));
        VirtualWire wire = new VirtualWire(time, new SplittableRandom(1));
        List<TopicNode> nodes = new ArrayList<>();
        for (int number = 0; number < 40; number++) {
            String name = (number < 2 ? TopicNode.WRITER : TopicNode.READER) + number;
            List<String> seeds = number == 0 ? List.of() : List.of(TopicNode.WRITER + 0);
            nodes.add(versions.apply(number).startTopicNode(name, seeds, wire, time, number, isSync, 16));
        }
        nodes.forEach(TopicNode::open);
        time.advanceTimeBy(ofSeconds(70));

        long lacking = 0;
        for (int writes = 1; writes <= 30; writes++) {
            nodes.get(writes % 2).write("k" + writes, "v");
            time.advanceTimeBy(ofSeconds(1));
            for (TopicNode node : nodes) {
                lacking += writes - node.values().size();
            }
        }
        nodes.forEach(TopicNode::stop);
        assertThat(wire.failures()).isEmpty();
        System.out.println("seconds without a write, summed over members and writes: " + lacking);
        return lacking;
    }
}
