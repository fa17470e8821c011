package io.fluxgossip.node.topic;

import io.fluxgossip.GossipNode;
import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.GossipException;
import io.fluxgossip.model.Lease;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.Version;
import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.node.loop.OneTimeSignal;
import io.fluxgossip.node.loop.WaitingCalls;
import io.fluxgossip.node.pipeline.TopicWriter;
import io.fluxgossip.protocol.context.PendingWrite;
import io.fluxgossip.protocol.context.Update;
import io.fluxgossip.protocol.store.Replica;
import java.time.Duration;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.Logger;
import reactor.util.Loggers;

/**
 * Implements {@link io.fluxgossip.Topic#track}: the keys that have an owned value for as long as a subscription lasts.
 *
 * <p>Several subscriptions may track one key, such as the tabs of a user. The one that wrote last owns the value, and
 * when it ends, a remaining one takes the key back. Nodes exchange no message about that: the end of another node's
 * subscription shows in its entry. Any other write stays.
 *
 * <p>The end of a subscription is not refused under load. It needs no permits, since there is at most one for each
 * write that has run, and no room, since the value does not grow.
 */
final class TrackedKeys {

    private enum Phase {
        WAITING,
        BEGUN,
        ENDED
    }

    private static final Logger LOG = Loggers.getLogger(GossipNode.class);

    /** Number of intervals in which a write that is not pushed is assumed to reach another node. */
    private static final int PROPAGATION_INTERVALS = 5;

    /** The grace of a shared key is whole seconds plus this, which marks its entry for a node that missed the owner. */
    private static final long MARK_MILLIS = 3;

    private final TopicWriter writer;
    private final Replica replica;
    private final Loop loop;
    private final String topic;
    private final Supplier<Mode> mode;
    private final OneTimeSignal streamsCompleted = new OneTimeSignal();

    /** Changed within the loop. */
    private final Map<Bytes, TrackedKey> keys = new ConcurrentHashMap<>();

    private boolean hasWarned;

    TrackedKeys(TopicWriter writer, Replica replica, Loop loop, String topic, Supplier<Mode> mode) {
        this.writer = writer;
        this.replica = replica;
        this.loop = loop;
        this.topic = topic;
        this.mode = mode;
    }

    /** @param grace the lifetime of the value after the subscription; null to delete it */
    <T> Flux<T> track(Supplier<PendingWrite> write, @Nullable Lease grace, Publisher<T> during) {
        Mono<Void> completed = streamsCompleted.asMono().publishOn(loop.delivery());
        return Flux.usingWhen(
                Mono.fromSupplier(() -> new Claim(write.get(), grace)),
                claim -> claim.begin()
                        .or(completed.thenReturn(false))
                        .filter(isWritten -> isWritten)
                        .flatMapMany(written -> Flux.from(during).takeUntilOther(completed)),
                Claim::end);
    }

    /** Submits all ends on the calling thread, so that they precede a {@code leave()} that it calls next. */
    void completeStreams() {
        keys.values().stream()
                .flatMap(key -> key.claims.stream())
                .forEach(claim -> claim.end().subscribe());
        streamsCompleted.complete();
    }

    /** Follows the writes of all nodes to the tracked keys. */
    void onUpdates(List<Update> updates) {
        for (int i = 0; !keys.isEmpty() && i < updates.size(); i++) {
            Entry entry = updates.get(i).entry();
            TrackedKey key = entry == null ? null : keys.get(entry.key());
            if (entry != null && key != null) {
                key.onWritten(updates.get(i).previous(), entry);
            }
        }
    }

    private void warnOfLostOwner() {
        if (!hasWarned) {
            hasWarned = true;
            LOG.warn(
                    "{}: a tracked value of topic '{}' stays for ever, since a put has taken its owner away. Change"
                            + " tracked values with update, on the node that tracks them",
                    loop.id(),
                    topic);
        }
    }

    /** A key that this node tracks. */
    private final class TrackedKey {

        /** The subscriptions, oldest first. */
        private final Deque<Claim> claims = new ConcurrentLinkedDeque<>();

        /** Whether another node has owned the key, and may still track it. */
        private boolean isShared;

        void onWritten(@Nullable Entry previous, Entry entry) {
            if (entry.isShown() && !entry.expires()) {
                warnOfLostOwner();
            } else if (isOwnedHere(entry)) {
                Optional.ofNullable(claims.peekLast()).ifPresent(claim -> claim.value = entry.value());
            } else if (entry.isOwned() && entry.isShown()) {
                // The winner of two concurrent writes never sees the other one, so it learns of this node by a new one.
                boolean isUnknownToOwner =
                        !isShared && previous != null && isOwnedHere(previous) && entry.isConcurrentWith(previous);
                isShared = true;
                if (isUnknownToOwner) {
                    takeBackAfter(entry);
                }
            } else if (previous != null && !isWrittenHere(entry) && endsSubscription(previous, entry)) {
                takeBackAfter(entry);
            }
        }

        /**
         * Whether an owned value has ended with its owner, or has begun its grace period. That keeps the value. The
         * owned write may have been skipped, if the two followed each other closely.
         */
        private boolean endsSubscription(Entry previous, Entry entry) {
            if (!previous.isOwned() || !previous.isShown() || !entry.expires()) {
                return false;
            }
            boolean hasSameValue = Objects.equals(previous.value(), entry.value());
            boolean followsUnseenWrite = entry.seenMillis() != Entry.NONE_SEEN
                    && entry.writtenMillis() - entry.seenMillis() > previous.writtenMillis();
            if (previous.origin().equals(entry.origin())) {
                return hasSameValue || !entry.isShown();
            }
            if (entry.isOwned()) {
                return false;
            }
            return followsUnseenWrite
                    ? hasSameValue || entry.ttlMillis() % 1_000 == MARK_MILLIS
                    : entry.isConcurrentWith(previous) && hasOwnGrace(entry, hasSameValue);
        }

        /** Any write of a node that has missed this one's is concurrent, so it must also look like an end here. */
        private boolean hasOwnGrace(Entry entry, boolean hasSameValue) {
            return claims.stream()
                    .anyMatch(claim -> entry.ttlMillis()
                                    == sharedGraceOf(claim.grace).ttlMillis()
                            || (hasSameValue && claim.grace != null && entry.ttlMillis() == claim.grace.ttlMillis()));
        }

        private void takeBackAfter(Entry entry) {
            Callable<Boolean> takeBack = () -> {
                Entry held = replica.get(entry.key());
                Claim newest = claims.peekLast();
                if (newest != null && held != null && held.isSameWriteAs(entry) && !streamsCompleted.hasHappened()) {
                    newest.own();
                }
                return true;
            };
            writer.call(takeBack, /* permits= */ 0)
                    .onErrorComplete(GossipException.class)
                    .subscribe();
        }
    }

    /** One subscription. If it ends while its write is waiting, it writes nothing. */
    private final class Claim {
        private final PendingWrite write;
        private final @Nullable Lease grace;
        private final AtomicReference<Phase> phase = new AtomicReference<>(Phase.WAITING);

        /** The value to take the key back with. An update changes that of the newest subscription. */
        private @Nullable Bytes value;

        /** The last write of this subscription; null before the first. */
        private @Nullable Version written;

        Claim(PendingWrite write, @Nullable Lease grace) {
            this.write = write;
            this.grace = grace;
            this.value = write.value();
        }

        Mono<Boolean> begin() {
            return writer.call(write.key(), this::tryOwn, WaitingCalls.permitsFor(write.payloadBytes()));
        }

        private boolean tryOwn() {
            if (streamsCompleted.hasHappened() || !phase.compareAndSet(Phase.WAITING, Phase.BEGUN)) {
                return false;
            }
            TrackedKey key = keys.computeIfAbsent(write.key(), _ -> new TrackedKey());
            Entry held = replica.get(write.key());
            key.isShared |= held != null && held.isOwned() && held.isShown() && !isWrittenHere(held);
            key.claims.addLast(this);
            try {
                own();
                return true;
            } catch (RuntimeException refused) {
                withdraw();
                throw refused;
            }
        }

        void own() {
            written = writer.apply(new PendingWrite(write.key(), value, write.lease(), null));
        }

        /** Returns null if this subscription has been withdrawn before. */
        private @Nullable TrackedKey withdraw() {
            TrackedKey key = keys.get(write.key());
            if (key == null || !key.claims.removeLastOccurrence(this)) {
                return null;
            }
            if (key.claims.isEmpty()) {
                keys.remove(write.key());
            }
            return key;
        }

        /** A topic that is closed or held back refuses the write, and the value then ends with the node. */
        Mono<Boolean> end() {
            if (phase.getAndSet(Phase.ENDED) != Phase.BEGUN) {
                return Mono.empty();
            }
            return writer.call(this::tryRelease, /* permits= */ 0)
                    .doOnError(_ -> loop.run(this::withdraw))
                    .onErrorComplete(GossipException.class);
        }

        private boolean tryRelease() {
            TrackedKey key = withdraw();
            Entry held = replica.get(write.key());
            if (key == null || held == null || !isOwnedHere(held)) {
                return false;
            }
            Claim remaining = key.claims.peekLast();
            if (remaining == null) {
                Lease lease = key.isShared ? sharedGraceOf(grace) : grace;
                writer.apply(new PendingWrite(write.key(), lease == null ? null : held.value(), lease, null));
            } else if (!held.version().equals(written)) {
                remaining.value = held.value();
            } else if (remaining.phase.get() == Phase.BEGUN && !Objects.equals(remaining.value, held.value())) {
                remaining.own();
            } else {
                remaining.written = written;
            }
            return true;
        }
    }

    /** Returns a grace in which the entry reaches another node, so that it can take the key back without a gap. */
    private Lease sharedGraceOf(@Nullable Lease grace) {
        Mode current = mode.get();
        Duration delay = current.pushes()
                ? current.window().multipliedBy(2)
                : current.interval().multipliedBy(PROPAGATION_INTERVALS);
        long seconds = Math.max(delay.toSeconds() + 1, grace == null ? 0 : Math.ceilDiv(grace.ttlMillis(), 1_000));
        long millis = seconds * 1_000 + MARK_MILLIS;
        return new Lease(millis, millis);
    }

    private boolean isOwnedHere(Entry entry) {
        return entry.isShown() && entry.isOwned() && isWrittenHere(entry);
    }

    private boolean isWrittenHere(Entry entry) {
        return entry.origin().life().equals(replica.writer().life());
    }
}
