package io.fluxgossip.mvstore;

import io.fluxgossip.model.StorageException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.h2.mvstore.Cursor;
import org.h2.mvstore.DataUtils;
import org.h2.mvstore.MVStore;
import org.h2.mvstore.MVStoreTool;
import org.h2.mvstore.SingleFileStore;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings the file of a journal into a state that MVStore opens completely. One instance serves one opening.
 *
 * <p>After a crash, MVStore may overlook its last commits, unless it searches the whole file in its <i>recovery
 * mode</i>. And after a power failure it may choose a commit of which only some blocks have reached the disk. So a file
 * that was not closed is searched, and its commits are verified, the newest first. Later ones than the first whole one
 * are hidden.
 *
 * <p>One incomplete commit is what an interrupted write leaves, and is only logged. Anything else counts as damage: the
 * file is renamed, and its readable records are copied to a new one. An empty file beside it marks the loss until
 * members have refilled the journal, or an operator deletes the mark.
 */
final class Recovery {

    private static final Logger LOG = LoggerFactory.getLogger(JournalFile.class);

    /** Largest number of commits that are not forced to the disk, and so may be incomplete after a power failure. */
    static final int MAX_UNFORCED_COMMITS = 32;

    /** The cache can be small, since records are read only once, in their order. */
    private static final int CACHE_MEGABYTES = 1;

    /** Each commit writes the last page of records again, so pages are small. */
    private static final int KEYS_PER_PAGE = 16;

    private static final String READ_ONLY = "readOnly";
    private static final String RECOVERY_MODE = "recoveryMode";

    private final Path path;
    private final Owner owner;
    private @Nullable ChunkHeaders chunks;

    Recovery(Path path, Owner owner) {
        this.path = path;
        this.owner = owner;
    }

    /** MVStore would leave the file open and locked after some kinds of damage, so the file is opened here. */
    private static MVStore openStore(Path file, String... options) {
        Map<String, Object> settings = new HashMap<>(Map.of("cacheSize", CACHE_MEGABYTES));
        Stream.of(options).forEach(option -> settings.put(option, 1));
        SingleFileStore opened = new SingleFileStore(settings);
        try {
            opened.open(file.toString(), settings.containsKey(READ_ONLY), (char[]) null);
            return new MVStore.Builder()
                    .adoptFileStore(opened)
                    .keysPerPage(KEYS_PER_PAGE)
                    .autoCommitDisabled()
                    .autoCommitBufferSize(0)
                    .open();
        } catch (RuntimeException | AssertionError | OutOfMemoryError failure) {
            try {
                opened.close();
            } catch (RuntimeException unclosed) {
                failure.addSuppressed(unclosed);
            }
            throw failure;
        }
    }

    /** Opens the newest version of a file for reading. The caller has to verify it. */
    static MVStore openNewest(Path file) {
        return openStore(file, READ_ONLY, RECOVERY_MODE);
    }

    /** Opens the version that the header of a file leads to, for reading. The caller has to verify it. */
    static MVStore openWithoutSearch(Path file) {
        return openStore(file, READ_ONLY);
    }

    static long headerVersion(MVStore store) {
        return DataUtils.readHexLong(store.getStoreHeader(), "version", 0);
    }

    static boolean wasClosed(MVStore store) {
        return store.getStoreHeader().containsKey("clean");
    }

    /** Throws if more commits are missing at the end of a file than a crash explains. */
    static void checkEnd(long writtenVersion, long wholeVersion, boolean wasClosed) {
        if (wholeVersion < writtenVersion - (wasClosed ? 0 : 1)) {
            throw new IllegalStateException(
                    "its header names version " + writtenVersion + ", and its content ends at version " + wholeVersion);
        }
    }

    /** Opens or creates the file. A failure is taken for damage only if it is repeated. */
    MVStore open() {
        try {
            checkLength();
            return openVerified();
        } catch (RuntimeException | AssertionError | OutOfMemoryError failure) {
            // MVStore asserts what it reads, and allocates whatever length it finds.
            showHiddenChunks(path);
            CorruptionCheck.throwUnlessCorrupt(failure, path);
        }
        try {
            checkLength();
            return openVerified();
        } catch (RuntimeException | AssertionError | OutOfMemoryError damaged) {
            CorruptionCheck.throwUnlessCorrupt(damaged, path);
            return setAside(damaged);
        }
    }

    private void checkLength() {
        if (Files.isRegularFile(path) && path.toFile().length() == 0 && !isBeingCreated(path)) {
            throw new IllegalStateException("it is empty");
        }
        Verification.checkLength(path);
    }

    /** Returns whether the first opening of a journal has not ended, so that it has never held a record. */
    static boolean isBeingCreated(Path journal) {
        return Files.exists(creationMarkOf(journal));
    }

    static Path creationMarkOf(Path journal) {
        return StorePath.beside(journal, ".creating");
    }

    /** Opens the file after a failed write, which may have ended within a block. */
    MVStore reopen() {
        try (FileChannel file = FileChannel.open(path, StandardOpenOption.WRITE)) {
            file.truncate(file.size() - file.size() % ChunkHeaders.BLOCK_BYTES);
        } catch (IOException unwritten) {
            throw new UncheckedIOException(unwritten);
        }
        try {
            return openVerified();
        } catch (RuntimeException failure) {
            showHiddenChunks(path);
            throw failure;
        }
    }

    private MVStore openVerified() {
        if (!Files.exists(path)) {
            MVStoreTool.compactCleanUp(path.toString()); // an interrupted compaction may have left only the copy
        }
        try {
            if (!Files.exists(path)) {
                PrivateFiles.createIfMissing(creationMarkOf(path));
                PrivateFiles.createIfMissing(path);
            }
        } catch (IOException uncreated) {
            throw new UncheckedIOException(uncreated);
        }
        long version = path.toFile().length() > 0 ? findWholeVersion() : 0;
        if (version > 0 && !isFoundWithoutSearch(version)) {
            openStore(path, RECOVERY_MODE).close(); // writes a header that names this version
        }
        MVStore store = openStore(path);
        try {
            checkEnd(version, store.getCurrentVersion(), /* wasClosed= */ true);
            store.setVersionsToKeep(JournalFile.VERSIONS_TO_KEEP);
            owner.claim(store, path);
            Owner.map(store).remove(Verification.COPIED);
            store.sync();
            if (version == 0 || isBeingCreated(path)) {
                finishCreation();
            }
            return store;
        } catch (Throwable failure) {
            store.closeImmediately();
            throw failure;
        }
    }

    private void finishCreation() {
        try {
            Files.deleteIfExists(creationMarkOf(path));
        } catch (IOException undeleted) {
            throw new UncheckedIOException(undeleted);
        }
        CompactCopy.forceDirectoryOf(path);
    }

    private boolean isFoundWithoutSearch(long version) {
        try {
            return read(openWithoutSearch(path), MVStore::getCurrentVersion) == version;
        } catch (RuntimeException | AssertionError | OutOfMemoryError misled) {
            CorruptionCheck.throwUnlessCorrupt(misled, path);
            return false;
        }
    }

    /**
     * Returns the header of the file; empty if MVStore is misled by an incomplete commit. Throws if the file is in use.
     */
    private Map<String, Object> readHeader() {
        try {
            return read(openWithoutSearch(path), MVStore::getStoreHeader);
        } catch (RuntimeException | AssertionError | OutOfMemoryError failure) {
            CorruptionCheck.throwUnlessCorrupt(failure, path);
            return Map.of();
        }
    }

    private static <T> T read(MVStore store, Function<MVStore, T> query) {
        try {
            return query.apply(store);
        } finally {
            store.closeImmediately();
        }
    }

    /** Returns the newest version that is whole, and hides the later ones. */
    private long findWholeVersion() {
        Map<String, Object> header = readHeader();
        ChunkHeaders found = new ChunkHeaders(path);
        chunks = found;

        long named = DataUtils.readHexLong(header, "version", 0);
        boolean wasClosed = header.containsKey("clean")
                && areHeadersEqual()
                && found.versions()
                        .subSet(named, false, named + MAX_UNFORCED_COMMITS, true)
                        .isEmpty();
        if (wasClosed) {
            checkEnd(named, read(openWithoutSearch(path), this::verify), /* wasClosed= */ true);
            return named;
        }
        long written = Math.max(
                named, found.versions().isEmpty() ? 0 : found.versions().last());
        long whole = hideUntilWhole(found, written);
        found.hide(whole, written);
        checkEnd(written, whole, /* wasClosed= */ false);
        if (whole < written) {
            // What was hidden may have been part of a stored value that looks like a chunk.
            read(openNewest(path), this::verify);
            LOG.warn(
                    "the last write to the journal {} is incomplete, and is left out; it was probably interrupted",
                    path);
        }
        return whole;
    }

    /**
     * Returns whether the two copies of the file's header are equal. If only one has been overwritten, MVStore combines
     * the version of the new one with the old one's mark of a closed file.
     */
    private boolean areHeadersEqual() {
        try (InputStream in = Files.newInputStream(path)) {
            return Arrays.equals(in.readNBytes(ChunkHeaders.BLOCK_BYTES), in.readNBytes(ChunkHeaders.BLOCK_BYTES));
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    private long hideUntilWhole(ChunkHeaders found, long written) {
        Throwable first = null;
        for (long version = written; version >= Math.max(0, written - MAX_UNFORCED_COMMITS); version--) {
            try {
                found.hide(version, written);
                return read(openNewest(path), this::verify);
            } catch (RuntimeException | AssertionError | OutOfMemoryError incomplete) {
                CorruptionCheck.throwUnlessCorrupt(incomplete, path);
                if (first == null) {
                    first = incomplete;
                }
            }
        }
        found.showAll(path);
        throw new IllegalStateException(String.valueOf(first), first);
    }

    /** Returns the version of a store, if it is whole and may be used by this node. */
    private long verify(MVStore store) {
        owner.check(store, path);
        Verification.checkContent(store);
        return store.getCurrentVersion();
    }

    private void showHiddenChunks(Path file) {
        if (chunks != null) {
            chunks.showAll(file);
        }
    }

    static Path lossMarkOf(Path journal) {
        return StorePath.beside(journal, ".incomplete");
    }

    /** Renames a damaged file, which is kept for analysis, and copies its readable records to a new one. */
    private MVStore setAside(Throwable damage) {
        Path aside = StorePath.beside(path, ".damaged-" + Instant.now().toEpochMilli());
        try {
            PrivateFiles.createIfMissing(lossMarkOf(path));
            CompactCopy.forceDirectoryOf(path);
            Files.move(path, aside);
        } catch (IOException unmoved) {
            throw new StorageException("the damaged journal " + path + " cannot be renamed: " + unmoved, unmoved);
        }
        MVStore store = openVerified();
        // A whole earlier version and the damaged newest one may each have records that the other lacks.
        copyIntactRecords(() -> openNewest(aside), store);
        showHiddenChunks(aside);
        copyIntactRecords(() -> openWithoutSearch(aside), store);
        store.commit();
        store.sync();
        LOG.error(
                "the journal {} is damaged, and was moved to {}: {}. {} batches of writes could be read, and the node"
                        + " requests the rest from other members",
                path,
                aside,
                damage.toString(),
                Generation.countRecords(store));
        return store;
    }

    /** Copies the records of each generation up to its first damaged one, which yields an older state of the topic. */
    private void copyIntactRecords(Supplier<MVStore> damaged, MVStore to) {
        MVStore from = null;
        try {
            from = damaged.get();
            for (Generation generation : Generation.allOf(from)) {
                copyIntactRecords(from, generation, to);
            }
        } catch (RuntimeException | AssertionError | OutOfMemoryError unreadable) {
            CorruptionCheck.checkHeap(unreadable, path);
            LOG.debug("the rest of {} cannot be read", path, unreadable);
        } finally {
            if (from != null) {
                from.closeImmediately();
            }
        }
    }

    private void copyIntactRecords(MVStore from, Generation generation, MVStore to) {
        try {
            Cursor<Long, byte[]> all = generation.recordsIn(from).cursor(null);
            for (long number = 0;
                    all.hasNext() && all.next() == number && RecordFormat.isWhole(all.getValue());
                    number++) {
                generation.recordsIn(to).putIfAbsent(number, all.getValue());
                if (to.getUnsavedMemory() > JournalFile.COMMIT_BYTES) {
                    to.commit();
                }
            }
        } catch (RuntimeException | AssertionError | OutOfMemoryError unreadable) {
            CorruptionCheck.checkHeap(unreadable, path);
            LOG.debug("the rest of {} cannot be read", generation, unreadable);
        }
    }
}
