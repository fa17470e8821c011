package io.fluxgossip.protocol.exchange;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.Digest;
import io.fluxgossip.model.NodeId;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A topic is due for initial topics until the peer has answered the request for it. */
class DueTopicsTest {

    private final DueTopics topics = new DueTopics();

    @Test
    void requestedTopicsAreNoLongerDueAndOthersStayDue() {
        topics.addAll(List.of("a", "b", "c"));
        topics.onRequested(List.of("a", "c"));
        assertThat(topics.due()).containsExactly("b");
        assertThat(topics.onAnswered()).containsExactlyInAnyOrder("a", "c");
    }

    @Test
    void dueTopicsKeepInsertionOrderWithoutDuplicates() {
        topics.add("c");
        topics.addAll(List.of("a", "c", "b"));
        topics.add("a");
        assertThat(topics.due()).containsExactly("c", "a", "b");
    }

    @Test
    void answeredTopicsAreReturnedOnce() {
        topics.continueInNextExchange("a");
        assertThat(topics.onAnswered()).containsExactly("a");
        assertThat(topics.onAnswered()).isEmpty();
        topics.onUnanswered();
        assertThat(topics.due()).as("the peer has answered").isEmpty();
    }

    @Test
    void answeredTopicsAreUnaffectedByLaterRequests() {
        topics.continueInNextExchange("a");
        var answered = topics.onAnswered();
        topics.continueInNextExchange("b");
        assertThat(answered).containsExactly("a");
    }

    @Test
    void unansweredTopicBecomesDueAgainAfterOtherDueTopics() {
        topics.add("a");
        topics.onRequested(List.of("a"));
        topics.add("b");
        topics.onUnanswered();
        assertThat(topics.due()).containsExactly("b", "a");
        assertThat(topics.onAnswered()).isEmpty();
    }

    @Test
    void postponedTopicBecomesDueOnceOnResume() {
        topics.postpone("a");
        assertThat(topics.due()).isEmpty();
        topics.resumePostponed();
        assertThat(topics.due()).containsExactly("a");
        topics.onRequested(List.of("a"));
        topics.resumePostponed();
        assertThat(topics.due()).isEmpty();
    }

    @Test
    void fetchIsLeftToThePeerWithItsLatestWatermarksUntilItIsTakenBack() {
        Digest later = Digest.of(new NodeId("n", 1), 5);
        topics.leaveToPeer("a", Digest.EMPTY);
        topics.leaveToPeer("b", Digest.EMPTY);
        topics.leaveToPeer("a", later);
        topics.takeBackFromPeer("b");

        assertThat(topics.leftToPeer("a")).isEqualTo(later);
        assertThat(topics.leftToPeer("b")).isNull();
    }
}
