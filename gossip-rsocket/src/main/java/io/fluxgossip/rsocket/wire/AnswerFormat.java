package io.fluxgossip.rsocket.wire;

import io.fluxgossip.protocol.message.DigestResponse;
import io.fluxgossip.protocol.message.Message.Answer;
import io.fluxgossip.protocol.message.PiggybackedUpdates;
import io.fluxgossip.protocol.message.TopicList;
import io.fluxgossip.protocol.message.TopicState;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes and decodes the {@link Answer} to an exchange in protobuf: a response for each topic that differs, news about
 * members, and the clock of the answering node.
 */
final class AnswerFormat {

    private static final int RESPONSES = 1 << Tags.SHIFT | Tags.LENGTH;
    private static final int MEMBER_UPDATES = 2 << Tags.SHIFT | Tags.LENGTH;

    /** Set if the summary in the request, a hash over many topics, differs from that of the answering node. */
    private static final int DIFFERS = 3 << Tags.SHIFT | Tags.VARINT;

    private static final int CLOCK = 4 << Tags.SHIFT | Tags.VARINT;

    /** The answering node's summary in 256 parts, with which the peer finds the topics that differ. */
    private static final int PARTS = 5 << Tags.SHIFT | Tags.LENGTH;

    private static final int TOPICS = 6 << Tags.SHIFT | Tags.LENGTH;

    private static final int NOT_OPEN = 7 << Tags.SHIFT | Tags.LENGTH;
    private static final int TOPIC_STATE = 8 << Tags.SHIFT | Tags.VARINT;

    /** The states, by their numbers on the wire. */
    private static final List<TopicState> STATES = List.of(TopicState.READY, TopicState.FETCHING, TopicState.DAMAGED);

    private AnswerFormat() {}

    static void write(Answer answer, FieldWriter out) {
        for (DigestResponse response : answer.responses()) {
            out.nested(RESPONSES, response, DigestResponseFormat::write);
        }
        PiggybackedUpdatesFormat.writeUnlessNone(MEMBER_UPDATES, answer.memberUpdates(), out);
        out.flag(DIFFERS, answer.differs()).number(CLOCK, answer.clockMillis());
        if (!answer.parts().isEmpty()) {
            out.bytes(PARTS, PackedNumbers.of(answer.parts()).bytes());
        }
        if (answer.topics() != null) {
            out.nested(TOPICS, answer.topics(), TopicListFormat::write);
        }
        for (String topic : answer.notOpen()) {
            out.text(NOT_OPEN, topic);
        }
        out.number(TOPIC_STATE, STATES.indexOf(answer.topicState()));
    }

    static Answer read(FieldReader in) {
        List<DigestResponse> responses = new ArrayList<>();
        PiggybackedUpdates memberUpdates = null;
        boolean differs = false;
        long clockMillis = 0;
        List<Long> parts = List.of();
        TopicList topics = null;
        List<String> notOpen = new ArrayList<>();
        TopicState state = TopicState.READY;
        for (int tag = in.nextTag(); tag != Tags.END; tag = in.nextTag()) {
            switch (tag) {
                case RESPONSES -> responses.add(in.nested(DigestResponseFormat::read));
                case MEMBER_UPDATES -> memberUpdates = PiggybackedUpdatesFormat.readOnce(memberUpdates, in);
                case DIFFERS -> differs = in.flag();
                case CLOCK -> clockMillis = in.number("time of a clock");
                case PARTS -> parts = PackedNumbers.readWords("parts of a summary", in);
                case TOPICS -> topics = in.nested(TopicListFormat::read);
                case NOT_OPEN -> notOpen.add(in.topic());
                case TOPIC_STATE -> state = stateOf(in.number("state of a topic"));
                default -> in.skip(tag);
            }
        }
        return new Answer(
                responses,
                differs,
                parts,
                memberUpdates == null ? PiggybackedUpdates.NONE : memberUpdates,
                clockMillis,
                topics,
                notOpen,
                state);
    }

    /** An unknown state is no promise that the topic is ready. */
    private static TopicState stateOf(long number) {
        return number >= 0 && number < STATES.size() ? STATES.get((int) number) : TopicState.FETCHING;
    }
}
