package io.fluxgossip.protocol.topic;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.SparseMap;
import io.fluxgossip.protocol.context.SparseSet;
import io.fluxgossip.protocol.membership.HashRings;
import io.fluxgossip.protocol.membership.Peers;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * What the rights of this node mean for the paths of one topic. A <i>reader</i> is a member that may not write the
 * topic, so this node accepts nothing that it passes on. Each reader is therefore a <i>leaf</i> of a few writers.
 *
 * <p>A right is the opinion of each receiver, and the rule of this node need not name the node itself. So if that rule
 * does not let it write, it only assumes that it is a reader: it offers the writes of others instead of pushing them,
 * until it writes itself, or a peer shows by a request that it accepts them.
 */
public final class Readers {

    /** Number of writers from which a node takes the updates. */
    private static final int SOURCES = 4;

    private final NodeId self;
    private final OpenTopic topic;
    private final boolean isOpenToAll;
    private final boolean isSelfWriter;

    /** The peers that have requested entries from this node, although its own rule does not let it write. */
    private final Set<NodeId> accepting = new SparseSet<>();

    /** Whether a reader is a leaf of this node, as far as that has been computed. */
    private final Map<NodeId, Boolean> isLeaf = new SparseMap<>();

    private List<NodeId> readers = List.of();

    /** Empty without readers. */
    private List<NodeId> writers = List.of();

    Readers(CoreContext context, OpenTopic topic) {
        this.self = context.self();
        this.topic = topic;
        this.isOpenToAll = context.config().isOpenToAll();
        this.isSelfWriter = topic.mayWrite(self);
    }

    /** Divides the holders again, after they or the members have changed. */
    void update(Peers peers) {
        if (isOpenToAll) {
            return;
        }
        List<NodeId> all = topic.recipients().all();
        readers = all.stream().filter(member -> !topic.mayWrite(member)).toList();
        writers = readers.isEmpty()
                ? List.of()
                : all.stream().filter(topic::mayWrite).toList();
        accepting.removeIf(peer -> !peers.contains(peer));
        isLeaf.clear();
    }

    public boolean exist() {
        return !readers.isEmpty();
    }

    /** Returns this node's neighbours on {@link HashRings} of the writers; none if there are no readers. */
    public List<NodeId> sources() {
        return HashRings.neighbours(self, writers, SOURCES);
    }

    /** Adds the {@link #sources} to a list of peers. */
    public List<NodeId> withSources(List<NodeId> peers) {
        return writers.isEmpty()
                ? peers
                : Stream.concat(peers.stream(), sources().stream())
                        .distinct()
                        .sorted()
                        .toList();
    }

    /** Returns those of the selected readers that have this node among their sources. */
    public Stream<NodeId> leaves(Predicate<NodeId> selection) {
        return readers.stream().filter(selection).filter(reader -> isLeaf.computeIfAbsent(reader, this::isSourceOf));
    }

    private boolean isSourceOf(NodeId reader) {
        List<NodeId> withSelf =
                Stream.concat(writers.stream(), Stream.of(self)).sorted().toList();
        return HashRings.neighbours(reader, withSelf, SOURCES).contains(self);
    }

    /** Whether this node writes, or may write by its own rule or by that of some member. */
    public boolean isSelfLikelyWriter() {
        return actsAsWriter() || accepting.stream().anyMatch(topic.recipients()::contains);
    }

    private boolean actsAsWriter() {
        return isSelfWriter || topic.hasWritten();
    }

    /** Whether writes are only offered to a peer. Own writes never are, so that a forbidden one is reported. */
    public boolean mayBeRefusedBy(NodeId peer, NodeId origin) {
        return !actsAsWriter()
                && !accepting.contains(peer)
                && !origin.life().equals(self)
                && topic.switches().fetchesOffers();
    }

    /** Records that a peer has requested entries. */
    public void onRequestBy(NodeId peer) {
        if (!isSelfWriter) {
            accepting.add(peer);
        }
    }
}
