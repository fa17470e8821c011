package io.fluxgossip.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.Limits;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Reconciliation;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.protocol.message.DigestResponse;
import io.fluxgossip.protocol.message.Message;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A node that has no room for some keys still replicates all others, and causes little extra traffic. */
class FullTopicTest {

    private static final String TOPIC = "t";

    private final Traffic traffic = new Traffic();
    private final Simulation simulation = new Simulation(5).observe(traffic);

    /** A partial topic applies its limits to received entries exactly. */
    private static TopicConfig topic(int maxKeys, Mode mode) {
        return TopicConfig.of(TOPIC).withMode(mode).withPartial(true).withLimits(Limits.DEFAULT.withMaxKeys(maxKeys));
    }

    @Test
    void heldKeysAreStillUpdatedAfterARefusedKey() {
        TopicConfig three = topic(3, Mode.async(Duration.ofSeconds(1)));
        SimulatedNode a = simulation.start("a", three);
        SimulatedNode b = simulation.start("b", three);
        a.put(TOPIC, "x", "1");
        b.put(TOPIC, "y", "1");
        simulation.advance(Duration.ofSeconds(5));
        a.put(TOPIC, "p", "only here");
        b.put(TOPIC, "q", "only here");
        simulation.advance(Duration.ofSeconds(5));
        a.put(TOPIC, "x", "2");
        b.put(TOPIC, "y", "2");
        simulation.advance(Duration.ofSeconds(5));
        assertThat(a.state(TOPIC)).containsEntry("y", "2").containsEntry("p", "only here");
        assertThat(b.state(TOPIC)).containsEntry("x", "2").containsEntry("q", "only here");
    }

    @Test
    void refusedEntriesAreFetchedOnceThereIsRoom() {
        TopicConfig three = topic(3, Mode.async(Duration.ofSeconds(1)));
        SimulatedNode large = simulation.start("large", topic(100, Mode.async(Duration.ofSeconds(1))));
        SimulatedNode small = simulation.start("small", three);
        for (int i = 0; i < 5; i++) {
            large.put(TOPIC, "k" + i, "v");
        }
        simulation.advance(Duration.ofSeconds(5));
        assertThat(small.state(TOPIC)).hasSize(3);
        large.remove(TOPIC, "k0");
        large.remove(TOPIC, "k1");
        simulation.advance(Duration.ofMinutes(1));
        assertThat(small.state(TOPIC)).isEqualTo(large.state(TOPIC)).hasSize(3);
    }

    @Test
    void refusedEntriesAreNotSentAgainWhileThereIsNoRoom() {
        Mode sync = Mode.sync();
        for (int i = 0; i < 5; i++) {
            simulation.start("n" + i, topic(100_000, sync));
        }
        for (int i = 0; i < 2_000; i++) {
            simulation.living().get(i % 5).put(TOPIC, "k" + i, "v".repeat(100));
        }
        simulation.advance(Duration.ofSeconds(5));
        SimulatedNode small = simulation.start("small", topic(100, sync));
        simulation.advance(Duration.ofMinutes(1));
        assertThat(small.replica(TOPIC).size()).isEqualTo(100);
        traffic.entries = 0;
        simulation.advance(Duration.ofMinutes(10));
        assertThat(traffic.entries).as("entries sent in ten idle minutes").isZero();
    }

    @ParameterizedTest
    @EnumSource(Reconciliation.class)
    void refusedEntriesCauseNoDivergence(Reconciliation reconciliation) {
        refuseAllBut100Of(200, reconciliation);
    }

    @Test
    void refusedEntriesCauseNoDivergenceEvenIfTooManyToRemember() {
        refuseAllBut100Of(1_300, Reconciliation.auto());
    }

    private void refuseAllBut100Of(int keys, Reconciliation reconciliation) {
        List<Message.Piece> pieces = new ArrayList<>();
        simulation.observe(new Observer() {
            @Override
            public void streamed(NodeView at, NodeId from, Message.Piece piece) {
                pieces.add(piece);
            }
        });
        Mode async = Mode.async(Duration.ofSeconds(1));
        SimulatedNode writer = simulation.start("writer", topic(100_000, async).withReconciliation(reconciliation));
        simulation.start("small", topic(100, async).withReconciliation(reconciliation));
        for (int i = 0; i < keys; i++) {
            writer.put(TOPIC, "k" + i, "v");
        }
        simulation.advance(Duration.ofSeconds(10));
        writer.put(TOPIC, "k0", "later than what was refused");
        simulation.advance(Duration.ofSeconds(10));
        assertThat(pieces).noneMatch(Message.StateSymbols.class::isInstance);
    }

    private static final class Traffic implements Observer {
        private long entries;

        @Override
        public void sent(NodeView from, NodeId to, Message message) {
            if (message instanceof Message.Push push) {
                entries += push.delta().entryCount();
            } else if (message instanceof Message.State state) {
                entries += state.delta().entryCount();
            } else if (message instanceof Message.Answer answer) {
                answer.responses()
                        .forEach(response -> entries += response instanceof DigestResponse.Lacking lacking
                                ? lacking.delta().entryCount()
                                : 0);
            }
        }
    }
}
