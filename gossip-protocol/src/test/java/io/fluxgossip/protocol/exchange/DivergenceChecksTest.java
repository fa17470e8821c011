package io.fluxgossip.protocol.exchange;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.Digest;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.protocol.exchange.DivergenceChecks.Check;
import io.fluxgossip.protocol.message.CodedSymbol;
import io.fluxgossip.protocol.message.DigestRequest;
import io.fluxgossip.protocol.message.HashedVersion;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.SketchKey;
import io.fluxgossip.protocol.sketch.IncomingStateSketch;
import io.fluxgossip.protocol.store.Replica;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** A repair starts when the checksum of a peer differs by the same amount repeatedly. Its requests wait in order. */
class DivergenceChecksTest {

    private static final SketchKey KEY = new SketchKey(1, 2);
    private static final int MOST = DigestRequest.Writes.MOST;

    private final DivergenceChecks checks = new DivergenceChecks();
    private final Check check = checks.of("t");

    private static List<HashedVersion> versions(int count) {
        return LongStream.rangeClosed(1, count)
                .mapToObj(timestamp -> new HashedVersion(7, timestamp))
                .toList();
    }

    private static List<DigestRequest.Writes> takeAll(Check check) {
        List<DigestRequest.Writes> taken = new ArrayList<>();
        for (DigestRequest.Writes next = check.nextRequest(); next != null; next = check.nextRequest()) {
            taken.add(next);
            check.removeRequest();
        }
        return taken;
    }

    private static IncomingStateSketch sketch() {
        return new IncomingStateSketch("t", KEY, 5, Replica.empty(TopicConfig.of("t"), new NodeId("a", 1)));
    }

    @Test
    void constantDifferenceTriggersRepairAtPowersOfTwo() {
        assertThat(IntStream.rangeClosed(1, 40).filter(round -> check.recordDifference(5)))
                .containsExactly(2, 4, 8, 16, 32);
    }

    @Test
    void changingDifferenceTriggersNoRepair() {
        assertThat(IntStream.rangeClosed(1, 40).filter(check::recordDifference)).isEmpty();
    }

    @Test
    void differenceIsRecognizedBetweenThoseOfUpdatesOnTheirWay() {
        assertThat(IntStream.rangeClosed(1, 40).filter(round -> check.recordDifference(round % 4 == 0 ? -5 : round)))
                .containsExactly(8, 16, 32);
    }

    @Test
    void differenceIsForgottenAfterEightOthers() {
        assertThat(IntStream.range(0, 40).filter(round -> check.recordDifference(1 + round % 9)))
                .isEmpty();
    }

    @Test
    void equalChecksumResetsTheRepetitionCount() {
        check.recordDifference(5);
        assertThat(check.recordDifference(0)).isFalse();
        assertThat(check.recordDifference(0)).as("nothing to repair").isFalse();
        assertThat(check.recordDifference(5)).isFalse();
        assertThat(check.recordDifference(5)).isTrue();
    }

    @Test
    void wantedAndOfferedVersionsShareRequestsOfBoundedSize() {
        List<HashedVersion> wanted = versions(2 * MOST + 1);
        List<HashedVersion> offered = versions(MOST + 2);
        check.queueRequests("t", KEY, wanted, offered);
        assertThat(takeAll(check))
                .containsExactly(
                        new DigestRequest.Writes("t", KEY, wanted.subList(0, MOST), offered.subList(0, MOST)),
                        new DigestRequest.Writes(
                                "t", KEY, wanted.subList(MOST, 2 * MOST), offered.subList(MOST, MOST + 2)),
                        new DigestRequest.Writes("t", KEY, wanted.subList(2 * MOST, 2 * MOST + 1), List.of()));
    }

    @Test
    void allOfferedVersionsAreSentWhenNoneIsWanted() {
        check.queueRequests("t", KEY, List.of(), versions(MOST + 1));
        assertThat(takeAll(check)).flatExtracting(DigestRequest.Writes::offered).hasSize(MOST + 1);
    }

    @Test
    void pendingRequestsAreLimitedTo64() {
        for (int offer = 0; offer < 1_000; offer++) {
            check.queueRequests("t", KEY, versions(1), List.of());
        }
        assertThat(takeAll(check)).hasSize(64);
        check.queueRequests("t", KEY, versions(1), List.of());
        assertThat(takeAll(check)).as("there is room again").hasSize(1);
    }

    @Test
    void topicIsWaitingWhileItHasPendingRequests() {
        checks.of("other").queueRequests("other", KEY, versions(MOST + 1), List.of());
        check.queueRequests("t", KEY, versions(1), List.of());
        check.queueRequests("t", KEY, List.of(), List.of());
        assertThat(checks.withRequests()).containsExactly(checks.of("other"), check);
        check.removeRequest();
        assertThat(checks.withRequests()).containsExactly(checks.of("other"));
        takeAll(checks.of("other"));
        assertThat(checks.withRequests()).isEmpty();
    }

    @Test
    void sketchIsWantedUntilComparisonEndsOrIsDecoded() {
        IncomingStateSketch sketch = sketch();
        assertThat(checks.isWanted(sketch.request())).as("not begun").isFalse();
        check.beginSketch(sketch, Digest.EMPTY);
        assertThat(checks.isWanted(sketch.request())).isTrue();
        assertThat(checks.isWanted(new Message.StateSketchRequest("t", KEY, 6)))
                .as("another one")
                .isFalse();
        check.endSketch();
        assertThat(checks.isWanted(sketch.request())).isFalse();

        check.beginSketch(sketch, Digest.EMPTY);
        sketch.add(new Message.StateSymbols("t", 0, List.of(CodedSymbol.ZERO), false));
        assertThat(checks.isWanted(sketch.request())).as("nothing differs").isFalse();
    }
}
