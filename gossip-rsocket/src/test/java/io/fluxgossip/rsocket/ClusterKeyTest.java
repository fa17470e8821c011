package io.fluxgossip.rsocket;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipMeter;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Seeds;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.Await;
import io.fluxgossip.fixtures.LogLines;
import io.fluxgossip.rsocket.secret.Keyring;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that a node without a valid cluster key is refused, that both sides log the reason, and that no data is
 * replicated.
 */
class ClusterKeyTest {

    private static final TopicSpec<String, String> SPEC = TopicSpec.of("t", Codec.utf8(), Codec.utf8());
    private static final String OLD = "an old key of 24 letters";
    private static final String NEW = "a new key of 24 letters.";

    @AutoClose
    private final Cluster cluster = new Cluster();

    @AutoClose
    private final LogLines log = new LogLines();

    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();

    private void assertReplicate(GossipNode one, GossipNode other, String key) {
        other.topic(SPEC);
        one.topic(SPEC).put(key, "1").block(Cluster.LIMIT);
        Await.until(key, () -> other.topic(SPEC).get(key) != null);
    }

    @Test
    void nodesWithTheSameKeyReplicate() {
        GossipNode a = cluster.start("a", spec -> spec.secret(Keyring.of(OLD)));
        GossipNode b = cluster.start("b", spec -> spec.secret(Keyring.of(OLD + "\n")));
        assertReplicate(a, b, "k");
        assertThat(log.warnings()).isEmpty();
    }

    @Test
    @Tag("slow")
    void nodesWithSameKeyReplicateOverTls() {
        CertificateAuthority authority = CertificateAuthority.named("authority");
        GossipNode a = cluster.start("a", spec -> spec.tls(authority.tls("a")).secret(Keyring.of(OLD)));
        GossipNode b = cluster.start("b", spec -> spec.tls(authority.tls("b")).secret(Keyring.of(OLD)));
        assertReplicate(a, b, "k");
        assertThat(log.warnings()).isEmpty();
    }

    private void assertRefused(
            UnaryOperator<RSocketGossip> member,
            UnaryOperator<RSocketGossip> stranger,
            String why,
            String whyAtStranger) {
        GossipNode a = cluster.start("a", spec -> member.apply(spec).meters(registry));
        GossipNode b = cluster.start("b", stranger);
        a.topic(SPEC).put("ours", "1").block(Cluster.LIMIT);
        b.topic(SPEC).put("theirs", "1").block(Cluster.LIMIT);
        log.await("connection from", why);
        log.await("connection to", whyAtStranger);
        assertThat(registry.get(GossipMeter.REFUSED.meterName())
                        .functionCounter()
                        .count())
                .isPositive();
        assertThat(a.currentMembers()).isEmpty();
        assertThat(a.topic(SPEC).get("theirs")).isNull();
        assertThat(b.topic(SPEC).get("ours")).isNull();
    }

    @Test
    void aNodeWithAnotherKeyIsRefused() {
        assertRefused(
                spec -> spec.secret(Keyring.of(OLD)),
                spec -> spec.secret(Keyring.of(NEW)),
                "the proof is wrong: it was made with another cluster key",
                "refused by the peer: the proof is wrong");
    }

    @Test
    void aNodeWithoutAKeyIsRefused() {
        assertRefused(
                spec -> spec.secret(Keyring.of(OLD)),
                spec -> spec,
                "it has connected without TLS",
                "this node has neither a cluster key nor a certificate");
    }

    @Test
    void nodeWithKeyIsRefusedByNodeWithoutKey() {
        assertRefused(
                spec -> spec,
                spec -> spec.secret(Keyring.of(OLD)),
                "this node has neither a cluster key nor a certificate",
                "it has neither a key nor a certificate");
    }

    /** During each step of the rotation, a node joins that has not made that step yet. */
    @Test
    void keysAreReplacedWhileTheClusterRuns() {
        List<Keyring> rings = new ArrayList<>();
        GossipNode a = join("a", rings, OLD);
        join("b", rings, OLD);
        rings.get(0).replace(OLD, NEW);
        join("c", rings, OLD);
        rings.forEach(ring -> ring.replace(OLD, NEW));
        rings.get(0).replace(NEW, OLD);
        join("d", rings, OLD, NEW);
        rings.forEach(ring -> ring.replace(NEW, OLD));
        rings.get(0).replace(NEW);
        join("e", rings, NEW, OLD);
        rings.forEach(ring -> ring.replace(NEW));
        assertReplicate(a, join("f", rings, NEW), "k");
        assertThat(log.warnings()).isEmpty();
    }

    private GossipNode join(String name, List<Keyring> rings, String first, String... others) {
        Keyring ring = Keyring.of(first, others);
        rings.add(ring);
        GossipNode node = cluster.start(name, spec -> spec.secret(ring));
        Await.until(name, () -> node.currentMembers().size() == rings.size() - 1);
        return node;
    }

    @Test
    void keyShorterThan16BytesIsRefused() {
        assertThatThrownBy(() -> Keyring.of("secret"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("at least 16 bytes, this one has 6");
    }

    /** Some editors write a byte order mark.  */
    @Test
    void keyWithByteOrderMarkMatchesKeyWithoutIt() {
        String key = "0123456789abcdef";
        try (Cluster cluster = new Cluster()) {
            GossipNode plain = cluster.start("plain", spec -> spec.secret(Keyring.of(key)));
            GossipNode marked = cluster.start(
                    "marked", spec -> spec.secret(Keyring.of("\uFEFF" + key)).seeds(Seeds.fixed(plain.address())));
            Cluster.awaitMet(marked, "plain");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"0123456789\r\nabcdefghij\r\n", "\uFEFF 0123456789\nabcdefghij", " \uFEFF0123456789\rabcdefghij"
            })
    void keyIsTheSameHoweverItsFileWasSaved(String saved) {
        assertThat(Keyring.of(saved).keys())
                .isEqualTo(Keyring.of("0123456789\nabcdefghij").keys());
    }
}
