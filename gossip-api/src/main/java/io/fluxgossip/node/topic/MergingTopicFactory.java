package io.fluxgossip.node.topic;

import io.fluxgossip.GossipNode;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.codec.MergedCodecs;
import io.fluxgossip.internal.NodeSettings;
import io.fluxgossip.model.Rights;
import io.fluxgossip.node.codec.ForeignEntries;
import io.fluxgossip.node.codec.SetElements;
import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.node.loop.RefusalLog;
import io.fluxgossip.node.loop.ThrottledLog;
import io.fluxgossip.node.member.MemberPresence;
import io.fluxgossip.node.member.Members;
import io.fluxgossip.protocol.GossipCore;
import io.fluxgossip.protocol.merge.MergeSettings;
import io.fluxgossip.protocol.merge.MergedTopic;
import org.jspecify.annotations.Nullable;
import reactor.util.Logger;
import reactor.util.Loggers;

/** Creates a {@link CellTopic}, and the {@link MergedTopic} that combines the entries of all writers of a key. */
public final class MergingTopicFactory {

    private static final Logger LOG = Loggers.getLogger(GossipNode.class);

    private MergingTopicFactory() {}

    /**
     * Creates the empty merged state of a topic that is about to be opened; null if it is no merging topic.
     */
    public static @Nullable MergedTopic createMergedState(
            TopicSpec<?, ?> spec,
            Loop loop,
            GossipCore core,
            NodeSettings settings,
            Members members,
            ForeignEntries foreign) {
        MergeSettings merging = spec.parts().merging();
        if (merging == null) {
            return null;
        }
        boolean mayWrite =
                !settings.isObserver() && settings.config().access(loop.id(), spec.name()) == Rights.Access.WRITE;
        RefusalLog log = new RefusalLog(loop.id(), loop::now);
        ThrottledLog warnings = new ThrottledLog(loop::now, line -> LOG.warn("{}: {}", loop.id(), line));
        return new MergedTopic(
                merging,
                spec.config(),
                new MemberPresence(members, loop.id(), mayWrite),
                core::leaseMillis,
                (entry, fault) -> {
                    foreign.onHeld(entry);
                    log.logRefusal("ignored an incompatible entry of " + entry.origin() + " in topic '" + spec.name()
                            + "'; that node may have opened the topic as another kind: " + fault);
                },
                () -> warnings.write("counters of topic '" + spec.name()
                        + "' may have lost additions: this node was cut off for longer than twice tombstoneTtl,"
                        + " and for 30 days or while more than 64 writers of a counter departed"));
    }

    /** Creates the kind of merging topic that the codec of the values identifies. */
    @SuppressWarnings({"unchecked", "rawtypes"}) // the codec determines the type of the values
    public static <K, V> CellTopic<K, V> create(
            LocalTopic.Parts<K, V> typed, KeyedTopic.Services services, MergedTopic merged) {
        LocalTopic.Parts parts = typed;
        return switch (typed.spec().parts().values()) {
            case MergedCodecs.Elements set -> new LocalSet(parts, services, merged, new SetElements(set.elements()));
            case MergedCodecs.Siblings siblings -> new LocalSiblings(parts, services, merged, siblings.values());
            case MergedCodecs.Merged function ->
                new LocalMerging(parts, services, merged, function.values(), function.merge());
            default -> new LocalCounter(parts, services, merged);
        };
    }
}
