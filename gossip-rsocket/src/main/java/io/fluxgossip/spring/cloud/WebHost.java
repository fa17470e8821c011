package io.fluxgossip.spring.cloud;

import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import org.springframework.core.env.Environment;

/** Chooses the host under which the web server of this instance is registered. */
final class WebHost {

    private WebHost() {}

    /** May block while it resolves the two hosts. */
    static String of(Environment environment, String nodeHost) {
        String configured =
                environment.getProperty("fluxgossip.discovery-host", "").strip();
        if (!configured.isEmpty()) {
            return configured;
        }
        String serverHost = environment.getProperty("server.address", "");
        // Behind address translation, callers cannot reach the address on which the server listens.
        if (serverHost.isBlank()
                || !environment.getProperty("fluxgossip.advertise", "").isBlank()) {
            return nodeHost;
        }
        try {
            InetAddress server = InetAddress.getByName(serverHost);
            InetAddress node = InetAddress.getByName(nodeHost);
            boolean isBehindSidecar = server.isLoopbackAddress() && !node.isLoopbackAddress();
            boolean isAdvertisedInCode = !node.isLoopbackAddress() && NetworkInterface.getByInetAddress(node) == null;
            return server.isAnyLocalAddress() || server.equals(node) || isBehindSidecar || isAdvertisedInCode
                    ? nodeHost
                    : serverHost.strip();
        } catch (IOException knownOnlyToOthers) {
            return nodeHost;
        }
    }
}
