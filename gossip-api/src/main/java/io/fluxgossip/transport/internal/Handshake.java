package io.fluxgossip.transport.internal;

import io.fluxgossip.protocol.message.Hello;
import io.fluxgossip.transport.Transport;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The state of the hello on one connection. Until the hello is complete, the peer is unknown and its messages are not
 * delivered. Safe from any thread.
 */
public final class Handshake {

    private volatile @Nullable Hello peer;
    private volatile Transport.@Nullable Inbound inbound;

    /** Whether the connection was ready for more before the node had it; guarded by this. */
    private boolean isReadyEarly;

    /** Both sides have accepted each other: shows the connection to the node, unless the peer is a visitor. */
    public void done(Hello theirs, Transport.Connection connection, Transport.Host host) {
        peer = theirs;
        Transport.Inbound node = theirs.isOfVisitor() ? new VisitorResponder() : host.connected(connection);
        boolean isReady;
        synchronized (this) {
            inbound = node;
            isReady = isReadyEarly;
        }
        if (isReady) {
            node.ready();
        }
    }

    /**
     * The connection can send one more message. The node sends the first one during the handshake, so this may be
     * called before the node can receive it; then it is reported when the handshake ends.
     */
    public void ready() {
        Transport.Inbound node;
        synchronized (this) {
            node = inbound;
            isReadyEarly = node == null;
        }
        if (node != null) {
            node.ready();
        }
    }

    /**
     * The peer's hello.
     *
     * @throws NullPointerException before it is done
     */
    public Hello peer() {
        return Objects.requireNonNull(peer, "the peer has not said hello");
    }

    /** The peer's hello; null before it is done. */
    public @Nullable Hello peerIfKnown() {
        return peer;
    }

    /** The receiver of the peer's messages; null before it is done. */
    public Transport.@Nullable Inbound inbound() {
        return inbound;
    }
}
