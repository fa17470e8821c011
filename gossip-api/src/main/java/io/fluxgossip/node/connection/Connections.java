package io.fluxgossip.node.connection;

import io.fluxgossip.GossipNode;
import io.fluxgossip.model.Address;
import io.fluxgossip.model.ConnectionRefusedException;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.node.loop.DroppedErrors;
import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.node.member.Members;
import io.fluxgossip.protocol.GossipCore;
import io.fluxgossip.protocol.StateQuery;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.message.Hello;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.transport.Transport;
import java.net.ConnectException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.util.Logger;
import reactor.util.Loggers;

/** The connections of a node, at most one for each peer. */
public final class Connections {

    private static final Logger LOG = Loggers.getLogger(GossipNode.class);

    /** How long a connection that is one too many is left for the lower of the two nodes to close. */
    private static final long SPARE_MILLIS = 5_000;

    private static final String SPARE = "this pair of nodes has another connection";

    private final Loop loop;
    private final GossipCore core;
    private final Members members;
    private final RefusedAddresses refused = new RefusedAddresses();

    private volatile @Nullable Dialer dialer;
    private @Nullable Address own;

    /** The one to each peer that counts. Owned by the loop, as the others. */
    private final Map<NodeId, Session> sessions = new HashMap<>();

    /** One too many; in the order in which they became that. */
    private final Set<Session> spares = new LinkedHashSet<>();

    public Connections(Loop loop, GossipCore core, Members members) {
        this.loop = loop;
        this.core = core;
        this.members = members;
    }

    /** From here on connections can be opened. */
    public void dialBy(Dialer opening) {
        own = opening.own();
        dialer = opening;
    }

    /** Within the loop: the address at which this node listens, if it is another one than at the last call. */
    public Optional<Address> moved() {
        Dialer opening = dialer;
        if (opening == null || opening.own().equals(own)) {
            return Optional.empty();
        }
        own = opening.own();
        return Optional.of(own);
    }

    /**
     * A connection is up. Two nodes keep one: of two that are dialled at about the same time the one dialled by the
     * lower {@link NodeId}, of two dialled by the same node the later. One that has been up for a while gives way to a
     * newer one, since a node dials again only what it has lost or closed.
     *
     * <p>Both see the connections of their pair in an order of their own, and may choose differently. Therefore only
     * the lower node closes what it does not choose; the other falls back on what is left.
     */
    public Session connected(Transport.Connection connection) {
        Session session = new Session(loop, connection, this::isCurrent);
        loop.run(() -> {
            if (loop.isClosed()) {
                session.connection().close("node " + loop.id() + " is closed");
            } else {
                choose(session);
            }
        });
        // Last: one that is closed by now has come before it goes.
        connection.onClose().subscribe(null, failed -> disconnected(session), () -> disconnected(session));
        return session;
    }

    private void choose(Session session) {
        Session other = sessions.get(session.peer());
        if (other == null) {
            adopt(session);
        } else if (other.outranks(session, loop.now())) {
            spare(session);
        } else {
            loop.carryOut(core.linkDown(loop.now(), session.peer()));
            adopt(session);
            spare(other);
        }
    }

    private void adopt(Session session) {
        sessions.put(session.peer(), session);
        loop.carryOut(linkUp(loop.now(), session));
    }

    private List<Effect> linkUp(long now, Session session) {
        Hello hello = session.connection().peer();
        return core.linkUp(now, hello.speaker(), session.connection().isOutbound(), hello.largestEntry());
    }

    private void spare(Session session) {
        if (loop.id().compareTo(session.peer()) < 0) {
            session.connection().finish(SPARE);
        } else {
            spares.add(session);
            loop.later(() -> loop.submit(() -> closeUnlessCurrent(session)), SPARE_MILLIS);
        }
    }

    private void closeUnlessCurrent(Session session) {
        if (!isCurrent(session)) {
            session.connection().close(SPARE);
        }
    }

    private void disconnected(Session session) {
        loop.submit(() -> {
            spares.remove(session);
            if (sessions.remove(session.peer(), session)) {
                loop.carryOut(core.linkDown(loop.now(), session.peer()));
                fallBack(session.peer());
            }
        });
    }

    /** The peer has closed the connection that counted here, since another counts there. */
    private void fallBack(NodeId peer) {
        spares.stream()
                .filter(spare -> spare.peer().equals(peer))
                .reduce((earlier, later) -> later)
                .ifPresent(spare -> {
                    spares.remove(spare);
                    adopt(spare);
                });
    }

    /** Whether this is the connection to its peer that counts. */
    private boolean isCurrent(Session session) {
        return sessions.get(session.peer()) == session;
    }

    /**
     * Called within the loop. Opens a connection for the core, or reports that there is one, or that none is possible.
     */
    public void open(NodeId peer, String address) {
        Dialer opening = dialer;
        if (opening == null) {
            return;
        }
        Session open = sessions.get(peer);
        if (open != null) {
            loop.input(now -> linkUp(now, open));
        } else if (address.isEmpty() || !refused.isDue(address, loop.now())) {
            loop.input(now -> core.unreachable(now, peer));
        } else if (isOfAnother(address, opening)) {
            loop.input(now -> core.addressTaken(now, peer));
        } else {
            dial(peer, address, opening);
        }
    }

    /** Whether this node is connected with somebody who answers there: dialled again, that connection would be lost. */
    private boolean isOfAnother(String address, Dialer opening) {
        NodeId there = opening.lastAt(address);
        return (there != null && sessions.containsKey(there))
                || sessions.values().stream()
                        .anyMatch(session ->
                                session.connection().peer().speaker().address().equals(address));
    }

    private void dial(NodeId peer, String address, Dialer opening) {
        Mono.fromSupplier(() -> Address.parse(address))
                .flatMap(there -> opening.to(there).doOnError(failure -> notReached(peer, there, failure, opening)))
                .contextWrite(DroppedErrors.aboutErrorsThatNobodyWaitsFor())
                .subscribe(
                        connection -> {
                            loop.submit(() -> refused.reached(address));
                            if (!connection.peer().node().equals(peer)) {
                                loop.input(now -> core.addressTaken(now, peer));
                            }
                        },
                        failure -> loop.input(now -> {
                            if (failure instanceof ConnectionRefusedException && members.hasFailed(peer)) {
                                refused.refused(address, now);
                            }
                            return core.unreachable(now, peer, failure instanceof ConnectException);
                        }));
    }

    /** For the log, unless the peer has dialled meanwhile and the connection that failed was one too many. */
    private void notReached(NodeId peer, Address address, Throwable failure, Dialer opening) {
        loop.submit(() -> {
            if (!sessions.containsKey(peer)) {
                opening.failed(address, failure);
            }
        });
    }

    /** Within the loop: the core has no use for this connection any more. */
    public void release(NodeId peer) {
        Session session = sessions.remove(peer);
        if (session != null) {
            session.connection().finish("the connection is no longer needed");
        }
    }

    /** Within the loop: the connections to members that belong to a cluster, in the order of their names. */
    public List<Session> joined() {
        return members.joined().stream()
                .map(member -> sessions.get(member.id()))
                .filter(Objects::nonNull)
                .toList();
    }

    /** Receives the end of an inquiry, within the loop. */
    @FunctionalInterface
    public interface InquiryEnd {

        /**
         * The question has ended.
         *
         * @param answer null if the peer has not answered
         */
        void ended(StateQuery stateQuery, Message.@Nullable Answer answer);
    }

    /** Within the loop: asks a peer what it holds of these topics, beside the protocol's own exchanges. */
    public void inquire(Session session, Collection<String> topics, Duration longest, InquiryEnd end) {
        long askedMillis = loop.now();
        StateQuery stateQuery = core.stateQuery(askedMillis, session.peer(), topics);
        session.exchange(stateQuery.message(), longest)
                .subscribe(
                        answer -> loop.submit(() -> {
                            loop.carryOut(core.answered(loop.now(), askedMillis, session.peer(), answer));
                            end.ended(stateQuery, answer);
                        }),
                        failure -> loop.submit(() -> end.ended(stateQuery, null)));
    }

    public Mono<List<Session>> all() {
        return loop.internalCall(() -> List.copyOf(sessions.values()));
    }

    /**
     * Called within the loop. If a connection fails while it processes a message, it is closed: otherwise the core
     * would wait for it without end.
     */
    public void with(NodeId peer, Consumer<Session> action) {
        Session session = sessions.get(peer);
        if (session != null) {
            try {
                action.accept(session);
            } catch (Throwable fault) {
                LOG.error("{} gives up its connection to {}", loop.id(), peer, fault);
                session.connection().close("it failed under a message");
                disconnected(session);
            }
        }
    }

    /** Within the loop: how long ago a peer last sent something; for ever if there is no connection. */
    public long sinceContactMillis(NodeId peer) {
        Session session = sessions.get(peer);
        return session == null ? Long.MAX_VALUE : loop.now() - session.heardMillis();
    }

    /** Within the loop. */
    public void closeAll(String reason) {
        Stream.concat(sessions.values().stream(), spares.stream())
                .forEach(session -> session.connection().close(reason));
        sessions.clear();
        spares.clear();
    }
}
