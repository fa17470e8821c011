package io.fluxgossip.protocol.message;

import io.fluxgossip.model.Names;
import io.fluxgossip.model.TopicInfo;
import java.util.List;

/** Some of the open topics of a node, sorted by name. The requester asks for the next ones until a list is empty. */
public record TopicList(List<TopicInfo> topics) {

    /** Upper estimate of the size of one topic in a message. */
    public static final int MAX_TOPIC_BYTES = 640;

    /** Length at which the text of a mode is cut. */
    public static final int MAX_MODE_CHARS = 100;

    public TopicList {
        topics = List.copyOf(topics);
        topics.forEach(topic -> Names.bytes(topic.name())); // Observers open topics by these names.
    }
}
