package io.fluxgossip.rsocket.encryption;

import io.fluxgossip.model.GossipException;
import io.netty.handler.ssl.NotSslRecordException;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import reactor.netty.channel.AbortedException;

/** Classifies the failures of TLS connections, and describes them in words for operators. */
final class TlsErrorText {

    /** Matches the name of the peer's alert in a message of the JDK. A peer without keys sends it as plain text. */
    private static final Pattern PEER_ALERT =
            Pattern.compile("(?:Received fatal alert: |plaintext alert .*Alert: |Received (?=close_notify))(\\w+)");

    /** The alerts with which a peer closes the connection without a complaint (RFC 8446, 6.1). */
    private static final Set<String> CLOSURE_ALERTS = Set.of("close_notify", "user_canceled");

    private static final String OVERLOAD_ALERT = "internal_error";

    private TlsErrorText() {}

    /** Returns a description of a failure, based on the known exceptions and messages among its causes. */
    static String of(Throwable failure) {
        // The JDK begins the message with the name of the alert in brackets.
        String text = GossipException.reasonOf(failure).replaceFirst("^\\([a-z_]+\\) ", "");
        if (hasCause(failure, CertificateExpiredException.class)) {
            return "the certificate has expired (" + text + ")";
        }
        if (hasCause(failure, CertificateNotYetValidException.class)) {
            return "the certificate is not valid yet (" + text + ")";
        }
        if (hasCause(failure, CertPathBuilderException.class)) {
            return "the certificate is not signed by a trusted authority";
        }
        if (text.startsWith("Empty client certificate chain")) {
            return "the peer has sent no certificate";
        }
        String alert = peerAlertOf(failure);
        if (alert.equals(OVERLOAD_ALERT)) {
            return "the peer cannot take a TLS handshake at the moment; its log says why";
        }
        if (!alert.isEmpty()) {
            return "the peer refuses the certificate or the TLS version of this node; its log says why (alert " + alert
                    + ")";
        }
        if (hasCause(failure, NotSslRecordException.class)) {
            return "it answers in another protocol than TLS";
        }
        return "TLS failed: " + text;
    }

    /** Whether the failure or one of its causes is an {@link SSLException}. */
    static boolean isTlsError(Throwable failure) {
        return hasCause(failure, SSLException.class);
    }

    /** Whether one side has refused the other. A server that speaks something else, or is overloaded, has not. */
    static boolean isRefusal(Throwable failure) {
        return isTlsError(failure)
                && !hasCause(failure, NotSslRecordException.class)
                && !peerAlertOf(failure).equals(OVERLOAD_ALERT);
    }

    /** Whether the peer has closed or reset the connection during the handshake, as a peer without TLS does. */
    static boolean isClosedByPeer(Throwable failure) {
        return hasCause(failure, ClosedChannelException.class) || hasCause(failure, AbortedException.class);
    }

    /**
     * Whether the handshake has ended although neither side has objected to the other: by a closure alert, or by an
     * error outside TLS. Netty wraps a reset in a TLS error if a write meets it.
     */
    static boolean isAborted(Throwable failure) {
        return !isTlsError(failure)
                || CLOSURE_ALERTS.contains(peerAlertOf(failure))
                || (failure.getCause() instanceof IOException cause && !isTlsError(cause));
    }

    /** Returns the name of the alert that the peer has sent; empty if the failure has another cause. */
    private static String peerAlertOf(Throwable failure) {
        Matcher alert = PEER_ALERT.matcher(GossipException.reasonOf(failure));
        return alert.find() ? alert.group(1) : "";
    }

    private static boolean hasCause(Throwable failure, Class<? extends Throwable> kind) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause).anyMatch(kind::isInstance);
    }
}
