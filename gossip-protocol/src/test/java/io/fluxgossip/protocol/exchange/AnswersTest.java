package io.fluxgossip.protocol.exchange;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Digest;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Exchanges;
import io.fluxgossip.model.Fingerprint;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Reconciliation;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.Version;
import io.fluxgossip.model.internal.NodeConfig;
import io.fluxgossip.protocol.GossipCore;
import io.fluxgossip.protocol.TwoCores;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.context.Timer;
import io.fluxgossip.protocol.message.Delta;
import io.fluxgossip.protocol.message.DigestRequest;
import io.fluxgossip.protocol.message.DigestResponse;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.Segment;
import io.fluxgossip.protocol.store.Replica;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** How node b answers each kind of digest request from node a. All entries were written by departed origins. */
class AnswersTest {

    private static final NodeId X = new NodeId("x", 1);
    private static final NodeId Y = new NodeId("y", 1);
    private static final TopicConfig TOPIC = TopicConfig.of(TwoCores.TOPIC).withMode(Mode.async(Duration.ofSeconds(1)));

    private TwoCores cores = new TwoCores(TOPIC, NodeConfig.DELTA_BYTES);

    private static void receive(GossipCore core, NodeId origin, long after, long upTo, String... keys) {
        List<Entry> entries = Stream.of(keys)
                .map(key -> new Entry(Bytes.utf8(key), Bytes.EMPTY, new Version(upTo, origin)))
                .toList();
        Segment segment = new Segment(origin, after, upTo, entries);
        core.receive(TwoCores.NOW, X, new Message.Push(TwoCores.TOPIC, Delta.of(segment)));
    }

    private void bothHold(NodeId origin, long upTo, String key) {
        receive(cores.coreA, origin, 0, upTo, key);
        receive(cores.coreB, origin, 0, upTo, key);
    }

    private List<DigestResponse> answer(DigestRequest request) {
        return cores.coreB
                .answer(TwoCores.NOW, cores.a, new Message.Exchange(List.of(request)))
                .answer()
                .responses();
    }

    private Replica atA() {
        return cores.coreA.replica(TwoCores.TOPIC);
    }

    private Replica atB() {
        return cores.coreB.replica(TwoCores.TOPIC);
    }

    private DigestRequest.Compare compare() {
        return new DigestRequest.Compare(TwoCores.TOPIC, atA().fingerprint());
    }

    private DigestRequest.Full full() {
        return new DigestRequest.Full(
                TwoCores.TOPIC, atA().digest(), atA().fingerprint().state());
    }

    private DigestRequest.Changed changed(long base, Digest changes) {
        return new DigestRequest.Changed(TwoCores.TOPIC, base, changes, atA().fingerprint());
    }

    private DigestRequest.Filter emptyFilter() {
        return new DigestRequest.Filter(TwoCores.TOPIC, 1, 7, Bytes.EMPTY, atA().fingerprint());
    }

    private List<DigestRequest> allRequestForms() {
        return List.of(compare(), full(), changed(0, atA().digest()), emptyFilter());
    }

    @Test
    void equalPeerGetsNoResponse() {
        assertThat(allRequestForms())
                .allSatisfy(request -> assertThat(answer(request)).isEmpty());
        bothHold(X, 5, "k");
        assertThat(allRequestForms())
                .allSatisfy(request -> assertThat(answer(request)).isEmpty());
    }

    @Test
    void sameDigestWithDifferentEntriesIsAnsweredWithDiverged() {
        bothHold(X, 5, "k");
        receive(cores.coreA, X, 5, 7);
        receive(cores.coreB, X, 5, 7, "l");
        assertThat(allRequestForms())
                .allSatisfy(request -> assertThat(answer(request))
                        .containsExactly(new DigestResponse.Diverged(
                                TwoCores.TOPIC, (int) atB().fingerprint().state())));
    }

    @Test
    void aFingerprintThatDiffersIsAnsweredWithTheWholeDigest() {
        receive(cores.coreB, X, 0, 5, "k");
        DigestResponse.Differs differs = new DigestResponse.Differs(
                TwoCores.TOPIC, Digest.of(X, 5), (int) atB().fingerprint().state());
        assertThat(answer(compare())).containsExactly(differs);
        assertThat(answer(emptyFilter())).as("in a topic without filters").containsExactly(differs);
    }

    @ParameterizedTest
    @EnumSource
    void fullDigestIsAnsweredWithDeltaAndWantsByExchangeDirection(Exchanges exchanges) {
        cores = new TwoCores(TOPIC.withExchanges(exchanges), NodeConfig.DELTA_BYTES);
        bothHold(X, 5, "k");
        receive(cores.coreB, X, 5, 7, "of b");
        receive(cores.coreA, Y, 0, 6, "of a");
        DigestResponse.Lacking lacking = (DigestResponse.Lacking) answer(full()).get(0);
        assertThat(lacking.delta().entryCount()).isEqualTo(exchanges == Exchanges.PUSH ? 0 : 1);
        assertThat(lacking.wants()).isEqualTo(exchanges == Exchanges.PULL ? Digest.EMPTY : Digest.of(Y, 0));
        assertThat(lacking.more()).isFalse();
    }

    @Test
    void changedDigestBuildsOnTheDigestRememberedForTheConnection() {
        receive(cores.coreA, X, 0, 5, "k");
        long base = atA().fingerprint().digest();
        assertThat(answer(changed(0, atA().digest()))).hasOnlyElementsOfType(DigestResponse.Lacking.class);
        receive(cores.coreA, Y, 0, 6, "l");
        receive(cores.coreB, X, 0, 5, "k");
        DigestResponse.Lacking lacking =
                (DigestResponse.Lacking) answer(changed(base, Digest.of(Y, 6))).get(0);
        assertThat(lacking.wants()).isEqualTo(Digest.of(Y, 0));
        receive(cores.coreB, Y, 0, 6, "l");
        assertThat(answer(changed(atA().fingerprint().digest(), Digest.EMPTY))).isEmpty();
    }

    @Test
    void changedDigestWithUnknownBaseIsAnsweredWithForgot() {
        receive(cores.coreA, X, 0, 5, "k");
        DigestResponse.Forgot forgot = new DigestResponse.Forgot(TwoCores.TOPIC);
        assertThat(answer(changed(12, Digest.of(X, 5)))).containsExactly(forgot);
        assertThat(answer(changed(atA().fingerprint().digest(), Digest.EMPTY)))
                .as("what did not fit is not remembered")
                .containsExactly(forgot);
        answer(changed(0, atA().digest()));
        cores.coreB.linkDown(TwoCores.NOW, cores.a);
        cores.coreB.linkUp(TwoCores.NOW, cores.a, false);
        assertThat(answer(changed(atA().fingerprint().digest(), Digest.EMPTY)))
                .as("another connection")
                .containsExactly(forgot);
    }

    @Test
    void filterIsAnsweredWithEntriesItDoesNotContain() {
        cores = new TwoCores(TOPIC.withReconciliation(Reconciliation.bloom()), NodeConfig.DELTA_BYTES);
        receive(cores.coreB, X, 0, 5, "k");
        DigestResponse.Found found =
                (DigestResponse.Found) answer(emptyFilter()).get(0);
        assertThat(found.delta().entryCount()).isOne();
        assertThat(found.more()).isFalse();
        DigestRequest.Filter ofAll =
                new DigestRequest.Filter(TwoCores.TOPIC, 1, 1, Bytes.wrap(new byte[] {-1}), atA().fingerprint());
        assertThat(answer(ofAll))
                .as("it hides all that differs")
                .hasOnlyElementsOfType(DigestResponse.Differs.class)
                .hasSize(1);
    }

    @Test
    void agreementIsReturnedToAWatcherUntilItIsComplete() {
        bothHold(X, TwoCores.NOW << Version.COUNTER_BITS, "k");
        cores.coreA.watchAgreement(TwoCores.NOW, TwoCores.TOPIC, true);
        Message.Exchange round = exchangeOfNextRound();
        Message.Answer first = cores.coreB.answer(TwoCores.NOW, cores.a, round).answer();
        assertThat(first.responses()).hasOnlyElementsOfType(DigestResponse.Equal.class);
        List<Effect> agreed = cores.coreA.receive(TwoCores.NOW, cores.b, first);
        assertThat(agreed)
                .filteredOn(Effect.Agreed.class::isInstance)
                .extracting(effect -> ((Effect.Agreed) effect).holding())
                .containsExactly(2);
        Message.Answer second =
                cores.coreB.answer(TwoCores.NOW, cores.a, exchangeOfNextRound()).answer();
        assertThat(second.responses()).isEmpty();
    }

    private Message.Exchange exchangeOfNextRound() {
        List<Effect> round = cores.coreA.fired(TwoCores.NOW, Timer.round(1_000));
        return TwoCores.asks(round).get(0).message();
    }

    @Test
    void answerNamesARequestedTopicThatIsNotOpen() {
        Message.Exchange exchange =
                new Message.Exchange(List.of(new DigestRequest.Compare("other", Fingerprint.EMPTY)));

        assertThat(cores.coreB.answer(TwoCores.NOW, cores.a, exchange).answer().notOpen())
                .containsExactly("other");
    }
}
