package io.fluxgossip.node.merging;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.MergingSpec;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.access.Access;
import io.fluxgossip.access.SpecParts;
import io.fluxgossip.codec.MergedCodecs;
import io.fluxgossip.model.Rights;
import io.fluxgossip.node.codec.ForeignEntries;
import io.fluxgossip.node.codec.SetElements;
import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.node.loop.RefusalLog;
import io.fluxgossip.node.loop.ThrottledLog;
import io.fluxgossip.node.member.MemberPresence;
import io.fluxgossip.node.member.Members;
import io.fluxgossip.node.settings.NodeSettings;
import io.fluxgossip.node.topic.CellTopic;
import io.fluxgossip.protocol.merge.MergeSettings;
import io.fluxgossip.protocol.merge.MergedTopic;
import org.jspecify.annotations.Nullable;
import reactor.util.Logger;
import reactor.util.Loggers;

/**
 * Creates the two parts that a merging topic has in addition to its {@link CellTopic}: the {@link MergedTopic} that
 * combines the entries of all writers of a key, and the typed wrapper that the application uses.
 */
public final class MergingTopicFactory {

    private static final Logger LOG = Loggers.getLogger(GossipNode.class);

    private MergingTopicFactory() {}

    /**
     * Creates the empty merged state of a topic that is about to be opened; null if it is no merging topic.
     */
    public static @Nullable MergedTopic createMergedState(
            TopicSpec<?, ?> spec, Loop loop, NodeSettings settings, Members members, ForeignEntries foreign) {
        MergeSettings merging = Access.parts(spec, SpecParts.class).merging();
        if (merging == null) {
            return null;
        }
        boolean mayWrite =
                !settings.isObserver() && settings.config().access(loop.id(), spec.name()) == Rights.Access.WRITE;
        RefusalLog log = new RefusalLog(loop::now);
        ThrottledLog warnings =
                new ThrottledLog(loop::now, line -> LOG.warn("{}: {}", loop.id().name(), line));
        return new MergedTopic(
                merging,
                spec.config(),
                new MemberPresence(members, loop.id(), mayWrite),
                (entry, fault) -> {
                    foreign.onHeld(entry);
                    log.logRefusal("ignored an incompatible entry of " + entry.origin() + " in topic '" + spec.name()
                            + "'; that node may have opened the topic as another kind: " + fault);
                },
                () -> warnings.write("counters of topic '" + spec.name()
                        + "' may have lost additions: this node was cut off for longer than twice tombstoneTtl,"
                        + " and for 30 days or while more than 64 writers of a counter departed"));
    }

    /**
     * Wraps an open topic in the interface that its spec promises: that of counters, sets, siblings or merged values.
     * The codec of the values identifies the kind.
     */
    @SuppressWarnings("unchecked") // the factories of TopicSpec choose the codec that matches T
    public static <T> T wrap(MergingSpec<T> spec, CellTopic<?, ?> topic) {
        return (T) wrapperFor(topic.codec().parts().values(), (CellTopic<Object, Object>) topic);
    }

    @SuppressWarnings({"unchecked", "rawtypes"}) // the codec determines the type of the values
    private static Object wrapperFor(Codec<?> values, CellTopic topic) {
        if (values instanceof MergedCodecs.Elements<?> set) {
            return new LocalSet<>(topic, new SetElements<>(set.elements()));
        }
        if (values instanceof MergedCodecs.Siblings<?> siblings) {
            return new LocalSiblings<>(topic, siblings.values());
        }
        if (values instanceof MergedCodecs.Merged<?> merged) {
            return withFunction(topic, merged);
        }
        return new LocalCounter<>(topic);
    }

    private static <K, V> LocalMerging<K, V> withFunction(CellTopic<K, V> topic, MergedCodecs.Merged<V> merged) {
        return new LocalMerging<>(topic, merged.values(), merged.merge());
    }
}
