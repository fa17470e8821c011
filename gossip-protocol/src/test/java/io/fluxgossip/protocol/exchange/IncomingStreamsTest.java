package io.fluxgossip.protocol.exchange;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.Digest;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.message.DigestRequest;
import io.fluxgossip.protocol.message.DigestResponse;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.SketchKey;
import io.fluxgossip.protocol.sketch.IncomingDigestSketch;
import io.fluxgossip.protocol.topic.OpenTopic;
import java.util.List;
import org.junit.jupiter.api.Test;

/** One stream per topic is received at a time, and its request is discarded when the stream ends. */
class IncomingStreamsTest {

    private static final SketchKey KEY = new SketchKey(1, 2);
    private static final Digest SOME = Digest.of(Conversations.SELF, 5);

    private final Conversations conversations = new Conversations();
    private final PeerSync sync = conversations.syncs.with(Conversations.PEER);
    private final IncomingStreams streams = sync.streams();
    private final OpenTopic t = conversations.open("t");
    private final OpenTopic u = conversations.open("u");

    private static Message.StateRequest all(String topic) {
        return new Message.StateRequest(topic, Digest.EMPTY);
    }

    private IncomingDigestSketch sketch(String topic, SketchKey key) {
        return new IncomingDigestSketch(
                false, new DigestResponse.Sketched(topic, key, 1, List.of(), 0), t.replica(), 10);
    }

    private static DigestRequest request(String topic) {
        return new DigestRequest.Fragment(topic, Digest.EMPTY);
    }

    private long openedStreams() {
        return conversations.context.takeEffects().stream()
                .filter(Effect.Stream.class::isInstance)
                .count();
    }

    @Test
    void requestsDuringAStreamCauseOneMoreComparisonAfterIt() {
        DueTopics due = sync.waiting().dueTopics();
        streams.streamState(t, Digest.EMPTY);
        streams.streamState(t, SOME);
        streams.streamState(t, SOME);
        assertThat(openedStreams()).isOne();

        streams.endState("t");
        assertThat(due.due()).containsExactly("t");
        due.forget("t");
        streams.endState("t");
        assertThat(due.due()).as("once").isEmpty();
    }

    @Test
    void streamWithoutFurtherRequestEndsWithoutRepeat() {
        streams.streamState(t, Digest.EMPTY);
        streams.streamState(u, Digest.EMPTY);

        streams.endState("t");

        assertThat(sync.waiting().isEmpty()).isTrue();
        assertThat(streams.hasStateStream("t")).isFalse();
        assertThat(streams.hasStateStream("u")).isTrue();
    }

    @Test
    void onlyTheActiveStreamIsWantedUntilItEnds() {
        assertThat(streams.isWanted(all("t"))).isFalse();
        streams.streamState(t, Digest.EMPTY);
        streams.streamState(t, SOME);

        assertThat(streams.isWanted(all("t"))).isTrue();
        assertThat(streams.isWanted(new Message.StateRequest("t", SOME))).isFalse();
        assertThat(streams.isWanted(all("u"))).isFalse();
        streams.endState("t");
        assertThat(streams.isWanted(all("t"))).isFalse();
    }

    @Test
    void differenceIsTrackedOnlyDuringAStreamOfTheWholeState() {
        streams.streamState(t, Digest.EMPTY);
        streams.streamState(u, SOME);

        assertThat(streams.difference("t")).isNotNull();
        assertThat(streams.difference("u")).isNull();
        streams.endState("t");
        assertThat(streams.difference("t")).isNull();
    }

    @Test
    void topicOfABrokenStreamIsComparedWhenTheRetryTimerFires() {
        sync.onConnected();
        streams.streamState(t, Digest.EMPTY);

        streams.onBroken(all("t"));
        sync.sendNextRequest();
        assertThat(sync.requests()).isEmpty();
        sync.onRetryTimer(sync.link().number());

        assertThat(sync.requests()).containsExactly(t.fingerprints().compareRequest());
    }

    @Test
    void sketchIsWantedOnlyForItsTopicAndKey() {
        streams.beginSketch("t", sketch("t", KEY));

        assertThat(streams.isWanted(new Message.SketchRequest("t", KEY, 8))).isTrue();
        assertThat(streams.isWanted(new Message.SketchRequest("t", new SketchKey(3, 4), 8)))
                .isFalse();
        assertThat(streams.isWanted(new Message.SketchRequest("u", KEY, 8))).isFalse();
        assertThat(streams.isWanted(all("t"))).as("a state").isFalse();
    }

    @Test
    void followUpRequestsAreSentOnceAfterTheLastSketch() {
        streams.beginSketch("t", sketch("t", KEY));
        streams.beginSketch("u", sketch("u", KEY));
        assertThat(streams.deferIfSketching(List.of(request("v")))).isEmpty();

        streams.endSketch("t", List.of(request("t")));
        assertThat(sync.requests()).isEmpty();
        streams.endSketch("u", List.of(request("u")));
        assertThat(sync.requests()).containsExactly(request("v"), request("t"), request("u"));

        sync.onAnswer();
        streams.beginSketch("t", sketch("t", KEY));
        streams.endSketch("t", List.of());
        assertThat(sync.requests()).as("once").isEmpty();
    }

    @Test
    void secondSketchOfATopicReplacesTheFirst() {
        streams.beginSketch("t", sketch("t", KEY));
        IncomingDigestSketch another = sketch("t", new SketchKey(3, 4));

        streams.beginSketch("t", another);

        assertThat(openedStreams()).isOne();
        assertThat(streams.sketch("t")).isSameAs(another);
        streams.endSketch("t", List.of());
        assertThat(sync.isIdle()).isTrue();
    }
}
