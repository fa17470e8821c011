package io.fluxgossip.compatibility.mixed;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import reactor.test.scheduler.VirtualTimeScheduler;

/** Nodes save dials to probers when many members fail at once. Members that only dial out depend on those probers. */
@Tag("long")
@Tag("virtual-time")
class LostZoneTest {

    private static final int SURVIVORS = 50;
    private static final int LOST = 30;
    private static final int DIALLING_OUT = 10;

    /** So few that many nodes have no connection to any neighbour of a member. */
    private static final int MAX_LINKS = 8;

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Integer.getInteger("gossip.seeds", 1));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void membersThatOnlyDialOutStayWhenAThirdCrashes(long seed) throws IOException {
        VirtualTimeScheduler time = VirtualTimeScheduler.create();
        time.advanceTimeTo(Instant.parse("2026-01-01T00:00:00Z"));
        SplittableRandom random = new SplittableRandom(seed);
        VirtualWire wire = new VirtualWire(time, random.split());
        List<TopicNode> nodes = new ArrayList<>();
        String prefix = "n" + seed + "-"; // Names determine the neighbours.
        try (VersionLoader today = VersionLoader.ofThisBuild()) {
            for (int i = 0; i < SURVIVORS + LOST + DIALLING_OUT; i++) {
                List<String> seeds = i == 0 ? List.of() : List.of(prefix + 0);
                nodes.add(today.startTopicNode(prefix + i, seeds, wire, time, random.nextLong(), true, MAX_LINKS));
                if (i >= SURVIVORS + LOST) {
                    wire.stopListening(prefix + i);
                }
                time.advanceTimeBy(ofSeconds(i + 1 == SURVIVORS + LOST ? 20 : 0));
            }
            time.advanceTimeBy(ofSeconds(150));

            long crashMillis = time.now(TimeUnit.MILLISECONDS);
            for (int i = SURVIVORS; i < SURVIVORS + LOST; i++) {
                wire.kill(prefix + i);
                nodes.get(i).stop();
            }
            time.advanceTimeBy(ofSeconds(60));

            List<Integer> uninterrupted = nodes.stream()
                    .limit(SURVIVORS)
                    .map(node -> node.membersSince(crashMillis).size())
                    .toList();
            nodes.forEach(TopicNode::stop);
            assertThat(uninterrupted).containsOnly(SURVIVORS + DIALLING_OUT - 1);
        }
    }
}
