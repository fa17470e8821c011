package io.fluxgossip.rsocket;

import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.Comparator;
import java.util.Optional;

/**
 * Finds an address of this machine or pod that other nodes can reach, for a node that listens on all interfaces and has
 * no address to advertise.
 */
final class OwnAddress {

    /**
     * Addresses that are reserved for documentation (RFC 5737 and RFC 3849), so the default route applies to them.
     * Nothing is sent to them.
     */
    private static final String REMOTE_IPV4 = "192.0.2.1";

    private static final String REMOTE_IPV6 = "2001:db8::1";
    private static final int ANY_PORT = 9;

    private OwnAddress() {}

    /**
     * Returns the source address of the default route, for IPv4 or else IPv6; without such a route, the address of a
     * network interface. Empty if there is none yet. Causes no network traffic.
     */
    static Optional<String> find() {
        return sourceAddressFor(REMOTE_IPV4)
                .or(() -> sourceAddressFor(REMOTE_IPV6))
                .or(OwnAddress::interfaceAddress)
                .map(NetUtil::toAddressString);
    }

    /** Returns the local address of a connection as text; empty if it is a wildcard, loopback or link-local address. */
    static Optional<String> of(InetAddress local) {
        return isUsable(local) ? Optional.of(NetUtil.toAddressString(local)) : Optional.empty();
    }

    /**
     * Returns the source address that the kernel picks for packets to a host. Connecting a UDP socket sends nothing.
     */
    private static Optional<InetAddress> sourceAddressFor(String host) {
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.connect(new InetSocketAddress(host, ANY_PORT));
            return Optional.of(socket.getLocalAddress()).filter(OwnAddress::isUsable);
        } catch (IOException offline) {
            return Optional.empty();
        }
    }

    /** Returns a usable address of an interface that is up, preferably one of IPv4. */
    private static Optional<InetAddress> interfaceAddress() {
        try {
            return NetworkInterface.networkInterfaces()
                    .filter(OwnAddress::isUp)
                    .flatMap(NetworkInterface::inetAddresses)
                    .filter(OwnAddress::isUsable)
                    .min(Comparator.comparing(Inet6Address.class::isInstance));
        } catch (SocketException none) {
            return Optional.empty();
        }
    }

    private static boolean isUp(NetworkInterface candidate) {
        try {
            return candidate.isUp() && !candidate.isLoopback();
        } catch (SocketException removed) {
            return false;
        }
    }

    private static boolean isUsable(InetAddress address) {
        return !address.isAnyLocalAddress() && !address.isLoopbackAddress() && !address.isLinkLocalAddress();
    }
}
