package io.fluxgossip.protocol.exchange;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.Mode;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Reconciliation;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.internal.LiveView;
import io.fluxgossip.model.internal.NodeConfig;
import io.fluxgossip.protocol.GossipCore;
import io.fluxgossip.protocol.TwoCores;
import io.fluxgossip.protocol.context.Counter;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.context.Timer;
import io.fluxgossip.protocol.message.DigestRequest;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.WireSize;
import io.fluxgossip.protocol.store.Replica;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Exchanges have a size limit, and their timeout adapts to the response time of the peer. */
class ExchangesTest {

    private static final NodeId PEER = new NodeId("peer", 1);
    private static final int DELTA_BYTES = 1_000;
    private static final int TOPICS = 200;
    private static final long NOW = TwoCores.NOW;

    private final GossipCore core =
            new GossipCore(NodeConfig.of(new NodeId("self", 1)).withDeltaBytes(DELTA_BYTES), new SplittableRandom(1));

    private void open(int topics) {
        core.setMembers(NOW, LiveView.of(List.of(core.self(), PEER)));
        core.linkUp(NOW, PEER, false);
        IntStream.range(0, topics)
                .mapToObj(i -> TopicConfig.of("topic " + i)
                        .withReconciliation(Reconciliation.handshake())
                        .withMode(Mode.async(Duration.ofSeconds(1))))
                .forEach(topic -> core.open(NOW, topic, Replica.empty(topic, core.self())));
        List<Effect> effects = receiveEmptyAnswer();
        while (!asks(effects).isEmpty()) {
            effects = receiveEmptyAnswer();
        }
    }

    /** Receives the answer of a peer that holds the same entries. */
    private List<Effect> receiveEmptyAnswer() {
        return core.receive(NOW, PEER, new Message.Answer(List.of()));
    }

    private static List<Effect.Ask> asks(List<Effect> effects) {
        return TwoCores.asks(effects);
    }

    @Test
    void requestsOverTheSizeLimitAreSentAfterTheAnswer() {
        open(TOPICS);
        List<Effect> effects = core.fired(NOW, Timer.round(1_000));
        List<String> asked = new ArrayList<>();
        int messages = 0;
        while (!asks(effects).isEmpty()) {
            List<DigestRequest> requests = asks(effects).get(0).message().requests();
            assertThat(requests.stream().mapToInt(WireSize::request).sum()).isLessThanOrEqualTo(DELTA_BYTES);
            requests.forEach(request -> asked.add(request.topic()));
            messages++;
            effects = receiveEmptyAnswer();
        }
        assertThat(asked).hasSize(TOPICS).doesNotHaveDuplicates();
        assertThat(messages).isBetween(2, TOPICS / 5);
        assertThat(core.counters().get(Counter.EXCHANGES_STARTED)).isGreaterThanOrEqualTo(messages);
    }

    @Test
    void memberRoundSendsOneExchangeWithoutRequests() {
        core.join(NOW, TwoCores.memberState(core.self()));
        core.linkUp(NOW, TwoCores.memberState(PEER), false);
        List<Effect.Ask> asks = asks(core.fired(NOW + 1_000, Timer.of(Timer.Kind.MEMBER_ROUND)));
        assertThat(asks).hasSize(1);
        assertThat(asks.get(0).message().requests()).isEmpty();
        assertThat(asks(core.fired(NOW + 2_000, Timer.of(Timer.Kind.MEMBER_ROUND))))
                .as("it owes an answer")
                .isEmpty();
    }

    @Test
    void exchangeWithDisconnectedMemberIsSentOnceConnected() {
        core.join(NOW, TwoCores.memberState(core.self()));
        core.linkUp(NOW, TwoCores.memberState(PEER), false);
        core.linkDown(NOW, PEER);
        assertThat(asks(core.fired(NOW + 60_000, Timer.of(Timer.Kind.MEMBER_ROUND))))
                .isEmpty();
        assertThat(asks(core.linkUp(NOW + 60_001, TwoCores.memberState(PEER), true)))
                .hasSize(1);
    }
}
