package io.fluxgossip.mvstore;

import io.fluxgossip.model.StorageException;
import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.stream.Stream;
import org.h2.mvstore.DataUtils;
import org.h2.mvstore.MVStoreException;

/**
 * Distinguishes a damaged journal from one that cannot be read at the moment. MVStore reports both as read errors, but
 * a lock, a lack of file descriptors or a failing disk do not prove that the file is damaged.
 */
final class CorruptionCheck {

    /** Free heap in which every allocation for an intact page would have succeeded. */
    private static final long AMPLE_HEAP_BYTES = 64 << 20;

    private CorruptionCheck() {}

    /**
     * Throws unless the failure shows that the content of the file is damaged.
     *
     * @throws StorageException that says what else is wrong; the file has to stay as it is
     */
    static void throwUnlessCorrupt(Throwable failure, Path path) {
        if (failure instanceof StorageException refused) {
            throw refused;
        }
        checkHeap(failure, path);
        if (failure instanceof MVStoreException refused) {
            checkCode(refused, path);
        }
        boolean isOfDisk = Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .anyMatch(cause -> cause instanceof IOException && !(cause instanceof EOFException));
        if (isOfDisk || (Files.exists(path) && !(Files.isReadable(path) && Files.isWritable(path)))) {
            throw new StorageException("the journal " + path + " cannot be read and written: " + failure, failure);
        }
    }

    /**
     * Throws if the failure comes from a full heap. An {@link OutOfMemoryError} in spite of ample heap comes from a
     * damaged page, in which MVStore has found an arbitrary length.
     */
    static void checkHeap(Throwable failure, Path path) {
        Runtime jvm = Runtime.getRuntime();
        if (failure instanceof OutOfMemoryError
                && jvm.maxMemory() - jvm.totalMemory() + jvm.freeMemory() < AMPLE_HEAP_BYTES) {
            throw new StorageException("the journal " + path + " cannot be read: " + failure, failure);
        }
    }

    /** Returns whether a file could not be opened because a node or a tool has it open. */
    static boolean isInUse(Throwable failure) {
        return failure.getCause() instanceof FileClaim.InUseException
                || (failure instanceof MVStoreException refused
                        && refused.getErrorCode() == DataUtils.ERROR_FILE_LOCKED);
    }

    private static void checkCode(MVStoreException failure, Path path) {
        switch (failure.getErrorCode()) {
            case DataUtils.ERROR_FILE_LOCKED -> throw FileClaim.inUse(path);
            case DataUtils.ERROR_UNSUPPORTED_FORMAT ->
                throw new StorageException("the journal " + path + " was written by a newer MVStore: " + failure);
            case DataUtils.ERROR_CLOSED, DataUtils.ERROR_WRITING_FAILED ->
                throw new StorageException("the journal " + path + " cannot be read and written: " + failure, failure);
            default -> {
                // The content may be damaged.
            }
        }
    }
}
