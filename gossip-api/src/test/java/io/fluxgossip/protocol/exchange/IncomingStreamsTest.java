package io.fluxgossip.protocol.exchange;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.Digest;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.protocol.message.DigestRequest;
import io.fluxgossip.protocol.message.DigestResponse;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.SketchKey;
import io.fluxgossip.protocol.sketch.IncomingDigestSketch;
import io.fluxgossip.protocol.store.Replica;
import java.util.List;
import org.junit.jupiter.api.Test;

/** One stream per topic is received at a time, and its request is discarded when the stream ends. */
class IncomingStreamsTest {

    private static final NodeId SELF = new NodeId("n", 1);
    private static final SketchKey KEY = new SketchKey(1, 2);

    private static Message.StateRequest all(String topic) {
        return new Message.StateRequest(topic, Digest.EMPTY);
    }

    private static Message.StateRequest rest(String topic) {
        return new Message.StateRequest(topic, Digest.of(SELF, 5));
    }

    private static Replica replica() {
        return Replica.empty(TopicConfig.of("t"), SELF);
    }

    private static IncomingDigestSketch sketch(String topic, SketchKey key) {
        return new IncomingDigestSketch(false, new DigestResponse.Sketched(topic, key, 1, List.of(), 0), replica(), 10);
    }

    private static DigestRequest request(String topic) {
        return new DigestRequest.Fragment(topic, Digest.EMPTY);
    }

    @Test
    void requestsDuringAStreamCauseOneMoreRequestAfterIt() {
        IncomingStreams incomingStreams = new IncomingStreams();
        assertThat(incomingStreams.beginState("t", all("t"), 0)).isTrue();
        assertThat(incomingStreams.beginState("t", rest("t"), 0)).isFalse();
        assertThat(incomingStreams.beginState("t", rest("t"), 0)).isFalse();
        assertThat(incomingStreams.endState("t")).isTrue();
        assertThat(incomingStreams.endState("t")).as("once").isFalse();
    }

    @Test
    void streamWithoutFurtherRequestEndsWithoutRepeat() {
        IncomingStreams incomingStreams = new IncomingStreams();
        incomingStreams.beginState("t", all("t"), 0);
        incomingStreams.beginState("u", all("u"), 0);
        assertThat(incomingStreams.endState("t")).isFalse();
        assertThat(incomingStreams.hasStateStream("t")).isFalse();
        assertThat(incomingStreams.hasStateStream("u")).isTrue();
    }

    @Test
    void onlyTheActiveStreamIsWantedUntilItEnds() {
        IncomingStreams incomingStreams = new IncomingStreams();
        assertThat(incomingStreams.isWanted(all("t"))).isFalse();
        incomingStreams.beginState("t", all("t"), 0);
        incomingStreams.beginState("t", rest("t"), 0);
        assertThat(incomingStreams.isWanted(all("t"))).isTrue();
        assertThat(incomingStreams.isWanted(rest("t"))).isFalse();
        assertThat(incomingStreams.isWanted(all("u"))).isFalse();
        incomingStreams.endState("t");
        assertThat(incomingStreams.isWanted(all("t"))).isFalse();
    }

    @Test
    void stateDifferenceIsDiscardedWhenItsStreamEnds() {
        IncomingStreams incomingStreams = new IncomingStreams();
        incomingStreams.beginState("t", all("t"), 0);
        StateDifference stateDifference = new StateDifference(replica());
        incomingStreams.trackDifference("t", stateDifference);
        assertThat(incomingStreams.difference("t")).isSameAs(stateDifference);
        incomingStreams.endState("t");
        assertThat(incomingStreams.difference("t")).isNull();
    }

    @Test
    void sketchIsWantedOnlyForItsTopicAndKey() {
        IncomingStreams incomingStreams = new IncomingStreams();
        incomingStreams.beginSketch("t", sketch("t", KEY));
        assertThat(incomingStreams.isWanted(new Message.SketchRequest("t", KEY, 8)))
                .isTrue();
        assertThat(incomingStreams.isWanted(new Message.SketchRequest("t", new SketchKey(3, 4), 8)))
                .isFalse();
        assertThat(incomingStreams.isWanted(new Message.SketchRequest("u", KEY, 8)))
                .isFalse();
        assertThat(incomingStreams.isWanted(all("t"))).as("a state").isFalse();
    }

    @Test
    void followUpRequestsAreReleasedAfterTheLastSketch() {
        IncomingStreams incomingStreams = new IncomingStreams();
        assertThat(incomingStreams.beginSketch("t", sketch("t", KEY))).isTrue();
        assertThat(incomingStreams.beginSketch("u", sketch("u", KEY))).isTrue();
        incomingStreams.deferUntilSketchesEnd(List.of(request("t")));
        assertThat(incomingStreams.endSketch("t")).isFalse();
        incomingStreams.deferUntilSketchesEnd(List.of(request("u")));
        assertThat(incomingStreams.endSketch("u")).isTrue();
        assertThat(incomingStreams.takeDeferred()).containsExactly(request("t"), request("u"));
        assertThat(incomingStreams.takeDeferred()).as("once").isEmpty();
    }

    @Test
    void secondSketchOfATopicReplacesTheFirst() {
        IncomingStreams incomingStreams = new IncomingStreams();
        incomingStreams.beginSketch("t", sketch("t", KEY));
        IncomingDigestSketch another = sketch("t", new SketchKey(3, 4));
        assertThat(incomingStreams.beginSketch("t", another))
                .as("a stream is there")
                .isFalse();
        assertThat(incomingStreams.sketch("t")).isSameAs(another);
        assertThat(incomingStreams.endSketch("t")).isTrue();
        assertThat(incomingStreams.hasSketches()).isFalse();
    }
}
