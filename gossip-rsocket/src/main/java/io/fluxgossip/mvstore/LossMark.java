package io.fluxgossip.mvstore;

import io.fluxgossip.model.StorageException;
import io.fluxgossip.storage.Storage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** The file by which {@link Recovery} says that a journal has lost records. */
record LossMark(Path journal) {

    /** See {@link Storage.Journal#loss}. */
    Optional<String> describe() {
        Path mark = Recovery.lossMarkOf(journal);
        return Files.exists(mark)
                ? Optional.of("the journal " + journal
                        + " was damaged, and no member has refilled it. Start a member that has the entries, or"
                        + " restore a backup. To go on with what is left, delete " + mark + " and restart this node")
                : Optional.empty();
    }

    void delete() {
        try {
            Files.deleteIfExists(Recovery.lossMarkOf(journal));
        } catch (IOException undeleted) {
            throw new StorageException(
                    "the mark of the journal " + journal + " cannot be deleted: " + undeleted, undeleted);
        }
    }
}
