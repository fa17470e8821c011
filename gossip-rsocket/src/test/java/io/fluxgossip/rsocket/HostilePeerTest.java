package io.fluxgossip.rsocket;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.GossipNode;
import io.fluxgossip.Seeds;
import io.fluxgossip.Topic;
import io.fluxgossip.fixtures.Await;
import io.fluxgossip.rsocket.bounds.Bound;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Attacks a node with 128 MB of heap for one second in each of many ways, while a well-behaved peer is connected.
 * {@code -Dgossip.hostile.seconds=60} attacks for longer. {@code -Dgossip.hostile.without=UNFINISHED_SIZE} disables a
 * bound, to show what it protects against.
 */
@Tag("long")
class HostilePeerTest {

    private static final Duration TIME = Duration.ofSeconds(Long.getLong("gossip.hostile.seconds", 1));
    private static final long TOLERATED_BYTES = 16 << 20;

    /** Memory growth allowed during an attack: the limit for all connections together, plus 25 %. */
    private static final long HELD_BYTES = (Bound.HELD_SIZE.standard() << 20) * 5L / 4;

    /**
     * Limit of a round trip. It allows for an attacker that uses one of two cores, and for other load on the machine.
     */
    private static final long SOON_MILLIS = Long.getLong("gossip.hostile.millis", 5_000);

    private static final Cluster CLUSTER = new Cluster();
    private static AttackedProcess victim;
    private static Topic<String, String> topic;

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        CertificateAuthority authority = CertificateAuthority.named("authority");
        new MountedSecret(folder, "victim").put(authority.issue("victim"), authority);
        victim = new AttackedProcess(folder.resolve("victim"));
        GossipNode peer = CLUSTER.own(RSocketGossip.cluster("test")
                .name("peer")
                .tls(authority.tls("peer"))
                .seeds(Seeds.fixed(victim.address().toString()))
                .startNow(Cluster.LIMIT));
        topic = peer.topic(AttackedNode.SPEC);
        Await.until("all keys have arrived", () -> topic.get("k299") != null);
        assertAnswersSoon("at first");
    }

    @AfterAll
    static void end() throws IOException {
        CLUSTER.close();
        victim.close();
    }

    @ParameterizedTest
    @EnumSource
    void attackKeepsMemoryAndLogBoundedAndNodeResponsive(PeerAttack attack) throws IOException {
        long before = victim.heldBytes();
        int linesBefore = victim.logged().size();
        AtomicLong meanwhile = new AtomicLong();
        attack.repeatFor(victim.address(), TIME, () -> meanwhile.set(victim.heldBytes()));
        assertThat(meanwhile).hasPositiveValue().hasValueLessThan(before + HELD_BYTES);
        assertAnswersSoon(attack.name());
        awaitHeldBytesBelow(before + TOLERATED_BYTES);
        List<String> lines = victim.logged();
        assertThat(lines.subList(linesBefore, lines.size()))
                .hasSizeLessThan(100)
                .noneMatch(line -> line.startsWith("\tat "));
    }

    private static void awaitHeldBytesBelow(long limit) {
        Await.until(
                () -> "the node holds less than " + limit + " bytes; it holds " + victim.heldBytes(),
                Duration.ofSeconds(20),
                () -> victim.heldBytes() < limit);
    }

    /** Asserts that a round trip is fast. A slow one is repeated once, since the machine may have stalled. */
    private static void assertAnswersSoon(String when) {
        long first = roundTripMillis(when + ", first");
        long best = first < SOON_MILLIS ? first : roundTripMillis(when + ", second");
        assertThat(best).as("milliseconds " + when).isLessThan(SOON_MILLIS);
    }

    private static long roundTripMillis(String ping) {
        long start = System.nanoTime();
        topic.put("ping", ping).block(Cluster.LIMIT);
        Await.until("an answer " + ping, () -> ping.equals(topic.get("pong")));
        return Duration.ofNanos(System.nanoTime() - start).toMillis();
    }
}
