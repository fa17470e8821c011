package io.fluxgossip.node.connection;

import io.fluxgossip.GossipNode;
import io.fluxgossip.Member;
import io.fluxgossip.model.Address;
import io.fluxgossip.model.ConnectionRefusedException;
import io.fluxgossip.model.GossipException;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.node.loop.DroppedErrors;
import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.node.member.Members;
import io.fluxgossip.protocol.GossipCore;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.message.Hello;
import io.fluxgossip.transport.Transport;
import java.net.ConnectException;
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

/**
 * Keeps one connection to each peer. It dials and releases connections when the core requests that, and reports to
 * the core when they come up or go down. A {@link Session} represents each connection.
 *
 * <p>Two nodes may have several connections for a while, for example when both dial at once. The one that the core
 * uses is <i>current</i>; the others are <i>redundant</i>. {@link #connected} describes how both nodes agree on
 * one.
 */
public final class Connections {

    private static final Logger LOG = Loggers.getLogger(GossipNode.class);

    /**
     * Time that the node with the higher id waits for its peer to close a redundant connection, before it closes the
     * connection itself.
     */
    private static final long REDUNDANT_CLOSE_DELAY_MILLIS = 5_000;

    private static final String REDUNDANT_REASON = "this pair of nodes has another connection";

    private final Loop loop;
    private final GossipCore core;
    private final Members members;
    private final RefusedAddresses refusedAddresses = new RefusedAddresses();

    /** Null until the node listens. */
    private volatile @Nullable Dialer dialer;

    /** This node's address at the last call of {@link #pollOwnAddressChange} or {@link #setDialer}. */
    private @Nullable Address lastOwnAddress;

    /** The current connection to each peer. */
    private final Map<NodeId, Session> sessions = new HashMap<>();

    /**
     * The redundant connections that wait to be closed, in the order in which they became redundant.
     */
    private final Set<Session> redundantSessions = new LinkedHashSet<>();

    public Connections(Loop loop, GossipCore core, Members members) {
        this.loop = loop;
        this.core = core;
        this.members = members;
    }

    /** Enables outgoing connections. Called once, when the node has begun to listen. */
    public void setDialer(Dialer newDialer) {
        lastOwnAddress = newDialer.ownAddress();
        dialer = newDialer;
    }

    /** Returns the dialer; empty until the node listens. Safe from any thread. */
    public Optional<Dialer> dialer() {
        return Optional.ofNullable(dialer);
    }

    /** Returns this node's address if it has changed since the last call; empty otherwise. */
    public Optional<Address> pollOwnAddressChange() {
        assert loop.isWithin();
        Dialer activeDialer = dialer;
        if (activeDialer == null || activeDialer.ownAddress().equals(lastOwnAddress)) {
            return Optional.empty();
        }
        lastOwnAddress = activeDialer.ownAddress();
        return Optional.of(lastOwnAddress);
    }

    /**
     * Registers a connection that has come up, whichever side has dialled. Called from any thread.
     *
     * <p>If the peer is connected already, the new connection replaces the old one, since a node dials again only
     * after it has lost or closed a connection. The exception is that both nodes have dialled at about the same
     * time: then the connection that the node with the lower {@link NodeId} has dialled wins.
     *
     * <p>The two nodes may see their connections in different orders, and so choose differently. Therefore only the
     * node with the lower id closes the losing connection at once. The other node keeps its loser for a while, and
     * falls back on it if its own choice is closed.
     */
    public Session connected(Transport.Connection connection) {
        Session session = new Session(loop, connection, this::isCurrent);
        loop.background().run(() -> {
            if (loop.isClosed()) {
                session.connection().close("node " + loop.id() + " is closed");
            } else {
                addSession(session);
            }
        });
        // Subscribes last, so that a connection that is closed already is registered before it is removed.
        connection.onClose().subscribe(null, failed -> onDisconnected(session), () -> onDisconnected(session));
        return session;
    }

    /** Makes a new connection the current one, unless the peer has one already that outranks it. */
    private void addSession(Session session) {
        assert loop.isWithin();
        Session existing = sessions.get(session.peer());
        if (existing == null) {
            makeCurrent(session);
        } else if (existing.outranks(session, loop.now())) {
            retire(session);
        } else {
            loop.perform(core.linkDown(loop.now(), session.peer()));
            makeCurrent(session);
            retire(existing);
        }
    }

    private void makeCurrent(Session session) {
        sessions.put(session.peer(), session);
        loop.perform(linkUp(loop.now(), session));
    }

    private List<Effect> linkUp(long now, Session session) {
        Hello hello = session.connection().peer();
        Transport.Connection connection = session.connection();
        return core.linkUp(now, hello.speaker(), connection.isOutbound(), hello.largestEntry(), connection.age());
    }

    /**
     * Closes a redundant connection if this node has the lower id, and keeps it as a fallback for a while otherwise.
     */
    private void retire(Session session) {
        boolean hasLowerId = loop.id().compareTo(session.peer()) < 0;
        if (hasLowerId) {
            session.connection().finish(REDUNDANT_REASON);
        } else {
            redundantSessions.add(session);
            loop.schedule(
                    () -> loop.background().submit(() -> closeUnlessCurrent(session)), REDUNDANT_CLOSE_DELAY_MILLIS);
        }
    }

    private void closeUnlessCurrent(Session session) {
        if (!isCurrent(session)) {
            session.connection().close(REDUNDANT_REASON);
        }
    }

    private void onDisconnected(Session session) {
        loop.background().submit(() -> {
            redundantSessions.remove(session);
            if (sessions.remove(session.peer(), session)) {
                loop.perform(core.linkDown(loop.now(), session.peer()));
                fallBackToRedundant(session.peer());
            }
        });
    }

    /**
     * Makes the latest redundant connection to a peer current, if there is one. The peer has probably closed the
     * current connection because it has chosen that other one.
     */
    private void fallBackToRedundant(NodeId peer) {
        assert loop.isWithin();
        redundantSessions.stream()
                .filter(redundant -> redundant.peer().equals(peer))
                .reduce((earlier, later) -> later)
                .ifPresent(redundant -> {
                    redundantSessions.remove(redundant);
                    makeCurrent(redundant);
                });
    }

    private boolean isCurrent(Session session) {
        assert loop.isWithin();
        return sessions.get(session.peer()) == session;
    }

    /**
     * Dials a peer for the core, and reports the outcome as an input. It does not dial, but reports at once, if the
     * peer is connected already, if its address is unknown or in backoff after a refusal, or if the address belongs to
     * another connected node. Does nothing before the node listens.
     *
     * @param address empty if it is unknown
     */
    public void open(NodeId peer, String address) {
        assert loop.isWithin();
        Dialer activeDialer = dialer;
        if (activeDialer == null) {
            return;
        }
        Session existing = sessions.get(peer);
        if (existing != null) {
            loop.background().submitInput(now -> linkUp(now, existing));
        } else if (address.isEmpty() || !refusedAddresses.mayDial(address, loop.now())) {
            loop.background().submitInput(now -> core.unreachable(now, peer));
        } else if (isAddressOfConnectedPeer(address, activeDialer)) {
            loop.background().submitInput(now -> core.addressTaken(now, peer));
        } else {
            dial(peer, address, activeDialer);
        }
    }

    /** Dials a peer whose connection is silent. If that succeeds, {@link #connected} replaces the old connection. */
    public void renew(NodeId peer, String address) {
        assert loop.isWithin();
        Dialer activeDialer = dialer;
        if (activeDialer != null && !address.isEmpty()) {
            Mono.fromSupplier(() -> Address.parse(address))
                    .flatMap(activeDialer::connect)
                    .contextWrite(DroppedErrors.logAtDebugLevel())
                    .subscribe(
                            null,
                            failure -> LOG.debug(
                                    "{} cannot replace its silent connection to {}: {}",
                                    loop.id(),
                                    peer,
                                    GossipException.reasonOf(failure)));
        }
    }

    /**
     * Returns whether a connected peer has answered last at this address, or advertises it as its own. Dialling the
     * address again would replace the working connection to that peer.
     */
    private boolean isAddressOfConnectedPeer(String address, Dialer activeDialer) {
        NodeId lastOccupant = activeDialer.lastNodeAt(address);
        boolean isOccupantConnected = lastOccupant != null && sessions.containsKey(lastOccupant);
        return isOccupantConnected
                || sessions.values().stream()
                        .anyMatch(session ->
                                session.connection().peer().speaker().address().equals(address));
    }

    /**
     * Dials a peer, and reports to the core if that fails or another node answers. The transport reports the new
     * connection itself, which leads to {@link #connected}.
     */
    private void dial(NodeId peer, String address, Dialer activeDialer) {
        Mono.fromSupplier(() -> Address.parse(address))
                .flatMap(parsed -> activeDialer
                        .connect(parsed)
                        .doOnError(failure -> logDialFailure(peer, parsed, failure, activeDialer)))
                .contextWrite(DroppedErrors.logAtDebugLevel())
                .subscribe(
                        connection -> {
                            loop.background().submit(() -> refusedAddresses.recordSuccess(address));
                            if (!connection.peer().node().equals(peer)) {
                                loop.background().submitInput(now -> core.addressTaken(now, peer));
                            }
                        },
                        failure -> loop.background().submitInput(now -> {
                            boolean isHandshakeRefused = failure instanceof ConnectionRefusedException;
                            boolean isPortClosed = failure instanceof ConnectException;
                            if (isHandshakeRefused && members.hasFailed(peer)) {
                                refusedAddresses.recordRefusal(address, now);
                            }
                            return core.unreachable(now, peer, isPortClosed);
                        }));
    }

    /** Logs a failed attempt, unless the peer has connected meanwhile or is an observer, which may end at any time. */
    private void logDialFailure(NodeId peer, Address address, Throwable failure, Dialer activeDialer) {
        loop.background().submit(() -> {
            if (!sessions.containsKey(peer) && !members.isObserver(peer)) {
                activeDialer.logFailure(address, failure, loop.now(), /* isNeeded= */ !members.isAbsent(peer));
            }
        });
    }

    /**
     * Closes the connection to a peer, after its queued messages, because the core no longer needs it.
     */
    public void release(NodeId peer) {
        assert loop.isWithin();
        Session session = sessions.remove(peer);
        if (session != null) {
            session.connection().finish("the connection is no longer needed");
        }
    }

    /** Opens no further connections, and completes when the dials that are under way have ended. */
    public Mono<Void> finishDials() {
        return Objects.requireNonNull(dialer, "the node listens").finish();
    }

    /** Emits the current connection to a member, and opens one if there is none. Safe from any thread. */
    public Mono<Transport.Connection> connectionTo(Member member) {
        return loop.background()
                .internalCall(() -> Optional.ofNullable(sessions.get(member.id())))
                .flatMap(session -> session.isPresent()
                        ? Mono.just(session.get().connection())
                        : Objects.requireNonNull(dialer, "the node listens").connect(Address.parse(member.address())));
    }

    public Mono<List<Session>> currentSessions() {
        return loop.background().internalCall(() -> List.copyOf(sessions.values()));
    }

    /**
     * Runs an action with the current connection to a peer; does nothing if there is none. If the action throws, the
     * connection is closed, since the core would otherwise wait without end for the outcome of its message.
     */
    public void withSession(NodeId peer, Consumer<Session> action) {
        assert loop.isWithin();
        Session session = sessions.get(peer);
        if (session != null) {
            try {
                action.accept(session);
            } catch (Throwable fault) {
                LOG.error("{} gives up its connection to {}", loop.id(), peer, fault);
                session.connection().close("it failed under a message");
                onDisconnected(session);
            }
        }
    }

    /**
     * Returns the time since a peer's last message; {@link Long#MAX_VALUE} if it is not connected.
     */
    public long millisSinceLastMessage(NodeId peer) {
        assert loop.isWithin();
        Session session = sessions.get(peer);
        return session == null ? Long.MAX_VALUE : loop.now() - session.lastReceivedMillis();
    }

    /** Closes all connections at once, without reporting that to the core. */
    public void closeAll(String reason) {
        assert loop.isWithin();
        Stream.concat(sessions.values().stream(), redundantSessions.stream())
                .forEach(session -> session.connection().close(reason));
        sessions.clear();
        redundantSessions.clear();
    }
}
