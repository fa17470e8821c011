package io.fluxgossip.diagnostics;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxgossip.Ack;
import io.fluxgossip.Change;
import io.fluxgossip.GossipNode;
import io.fluxgossip.NodeSpec;
import io.fluxgossip.Put;
import io.fluxgossip.Topic;
import io.fluxgossip.fixtures.LogLines;
import io.fluxgossip.fixtures.PrivateFields;
import io.fluxgossip.fixtures.ScriptedPeer;
import io.fluxgossip.fixtures.TestNodes;
import io.fluxgossip.node.NodeInternals;
import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.testing.SimulatedCluster;
import io.fluxgossip.transport.Transport;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.reactivestreams.Publisher;
import reactor.core.scheduler.Schedulers;
import reactor.test.StepVerifier;
import reactor.test.scheduler.VirtualTimeScheduler;

/** A failure of the library within the loop is logged and fails a test. One of the application is only logged. */
class FailuresWithinTheLoopTest {

    private final RuntimeException fault = new IllegalStateException("deliberate");

    private void failWithinTheLoop(GossipNode node) {
        Loop loop = (Loop) PrivateFields.read(PrivateFields.read(node, "engine"), "loop");
        loop.submit(() -> {
            throw fault;
        });
    }

    @Test
    void exceptionOfATaskFailsTheCloseOfASimulatedCluster() {
        SimulatedCluster cluster = SimulatedCluster.of(2, 1);
        failWithinTheLoop(cluster.node("n2"));

        assertThatThrownBy(cluster::close).isInstanceOf(AssertionError.class).hasCause(fault);
    }

    @Test
    void restartDoesNotHideTheFailureOfTheEarlierRun() {
        SimulatedCluster cluster = SimulatedCluster.of(2, 1);
        failWithinTheLoop(cluster.node("n2"));
        cluster.crash("n2");

        assertThatThrownBy(() -> cluster.restart("n2")).hasCause(fault);
        assertThatThrownBy(cluster::close).hasCause(fault);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @SuppressWarnings("NullAway") // No valid request makes the core fail.
    void failedAnswersAreRecordedAndLoggedWithAThrottle(boolean isStream) {
        ScriptedPeer peer = new ScriptedPeer();
        try (LogLines log = new LogLines();
                GossipNode node = NodeSpec.of("test", "answering")
                        .timers(VirtualTimeScheduler.create())
                        .start(peer)
                        .block(ofSeconds(10))) {
            Transport.Inbound inbound = peer.connected();

            for (int request = 0; request < 30; request++) {
                Publisher<?> answer = isStream ? inbound.pieces(null) : inbound.exchange(null);
                StepVerifier.create(answer)
                        .expectError(NullPointerException.class)
                        .verify(ofSeconds(10));
            }

            assertThat(log.count("answering", "could not answer puppet")).isEqualTo(20);
            assertThatThrownBy(((NodeInternals) node)::checkConsistency).hasCauseInstanceOf(NullPointerException.class);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void errorOfAnInlineSubscriberFailsNoTest(boolean isWholeNodeInline) {
        SimulatedCluster cluster =
                SimulatedCluster.of(2, 1, node -> isWholeNodeInline ? node.delivery(Schedulers.immediate()) : node);
        Topic<String, String> topic = cluster.topics(TestNodes.SPEC).get(0);
        AtomicInteger calls = new AtomicInteger();
        Consumer<Object> failing = element -> {
            calls.incrementAndGet();
            throw new NoClassDefFoundError("Application");
        };
        cluster.advance(ofSeconds(1));
        topic.changes().ofType(Change.Put.class).contextWrite(GossipNode.INLINE).subscribe(failing);

        topic.put("k", "v", Put.heldBy(Ack.all(), ofSeconds(1))).subscribe(isWholeNodeInline ? failing : version -> {});
        cluster.advance(ofSeconds(1));

        assertThat(calls).hasValue(isWholeNodeInline ? 2 : 1);
        assertThatCode(cluster::close).doesNotThrowAnyException();
    }
}
