package io.fluxgossip.compatibility.mixed;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.compatibility.NeedsRelease;
import io.fluxgossip.fixtures.TestSeeds;
import java.io.IOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.test.scheduler.VirtualTimeScheduler;

/** Observers that are cut off and outlive all members have no influence on members of another version. */
@NeedsRelease
@Tag("mixed")
class MixedObserversTest {

    private static final int SEEDS = Integer.getInteger("gossip.seeds", 8);
    private static final int STEPS = 12;

    @Test
    void membersTakeNothingFromAnObserverOfTheRelease() throws IOException {
        run(VersionLoader.ofThisBuild(), VersionLoader.ofRelease(), SEEDS);
    }

    @Test
    void anObserverSendsMembersOfTheReleaseNoWritesOfOthers() throws IOException {
        run(VersionLoader.ofRelease(), VersionLoader.ofThisBuild(), SEEDS / 2);
    }

    private static void run(VersionLoader members, VersionLoader observer, int seeds) throws IOException {
        try (members;
                observer) {
            for (long seed : TestSeeds.from(0, seeds)) {
                new Storm(members, seed).run(observer);
            }
        }
    }

    /** One run. Between its steps the members agree, so a map says what they have to hold. */
    private static final class Storm {
        private final VirtualTimeScheduler time = VirtualTimeScheduler.create();
        private final Map<String, TopicNode> members = new TreeMap<>();
        private final Map<String, String> expected = new HashMap<>();
        private final VersionLoader version;
        private final long seed;
        private final SplittableRandom random;
        private final VirtualWire wire;
        private final List<String> names;

        Storm(VersionLoader version, long seed) {
            this.version = version;
            this.seed = seed;
            random = new SplittableRandom(seed);
            wire = new VirtualWire(time, random.split());
            names = List.of("m0", "m1", "m2").subList(0, 1 + random.nextInt(3));
            time.advanceTimeTo(Instant.parse("2026-01-01T00:00:00Z"));
        }

        private TopicNode start(VersionLoader of, String name) {
            TopicNode node = of.startTopicNode(name, names, wire, time, random.nextLong(), random.nextBoolean(), 16);
            node.open();
            return node;
        }

        private void restartAll() {
            members.keySet().forEach(wire::kill);
            members.values().forEach(TopicNode::stop);
            time.advanceTimeBy(ofSeconds(1));
            names.forEach(name -> members.put(name, start(version, name)));
            expected.clear();
            time.advanceTimeBy(ofSeconds(20));
        }

        private void write(String key, String value) {
            List.copyOf(members.values()).get(random.nextInt(names.size())).write(key, value);
            expected.compute(key, (same, old) -> value.isEmpty() ? null : value);
            time.advanceTimeBy(ofMillis(10));
        }

        /** A member that was cut off learns of the deletes only if the others still remember them. */
        private void deleteWhileCutOff(String name) {
            wire.cutOff(Set.of(name));
            TopicNode deleter = members.values().iterator().next();
            expected.keySet().forEach(key -> deleter.write(key, ""));
            expected.clear();
            time.advanceTimeBy(ofSeconds(45));
            wire.cutOff(Set.of());
        }

        void run(VersionLoader observerVersion) {
            restartAll();
            TopicNode observer = start(observerVersion, TopicNode.OBSERVER);
            for (int step = 0; step < STEPS; step++) {
                switch (random.nextInt(6)) {
                    case 0 -> restartAll();
                    case 1 -> deleteWhileCutOff(TopicNode.OBSERVER);
                    case 2 -> deleteWhileCutOff(names.get(names.size() - 1));
                    default -> {
                        for (int i = 0; i < 5; i++) {
                            write("k" + random.nextInt(10), random.nextInt(4) == 0 ? "" : "v" + step);
                        }
                    }
                }
                time.advanceTimeBy(ofSeconds(40));
                assertThat(members.values())
                        .as("seed %d, step %d", seed, step)
                        .allSatisfy(member -> assertThat(member.values()).isEqualTo(expected));
            }
            assertThat(observer.values()).as("seed %d", seed).containsAllEntriesOf(expected);
            assertThat(wire.failures()).isEmpty();
            observer.stop();
            members.values().forEach(TopicNode::stop);
        }
    }
}
