package io.fluxgossip.storm.features;

import static io.fluxgossip.storm.Exemption.EVENTS_DO_NOT_FIT;
import static io.fluxgossip.storm.Exemption.EVENTS_END_WITH_THEIR_SENDER;
import static io.fluxgossip.storm.Exemption.EVENTS_EXPIRE_AT_A_CLOCK_JUMP;
import static io.fluxgossip.storm.Exemption.EVENT_PRECEDES_THE_SUBSCRIPTION;
import static io.fluxgossip.storm.Exemption.SLOW_SUBSCRIBER_MISSES_EVENTS;
import static io.fluxgossip.storm.Exemption.SUBSCRIBER_WAS_DISCONNECTED;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;

import io.fluxgossip.Codec;
import io.fluxgossip.Event;
import io.fluxgossip.EventSpec;
import io.fluxgossip.EventTopic;
import io.fluxgossip.To;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.Internals;
import io.fluxgossip.model.OverloadedException;
import io.fluxgossip.model.WriteRefusedException;
import io.fluxgossip.storm.Coverage;
import io.fluxgossip.storm.features.Step.Action;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Checks that each subscription receives or counts each event of a sender, once and in order. */
final class EventChecker implements Checker {

    private static final String NAME = "events";

    /** Time for which members have to be connected, while an event is kept, so that all must have received it. */
    private static final int CONNECTED = 15_000;

    /** Time in which a node decides whether its clock was set or it was suspended. */
    private static final int CLOCK_REVIEW = 10_000;

    /** Size of a payload with its key and its recipients. */
    private static final int MAX_EVENT_BYTES = 32;

    /** Time for which an event waits for room. */
    private static final int WAIT_FOR_ROOM = 30_000;

    private final World world;
    private final int keep;
    private final boolean hasMany;

    /** Whether the topic is so small that events wait for room, and replace others before those expire. */
    private final boolean isSmall;

    private final List<Sender> senders = new ArrayList<>();
    private final Map<Instance, Sender> latest = new LinkedHashMap<>();
    private final List<Subscription> subscriptions = new ArrayList<>();
    private int payloads;

    private enum Stream {
        PLAIN,
        SLOW,
        /** Resumes after its handler has failed. */
        RESUMING,
        REPLAY
    }

    /** An event with its position among those of its sender, from 0. */
    private record Sent(int index, long at, boolean isForAll) {
        boolean isFor(Instance instance) {
            return isForAll || instance.number == 1 || instance.number == 3;
        }
    }

    /** The topic on one node, from its opening to its end. "Each opening is a new sender". */
    private final class Sender {
        final Instance instance;
        final EventTopic<String> topic;
        final List<Sent> sent = new ArrayList<>();
        final Map<String, Sent> byPayload = new HashMap<>();
        long closedAt = Long.MAX_VALUE;
        boolean hasClosed;

        Sender(Instance instance, EventTopic<String> topic) {
            this.instance = instance;
            this.topic = topic;
        }

        boolean isOpen() {
            return instance.isUp() && closedAt == Long.MAX_VALUE;
        }

        /** Gives an event its place in the order, unless it has one. */
        Sent accept(String payload, boolean isForAll) {
            return byPayload.computeIfAbsent(payload, _ -> {
                sent.add(new Sent(sent.size(), world.now(), isForAll));
                return sent.getLast();
            });
        }
    }

    EventChecker(World world) {
        this.world = world;
        this.keep = world.plan.has(Feature.SHORT_RETENTION) ? 20_000 : 30_000;
        this.hasMany = world.plan.has(Feature.MANY_EVENTS);
        this.isSmall = hasMany && world.plan.choose("small topic", 4) == 0;
    }

    @Override
    public void open(Instance instance) {
        if (world.shouldOpen(instance, NAME)) {
            EventSpec<String> spec = TopicSpec.events(NAME, Codec.utf8()).keep(ofMillis(keep));
            spec = isSmall ? spec.maxBytes(smallBytes()) : spec;
            Sender sender = new Sender(instance, instance.node.topic(world.configure(spec, instance)));
            int packFrom = world.plan.has(Feature.UNPACKED_EVENTS) ? Integer.MAX_VALUE : 1;
            Internals.replicaOf(sender.topic).packedEvents().setThreshold(packFrom);
            senders.add(sender);
            latest.put(instance, sender);
            instance.topics.put(NAME, sender.topic);
            subscriptions.add(new Subscription(sender, Stream.PLAIN));
        }
    }

    private int smallBytes() {
        return 1_000 + world.plan.choose("bytes of events", 7_000);
    }

    /** Whether the events that were kept at some moment since that time may have filled a small topic. */
    private boolean mayHaveBeenFull(long since) {
        long keptSince = since - keep - world.delays;
        long kept = senders.stream()
                .flatMap(sender -> sender.sent.stream())
                .filter(event -> event.at >= keptSince)
                .count();
        return isSmall && (kept + 1) * MAX_EVENT_BYTES > smallBytes() * 7L / 8;
    }

    @Override
    public void perform(Step step, Instance instance) {
        Sender sender = latest.get(instance);
        if (sender == null || !sender.isOpen()) {
            return;
        }
        if (step.action() == Action.SUBSCRIBE) {
            subscriptions.add(new Subscription(sender, Stream.values()[step.amount() % 4]));
        } else if (step.action() == Action.PUBLISH && hasMany) {
            publishMany(sender, step.amount() < 3 ? 1_200 : step.amount() / 2, step.target());
        } else if (step.action() == Action.PUBLISH) {
            IntStream.rangeClosed(0, step.amount() % 3).forEach(_ -> publish(sender, true));
        } else if (step.action() == Action.REOPEN_EVENTS) {
            sender.closedAt = world.now();
            instance.topics.remove(NAME);
            sender.topic.leave().onErrorComplete().subscribe(null, null, () -> sender.hasClosed = true);
        }
    }

    private void publishMany(Sender sender, int count, int variant) {
        if (variant % 2 == 1 && !isSmall) {
            List<String> batch =
                    IntStream.range(0, count).mapToObj(_ -> nextPayload(sender)).toList();
            batch.forEach(payload -> sender.accept(payload, true));
            Disposable call = sender.topic
                    .publishAll(Flux.fromIterable(batch))
                    .subscribe(null, error -> onFailure(sender, error));
            // The events of a later call could come between those of the batch.
            world.advanceUntil(call::isDisposed, 2L * World.SPREAD);
            return;
        }
        // The call fails "if none of the names is known".
        boolean knowsRecipient = sender.instance.listedSince.keySet().stream()
                .anyMatch(id -> id.name().equals("n1"));
        IntStream.range(0, count).forEach(_ -> publish(sender, variant != 2 || isSmall || !knowsRecipient));
    }

    private String nextPayload(Sender sender) {
        Coverage.count(Check.EVENTS_PUBLISH_FAILS);
        return senders.indexOf(sender) + "/" + payloads++;
    }

    private void publish(Sender sender, boolean isForAll) {
        // A node that is short of heap may fail to publish, and may drop its own events.
        if (world.plan.has(Feature.BUDGETS) && (sender.topic.size() > 8 || sender.instance.isHeapFull())) {
            return;
        }
        String payload = nextPayload(sender);
        // An event that waits for room has no certain place in the order before it has been accepted.
        if (!isSmall) {
            sender.accept(payload, isForAll);
        }
        sender.topic
                .publish(payload, isForAll ? To.all() : To.members("n1", "n3"))
                .subscribe(_ -> sender.accept(payload, isForAll), error -> onFailure(sender, error));
    }

    private void onFailure(Sender sender, Throwable error) {
        boolean isExpected = !sender.isOpen()
                || EVENTS_DO_NOT_FIT.appliesIf(
                        (error instanceof WriteRefusedException || error instanceof OverloadedException)
                                && mayHaveBeenFull(world.now() - WAIT_FOR_ROOM));
        world.check(isExpected, Check.EVENTS_PUBLISH_FAILS, error::toString);
    }

    @Override
    public void observe() {
        for (Sender sender : List.copyOf(latest.values())) {
            Instance instance = sender.instance;
            if (sender.hasClosed && instance.isUp() && !instance.isLeaving && !world.isPaused(instance)) {
                open(instance);
            }
        }
        if (hasMany && !isSmall && world.calmFor() > CONNECTED) {
            subscriptions.stream()
                    .filter(subscription -> subscription.owner.isOpen() && subscription.stream != Stream.SLOW)
                    .forEach(subscription -> senders.stream()
                            .filter(Sender::isOpen)
                            .forEach(sender -> subscription.from(sender).checkDelivery()));
        }
    }

    /** Lost events are counted "as soon as any instance has received a later one". */
    @Override
    public void probe() {
        senders.stream()
                .filter(sender -> sender.isOpen() && !sender.instance.isObserver())
                .forEach(sender -> publish(sender, true));
    }

    @Override
    public void settled() {
        List<Subscription> open =
                subscriptions.stream().filter(one -> one.owner.isOpen()).toList();
        for (Sender sender : senders) {
            int seen =
                    open.stream().mapToInt(one -> one.from(sender).next).max().orElse(0);
            open.forEach(one -> one.from(sender).checkNoneLost(sender.isOpen() ? sender.sent.size() : seen));
            open.forEach(one -> one.from(sender).checkNotTooMany(sender.sent.size()));
        }
    }

    /** One subscriber, which hands each element to the {@link Progress} of its sender. */
    private final class Subscription {
        final Sender owner;
        final Stream stream;
        final long at = world.now();
        private final Map<Sender, Progress> bySender = new HashMap<>();
        private int elements;

        Subscription(Sender owner, Stream stream) {
            this.owner = owner;
            this.stream = stream;
            senders.forEach(sender -> from(sender).earlier = sender.sent.size());
            Flux<?> handled = switch (stream) {
                case PLAIN -> owner.topic.events().doOnNext(this::onEvent);
                case REPLAY -> owner.topic.replay().doOnNext(this::onEvent);
                case RESUMING ->
                    owner.topic
                            .resumable()
                            .doOnNext(this::onEvent)
                            .doOnNext(_ -> failSometimes())
                            .retry();
                case SLOW -> owner.topic.events().doOnNext(this::onEvent).concatMap(_ -> handleSlowly(), 0);
            };
            handled.subscribe();
        }

        private Mono<Long> handleSlowly() {
            return Mono.delay(ofSeconds(world.areFaultsOver() ? 0 : 12), world.cluster.scheduler());
        }

        private void failSometimes() {
            if (++elements % (hasMany ? 50 : 3) == 0) {
                throw new IllegalStateException("the handler fails");
            }
        }

        Progress from(Sender sender) {
            return bySender.computeIfAbsent(sender, _ -> new Progress(this, sender));
        }

        private void onEvent(Event<String> event) {
            world.log("  " + owner.instance + " subscribed at " + at + ": " + event);
            // An opening that has sent nothing passes its id on to the next one.
            Sender sender = senders.stream()
                    .filter(one -> Internals.replicaOf(one.topic).writer().equals(event.sender()))
                    .reduce((earlier, later) -> later)
                    .orElse(null);
            boolean isGenuine = event instanceof Event.Received<String> received
                    ? received.payload().startsWith(senders.indexOf(sender) + "/")
                    : event instanceof Event.Missed;
            world.check(sender != null && isGenuine, Check.EVENTS_NEVER_PUBLISHED, event::toString);
            if (sender != null && event instanceof Event.Received<String> received) {
                from(sender).onReceived(sender.accept(received.payload(), true), received.number());
            } else if (sender != null && event instanceof Event.Missed<String> gap) {
                from(sender).onMissed((int) gap.count());
            }
        }
    }

    /** The events of one sender that one subscription has received or missed. */
    private final class Progress {
        private final Subscription subscription;
        private final Instance instance;
        private final Sender sender;
        private final BitSet received = new BitSet();

        /** The number of events before the subscription. */
        int earlier;

        /** The index after the last event that was received; 0 before the first. */
        int next;

        /** The events that were counted as missed since then. */
        private int missed;

        Progress(Subscription subscription, Sender sender) {
            this.subscription = subscription;
            this.instance = subscription.owner.instance;
            this.sender = sender;
        }

        void onReceived(Sent event, long number) {
            check(event.index >= next && number == event.index + 1, Check.EVENTS_TWICE_OR_OUT_OF_ORDER);
            check(event.isFor(instance), Check.EVENTS_RECEIVED_BY_ANOTHER_MEMBER);
            checkNoneLost(event.index);
            checkNotTooMany(event.index);
            received.set(event.index);
            next = event.index + 1;
            missed = 0;
        }

        void onMissed(int count) {
            missed += count;
            checkNotTooMany(sender.sent.size());
            Sent oldest = sender.sent.get(Math.min(firstCountable(), sender.sent.size() - 1));
            boolean hasReason = SLOW_SUBSCRIBER_MISSES_EVENTS.appliesIf(
                            subscription.stream == Stream.SLOW && oldest.at <= world.now() - keep + World.TICK)
                    || EVENTS_END_WITH_THEIR_SENDER.appliesIf(
                            sender.instance.countsAsCrashed() || sender.closedAt < world.disturbedAt + World.SPREAD)
                    || EVENTS_EXPIRE_AT_A_CLOCK_JUMP.appliesIf(hasClockAdvancedWhileKept(oldest))
                    || EVENTS_DO_NOT_FIT.appliesIf(mayHaveBeenFull(oldest.at) || wasHeapFullSince(oldest))
                    || SUBSCRIBER_WAS_DISCONNECTED.appliesIf(wasDisconnected(oldest))
                    || EVENT_PRECEDES_THE_SUBSCRIPTION.appliesIf(firstCountable() < earlier);
            check(hasReason, Check.EVENTS_MISSED_WITHOUT_A_REASON);
        }

        private boolean hasClockAdvancedWhileKept(Sent event) {
            return List.of(instance, sender.instance).stream()
                    .flatMap(node -> node.clockAdvancedAt.stream())
                    .anyMatch(at -> at >= event.at && at <= event.at + keep + world.delays);
        }

        private boolean wasHeapFullSince(Sent event) {
            return instance.isHeapFull() || Math.max(instance.heapFullAt, sender.instance.heapFullAt) >= event.at;
        }

        /** Whether the node may have been kept from an event. The world records only the absences of members. */
        private boolean wasDisconnected(Sent event) {
            return world.hadAbsence(keep, subscription.at)
                    || (instance.isObserver()
                            && (instance.pausedUntil >= event.at || !instance.hasListed(sender.instance, event.at)));
        }

        /** Demands the events that have been kept for as long as the members have been connected. */
        void checkDelivery() {
            for (Sent event : sender.sent.subList(earlier, sender.sent.size())) {
                long age = world.now() - event.at;
                if (age > CONNECTED
                        && age < keep
                        && event.isFor(instance)
                        && event.at > world.clockSetAt + CLOCK_REVIEW) {
                    check(received.get(event.index), Check.EVENTS_NOT_RECEIVED_WHILE_CONNECTED);
                }
            }
        }

        /** Checks "the number of events that were missed" before this index. */
        void checkNoneLost(int index) {
            long skipped = IntStream.range(next > 0 ? next : earlier, index)
                    .filter(number -> sender.sent.get(number).isFor(instance))
                    .count();
            check(missed >= skipped, Check.EVENTS_LOST_SILENTLY);
        }

        void checkNotTooMany(int index) {
            if (missed > 0) {
                check(index - missed >= firstCountable(), Check.EVENTS_MISSED_COUNTS_TOO_MANY);
            }
        }

        /** Returns the index of the first event that had not been received, or had not expired at the subscription. */
        private int firstCountable() {
            long expiredAt = subscription.at - keep - 2_000;
            return next > 0
                    ? next
                    : (int) sender.sent.stream()
                            .limit(earlier)
                            .filter(event -> !world.plan.has(Feature.BUDGETS))
                            .filter(event -> event.at < expiredAt - (world.disturbedAt > event.at ? world.delays : 0))
                            .filter(event -> !wasDisconnected(event))
                            .count();
        }

        private void check(boolean holds, Check check) {
            world.check(
                    holds,
                    check,
                    () -> instance + " subscribed at " + subscription.at + " (" + subscription.stream + "), after "
                            + earlier + " of " + sender.sent.size() + " events of " + sender.instance
                            + "; received up to " + next + ", then missed " + missed);
        }
    }
}
