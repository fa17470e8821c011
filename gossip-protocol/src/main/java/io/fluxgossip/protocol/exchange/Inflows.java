package io.fluxgossip.protocol.exchange;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.RoundTrips;
import io.fluxgossip.protocol.context.SparseMap;
import io.fluxgossip.protocol.link.Outbox;
import io.fluxgossip.protocol.message.Delta;
import io.fluxgossip.protocol.message.Message;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The connections that are <i>busy</i>: their messages arrive in parts, because the line is full. */
final class Inflows {

    /** Time without bytes, in addition to a round trip, after which a connection is no longer busy. */
    private static final long PAUSE_MILLIS = 500;

    private static final long MAX_PAUSE_MILLIS = 2_000;

    private final CoreContext context;
    private final Outbox outbox;
    private final RoundTrips roundTrips;

    /** The inflows, including those that have ended since {@link #removeEnded}. */
    private final Map<NodeId, Inflow> byPeer = new SparseMap<>();

    Inflows(CoreContext context, Outbox outbox, RoundTrips roundTrips) {
        this.context = context;
        this.outbox = outbox;
        this.roundTrips = roundTrips;
    }

    /** Returns whether no connection has been busy lately. It is a quick test, for each push. */
    boolean isEmpty() {
        return byPeer.isEmpty();
    }

    List<Inflow> all() {
        return byPeer.isEmpty()
                ? List.of()
                : byPeer.values().stream().filter(this::isBusy).toList();
    }

    private boolean isBusy(Inflow inflow) {
        return context.nowMillis() - inflow.activeMillis()
                < Math.min(MAX_PAUSE_MILLIS, PAUSE_MILLIS + roundTrips.timeoutMillis());
    }

    void removeEnded() {
        if (!byPeer.isEmpty()) {
            byPeer.values().removeIf(inflow -> !isBusy(inflow));
        }
    }

    @Nullable
    Inflow of(PeerSync sync) {
        Inflow inflow = byPeer.get(sync.peer());
        return inflow != null && isBusy(inflow) ? inflow : null;
    }

    Inflow begin(PeerSync sync) {
        Inflow inflow = of(sync);
        if (inflow == null) {
            removeEnded();
            inflow = new Inflow(sync, context.nowMillis());
            byPeer.put(sync.peer(), inflow);
        }
        return inflow;
    }

    /** Records a part of a message. The sender's probes wait behind that message, so it is sent signs of life. */
    void onPart(PeerSync sync) {
        Inflow inflow = begin(sync);
        inflow.onPart(context.nowMillis());
        sync.streams().onPart();
        long silentMillis = context.nowMillis()
                - Math.max(inflow.startMillis, sync.link().pushes().sentMillis());
        if (silentMillis >= context.config().detection().timeout().toMillis() / 2) {
            outbox.send(sync.peer(), new Message.IndirectAck(context.self()));
        }
    }

    /** Records received entries, and returns the inflow of their connection if that is busy. */
    @Nullable
    Inflow onEntries(PeerSync sync, String topic, Delta delta, int bytes, boolean isPush) {
        Inflow inflow = of(sync);
        if (inflow != null) {
            inflow.onEntries(topic, delta, bytes, isPush, context.nowMillis());
        }
        return inflow;
    }

    void forget(String topic) {
        byPeer.values()
                .forEach(inflow ->
                        inflow.backlog.forget(history -> history.topic().equals(topic)));
    }

    void onClosed(PeerSync sync) {
        byPeer.remove(sync.peer());
    }
}
