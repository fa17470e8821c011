package io.fluxgossip.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Limits;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.Version;
import io.fluxgossip.model.WriteRefusedException;
import io.fluxgossip.protocol.context.Counter;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.context.PendingWrite;
import io.fluxgossip.protocol.message.Delta;
import io.fluxgossip.protocol.message.DormantTombstone;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.Segment;
import io.fluxgossip.protocol.store.Replica;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Entries that exceed a limit are refused and counted; other entries are still applied. */
class LimitsTest {

    private static final NodeId UNKNOWN = new NodeId("unknown", 1);

    private static final long MINUTE = 60_000;

    private static final TopicConfig SMALL = TopicConfig.of(TwoCores.TOPIC).withLimits(new Limits(3, 20, 10, 1 << 20));

    private TwoCores cores = new TwoCores(SMALL, 1 << 16);

    private static long at(long millis) {
        return millis << Version.COUNTER_BITS;
    }

    private static Message.Push push(NodeId origin, long after, Entry... entries) {
        long upTo = entries[entries.length - 1].version().timestamp();
        return new Message.Push(TwoCores.TOPIC, Delta.of(new Segment(origin, after, upTo, List.of(entries))));
    }

    private static Entry entry(String key, String value, long timestamp) {
        return new Entry(Bytes.utf8(key), Bytes.utf8(value), new Version(timestamp, UNKNOWN));
    }

    private long refused() {
        return cores.coreB.counters().get(Counter.RUNS_REFUSED);
    }

    private long watermark() {
        return cores.coreB.replica(TwoCores.TOPIC).watermark(UNKNOWN);
    }

    @Test
    void entryTooFarInTheFutureIsRefusedAndEarlierEntriesAreKept() {
        Entry fine = entry("a", "1", at(TwoCores.NOW + MINUTE));
        Entry early = entry("b", "2", at(TwoCores.NOW + MINUTE + 1_000));
        List<Effect> effects = cores.receiveAtB(push(UNKNOWN, 0, fine, early));
        assertThat(cores.valueAtB("a")).isEqualTo("1");
        assertThat(cores.valueAtB("b")).isNull();
        assertThat(watermark()).isEqualTo(fine.version().timestamp());
        assertThat(refused()).isEqualTo(1);
        assertThat(effects).anyMatch(Effect.Refused.class::isInstance);
    }

    @Test
    void twoPurgedDeletesWithOneTimestampAreReportedAsOne() {
        cores.receiveAtB(TwoCores.push(TwoCores.TOPIC, new Segment(UNKNOWN, 20, 30, List.of(), List.of(), 30)));
        Entry tombstone = new Entry(Bytes.utf8("a"), null, new Version(5, UNKNOWN));
        Segment segment = new Segment(UNKNOWN, 0, 10, List.of(tombstone), List.of(new DormantTombstone(42, 5)), 0);
        List<Effect> effects = cores.receiveAtB(TwoCores.push(TwoCores.TOPIC, segment));
        assertThat(TwoCores.pushes(effects))
                .flatExtracting(push -> push.delta().segments())
                .filteredOn(Segment::isEnd)
                .extracting(Segment::upTo)
                .containsExactly(5L);
    }

    @Test
    void localClockIgnoresTimestampTooFarAhead() {
        cores.receiveAtB(push(UNKNOWN, 0, entry("a", "1", at(TwoCores.NOW + 10 * MINUTE))));
        Entry written = cores.coreB
                .write(TwoCores.NOW, TwoCores.TOPIC, Bytes.utf8("x"), Bytes.utf8("y"))
                .entry();
        assertThat(written.version().millis()).isEqualTo(TwoCores.NOW);
    }

    @Test
    void segmentWritingTheLastFreeKeyTwiceKeepsTheLaterValue() {
        cores.receiveAtB(push(UNKNOWN, 0, entry("a", "1", 10), entry("b", "2", 20)));
        cores.receiveAtB(push(UNKNOWN, 20, entry("c", "3", 30), entry("a", "4", 40), entry("c", "5", 50)));
        assertThat(cores.valueAtB("a")).isEqualTo("4");
        assertThat(cores.valueAtB("c")).isEqualTo("5");
        assertThat(refused()).isZero();
        assertThat(watermark()).isEqualTo(50);
    }

    @Test
    void fullTopicRefusesNewKeysButAcceptsUpdatesOfHeldKeys() {
        cores = new TwoCores(SMALL.withPartial(true), 1 << 16);
        List<Entry> entries = new ArrayList<>();
        for (int i = 1; i <= 5; i++) {
            entries.add(entry("k" + i, "v", at(TwoCores.NOW) + i));
        }
        cores.receiveAtB(push(UNKNOWN, 0, entries.toArray(Entry[]::new)));
        assertThat(cores.coreB.replica(TwoCores.TOPIC).size()).isEqualTo(3);
        assertThat(watermark()).isEqualTo(at(TwoCores.NOW) + 3);
        assertThat(refused()).isEqualTo(1);
        cores.receiveAtB(push(UNKNOWN, at(TwoCores.NOW) + 3, entry("k1", "new", at(TwoCores.NOW) + 9)));
        assertThat(cores.valueAtB("k1")).isEqualTo("new");
    }

    @Test
    void localWriteOverALimitNamesTheLimitAndWritesNothing() {
        assertThatThrownBy(() -> write("key", "v".repeat(18)))
                .isInstanceOf(WriteRefusedException.class)
                .hasMessage("an entry of 21 bytes is over the limit of topic 't', 20 (maxEntryBytes); "
                        + "nothing was written");
        write("a", "1");
        write("b", "2");
        write("c", "3");
        assertThatThrownBy(() -> write("d", "4"))
                .isInstanceOf(WriteRefusedException.class)
                .hasMessageContaining("holds 3 keys, its limit (maxKeys)");
        write("c", "4");
        assertThat(cores.coreB.replica(TwoCores.TOPIC).size()).isEqualTo(3);
    }

    @Test
    void topicAtByteLimitAcceptsOnlyWritesThatDoNotGrowIt() {
        Limits limits = Limits.DEFAULT.withMaxBytes(10);
        Replica replica =
                Replica.empty(TopicConfig.of(TwoCores.TOPIC).withLimits(limits).withPartial(true), cores.b);
        receive(replica, 1, "k", "1234");
        receive(replica, 2, "l", "1234");
        receive(replica, 3, "m", "");
        assertThat(replica.get(Bytes.utf8("m"))).isNull();
        receive(replica, 4, "k", "12345");
        assertThat(replica.get(Bytes.utf8("k"))).extracting(Entry::timestamp).isEqualTo(1L);
        receive(replica, 5, "k", "123");
        assertThat(replica.get(Bytes.utf8("k"))).extracting(Entry::timestamp).isEqualTo(5L);
        assertThatThrownBy(() -> replica.checkWrite(new PendingWrite(Bytes.utf8("l"), Bytes.utf8("123456"))))
                .isInstanceOf(WriteRefusedException.class)
                .hasMessageContaining("more than 10 bytes, its limit (maxBytes)");
        receive(replica, 6, "l", null);
        receive(replica, 7, "m", "");
        assertThat(replica.size()).as("there is room again").isEqualTo(2);
    }

    private static void receive(Replica replica, long timestamp, String key, @Nullable String value) {
        Entry entry =
                new Entry(Bytes.utf8(key), value == null ? null : Bytes.utf8(value), new Version(timestamp, UNKNOWN));
        replica.apply(
                new Segment(UNKNOWN, timestamp - 1, timestamp, List.of(entry)), Long.MAX_VALUE, new ArrayList<>());
    }

    private void write(String key, String value) {
        cores.coreB.write(TwoCores.NOW, TwoCores.TOPIC, Bytes.utf8(key), Bytes.utf8(value));
    }

    @Test
    void forgedEntryInOwnHistoryIsRefused() {
        Entry forged = new Entry(Bytes.utf8("a"), Bytes.utf8("1"), new Version(at(TwoCores.NOW), cores.b));
        cores.receiveAtB(push(cores.b, 0, forged));
        assertThat(cores.valueAtB("a")).isNull();
        assertThat(refused()).isEqualTo(1);
    }

    @Test
    void secondKeyWithTheSameVersionIsRefused() {
        cores.receiveAtB(push(UNKNOWN, 0, entry("a", "1", 5)));
        cores.receiveAtB(push(UNKNOWN, 4, entry("b", "2", 5)));
        assertThat(cores.valueAtB("a")).isEqualTo("1");
        assertThat(cores.valueAtB("b")).isNull();
        assertThat(refused()).isEqualTo(1);
    }
}
