package io.fluxgossip.mvstore;

import java.nio.file.Path;
import org.h2.store.fs.FilePath;

/**
 * Decides which file a user's path means. H2 removes a leading {@code file:} and expands a leading {@code ~}, so that
 * is where stored data is. All other operations on the file have to use the same place.
 */
final class StorePath {

    private StorePath() {}

    /** Returns a path that means the same file to H2 and to the JDK. */
    static Path of(Path named) {
        Path ofH2 = Path.of(FilePath.get(named.toString()).toString());
        // An absolute path has no prefix that H2 would rewrite once more.
        return ofH2.equals(named) ? named : ofH2.toAbsolutePath();
    }

    /** Returns the path of a file that belongs to a journal, and has its name with a further ending. */
    static Path beside(Path journal, String ending) {
        return journal.resolveSibling(journal.getFileName() + ending);
    }
}
