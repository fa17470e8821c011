package io.fluxgossip.examples.page;

import io.netty.handler.codec.http.HttpMethod;
import io.netty.util.NetUtil;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.URI;
import java.security.SecureRandom;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import reactor.netty.http.server.HttpServerRequest;

/**
 * Accepts requests of the page itself only. A page of another site may send requests to this address from the same
 * browser, but with another origin or host name, and without the token.
 */
final class AccessCheck {

    static final String TOKEN = "X-Gossip-Token";

    private static final int TOKEN_BITS = 128;

    private final Set<String> hosts;
    private final String token = new BigInteger(TOKEN_BITS, new SecureRandom()).toString(Character.MAX_RADIX);

    /** @param host the host name of the page, which is accepted in addition to this machine's addresses */
    AccessCheck(String host) {
        hosts = Stream.of("localhost", "127.0.0.1", "[::1]", host).collect(Collectors.toUnmodifiableSet());
    }

    /** The token that the page must send with each action. */
    String token() {
        return token;
    }

    /** Why a request is refused; empty if it is not. */
    String refusalOf(HttpServerRequest request) {
        String host = String.valueOf(request.requestHeaders().get("Host"));
        if (!hosts.contains(nameOf(host)) && !isOfThisMachine(nameOf(host))) {
            return "this page is not served at " + nameOf(host);
        }
        String origin = request.requestHeaders().get("Origin");
        if (origin != null && !origin.equals("http://" + host)) {
            return "cross-origin requests are not allowed";
        }
        boolean isAction = request.method().equals(HttpMethod.POST);
        return isAction && !token.equals(request.requestHeaders().get(TOKEN)) ? "reload the page" : "";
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
