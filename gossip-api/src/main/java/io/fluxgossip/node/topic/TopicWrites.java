package io.fluxgossip.node.topic;

import io.fluxgossip.Ack;
import io.fluxgossip.Diff;
import io.fluxgossip.Held;
import io.fluxgossip.Put;
import io.fluxgossip.Topic;
import io.fluxgossip.access.Access;
import io.fluxgossip.access.PutParts;
import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Lease;
import io.fluxgossip.model.NotReadyException;
import io.fluxgossip.model.Version;
import io.fluxgossip.model.WriteConflictException;
import io.fluxgossip.node.join.ReadyGate;
import io.fluxgossip.protocol.context.PendingWrite;
import io.fluxgossip.protocol.store.Store;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/** The write methods of one topic. Codecs and functions of the application run outside of the loop. */
record TopicWrites<K, V>(TopicCalls calls, EntryCodec<K, V> codec, Store store, ReadyGate gate, int maxEntryBytes) {

    /** Number of times that another write may come between reading and writing a key. */
    private static final int MAX_TRIES = 10_000;

    /** Waits until members hold a write. */
    interface Acknowledging {
        Mono<Held> whenHeldBy(Version version, Ack wanted, Duration within);
    }

    Mono<Version> put(K key, V value, Put options, Acknowledging held) {
        PutParts how = Access.parts(options, PutParts.class);
        Mono<Version> write = put(key, value, how);
        Ack wanted = how.heldBy();
        return wanted == null
                ? write
                : write.flatMap(version -> held.whenHeldBy(version, wanted, how.heldWithin()))
                        .map(Held::version);
    }

    private Mono<Version> put(K key, V value, PutParts how) {
        Mono<Version> write = Mono.defer(() -> {
            Bytes bytes = codec.encodeKey(key);
            return calls.write(new PendingWrite(bytes, codec.encodeValue(bytes, value), leaseOf(how), how.condition()));
        });
        return how.condition() == null ? write : gate.pass(write);
    }

    private @Nullable Lease leaseOf(PutParts how) {
        Lease own = how.lease();
        return own == null ? codec.parts().lease() : own;
    }

    Mono<Void> putAll(Publisher<? extends Map.Entry<K, V>> entries) {
        return this.<Map.Entry<K, V>>writeAll(entries, this::write);
    }

    private <T> Mono<Void> writeAll(Publisher<? extends T> elements, Function<T, PendingWrite> encoder) {
        return Mono.create(
                sink -> elements.subscribe(new Writes<T, PendingWrite>(encoder, calls::write, maxEntryBytes, sink)));
    }

    /** See {@link Topic#mirror}. */
    Mono<Void> mirror(Publisher<Diff<K, V>> source) {
        return gate.pass(Mono.empty())
                .retryWhen(Retry.indefinitely().filter(NotReadyException.class::isInstance))
                .thenMany(source)
                .concatMap(diff -> writeAll(Flux.fromIterable(writesFor(diff)), Function.identity()), 0)
                .then();
    }

    /** All rows are encoded before one is written. Deletes come first, since they make room. */
    private List<PendingWrite> writesFor(Diff<K, V> diff) {
        Set<Bytes> gone = new LinkedHashSet<>();
        if (diff.reset()) {
            store.keys().forEachRemaining(gone::add);
        }
        diff.removed().forEach(key -> gone.add(codec.encodeKey(key)));
        List<PendingWrite> puts = new ArrayList<>();
        for (Map.Entry<K, V> row : diff.put().entrySet()) {
            PendingWrite put = write(row);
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

    private PendingWrite write(Map.Entry<K, V> entry) {
        Bytes key = codec.encodeKey(entry.getKey());
        return new PendingWrite(
                key, codec.encodeValue(key, entry.getValue()), codec.parts().lease(), null);
    }

    /** @param expected the last write that is known; null if it makes no difference */
    Mono<Version> remove(K key, @Nullable Version expected) {
        Predicate<@Nullable Entry> condition = expected == null ? null : Put.isLast(expected);
        Mono<Version> write =
                Mono.defer(() -> calls.write(new PendingWrite(codec.encodeKey(key), null, null, condition)));
        return condition == null ? write : gate.pass(write);
    }

    /** See {@link Topic#update}. */
    Mono<Version> update(K key, Function<@Nullable V, @Nullable V> change) {
        return gate.pass(untilNothingComesBetween(Mono.defer(() -> updateOnce(codec.encodeKey(key), change))));
    }

    /** Tries a write again that fails since another one came before it. */
    static Mono<Version> untilNothingComesBetween(Mono<Version> write) {
        return write.retryWhen(Retry.max(MAX_TRIES)
                .filter(WriteConflictException.class::isInstance)
                .onRetryExhaustedThrow((retries, last) -> last.failure()));
    }

    private Mono<Version> updateOnce(Bytes key, Function<@Nullable V, @Nullable V> change) {
        Entry held = store.get(key);
        V now = held == null || !held.isShown() ? null : codec.value(held);
        V next = change.apply(now);
        if (now == null && next == null) {
            return Mono.empty();
        }
        Predicate<@Nullable Entry> isUnchanged = isStill(held);
        Bytes value = next == null ? null : codec.encodeValue(key, next);
        return calls.write(
                now == null || value == null
                        ? new PendingWrite(
                                key, value, value == null ? null : codec.parts().lease(), isUnchanged)
                        : PendingWrite.thatKeepsLease(key, value, isUnchanged));
    }

    /** Whether nothing was written to the key since it was read, and its value has not ended either. */
    private static Predicate<@Nullable Entry> isStill(@Nullable Entry read) {
        return read == null
                ? Objects::isNull
                : held -> held != null && held.version().equals(read.version()) && held.isShown() == read.isShown();
    }
}
