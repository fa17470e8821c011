package io.fluxgossip.compatibility.mixed;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.compatibility.NeedsRelease;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.test.scheduler.VirtualTimeScheduler;

/** A node of this build and one of the release repair a large topic, with more differences than one walk finds. */
@NeedsRelease
class MixedRepairTest {

    private static final int KEYS = 60_000;
    private static final int MISSED = 1_500;
    private static final String VALUE = "v".repeat(100);

    private final VirtualTimeScheduler time = VirtualTimeScheduler.create();
    private final VirtualWire wire = new VirtualWire(time, new SplittableRandom(1));

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void eachVersionGetsWhatItLacksFromTheOther(boolean isReleaseTheHolder) throws IOException {
        try (VersionLoader today = VersionLoader.ofThisBuild();
                VersionLoader old = VersionLoader.ofRelease()) {
            expectRepair(isReleaseTheHolder ? old : today, isReleaseTheHolder ? today : old, today);
        }
    }

    private void expectRepair(VersionLoader ofHolder, VersionLoader ofLacking, VersionLoader ofCrashing) {
        time.advanceTimeTo(Instant.parse("2026-01-01T00:00:00Z"));
        TopicNode holder = start(ofHolder, "a");
        TopicNode lacking = start(ofLacking, "b");
        TopicNode crashing = start(ofCrashing, "c");
        time.advanceTimeBy(ofSeconds(12));
        IntStream.range(0, KEYS).forEach(key -> holder.write("item" + key, VALUE));
        runUntil(() -> lacking.contains("item" + (KEYS - 1)) && crashing.contains("item" + (KEYS - 1)));

        // The third node overwrites keys, sends the part of a backlog that had them, and crashes before the rest.
        wire.cutOff(Set.of("b"));
        IntStream.range(0, MISSED).forEach(key -> holder.write("rare" + key, "1"));
        IntStream.range(0, 100).forEach(key -> holder.write("text" + key, "x".repeat(1_000)));
        runUntil(() -> crashing.contains("text99"));
        wire.cutOff(Set.of("a"));
        IntStream.range(0, MISSED).forEach(key -> crashing.write("rare" + key, "2"));
        runUntil(() -> lacking.contains("text0"));
        wire.kill("c");
        crashing.stop();
        assertThat(lacking.contains("rare" + (MISSED - 1))).isFalse();

        long bytesBefore = wire.bytes();
        wire.cutOff(Set.of());

        runUntil(() -> lacking.contains("rare" + (MISSED - 1)));
        time.advanceTimeBy(ofSeconds(30));

        assertThat(lacking.values()).hasSize(KEYS + MISSED + 100).isEqualTo(holder.values());
        assertThat(wire.bytes() - bytesBefore).as("no whole transfer").isLessThan((long) KEYS * VALUE.length() / 4);
        assertThat(wire.failures()).isEmpty();
        holder.stop();
        lacking.stop();
    }

    private TopicNode start(VersionLoader version, String name) {
        List<String> seeds = List.of("a", "b", "c");
        TopicNode node = version.startTopicNode(name, seeds, wire, time, name.charAt(0), false, 16);
        node.open();
        return node;
    }

    private void runUntil(BooleanSupplier condition) {
        for (int millis = 0; millis < 600_000 && !condition.getAsBoolean(); millis++) {
            time.advanceTimeBy(ofMillis(1));
        }
        assertThat(condition.getAsBoolean()).as("within ten minutes").isTrue();
    }
}
