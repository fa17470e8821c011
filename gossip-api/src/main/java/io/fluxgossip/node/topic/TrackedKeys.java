package io.fluxgossip.node.topic;

import io.fluxgossip.GossipNode;
import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.GossipException;
import io.fluxgossip.model.Lease;
import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.node.loop.OneTimeSignal;
import io.fluxgossip.node.loop.WaitingCalls;
import io.fluxgossip.node.pipeline.TopicWriter;
import io.fluxgossip.protocol.context.PendingWrite;
import io.fluxgossip.protocol.context.Update;
import io.fluxgossip.protocol.store.Replica;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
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

    private final TopicWriter writer;
    private final Replica replica;
    private final Loop loop;
    private final String topic;
    private final OneTimeSignal streamsCompleted = new OneTimeSignal();

    /** The subscription that has written each key last. */
    private final Map<Bytes, Claim> claims = new ConcurrentHashMap<>();

    private boolean hasWarned;

    TrackedKeys(TopicWriter writer, Replica replica, Loop loop, String topic) {
        this.writer = writer;
        this.replica = replica;
        this.loop = loop;
        this.topic = topic;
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
        claims.values().forEach(claim -> claim.end().subscribe());
        streamsCompleted.complete();
    }

    /** Warns if a write of any node has given a tracked key a value with neither owner nor lifetime. */
    void onUpdates(List<Update> updates) {
        for (int i = 0; !hasWarned && !claims.isEmpty() && i < updates.size(); i++) {
            Entry entry = updates.get(i).entry();
            if (entry != null && entry.isShown() && !entry.expires() && claims.containsKey(entry.key())) {
                hasWarned = true;
                LOG.warn(
                        "{}: a tracked value of topic '{}' stays for ever, since a put has taken its owner away. Change"
                                + " tracked values with update, on the node that tracks them",
                        loop.id(),
                        topic);
            }
        }
    }

    /** One subscription. If it ends while its write is waiting, it writes nothing. */
    private final class Claim {
        private final PendingWrite write;
        private final @Nullable Lease grace;
        private final AtomicReference<Phase> phase = new AtomicReference<>(Phase.WAITING);

        Claim(PendingWrite write, @Nullable Lease grace) {
            this.write = write;
            this.grace = grace;
        }

        Mono<Boolean> begin() {
            return writer.call(write.key(), this::tryOwn, WaitingCalls.permitsFor(write.payloadBytes()));
        }

        private boolean tryOwn() {
            if (streamsCompleted.hasHappened() || !phase.compareAndSet(Phase.WAITING, Phase.BEGUN)) {
                return false;
            }
            writer.apply(write);
            claims.put(write.key(), this);
            return true;
        }

        /** A topic that is closed or held back refuses the write, and the value then ends with the node. */
        Mono<Boolean> end() {
            if (phase.getAndSet(Phase.ENDED) != Phase.BEGUN) {
                return Mono.empty();
            }
            return writer.call(this::tryRelease, /* permits= */ 0)
                    .doOnError(refused -> claims.remove(write.key(), this))
                    .onErrorComplete(GossipException.class);
        }

        private boolean tryRelease() {
            boolean wasLast = claims.remove(write.key(), this);
            Entry held = replica.get(write.key());
            if (!wasLast || held == null || !isOwnedHere(held)) {
                return false;
            }
            writer.apply(new PendingWrite(write.key(), grace == null ? null : held.value(), grace, null));
            return true;
        }
    }

    private boolean isOwnedHere(Entry entry) {
        return entry.isShown()
                && entry.isOwned()
                && entry.origin().life().equals(replica.writer().life());
    }
}
