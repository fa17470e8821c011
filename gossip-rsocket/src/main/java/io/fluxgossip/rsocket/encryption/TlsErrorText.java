package io.fluxgossip.rsocket.encryption;

import io.fluxgossip.model.GossipException;
import io.netty.handler.ssl.NotSslRecordException;
import java.nio.channels.ClosedChannelException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.Objects;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import reactor.netty.channel.AbortedException;

/** Describes TLS errors in words for operators. */
final class TlsErrorText {

    private static final String ALERT_PREFIX = "Received fatal alert: ";

    private static final String OVERLOADED = ALERT_PREFIX + "internal_error";

    private TlsErrorText() {}

    /** Returns a description of a failure, based on the known exceptions and messages among its causes. */
    static String of(Throwable failure) {
        // Newer JDKs begin the message with the name of the alert in brackets.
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
        // A JDK that gives up a handshake sends an alert of 2 bytes, unencrypted if it has no keys yet.
        if (text.startsWith("Insufficient buffer remaining for AEAD cipher fragment (2)")) {
            return "the peer gave up the handshake, perhaps after its connectTimeout; its log says why";
        }
        if (text.startsWith(OVERLOADED)) {
            return "the peer cannot take a TLS handshake at the moment; its log says why";
        }
        if (text.startsWith(ALERT_PREFIX)) {
            return "the peer refuses the certificate or the TLS version of this node; its log says why (alert "
                    + text.substring(ALERT_PREFIX.length()) + ")";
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
                && !GossipException.reasonOf(failure).contains(OVERLOADED);
    }

    /** Whether the peer has closed or reset the connection during the handshake, as a peer without TLS does. */
    static boolean isClosedByPeer(Throwable failure) {
        return hasCause(failure, ClosedChannelException.class) || hasCause(failure, AbortedException.class);
    }

    private static boolean hasCause(Throwable failure, Class<? extends Throwable> kind) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause).anyMatch(kind::isInstance);
    }
}
