package io.fluxgossip.node.topic;

import io.fluxgossip.Diff;
import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.node.codec.EntryCodec;
import io.fluxgossip.protocol.context.PendingWrite;
import io.fluxgossip.protocol.store.Store;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/** Computes the writes that make a topic equal to the source of {@link io.fluxgossip.Topic#mirror}. */
record Mirror<K, V>(Store store, EntryCodec<K, V> codec) {

    /** All rows are encoded before one is written. Deletes come first, since they make room. */
    List<PendingWrite> writesFor(Diff<K, V> diff) {
        Set<Bytes> gone = new LinkedHashSet<>();
        if (diff.reset()) {
            store.keys().forEachRemaining(gone::add);
        }
        diff.removed().forEach(key -> gone.add(codec.encodeKey(key)));
        List<PendingWrite> puts = new ArrayList<>();
        for (Map.Entry<K, V> row : diff.put().entrySet()) {
            PendingWrite put = codec.write(row);
            gone.remove(put.key());
            Entry held = store.get(put.key());
            if (held == null || !held.isShown() || !Objects.equals(held.value(), put.value())) {
                puts.add(put);
            }
        }
        return Stream.concat(
                        gone.stream().filter(this::hasValue).map(key -> new PendingWrite(key, null)), puts.stream())
                .toList();
    }

    private boolean hasValue(Bytes key) {
        Entry held = store.get(key);
        return held != null && !held.isTombstone();
    }
}
