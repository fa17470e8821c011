package io.fluxgossip.mvstore;

import io.fluxgossip.model.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.h2.mvstore.MVStore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the journal of a starting node in its directory, and gives it the name of that node. A directory belongs to one
 * node, whatever its name. Older directories may have the files of several nodes, and files that are marked as copied,
 * whose successors have the newer state. No file with data is deleted.
 *
 * @param own the file with the name of the node, which need not exist
 */
record JournalChoice(Owner owner, Path own) {

    private static final Logger LOG = LoggerFactory.getLogger(JournalFile.class);

    private enum Content {
        /** The file is of another cluster or program, or has never been opened completely. */
        FOREIGN,
        EMPTY,
        /** The file has records of this cluster, or is too damaged to tell. */
        RECORDS
    }

    /** The caller must have claimed the directory. */
    void adopt() throws IOException {
        List<Path> journals;
        try (Stream<Path> files = Files.list(own.toAbsolutePath().getParent())) {
            journals = files.filter(file -> MvStorage.isJournal(file) && Files.isRegularFile(file))
                    .map(file -> own.resolveSibling(file.getFileName()))
                    .sorted()
                    .toList();
        }
        journals.forEach(FileClaim::requireUnused);
        if (journals.contains(own) && !isCopied(own) && !Recovery.isBeingCreated(own)) {
            return;
        }
        List<Path> related = journals.stream()
                .filter(file -> contentOf(file) != Content.FOREIGN)
                .toList();
        List<Path> current = prefer(related, file -> !isCopied(file));
        List<Path> candidates = prefer(current, file -> contentOf(file) == Content.RECORDS);
        if (candidates.size() > 1 && contentOf(candidates.getFirst()) == Content.RECORDS) {
            throw new StorageException("node " + owner.node() + " cannot tell which of " + candidates
                    + " is its journal. Move all but the one that was in use last to another directory");
        }
        if (!candidates.isEmpty() && !candidates.getFirst().equals(own)) {
            rename(candidates.getFirst());
        }
    }

    /** Returns the files that pass a test; all if none does. */
    private static List<Path> prefer(List<Path> files, Predicate<Path> test) {
        List<Path> passed = files.stream().filter(test).toList();
        return passed.isEmpty() ? files : passed;
    }

    static Path copiedMarkOf(Path journal) {
        return StorePath.beside(journal, ".copied");
    }

    private static boolean isCopied(Path journal) {
        return Files.exists(copiedMarkOf(journal));
    }

    /** After a crash between any two steps, the next start chooses the same file. */
    private void rename(Path journal) throws IOException {
        if (Files.exists(own) && !Recovery.isBeingCreated(own)) {
            Path outdated = StorePath.beside(own, ".outdated-" + Instant.now().toEpochMilli());
            Files.move(own, outdated);
            LOG.warn("{} was copied to {}, and is set aside as {}", own, journal, outdated);
        }
        for (Path left : List.of(own, copiedMarkOf(own), Recovery.creationMarkOf(own))) {
            Files.deleteIfExists(left);
        }
        if (Files.exists(Recovery.lossMarkOf(journal))) {
            PrivateFiles.createIfMissing(Recovery.lossMarkOf(own));
        }
        CompactCopy.deleteUnfinished(journal);
        Files.move(journal, own, StandardCopyOption.ATOMIC_MOVE);
        CompactCopy.forceDirectoryOf(own);
        for (Path left : List.of(Recovery.lossMarkOf(journal), FileClaim.lockFileOf(journal), copiedMarkOf(journal))) {
            Files.deleteIfExists(left);
        }
        LOG.info("{} continues with the journal {}, and has renamed it", owner.node(), journal);
    }

    /** Each way of opening can be misled by an interrupted write. */
    private Content contentOf(Path file) {
        if (Recovery.isBeingCreated(file)) {
            return Content.FOREIGN;
        }
        boolean isEmpty = false;
        for (Function<Path, MVStore> opening :
                List.<Function<Path, MVStore>>of(Recovery::openWithoutSearch, Recovery::openNewest)) {
            try (MVStore store = opening.apply(file)) {
                if (Owner.isOfOtherProgram(store, file)
                        || !Owner.read(store).cluster().equals(owner.cluster())) {
                    return Content.FOREIGN;
                }
                owner.check(store, file);
                if (Generation.countRecords(store) > 0) {
                    return Content.RECORDS;
                }
                isEmpty = true;
            } catch (RuntimeException | AssertionError | OutOfMemoryError unread) {
                CorruptionCheck.throwUnlessCorrupt(unread, file);
            }
        }
        return isEmpty ? Content.EMPTY : Content.RECORDS;
    }
}
