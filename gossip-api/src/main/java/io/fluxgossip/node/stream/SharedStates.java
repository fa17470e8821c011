package io.fluxgossip.node.stream;

import io.fluxgossip.Snapshot;
import io.fluxgossip.model.Entry;
import io.fluxgossip.node.codec.EntryCodec;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;

/**
 * Decodes the states of a topic once for all subscribers of equal streams. The first subscriber that needs a state
 * decodes it on its own thread, so nothing is decoded without demand. The others give their threads back meanwhile.
 */
public final class SharedStates<K, V> {

    private final EntryCodec<K, V> codec;

    /** The decoders that have subscribers, by the identity of their stream. Guarded by this object. */
    private final Map<Object, Decoder<K, V>> decoders = new HashMap<>();

    public SharedStates(EntryCodec<K, V> codec) {
        this.codec = codec;
    }

    /** Returns a stream whose subscribers share a decoder with those of all streams that have an equal identity. */
    public <T> Flux<T> flux(Object identity, Function<Decoder<K, V>, Flux<T>> stream) {
        return Flux.using(() -> acquire(identity), stream, decoder -> release(identity, decoder));
    }

    private synchronized Decoder<K, V> acquire(Object identity) {
        Decoder<K, V> decoder = decoders.computeIfAbsent(identity, first -> new Decoder<>(codec));
        decoder.subscriberCount++;
        return decoder;
    }

    private synchronized void release(Object identity, Decoder<K, V> decoder) {
        decoder.subscriberCount--;
        if (decoder.subscriberCount == 0) {
            decoders.remove(identity);
        }
    }

    /** A decoded state, and the decoder that has produced it, which is only copied from then on. */
    private record Decoded<K, V>(EncodedSnapshot snapshot, Rows<K, V> rows, StateDecoder<K, V> decoder) {}

    /**
     * Keeps the newest decoded state, and derives each other one from it, so that an entry that has not changed keeps
     * its objects. Subscribers take turns through {@link #tryAdvanceTo}. A read of a lazy map cannot wait, so it
     * decodes beside them, and the later one starts again from the result of the other. Safe for any thread.
     */
    public static final class Decoder<K, V> {

        private final EntryCodec<K, V> codec;
        private final AtomicReference<@Nullable Decoded<K, V>> newest = new AtomicReference<>();

        /** Guarded by the {@link SharedStates}. */
        private int subscriberCount;

        /** The retries of the subscribers that wait for the one that decodes; null if none does. Guarded by this. */
        private @Nullable Set<Runnable> waiting;

        private Decoder(EntryCodec<K, V> codec) {
            this.codec = codec;
        }

        /** Emits each snapshot in decoded form, or a newer one that another subscriber has decoded. */
        public Flux<Snapshot<K, V>> decodeLatest(SnapshotFeed feed) {
            return feed.flux((snapshot, retry) -> tryAdvanceTo(snapshot, codec::decodeValueIfReadable, retry))
                    .map(snapshot -> advanceTo(snapshot, codec::decodeValueIfReadable))
                    .distinctUntilChanged(decoded -> decoded.snapshot().number())
                    .map(decoded ->
                            new Snapshot<>(decoded.rows(), decoded.snapshot().digest()));
        }

        /** Implements {@link Preparation}: afterwards this snapshot or a newer one is decoded. */
        boolean tryAdvanceTo(EncodedSnapshot snapshot, Function<Entry, @Nullable V> values, Runnable retry) {
            synchronized (this) {
                Decoded<K, V> latest = newest.get();
                if (latest != null && latest.snapshot().number() >= snapshot.number()) {
                    return true;
                }
                if (waiting != null) {
                    waiting.add(retry);
                    return false;
                }
                waiting = new LinkedHashSet<>();
            }
            try {
                advanceTo(snapshot, values);
                return true;
            } finally {
                endTurn().forEach(Runnable::run);
            }
        }

        private synchronized Set<Runnable> endTurn() {
            Set<Runnable> retries = Objects.requireNonNull(waiting);
            waiting = null;
            return retries;
        }

        /** Returns the rows of exactly this snapshot. */
        Rows<K, V> decode(EncodedSnapshot snapshot, Function<Entry, @Nullable V> values) {
            Decoded<K, V> latest = advanceTo(snapshot, values);
            return latest.snapshot().equals(snapshot)
                    ? latest.rows()
                    : derive(latest, snapshot, values).rows();
        }

        /** Returns the newest state, after replacing it by this snapshot if that is newer. */
        private Decoded<K, V> advanceTo(EncodedSnapshot snapshot, Function<Entry, @Nullable V> values) {
            while (true) {
                Decoded<K, V> before = newest.get();
                if (before != null && before.snapshot().number() >= snapshot.number()) {
                    return before;
                }
                Decoded<K, V> after = derive(before, snapshot, values);
                if (newest.compareAndSet(before, after)) {
                    return after;
                }
            }
        }

        private Decoded<K, V> derive(
                @Nullable Decoded<K, V> base, EncodedSnapshot snapshot, Function<Entry, @Nullable V> values) {
            StateDecoder<K, V> decoder = base == null
                    ? new StateDecoder<>(codec, values)
                    : base.decoder().copy(values);
            return new Decoded<>(snapshot, decoder.decode(snapshot), decoder);
        }
    }
}
