package io.fluxgossip.protocol.exchange;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Digest;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Reconciliation;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.internal.LiveView;
import io.fluxgossip.protocol.GossipCore;
import io.fluxgossip.protocol.TwoCores;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.context.Timer;
import io.fluxgossip.protocol.message.CodedSymbol;
import io.fluxgossip.protocol.message.DigestRequest;
import io.fluxgossip.protocol.message.DigestResponse;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.SketchKey;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** An exchange by sketches neither blocks other requests nor makes them use outdated state. */
class SketchExchangeTest {

    private static final Mode ASYNC = Mode.async(Duration.ofSeconds(1));
    private static final TopicConfig S = TopicConfig.of("s").withMode(ASYNC);
    private static final TopicConfig T = TopicConfig.of("t").withMode(ASYNC);
    private final NodeId x = new NodeId("x", 1);

    /** The request waits for the sketch of another topic, and the key is deleted in the meantime. */
    @Test
    void requestDeferredByASketchDoesNotPurgeANewerTombstone() {
        TwoCores pair = TwoCores.amongThree(
                S.withReconciliation(Reconciliation.sketch()), T.withReconciliation(Reconciliation.bloom()));
        pair.coreA.setMembers(pair.now, LiveView.of(List.of(pair.a, pair.b)));
        pair.coreA.write(pair.now, "t", Bytes.utf8("k"), Bytes.utf8("v"));
        pair.coreA.write(pair.now, "s", Bytes.utf8("k"), Bytes.utf8("v"));
        pair.deliverAll(pair.coreA.leave(pair.now));
        pair.coreB.receive(pair.now, pair.c, TwoCores.writtenByMany("s", "onB", 20));
        Message.Push late = TwoCores.push("t", TwoCores.segment(x, 0, 5, "x"));
        pair.coreB.receive(pair.now, pair.c, late);
        pair.now += TwoCores.SECOND;
        Message.Exchange question = new Message.Exchange(List.of(
                new DigestRequest.Compare("s", pair.coreA.replica("s").fingerprint()),
                new DigestRequest.Filter(
                        "t", 1, 7, Bytes.EMPTY, pair.coreA.replica("t").fingerprint())));
        pair.fireRoundsUntilRequested("s");
        Message.Answer answer = pair.coreB.answer(pair.now, pair.a, question).answer();
        assertThat(answer.responses()).hasAtLeastOneElementOfType(DigestResponse.Sketched.class);
        pair.coreA.receive(pair.now, pair.c, late);
        List<Effect> next = pair.coreA.receive(pair.now, pair.b, answer);
        pair.now += 100;
        pair.coreA.write(pair.now, "t", Bytes.utf8("k"), null);
        pair.now += 100;
        pair.deliverAll(next);
        pair.now += 5 * TwoCores.SECOND;
        pair.coreA.fired(pair.now, Timer.of(Timer.Kind.GARBAGE_COLLECTION, "t"));
        assertThat(pair.coreA.replica("t").tombstones())
                .as("b may not have heard of it")
                .isOne();
    }

    @Test
    void sketchStreamOfEmptyPiecesDoesNotBlockOtherFetches() {
        TwoCores pair = TwoCores.amongThree(
                S.withReconciliation(Reconciliation.sketch()), T.withReconciliation(Reconciliation.bloom()));
        pair.coreA.linkUp(pair.now, pair.c, true);
        pair.coreA.write(pair.now, "s", Bytes.utf8("k"), Bytes.utf8("v"));
        pair.coreA.write(pair.now, "t", Bytes.utf8("k"), Bytes.utf8("v"));
        pair.fireRoundsUntilRequested("s");
        DigestResponse ahead = new DigestResponse.Differs("t", Digest.of(x, 100), 0);
        DigestResponse begun =
                new DigestResponse.Sketched("s", new SketchKey(1, 1), 1, List.of(new CodedSymbol(1, 2, 3, 1)), 0);
        pair.coreA.receive(pair.now, pair.b, new Message.Answer(List.of(begun, ahead)));
        int asked = 0;
        for (int i = 0; i < 10; i++) {
            pair.now += 9 * TwoCores.SECOND;
            List<Effect> next = pair.coreA.receive(pair.now, pair.b, new Message.Symbols("s", 1, List.of(), false));
            if (!TwoCores.asks(next).isEmpty()) {
                pair.coreA.unanswered(pair.now, pair.b);
            }
            asked += TwoCores.asks(pair.coreA.receive(pair.now, pair.c, new Message.Answer(List.of(ahead))))
                    .size();
        }
        assertThat(asked).isPositive();
    }

    /** Only the latest request decides which response is accepted. */
    @Test
    void sketchIsIgnoredWhenAListingWasRequested() {
        TwoCores pair = TwoCores.amongThree(S.withReconciliation(Reconciliation.auto()));
        pair.coreA.write(pair.now, "s", Bytes.utf8("k"), Bytes.utf8("v"));
        pair.fireRoundsUntilRequested("s");
        List<CodedSymbol> symbols = List.of(new CodedSymbol(1, 2, 3, 1));
        DigestResponse ofMany = new DigestResponse.Sketched("s", new SketchKey(1, 1), 1_000, symbols, 0);
        List<Effect.Ask> next =
                TwoCores.asks(pair.coreA.receive(pair.now, pair.b, new Message.Answer(List.of(ofMany))));
        assertThat(next)
                .flatExtracting(ask -> ask.message().requests())
                .hasOnlyElementsOfType(DigestRequest.Listing.class)
                .hasSize(1);
        DigestResponse ofFew = new DigestResponse.Sketched("s", new SketchKey(1, 1), 1, symbols, 0);
        assertThat(pair.coreA.receive(pair.now, pair.b, new Message.Answer(List.of(ofFew))))
                .noneMatch(Effect.Stream.class::isInstance);
    }

    /** Both nodes know 300 origins, and each knows three more that the other does not. */
    @ParameterizedTest
    @EnumSource(names = {"SKETCH", "AUTO"})
    void differencesInALongDigestAreRepairedInBothDirections(Reconciliation form) {
        TwoCores pair = TwoCores.amongThree(S.withReconciliation(form));
        for (GossipCore core : List.of(pair.coreA, pair.coreB)) {
            core.receive(pair.now, pair.c, TwoCores.writtenByMany("s", "both", 300));
            core.receive(
                    pair.now, pair.c, TwoCores.writtenByMany("s", core.self().name(), 3));
        }
        pair.coreA.setMembers(pair.now, LiveView.of(List.of(pair.a, pair.b)));
        for (int round = 0; round < 3; round++) {
            pair.now += 60 * TwoCores.SECOND;
            pair.deliverAll(pair.coreA.fired(pair.now, TwoCores.ROUND));
        }
        assertThat(pair.coreA.replica("s").size()).isEqualTo(306);
        assertThat(pair.coreB.replica("s").fingerprint())
                .isEqualTo(pair.coreA.replica("s").fingerprint());
    }
}
