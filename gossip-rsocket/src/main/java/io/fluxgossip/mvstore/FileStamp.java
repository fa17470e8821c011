package io.fluxgossip.mvstore;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Objects;
import java.util.Optional;

/** Remembers the attributes of a file after each write of this process, to notice what other programs do to it. */
final class FileStamp {

    /** The state of the file, compared with the last write of this process. */
    enum State {
        UNTOUCHED,

        /** The name leads to no file, or to another one. The open file is whole. */
        UNLINKED,

        /** The open file may have been written to. */
        MODIFIED
    }

    private final Path path;
    private BasicFileAttributes known;

    /** A network file system may set the time of a write later. */
    private boolean isTimeReliable = true;

    FileStamp(Path path) {
        this.path = path;
        this.known = read().orElseThrow();
    }

    /** Returns nothing if there is no such file. */
    private Optional<BasicFileAttributes> read() {
        try {
            return Optional.of(Files.readAttributes(path, BasicFileAttributes.class));
        } catch (NoSuchFileException deleted) {
            return Optional.empty();
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    private Optional<BasicFileAttributes> readIfSameFile() {
        return read().filter(now -> Objects.equals(now.fileKey(), known.fileKey()));
    }

    /** Takes the file that has the name now as this process's own. */
    void renew() {
        known = read().orElse(known);
    }

    void onWritten() {
        known = readIfSameFile().orElse(known);
    }

    State check() {
        return readIfSameFile()
                .map(now -> differs(now) ? State.MODIFIED : State.UNTOUCHED)
                .orElse(State.UNLINKED);
    }

    private boolean differs(BasicFileAttributes now) {
        return now.size() != known.size()
                || (isTimeReliable && !now.lastModifiedTime().equals(known.lastModifiedTime()));
    }

    /** Records that a modified file had the same records as before, so that only its size counts from now on. */
    void onFalseAlarm() {
        isTimeReliable = false;
    }
}
