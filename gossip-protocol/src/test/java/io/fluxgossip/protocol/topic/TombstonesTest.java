package io.fluxgossip.protocol.topic;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Limits;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.Version;
import io.fluxgossip.model.internal.NodeConfig;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.Counter;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.context.PendingWrite;
import io.fluxgossip.protocol.context.Timer;
import io.fluxgossip.protocol.store.Replica;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** A tombstone becomes dormant after a while, and is purged when its lifetime ends or there are too many. */
class TombstonesTest {

    private static final NodeId SELF = new NodeId("n", 1);
    private static final long TTL = 160_000;
    private static final TopicConfig TOPIC = TopicConfig.of("t").withTombstoneTtl(Duration.ofMillis(TTL));

    /** The start time in milliseconds: a multiple of every step in which the GC watermark advances. */
    private static final long START = 1_767_225_600_000L;

    /** A node without peers. Its times are milliseconds since the start. */
    private static final class Node {
        final CoreContext context = new CoreContext(NodeConfig.of(SELF), new SplittableRandom(1));
        final Replica replica;
        final Tombstones tombstones;
        private long writes;

        Node(TopicConfig topic) {
            replica = Replica.empty(topic, SELF);
            tombstones = new Tombstones(context, topic, replica);
            at(0);
        }

        void at(long millis) {
            context.begin(START + millis);
        }

        /** Runs garbage collection at this time. */
        void collectAt(long millis) {
            at(millis);
            tombstones.collectGarbage();
        }

        Entry delete(String key) {
            Entry tombstone = write(key, null);
            tombstones.add(tombstone);
            return tombstone;
        }

        Entry write(String key, @Nullable Bytes value) {
            long timestamp = (context.wallMillis() << Version.COUNTER_BITS) + writes++;
            PendingWrite write = new PendingWrite(Bytes.utf8(key), value);
            return Objects.requireNonNull(
                    replica.write(write, timestamp, context.nowMillis()).entry());
        }

        List<Long> armed() {
            context.garbageCollection().run();
            return context.takeEffects().stream()
                    .map(Effect.Arm.class::cast)
                    .filter(arm -> arm.timer().kind() == Timer.Kind.GARBAGE_COLLECTION)
                    .map(Effect.Arm::delayMillis)
                    .toList();
        }
    }

    @Test
    void dormantTombstoneStaysKnownAndKeepsTheChecksum() {
        Node node = new Node(TOPIC);
        Entry gone = node.delete("k");
        node.collectAt(29_999);
        assertThat(node.replica.holds(gone)).isTrue();
        long state = node.replica.fingerprint().state();
        node.collectAt(30_000);
        assertThat(node.replica.holds(gone)).isFalse();
        assertThat(node.replica.containsVersion(gone.version())).isTrue();
        assertThat(node.replica.fingerprint().state())
                .as("it makes no difference")
                .isEqualTo(state);
    }

    @Test
    void tombstoneIsPurgedWithinASixteenthOfItsLifetimeAfterExpiry() {
        Node node = new Node(TOPIC);
        Entry gone = node.delete("k");
        node.collectAt(TTL);
        assertThat(node.replica.containsVersion(gone.version()))
                .as("just old enough")
                .isFalse();
        assertThat(node.replica.gcWatermark()).isEqualTo(gone.timestamp());
        assertThat(node.context.counters().get(Counter.TOMBSTONES_PURGED)).isOne();

        node.at(TTL + 1);
        Entry next = node.delete("l");
        node.collectAt(2 * TTL + 9_999);
        assertThat(node.replica.containsVersion(next.version())).isTrue();
        node.collectAt(2 * TTL + 10_000);
        assertThat(node.replica.containsVersion(next.version())).isFalse();
    }

    @Test
    void tombstoneThatArrivesExpiredIsPurgedAtOnce() {
        Node node = new Node(TOPIC);
        Entry gone = node.write("k", null);
        node.at(2 * TTL);
        node.tombstones.add(gone);
        assertThat(node.replica.tombstones()).isZero();
        assertThat(node.armed()).isEmpty();
    }

    @Test
    void oldestTombstonesOverTheLimitBecomeDormantAndThenArePurged() {
        Node node = new Node(TOPIC.withLimits(Limits.DEFAULT.withMaxTombstones(16)));
        Entry first = node.delete("first");
        for (int i = 0; i < 4; i++) {
            node.delete("k" + i);
        }
        assertThat(node.replica.holds(first)).isFalse();
        assertThat(node.replica.dormantCount()).isOne();
        for (int i = 0; i < 1_000; i++) {
            node.delete("l" + i);
            assertThat(node.replica.tombstones()).isLessThanOrEqualTo(16 + 16 / 4);
        }
        assertThat(node.replica.containsVersion(first.version())).isFalse();
        assertThat(node.replica.gcWatermark()).isGreaterThanOrEqualTo(first.timestamp());
    }

    @Test
    void rewrittenKeyIsNotPurged() {
        Node node = new Node(TOPIC);
        node.delete("early");
        node.write("early", Bytes.EMPTY);
        node.delete("late");
        node.collectAt(40_000);
        assertThat(node.replica.dormantCount()).isOne();
        node.write("late", Bytes.EMPTY);
        assertThat(node.replica.tombstones()).isZero();
        node.collectAt(2 * TTL);
        assertThat(node.replica.size()).isEqualTo(2);
        assertThat(node.replica.gcWatermark()).as("nothing was forgotten").isZero();
    }

    @Test
    void tombstonesShareOneTimerThatStopsWhenAllArePurged() {
        Node node = new Node(TOPIC);
        node.delete("k");
        node.delete("l");
        List<Long> delays = new ArrayList<>();
        long millis = 0;
        for (List<Long> armed = node.armed(); !armed.isEmpty() && millis < 2 * TTL; armed = node.armed()) {
            assertThat(armed).hasSize(1);
            delays.addAll(armed);
            millis += armed.get(0);
            node.at(millis);
            node.context.garbageCollection().onTimer(START + millis);
        }

        assertThat(delays).startsWith(1_000L).hasSizeLessThan(20);
        assertThat(millis).isEqualTo(TTL + TTL / 16);
        assertThat(node.replica.tombstones()).isZero();
    }

    @Test
    void dueTombstonesAreProcessedInBatches() {
        Node node = new Node(TOPIC);
        for (int i = 0; i < 600; i++) {
            node.delete("k" + i);
        }
        node.collectAt(30_000);
        assertThat(node.replica.dormantCount()).isEqualTo(256);
        node.armed();
        node.context.garbageCollection().onTimer(START + 30_001);
        node.collectAt(30_001);
        assertThat(node.armed()).containsExactly(1L);
        node.collectAt(30_002);
        assertThat(node.replica.dormantCount()).isEqualTo(600);

        node.collectAt(TTL + 10_000);
        assertThat(node.replica.dormantCount()).isEqualTo(600 - 256);
        node.collectAt(TTL + 10_001);
        node.collectAt(TTL + 10_002);
        assertThat(node.replica.dormantCount()).isZero();
        node.armed();
    }

    static List<Mode> modesWithAnIntervalOfTheTtl() {
        Duration interval = Duration.ofMillis(TTL);
        return List.of(
                Mode.async(interval),
                Mode.sync().repairEvery(interval),
                Mode.adaptive(Duration.ofSeconds(1)).repairEvery(interval));
    }

    @ParameterizedTest
    @MethodSource("modesWithAnIntervalOfTheTtl")
    void deleteIsKeptForSixteenIntervals(Mode mode) {
        Node node = new Node(TOPIC.withMode(mode));
        node.delete("k");

        node.collectAt(16 * TTL - 1);
        assertThat(node.replica.dormantCount()).isOne();

        node.collectAt(17 * TTL);
        assertThat(node.replica.dormantCount()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"true, 1000, 160000", "true, 20000, 320000", "false, 20000, 320000"})
    void fasterModeGetsTheTimeToSpreadEarlierDeletes(boolean pushes, long intervalMillis, long keptMillis) {
        Duration interval = Duration.ofMillis(intervalMillis);
        Node node = new Node(TOPIC);
        node.tombstones.onModeSwitched(Mode.async(Duration.ofHours(1)));
        node.delete("k");
        node.collectAt(10 * TTL);

        node.tombstones.onModeSwitched(pushes ? Mode.sync().repairEvery(interval) : Mode.async(interval));

        node.collectAt(10 * TTL + keptMillis - 1);
        node.context.garbageCollection().run();
        assertThat(node.replica.dormantCount()).isOne();
        node.at(10 * TTL + keptMillis);
        node.context.garbageCollection().run();
        assertThat(node.replica.dormantCount()).isZero();
    }
}
