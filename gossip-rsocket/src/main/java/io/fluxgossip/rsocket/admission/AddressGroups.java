package io.fluxgossip.rsocket.admission;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Groups addresses that one peer can choose freely, such as all addresses of an IPv6 network, so that limits apply to
 * all of them together.
 */
final class AddressGroups {

    private AddressGroups() {}

    /**
     * Returns the key of the group that an address belongs to. For IPv4 that is the address itself. For IPv6 it is the
     * first 64 bits, since a customer gets all addresses with that prefix (RFC 6177). Unknown addresses form one group.
     */
    static Object groupOf(@Nullable SocketAddress from) {
        InetAddress address = from instanceof InetSocketAddress inet ? inet.getAddress() : null;
        if (address instanceof Inet6Address) {
            return ByteBuffer.wrap(address.getAddress()).getLong();
        }
        return address == null ? "unknown" : address;
    }
}
