package io.fluxgossip.rsocket;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.model.Digest;
import io.fluxgossip.protocol.message.Hello;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.rsocket.diagnosis.Diagnosis;
import io.fluxgossip.rsocket.diagnosis.Finding;
import io.fluxgossip.rsocket.diagnosis.Finding.Kind;
import io.fluxgossip.rsocket.secret.Keyring;
import io.fluxgossip.transport.Transport;
import io.fluxgossip.transport.internal.Visitor;
import java.util.Objects;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/**
 * Checks that a diagnostic visitor is authenticated like a member and learns the node's identity, but does not become a
 * member.
 */
class DiagnosisTest {

    private static final TopicSpec<String, String> SPEC = TopicSpec.of("t", Codec.utf8(), Codec.utf8());
    private static final String KEY = "a key of at least 16 letters";

    @AutoClose
    private final Cluster cluster = new Cluster();

    @Test
    void diagnosisIdentifiesNodeWithoutAddingMember() {
        CertificateAuthority authority = CertificateAuthority.named("authority");
        GossipNode node =
                cluster.start("a", spec -> spec.tls(authority.tls("a")).secret(Keyring.of(KEY)));
        Diagnosis diagnosis = Objects.requireNonNull(RSocketGossip.cluster("test")
                .name("b")
                .tls(authority.tls("b"))
                .secret(Keyring.of(KEY))
                .diagnose(node.address())
                .block(Cluster.LIMIT));
        assertThat(diagnosis.isWell()).isTrue();
        assertThat(diagnosis.findings()).extracting(Finding::kind).containsExactly(Kind.NODE, Kind.ROUND_TRIP);
        node.topic(SPEC).put("after", "the visit").block(Cluster.LIMIT);
        assertThat(node.currentMembers()).isEmpty();
    }

    @Test
    void visitorCannotReadTopic() {
        GossipNode node = cluster.start("a");
        node.topic(SPEC).put("ours", "1").block(Cluster.LIMIT);
        Transport.Connection visit = Objects.requireNonNull(new RSocketTransport(RSocketSpec.DEFAULT)
                .dialOnly(new Visitor(Hello.ofVisitor("test", "b")))
                .flatMap(dialler -> dialler.connect(node.address()))
                .block(Cluster.LIMIT));
        assertThatThrownBy(() -> visit.pieces(new Message.StateRequest("t", Digest.EMPTY))
                        .blockLast(Cluster.LIMIT))
                .hasMessageContaining("only members can read topics");
        visit.close("it has seen enough");
    }
}
