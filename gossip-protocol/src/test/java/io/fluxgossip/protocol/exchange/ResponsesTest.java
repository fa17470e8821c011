package io.fluxgossip.protocol.exchange;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Digest;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Exchanges;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Reconciliation;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.Version;
import io.fluxgossip.model.internal.NodeConfig;
import io.fluxgossip.protocol.TwoCores;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.context.Timer;
import io.fluxgossip.protocol.message.Delta;
import io.fluxgossip.protocol.message.DigestRequest;
import io.fluxgossip.protocol.message.DigestResponse;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.Segment;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** How node b handles each kind of response from node a. */
class ResponsesTest {

    private static final NodeId X = new NodeId("x", 1);
    private static final NodeId Y = new NodeId("y", 1);
    private static final TopicConfig TOPIC = TopicConfig.of(TwoCores.TOPIC).withMode(Mode.async(Duration.ofSeconds(1)));

    private TwoCores cores = new TwoCores(TOPIC, NodeConfig.DELTA_BYTES);

    private static Delta delta(NodeId origin, long after, long upTo, String key) {
        Entry entry = new Entry(Bytes.utf8(key), Bytes.utf8(key), new Version(upTo, origin));
        return Delta.of(new Segment(origin, after, upTo, List.of(entry)));
    }

    private List<Effect> receive(DigestResponse... responses) {
        return cores.receiveAtB(new Message.Answer(List.of(responses)));
    }

    @ParameterizedTest
    @EnumSource
    void differsResponseTriggersPushAndRequestByExchangeDirection(Exchanges exchanges) {
        cores = new TwoCores(TOPIC.withExchanges(exchanges), NodeConfig.DELTA_BYTES);
        cores.receiveAtB(new Message.Push(TwoCores.TOPIC, delta(X, 0, 5, "k")));
        cores.coreB.receive(TwoCores.NOW, X, new Message.Push(TwoCores.TOPIC, delta(X, 5, 7, "l")));
        Digest atA = new Digest(new TreeMap<>(Map.of(X, 5L, Y, 6L)));
        List<Effect> next = receive(new DigestResponse.Differs(TwoCores.TOPIC, atA, 1));
        assertThat(TwoCores.pushes(next)).hasSize(exchanges == Exchanges.PULL ? 0 : 1);
        assertThat(TwoCores.requests(next))
                .isEqualTo(
                        exchanges == Exchanges.PUSH
                                ? List.of()
                                : List.of(new DigestRequest.Fragment(TwoCores.TOPIC, Digest.of(Y, 0))));
    }

    @Test
    void lackingResponseIsAppliedAndWantedEntriesArePushed() {
        cores.coreB.receive(TwoCores.NOW, X, new Message.Push(TwoCores.TOPIC, delta(X, 0, 5, "k")));
        List<Effect> next =
                receive(new DigestResponse.Lacking(TwoCores.TOPIC, delta(Y, 0, 6, "l"), false, Digest.of(X, 0)));
        assertThat(cores.valueAtB("l")).isEqualTo("l");
        assertThat(TwoCores.pushes(next)).extracting(Message.Push::delta).containsExactly(delta(X, 0, 5, "k"));
        assertThat(next).noneMatch(Effect.Stream.class::isInstance);
    }

    @Test
    void truncatedResponseIsContinuedAsAStream() {
        List<Effect> next =
                receive(new DigestResponse.Lacking(TwoCores.TOPIC, delta(Y, 0, 6, "l"), true, Digest.EMPTY));
        assertThat(next)
                .contains(new Effect.Stream(cores.a, new Message.StateRequest(TwoCores.TOPIC, Digest.of(Y, 6))));
    }

    @Test
    void foundResponseWithNothingNewOrWithMoreTriggersComparison() {
        DigestResponse.Found found = new DigestResponse.Found(TwoCores.TOPIC, delta(Y, 0, 6, "l"), false);
        assertThat(TwoCores.requests(receive(found)))
                .as("it has brought something")
                .isEmpty();
        assertThat(cores.valueAtB("l")).isEqualTo("l");
        assertThat(TwoCores.requests(receive(found))).hasOnlyElementsOfType(DigestRequest.Compare.class);
        cores.receiveAtB(new Message.Answer(List.of()));
        DigestResponse.Found more = new DigestResponse.Found(TwoCores.TOPIC, delta(Y, 6, 8, "m"), true);
        assertThat(TwoCores.requests(receive(more))).hasOnlyElementsOfType(DigestRequest.Compare.class);
    }

    @Test
    void forgotResponseMakesTheNextRoundSendTheFullDigest() {
        cores = new TwoCores(TOPIC.withReconciliation(Reconciliation.perPeer()), NodeConfig.DELTA_BYTES);
        cores.coreB.receive(
                TwoCores.NOW,
                X,
                new Message.Push(TwoCores.TOPIC, delta(X, 0, TwoCores.NOW << Version.COUNTER_BITS, "k")));
        receive();
        assertThat(baseOfRound()).isZero();
        receive();
        assertThat(baseOfRound()).isNotZero();
        receive(new DigestResponse.Forgot(TwoCores.TOPIC));
        assertThat(baseOfRound()).isZero();
    }

    private long baseOfRound() {
        List<DigestRequest> asked = TwoCores.requests(cores.coreB.fired(TwoCores.NOW, Timer.round(1_000)));
        return ((DigestRequest.Changed) asked.get(0)).base();
    }

    @Test
    void onlyTheFirstResponsePerTopicIsApplied() {
        receive(
                new DigestResponse.Lacking(TwoCores.TOPIC, Delta.EMPTY, false, Digest.EMPTY),
                new DigestResponse.Lacking(TwoCores.TOPIC, delta(Y, 0, 6, "l"), false, Digest.EMPTY));
        assertThat(cores.valueAtB("l")).isNull();
    }

    @Test
    void responsesForUnopenedTopicsAreIgnored() {
        assertThat(TwoCores.requests(receive(
                        new DigestResponse.Differs("other", Digest.of(X, 5), 0),
                        new DigestResponse.Found("another", delta(X, 0, 5, "k"), true),
                        new DigestResponse.Lacking(TwoCores.TOPIC, delta(Y, 0, 6, "l"), false, Digest.EMPTY))))
                .isEmpty();
        assertThat(cores.valueAtB("l")).isEqualTo("l");
    }

    /** A node never passes such an answer to the core. The next connection compares all topics again. */
    @Test
    void answerAfterDisconnectIsDropped() {
        receive();
        cores.coreB.linkDown(TwoCores.NOW, cores.a);
        List<Effect> next = receive(
                new DigestResponse.Lacking(TwoCores.TOPIC, delta(Y, 0, 6, "l"), true, Digest.of(X, 0)),
                new DigestResponse.Diverged(TwoCores.TOPIC, 7),
                new DigestResponse.Forgot(TwoCores.TOPIC));
        assertThat(cores.valueAtB("l")).isNull();
        assertThat(next)
                .noneMatch(Effect.Ask.class::isInstance)
                .noneMatch(Effect.Stream.class::isInstance)
                .noneMatch(Effect.Send.class::isInstance);
    }
}
