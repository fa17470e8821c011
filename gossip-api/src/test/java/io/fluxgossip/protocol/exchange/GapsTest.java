package io.fluxgossip.protocol.exchange;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.Digest;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.message.DigestRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** A gap is requested at once, not again while the request is in flight, and less often if answers do not fill it. */
class GapsTest {

    private static final NodeId A = new NodeId("a", 1);
    private static final NodeId B = new NodeId("b", 1);

    /** Returns the gaps of a connection, for a node that has these watermarks in every topic. */
    private static Gaps gaps(Map<NodeId, Long> held) {
        return new Gaps((topic, origin) -> held.getOrDefault(origin, 0L));
    }

    private static DigestRequest request(String topic, NodeId origin, long held) {
        return new DigestRequest.Fragment(topic, Digest.of(origin, held));
    }

    /** Marks the due requests as sent, and returns whether there were any. */
    private static boolean ask(Gaps gaps) {
        boolean asks = !due(gaps).isEmpty();
        if (asks) {
            gaps.onRequested(due(gaps));
        }
        return asks;
    }

    @Test
    void noGapCausesNoRequest() {
        Gaps gaps = gaps(Map.of());
        gaps.check();
        assertThat(due(gaps)).isEmpty();
        assertThat(gaps.hasUnrequested()).isFalse();
        assertThat(gaps.hasUnfilled()).isFalse();
    }

    @Test
    void gapIsRequestedFromTheLocalWatermark() {
        Gaps gaps = gaps(Map.of(A, 3L));
        gaps.add("t", A, 9);
        assertThat(gaps.hasUnrequested()).isTrue();
        assertThat(due(gaps)).containsExactly(request("t", A, 3));
    }

    @Test
    void gapsOfOneTopicAreCombinedIntoOneRequest() {
        Gaps gaps = gaps(Map.of(A, 3L, B, 5L));
        gaps.add("u", B, 9);
        gaps.add("t", B, 9);
        gaps.add("u", A, 9);
        gaps.add("t", B, 7);
        Digest both = new Digest(new TreeMap<>(Map.of(A, 3L, B, 5L)));
        assertThat(due(gaps)).containsExactly(request("t", B, 5), new DigestRequest.Fragment("u", both));
    }

    @Test
    void gapFilledBeforeTheRequestIsNotRequested() {
        Map<NodeId, Long> held = new HashMap<>(Map.of(A, 3L));
        Gaps gaps = gaps(held);
        gaps.add("t", A, 5);
        gaps.add("t", A, 9);
        held.put(A, 5L);
        assertThat(due(gaps)).containsExactly(request("t", A, 5));
        held.put(A, 9L);
        assertThat(due(gaps)).isEmpty();
        assertThat(gaps.hasUnrequested()).isFalse();
    }

    @Test
    void gapIsNotRequestedAgainWhileRequestIsInFlight() {
        Gaps gaps = gaps(Map.of(A, 3L));
        gaps.add("t", A, 9);
        assertThat(ask(gaps)).isTrue();
        gaps.add("t", A, 9);
        gaps.add("t", A, 12);
        assertThat(due(gaps)).isEmpty();
        gaps.add("t", B, 1);
        assertThat(due(gaps)).as("another one").containsExactly(request("t", B, 0));
    }

    @Test
    void gapThatGrowsDuringARequestIsRequestedAtTheNextCheck() {
        Map<NodeId, Long> held = new HashMap<>(Map.of(A, 3L));
        Gaps gaps = gaps(held);
        gaps.add("t", A, 9);
        ask(gaps);
        gaps.add("t", A, 12);
        assertThat(due(gaps)).isEmpty();
        held.put(A, 9L);
        gaps.onAnswered();
        gaps.check();
        assertThat(due(gaps)).containsExactly(request("t", A, 9));
    }

    @Test
    void newGapAfterTheOldOneIsFilledIsRequestedAtOnce() {
        Map<NodeId, Long> held = new HashMap<>(Map.of(A, 3L));
        Gaps gaps = gaps(held);
        gaps.add("t", A, 9);
        ask(gaps);
        held.put(A, 9L);
        gaps.add("t", A, 12);
        assertThat(due(gaps)).containsExactly(request("t", A, 9));
    }

    @Test
    void filledGapIsDroppedAtTheNextCheck() {
        Map<NodeId, Long> held = new HashMap<>();
        Gaps gaps = gaps(held);
        gaps.add("t", A, 9);
        ask(gaps);
        assertThat(gaps.hasUnfilled()).isTrue();
        held.put(A, 9L);
        gaps.check();
        assertThat(gaps.hasUnfilled()).isFalse();
        assertThat(due(gaps)).isEmpty();
    }

    @Test
    void unansweredRequestIsRetriedAtEveryCheck() {
        Gaps gaps = gaps(Map.of());
        gaps.add("t", A, 9);
        ask(gaps);
        gaps.onAnswered();
        for (int check = 0; check < 100; check++) {
            gaps.check();
            assertThat(ask(gaps)).isTrue();
        }
    }

    @Test
    void unfilledGapIsRetriedLessOftenAndAbandonedAfter64Checks() {
        Gaps gaps = gaps(Map.of());
        gaps.add("t", A, 9);
        ask(gaps);
        List<Integer> asked = new ArrayList<>();
        for (int check = 1; check <= 100; check++) {
            gaps.onAnswered();
            gaps.check();
            if (ask(gaps)) {
                asked.add(check);
            }
        }
        assertThat(asked).containsExactly(1, 2, 4, 8, 16, 24, 32, 40, 48, 56, 64);
        assertThat(gaps.hasUnfilled()).as("given up").isFalse();
        gaps.add("t", A, 9);
        assertThat(ask(gaps)).as("shown again").isTrue();
    }

    @Test
    void repeatedReportsOfAGapDoNotResetItsBackoff() {
        Gaps gaps = gaps(Map.of());
        gaps.add("t", A, 9);
        ask(gaps);
        List<Integer> asked = new ArrayList<>();
        for (int check = 1; check <= 16; check++) {
            gaps.onAnswered();
            gaps.add("t", A, 9);
            gaps.check();
            if (ask(gaps)) {
                asked.add(check);
            }
        }
        assertThat(asked).containsExactly(1, 2, 4, 8, 16);
    }

    @Test
    void allGapsOfASilentPeerAreRequestedFromAnother() {
        Gaps silent = gaps(Map.of());
        silent.add("t", A, 9);
        for (int check = 1; check <= 3; check++) {
            ask(silent);
            silent.onAnswered();
            silent.check();
        }
        silent.add("t", B, 9);
        ask(silent);
        Gaps other = gaps(Map.of());
        silent.checkAndCopyTo(other);
        Digest both = new Digest(new TreeMap<>(Map.of(A, 0L, B, 0L)));
        assertThat(due(other)).containsExactly(new DigestRequest.Fragment("t", both));
    }

    @Test
    void gapRequestedFromAnotherPeerStaysOpenAtTheFirstUntilFilled() {
        Map<NodeId, Long> held = new HashMap<>();
        Gaps silent = gaps(held);
        Gaps other = gaps(held);
        silent.add("t", A, 9);
        ask(silent);
        silent.checkAndCopyTo(other);
        assertThat(due(other)).containsExactly(request("t", A, 0));
        assertThat(due(silent)).isEmpty();
        assertThat(silent.hasUnfilled()).isTrue();
        held.put(A, 9L);
        silent.checkAndCopyTo(other);
        assertThat(silent.hasUnfilled()).isFalse();
        assertThat(due(other)).as("it has come").isEmpty();
    }

    @Test
    void gapWaitsWhileItsHistoryIsBeingFetched() {
        Gaps gaps = new Gaps((topic, origin) -> 0);
        gaps.add("t", A, 9);
        gaps.add("t", B, 9);
        gaps.onRequested(gaps.dueRequests(history -> history.origin().equals(A)));

        assertThat(due(gaps)).containsExactly(request("t", A, 0));
    }

    private static List<DigestRequest> due(Gaps of) {
        return of.dueRequests(history -> false);
    }
}
