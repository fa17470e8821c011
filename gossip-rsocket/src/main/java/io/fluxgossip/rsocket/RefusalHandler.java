package io.fluxgossip.rsocket;

import io.fluxgossip.model.ConnectionRefusedException;
import io.fluxgossip.model.ConnectionRefusedException.Reason;
import io.fluxgossip.rsocket.wire.Frame;
import io.fluxgossip.transport.Transport;
import io.rsocket.RSocketErrorException;
import io.rsocket.exceptions.ConnectionErrorException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Handles the refusal of one connection by either node: counts and logs the reason, and closes the connection if the
 * peer has broken a rule or a limit.
 *
 * <p>Until the connection is established, that is, until both nodes have accepted each other's hello, only the first
 * reason is kept. On a connection that the peer has opened, it is logged at once. On a connection that this node has
 * opened, it becomes the error of the attempt to connect ({@link #causeOf}), which the caller logs.
 *
 * <p>The refusal of a single message leaves the connection open.
 */
final class RefusalHandler {

    /** Maximum number of refused messages that are logged, so that a noisy peer does not hide others. */
    private static final int MAX_LOGGED_MESSAGES = 3;

    private final FrameFilter.Peer link;
    private final FramedSocket framed;
    private final Transport.Traffic traffic;
    private final AtomicBoolean isExpelled = new AtomicBoolean();
    private final AtomicInteger loggedMessages = new AtomicInteger();

    /** The first refusal before the connection was established; null if there was none. */
    private volatile @Nullable ConnectionRefusedException handshakeRefusal;

    RefusalHandler(FrameFilter.Peer link, FramedSocket framed, Transport.Traffic traffic) {
        this.link = link;
        this.framed = framed;
        this.traffic = traffic;
    }

    /** Counts a refused message, and logs the reason if it is among the first three of this connection. */
    void refuseMessage(String reason) {
        if (loggedMessages.get() < MAX_LOGGED_MESSAGES && loggedMessages.incrementAndGet() <= MAX_LOGGED_MESSAGES) {
            traffic.refused(reason + " (" + link + ")");
        } else {
            traffic.refusedAgain();
        }
    }

    /** Records that the peer is not admitted, before the connection is established. Does not close the connection. */
    void refuse(String reason) {
        recordHandshakeRefusal(new ConnectionRefusedException(Reason.NOT_ADMITTED, reason));
    }

    private void recordHandshakeRefusal(ConnectionRefusedException refusal) {
        if (handshakeRefusal == null) {
            handshakeRefusal = refusal;
            if (!link.isOutbound()) {
                log(refusal);
            }
        }
    }

    /** Logs a refusal if the connection is established; otherwise treats it as a refusal of the handshake. */
    private void report(ConnectionRefusedException refusal) {
        if (link.isEstablished()) {
            log(refusal);
        } else {
            recordHandshakeRefusal(refusal);
        }
    }

    private void log(ConnectionRefusedException refusal) {
        traffic.refused("connection " + (link.isOutbound() ? "to " : "from ") + link + ": " + refusal.getMessage());
    }

    /** Reports that the peer refuses the connection for this reason. */
    void onRefusedByPeer(String reason) {
        report(refusalByPeer(reason));
    }

    /**
     * Wraps a reason that the peer has sent. Since it will be logged, it is truncated and loses its control characters.
     */
    private static ConnectionRefusedException refusalByPeer(String reason) {
        return ConnectionRefusedException.byPeer(new Frame.Refusal(reason).reason());
    }

    /** Whether {@link #expel} or {@link #drop} has been called. Only the first of these calls has an effect. */
    boolean isExpelled() {
        return isExpelled.get();
    }

    /** Sends the reason to the peer, and then closes the connection. */
    void expel(String reason) {
        if (isExpelled.compareAndSet(false, true)) {
            report(new ConnectionRefusedException(reason));
            framed.sendErrorAndClose(new ConnectionErrorException(reason));
        }
    }

    /** Closes the connection at once, without sending the reason, since the peer may not be reading. */
    void drop(String reason) {
        if (isExpelled.compareAndSet(false, true)) {
            report(new ConnectionRefusedException(reason));
            link.close(reason);
        }
    }

    /**
     * Returns the most informative cause of a failed handshake. A refusal that the TLS or frame handlers have recorded
     * is more precise than the error that RSocket reports.
     */
    Throwable causeOf(Throwable failure) {
        ConnectionRefusedException recorded = handshakeRefusal;
        if (recorded != null) {
            return recorded;
        }
        return failure instanceof RSocketErrorException peerError
                ? refusalByPeer(String.valueOf(peerError.getMessage()))
                : failure;
    }
}
