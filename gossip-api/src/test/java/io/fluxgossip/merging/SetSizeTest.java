package io.fluxgossip.merging;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.SetTopic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.TestSeeds;
import io.fluxgossip.testing.SimulatedCluster;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The size of a set is the number of elements that it iterates, and costs only the elements that have changed. */
class SetSizeTest {

    @AutoClose
    private final SimulatedCluster cluster = SimulatedCluster.of(2, 1);

    /** An element of the older version. */
    record Guest(String name) {}

    /** The same element after it has gained a field. */
    record GuestWithRole(String name, String role) {}

    private <E> SetTopic<String, E> open(String node, Codec<E> elements) {
        return cluster.node(node).topic(TopicSpec.set("sets", Codec.utf8(), elements));
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 17, 300})
    void elementThatANewerVersionAddsAgainCountsOnce(int size) {
        SetTopic<String, Guest> older = open("n1", Codec.json(Guest.class));
        SetTopic<String, GuestWithRole> newer = open("n2", Codec.json(GuestWithRole.class));
        IntStream.range(0, size)
                .forEach(i -> older.add("party", new Guest("guest-" + i)).block());

        newer.add("party", new GuestWithRole("guest-1", "host")).block();
        cluster.runUntilConverged();

        assertThat(older.elements("party").size()).isEqualTo(size);
        assertThat(older.elements("party").equals(new HashSet<>(older.elements("party"))))
                .isTrue();
        assertThat(newer.elements("party").size()).isEqualTo(size + 1);
    }

    /** Three stored numbers decode to each value, and the hash codes of different values collide. */
    @Test
    void sizeFollowsAdditionsAndRemovalsOfElementsThatDecodeAlike() {
        SetTopic<String, Long> sets = open(
                "n1",
                Codec.of(
                        number -> number.toString().getBytes(StandardCharsets.UTF_8),
                        bytes -> collidingValueOf(Long.parseLong(new String(bytes, StandardCharsets.UTF_8)))));

        TestSeeds.each(3, random -> {
            String key = "set-" + random.nextLong();
            Set<Long> stored = new HashSet<>();
            for (int step = 0; step < 600; step++) {
                long number = random.nextInt(90);
                if (random.nextBoolean()) {
                    stored.add(number);
                    sets.add(key, number).block();
                } else {
                    stored.remove(number);
                    sets.remove(key, number).block();
                }
                if (random.nextInt(3) == 0) {
                    Set<Long> expected =
                            stored.stream().map(SetSizeTest::collidingValueOf).collect(Collectors.toSet());
                    assertThat(sets.elements(key).size()).isEqualTo(expected.size());
                }
            }
        });
    }

    private static long collidingValueOf(long number) {
        long value = number / 3;
        return (value << 32) | (value ^ (value % 4));
    }

    @Test
    void arraysCountByTheirBytes() {
        SetTopic<String, byte[]> sets = open("n1", Codec.bytes());
        IntStream.range(0, 40).forEach(i -> sets.add("k", new byte[] {(byte) i}).block());
        assertThat(sets.elements("k").size()).isEqualTo(40);

        sets.remove("k", new byte[] {7}).block();

        assertThat(sets.elements("k").size()).isEqualTo(39);
    }

    @ParameterizedTest
    @ValueSource(ints = {25, 250, 2_500})
    void viewOfTheSizeDecodesOnlyTheAddedElement(int size) {
        AtomicInteger decoded = new AtomicInteger();
        AtomicInteger shown = new AtomicInteger();
        SetTopic<String, String> rooms = open("n1", Codec.of(text -> text.getBytes(StandardCharsets.UTF_8), bytes -> {
            decoded.incrementAndGet();
            return new String(bytes, StandardCharsets.UTF_8);
        }));
        IntStream.range(0, size).forEach(i -> rooms.add("lobby", "user-" + i).block());
        rooms.view()
                .mapValues((room, users) -> users.size())
                .value("lobby")
                .subscribe(count -> shown.set(count.orElse(0)));
        cluster.advance(ofSeconds(15));
        decoded.set(0);

        rooms.add("lobby", "guest").block();
        cluster.advance(ofSeconds(1));

        assertThat(shown).hasValue(size + 1);
        assertThat(decoded).hasValueLessThanOrEqualTo(3);
    }
}
