package io.fluxgossip.mvstore;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Path;
import java.util.Objects;
import org.h2.store.fs.FileBaseDefault;
import org.h2.store.fs.FilePath;
import org.h2.store.fs.FilePathWrapper;
import org.h2.store.fs.disk.FilePathDisk;
import org.jspecify.annotations.Nullable;

/** A file system for MVStore that reports each write, truncation and sync of the journals in one directory. */
public final class RecordingFiles extends FilePathWrapper {

    /** A write of bytes at a position; without bytes, a truncation to that length. */
    record Write(long position, ByteBuffer bytes) {}

    /** Follows the calls to a file. */
    interface Listener {
        void beforeWrite(Write write) throws IOException;

        /** The file has been opened or forced, so the disk has all of it. */
        void onDisk(Path file) throws IOException;

        default void beforeRead() {}
    }

    // MVStore creates further instances by reflection.
    private static String scheme = "";
    private static @Nullable Listener listener;

    /** Returns a directory whose journals are reported until the next call. */
    static Path in(Path parent, Listener newListener) {
        scheme = parent + "/recorded";
        listener = newListener;
        FilePath.register(new RecordingFiles());
        return Path.of(scheme + ":");
    }

    @Override
    public String getScheme() {
        return scheme;
    }

    @Override
    protected FilePath unwrap(String path) {
        return new FilePathDisk().getPath(path);
    }

    @Override
    public FilePath getParent() {
        return getBase().getParent();
    }

    @Override
    public FileChannel open(String mode) throws IOException {
        FileChannel file = getBase().open(mode);
        if (!name.endsWith(".mv") || mode.equals("r")) {
            return file;
        }
        Listener target = Objects.requireNonNull(listener);
        target.onDisk(Path.of(name));
        return new FileBaseDefault() {
            @Override
            public synchronized int write(ByteBuffer bytes, long position) throws IOException {
                target.beforeWrite(new Write(
                        position,
                        ByteBuffer.allocate(bytes.remaining())
                                .put(bytes.duplicate())
                                .flip()));
                return file.write(bytes, position);
            }

            @Override
            protected void implTruncate(long size) throws IOException {
                target.beforeWrite(new Write(size, ByteBuffer.allocate(0)));
                file.truncate(size);
            }

            @Override
            public void force(boolean metadata) throws IOException {
                target.onDisk(Path.of(name));
            }

            @Override
            public long size() throws IOException {
                return file.size();
            }

            @Override
            public synchronized int read(ByteBuffer into, long position) throws IOException {
                target.beforeRead();
                return file.read(into, position);
            }

            @Override
            public FileLock tryLock(long position, long size, boolean shared) throws IOException {
                return file.tryLock(position, size, shared);
            }

            @Override
            protected void implCloseChannel() throws IOException {
                file.close();
            }
        };
    }
}
