package io.fluxgossip.node.stream;

import io.fluxgossip.Snapshot;
import io.fluxgossip.node.codec.EntryCodec;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;

/**
 * Decodes the states of a topic once for all subscribers of {@code states()}. The first subscriber that has demand for a
 * state decodes it on its own thread, so no subscriber waits for another, and nothing is decoded without demand.
 *
 * <p>Invariant: each state that is emitted was derived from the one that was decoded before it. So an entry that has not
 * changed keeps its objects. If two subscribers decode at the same time, the result of the later one is discarded.
 */
public final class SharedStates<K, V> {

    private final EntryCodec<K, V> codec;

    // Guarded by this object
    private int subscriberCount;

    /** The newest decoded state. It is replaced by an empty reference when the last subscriber has left. */
    private AtomicReference<@Nullable Decoded<K, V>> newest = new AtomicReference<>();

    /** A state, and the decoder that has produced it. That decoder is only copied. */
    private record Decoded<K, V>(long number, Snapshot<K, V> state, StateDecoder<K, V> decoder) {}

    public SharedStates(EntryCodec<K, V> codec) {
        this.codec = codec;
    }

    /** Emits each snapshot in decoded form, or a newer one that another subscriber has decoded. */
    public Flux<Snapshot<K, V>> decode(Flux<EncodedSnapshot> snapshots) {
        return Flux.using(
                this::acquire,
                shared -> snapshots
                        .map(snapshot -> decode(shared, snapshot))
                        .distinctUntilChanged(Decoded::number)
                        .map(Decoded::state),
                shared -> release());
    }

    private Decoded<K, V> decode(AtomicReference<@Nullable Decoded<K, V>> shared, EncodedSnapshot snapshot) {
        while (true) {
            Decoded<K, V> before = shared.get();
            if (before != null && before.number() >= snapshot.number()) {
                return before;
            }
            StateDecoder<K, V> decoder = before == null
                    ? new StateDecoder<>(codec)
                    : before.decoder().copy();
            Decoded<K, V> after = new Decoded<>(
                    snapshot.number(), new Snapshot<>(decoder.decode(snapshot), snapshot.digest()), decoder);
            if (shared.compareAndSet(before, after)) {
                return after;
            }
        }
    }

    private synchronized AtomicReference<@Nullable Decoded<K, V>> acquire() {
        subscriberCount++;
        return newest;
    }

    private synchronized void release() {
        subscriberCount--;
        if (subscriberCount == 0) {
            newest = new AtomicReference<>();
        }
    }
}
