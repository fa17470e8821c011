package io.fluxgossip.protocol.exchange;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.confirmation.WriteTransfer;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.link.Outbox;
import io.fluxgossip.protocol.link.PeerLink;
import io.fluxgossip.protocol.link.PushQueue;
import io.fluxgossip.protocol.membership.Peers;
import io.fluxgossip.protocol.message.Budget;
import io.fluxgossip.protocol.message.Delta;
import io.fluxgossip.protocol.message.HashedWrite;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.Segment;
import io.fluxgossip.protocol.message.WireSize;
import io.fluxgossip.protocol.topic.OpenTopic;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Transfers the writes that a receipt has shown to be missing, on this node or on a peer. */
public record ExchangeWriteTransfer(
        CoreContext context, Peers peers, PeerSyncs syncs, DivergenceRepairs repairs, RangeProofs proofs, Outbox outbox)
        implements WriteTransfer {

    /**
     * Writes beyond the watermark are requested as gaps. The others are requested by version, and so are writes of
     * origins that are gone, since the peer may hold them behind a gap that no node can fill.
     */
    @Override
    public void fetch(NodeId peer, OpenTopic topic, Collection<HashedWrite> lacking) {
        if (lacking.isEmpty() || !peers.contains(peer) || !topic.mayWrite(peer)) {
            return;
        }
        List<Version> byVersion = new ArrayList<>();
        for (HashedWrite write : lacking) {
            Version version = write.version();
            boolean isCovered = topic.replica().knownUpTo(version.origin()) >= version.timestamp();
            if (!isCovered) {
                syncs.reportIfSource(peer, topic, version.origin(), version.timestamp(), MissingWrite.Evidence.HELD);
            }
            boolean needsVersion = isCovered
                    || (topic.isOriginAbsent(version.origin())
                            && syncs.sources().transferStateOf(topic, version.origin()) == Sources.TransferState.NONE);
            if (needsVersion && !topic.replica().heldWrites().hasRefused(write)) {
                byVersion.add(version);
            }
        }
        PeerSync sync = syncs.with(peer);
        repairs.request(sync, topic, byVersion);
        sync.waiting().sendNextWithRepairsLast();
    }

    @Override
    public void push(NodeId peer, OpenTopic topic, Collection<HashedWrite> lacking) {
        SortedSet<Version> versions = currentVersions(peer, topic, lacking);
        if (versions.isEmpty()) {
            return;
        }
        PeerLink link = syncs.with(peer).link();
        // The largest entry that a peer accepts is known only when it is connected.
        if (link.isUp()) {
            Delta entries = firstMessageOf(versions, topic, link);
            if (WireSize.delta(entries) < PushQueue.BULK_BYTES) {
                outbox.send(peer, new Message.Push(topic.name(), entries.toldAt(context.leaseMillis())));
            } else {
                // The peer knows whether these writes are on their way.
                offerVersions(
                        link,
                        topic,
                        versions.stream()
                                .limit(Math.max(1, entries.segments().size()))
                                .toList());
            }
        }
    }

    @Override
    public int handOver(NodeId peer, OpenTopic topic, Collection<HashedWrite> lacking, int messages) {
        List<HashedWrite> first = new ArrayList<>();
        long bytesLeft = (long) messages * context.config().deltaBytes();
        for (Iterator<HashedWrite> writes = lacking.iterator(); writes.hasNext() && bytesLeft > 0; ) {
            HashedWrite write = writes.next();
            first.add(write);
            bytesLeft -= HashedWrite.BYTES + topic.replica().heldWrites().payloadBytesOf(write.keyHash());
        }
        PeerLink link = syncs.with(peer).link();
        SortedSet<Version> unsent = currentVersions(peer, topic, first);
        while (link.isUp() && !unsent.isEmpty()) {
            Delta entries = firstMessageOf(unsent, topic, link);
            if (entries.isEmpty()) {
                break;
            }
            outbox.send(peer, new Message.Push(topic.name(), entries.toldAt(context.leaseMillis())));
            Segment last = entries.segments().getLast();
            unsent.headSet(new Version(last.upTo() + 1, last.origin())).clear();
        }
        return first.size();
    }

    private Delta firstMessageOf(SortedSet<Version> versions, OpenTopic topic, PeerLink link) {
        Budget budget = new Budget(context.config().deltaBytes(), link.largestEntry());
        return topic.replica()
                .deltaBuilder()
                .writesWithVersions(versions, budget)
                .delta();
    }

    @Override
    public void offer(NodeId peer, OpenTopic topic, Collection<HashedWrite> lacking) {
        SortedSet<Version> versions = currentVersions(peer, topic, lacking);
        PeerLink link = syncs.with(peer).link();
        if (!versions.isEmpty() && link.isUp()) {
            offerVersions(link, topic, versions);
        }
    }

    private void offerVersions(PeerLink link, OpenTopic topic, Collection<Version> versions) {
        repairs.offerOnce(PeerSync.of(link), topic, versions);
        PeerSync.of(link).waiting().sendNextWithRepairsFirst();
    }

    /**
     * Returns the versions that the keys have now, without those about to be pushed.
     */
    private SortedSet<Version> currentVersions(NodeId peer, OpenTopic topic, Collection<HashedWrite> lacking) {
        return lacking.stream()
                .filter(write -> !isWaitingToBePushed(peer, topic, write.version()))
                .flatMap(write -> Stream.ofNullable(topic.replica().heldWrites().lastWriteOf(write.keyHash())))
                .map(HashedWrite::version)
                .collect(Collectors.toCollection(() ->
                        new TreeSet<>(Comparator.comparing(Version::origin).thenComparingLong(Version::timestamp))));
    }

    private boolean isWaitingToBePushed(NodeId peer, OpenTopic topic, Version version) {
        PushQueue queue = syncs.with(peer).link().pushes();
        return queue.isWorkingOff(topic.name(), version.origin())
                && queue.sentUpTo(topic.name(), version.origin(), Long.MAX_VALUE) < version.timestamp();
    }

    @Override
    public void compare(NodeId peer, OpenTopic topic) {
        syncs.with(peer).waiting().wantDigest(topic.name());
    }

    @Override
    public void onCaughtUpWith(NodeId peer, OpenTopic topic, boolean isPeerReady) {
        if (syncs.isConnected(peer)) {
            proofs.onCaughtUpWith(syncs.with(peer), topic, isPeerReady);
        }
    }

    @Override
    public void fetchDigest(NodeId peer, OpenTopic topic) {
        syncs.with(peer).waiting().wantDigestOnly(topic.name());
    }

    @Override
    public void fetchFromOrigin(OpenTopic topic, Version version) {
        syncs.fetchFromOrigin(topic, version);
    }

    @Override
    public void fetchFromAnyPeer(OpenTopic topic, Version version) {
        syncs.fetchFromAnyPeer(topic, version);
    }

    @Override
    public boolean isLineBusy(NodeId peer) {
        return syncs.isLineBusy(peer);
    }

    @Override
    public boolean isReceiving(OpenTopic topic) {
        return syncs.sources().isTransferring(topic.name());
    }

    @Override
    public boolean isReceivingOlderThan(OpenTopic topic, long wallMillis) {
        return syncs.sources().isDeliveringOlderThan(topic.name(), wallMillis);
    }
}
