package io.fluxgossip.rsocket;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Seeds;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.Await;
import io.fluxgossip.fixtures.FreePorts;
import io.fluxgossip.model.Address;
import io.fluxgossip.model.Mode;
import io.fluxgossip.storm.SampleSize;
import io.netty.util.internal.PlatformDependent;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that a burst of writes needs little memory while a peer is stalled, and that all nodes end equal. */
@Tag("long")
class BurstTest {

    private static final int PUTS = SampleSize.of(300_000, 1_000_000);
    private static final int KEYS = 1_000;
    private static final long LIMIT_BYTES = (64L << 20) * PUTS / 1_000_000;

    private static final TopicSpec<String, String> SPEC =
            TopicSpec.of("t", Codec.utf8(), Codec.utf8()).mode(Mode.sync().repairEvery(Duration.ofSeconds(1)));

    @Test
    void stalledPeerCostsBoundedMemoryDelaysNoOtherPeerAndCatchesUp() {
        try (Cluster cluster = new Cluster()) {
            Topic<String, String> there = cluster.start("b").topic(SPEC);
            // Nodes a and c advertise closed ports, since they would otherwise replace the stalled connection.
            Address bound = new Address("127.0.0.1", FreePorts.next());
            GossipNode a = cluster.start(
                    "a",
                    spec -> spec.bind(bound.host(), bound.port())
                            .advertise("127.0.0.1", FreePorts.next())
                            .socket(socket -> socket.withKeepAlive(Duration.ofMinutes(1), Duration.ofMinutes(5))));
            Topic<String, String> here = a.topic(SPEC);
            try (StallingProxy proxy = new StallingProxy(bound)) {
                Topic<String, String> stalled = cluster.own(RSocketGossip.cluster("test")
                                .name("c")
                                .advertise("127.0.0.1", FreePorts.next())
                                .seeds(Seeds.fixed(proxy.address().toString()))
                                .socket(socket -> socket.withKeepAlive(Duration.ofMinutes(1), Duration.ofMinutes(5)))
                                .startNow(Cluster.LIMIT))
                        .topic(SPEC);
                Cluster.awaitMet(a, "b", "c");
                here.put("before", "1").block(Cluster.LIMIT);
                Await.until("linked", () -> stalled.get("before") != null && there.get("before") != null);

                proxy.stall();
                long before = usedBytes();
                for (int i = 0; i < PUTS; i++) {
                    here.put("k" + i % KEYS, "v" + i + "-".repeat(50)).block(Cluster.LIMIT);
                }
                Await.until("the other peer is equal at once", () -> isEqual(here, there));
                long growth = usedBytes() - before;
                System.err.println("burst: " + PUTS + " puts with a stalled peer, growth " + (growth >> 10) + " KiB");
                assertThat(growth).isLessThan(LIMIT_BYTES);
                assertThat(isEqual(here, stalled)).isFalse();

                proxy.resume();
                Await.until("the stalled peer ends equal", () -> isEqual(here, stalled));
            }
        }
    }

    private static boolean isEqual(Topic<String, String> one, Topic<String, String> other) {
        for (int i = 0; i < KEYS; i++) {
            String key = "k" + i;
            String value = one.get(key);
            if (value == null || !value.equals(other.get(key))) {
                return false;
            }
        }
        return true;
    }

    /** Returns the used heap after a garbage collection plus Netty's direct memory. */
    static long usedBytes() {
        System.gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed()
                + PlatformDependent.usedDirectMemory();
    }
}
