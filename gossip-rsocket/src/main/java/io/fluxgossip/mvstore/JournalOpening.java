package io.fluxgossip.mvstore;

import io.fluxgossip.model.StorageException;
import io.fluxgossip.storage.Storage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.h2.mvstore.MVStore;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Claims and opens a {@link JournalFile}, for a node or a tool. All methods block. */
final class JournalOpening {

    private static final Logger LOG = LoggerFactory.getLogger(JournalFile.class);

    private JournalOpening() {}

    /** Opens or creates the file for a tool. */
    static JournalFile forTool(Path path, String cluster, String node) {
        try {
            Files.createDirectories(path.toAbsolutePath().getParent());
        } catch (IOException unreachable) {
            throw new StorageException("the journal " + path + " cannot be reached: " + unreachable, unreachable);
        }
        return FileClaim.forTool(path, claim -> recover(path, List.of(claim), Reserve.NONE, Owner.of(cluster, node)));
    }

    /** See {@link Storage#open} and {@link FileClaim#forNode}. */
    static JournalFile forNode(Path path, Owner owner, BooleanSupplier isClosing) {
        try {
            FileClaim directory = FileClaim.ofDirectory(path, isClosing);
            try {
                Reserve reserve = Reserve.beside(path);
                reserve.lend(reserve.heldBytes());
                new JournalChoice(owner, path).adopt();
                return FileClaim.forNode(
                        path, isClosing, claim -> recover(path, List.of(claim, directory), reserve, owner));
            } catch (IOException | RuntimeException | Error failure) {
                directory.release();
                throw failure;
            }
        } catch (IOException unreachable) {
            throw new StorageException("the journal " + path + " cannot be reached: " + unreachable, unreachable);
        }
    }

    private static JournalFile recover(Path path, List<FileClaim> claims, Reserve reserve, Owner owner) {
        if (Files.isRegularFile(path)) {
            PrivateFiles.restrictIfPublic(path);
        }
        JournalFile journal = new JournalFile(path, claims, reserve, owner, new Recovery(path, owner).open());
        try {
            CompactCopy.deleteUnfinished(path);
            Files.deleteIfExists(JournalChoice.copiedMarkOf(path));
        } catch (IOException undeleted) {
            LOG.warn("an outdated file beside the journal {} cannot be deleted: {}", path, undeleted.toString());
        }
        return journal;
    }

    /** Opens and verifies the file for reading only. It is never changed, even if it is damaged. */
    static JournalFile forReading(Path path) {
        if (!Files.isRegularFile(path)) {
            throw new StorageException("there is no journal " + path);
        }
        if (path.toFile().length() == 0) {
            throw new StorageException("the journal " + path + " is empty");
        }
        return FileClaim.forTool(path, claim -> openVerified(path, claim));
    }

    private static JournalFile openVerified(Path path, FileClaim claim) {
        @Nullable MVStore store = null;
        try {
            store = Recovery.openNewest(path);
            Verification.checkLength(path);
            Recovery.checkEnd(Recovery.headerVersion(store), store.getCurrentVersion(), Recovery.wasClosed(store));
            Owner owner = Owner.read(store);
            Verification.checkContent(store);
            return new JournalFile(path, List.of(claim), Reserve.NONE, owner, store);
        } catch (RuntimeException | AssertionError | OutOfMemoryError damaged) {
            if (store != null) {
                store.closeImmediately();
            }
            CorruptionCheck.throwUnlessCorrupt(damaged, path);
            throw new StorageException(
                    "the journal " + path + " is damaged: " + damaged.getMessage()
                            + ". A node that starts with it keeps what can be read",
                    damaged);
        }
    }
}
