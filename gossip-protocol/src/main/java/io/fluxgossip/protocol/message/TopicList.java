package io.fluxgossip.protocol.message;

import io.fluxgossip.model.TopicInfo;
import io.fluxgossip.model.internal.Names;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Some of the open topics of a node, sorted by name. The requester asks for the next ones until a list is empty.
 *
 * @param failed the members that the node considers failed, newest first; null in all but the last, empty list
 * @param notReady the names of those of these topics with which the node does not serve yet
 * @param noLongerReadable the names of those of these topics that a ready node could read and no longer can
 */
public record TopicList(
        List<TopicInfo> topics, @Nullable List<Failure> failed, Set<String> notReady, Set<String> noLongerReadable) {

    /** A member that the sender has considered failed for {@code ageMillis}. */
    public record Failure(MemberState member, long ageMillis) {}

    /** Upper estimate of the size of one topic, or of one failed member, in a message. */
    public static final int MAX_TOPIC_BYTES = 640;

    /** Length at which the text of a mode is cut. */
    public static final int MAX_MODE_CHARS = 100;

    public TopicList {
        topics = List.copyOf(topics);
        notReady = Set.copyOf(notReady);
        noLongerReadable = Set.copyOf(noLongerReadable);
        failed = failed == null ? null : List.copyOf(failed);
        topics.forEach(topic -> Names.bytes(topic.name())); // Observers open topics by these names.
    }
}
