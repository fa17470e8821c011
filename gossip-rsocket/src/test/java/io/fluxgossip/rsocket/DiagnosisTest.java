package io.fluxgossip.rsocket;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.model.Digest;
import io.fluxgossip.protocol.message.Hello;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.transport.Transport;
import io.fluxgossip.transport.internal.Visitor;
import java.util.Objects;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Checks that a diagnostic visitor does not have the rights of a member. */
class DiagnosisTest {

    private static final TopicSpec<String, String> SPEC = TopicSpec.of("t", Codec.utf8(), Codec.utf8());

    @AutoClose
    private final Cluster cluster = new Cluster();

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
