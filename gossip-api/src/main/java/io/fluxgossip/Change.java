package io.fluxgossip;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Version;
import org.jspecify.annotations.Nullable;

/** An event of {@link Topic#changes()}: a key has a new value or none, or the current entries have been emitted. */
public sealed interface Change<K, V> {

    /**
     * A key has a new value.
     *
     * @param previous the value that this subscriber saw last, or that {@link Watch#updatesOnly} has left out; null if
     *     there was none or it could not be read
     * @param version when and where it was written; {@code version().origin()} names the node
     * @param concurrent true if the writer did not know of {@code previous}, so that this earlier write is lost. It can
     *     be false for a lost write too: see {@link Topic#conflicts}
     */
    record Put<K, V>(K key, V value, @Nullable V previous, Version version, boolean concurrent)
            implements Change<K, V> {}

    /**
     * A key that this subscriber has seen has no value any more.
     *
     * @param previous the value that this subscriber saw last; null if it could not be read
     * @param version the version of the delete. It is that of the removed value if the value has expired, or if the
     *     delete has already been purged or superseded
     */
    record Removed<K, V>(K key, @Nullable V previous, Version version, Cause cause) implements Change<K, V> {}

    /** The reason why a key has no value any more. */
    enum Cause {
        /** A node has deleted the key. */
        DELETED,
        /** The time to live of the value has ended. */
        EXPIRED,
        /** The node that owned the value has failed, left or restarted: see {@link io.fluxgossip.Put#owned}. */
        OWNER_GONE,
        /** Other members deleted the key while this node was away, and have since purged the tombstone. */
        DROPPED
    }

    /**
     * A key has a new value that the codec cannot read, for example because a newer version of the application has
     * written it. The previous value is superseded. {@link TopicSpec#failOnUnreadable} makes the stream fail instead.
     *
     * @param value the encoded bytes
     * @param previous the value that this subscriber saw last, null if there was none or it could not be read
     */
    record Unreadable<K, V>(K key, Bytes value, @Nullable V previous, Version version) implements Change<K, V> {}

    /**
     * The topic is ready, and all its entries have been emitted; the following events are changes. It is emitted once.
     */
    record CaughtUp<K, V>() implements Change<K, V> {}
}
