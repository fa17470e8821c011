package io.fluxgossip;

import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.protocol.merge.MergeKind;
import io.fluxgossip.protocol.merge.MergeSettings;
import java.time.Duration;

/**
 * The settings of a topic that merges concurrent writes: {@link TopicSpec#counter}, {@link TopicSpec#set}, {@link
 * TopicSpec#siblings} or {@link TopicSpec#merging}. {@link GossipNode#topic(MergingSpec)} opens it.
 *
 * <p>The writes of each node to a key are stored as an entry of their own. {@code maxKeys} limits the number of these
 * entries, and {@code maxEntryBytes} the size of each.
 *
 * @param <T> the type of the open topic
 */
public final class MergingSpec<T> extends TopicSettings<MergingSpec<T>> {

    /** As it is read; its values are merged ones. */
    private final TopicSpec<?, ?> topic;

    private final MergeSettings merging;

    private MergingSpec(TopicSpec<?, ?> topic, MergeSettings merging) {
        super(topic.config());
        this.topic = topic.with(merging);
        this.merging = merging;
    }

    /** The codec of the values contains the kind of topic: see {@code MergingTopicFactory}. */
    static <T> MergingSpec<T> of(TopicSpec<?, ?> topic, MergeKind merge) {
        return new MergingSpec<>(topic, new MergeSettings(merge, false, 0));
    }

    /**
     * Ends the writes of a node when it fails, leaves or restarts, as {@link Put#owned} does. A counter of active
     * instances then decreases when one fails.
     */
    public MergingSpec<T> owned() {
        return new MergingSpec<>(topic, new MergeSettings(merging.kind(), true, merging.ttlMillis()));
    }

    /**
     * Ends each write after this time. A node that writes the same key or element again extends the lifetime of its
     * earlier writes to it. A counter that is not owned ends as a whole, this long after the last addition of any node.
     *
     * @param ttl 1 ms or more
     */
    public MergingSpec<T> expiring(Duration ttl) {
        return new MergingSpec<>(
                topic,
                new MergeSettings(
                        merging.kind(), merging.owned(), Put.expiring(ttl).ttlMillis()));
    }

    @Override
    MergingSpec<T> with(TopicConfig changed) {
        return new MergingSpec<>(topic.with(changed), merging);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof MergingSpec<?> spec && topic.equals(spec.topic);
    }

    @Override
    public int hashCode() {
        return topic.hashCode();
    }

    @Override
    public String toString() {
        return "merging " + topic;
    }

    /**
     * Returns the topic of the merged values, for the implementation.
     *
     * @hidden
     */
    public TopicSpec<?, ?> topic() {
        return topic;
    }
}
