package io.fluxgossip.compatibility.mixed;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.compatibility.NeedsRelease;
import io.fluxgossip.storm.SampleSize;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.test.scheduler.VirtualTimeScheduler;

/** A cluster over real frames that is large enough for a push tree, and in which most pairs are not connected. */
@Tag("long")
@Tag("virtual-time")
class LargeClusterTest {

    private static final int NODES = 40;

    /** Time in which a write is pushed over a few hops of up to 50 ms. Requesting a missed push takes longer. */
    private static final long PUSHED_MILLIS = 450;

    private final VirtualTimeScheduler time = VirtualTimeScheduler.create();
    private final VirtualWire wire = new VirtualWire(time, new SplittableRandom(1));
    private final VersionLoader today;
    private final List<TopicNode> nodes = new ArrayList<>();
    private int writes;

    LargeClusterTest() throws IOException {
        today = VersionLoader.ofThisBuild();
        time.advanceTimeTo(Instant.parse("2026-01-01T00:00:00Z"));
        for (int i = 0; i < NODES; i++) {
            start(today, "n" + i);
        }
    }

    @AfterEach
    void close() throws IOException {
        nodes.forEach(TopicNode::stop);
        today.close();
    }

    private TopicNode start(VersionLoader version, String name) {
        List<String> seeds = nodes.isEmpty() ? List.of() : List.of("n0");
        TopicNode node = version.startTopicNode(name, seeds, wire, time, nodes.size(), true, 16);
        node.open();
        nodes.add(node);
        return node;
    }

    /** Lets one node write every 50 ms, and returns the longest time that a write took to reach all nodes. */
    private long slowestOfWrites(TopicNode writer, int count) {
        Map<String, Long> writtenMillis = new HashMap<>();
        long slowest = 0;
        for (int step = 0; step < count || (!writtenMillis.isEmpty() && step < count + 200); step++) {
            if (step < count) {
                writer.write("k" + step % 100, "v" + ++writes);
                writtenMillis.put("k" + step % 100 + "=v" + writes, time.now(TimeUnit.MILLISECONDS));
            }
            time.advanceTimeBy(ofMillis(50));
            List<Map<String, String>> values =
                    nodes.stream().map(TopicNode::values).toList();
            for (long written : writtenMillis.values()) {
                slowest = Math.max(slowest, time.now(TimeUnit.MILLISECONDS) - written);
            }
            writtenMillis.keySet().removeIf(write -> values.stream().allMatch(held -> holds(held, write)));
        }
        assertThat(writtenMillis).as("writes that have not arrived").isEmpty();
        return slowest;
    }

    private static boolean holds(Map<String, String> values, String write) {
        String key = write.substring(0, write.indexOf('='));
        return write.equals(key + "=" + values.get(key));
    }

    @Test
    @NeedsRelease
    @Tag("mixed")
    void writesArriveWhileMemberOfReleaseLeavesAndAnotherJoins() throws IOException {
        try (VersionLoader version = VersionLoader.ofRelease()) {
            TopicNode old = start(version, "old");
            time.advanceTimeBy(ofSeconds(10));
            TopicNode writer = nodes.get(1);
            slowestOfWrites(writer, 40);
            assertThat(slowestOfWrites(writer, 20)).as("with an old member").isLessThanOrEqualTo(PUSHED_MILLIS);

            nodes.remove(old);
            time.schedule(old::leave, 1, TimeUnit.SECONDS);
            assertThat(slowestOfWrites(writer, 200)).as("while it leaves").isLessThan(3_000);
            assertThat(slowestOfWrites(writer, 20)).as("without old members").isLessThanOrEqualTo(PUSHED_MILLIS);

            old = start(version, "old-again");
            assertThat(slowestOfWrites(writer, 200)).as("while another joins").isLessThan(3_000);
            assertThat(slowestOfWrites(old, 20)).as("with an old member again").isLessThan(3_000);
            assertThat(wire.failures()).isEmpty();
            old.stop();
        }
    }

    @Test
    void memberThatOnlyDialsOutStaysAMemberAndExchangesWrites() {
        TopicNode hidden = start(today, "hidden");
        wire.stopListening("hidden");
        time.advanceTimeBy(ofSeconds(60));
        long joinedMillis = time.now(TimeUnit.MILLISECONDS);
        time.advanceTimeBy(ofMinutes(SampleSize.of(4, 10)));

        assertThat(nodes)
                .allSatisfy(node -> assertThat(node.membersSince(joinedMillis)).hasSize(NODES));
        assertThat(slowestOfWrites(hidden, 20)).isLessThan(3_000);
        assertThat(slowestOfWrites(nodes.get(1), 20)).isLessThan(3_000);
    }
}
