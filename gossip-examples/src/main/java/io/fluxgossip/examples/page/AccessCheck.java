package io.fluxgossip.examples.page;

import io.netty.util.NetUtil;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import reactor.netty.http.server.HttpServerRequest;

/**
 * Accepts only requests whose path begins with a random token, which the command prints as part of the page's URL. Also
 * refuses requests that a page of another site sends from the same browser.
 */
final class AccessCheck {

    private static final int TOKEN_BITS = 128;

    private final Set<String> hosts;
    private final String root = "/" + new BigInteger(TOKEN_BITS, new SecureRandom()).toString(Character.MAX_RADIX);

    /** @param host the host name of the page, which is accepted in addition to this machine's addresses */
    AccessCheck(String host) {
        hosts = Stream.of("localhost", "127.0.0.1", "[::1]", host).collect(Collectors.toUnmodifiableSet());
    }

    /** Returns the beginning of every path of the page: a slash and the token. */
    String root() {
        return root;
    }

    /** Why a request is refused; empty if it is not. */
    String refusalOf(HttpServerRequest request) {
        if (!hasToken(request.uri())) {
            return "this URL lacks the token; open the URL that the command has printed";
        }
        String host = String.valueOf(request.requestHeaders().get("Host"));
        if (!hosts.contains(nameOf(host)) && !isOfThisMachine(nameOf(host))) {
            return "this page is not served at " + nameOf(host);
        }
        String origin = request.requestHeaders().get("Origin");
        if (origin != null && !origin.equals("http://" + host)) {
            return "cross-origin requests are not allowed";
        }
        return "";
    }

    /** Compares in constant time, so that the delay of a refusal reveals nothing of the token. */
    private boolean hasToken(String uri) {
        String beginning = uri.substring(0, Math.min(uri.length(), root.length()));
        return MessageDigest.isEqual(root.getBytes(StandardCharsets.UTF_8), beginning.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Whether the host is an IP address of this machine. Unlike a name, another site cannot rebind an address to this
     * machine.
     */
    private static boolean isOfThisMachine(String host) {
        InetAddress address = NetUtil.createInetAddressFromIpAddressString(
                host.replace("[", "").replace("]", ""));
        try {
            return address != null
                    && (address.isAnyLocalAddress() || NetworkInterface.getByInetAddress(address) != null);
        } catch (SocketException unknown) {
            return false;
        }
    }

    private static String nameOf(String host) {
        try {
            return String.valueOf(URI.create("http://" + host).getHost());
        } catch (IllegalArgumentException wrong) {
            return "?";
        }
    }
}
