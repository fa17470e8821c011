package io.fluxgossip.mvstore;

import io.fluxgossip.model.StorageException;
import io.fluxgossip.rsocket.wire.Origins;
import io.fluxgossip.storage.Storage;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.function.Supplier;
import org.h2.mvstore.MVMap;
import org.h2.mvstore.MVStore;

/** Reads one record at a time by its number, so it needs little heap, and other topics may be written meanwhile. */
final class StoredRecords implements Iterator<Storage.Entry> {

    private final Path path;
    private final Supplier<MVStore> store;
    private final Origins origins = new Origins();
    private final Deque<Generation> generations;
    private long number;

    /** @param store provides the current store, which may be opened again between two records */
    StoredRecords(Path path, Supplier<MVStore> store, List<Generation> generations) {
        this.path = path;
        this.store = store;
        this.generations = new ArrayDeque<>(generations);
    }

    static StorageException notRead(Path path, Error failure) {
        return new StorageException("the journal " + path + " cannot be read: " + failure, failure);
    }

    @Override
    public boolean hasNext() {
        return !generations.isEmpty();
    }

    @Override
    public Storage.Entry next() {
        try {
            return readNext();
        } catch (Error failure) {
            throw notRead(path, failure);
        }
    }

    private Storage.Entry readNext() {
        Generation generation = generations.element();
        MVMap<Long, byte[]> records = generation.recordsIn(store.get());
        byte[] bytes = records.get(number);
        if (bytes == null || !RecordFormat.isWhole(bytes)) {
            throw new StorageException(
                    "record " + number + " of topic '" + generation.topic() + "' in " + path + " is damaged");
        }
        number++;
        if (RecordFormat.needsSpacer(bytes)
                && Arrays.equals(records.get(number), RecordFormat.spacer(generation.topic()))) {
            number++;
        }
        if (number == records.sizeAsLong()) {
            generations.remove();
            number = 0;
        }
        return new Storage.Entry(RecordFormat.read(generation.number(), bytes, origins), bytes.length);
    }

    /** Reads on to the last record of a batch, and returns whether there is one. */
    boolean findEndOfBatch() {
        while (hasNext()) {
            if (next().record().state().last()) {
                return true;
            }
        }
        return false;
    }
}
