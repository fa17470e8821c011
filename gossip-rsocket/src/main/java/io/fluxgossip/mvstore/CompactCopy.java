package io.fluxgossip.mvstore;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import org.h2.mvstore.MVStore;
import org.slf4j.LoggerFactory;

/**
 * A compact copy of a journal's file, which replaces that file when most of it is unused. MVStore's own copying leaves
 * a thread and its file behind if the disk is full, and does not keep the permissions.
 */
final class CompactCopy implements AutoCloseable {

    /** The ending by which MVStore, too, recognizes an unfinished copy. */
    private static final String ENDING = ".tempFile";

    private final Path original;
    private final Path copy;
    private final MVStore store;

    /** Creates an empty copy that has the permissions, the group and the owner of the original. */
    private CompactCopy(Path path) throws IOException {
        original = path.toRealPath();
        copy = pathOf(original);
        Files.deleteIfExists(copy);
        PrivateFiles.createIfMissing(copy);
        try {
            copyAccessRights();
            store = new MVStore.Builder()
                    .fileName(copy.toString())
                    .compress()
                    .autoCommitDisabled()
                    .open();
        } catch (IOException | RuntimeException failure) {
            Files.deleteIfExists(copy);
            throw failure;
        }
    }

    /** Closes a store, and gives its path to a copy. After a failure the file remains as it was. */
    static void replace(Path path, MVStore store) throws IOException {
        try (CompactCopy copy = new CompactCopy(path)) {
            Owner.map(copy.store).putAll(Owner.map(store));
            Owner.map(copy.store).put(Verification.COPIED, String.valueOf(Generation.countRecords(store)));
            Generation.allOf(store)
                    .forEach(generation ->
                            generation.recordsIn(store).forEach(generation.recordsIn(copy.store)::append));
            copy.finish();
            store.close();
            copy.replaceOriginal();
        }
    }

    /** Like {@link #replace}, for a store whose file has lost its name. Such a file stays readable while it is open. */
    static void restore(Path path, MVStore store) {
        try {
            PrivateFiles.createIfMissing(path);
            replace(path, store);
        } catch (IOException failure) {
            throw new UncheckedIOException("it was deleted, and cannot be restored: " + failure, failure);
        }
    }

    static Path pathOf(Path original) {
        return StorePath.beside(original, ENDING);
    }

    /** Deletes the copy that a killed process has left. The caller must have the original open. */
    static void deleteUnfinished(Path path) throws IOException {
        Files.deleteIfExists(pathOf(path.toRealPath()));
    }

    private void copyAccessRights() throws IOException {
        PosixFileAttributeView rights = Files.getFileAttributeView(copy, PosixFileAttributeView.class);
        if (rights != null) {
            PosixFileAttributes wanted = Files.readAttributes(original, PosixFileAttributes.class);
            rights.setPermissions(wanted.permissions());
            rights.setGroup(wanted.group());
            rights.setOwner(wanted.owner());
        }
    }

    /** Writes the copy to the disk completely. */
    private void finish() {
        store.commit();
        store.sync();
        store.close();
    }

    private void replaceOriginal() throws IOException {
        Files.move(copy, original, StandardCopyOption.ATOMIC_MOVE);
        forceDirectoryOf(original);
    }

    /** Deletes the copy, unless it has replaced the original. */
    @Override
    public void close() throws IOException {
        store.closeImmediately();
        Files.deleteIfExists(copy);
    }

    /** Makes the name of a new file survive a power failure, on the systems that allow that. */
    static void forceDirectoryOf(Path file) {
        try (FileChannel directory = FileChannel.open(file.toAbsolutePath().getParent())) {
            directory.force(true);
        } catch (IOException unsupported) {
            LoggerFactory.getLogger(JournalFile.class)
                    .debug("the directory of {} cannot be forced: {}", file, unsupported.toString());
        }
    }
}
