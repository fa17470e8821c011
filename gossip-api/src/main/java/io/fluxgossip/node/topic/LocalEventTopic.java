package io.fluxgossip.node.topic;

import io.fluxgossip.Event;
import io.fluxgossip.EventTopic;
import io.fluxgossip.To;
import io.fluxgossip.codec.EventCodec;
import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.NotReadyException;
import io.fluxgossip.model.Scope;
import io.fluxgossip.model.TopicInfo;
import io.fluxgossip.model.Version;
import io.fluxgossip.node.event.EventLog;
import io.fluxgossip.node.event.EventPosition;
import io.fluxgossip.node.join.Joining;
import io.fluxgossip.node.member.Members;
import io.fluxgossip.protocol.context.Update;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The implementation of {@link EventTopic}. It encodes events and selects their recipients, and decodes them for
 * subscribers; the {@link EventLog} writes and distributes them.
 *
 * <p>Every event is replicated to all members. The names of its recipients are stored with the payload, where an empty
 * list stands for all, and a member skips the events that are not addressed to it.
 */
public final class LocalEventTopic<K, T> extends LocalTopic<K, T> implements EventTopic<T> {

    private final EventLog log;
    private final Members members;
    private final Joining joining;

    public LocalEventTopic(Parts<K, T> parts, Members members, Joining joining) {
        super(parts, parts.replica());
        this.log = new EventLog(
                loop,
                topicWriter,
                refusedWrites(),
                codec,
                replica,
                spec().config().limits());
        this.members = members;
        this.joining = joining;
    }

    private Bytes encodePayload(T payload) {
        EventCodec<T> eventCodec = (EventCodec<T>) codec.parts().values();
        return codec.encode("event", eventCodec.payloads(), payload);
    }

    @Override
    public Mono<Version> publish(T payload) {
        return Mono.defer(() -> log.write(EventCodec.value(List.of(), encodePayload(payload))));
    }

    @Override
    public Mono<Version> publish(T payload, To recipients) {
        return Mono.defer(() -> {
            // Among no members, only a predicate selects an empty list: names select themselves, and "all" is null.
            boolean isByPredicate = List.of().equals(recipients.recipients().among(List.of()));
            Mono<Version> sending = send(payload, recipients);
            // A predicate would miss the members that this node has not discovered yet. So the event waits until the
            // topic is ready, and is sent anyway if that takes too long.
            boolean mustAwaitMembers = isByPredicate && !joining.hasKnownAllMembers();
            return mustAwaitMembers
                    ? readyGate().runWhenOpen(sending).onErrorResume(NotReadyException.class, timedOut -> sending)
                    : sending;
        });
    }

    /** See {@code NodeInternals.offer}. */
    public Mono<Version> offer(T payload) {
        return Mono.defer(() -> log.offer(EventCodec.value(List.of(), encodePayload(payload))));
    }

    private Mono<Version> send(T payload, To recipients) {
        return Mono.defer(() -> {
            List<String> names = recipients.recipients().among(members.present());
            boolean hasNoRecipient = names != null && names.stream().noneMatch(this::mayBeMember);
            if (hasNoRecipient) {
                throw new IllegalArgumentException(
                        "no member matches (" + recipients + "), so the event for topic '" + name() + "' was not sent");
            }
            Bytes value = EventCodec.value(names == null ? List.of() : names, encodePayload(payload));
            return log.write(value);
        });
    }

    /** Returns whether a name is a member's. Any name may be, while this node is still discovering the members. */
    private boolean mayBeMember(String name) {
        return !joining.hasKnownAllMembers()
                || members.byName(name) != null
                || loop.id().name().equals(name);
    }

    @Override
    public Mono<Void> publishAll(Publisher<? extends T> payloads) {
        return log.writeAll(payloads, payload -> EventCodec.value(List.of(), encodePayload(payload)));
    }

    @Override
    public Flux<Event<T>> events() {
        return Flux.defer(() -> eventsFrom(log.newPosition(/* replay= */ false)));
    }

    @Override
    public Flux<Event<T>> resumable() {
        AtomicReference<@Nullable EventPosition> position = new AtomicReference<>();
        AtomicBoolean isSubscribed = new AtomicBoolean();
        return Flux.using(
                () -> {
                    if (isSubscribed.getAndSet(true)) {
                        throw new IllegalStateException("a resumable stream of topic '" + name()
                                + "' has one subscriber at a time; call resumable() for each");
                    }
                    return Objects.requireNonNull(position.updateAndGet(
                            saved -> saved == null ? log.newPosition(/* replay= */ false) : saved));
                },
                this::eventsFrom,
                last -> isSubscribed.set(false));
    }

    private Flux<Event<T>> eventsFrom(EventPosition position) {
        return log.flux(this::toEvent, position);
    }

    @Override
    public Flux<T> payloads() {
        return events().handle((event, sink) -> {
            switch (event) {
                case Event.Received<T> received -> sink.next(received.payload());
                case Event.Missed<T> missed -> log.logLoss(missed);
                case Event.Unreadable<T> _ -> {}
            }
        });
    }

    @Override
    public Flux<Event<T>> replay() {
        return Flux.defer(() -> ready().thenMany(eventsFrom(log.newPosition(/* replay= */ true))));
    }

    /** Decodes the entry of an event; returns null if the event is addressed to other members only. */
    private @Nullable Event<T> toEvent(NodeId sender, long number, Entry entry) {
        Bytes value = Objects.requireNonNull(entry.value(), "it has not expired");
        if (!EventCodec.isFor(loop.id().name(), value)) {
            return null;
        }
        Instant time = Instant.ofEpochMilli(entry.writtenMillis());
        T payload = codec.decodeValueIfReadable(entry);
        return payload == null
                ? new Event.Unreadable<>(EventCodec.payloadOf(value), sender, number, time)
                : new Event.Received<>(payload, sender, number, time);
    }

    @Override
    public Mono<Mode> switchTo(Mode mode, Scope scope) {
        return Mono.defer(() -> {
            EventLog.checkModeIsFastEnough(name(), codec.parts(), mode);
            return super.switchTo(mode, scope);
        });
    }

    // Notifications from the node, and values for meters

    @Override
    public TopicInfo.Kind kind() {
        return TopicInfo.Kind.EVENTS;
    }

    @Override
    public void onOpened() {
        log.onTopicOpened(core.senders(name()));
        super.onOpened();
        // A subscription makes the node ask its members at once, so the topic becomes ready without a caller.
        ready().onErrorComplete().subscribe();
    }

    @Override
    public void onReady() {
        super.onReady();
        log.onTopicReady();
    }

    @Override
    void deliver(List<Update> updates) {
        log.onEventsChanged();
    }

    @Override
    public void onModeSwitched(Mode newMode) {
        super.onModeSwitched(newMode);
        log.onModeSwitched(newMode);
    }

    @Override
    public void completeStreams() {
        log.completeStreams();
        super.completeStreams();
    }

    @Override
    public void failWaiting(Throwable reason) {
        super.failWaiting(reason);
        log.failWaiting(reason);
    }

    @Override
    public int subscriberCount() {
        return log.subscriberCount();
    }

    @Override
    public long conflatedCount() {
        return log.missedCount();
    }
}
