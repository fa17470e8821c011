package io.fluxgossip.rsocket;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Finds loopback ports for nodes that start later, or that restart. The ports lie below the range from which operating
 * systems serve port 0 and outgoing connections, so no other socket is given one meanwhile.
 */
public final class FreePorts {

    private static final int FIRST = 12_000;
    private static final int COUNT = 20_000;

    /** Distance between the first ports of test processes with consecutive ids. */
    private static final int PORTS_PER_PROCESS = 211;

    private static final AtomicInteger NEXT =
            new AtomicInteger((int) (ProcessHandle.current().pid() * PORTS_PER_PROCESS % COUNT));

    private FreePorts() {}

    /** Returns a port on which nothing listens. */
    public static int next() {
        for (int i = 0; i < COUNT; i++) {
            int port = FIRST + NEXT.getAndIncrement() % COUNT;
            if (isFree(port)) {
                return port;
            }
        }
        throw new IllegalStateException("no free loopback port");
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return socket.isBound();
        } catch (IOException inUse) {
            return false;
        }
    }
}
