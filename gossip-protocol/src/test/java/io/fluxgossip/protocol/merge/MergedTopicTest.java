package io.fluxgossip.protocol.merge;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.protocol.context.PendingWrite;
import io.fluxgossip.protocol.context.Update;
import io.fluxgossip.protocol.store.Replica;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Counters, sets and registers, with cells delivered between nodes in the order that each test chooses. */
class MergedTopicTest {

    private static final Bytes KEY = Bytes.utf8("k");
    private static final Bytes ANN = Bytes.utf8("ann");
    private static final TopicConfig CONFIG = TopicConfig.of("t");

    private final Map<NodeId, WriterPresence.Status> gone = new HashMap<>();
    private int away;
    private long nowMillis = 1_000_000;
    private long timestamps = nowMillis << 16;

    /** A node that holds the newest entry of each cell. */
    private final class Node implements WriterPresence {
        private final NodeId id;
        private boolean isReadOnly;
        private int conflicts;
        private final Map<Bytes, Entry> held = new HashMap<>();
        private final List<Entry> refused = new ArrayList<>();
        private final MergedTopic topic;

        Node(String name, MergeKind merge) {
            id = new NodeId(name, 1);
            topic = new MergedTopic(
                    new MergeSettings(merge, false, 0),
                    CONFIG,
                    this,
                    now -> now,
                    (entry, fault) -> refused.add(entry),
                    () -> conflicts++);
            topic.onOpened(nowMillis, id, Replica.empty(CONFIG, id));
        }

        @Override
        public Status statusOf(NodeId origin) {
            return gone.getOrDefault(origin, Status.PRESENT);
        }

        @Override
        public int failedMemberCount() {
            return away;
        }

        @Override
        public boolean mayWrite() {
            return !isReadOnly;
        }

        @Override
        public int olderMemberCount() {
            return 0;
        }

        Entry write(@Nullable PendingWrite write) {
            PendingWrite pending = Objects.requireNonNull(write);
            timestamps += 1L << 16;
            Entry last = held.get(pending.key());
            int seen = last == null ? Entry.NONE_SEEN : (int) ((timestamps >> 16) - last.writtenMillis());
            Entry entry = new Entry(pending.key(), pending.value(), timestamps, id, null, seen);
            receive(entry);
            return entry;
        }

        void receive(Entry... entries) {
            for (Entry entry : entries) {
                Entry before = held.get(entry.key());
                if (entry.supersedes(before)) {
                    changed(entry, before);
                }
            }
        }

        private void changed(Entry entry, @Nullable Entry before) {
            held.put(entry.key(), entry);
            topic.onCellsChanged(List.of(Update.of(entry, before)));
        }

        private void runMaintenance(List<Entry> written) {
            topic.collectCleanupWrites(nowMillis, 0).forEach(write -> written.add(write(write)));
            topic.takeCellsToExpire().stream()
                    .filter(over -> over.equals(held.get(over.key())))
                    .forEach(over -> changed(over.expired(), over));
        }

        /** Advances time, and returns the maintenance writes that the node makes. */
        List<Entry> after(Duration duration) {
            List<Entry> written = new ArrayList<>();
            runMaintenance(written);
            nowMillis += duration.toMillis();
            timestamps = Math.max(timestamps, nowMillis << 16);
            runMaintenance(written);
            return written;
        }

        long sum() {
            Entry merged = topic.store().get(KEY);
            return merged == null || merged.value() == null ? 0 : new Unpacker(merged.value()).readSignedVarint();
        }

        List<String> values() {
            Entry merged = topic.store().get(KEY);
            return merged == null || merged.value() == null
                    ? List.of()
                    : Unpacker.unpackList(merged.value()).stream()
                            .map(Bytes::toUtf8)
                            .toList();
        }

        long cells() {
            return held.values().stream().filter(entry -> !entry.isTombstone()).count();
        }
    }

    private void markDeparted(Node node) {
        gone.put(node.id, WriterPresence.Status.GONE);
    }

    private static Entry[] all(List<Entry> entries) {
        return entries.toArray(Entry[]::new);
    }

    @Test
    void cellAbsorbedByTwoNodesIsAddedOnce() {
        Node a = new Node("a", MergeKind.COUNTER);
        Node b = new Node("b", MergeKind.COUNTER);
        Node c = new Node("c", MergeKind.COUNTER);
        Entry five = a.write(a.topic.add(KEY, 5));
        b.receive(five);
        c.receive(five);
        markDeparted(a);
        b.isReadOnly = true;
        assertThat(b.after(Duration.ofSeconds(2))).as("nobody would take it").isEmpty();
        b.isReadOnly = false;
        List<Entry> byB = b.after(Duration.ofSeconds(2));
        List<Entry> byC = c.after(Duration.ofSeconds(2));
        assertThat(byB).hasSize(1);
        assertThat(byC).hasSize(1);
        assertThat(b.cells()).as("of a nothing is left").isOne();
        b.receive(all(byC));
        c.receive(all(byB));
        assertThat(b.sum()).isEqualTo(5);
        assertThat(c.sum()).isEqualTo(5);
    }

    @Test
    void writerAbsorbedWhileStillWritingLosesNoIncrement() {
        Node a = new Node("a", MergeKind.COUNTER);
        Node b = new Node("b", MergeKind.COUNTER);
        b.receive(a.write(a.topic.add(KEY, 5)));
        markDeparted(a);
        Entry absorbed = b.after(Duration.ofSeconds(2)).get(0);
        Entry concurrent = a.write(a.topic.add(KEY, 2));
        a.receive(absorbed);
        assertThat(a.sum()).isEqualTo(7);
        b.receive(concurrent);
        assertThat(b.sum()).isEqualTo(7);
        gone.clear();
        b.receive(a.write(a.topic.add(KEY, 1)));
        assertThat(b.sum()).isEqualTo(8);
    }

    @Test
    void absorbedWriterContinuesFromItsAbsorbedValue() {
        Node a = new Node("a", MergeKind.COUNTER);
        Node b = new Node("b", MergeKind.COUNTER);
        b.receive(a.write(a.topic.add(KEY, 5)));
        markDeparted(a);
        a.receive(b.after(Duration.ofSeconds(2)).get(0));
        assertThat(a.sum()).isEqualTo(5);
        b.receive(a.write(a.topic.add(KEY, 1)));
        assertThat(b.sum()).isEqualTo(6);
    }

    @Test
    void absorbingAWriterIncludesTheCellsItHadAbsorbed() {
        Node a = new Node("a", MergeKind.COUNTER);
        Node b = new Node("b", MergeKind.COUNTER);
        Node c = new Node("c", MergeKind.COUNTER);
        b.receive(a.write(a.topic.add(KEY, 5)));
        markDeparted(a);
        Entry byB = b.after(Duration.ofSeconds(2)).get(0);
        c.receive(byB, b.write(b.topic.add(KEY, 3)));
        markDeparted(b);
        c.after(Duration.ofSeconds(2));
        assertThat(c.sum()).isEqualTo(8);
        assertThat(c.cells()).isOne();
    }

    /** Lets writers add 1 and depart at this interval, and returns the bytes that their absorber holds at the end. */
    private int bytesAfterDepartures(int writers, Duration interval) {
        Node last = new Node("last", MergeKind.COUNTER);
        for (int i = 0; i < writers; i++) {
            addAndDepart("n" + i, 1, last);
            last.after(interval);
        }
        assertThat(last.sum()).isEqualTo(writers);
        assertThat(last.cells()).isOne();
        return last.held.values().stream()
                .filter(entry -> !entry.isTombstone())
                .mapToInt(Entry::payloadBytes)
                .sum();
    }

    private void addAndDepart(String name, long amount, Node... receivers) {
        Node writer = new Node(name, MergeKind.COUNTER);
        Entry cell = writer.write(writer.topic.add(KEY, amount));
        List.of(receivers).forEach(receiver -> receiver.receive(cell));
        markDeparted(writer);
    }

    @Test
    void writersAreForgottenAfterThirtyDays() {
        assertThat(bytesAfterDepartures(50, Duration.ofDays(4)))
                .as("eight writers and the base")
                .isLessThan(200);
    }

    @Test
    void writersBeyondTheLast64AreForgottenAfterTwiceTheTimeThatDeletesAreRemembered() {
        assertThat(bytesAfterDepartures(1_000, Duration.ofHours(1))).isLessThan(68 * 14);
    }

    @Test
    void sidesOfAPartitionOfThreeWeeksKeepEachAdditionOnce() {
        Node a = new Node("a", MergeKind.COUNTER);
        Node b = new Node("b", MergeKind.COUNTER);
        for (int i = 0; i < 20; i++) {
            addAndDepart("before" + i, 1_000, a, b);
            b.receive(all(a.after(Duration.ofDays(3))));
            a.receive(all(b.after(Duration.ZERO)));
        }
        for (int i = 0; i < 20; i++) {
            addAndDepart("withA" + i, 1, a);
            addAndDepart("withB" + i, 30, b);
            a.after(Duration.ofHours(12));
            b.after(Duration.ofHours(12));
        }

        meet(a, b);

        assertThat(List.of(a.sum(), b.sum())).containsOnly(20L * 1_031);
        assertThat(a.conflicts + b.conflicts).isZero();
    }

    private static void meet(Node a, Node b) {
        a.receive(all(List.copyOf(b.held.values())));
        b.receive(all(List.copyOf(a.held.values())));
    }

    @Test
    void partitionBeyondTheRetentionIsReported() {
        Node a = new Node("a", MergeKind.COUNTER);
        Node b = new Node("b", MergeKind.COUNTER);
        away = 1;
        addAndDepart("withA", 1, a);
        addAndDepart("withB", 100, b);
        a.after(Duration.ofSeconds(2));
        b.after(Duration.ofSeconds(2));
        addAndDepart("late", 1, a);
        a.after(Duration.ofDays(31));

        meet(a, b);

        assertThat(b.conflicts).isOne();
    }

    @Test
    void absorberWhoseClockIsBehindTheBaseLosesNoCount() {
        Node a = new Node("a", MergeKind.COUNTER);
        long start = nowMillis;
        for (int i = 0; i < 3; i++) {
            addAndDepart("n" + i, 1, a);
            a.after(Duration.ofDays(31));
        }
        nowMillis = start;
        Node behind = new Node("behind", MergeKind.COUNTER);
        meet(a, behind);

        addAndDepart("last", 1, behind);
        behind.after(Duration.ofSeconds(2));

        assertThat(behind.sum()).isEqualTo(4);
    }

    @Test
    void cellThatExpiresBeforeItsAbsorberArrivesStillCountsAndIsAbsorbedIfThatNeverComes() {
        Node a = new Node("a", MergeKind.COUNTER);
        Node b = new Node("b", MergeKind.COUNTER);
        Entry five = a.write(a.topic.add(KEY, 5));
        b.receive(five);

        b.changed(five.expired(), five);
        assertThat(b.sum()).isEqualTo(5);

        Node c = new Node("c", MergeKind.COUNTER);
        c.receive(all(b.after(Duration.ofMinutes(1))));
        assertThat(List.of(b.sum(), c.sum())).containsOnly(5L);
    }

    @Test
    void writerWhoseCellWasRemovedContinuesFromItsCount() {
        Node a = new Node("a", MergeKind.COUNTER);
        Node b = new Node("b", MergeKind.COUNTER);
        Entry hundred = a.write(a.topic.add(KEY, 100));

        a.changed(hundred.expired(), hundred);
        b.receive(a.write(a.topic.add(KEY, 1)));

        assertThat(b.sum()).isEqualTo(101);
    }

    @Test
    void removedCellThatIsPartOfTheBaseCountsOnceInTheEnd() {
        Node a = new Node("a", MergeKind.COUNTER);
        Node stale = new Node("stale", MergeKind.COUNTER);
        stale.isReadOnly = true;
        addAndDepart("old", 100, a, stale);
        Entry old = stale.held.values().iterator().next();
        a.after(Duration.ofSeconds(2));
        addAndDepart("new", 1, a);
        stale.receive(all(a.after(Duration.ofDays(31))));

        stale.changed(old.expired(), old);
        stale.after(Duration.ofMinutes(1));
        stale.topic.releaseEndedCells();

        assertThat(stale.sum()).isEqualTo(101);
    }

    /** One node has folded the absorbed cells into a single number, while the other still holds them separately. */
    @Test
    void cellAbsorbedLongAgoIsAddedOnceAfterAPartition() {
        Node a = new Node("a", MergeKind.COUNTER);
        Node b = new Node("b", MergeKind.COUNTER);
        Node c = new Node("c", MergeKind.COUNTER);
        Node x = new Node("x", MergeKind.COUNTER);
        Entry five = a.write(a.topic.add(KEY, 5));
        b.receive(five);
        markDeparted(a);
        List<Entry> absorbed = b.after(Duration.ofSeconds(2));
        c.receive(all(absorbed));
        markDeparted(b);
        List<Entry> byC = c.after(Duration.ofSeconds(2));
        gone.remove(b.id);
        b.after(Duration.ofDays(3));
        b.receive(x.write(x.topic.add(KEY, 1)));
        markDeparted(x);
        List<Entry> byB = b.after(Duration.ofSeconds(2));
        b.receive(all(byC));
        c.receive(all(byB));
        assertThat(b.sum()).isEqualTo(6);
        assertThat(c.sum()).isEqualTo(6);
    }

    @Test
    void concurrentAddWinsOverRemove() {
        Node a = new Node("a", MergeKind.SET);
        Node b = new Node("b", MergeKind.SET);
        b.receive(a.write(a.topic.add(KEY, ANN)));
        Entry again = a.write(a.topic.add(KEY, ANN));
        Entry removed = b.write(b.topic.remove(KEY, ANN));
        assertThat(b.values()).isEmpty();
        a.receive(removed);
        b.receive(again);
        assertThat(a.values()).containsExactly("ann");
        assertThat(b.values()).containsExactly("ann");
    }

    /** The first of three successive writes arrives last, at a node that never held the second. */
    @Test
    void lateSupersededRegisterValueDoesNotReappear() {
        Node a = new Node("a", MergeKind.REGISTER);
        Node b = new Node("b", MergeKind.REGISTER);
        Node c = new Node("c", MergeKind.REGISTER);
        Node d = new Node("d", MergeKind.REGISTER);
        Entry first = a.write(a.topic.put(KEY, Bytes.utf8("1")));
        b.receive(first);
        c.receive(b.write(b.topic.put(KEY, Bytes.utf8("2"))));
        d.receive(c.write(c.topic.put(KEY, Bytes.utf8("3"))));
        d.receive(first);
        assertThat(d.values()).containsExactly("3");
    }

    /** As on a full node, which refuses the third write. */
    @Test
    void supersededValueDoesNotReappearWhenTheCellThatReplacedItIsDeletedFirst() {
        Node a = new Node("a", MergeKind.REGISTER);
        Node b = new Node("b", MergeKind.REGISTER);
        Node c = new Node("c", MergeKind.REGISTER);
        Node full = new Node("full", MergeKind.REGISTER);
        Entry first = a.write(a.topic.put(KEY, Bytes.utf8("1")));
        b.receive(first);
        Entry second = b.write(b.topic.put(KEY, Bytes.utf8("2")));
        full.receive(first, second);
        c.receive(second);
        b.receive(c.write(c.topic.put(KEY, Bytes.utf8("3"))));

        full.receive(all(b.after(Duration.ofMinutes(1))));

        assertThat(full.cells()).isOne();
        assertThat(full.values()).isEmpty();
    }

    @Test
    void writerDeletesItsSupersededCellOnceNoMemberIsAway() {
        Node a = new Node("a", MergeKind.REGISTER);
        Node b = new Node("b", MergeKind.REGISTER);
        Entry first = a.write(a.topic.put(KEY, Bytes.utf8("1")));
        b.receive(first);
        a.receive(b.write(b.topic.put(KEY, Bytes.utf8("2"))));
        assertThat(a.after(Duration.ofSeconds(5))).isEmpty();
        assertThat(b.after(Duration.ofMinutes(1))).as("it is not b's").isEmpty();
        away = 1;
        assertThat(a.after(Duration.ofMinutes(1))).as("somebody may not know").isEmpty();
        away = 0;
        assertThat(a.after(Duration.ZERO)).isEmpty();
        List<Entry> deleted = a.after(Duration.ofMinutes(1));
        assertThat(deleted).singleElement().matches(Entry::isTombstone);
        b.receive(all(deleted));
        assertThat(b.values()).containsExactly("2");
        assertThat(b.cells()).isOne();
    }

    @Test
    void supersededCellOfDepartedWriterIsDeletedByAnotherNode() {
        Node a = new Node("a", MergeKind.REGISTER);
        Node b = new Node("b", MergeKind.REGISTER);
        b.receive(a.write(a.topic.put(KEY, Bytes.utf8("1"))));
        b.write(b.topic.put(KEY, Bytes.utf8("2")));
        gone.put(a.id, WriterPresence.Status.FAILED);
        b.after(Duration.ofHours(1));
        assertThat(b.after(Duration.ofHours(1))).as("it may be back").isEmpty();
        markDeparted(a);
        assertThat(b.after(Duration.ofMinutes(1))).hasSize(1);
        assertThat(b.cells()).isOne();
    }

    @Test
    void removedSetElementEventuallyLeavesNoCell() {
        Node a = new Node("a", MergeKind.SET);
        Node b = new Node("b", MergeKind.SET);
        b.receive(a.write(a.topic.add(KEY, ANN)));
        a.receive(b.write(b.topic.remove(KEY, ANN)));
        assertThat(b.after(Duration.ofMinutes(1)))
                .as("there is something to remove")
                .isEmpty();
        b.receive(all(a.after(Duration.ofMinutes(1))));
        b.after(Duration.ofMinutes(1));
        assertThat(b.cells()).isZero();
        assertThat(b.topic.remove(KEY, ANN)).isNull();
    }

    @Test
    void writerRewritesAValueWhoseCellWasDeletedConcurrently() {
        Node a = new Node("a", MergeKind.REGISTER);
        Node b = new Node("b", MergeKind.REGISTER);
        b.receive(a.write(a.topic.put(KEY, Bytes.utf8("1"))));
        b.write(b.topic.put(KEY, Bytes.utf8("2")));
        a.write(a.topic.put(KEY, Bytes.utf8("3")));
        markDeparted(a);
        b.after(Duration.ofMinutes(1));
        List<Entry> deleted = b.after(Duration.ofMinutes(1));
        assertThat(deleted).hasSize(1);
        a.receive(all(deleted));
        assertThat(a.values()).isEmpty();
        b.receive(all(a.after(Duration.ZERO)));
        assertThat(a.values()).containsExactly("3");
        assertThat(b.values()).containsExactly("2", "3");
    }

    @Test
    void rewriteOfDeletedCellDoesNotOverwriteANewerValue() {
        Node a = new Node("a", MergeKind.REGISTER);
        Node b = new Node("b", MergeKind.REGISTER);
        Entry known = a.write(a.topic.put(KEY, Bytes.utf8("1")));
        b.receive(known);
        a.write(a.topic.put(KEY, Bytes.utf8("2")));
        a.receive(b.write(new PendingWrite(known.key(), null)));
        a.write(a.topic.put(KEY, Bytes.utf8("3")));
        a.after(Duration.ofSeconds(1));
        assertThat(a.values()).containsExactly("3");
    }

    @Test
    void malformedCellsAreRefusedWithoutAffectingTheSum() {
        Node a = new Node("a", MergeKind.COUNTER);
        a.write(a.topic.add(KEY, 5));
        a.write(new PendingWrite(Bytes.utf8("plain"), Bytes.utf8("value")));
        a.write(new PendingWrite(new Slot(KEY, Bytes.EMPTY).cellKey(1), Bytes.utf8("\u007f")));
        a.write(new PendingWrite(new Slot(KEY, Bytes.EMPTY).cellKey(2), Bytes.EMPTY));
        assertThat(a.refused).hasSize(3);
        assertThat(a.sum()).isEqualTo(5);
    }
}
