package io.fluxgossip.mvstore;

import io.fluxgossip.model.StorageException;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.h2.mvstore.MVStore;
import org.slf4j.LoggerFactory;

/**
 * Opens the journal of a starting node. A node without a file of its own takes over the newest one of its cluster, as
 * after a change of its host name. It does not while another node runs in the directory: that one has newer data than
 * any unused file, which could bring deleted keys back.
 *
 * <p>The file keeps its name, and a note beside it names the node that has taken it over. So neither of the two ever
 * starts empty beside its data: each is refused while the other one runs.
 */
record JournalChoice(String cluster, String node, BooleanSupplier isClosing) {

    private static final String NOTE = ".user";

    private enum Use {
        UNUSED,
        IN_USE,
        OF_OTHER_CLUSTER
    }

    /** @param own the file with the name of this node, which need not exist */
    JournalFile open(Path own) {
        try {
            Files.createDirectories(own.toAbsolutePath().getParent());
            FileClaim.awaitClosingBeside(own);
            List<Path> others = Files.exists(own) ? List.of() : journalsBeside(own);
            for (Path other : others) {
                if (isTakenOverByThisNode(other)) {
                    return openAsItsOwner(other);
                }
            }
            Optional<Path> newest = newestUnused(others);
            return newest.isPresent() ? takeOver(newest.get(), own) : openAsItsOwner(own);
        } catch (IOException unreachable) {
            throw new StorageException("the journal " + own + " cannot be reached: " + unreachable, unreachable);
        }
    }

    private JournalFile openAsItsOwner(Path file) {
        return JournalFile.openForNode(file, cluster, MvStorage.nodeOf(file), isClosing);
    }

    /** Returns the journals in a directory, the one that was written last first. */
    private static List<Path> journalsBeside(Path file) throws IOException {
        try (Stream<Path> files = Files.list(file.toAbsolutePath().getParent())) {
            return files.filter(other ->
                            MvStorage.isJournal(other) && other.toFile().length() > 0)
                    .map(Path::toFile)
                    .sorted(Comparator.comparingLong(File::lastModified).reversed())
                    .map(File::toPath)
                    .toList();
        }
    }

    private boolean isTakenOverByThisNode(Path file) throws IOException {
        Path note = StorePath.beside(file, NOTE);
        return Files.isReadable(note) && Files.readString(note).equals(noteOfThisNode());
    }

    private String noteOfThisNode() {
        return node + " of cluster " + cluster + "\n";
    }

    private Optional<Path> newestUnused(List<Path> files) {
        List<Use> uses = files.stream().map(this::useOf).toList();
        return uses.contains(Use.IN_USE) || !uses.contains(Use.UNUSED)
                ? Optional.empty()
                : Optional.of(files.get(uses.indexOf(Use.UNUSED)));
    }

    /** A file that is damaged or unreadable counts as unused, so that its opening reports that. */
    private Use useOf(Path file) {
        try {
            return FileClaim.forTool(file, claim -> {
                try (MVStore store = Recovery.openNewest(file)) {
                    return Owner.read(store).cluster().equals(cluster) ? Use.UNUSED : Use.OF_OTHER_CLUSTER;
                } finally {
                    claim.release();
                }
            });
        } catch (RuntimeException | AssertionError | OutOfMemoryError unread) {
            return CorruptionCheck.isInUse(unread) ? Use.IN_USE : Use.UNUSED;
        }
    }

    private JournalFile takeOver(Path file, Path own) throws IOException {
        JournalFile journal;
        try {
            journal = openAsItsOwner(file);
        } catch (StorageException refused) {
            if (CorruptionCheck.isInUse(refused)) {
                return openAsItsOwner(own); // A node that started at the same moment was faster.
            }
            throw refused;
        }
        try {
            Path note = StorePath.beside(file, NOTE);
            PrivateFiles.createIfMissing(note);
            Files.writeString(note, noteOfThisNode());
        } catch (IOException unwritten) {
            journal.close();
            throw unwritten;
        }
        LoggerFactory.getLogger(JournalFile.class).info("{} has no journal of its own, and takes over {}", node, file);
        return journal;
    }
}
