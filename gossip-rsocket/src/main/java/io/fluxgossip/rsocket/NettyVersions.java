package io.fluxgossip.rsocket;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.timeout.IdleStateHandler;
import io.netty.resolver.AddressResolver;
import io.netty.util.Version;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import reactor.netty.tcp.TcpServer;

/**
 * Checks that the parts of Netty that a connection needs belong to the same version line. With parts of 4.1 and 4.2,
 * nodes would start but never connect.
 */
final class NettyVersions {

    private static final String REACTOR_NETTY = "reactor-netty-core";

    /** The release train of Reactor that runs on Netty 4.1. */
    private static final String REACTOR_FOR_NETTY_41 = "2024.0.18";

    /** One class of each part. Its package has the version of the jar, which takes less time than {@link Version}. */
    private static final Map<String, Class<?>> NEEDED = Map.of(
            "netty-buffer",
            ByteBuf.class,
            "netty-codec",
            ByteToMessageDecoder.class,
            REACTOR_NETTY,
            TcpServer.class,
            "netty-common",
            Version.class,
            "netty-handler",
            IdleStateHandler.class,
            "netty-resolver",
            AddressResolver.class,
            "netty-transport",
            Channel.class);

    private NettyVersions() {}

    /** Throws if a connection could not work with what is on the class path. */
    static void check() {
        Map<String, String> versions = new TreeMap<>();
        NEEDED.forEach((part, type) -> {
            String version = type.getPackage().getImplementationVersion();
            if (version != null) {
                versions.put(part, version);
            }
        });
        faultOf(versions).ifPresent(fault -> {
            throw new IllegalStateException(fault);
        });
    }

    /**
     * Describes what is wrong with these versions.
     *
     * @param versions by part; parts without a known version are missing
     */
    static Optional<String> faultOf(Map<String, String> versions) {
        Map<String, String> needed = new TreeMap<>(versions);
        needed.keySet().retainAll(NEEDED.keySet());
        String reactor = needed.remove(REACTOR_NETTY);
        if (needed.values().stream().map(NettyVersions::line).distinct().count() > 1) {
            return Optional.of(fault(needed));
        }
        String netty = needed.getOrDefault("netty-transport", "");
        if (reactor != null && line(netty).equals("4.1") && !reactor.matches("1\\.[012]\\..*")) {
            return Optional.of("Reactor Netty " + reactor + " cannot run on the application's Netty " + netty
                    + "; the node was not started."
                    + importOf("io.projectreactor", "reactor-bom", REACTOR_FOR_NETTY_41));
        }
        return Optional.empty();
    }

    private static String fault(Map<String, String> versions) {
        String parts = versions.entrySet().stream()
                .map(part -> part.getKey() + " " + part.getValue())
                .collect(Collectors.joining(", "));
        return "incompatible versions of Netty on the class path: " + parts
                + "; the node was not started. Choose the version that your framework needs, or without one import gossip-bom."
                + importOf(
                        "io.netty",
                        "netty-bom",
                        versions.getOrDefault(
                                "netty-transport", versions.values().iterator().next()));
    }

    private static String importOf(String group, String bom, String version) {
        return String.join(
                "\n",
                " Add this to <dependencyManagement><dependencies> in the pom:",
                "<dependency>",
                "  <groupId>" + group + "</groupId>",
                "  <artifactId>" + bom + "</artifactId>",
                "  <version>" + version + "</version>",
                "  <type>pom</type>",
                "  <scope>import</scope>",
                "</dependency>");
    }

    /** 4.2 of 4.2.18.Final. */
    private static String line(String version) {
        return version.replaceFirst("^(\\d+\\.\\d+).*", "$1");
    }
}
