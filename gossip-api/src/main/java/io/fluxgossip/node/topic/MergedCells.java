package io.fluxgossip.node.topic;

import io.fluxgossip.MergingTopic;
import io.fluxgossip.codec.MergedCodecs;
import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.Version;
import io.fluxgossip.model.WriteConflictException;
import io.fluxgossip.model.WriteRefusedException;
import io.fluxgossip.node.codec.EntryCodec;
import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.node.pipeline.Pipeline;
import io.fluxgossip.protocol.GossipCore;
import io.fluxgossip.protocol.context.PendingWrite;
import io.fluxgossip.protocol.context.Update;
import io.fluxgossip.protocol.merge.MergedStore;
import io.fluxgossip.protocol.merge.MergedTopic;
import io.fluxgossip.protocol.store.Replica;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Translates between the values of a merging topic and its cells, the entries that each writer has of its own.
 */
public final class MergedCells<K, V> {

    /** Between two looks whether cells pile up; where they do others have a turn in between. */
    private static final long UPKEEP_MILLIS = 1_000;

    private static final long TURN_MILLIS = 10;

    /** A write that is pushed is everywhere by then. */
    private static final long PUSHED_MILLIS = 2_000;

    /** A write that is exchanged is everywhere after so many rounds. */
    private static final int ROUNDS = 5;

    private final Loop loop;
    private final GossipCore core;
    private final Pipeline.Inlet inlet;
    private final EntryCodec<K, V> codec;
    private final MergedTopic topic;
    private final Supplier<Mode> mode;

    MergedCells(
            Loop loop,
            GossipCore core,
            Pipeline.Inlet inlet,
            EntryCodec<K, V> codec,
            MergedTopic topic,
            Supplier<Mode> mode) {
        this.loop = loop;
        this.core = core;
        this.inlet = inlet;
        this.codec = codec;
        this.topic = topic;
        this.mode = mode;
    }

    public MergedStore store() {
        return topic.store();
    }

    // For the user

    /** The value, decoded for this caller alone. A merge function runs once after each change. */
    @Nullable
    V get(K key) {
        Entry entry = store().prepared(codec.encodeKey(key), this::merged);
        return entry == null ? null : codec.value(entry);
    }

    private Entry merged(Entry entry) {
        if (!(codec.parts().values() instanceof MergedCodecs.Merged<V> merging)) {
            return entry;
        }
        Bytes siblings = Objects.requireNonNull(entry.value(), "it is shown");
        return new Entry(entry.key(), merging.mergeAll(siblings), entry.version(), entry.ttlMillis());
    }

    /**
     * Writes a cell that is made when its turn comes.
     *
     * @param cell gets the key in bytes, and returns null if there is nothing to write
     */
    public Mono<Version> write(K key, BiFunction<MergedTopic, Bytes, @Nullable PendingWrite> cell) {
        return write(key, 0, cell);
    }

    private Mono<Version> write(K key, int valueBytes, BiFunction<MergedTopic, Bytes, @Nullable PendingWrite> cell) {
        return Mono.defer(() -> {
            Bytes bytes = codec.encodeKey(key);
            return inlet.write(() -> cell.apply(topic, bytes), bytes.size() + valueBytes);
        });
    }

    /** The same with a value, which is encoded before. */
    public Mono<Version> write(K key, Supplier<Bytes> value, ValueWrite cell) {
        return Mono.defer(() -> {
            Bytes encoded = value.get();
            return write(key, encoded.size(), (cells, bytes) -> cell.of(cells, bytes, encoded));
        });
    }

    /** Makes a cell of a key and a value, both in bytes; null if there is nothing to write. */
    @FunctionalInterface
    public interface ValueWrite {
        @Nullable
        PendingWrite of(MergedTopic cells, Bytes key, Bytes value);
    }

    /** Replaces what is there by what a function makes of it; see {@link MergingTopic#update}. */
    public Mono<Version> update(K key, Function<@Nullable V, @Nullable Bytes> change) {
        return Conflicts.retried(Mono.defer(() -> {
            Bytes bytes = codec.encodeKey(key);
            Entry seen = store().get(bytes);
            Bytes next = change.apply(seen == null || !seen.isShown() ? null : codec.value(seen));
            return inlet.write(
                    () -> {
                        Entry now = store().get(bytes);
                        if (!Objects.equals(now, seen)) {
                            throw new WriteConflictException(codec.topic(), now == null ? null : now.version());
                        }
                        return next == null ? topic.remove(bytes) : topic.put(bytes, next);
                    },
                    bytes.size() + (next == null ? 0 : next.size()));
        }));
    }

    // Within the loop

    /** The topic is open; returns the keys that readers may see otherwise. */
    List<Update> opened(Replica replica) {
        List<Update> keys = topic.begin(loop.now(), replica.writer(), replica);
        keepUp();
        return keys;
    }

    private void keepUp() {
        if (!inlet.isClosed()) {
            List<PendingWrite> due = topic.due(loop.now(), spreadMillis());
            long written = due.stream().filter(this::writeOwn).count();
            List<Entry> ended = topic.over();
            if (!ended.isEmpty()) {
                inlet.input(now -> core.end(now, codec.topic(), ended));
            }
            loop.later(() -> loop.submit(this::keepUp), written >= MergedTopic.MAX_DUE ? TURN_MILLIS : UPKEEP_MILLIS);
        }
    }

    /** Applies a write that the application has not asked for; returns false, and logs, if it is refused. */
    private boolean writeOwn(PendingWrite pending) {
        WriteRefusedException refusal = inlet.applyAll(List.of(pending)).refusal();
        if (refusal != null) {
            codec.log().refused(refusal.getMessage());
        }
        return refusal == null;
    }

    /** How long a write takes at most to be everywhere, where nothing is cut off. */
    private long spreadMillis() {
        Mode now = mode.get();
        return now.pushes()
                ? PUSHED_MILLIS
                : Math.max(PUSHED_MILLIS, ROUNDS * now.interval().toMillis());
    }

    /**
     * Returns the keys that readers see otherwise.
     *
     * @param needsPrevious whether they have to say what readers saw before
     */
    List<Update> changed(List<Update> cells, boolean needsPrevious) {
        return topic.changed(cells, needsPrevious);
    }
}
