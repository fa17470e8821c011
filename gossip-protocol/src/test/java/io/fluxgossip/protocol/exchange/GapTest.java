package io.fluxgossip.protocol.exchange;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.internal.LiveView;
import io.fluxgossip.protocol.TwoCores;
import io.fluxgossip.protocol.context.Counter;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.context.Timer;
import io.fluxgossip.protocol.message.Message;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Gaps from lost or reordered pushes are repaired by requests alone: the interval between rounds is an hour. */
class GapTest {

    private final TwoCores cores = new TwoCores();

    private List<Message.Push> fivePushes() {
        List<Message.Push> pushes = new ArrayList<>();
        for (int i = 1; i <= 5; i++) {
            pushes.add(cores.writeAtA("v" + i, "" + i));
        }
        return pushes;
    }

    private long watermarkAtB() {
        return cores.coreB.replica(TwoCores.TOPIC).watermark(cores.a);
    }

    private static long end(Message.Push push) {
        return push.delta().segments().get(0).upTo();
    }

    @Test
    void aPushThatArrivesOutOfOrderIsVisibleAtOnceButDoesNotMoveTheWatermark() {
        List<Message.Push> pushes = fivePushes();
        cores.receiveAtB(pushes.get(4));
        assertThat(cores.valueAtB("v5")).isEqualTo("5");
        assertThat(watermarkAtB()).isZero();
        cores.receiveAtB(pushes.get(1));
        cores.receiveAtB(pushes.get(3));
        cores.receiveAtB(pushes.get(0));
        assertThat(cores.valueAtB("v4")).isEqualTo("4");
        assertThat(watermarkAtB()).isEqualTo(end(pushes.get(1)));
    }

    @Test
    void aLostPushIsPulledWithinOneRoundTripOfTheGapBeingSeen() {
        List<Message.Push> pushes = fivePushes();
        List<Effect> seen = new ArrayList<>();
        for (int i : List.of(5, 2, 4, 1)) {
            seen.addAll(cores.receiveAtB(pushes.get(i - 1)));
        }
        assertThat(TwoCores.asks(seen)).as("one pull for the whole gap").hasSize(1);
        cores.answer(seen, cores.coreA, cores.coreB);
        assertThat(cores.valueAtB("v3")).isEqualTo("3");
        assertThat(watermarkAtB()).isEqualTo(end(pushes.get(4)));
        assertThat(cores.coreB.counters().get(Counter.GAP_PULLS)).isEqualTo(1);
    }

    @Test
    void lostGapRequestIsRetriedUntilTheGapIsFilled() {
        List<Message.Push> pushes = fivePushes();
        List<Effect> seen = cores.receiveAtB(pushes.get(4));
        assertThat(TwoCores.asks(seen)).hasSize(1);
        cores.coreB.unanswered(TwoCores.NOW, cores.a);
        Effect.Arm retry = TwoCores.armed(seen, Timer.Kind.MISSING_UPDATES);
        List<Effect> again = cores.coreB.fired(TwoCores.NOW + retry.delayMillis(), retry.timer());
        assertThat(TwoCores.asks(again)).hasSize(1);
        cores.answer(again, cores.coreA, cores.coreB);
        assertThat(watermarkAtB()).isEqualTo(end(pushes.get(4)));
    }

    @Test
    void overwritingPushIsAppliedAndLeavesNothingToSend() {
        cores.writeAtA("k", "1");
        Message.Push second = cores.writeAtA("k", "2");
        cores.receiveAtB(second);
        assertThat(cores.valueAtB("k")).isEqualTo("2");
        List<Effect> pull = cores.coreB.ready(TwoCores.NOW, cores.a);
        assertThat(pull).isEmpty();
    }

    @Test
    void unansweredGapRequestIsSentToAnotherPeer() {
        NodeId c = new NodeId("c", 1);
        cores.coreB.setMembers(TwoCores.NOW, LiveView.of(List.of(cores.a, cores.b, c)));
        cores.coreB.linkUp(TwoCores.NOW, c, true);
        List<Message.Push> pushes = fivePushes();
        List<Effect> seen = cores.receiveAtB(pushes.get(4));
        assertThat(TwoCores.asks(seen)).extracting(Effect.Ask::peer).containsExactly(cores.a);
        Effect.Arm retry = TwoCores.armed(seen, Timer.Kind.MISSING_UPDATES);
        List<Effect> again = cores.coreB.fired(TwoCores.NOW + retry.delayMillis(), retry.timer());
        assertThat(TwoCores.asks(again)).extracting(Effect.Ask::peer).containsExactly(c);
        assertThat(again).as("until it has come").anyMatch(Effect.Arm.class::isInstance);
    }
}
