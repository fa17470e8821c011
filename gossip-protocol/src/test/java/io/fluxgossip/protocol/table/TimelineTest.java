package io.fluxgossip.protocol.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Version;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A timeline behaves like a map that is sorted by timestamp. */
class TimelineTest {

    private static final NodeId ORIGIN = new NodeId("a", 1);
    private static final int STEPS = 20_000;

    private static Entry entry(long timestamp) {
        return new Entry(Bytes.utf8("key-" + timestamp), Bytes.EMPTY, new Version(timestamp, ORIGIN));
    }

    private static List<Entry> all(EntryTimeline timeline) {
        List<Entry> all = new ArrayList<>();
        for (int index = timeline.positionAfter(0); index != Timeline.NONE; index = timeline.next(index)) {
            all.add(timeline.get(index));
        }
        return all;
    }

    /** The timeline fills and empties twice. With a small range, the same timestamps are added repeatedly. */
    @ParameterizedTest
    @ValueSource(longs = {100, 3_000, 1_000_000})
    void timelineMatchesASortedMapUnderRandomOperations(long latest) {
        SplittableRandom random = new SplittableRandom(latest);
        EntryTimeline timeline = new EntryTimeline();
        NavigableMap<Long, Entry> model = new TreeMap<>();
        for (int step = 0; step < STEPS; step++) {
            boolean fills = step / (STEPS / 4) % 2 == 0;
            long any = random.nextLong(1, latest);
            Long held = model.ceilingKey(any);
            if (random.nextInt(10) < (fills ? 8 : 2)) {
                if (!model.containsKey(any)) {
                    model.put(any, entry(any));
                    timeline.add(model.get(any));
                }
            } else if (held != null) {
                model.remove(held);
                timeline.remove(held);
            }
            assertThat(timeline.size()).isEqualTo(model.size());
            assertSame(timeline, model, random.nextLong(latest));
        }
        assertThat(all(timeline)).containsExactlyElementsOf(model.values());
    }

    private static void assertSame(EntryTimeline timeline, NavigableMap<Long, Entry> model, long any) {
        int after = timeline.positionAfter(any);
        int upTo = timeline.positionUpTo(any);
        assertThat(after == Timeline.NONE ? null : timeline.timestamp(after)).isEqualTo(model.higherKey(any));
        assertThat(upTo == Timeline.NONE ? null : timeline.timestamp(upTo)).isEqualTo(model.floorKey(any));
        assertThat(timeline.contains(any)).isEqualTo(model.containsKey(any));
        assertThat(timeline.countAfter(any, 1_000))
                .isEqualTo(Math.min(1_000, model.tailMap(any, false).size()));
    }

    @Test
    void containsMatchesASetWhileItemsAreAppendedInsertedAndRemoved() {
        SplittableRandom random = new SplittableRandom(1);
        EntryTimeline timeline = new EntryTimeline();
        Set<Long> model = new HashSet<>();
        for (long latest = 10; latest < STEPS; latest++) {
            long recent = latest - random.nextInt(5);
            if (model.add(recent)) {
                timeline.add(entry(recent));
            } else {
                model.remove(recent);
                timeline.remove(recent);
            }
            for (long near = latest - 6; near <= latest + 1; near++) {
                assertThat(timeline.contains(near)).isEqualTo(model.contains(near));
            }
        }
    }

    /** Mostly the oldest item is replaced by a new one. Some arrive late, and split a block. */
    @ParameterizedTest
    @ValueSource(ints = {1, 3, 255, 256, 1_000})
    void timelineMatchesASortedMapWhileItsItemsRotate(int size) {
        SplittableRandom random = new SplittableRandom(size);
        EntryTimeline timeline = new EntryTimeline();
        NavigableMap<Long, Entry> model = new TreeMap<>();
        for (long latest = 2; latest < STEPS; latest += 2) {
            long added = random.nextInt(20) == 0 ? random.nextLong(Math.max(1, latest - 2L * size), latest) : latest;
            if (model.putIfAbsent(added, entry(added)) == null) {
                timeline.add(entry(added));
            }
            if (model.size() > size) {
                timeline.remove(model.pollFirstEntry().getKey());
            }
            assertThat(all(timeline)).isEqualTo(List.copyOf(model.values()));
        }
    }

    @Test
    void removeUpToDropsAllOlderEntries() {
        EntryTimeline timeline = new EntryTimeline();
        for (long timestamp = 1; timestamp <= 1_000; timestamp++) {
            timeline.add(entry(timestamp));
        }
        timeline.removeUpTo(700);
        assertThat(timeline.size()).isEqualTo(300);
        assertThat(all(timeline))
                .extracting(Entry::timestamp)
                .startsWith(701L, 702L)
                .endsWith(1_000L);
        assertThat(timeline.firstTimestamps(2)).containsExactly(701L, 702L);
        timeline.removeUpTo(2_000);
        assertThat(timeline.size()).isZero();
        assertThat(timeline.positionUpTo(2_000)).isEqualTo(Timeline.NONE);
        timeline.add(entry(5));
        assertThat(all(timeline)).containsExactly(entry(5));
    }
}
