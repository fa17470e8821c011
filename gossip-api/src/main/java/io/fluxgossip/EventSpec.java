package io.fluxgossip;

import io.fluxgossip.model.TopicConfig;
import java.time.Duration;

/**
 * The settings of a topic for events: {@link TopicSpec#events}. {@link GossipNode#topic(EventSpec)} opens it.
 *
 * <p>{@code maxBytes} limits the events that a node keeps. A node that sends more waits until earlier events have
 * expired, and events of other nodes replace the oldest ones. {@code maxKeys} and the settings for deletes have no
 * effect.
 */
public final class EventSpec<T> extends TopicSettings<EventSpec<T>> {

    /** How long events are kept by default. */
    private static final Duration KEEP = Duration.ofSeconds(30);

    /** The topic that contains the events. */
    private final TopicSpec<byte[], T> topic;

    private EventSpec(TopicSpec<byte[], T> topic) {
        super(topic.config());
        this.topic = topic;
    }

    static <T> EventSpec<T> of(TopicSpec<byte[], T> topic) {
        return new EventSpec<>(topic.expiring(KEEP).maxKeys(Integer.MAX_VALUE));
    }

    /**
     * Sets how long each node keeps an event; 30 s by default. A node that is disconnected for longer misses events,
     * and its subscribers receive their number. The mode of the topic must be fast enough to reach all members within
     * this time.
     */
    public EventSpec<T> keep(Duration time) {
        return new EventSpec<>(topic.expiring(time));
    }

    @Override
    EventSpec<T> with(TopicConfig changed) {
        if (changed.isDurable()) {
            throw new IllegalArgumentException(
                    "events are kept in memory only, so topic '" + changed.name() + "' cannot be durable");
        }
        return new EventSpec<>(topic.with(changed).maxKeys(Integer.MAX_VALUE));
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof EventSpec<?> spec && topic.equals(spec.topic);
    }

    @Override
    public int hashCode() {
        return topic.hashCode();
    }

    @Override
    public String toString() {
        return "events of " + topic;
    }

    /**
     * Returns the topic that contains the events, for the implementation.
     *
     * @hidden
     */
    public TopicSpec<byte[], T> topic() {
        return topic;
    }
}
