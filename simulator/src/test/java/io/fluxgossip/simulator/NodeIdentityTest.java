package io.fluxgossip.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Detection;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.MemberStatus;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.message.Delta;
import io.fluxgossip.protocol.message.MemberState;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.PiggybackedUpdates;
import io.fluxgossip.protocol.message.Segment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The running node of a name stays or becomes the member, despite clock differences between restarts and false reports.
 */
class NodeIdentityTest {

    private static final TopicConfig TOPIC = TopicConfig.of("t").withMode(Mode.sync());
    private static final Duration INTERVAL = Duration.ofMillis(300);

    private final Simulation simulation =
            new Simulation(9).membership(Detection.probing().every(INTERVAL)).generationsByClocks();

    @BeforeEach
    void startThreeNodes() {
        List.of("a", "b", "c").forEach(name -> simulation.start(name, TOPIC));
        simulation.advance(Duration.ofSeconds(5));
    }

    private void assertMemberEverywhere(NodeId member) {
        assertThat(simulation.living()).allSatisfy(node -> {
            MemberState known = node.core().memberStates().get(member.name());
            assertThat(known).isNotNull().satisfies(state -> {
                assertThat(state.member()).isEqualTo(member);
                assertThat(state.isPresent()).isTrue();
            });
        });
    }

    @ParameterizedTest
    @ValueSource(longs = {-3_600, -30, 30})
    void nodeRestartedWithAnotherClockRejoins(long offSeconds) {
        simulation.crash("c");
        simulation.advance(Duration.ofSeconds(1));
        SimulatedNode again = simulation.start("c", Duration.ofSeconds(offSeconds), TOPIC);
        simulation.advance(Duration.ofSeconds(60));
        assertMemberEverywhere(again.id());
        again.put("t", "k", "v");
        simulation.advance(Duration.ofSeconds(1));
        assertThat(simulation.node("a").state("t")).containsEntry("k", "v");
    }

    /** The later run may have existed and left, or a peer may have invented it. */
    @ParameterizedTest
    @EnumSource(MemberStatus.class)
    void runningNodeReplacesAReportedLaterRunThatIsAbsent(MemberStatus status) {
        SimulatedNode victim = simulation.node("c");
        NodeId later =
                new NodeId("c", victim.id().generation() + Duration.ofDays(365).toMillis());
        reportToOthers(MemberState.of(later, "c", Map.of()).as(status, later));
        simulation.advance(Duration.ofSeconds(30));
        assertMemberEverywhere(victim.id());
    }

    @Test
    void falseLeaveReportIsRefuted() {
        SimulatedNode victim = simulation.node("c");
        reportToOthers(MemberState.of(victim.id(), "c", Map.of()).as(MemberStatus.LEFT, victim.id()));
        simulation.advance(INTERVAL.multipliedBy(10));
        assertMemberEverywhere(victim.id());
    }

    @Test
    void irrefutableMemberStateIsIgnored() {
        SimulatedNode victim = simulation.node("c");
        reportToOthers(new MemberState(victim.id(), Long.MAX_VALUE, MemberStatus.LEFT, victim.id(), "c", Map.of()));
        simulation.advance(INTERVAL);
        assertMemberEverywhere(victim.id());
    }

    /**
     * False reports about a running node. Each must be refuted, without losing a write or the node's part in agreement.
     */
    static Stream<UnaryOperator<MemberState>> lies() {
        NodeId liar = new NodeId("a", 1);
        return Stream.of(
                truth -> truth.as(MemberStatus.SUSPECTED, liar),
                truth -> truth.as(MemberStatus.FAILED, liar),
                truth -> truth.as(MemberStatus.LEFT, truth.member()),
                truth -> new MemberState(truth.member(), 7, MemberStatus.ALIVE, truth.member(), "nowhere", Map.of()),
                truth -> MemberState.of(new NodeId("c", truth.member().generation() + 1_000_000), "nowhere", Map.of()));
    }

    @ParameterizedTest
    @MethodSource("lies")
    void falseReportAffectsNeitherMembershipNorWritesNorAgreement(UnaryOperator<MemberState> lie) {
        SimulatedNode victim = simulation.node("c");
        List<Effect.Agreed> agreed = new ArrayList<>();
        simulation.observe(new Observer() {
            @Override
            public void agreed(NodeView node, Effect.Agreed agreement) {
                agreed.add(agreement);
            }
        });
        simulation.node("b").watch("t");
        victim.put("t", "before", "v");
        reportToOthers(lie.apply(Objects.requireNonNull(victim.core().memberState())));
        victim.put("t", "after", "v");
        simulation.advance(INTERVAL.multipliedBy(10));
        assertMemberEverywhere(victim.id());
        assertThat(simulation.living()).allSatisfy(node -> {
            assertThat(node.core().memberStates().get("c"))
                    .extracting(MemberState::address)
                    .isEqualTo("c");
            assertThat(node.state("t")).containsOnlyKeys("before", "after");
        });
        simulation.advance(Duration.ofSeconds(10));
        assertThat(agreed.get(agreed.size() - 1))
                .extracting(Effect.Agreed::holding)
                .isEqualTo(3);
    }

    /** After forged writes in its name, the node rewrites its entries in a new history. */
    @Test
    void forgedHistoryLosesNoWriteOfItsNode() {
        SimulatedNode victim = simulation.node("c");
        Entry own = victim.put("t", "own", "v");
        simulation.advance(Duration.ofSeconds(1));
        Entry forged =
                new Entry(Bytes.utf8("forged"), Bytes.utf8("x"), new Version(own.timestamp() + 1_000, victim.id()));
        Segment segment = new Segment(victim.id(), own.timestamp(), forged.timestamp(), List.of(forged));
        simulation.node("b").deliver(new Message.Push("t", Delta.of(segment)), simulation.node("a"));
        victim.put("t", "next", "v");
        simulation.advance(Duration.ofSeconds(30));
        assertThat(simulation.living())
                .allSatisfy(node -> assertThat(node.state("t")).containsKeys("own", "next"));
        assertThat(simulation.isEqual("t")).isTrue();
    }

    /** Delivers a member state to all nodes except c, as if a had sent it. */
    private void reportToOthers(MemberState said) {
        PiggybackedUpdates updates = new PiggybackedUpdates(1, 3, List.of(said));
        SimulatedNode liar = simulation.node("a");
        simulation.living().stream()
                .filter(node -> !node.id().equals(said.member()) && node != simulation.node("c"))
                .forEach(node -> node.deliver(new Message.Answer(List.of(), false, updates), liar));
    }
}
