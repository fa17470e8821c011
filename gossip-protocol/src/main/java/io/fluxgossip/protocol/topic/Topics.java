package io.fluxgossip.protocol.topic;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.Counter;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The open topics of a core by name, including the built-in one. */
public final class Topics {

    private final CoreContext context;
    private final NavigableMap<String, OpenTopic> byName = new TreeMap<>();
    private final ReopenedWriters reopenedWriters = new ReopenedWriters();

    public Topics(CoreContext context) {
        this.context = context;
    }

    public void add(OpenTopic topic) {
        reopenedWriters.onTopicOpened(topic);
        byName.put(topic.name(), topic);
    }

    /**
     * Removes a topic that is being closed.
     *
     * @throws IllegalStateException if this run of the node has no further origin under which to reopen the topic
     */
    public void remove(OpenTopic topic) {
        reopenedWriters.onTopicClosed(topic);
        byName.remove(topic.name());
        topic.onClosed();
    }

    public boolean contains(String name) {
        return byName.containsKey(name);
    }

    public int size() {
        return byName.size();
    }

    public Set<String> names() {
        return byName.keySet();
    }

    /** Returns the names of the open topics that a peer may read. */
    public List<String> namesReadableBy(NodeId peer) {
        return byName.values().stream()
                .filter(topic -> topic.mayRead(peer))
                .map(OpenTopic::name)
                .toList();
    }

    /** Returns the open topics in the order of their names. */
    public Collection<OpenTopic> all() {
        return byName.values();
    }

    /** Returns an open topic; null if it is not open. */
    @Nullable
    public OpenTopic find(String name) {
        return byName.get(name);
    }

    public OpenTopic get(String name) {
        OpenTopic topic = byName.get(name);
        if (topic == null) {
            throw new IllegalArgumentException("topic '" + name + "' is not open");
        }
        return topic;
    }

    /**
     * Returns the topic that a peer's message refers to. Returns null if it is not open here, which is counted, or if
     * the peer may not read it, which is reported.
     */
    @Nullable
    public OpenTopic findForPeer(NodeId peer, String name) {
        OpenTopic topic = byName.get(name);
        if (topic == null) {
            context.count(Counter.UNKNOWN_TOPIC, 1);
        } else if (!topic.mayRead(peer)) {
            context.deny(peer, "read topic '" + name + "'");
            return null;
        }
        return topic;
    }
}
