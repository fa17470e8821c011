package io.fluxgossip.mvstore;

import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import org.h2.mvstore.Cursor;
import org.h2.mvstore.DataUtils;
import org.h2.mvstore.MVMap;
import org.h2.mvstore.MVStore;

/**
 * Checks that a store is whole. MVStore has no checksums for its pages, takes a missing end of the file for an
 * interrupted write, and in its recovery mode replaces an unreadable page with an empty one. Each method throws an
 * {@link IllegalStateException} if it finds damage.
 */
final class Verification {

    /** Key under which a compact copy states its number of records. Only that shows whether a copy lacks some. */
    static final String COPIED = "copied";

    private Verification() {}

    static void checkLength(Path path) {
        long size = path.toFile().length();
        if (size % ChunkHeaders.BLOCK_BYTES != 0) {
            throw new IllegalStateException("it ends within a block, after " + size + " bytes");
        }
    }

    static void checkContent(MVStore store) {
        String copied = Owner.map(store).get(COPIED);
        if (copied != null && Long.parseLong(copied) != Generation.countRecords(store)) {
            throw new IllegalStateException(
                    "it should have " + copied + " records, and has " + Generation.countRecords(store));
        }
        List<Generation> generations = Generation.allOf(store);
        long roots = store.getLayoutMap().entrySet().stream()
                .filter(entry -> entry.getKey().startsWith(DataUtils.LAYOUT_ROOT))
                .count();
        // The other two maps are that of the owner, and MVStore's list of names.
        if (roots > generations.size() + 2
                || new TreeMap<>(store.getMetaMap()).size()
                        != store.getMetaMap().size()) {
            throw new IllegalStateException("its list of topics is incomplete");
        }
        generations.forEach(generation -> checkRecords(generation.recordsIn(store), generation.topic()));
    }

    private static void checkRecords(MVMap<Long, byte[]> records, String topic) {
        long count = 0;
        for (Cursor<Long, byte[]> all = records.cursor(null); all.hasNext() && all.next() == count; count++) {
            if (!RecordFormat.isWhole(all.getValue())) {
                throw new IllegalStateException("record " + count + " of topic '" + topic + "' has a wrong checksum");
            }
        }
        if (count == 0 || count != records.sizeAsLong()) {
            throw new IllegalStateException("record " + count + " of topic '" + topic + "' is missing");
        }
    }
}
