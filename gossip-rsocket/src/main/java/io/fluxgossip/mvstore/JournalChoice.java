package io.fluxgossip.mvstore;

import io.fluxgossip.model.StorageException;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;
import org.h2.mvstore.MVStore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the journal of a starting node. A node without a file of its own takes over the newest one of its cluster, as
 * after a change of its host name. It does not while another node runs in the directory: that one has newer data than
 * any unused file, which could bring deleted keys back.
 *
 * <p>The node takes a copy, so the former user can start again, also at the same time. An empty file marks the original
 * as copied. If its user has not started again by the next takeover in the directory, the original is deleted.
 */
record JournalChoice(String cluster, String node, BooleanSupplier isClosing) {

    private static final Logger LOG = LoggerFactory.getLogger(JournalFile.class);

    private enum Use {
        /** The file names this cluster, and no node has it open. */
        UNUSED,
        IN_USE,
        /** The file has no data of this cluster. */
        UNRELATED,
        /** The file may be of this cluster. */
        UNREADABLE
    }

    /** @param own the file with the name of this node, which need not exist */
    JournalFile open(Path own) {
        try {
            Files.createDirectories(own.toAbsolutePath().getParent());
            FileClaim.awaitClosingBeside(own);
            FileClaim turn = FileClaim.awaitTurnToOpen(own);
            try {
                if (!Files.exists(own)) {
                    takeOverNewest(own);
                }
                return openAsItsOwner(own);
            } finally {
                turn.release();
            }
        } catch (IOException unreachable) {
            throw new StorageException("the journal " + own + " cannot be reached: " + unreachable, unreachable);
        }
    }

    private JournalFile openAsItsOwner(Path file) throws IOException {
        Files.deleteIfExists(copiedMarkOf(file));
        return JournalFile.openForNode(file, cluster, MvStorage.nodeOf(file), isClosing);
    }

    private static Path copiedMarkOf(Path journal) {
        return StorePath.beside(journal, ".copied");
    }

    /** A tool that writes to a journal leaves the mark, which is older than the file then. */
    private static boolean isCopied(Path journal) {
        File mark = copiedMarkOf(journal).toFile();
        return mark.exists() && mark.lastModified() >= journal.toFile().lastModified();
    }

    private void takeOverNewest(Path own) throws IOException {
        Map<Path, Use> uses = new LinkedHashMap<>();
        journalsBeside(own).forEach(file -> uses.put(file, useOf(file)));
        uses.values().removeIf(Use.UNRELATED::equals);
        if (uses.isEmpty() || uses.containsValue(Use.IN_USE)) {
            return;
        }
        Path newest = uses.keySet().iterator().next();
        if (uses.remove(newest) == Use.UNREADABLE) {
            PrivateFiles.createIfMissing(Recovery.lossMarkOf(own));
            LOG.error(
                    "{} has no journal of its own, and {} may be that of its cluster, but cannot be read. To keep what"
                            + " is left in that file, start a node with the name {}",
                    node,
                    newest,
                    MvStorage.nodeOf(newest));
            return;
        }
        try (JournalFile original = openAsItsOwner(newest)) {
            for (Path older : uses.keySet()) {
                // After a loss, an older file may have the only copy of some entries.
                if (uses.get(older) == Use.UNUSED
                        && isCopied(older)
                        && original.loss().isEmpty()) {
                    delete(older);
                }
            }
            original.copyTo(own, node);
        }
        PrivateFiles.createIfMissing(copiedMarkOf(newest));
        LOG.info("{} has no journal of its own, and takes over a copy of {}", node, newest);
    }

    private static void delete(Path journal) throws IOException {
        for (Path file :
                List.of(journal, Recovery.lossMarkOf(journal), FileClaim.lockFileOf(journal), copiedMarkOf(journal))) {
            Files.deleteIfExists(file);
        }
        LOG.info("the journal {} was deleted: it had been taken over, and its node has not started since", journal);
    }

    /** Returns the journals in a directory, the newest first. Those that were copied come after all others. */
    private static List<Path> journalsBeside(Path file) throws IOException {
        try (Stream<Path> files = Files.list(file.toAbsolutePath().getParent())) {
            return files.filter(other -> MvStorage.isJournal(other) && Files.isRegularFile(other))
                    .sorted(Comparator.comparing(JournalChoice::isCopied)
                            .thenComparing(
                                    Path::toFile,
                                    Comparator.comparingLong(File::lastModified).reversed()))
                    .toList();
        }
    }

    private Use useOf(Path file) {
        if (Recovery.isBeingCreated(file)) {
            return Use.UNRELATED;
        }
        // Each way of opening can be misled by an interrupted write.
        Use use = useOf(file, Recovery::openNewest);
        return use == Use.UNREADABLE ? useOf(file, Recovery::openWithoutSearch) : use;
    }

    private Use useOf(Path file, Function<Path, MVStore> opening) {
        try {
            return FileClaim.forTool(file, claim -> {
                try (MVStore store = opening.apply(file)) {
                    boolean isOfCluster = !Owner.isOfOtherProgram(store, file)
                            && Owner.read(store).cluster().equals(cluster);
                    return isOfCluster ? Use.UNUSED : Use.UNRELATED;
                } finally {
                    claim.release();
                }
            });
        } catch (RuntimeException | AssertionError | OutOfMemoryError unread) {
            return CorruptionCheck.isInUse(unread) ? Use.IN_USE : Use.UNREADABLE;
        }
    }
}
