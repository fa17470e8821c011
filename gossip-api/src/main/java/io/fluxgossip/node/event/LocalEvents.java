package io.fluxgossip.node.event;

import io.fluxgossip.Event;
import io.fluxgossip.EventTopic;
import io.fluxgossip.ReadableTopic;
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
 * The implementation of {@link EventTopic}: encodes events and selects their recipients.
 *
 * @param topic holds the events as entries
 * @param self the name of this node
 */
public record LocalEvents<T>(
        ReadableTopic<?, ?> topic,
        EntryCodec<?, T> codec,
        EventLog log,
        ReadyGate gate,
        String self,
        Members members,
        Joining joining)
        implements EventTopic<T>, TopicDelegate {

    @Override
    public String name() {
        return topic.name();
    }

    private Bytes encode(T payload) {
        EventCodec<T> events = (EventCodec<T>) codec.parts().values();
        return codec.encode("event", events.payloads(), payload);
    }

    @Override
    public Mono<Version> publish(T payload) {
        return publish(payload, To.all());
    }

    @Override
    public Mono<Version> publish(T payload, To recipients) {
        return Mono.defer(() -> {
            boolean isByCondition =
                    List.of().equals(Access.parts(recipients, Recipients.class).among(List.of()));
            Mono<Version> sending = send(payload, recipients);
            // A condition would leave out the members that this node has not met yet.
            return isByCondition && !joining.hasKnownAll()
                    ? gate.pass(sending).onErrorResume(NotReadyException.class, alone -> sending)
                    : sending;
        });
    }

    private Mono<Version> send(T payload, To recipients) {
        return Mono.defer(() -> {
            List<String> names = Access.parts(recipients, Recipients.class).among(members.present());
            if (names != null && names.stream().noneMatch(this::mayBeMember)) {
                throw new IllegalArgumentException(
                        "no member matches (" + recipients + "), so the event for topic '" + name() + "' was not sent");
            }
            Bytes value = EventCodec.value(names == null ? List.of() : names, encode(payload));
            return log.write(value);
        });
    }

    /** A node that is still meeting the members cannot tell that a name is wrong. */
    private boolean mayBeMember(String name) {
        return !joining.hasKnownAll() || members.named(name) != null || self.equals(name);
    }

    @Override
    public Mono<Void> publishAll(Publisher<? extends T> payloads) {
        return log.writeAll(payloads, payload -> EventCodec.value(List.of(), encode(payload)));
    }

    @Override
    public Flux<Event<T>> events() {
        return Flux.defer(() -> from(log.position(/* fromKept= */ false)));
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
                            known -> known == null ? log.position(/* fromKept= */ false) : known));
                },
                this::from,
                last -> isSubscribed.set(false));
    }

    private Flux<Event<T>> from(EventPosition position) {
        return log.flux(this::read, position);
    }

    @Override
    public Flux<T> payloads() {
        return events().handle((event, sink) -> {
            if (event instanceof Event.Received<T> received) {
                sink.next(received.payload());
            } else if (event instanceof Event.Missed<T> missed) {
                log.warnOf(missed);
            }
        });
    }

    @Override
    public Flux<Event<T>> replay() {
        return Flux.defer(() -> ready().thenMany(from(log.position(/* fromKept= */ true))));
    }

    /** The element for an event; null if it is for other members. */
    private @Nullable Event<T> read(NodeId sender, long number, Entry entry) {
        Bytes value = Objects.requireNonNull(entry.value(), "it has not expired");
        if (!EventCodec.isFor(self, value)) {
            return null;
        }
        Instant time = Instant.ofEpochMilli(entry.writtenMillis());
        T payload = codec.valueIfReadable(entry);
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
            EventLog.checkSpeed(name(), codec.parts(), mode);
            return topic.switchTo(mode, scope);
        });
    }
}
