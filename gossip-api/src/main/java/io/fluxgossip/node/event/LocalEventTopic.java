package io.fluxgossip.node.event;

import io.fluxgossip.Event;
import io.fluxgossip.EventTopic;
import io.fluxgossip.ReplicatedTopic;
import io.fluxgossip.To;
import io.fluxgossip.access.Access;
import io.fluxgossip.access.Recipients;
import io.fluxgossip.codec.EventCodec;
import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.NotReadyException;
import io.fluxgossip.model.Scope;
import io.fluxgossip.model.Version;
import io.fluxgossip.node.codec.EntryCodec;
import io.fluxgossip.node.join.Joining;
import io.fluxgossip.node.join.ReadyGate;
import io.fluxgossip.node.member.Members;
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
public final class LocalEventTopic<T> implements EventTopic<T>, TopicDelegate {

    private final ReplicatedTopic topic;
    private final EntryCodec<?, T> codec;
    private final EventLog log;
    private final ReadyGate gate;
    private final String ownName;
    private final Members members;
    private final Joining joining;

    /**
     * Creates the API of an event topic that is open.
     *
     * @param topic holds the events as entries
     * @param gate delays a call until the topic is ready
     * @param ownName the name of this node
     */
    public LocalEventTopic(
            ReplicatedTopic topic,
            EntryCodec<?, T> codec,
            EventLog log,
            ReadyGate gate,
            String ownName,
            Members members,
            Joining joining) {
        this.topic = topic;
        this.codec = codec;
        this.log = log;
        this.gate = gate;
        this.ownName = ownName;
        this.members = members;
        this.joining = joining;
    }

    @Override
    public ReplicatedTopic topic() {
        return topic;
    }

    @Override
    public String name() {
        return topic.name();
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
            boolean isByPredicate =
                    List.of().equals(Access.parts(recipients, Recipients.class).among(List.of()));
            Mono<Version> sending = send(payload, recipients);
            // A predicate would miss the members that this node has not discovered yet. So the event waits until the
            // topic is ready, and is sent anyway if that takes too long.
            boolean mustAwaitMembers = isByPredicate && !joining.hasKnownAllMembers();
            return mustAwaitMembers
                    ? gate.runWhenOpen(sending).onErrorResume(NotReadyException.class, timedOut -> sending)
                    : sending;
        });
    }

    /** See {@code NodeInternals.offer}. */
    public Mono<Version> offer(T payload) {
        return Mono.defer(() -> log.offer(EventCodec.value(List.of(), encodePayload(payload))));
    }

    private Mono<Version> send(T payload, To recipients) {
        return Mono.defer(() -> {
            List<String> names = Access.parts(recipients, Recipients.class).among(members.present());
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
        return !joining.hasKnownAllMembers() || members.byName(name) != null || ownName.equals(name);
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
        if (!EventCodec.isFor(ownName, value)) {
            return null;
        }
        Instant time = Instant.ofEpochMilli(entry.writtenMillis());
        T payload = codec.decodeValueIfReadable(entry);
        return payload == null
                ? new Event.Unreadable<>(EventCodec.payloadOf(value), sender, number, time)
                : new Event.Received<>(payload, sender, number, time);
    }

    @Override
    public Mono<Void> ready() {
        return topic.ready();
    }

    @Override
    public int size() {
        return topic.size();
    }

    @Override
    public Mono<Mode> switchTo(Mode mode, Scope scope) {
        return Mono.defer(() -> {
            EventLog.checkModeIsFastEnough(name(), codec.parts(), mode);
            return topic.switchTo(mode, scope);
        });
    }

    /** Each call that opens the topic creates an instance, and the instances of one open topic are equal. */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof LocalEventTopic<?> events && topic.equals(events.topic);
    }

    @Override
    public int hashCode() {
        return topic.hashCode();
    }
}
