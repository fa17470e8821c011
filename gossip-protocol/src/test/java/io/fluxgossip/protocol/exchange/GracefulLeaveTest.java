package io.fluxgossip.protocol.exchange;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Exchanges;
import io.fluxgossip.model.MemberStatus;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.internal.NodeConfig;
import io.fluxgossip.protocol.GossipCore;
import io.fluxgossip.protocol.TwoCores;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.message.MemberState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A leaving node announces its departure and hands its writes over to its peers first. */
class GracefulLeaveTest {

    private static final TopicConfig ASYNC = TopicConfig.of("t").withMode(Mode.async(Duration.ofSeconds(1)));
    private static final long NOW = 1_767_225_600_000L;

    private final NodeId a = new NodeId("a", 1);
    private final NodeId b = new NodeId("b", 1);

    private GossipCore joined(NodeId id) {
        GossipCore core = new GossipCore(NodeConfig.of(id), new SplittableRandom(1));
        core.join(NOW, TwoCores.memberState(id));
        return core;
    }

    /** A peer that still owes an answer is sent no exchange by the leave itself, and the node may have no topics. */
    @Test
    void memberExchangeAnnouncesLeaveToPeerThatOwesAnAnswer() {
        GossipCore coreA = joined(a);
        GossipCore coreB = joined(b);
        List<Effect.Ask> owed = TwoCores.asks(coreA.linkUp(NOW, TwoCores.memberState(b), true));
        assertThat(owed).as("the peer owes an answer").hasSize(1);
        coreB.linkUp(NOW, TwoCores.memberState(a), false);
        coreB.answer(NOW, a, owed.get(0).message());

        assertThat(TwoCores.asks(coreA.leave(NOW))).isEmpty();
        coreB.answer(NOW, a, coreA.memberExchange(NOW, b));
        assertThat(coreB.memberStates().values())
                .filteredOn(memberState -> memberState.member().equals(a))
                .extracting(MemberState::state)
                .containsExactly(MemberStatus.LEFT);
    }

    @Test
    void leavingNodePushesItsWritesEvenInPullOnlyTopic() {
        TwoCores pair = TwoCores.amongThree(ASYNC.withExchanges(Exchanges.PULL));
        pair.coreA.receive(pair.now, pair.c, TwoCores.writtenByMany("t", "both", 1));
        pair.coreB.receive(pair.now, pair.c, TwoCores.writtenByMany("t", "both", 1));
        pair.coreA.receive(pair.now, pair.c, TwoCores.writtenByMany("t", "onA", 60));
        pair.coreB.receive(pair.now, pair.c, TwoCores.writtenByMany("t", "onB", 60));
        pair.coreA.write(pair.now, "t", Bytes.utf8("mine"), Bytes.utf8("v"));
        pair.now += 60 * TwoCores.SECOND;
        pair.deliverAll(pair.coreA.leave(pair.now));
        assertThat(pair.coreB.replica("t").get(Bytes.utf8("mine"))).isNotNull();
    }

    @Test
    void leavingNodePushesItsWritesBeforeFetchingState() {
        TwoCores pair = TwoCores.amongThree(ASYNC);
        pair.coreB.receive(pair.now, pair.c, TwoCores.writtenByMany("t", "onB", 60));
        pair.coreA.write(pair.now, "t", Bytes.utf8("mine"), Bytes.utf8("v"));
        pair.now += TwoCores.SECOND;
        List<Effect> first = pair.coreA.leave(pair.now);
        List<Effect> second = afterAnswers(pair, first);
        List<Effect> third = afterAnswers(pair, second);
        assertThat(Stream.of(first, second, third).flatMap(effects -> TwoCores.pushes(effects).stream()))
                .as("told before anything is fetched")
                .isNotEmpty();
    }

    /** Lets node b answer the requests among these effects, and returns the effects of the answers on node a. */
    private static List<Effect> afterAnswers(TwoCores pair, List<Effect> effects) {
        List<Effect> next = new ArrayList<>();
        for (Effect.Ask ask : TwoCores.asks(effects)) {
            next.addAll(pair.coreA.receive(
                    pair.now,
                    pair.b,
                    pair.coreB.answer(pair.now, pair.a, ask.message()).answer()));
        }
        return next;
    }
}
