package io.fluxgossip.protocol.exchange;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.link.Outbox;
import io.fluxgossip.protocol.link.PeerLink;
import io.fluxgossip.protocol.message.Budget;
import io.fluxgossip.protocol.message.Delta;
import io.fluxgossip.protocol.message.DigestRequest;
import io.fluxgossip.protocol.message.HashedWrite;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.receipt.WriteTransfer;
import io.fluxgossip.protocol.topic.OpenTopic;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Transfers the writes that a receipt has shown to be missing, on this node or on a peer. */
public record LackingWrites(UrgentPulls urgent, Repairs repairs, Outbox outbox) implements WriteTransfer {

    /**
     * Writes beyond the watermark are requested as gaps. The others are requested by version, and so are writes of
     * origins that are gone, since the peer may hold them behind a gap that no node can fill.
     */
    @Override
    public void fetch(NodeId peer, OpenTopic topic, Collection<HashedWrite> lacking) {
        if (lacking.isEmpty() || !urgent.peers().contains(peer) || !topic.mayWrite(peer)) {
            return;
        }
        List<Version> byVersion = new ArrayList<>();
        for (HashedWrite write : lacking) {
            Version version = write.version();
            boolean isCovered = topic.replica().knownUpTo(version.origin()) >= version.timestamp();
            if (!isCovered) {
                urgent.pullMissing(peer, topic, version.origin(), version.timestamp());
            }
            if ((isCovered || topic.isGone(version.origin()))
                    && !topic.replica().held().hasRefused(write)) {
                byVersion.add(version);
            }
        }
        PeerLink link = urgent.links().to(peer);
        repairs.request(link, topic, byVersion);
        urgent.goOn(link);
        repairs.goOn(link);
    }

    @Override
    public void push(NodeId peer, OpenTopic topic, Collection<HashedWrite> lacking) {
        SortedSet<Version> versions = lacking.stream()
                .limit(DigestRequest.Writes.MOST)
                .flatMap(write -> Stream.ofNullable(topic.replica().held().last(write.keyHash())))
                .map(HashedWrite::version)
                .collect(Collectors.toCollection(() ->
                        new TreeSet<>(Comparator.comparing(Version::origin).thenComparingLong(Version::timestamp))));
        // The largest entry that a peer takes is known only when it is connected.
        if (!versions.isEmpty() && urgent.links().to(peer).isUp()) {
            CoreContext context = urgent.context();
            Budget budget = new Budget(
                    context.config().deltaBytes(), urgent.links().to(peer).largestEntry());
            Delta entries = topic.replica().deltaBuilder().of(versions, budget).delta();
            outbox.send(peer, new Message.Push(topic.name(), entries.toldAt(context.leaseMillis())));
        }
    }

    @Override
    public boolean ask(NodeId peer, DigestRequest request) {
        return urgent.ask(peer, request);
    }
}
