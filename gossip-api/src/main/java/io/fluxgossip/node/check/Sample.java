package io.fluxgossip.node.check;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.CodecException;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.internal.Names;
import io.fluxgossip.node.codec.EntryCodec;
import io.fluxgossip.protocol.store.Store;
import java.util.Iterator;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The result of decoding some of the values that other nodes have written to a topic.
 *
 * @param own the number of this node's own values that were passed over
 * @param firstError empty if all are readable
 */
record Sample(int own, int size, int unreadable, String firstError) {

    static final Sample EMPTY = new Sample(0, 0, 0, "");

    /** Number of values that are decoded, however large they are. */
    private static final int MIN_SIZE = 5;

    private static final int MAX_SIZE = 100;
    private static final int MAX_ELEMENTS_OF_SET = 10;

    /** A sample that has its smallest size ends at this many bytes. */
    private static final int MAX_BYTES = 1 << 20;

    /** Number of keys after which the search for values of other nodes ends. */
    private static final int MAX_VISITED = 100_000;

    private static final int MAX_ERROR_CHARS = 500;

    /** Runs the application's codecs. Keys come in the order of their hashes, so the first ones are a fair choice. */
    static Sample of(Store store, EntryCodec<?, ?> codec, NodeId self) {
        Sample sample = EMPTY;
        long bytes = 0;
        Iterator<Bytes> keys = store.keys();
        for (int visited = 0; visited < MAX_VISITED && keys.hasNext() && !sample.isFullAt(bytes); visited++) {
            Entry entry = store.get(keys.next());
            if (entry == null || !entry.isShown() || codec.isForeign(entry)) {
                continue;
            }
            if (entry.origin().life().equals(self)) {
                sample = new Sample(sample.own + 1, sample.size, sample.unreadable, sample.firstError);
            } else {
                bytes += entry.payloadBytes();
                for (Optional<CodecException> error :
                        codec.tryDecode(entry, Math.min(MAX_ELEMENTS_OF_SET, MAX_SIZE - sample.size))) {
                    sample = sample.with(error.orElse(null));
                }
            }
        }
        return sample;
    }

    private boolean isFullAt(long bytes) {
        return size >= (bytes < MAX_BYTES ? MAX_SIZE : MIN_SIZE);
    }

    private Sample with(@Nullable CodecException error) {
        if (error == null) {
            return new Sample(own, size + 1, unreadable, firstError);
        }
        String text = Names.onOneLine(String.valueOf(error.getMessage()));
        return new Sample(
                own,
                size + 1,
                unreadable + 1,
                unreadable > 0 ? firstError : text.substring(0, Math.min(text.length(), MAX_ERROR_CHARS)));
    }

    boolean hasOnlyUnreadable() {
        return size > 0 && unreadable == size;
    }

    /** One bad value must not block a start. */
    boolean isMostlyUnreadable() {
        return unreadable > 1 && 2 * unreadable > size;
    }

    boolean isMostlyUnreadableWithOwn() {
        return isMostlyUnreadable() && 2 * unreadable > size + own;
    }

    Optional<String> fault() {
        return unreadable == 0
                ? Optional.empty()
                : Optional.of(unreadable + " of " + size + " sampled values are unreadable (first error: " + firstError
                        + ")");
    }
}
