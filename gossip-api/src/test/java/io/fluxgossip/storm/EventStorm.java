package io.fluxgossip.storm;

import io.fluxgossip.Codec;
import io.fluxgossip.Event;
import io.fluxgossip.EventSpec;
import io.fluxgossip.EventTopic;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Member;
import io.fluxgossip.To;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.access.Access;
import io.fluxgossip.fixtures.Internals;
import io.fluxgossip.model.MemberStatus;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Scope;
import io.fluxgossip.simulation.ClusterHooks;
import io.fluxgossip.testing.SimulatedCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscription;
import reactor.core.publisher.BaseSubscriber;
import reactor.core.publisher.Flux;
import reactor.util.retry.Retry;

/**
 * One random run of an event topic over the public API: nodes send events, subscribe, crash, leave and start again,
 * while the network and their clocks have faults. {@link EventChecks} decides whether subscribers received what they
 * must.
 */
public final class EventStorm implements LongConsumer {

    private static final List<String> NAMES = List.of("n1", "n2", "n3", "n4");

    private static final int REVIEW_MILLIS = 500;

    private final Consumer<String> tracer;

    /** Receives the name of each action, so that the test can check that every kind occurred. */
    private final Consumer<String> counter;

    /** Creates a storm without a trace. */
    public EventStorm() {
        this(line -> {}, act -> {});
    }

    EventStorm(Consumer<String> tracer, Consumer<String> counter) {
        this.tracer = tracer;
        this.counter = counter;
    }

    @Override
    public void accept(long seed) {
        run(seed, seed % 3 == 0 ? Integer.MAX_VALUE : 1, (from, to, message) -> {});
    }

    /** @param packFrom the number of kept events of a sender from which further ones are packed */
    void run(long seed, int packFrom, ClusterHooks.MessageListener listener) {
        SplittableRandom random = new SplittableRandom(seed);
        try (SimulatedCluster cluster = SimulatedCluster.of(NAMES.size(), random.nextLong())) {
            Access.parts(cluster, ClusterHooks.class).onMessage(listener);
            new Run(cluster, random, packFrom).run();
        }
    }

    private final class Run {
        private final int packFrom;
        private final SimulatedCluster cluster;
        private final SplittableRandom random;
        private final EventChecks checks;
        private final EventSpec<String> spec;
        private final boolean isSmall;
        private final Map<String, EventTopic<String>> topics = new HashMap<>();
        private final Map<String, Integer> clocks = new HashMap<>();
        private final List<Slow> slow = new ArrayList<>();
        private int sent;
        private boolean faulty;

        Run(SimulatedCluster cluster, SplittableRandom random, int packFrom) {
            this.packFrom = packFrom;
            this.cluster = cluster;
            this.random = random;
            Duration keep = Duration.ofSeconds(random.nextInt(20, 30));
            this.isSmall = random.nextInt(4) == 0;
            this.checks = new EventChecks(cluster::time, keep, isSmall);
            EventSpec<String> events =
                    TopicSpec.events("events", Codec.utf8()).keep(keep).mode(mode());
            this.spec = isSmall ? events.maxBytes(random.nextInt(1_000, 8_000)) : events;
        }

        private Mode mode() {
            Duration interval = Duration.ofMillis(random.nextInt(500, 2_000));
            return random.nextInt(3) == 0 ? Mode.async(interval) : Mode.sync().repairEvery(interval);
        }

        void run() {
            cluster.latency(Duration.ofMillis(1), Duration.ofMillis(random.nextInt(2, 40)));
            NAMES.forEach(this::open);
            cluster.scheduler().schedulePeriodically(this::recordConnectivity, 0, REVIEW_MILLIS, TimeUnit.MILLISECONDS);
            cluster.advance(Duration.ofSeconds(5));
            for (int acts = random.nextInt(10, 30); acts > 0; acts--) {
                act(random.nextInt(20), NAMES.get(random.nextInt(NAMES.size())));
                cluster.advance(Duration.ofMillis(random.nextInt(random.nextInt(5) == 0 ? 40_000 : 3_000)));
            }
            heal();
            slow.forEach(subscriber -> subscriber.request(Long.MAX_VALUE));
            cluster.advance(Duration.ofSeconds(100));
            checks.finish();
        }

        private void trace(Object what) {
            tracer.accept(cluster.time() + ": " + what);
        }

        private EventTopic<String> topic(String name) {
            return Objects.requireNonNull(topics.get(name), "it was opened");
        }

        private boolean isUp(String name) {
            return !cluster.node(name).isDisposed();
        }

        private void act(int dice, String name) {
            switch (dice) {
                case 0, 1, 2, 3, 4, 5 -> publish(name, random.nextInt(1, 30));
                case 6 -> publish(name, 1_200);
                case 7, 8 -> subscribe(name);
                case 9 -> fault("partition", () -> cluster.partition(name, NAMES.get(random.nextInt(4))));
                case 10, 11 -> fault("loss", () -> cluster.loss(random.nextDouble() * 0.4));
                case 12 -> fault("pause", () -> cluster.pause(name, Duration.ofMillis(random.nextInt(20_000))));
                case 13 -> fault("clock", () -> setClock(name, random.nextInt(-100_000, 100_000)));
                case 14 -> end(name, true);
                case 15 -> end(name, false);
                case 16 -> reopen(name);
                case 17 -> switchMode(name);
                default -> heal();
            }
        }

        private void fault(String what, Runnable fault) {
            trace(what);
            counter.accept(what);
            faulty = true;
            recordConnectivity();
            fault.run();
        }

        private void heal() {
            trace("heal");
            cluster.heal();
            cluster.loss(0);
            NAMES.forEach(name -> setClock(name, 0));
            faulty = false;
        }

        private void setClock(String name, int aheadMillis) {
            if (aheadMillis > clocks.getOrDefault(name, 0)) {
                checks.clockSetForward();
            }
            clocks.put(name, aheadMillis);
            cluster.setClock(name, Duration.ofMillis(aheadMillis));
        }

        /** Records whether all nodes are connected. They need a while to reconnect after a fault has ended. */
        private void recordConnectivity() {
            List<GossipNode> up = cluster.nodes();
            boolean areConnected = up.stream().allMatch(node -> knows(node, up));
            checks.connected(!faulty && areConnected);
            if (clocks.values().stream().anyMatch(aheadMillis -> aheadMillis != 0)) {
                checks.clocksAreWrong();
            }
        }

        private static boolean knows(GossipNode node, List<GossipNode> others) {
            Set<NodeId> known = node.currentMembers().stream()
                    .filter(member -> member.state() == MemberStatus.ALIVE)
                    .map(Member::id)
                    .collect(Collectors.toSet());
            return others.stream().allMatch(other -> other.equals(node) || known.contains(other.id()));
        }

        private void open(String name) {
            EventTopic<String> topic = cluster.node(name).topic(spec);
            Internals.replicaOf(topic).packedEvents().setThreshold(packFrom);
            topics.put(name, topic);
            checks.opened(topic);
            subscribe(name);
            for (int moments = random.nextInt(3); moments > 0 && topics.size() == NAMES.size(); moments--) {
                publish(NAMES.get(random.nextInt(NAMES.size())), random.nextInt(1, 10));
                cluster.advance(Duration.ofMillis(random.nextInt(1, 100)));
                subscribe(name);
            }
        }

        private void publish(String name, int count) {
            if (isUp(name)) {
                trace(name + " publishes " + count + " from " + sent);
                counter.accept("publish");
                EventTopic<String> topic = topic(name);
                boolean isForSome = random.nextInt(5) == 0;
                if (!isForSome && !isSmall && random.nextBoolean()) {
                    publishAll(topic, count);
                } else {
                    for (int i = 0; i < count; i++) {
                        publish(name, topic, isForSome ? Set.of("n1", "n3") : null);
                    }
                }
            }
        }

        private void publishAll(EventTopic<String> topic, int count) {
            int first = sent;
            sent += count;
            topic.publishAll(Flux.range(first, count).map(EventChecks::payload))
                    .subscribe(
                            null,
                            checks::refused,
                            () -> IntStream.range(first, first + count)
                                    .forEach(number -> checks.sent(topic, number, null)));
        }

        private void publish(String name, EventTopic<String> topic, @Nullable Set<String> recipients) {
            int number = sent++;
            boolean isWellKnown = name.equals("n1")
                    || cluster.node(name).currentMembers().stream()
                            .anyMatch(member -> member.name().equals("n1"));
            To to = recipients == null ? To.all() : To.members("n1", "n3");
            topic.publish(EventChecks.payload(number), to)
                    .subscribe(version -> checks.sent(topic, number, recipients), failure -> {
                        if (recipients == null || !(failure instanceof IllegalArgumentException) || isWellKnown) {
                            checks.refused(failure);
                        }
                    });
        }

        private void subscribe(String name) {
            if (isUp(name)) {
                boolean fromKept = random.nextInt(3) == 0;
                boolean isSlow = random.nextInt(4) == 0;
                trace(name + " subscribes" + (fromKept ? " to kept events" : "") + (isSlow ? ", slowly" : ""));
                counter.accept(fromKept ? "replay" : "events");
                EventChecks.Log log = checks.subscribed(topic(name), name, fromKept, isSlow);
                Flux<Event<String>> events =
                        fromKept ? topic(name).replay() : topic(name).events();
                if (isSlow) {
                    Slow subscriber = new Slow(log);
                    slow.add(subscriber);
                    events.subscribe(subscriber);
                } else if (!fromKept && random.nextBoolean()) {
                    counter.accept("resume");
                    resume(topic(name), log);
                } else {
                    events.subscribe(log);
                }
            }
        }

        /** Subscribes with a handler that fails now and then. */
        private void resume(EventTopic<String> topic, EventChecks.Log log) {
            topic.resumable()
                    .doOnNext(log)
                    .handle((event, sink) -> {
                        if (random.nextInt(100) == 0) {
                            sink.error(new IOException("the handler failed"));
                        }
                    })
                    .retryWhen(Retry.indefinitely().filter(IOException.class::isInstance))
                    .subscribe(null, checks::refused);
        }

        /** A subscriber that requests fewer than 100 events, and no more until the end of the storm. */
        private final class Slow extends BaseSubscriber<Event<String>> {
            private final EventChecks.Log log;

            Slow(EventChecks.Log log) {
                this.log = log;
            }

            @Override
            protected void hookOnSubscribe(Subscription subscription) {
                request(random.nextInt(1, 100));
            }

            @Override
            protected void hookOnNext(Event<String> event) {
                log.accept(event);
            }
        }

        private void end(String name, boolean crashes) {
            if (isUp(name)) {
                trace(name + (crashes ? " crashes" : " leaves"));
                counter.accept(crashes ? "crash" : "leave");
                checks.ended(topic(name));
                if (crashes) {
                    cluster.crash(name);
                } else {
                    cluster.node(name).leave().subscribe();
                }
                cluster.advance(Duration.ofMillis(random.nextInt(30_000)));
            }
            if (!isUp(name)) {
                trace("start " + name);
                cluster.restart(name);
                open(name);
            }
        }

        private void reopen(String name) {
            if (isUp(name)) {
                trace(name + " opens the topic again");
                counter.accept("reopen");
                checks.ended(topic(name));
                topic(name).leave().subscribe();
                cluster.advance(Duration.ofSeconds(20));
                if (isUp(name)) {
                    open(name);
                }
            }
        }

        private void switchMode(String name) {
            if (isUp(name)) {
                counter.accept("switch");
                topic(name).switchTo(mode(), Scope.CLUSTER).subscribe(before -> {}, failure -> trace(failure));
            }
        }
    }
}
