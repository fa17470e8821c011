package io.fluxgossip.rsocket;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.rsocket.bounds.Bound;
import io.fluxgossip.rsocket.tls.Tls;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import reactor.core.publisher.Mono;

/**
 * A node with 10 MB of state in its own process, which exits when its standard input ends. It prints its address, and
 * then its memory use in bytes for each input line. It copies each value of the key {@code ping} to the key
 * {@code pong}.
 */
final class AttackedNode {

    static final TopicSpec<String, String> SPEC = TopicSpec.of("t", Codec.utf8(), Codec.utf8());

    /** The topic that attackers flood with writes. */
    static final TopicSpec<String, String> FLOODED = TopicSpec.of("flooded", Codec.utf8(), Codec.utf8())
            .maxBytes(4 << 20)
            .maxKeys(10_000)
            .partial();

    /** System property with the bounds to disable, which shows what each of them protects against. */
    static final String WITHOUT = "gossip.hostile.without";

    /** A limit that no attack reaches. */
    private static final int UNBOUNDED = 1_000_000_000;

    private static final int VALUES = 300;
    private static final int VALUE_BYTES = 32_000;
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private AttackedNode() {}

    /**
     * Starts the node. It also accepts peers without TLS.
     *
     * @param files the PEM files with the certificate, its key and the trusted authorities
     */
    public static void main(String... files) throws IOException {
        Tls tls =
                Tls.pem(Path.of(files[0]), Path.of(files[1]), Path.of(files[2])).optional();
        GossipNode node = RSocketGossip.cluster("test")
                .name("victim")
                .tls(tls)
                .socket(AttackedNode::withoutSomeBounds)
                .startNow(LIMIT);
        node.topic(FLOODED);
        Topic<String, String> topic = node.topic(SPEC);
        for (int i = 0; i < VALUES; i++) {
            topic.put("k" + i, "x".repeat(VALUE_BYTES)).block(LIMIT);
        }
        topic.value("ping")
                .flatMap(Mono::justOrEmpty)
                .flatMap(ping -> topic.put("pong", ping))
                .subscribe();
        System.out.println(node.address());
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        while (in.readLine() != null) {
            System.out.println(heldBytes());
        }
        System.exit(0);
    }

    private static RSocketSpec withoutSomeBounds(RSocketSpec spec) {
        RSocketSpec less = spec;
        for (Bound bound : Bound.values()) {
            if (List.of(System.getProperty(WITHOUT, "").split(",")).contains(bound.name())) {
                less = less.bound(bound, UNBOUNDED);
            }
        }
        return less;
    }

    /** Returns the used heap and direct memory after a full garbage collection. */
    private static long heldBytes() {
        System.gc();
        System.gc();
        long direct = ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
                .mapToLong(BufferPoolMXBean::getMemoryUsed)
                .sum();
        return direct + ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }
}
