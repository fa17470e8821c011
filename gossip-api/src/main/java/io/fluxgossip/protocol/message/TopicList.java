package io.fluxgossip.protocol.message;

import io.fluxgossip.model.Names;
import io.fluxgossip.model.TopicInfo;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Some of the open topics of a node, sorted by name. The requester asks for the next ones until a list is empty.
 *
 * @param failed the members that the node considers failed, newest first; null in all but the last, empty list
 */
public record TopicList(List<TopicInfo> topics, @Nullable List<Failure> failed) {

    /** A member that the sender has considered failed for {@code ageMillis}. */
    public record Failure(MemberState member, long ageMillis) {}

    /** Upper estimate of the size of one topic, or of one failed member, in a message. */
    public static final int MAX_TOPIC_BYTES = 640;

    /** Length at which the text of a mode is cut. */
    public static final int MAX_MODE_CHARS = 100;

    public TopicList {
        topics = List.copyOf(topics);
        failed = failed == null ? null : List.copyOf(failed);
        topics.forEach(topic -> Names.bytes(topic.name())); // Observers open topics by these names.
    }

    public TopicList(List<TopicInfo> topics) {
        this(topics, null);
    }
}
