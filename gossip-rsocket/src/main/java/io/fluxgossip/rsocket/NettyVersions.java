package io.fluxgossip.rsocket;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.timeout.IdleStateHandler;
import io.netty.resolver.AddressResolver;
import io.netty.util.Version;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Fails the start of a node whose versions of Netty and Reactor cannot work together. Otherwise, with a mix of Netty
 * 4.1 and 4.2, nodes would start but never connect. A {@link LinkageError} would let the start time out, since Reactor
 * throws it on the current thread instead of passing it to the subscriber.
 */
final class NettyVersions {

    private NettyVersions() {}

    /** Throws the exception of {@link #incompatible} if the class path has a mix of versions or an old Reactor. */
    static void check() {
        try {
            requireOneLine(loadedVersions());
            var _ = Mono.empty().onErrorComplete(); // The newest method of Reactor that a node needs.
        } catch (LinkageError error) {
            throw incompatible(error.toString(), error);
        }
    }

    /**
     * Returns the version of each module that a connection needs, by the name of one of its packages. Unlike {@link
     * Version#identify}, this names the jars from which the classes were loaded. In a shaded jar all have one version.
     */
    private static Map<String, String> loadedVersions() {
        Map<String, String> versions = new TreeMap<>();
        for (Class<?> type : List.of(
                ByteBuf.class,
                ByteToMessageDecoder.class,
                Version.class,
                IdleStateHandler.class,
                AddressResolver.class,
                Channel.class)) {
            String version = type.getPackage().getImplementationVersion();
            if (version != null) {
                versions.put(type.getPackageName(), version);
            }
        }
        return versions;
    }

    /** Throws unless all versions have the same major and minor number. */
    static void requireOneLine(Map<String, String> versions) {
        long lines = versions.values().stream()
                .map(version -> version.replaceFirst("^(\\d+\\.\\d+).*", "$1"))
                .distinct()
                .count();
        if (lines > 1) {
            throw incompatible(versions.toString(), null);
        }
    }

    /** Returns the exception that tells the user how to get versions that work together. */
    static IllegalStateException incompatible(String evidence, @Nullable LinkageError cause) {
        return new IllegalStateException(
                "the versions of Netty and Reactor on the class path do not work together, so the node was not started: "
                        + evidence + ". Import io.fluxgossip:gossip-bom, or else the BOM of your framework; with"
                        + " Netty 4.1, also import io.projectreactor:reactor-bom 2024.0.x",
                cause);
    }
}
