package io.fluxgossip.mvstore;

import java.io.File;
import java.util.function.Supplier;
import org.h2.mvstore.FileStore;

/** Measures an MVStore file and its disk. */
record StoreSizes(File path, Supplier<FileStore<?>> store) implements DiskRoom.Sizes {

    /** A file system that reports no size has enough. */
    @Override
    public long freeOnDisk() {
        long usable = path.getUsableSpace();
        return usable == 0 && path.getTotalSpace() == 0 ? Integer.MAX_VALUE : usable;
    }

    @Override
    public long file() {
        return store.get().size();
    }

    @Override
    public long chunks() {
        return file() * store.get().getFillRate() / 100;
    }

    @Override
    public long used() {
        return chunks() * store.get().getChunksFillRate() / 100;
    }
}
