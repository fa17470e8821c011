package io.fluxgossip.mvstore;

import io.fluxgossip.model.StorageException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.zip.CRC32C;
import org.h2.mvstore.MVMap;
import org.h2.mvstore.MVStore;

/**
 * The node and cluster to which a journal belongs.
 *
 * @param format version of the file format
 */
record Owner(int format, String cluster, String node) {

    /** The file format that this version writes. */
    static final int FORMAT = 1;

    /** A file that is larger has been used, if only for a moment. */
    private static final long NEW_BYTES = 3 * 4_096;

    private static final String MAP = "owner";
    private static final String SUM = "sum";

    static Owner of(String cluster, String node) {
        return new Owner(FORMAT, cluster, node);
    }

    static MVMap<String, String> map(MVStore store) {
        return store.openMap(MAP);
    }

    /**
     * Returns whether a store has maps, and no trace of a node. Damage may change or hide the names of single maps, so
     * each one counts, and so does a lock file.
     */
    static boolean isOfOtherProgram(MVStore store, Path path) {
        Set<String> maps = store.getMapNames();
        return !maps.isEmpty()
                && maps.stream().noneMatch(name -> name == null || name.equals(MAP) || Generation.isMapName(name))
                && !Files.exists(FileClaim.lockFileOf(path));
    }

    /**
     * Refuses a file that belongs to another cluster, and names this node in it.
     *
     * @throws IllegalStateException if the file is damaged
     */
    void claim(MVStore store, Path path) {
        check(store, path);
        if (isNew(store) || !equals(read(store))) {
            write(store);
        }
    }

    private static boolean isNew(MVStore store) {
        return map(store).isEmpty() && store.getFileStore().size() <= NEW_BYTES;
    }

    /** Works like {@link #claim}, but leaves a new file as it is. */
    void check(MVStore store, Path path) {
        if (isNew(store)) {
            return;
        }
        Owner other = read(store);
        if (other.format > format) {
            throw new StorageException("the journal " + path + " has format " + other.format
                    + ", and this version knows " + format + " at most; start the version that wrote it");
        }
        if (!cluster.equals(other.cluster)) {
            throw new StorageException("the journal " + path + " belongs to node " + other.node + " of cluster "
                    + other.cluster + ", and not to " + node + " of " + cluster
                    + "; give each node a directory of its own");
        }
    }

    void write(MVStore store) {
        MVMap<String, String> map = map(store);
        map.put("format", String.valueOf(format));
        map.put("cluster", cluster);
        map.put("node", node);
        map.put(SUM, sum());
        store.commit();
    }

    /** @throws IllegalStateException if it is not as it was written */
    static Owner read(MVStore store) {
        MVMap<String, String> map = map(store);
        String format = String.valueOf(map.get("format"));
        if (format.matches("[0-9]{1,9}")) {
            Owner owner = new Owner(
                    Integer.parseInt(format), String.valueOf(map.get("cluster")), String.valueOf(map.get("node")));
            if (owner.sum().equals(map.get(SUM))) {
                return owner;
            }
        }
        throw new IllegalStateException("it does not name its node and cluster");
    }

    /** The checksum in the file. The text over which it is taken belongs to format 1 and must not change. */
    private String sum() {
        String text = "Owner[format=" + format + ", cluster=" + cluster + ", node=" + node + "]";
        CRC32C sum = new CRC32C();
        sum.update(text.getBytes(StandardCharsets.UTF_8));
        return Long.toHexString(sum.getValue());
    }
}
