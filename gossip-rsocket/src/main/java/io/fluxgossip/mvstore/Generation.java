package io.fluxgossip.mvstore;

import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.h2.mvstore.DataUtils;
import org.h2.mvstore.MVMap;
import org.h2.mvstore.MVStore;
import org.h2.mvstore.WriteBuffer;
import org.h2.mvstore.type.BasicDataType;
import org.h2.mvstore.type.ByteArrayDataType;
import org.h2.mvstore.type.LongDataType;

/** One generation of a topic in a store: a map of records, numbered from 0. */
record Generation(String topic, long number) {

    private static final String PREFIX = "records/";

    /** Returns the generations of a store, topic by topic, the oldest first. */
    static List<Generation> allOf(MVStore store) {
        return store.getMapNames().stream()
                .filter(Generation::isMapName)
                .map(name -> name.substring(PREFIX.length()).split("/", 2))
                .map(parts -> new Generation(parts[1], Long.parseLong(parts[0])))
                .sorted(Comparator.comparing(Generation::topic).thenComparingLong(Generation::number))
                .toList();
    }

    static List<Generation> allOf(MVStore store, String topic) {
        return allOf(store).stream()
                .filter(generation -> generation.topic.equals(topic))
                .toList();
    }

    static boolean isMapName(String name) {
        return name.startsWith(PREFIX);
    }

    static long countRecords(MVStore store) {
        return allOf(store).stream()
                .mapToLong(generation -> generation.recordsIn(store).sizeAsLong())
                .sum();
    }

    /** Returns the number of records in each generation. */
    static Map<Generation, Long> sizesIn(MVStore store) {
        return allOf(store).stream()
                .collect(Collectors.toMap(
                        generation -> generation,
                        generation -> generation.recordsIn(store).sizeAsLong()));
    }

    String mapName() {
        return PREFIX + number + "/" + topic;
    }

    MVMap<Long, byte[]> recordsIn(MVStore store) {
        return store.openMap(
                mapName(),
                new MVMap.Builder<Long, byte[]>().keyType(LongDataType.INSTANCE).valueType(RecordType.INSTANCE));
    }

    /**
     * Stores a record as {@link ByteArrayDataType} does, but checks its length before it allocates the array. In an
     * incomplete page that length is arbitrary.
     */
    private static final class RecordType extends BasicDataType<byte[]> {

        static final RecordType INSTANCE = new RecordType();

        @Override
        public int getMemory(byte[] record) {
            return record.length;
        }

        @Override
        public void write(WriteBuffer page, byte[] record) {
            ByteArrayDataType.INSTANCE.write(page, record);
        }

        @Override
        public byte[] read(ByteBuffer page) {
            int length = DataUtils.readVarInt(page);
            if (length < 0 || length > page.remaining()) {
                throw new IllegalStateException(
                        "a record has " + length + " bytes, and its page " + page.remaining() + " more");
            }
            byte[] record = new byte[length];
            page.get(record);
            return record;
        }

        @Override
        public byte[][] createStorage(int size) {
            return new byte[size][];
        }
    }
}
