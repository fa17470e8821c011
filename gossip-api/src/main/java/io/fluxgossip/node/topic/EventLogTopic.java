package io.fluxgossip.node.topic;

import io.fluxgossip.model.Mode;
import io.fluxgossip.model.TopicInfo;
import io.fluxgossip.node.event.EventLog;
import io.fluxgossip.protocol.context.Update;
import java.util.List;

/** The body of an event topic: its entries are the events of an {@link EventLog}. It has no streams of changes. */
public final class EventLogTopic<K, V> extends LocalTopic<K, V> {

    private final EventLog events;

    public EventLogTopic(Parts<K, V> parts) {
        super(parts, parts.replica());
        this.events = new EventLog(
                loop,
                topicWriter,
                refusedWrites(),
                codec,
                replica,
                spec().config().limits());
    }

    public EventLog events() {
        return events;
    }

    @Override
    public TopicInfo.Kind kind() {
        return TopicInfo.Kind.EVENTS;
    }

    @Override
    public void onOpened() {
        events.onTopicOpened(core.senders(name()));
        super.onOpened();
        // A subscription makes the node ask its members at once, so the topic becomes ready without a caller.
        ready().onErrorComplete().subscribe();
    }

    @Override
    public void onReady() {
        super.onReady();
        events.onTopicReady();
    }

    @Override
    void deliver(List<Update> updates) {
        events.onEventsChanged();
    }

    @Override
    public void onModeSwitched(Mode newMode) {
        super.onModeSwitched(newMode);
        events.onModeSwitched(newMode);
    }

    @Override
    public void completeStreams() {
        events.completeStreams();
        super.completeStreams();
    }

    @Override
    public void failWaiting(Throwable reason) {
        super.failWaiting(reason);
        events.failWaiting(reason);
    }

    @Override
    public int subscriberCount() {
        return events.subscriberCount();
    }

    @Override
    public long conflatedCount() {
        return events.missedCount();
    }
}
