package io.fluxgossip.protocol.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.fixtures.PrivateFields;
import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.internal.Hashing;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Readers of the table see every published write, also during concurrent writes. */
class EntryTableTest {

    private static final NodeId ORIGIN = new NodeId("a", 1);

    private static Entry entry(Bytes key, long timestamp) {
        return new Entry(key, Bytes.EMPTY, timestamp, ORIGIN, null, Entry.NONE_SEEN);
    }

    private static Bytes key(int number) {
        return Bytes.utf8("key-" + number);
    }

    /** Returns a key of eight bytes. The hashes of all such keys have the same upper half. */
    private static Bytes collidingKey(int number) {
        long word = unmixed(unmixed(0x1234_5678_0000_0000L | number)) ^ Hashing.GOLDEN ^ Long.BYTES;
        return Bytes.wrap(ByteBuffer.allocate(Long.BYTES)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putLong(word)
                .array());
    }

    /** Returns the inverse of {@link Hashing#mix}. */
    private static long unmixed(long mixed) {
        long z = mixed ^ (mixed >>> 31) ^ (mixed >>> 62);
        z *= 0x319642B2D24D8EC3L;
        z ^= (z >>> 27) ^ (z >>> 54);
        z *= 0x96DE1B173F119089L;
        z ^= (z >>> 30) ^ (z >>> 60);
        return z - Hashing.GOLDEN;
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 70, 500, 4_000, 20_000})
    void entryIsFoundUntilItIsRemoved(int keys) {
        behavesLikeAMap(keys, EntryTableTest::key);
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 70, 500, 4_000})
    void keysWithCollidingHashesAreFound(int keys) {
        assertThat(collidingKey(1)).hasSameHashCodeAs(collidingKey(4_000)).isNotEqualTo(collidingKey(4_000));
        behavesLikeAMap(keys, EntryTableTest::collidingKey);
    }

    /** Compares the table with a map under random operations that shift from puts to removals. */
    private static void behavesLikeAMap(int keys, IntFunction<Bytes> key) {
        Random random = new Random(keys);
        EntryTable table = new EntryTable();
        Map<Bytes, Entry> map = new HashMap<>();
        int steps = 20 * keys;
        for (int step = 1; step <= steps; step++) {
            Bytes any = key.apply(random.nextInt(keys));
            if (random.nextInt(steps) >= step) {
                Entry entry = entry(any, step);
                assertThat(table.put(entry)).isSameAs(map.put(any, entry));
            } else {
                table.remove(any);
                map.remove(any);
            }
            assertThat(table.get(any)).isSameAs(map.get(any));
            assertThat(table.size()).isEqualTo(map.size());
        }
        List<Entry> others = new ArrayList<>();
        for (int number = 0; number < 2 * keys; number++) {
            others.add(entry(key.apply(number), steps + 1));
        }
        for (int index = 0; index < others.size(); index += EntryTable.GROUP_SIZE) {
            int end = Math.min(others.size(), index + EntryTable.GROUP_SIZE);
            assertThat(table.getGroup(others, index))
                    .startsWith(others.subList(index, end).stream()
                            .map(other -> map.get(other.key()))
                            .toArray(Entry[]::new));
        }
        for (int number = 0; number < keys; number++) {
            assertThat(table.get(key.apply(number))).isSameAs(map.get(key.apply(number)));
        }
        assertThat(table).containsExactlyInAnyOrderElementsOf(map.values());
    }

    @Test
    void iterationVisitsEveryUnmodifiedEntryOnceDuringWrites() {
        EntryTable table = new EntryTable();
        List<Entry> staying = new ArrayList<>();
        for (int number = 0; number < 1_000; number++) {
            staying.add(entry(key(number), number + 1));
            table.put(staying.get(number));
            table.put(entry(key(1_000 + number), number + 1));
        }
        List<Entry> met = new ArrayList<>();
        int step = 0;
        for (Entry entry : table) {
            met.add(entry);
            table.remove(key(1_000 + step));
            table.put(entry(key(10_000 + step), 1));
            step++;
        }
        assertThat(met).containsAll(staying).doesNotHaveDuplicates();
    }

    @Test
    void imageIsUnaffectedByLaterWrites() {
        EntryTable table = new EntryTable();
        List<Entry> then = new ArrayList<>();
        for (int number = 0; number < 2_000; number++) {
            then.add(entry(key(number), 1));
            table.put(then.get(number));
        }
        Iterable<Entry> image = table.snapshot();
        for (int number = 0; number < 4_000; number++) {
            if (number % 2 == 0) {
                table.remove(key(number));
            } else {
                table.put(entry(key(number), 2));
            }
        }
        assertThat(image).containsExactlyInAnyOrderElementsOf(then);
        assertThat(table).hasSize(2_000).allMatch(entry -> entry.timestamp() == 2);
    }

    /** A reader gets keys that are never removed, while other keys are added and removed and arrays are replaced. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("slow")
    void concurrentReaderNeverMissesAHeldKey(boolean alike) {
        IntFunction<Bytes> key = alike ? EntryTableTest::collidingKey : EntryTableTest::key;
        int staying = 100;
        EntryTable table = new EntryTable();
        for (int number = 0; number < staying; number++) {
            table.put(entry(key.apply(number), 1));
        }
        AtomicBoolean done = new AtomicBoolean();
        CompletableFuture<Long> read = CompletableFuture.supplyAsync(() -> {
            long reads = 0;
            while (!done.get()) {
                for (int number = 0; number < staying; number++) {
                    assertThat(table.get(key.apply(number))).isNotNull();
                    reads++;
                }
            }
            return reads;
        });
        for (int round = 2; round < 200; round++) {
            for (int number = 0; number < 1_000; number++) {
                table.put(entry(key.apply(number), round));
            }
            for (int number = staying; number < 1_000; number++) {
                table.remove(key.apply(number));
            }
        }
        done.set(true);
        assertThat(read.orTimeout(30, TimeUnit.SECONDS).join()).isPositive();
        assertThat(table.size()).isEqualTo(staying);
    }

    /** A search by hash reads the whole overflow of a page, so large pages would make confirmations quadratic. */
    @Test
    void keysInTheOrderOfTheirHashesSpreadOverPages() {
        EntryTable table = new EntryTable();

        IntStream.range(0, 100_000)
                .mapToObj(EntryTableTest::key)
                .sorted(Comparator.comparing(EntryPage::hash, Integer::compareUnsigned))
                .forEach(key -> table.put(entry(key, 1)));

        assertThat((Iterable<?>) PrivateFields.read(table, "pages"))
                .map(page -> (int) PrivateFields.read(page, "size"))
                .allMatch(size -> size < 4_000);
    }
}
