package io.fluxgossip.storm.features;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;

import io.fluxgossip.Codec;
import io.fluxgossip.Event;
import io.fluxgossip.EventTopic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.Internals;
import io.fluxgossip.storm.features.Step.Action;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Checks that each subscription receives or counts each event of a sender, once and in order. */
final class EventChecker implements Checker {

    /** Number of kept events of a sender from which further ones are packed. No value may change a message. */
    private static final int PACK_FROM = Integer.getInteger("storm.packFrom", 1);

    private static final String NAME = "events";

    private final World world;
    private final int keep;
    private final Map<Instance, EventTopic<String>> topics = new LinkedHashMap<>();
    private final Map<String, Sent> byPayload = new HashMap<>();
    private final Map<Instance, List<Sent>> sent = new LinkedHashMap<>();
    private final List<Subscription> subscriptions = new ArrayList<>();

    /** An event with its position among those of its sender, from 0. */
    private record Sent(Instance sender, int index, long at) {}

    EventChecker(World world) {
        this.world = world;
        this.keep = world.plan.has(Feature.SHORT_RETENTION) ? 20_000 : 30_000;
    }

    @Override
    public void open(Instance instance) {
        if (world.shouldOpen(instance, NAME)) {
            EventTopic<String> topic = instance.node.topic(
                    world.configure(TopicSpec.events(NAME, Codec.utf8()).keep(ofMillis(keep)), instance));
            Internals.replicaOf(topic).packedEvents().setThreshold(PACK_FROM);
            topics.put(instance, topic);
            instance.topics.put(NAME, topic);
            subscriptions.add(new Subscription(instance, topic, 0));
        }
    }

    @Override
    public void perform(Step step, Instance instance) {
        EventTopic<String> topic = topics.get(instance);
        if (topic != null && step.action() == Action.SUBSCRIBE) {
            subscriptions.add(new Subscription(instance, topic, step.amount() % 3));
        } else if (topic != null && step.action() == Action.PUBLISH) {
            IntStream.rangeClosed(0, step.amount() % 3).forEach(i -> publish(instance, topic));
        }
    }

    private void publish(Instance sender, EventTopic<String> topic) {
        // An event that waits for room has no certain place in the order, so a full node sends none.
        if (world.plan.has(Feature.BUDGETS) && (topic.size() > 8 || sender.isHeapFull())) {
            return;
        }
        List<Sent> ofSender = sent.computeIfAbsent(sender, absent -> new ArrayList<>());
        String payload = "e" + byPayload.size();
        Sent event = new Sent(sender, ofSender.size(), world.now());
        byPayload.put(payload, event);
        ofSender.add(event);
        topic.publish(payload)
                .subscribe(null, error -> world.check(!sender.isUp(), "events: publish fails", error::toString));
    }

    /** Lost events are counted "as soon as any instance has received a later one". */
    @Override
    public void probe() {
        topics.forEach((instance, topic) -> {
            if (instance.isUp() && !instance.isObserver()) {
                publish(instance, topic);
            }
        });
    }

    @Override
    public void settled() {
        subscriptions.stream()
                .filter(subscription -> subscription.instance.isUp())
                .forEach(Subscription::settled);
    }

    /** A plain subscription, a slow one, or one that resumes after its handler has failed. */
    private final class Subscription {
        private final Instance instance;
        private final boolean isSlow;
        private final long at = world.now();

        /** For each sender, the number of its events before the subscription. */
        private final Map<Instance, Integer> earlier = new HashMap<>();

        /** For each sender, the index after the last event that was received. */
        private final Map<Instance, Integer> next = new HashMap<>();

        /** For each sender, the events that were counted as missed since then. */
        private final Map<Instance, Integer> missed = new HashMap<>();

        private int elements;

        Subscription(Instance instance, EventTopic<String> topic, int variant) {
            this.instance = instance;
            this.isSlow = variant == 1;
            sent.forEach((sender, events) -> earlier.put(sender, events.size()));
            Flux<Event<String>> events = (variant == 2 ? topic.resumable() : topic.events()).doOnNext(this::onEvent);
            if (isSlow) {
                events.concatMap(
                                event -> Mono.delay(
                                        ofSeconds(world.areFaultsOver() ? 0 : 12), world.cluster.scheduler()),
                                0)
                        .subscribe();
            } else if (variant == 2) {
                events.doOnNext(event -> failSometimes()).retry().subscribe();
            } else {
                events.subscribe();
            }
        }

        private void failSometimes() {
            if (++elements % 3 == 0) {
                throw new IllegalStateException("the handler fails");
            }
        }

        private void onEvent(Event<String> event) {
            world.log("  " + instance + " subscribed at " + at + ": " + event);
            if (event instanceof Event.Received<String> received) {
                Sent one = Objects.requireNonNull(byPayload.get(received.payload()));
                check(one.index >= next.getOrDefault(one.sender, 0), "twice or out of order", one.sender);
                checkCount(one.sender, one.index);
                next.put(one.sender, one.index + 1);
                missed.remove(one.sender);
            } else if (event instanceof Event.Missed<String> gap) {
                sent.keySet().stream()
                        .filter(sender ->
                                sender.node.id().life().equals(gap.sender().life()))
                        .forEach(sender -> onMissed(sender, (int) gap.count()));
            }
        }

        private void onMissed(Instance sender, int count) {
            int total = missed.merge(sender, count, Integer::sum);
            check(
                    total <= sent.getOrDefault(sender, List.of()).size() - firstCountable(sender),
                    "Missed counts too many",
                    sender);
            // An instance that is disconnected "for a shorter time, including the time to reconnect, receives
            // everything afterwards, and so does a busy subscriber". Events are also missed if they "were lost with a
            // crashed sender", or if "several nodes send more than fits". On a node whose clock jumps forward,
            // "its events expire earlier".
            Sent oldest = oldestUndelivered(sender);
            boolean hasReason = (isSlow && oldest.at <= world.now() - keep + World.TICK)
                    || sender.countsAsCrashed()
                    || world.clockJumps > 0
                    || world.plan.has(Feature.BUDGETS)
                    || wasDisconnected(oldest)
                    || firstCountable(sender) < earlier.getOrDefault(sender, 0);
            check(hasReason, "missed without a reason", sender);
        }

        private Sent oldestUndelivered(Instance sender) {
            List<Sent> events = sent.getOrDefault(sender, List.of());
            return events.get(Math.min(firstCountable(sender), events.size() - 1));
        }

        /** Whether the node may have been kept from an event. The world records only the absences of members. */
        private boolean wasDisconnected(Sent event) {
            return world.hadAbsence(keep, at)
                    || (instance.isObserver()
                            && (instance.pausedUntil >= event.at || !instance.hasListed(event.sender, event.at)));
        }

        /** Checks "the number of events that were missed" before this index. */
        private void checkCount(Instance sender, int index) {
            int firstCounted = index - missed.getOrDefault(sender, 0);
            check(firstCounted <= next.getOrDefault(sender, earlier.getOrDefault(sender, 0)), "lost silently", sender);
            check(
                    !missed.containsKey(sender) || firstCounted >= firstCountable(sender),
                    "Missed counts too many",
                    sender);
        }

        private int firstCountable(Instance sender) {
            // An earlier event may be counted if it "was published just before the subscription, and is still on its
            // way", or if "the node needs longer than keep to reach the cluster, or joins a full topic".
            return next.getOrDefault(sender, (int) sent.getOrDefault(sender, List.of()).stream()
                    .limit(earlier.getOrDefault(sender, 0))
                    .filter(event -> !world.plan.has(Feature.BUDGETS))
                    .filter(event -> event.at < at - keep - 2_000 - (world.disturbedAt > event.at ? world.delays : 0))
                    .filter(event -> !wasDisconnected(event))
                    .count());
        }

        void settled() {
            sent.forEach((sender, events) -> {
                if (sender.isUp()) {
                    checkCount(sender, events.size());
                }
            });
        }

        private void check(boolean holds, String kind, Instance sender) {
            world.check(
                    holds,
                    "events: " + kind,
                    () -> instance + " subscribed at " + at + ", after " + earlier.getOrDefault(sender, 0)
                            + " of " + sent.getOrDefault(sender, List.of()).size() + " events of " + sender
                            + "; received up to " + next.get(sender)
                            + ", then missed " + missed.get(sender));
        }
    }
}
