package io.fluxgossip.mvstore;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import org.slf4j.LoggerFactory;

/** Keeps the files of a store from other users, on the systems that have POSIX permissions. */
final class PrivateFiles {

    private static final Set<PosixFilePermission> OWNER_ONLY = PosixFilePermissions.fromString("rw-------");

    private PrivateFiles() {}

    /** Opens a file for writing. A missing one is created so that only its owner can open it. */
    static FileChannel open(Path file) throws IOException {
        Set<StandardOpenOption> options = Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        return file.getFileSystem().supportedFileAttributeViews().contains("posix")
                ? FileChannel.open(file, options, PosixFilePermissions.asFileAttribute(OWNER_ONLY))
                : FileChannel.open(file, options);
    }

    static void createIfMissing(Path file) throws IOException {
        if (!Files.exists(file)) {
            open(file).close();
        }
    }

    /** Restricts a file that every user can read. Rights that were given to a group alone are taken as intended. */
    static void restrictIfPublic(Path file) {
        PosixFileAttributeView rights = Files.getFileAttributeView(file, PosixFileAttributeView.class);
        try {
            if (rights != null && rights.readAttributes().permissions().contains(PosixFilePermission.OTHERS_READ)) {
                rights.setPermissions(OWNER_ONLY);
            }
        } catch (IOException notOwner) {
            LoggerFactory.getLogger(JournalFile.class)
                    .warn(
                            "every user can read the journal {}, and this one cannot change that: {}",
                            file,
                            notOwner.toString());
        }
    }
}
