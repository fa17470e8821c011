package io.fluxgossip.protocol.exchange;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Digest;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Exchanges;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.Version;
import io.fluxgossip.model.internal.LiveView;
import io.fluxgossip.model.internal.NodeConfig;
import io.fluxgossip.protocol.TwoCores;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.context.Timer;
import io.fluxgossip.protocol.message.Delta;
import io.fluxgossip.protocol.message.DigestRequest;
import io.fluxgossip.protocol.message.DigestResponse;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.Segment;
import io.fluxgossip.protocol.message.SketchKey;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** How node b reacts to a digest from node a, depending on how many of its origins are known and how recent it is. */
class DigestComparisonTest {

    private static final NodeId X = new NodeId("x", 1);
    private static final NodeId Y = new NodeId("y", 1);
    private static final TopicConfig ASYNC = TopicConfig.of(TwoCores.TOPIC).withMode(Mode.async(Duration.ofSeconds(1)));

    private TwoCores cores = cores(ASYNC);

    private static TwoCores cores(TopicConfig topic) {
        return new TwoCores(topic, NodeConfig.DELTA_BYTES);
    }

    private void hold(NodeId origin, int count) {
        List<Entry> entries = IntStream.rangeClosed(1, count)
                .mapToObj(i -> new Entry(Bytes.utf8(origin + " " + i), Bytes.EMPTY, new Version(i, origin)))
                .toList();
        cores.coreB.receive(
                TwoCores.NOW, X, new Message.Push(TwoCores.TOPIC, Delta.of(new Segment(origin, 0, count, entries))));
    }

    private List<Effect> receiveDigest(Digest digest) {
        return cores.receiveAtB(new Message.Answer(List.of(new DigestResponse.Differs(TwoCores.TOPIC, digest, 1))));
    }

    /** Returns a digest of origins that b does not know. */
    private static Digest writtenBy(int origins) {
        TreeMap<NodeId, Long> watermarks = new TreeMap<>();
        IntStream.range(0, origins).forEach(i -> watermarks.put(new NodeId("n" + i, 1), 5L));
        return new Digest(watermarks);
    }

    private Effect.Stream fullStateRequest() {
        return new Effect.Stream(cores.a, new Message.StateRequest(TwoCores.TOPIC, Digest.EMPTY));
    }

    // Large differences

    @Test
    void longDigestOfUnknownOriginsTriggersFullStateFetch() {
        hold(X, 1);
        List<Effect> next = receiveDigest(writtenBy(SketchOffers.MAX_DIGEST_ORIGINS + 1));
        assertThat(next).contains(fullStateRequest());
        assertThat(TwoCores.pushes(next))
                .as("that comes when the rest is there")
                .isEmpty();
    }

    @Test
    void shortOrPartlyKnownDigestTriggersFragmentRequest() {
        assertThat(TwoCores.requests(receiveDigest(writtenBy(SketchOffers.MAX_DIGEST_ORIGINS))))
                .singleElement()
                .isInstanceOfSatisfying(
                        DigestRequest.Fragment.class,
                        fragment ->
                                assertThat(fragment.digest().watermarks()).hasSize(SketchOffers.MAX_DIGEST_ORIGINS));
        cores = cores(ASYNC);
        hold(new NodeId("n0", 1), 1);
        List<Effect> next = receiveDigest(writtenBy(SketchOffers.MAX_DIGEST_ORIGINS + 1));
        assertThat(next).doesNotContain(fullStateRequest());
        assertThat(TwoCores.requests(next)).hasOnlyElementsOfType(DigestRequest.Fragment.class);
    }

    @Test
    void leavingOrPushOnlyNodeDoesNotFetchFullState() {
        hold(X, 1);
        cores.coreB.leave(TwoCores.NOW);
        assertThat(receiveDigest(writtenBy(SketchOffers.MAX_DIGEST_ORIGINS + 1)))
                .doesNotContain(fullStateRequest());
        cores = cores(ASYNC.withExchanges(Exchanges.PUSH));
        hold(X, 1);
        List<Effect> next = receiveDigest(writtenBy(SketchOffers.MAX_DIGEST_ORIGINS + 1));
        assertThat(next).doesNotContain(fullStateRequest());
        assertThat(TwoCores.pushes(next)).hasSize(1);
    }

    @Test
    void emptyReplicaFetchesFullStateInsteadOfDecodingASketch() {
        cores.coreB.fired(TwoCores.NOW, Timer.round(1_000));
        DigestResponse sketched = new DigestResponse.Sketched(TwoCores.TOPIC, new SketchKey(1, 1), 100, List.of(), 0);
        assertThat(cores.receiveAtB(new Message.Answer(List.of(sketched)))).contains(fullStateRequest());
    }

    /** An empty node fetches the state from one peer itself. Otherwise every peer would send it everything. */
    @Test
    void largeDeltaIsOfferedToEmptyPeerOnlyAfterItsSecondDigest() {
        hold(X, 300);
        assertThat(receiveDigest(Digest.EMPTY)).noneMatch(Effect.Send.class::isInstance);
        assertOnlyOffers(receiveDigest(Digest.EMPTY));

        cores = cores(ASYNC);
        hold(X, 300);
        assertOnlyOffers(receiveDigest(Digest.of(Y, 1)));

        cores = cores(ASYNC);
        hold(X, 100);
        assertThat(TwoCores.pushes(receiveDigest(Digest.EMPTY)))
                .as("that is little")
                .hasSize(1);
    }

    private static void assertOnlyOffers(List<Effect> effects) {
        assertThat(effects)
                .filteredOn(Effect.Send.class::isInstance)
                .singleElement()
                .matches(effect -> ((Effect.Send) effect).message() instanceof Message.Announce announce
                        && announce.purpose() == Message.Announce.Purpose.OFFER);
    }

    // Fresh writes

    private static long at(long millis) {
        return millis << Version.COUNTER_BITS;
    }

    @Test
    void recentMissingWriteIsFetchedOnlyAfterWaitingForItsPush() {
        cores = cores(ASYNC.withMode(Mode.sync()));
        hold(X, 1);
        List<Effect> next = receiveDigest(Digest.of(X, at(TwoCores.NOW)));
        assertThat(TwoCores.requests(next)).isEmpty();
        Effect.Arm review = TwoCores.armed(next, Timer.Kind.MISSING_UPDATES);
        assertThat(TwoCores.requests(cores.coreB.fired(TwoCores.NOW + review.delayMillis(), review.timer())))
                .containsExactly(new DigestRequest.Fragment(TwoCores.TOPIC, Digest.of(X, 1)));
    }

    @Test
    void oldMissingWriteIsRequestedAtOnce() {
        cores = cores(ASYNC.withMode(Mode.sync()));
        hold(X, 1);
        assertThat(TwoCores.requests(receiveDigest(Digest.of(X, at(TwoCores.NOW - 60_000)))))
                .containsExactly(new DigestRequest.Fragment(TwoCores.TOPIC, Digest.of(X, 1)));
    }

    @Test
    void departedPeerIsNotDialledForMissingWrites() {
        cores = cores(ASYNC.withMode(Mode.sync()));
        hold(X, 1);
        receiveDigest(Digest.of(X, at(TwoCores.NOW)));
        cores.coreB.linkDown(TwoCores.NOW, cores.a);
        cores.coreB.setMembers(TwoCores.NOW, LiveView.of(List.of(cores.b)));
        List<Effect> later =
                cores.coreB.fired(TwoCores.NOW + 10_000, Timer.of(Timer.Kind.MISSING_UPDATES, TwoCores.TOPIC));
        assertThat(later).noneMatch(Effect.Connect.class::isInstance);
    }

    @Test
    void announcementTriggersRequestOnlyForUnknownWrites() {
        hold(X, 5);
        assertThat(TwoCores.requests(cores.receiveAtB(new Message.Announce(TwoCores.TOPIC, Digest.of(X, 5)))))
                .isEmpty();
        assertThat(TwoCores.requests(cores.receiveAtB(new Message.Announce(TwoCores.TOPIC, Digest.of(X, 6)))))
                .containsExactly(new DigestRequest.Fragment(TwoCores.TOPIC, Digest.of(X, 5)));
    }
}
