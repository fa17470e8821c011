package io.fluxgossip.benchmarks.storm;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Change;
import io.fluxgossip.Codec;
import io.fluxgossip.EventSpec;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.Watch;
import io.fluxgossip.benchmarks.jvm.RetainedHeap;
import io.fluxgossip.benchmarks.ledger.Sample;
import io.fluxgossip.benchmarks.ledger.Staleness;
import io.fluxgossip.model.Entry;
import io.fluxgossip.storm.Coverage;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscription;
import reactor.core.publisher.BaseSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * One run in which a node has fast, slow and stalled subscribers of every kind of stream, while its peer writes busy
 * and quiet keys with small or large values. It checks how long each subscriber shows a replaced value, and which
 * replaced values the node retains.
 */
final class StreamStorm {

    private static final TopicSpec<String, Sample> STATE = TopicSpec.of("state", Codec.utf8(), Sample.CODEC);
    private static final EventSpec<Sample> EVENTS =
            TopicSpec.events("events", Sample.CODEC).keep(Duration.ofSeconds(5));
    private static final Duration TICK = Duration.ofMillis(10);
    private static final Duration SLOW_ELEMENT = Duration.ofMillis(50);
    private static final int TICKS = 2_000;

    /** The size of events, which differs from that of all values. */
    private static final int EVENT_BYTES = 30;

    /** What the manual allows beside the values that subscribers have seen last: for changes, and for whole states. */
    private static final long MAX_OTHER_BYTES = (8 + 1) << 20;

    /** The kinds of streams, for each of which the staleness is checked. */
    enum Kind {
        CHANGES,
        UPDATES,
        KEYS,
        PREFIX,
        PREDICATE,
        VALUE,
        STATES,
        CONVERGED,
        VIEW,
        VALUE_OF_VIEW,
        EVENTS
    }

    private enum Speed {
        FAST,
        SLOW,
        STALLED
    }

    private final SplittableRandom random;
    private final SimulatedCluster cluster;
    private final Topic<String, Sample> topic;
    private final List<String> keys;
    private final int busyKeys;
    private final int valueBytes;
    private final int writesPerTick;
    private final Map<String, Long> latest = new HashMap<>();
    private final List<Client> clients = new ArrayList<>();
    private long writes;

    private StreamStorm(SimulatedCluster cluster, long seed) {
        this.cluster = cluster;
        this.random = new SplittableRandom(seed);
        this.topic = cluster.topics(STATE).get(1);
        cluster.topics(EVENTS);
        this.keys = IntStream.range(0, random.nextInt(2, 60))
                .mapToObj(key -> key % 3 + "/" + key)
                .toList();
        this.busyKeys = random.nextInt(1, keys.size());
        this.valueBytes = oneOf(List.of(50, 2_000, 20_000, 60_000));
        this.writesPerTick = random.nextInt(1, 4);
    }

    static void run(long seed) {
        try (SimulatedCluster cluster = SimulatedCluster.of(2, seed)) {
            new StreamStorm(cluster, seed).runAndCheck();
        }
    }

    private <T> T oneOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private void runAndCheck() {
        keys.forEach(this::write);
        cluster.advance(Duration.ofSeconds(15));
        for (int tick = 1; tick <= TICKS; tick++) {
            if (random.nextInt(40) == 0) {
                clients.add(new Client());
            }
            if (random.nextInt(300) == 0 && !clients.isEmpty()) {
                clients.remove(random.nextInt(clients.size())).dispose();
            }
            writeForOneTick(tick);
            if (tick % 500 == 0) {
                clients.forEach(Client::checkStaleness);
                assertThat(bytesOfOtherValues())
                        .as("retained values that no subscriber has")
                        .isLessThan(MAX_OTHER_BYTES);
            }
        }

        clients.forEach(Client::resume);
        cluster.advance(Duration.ofSeconds(10));
        clients.forEach(Client::checkUpToDate);
        assertThat(bytesOfOtherValues())
                .as("retained values that all subscribers have read")
                .isZero();

        cluster.node("n2").completeStreams();
        IntStream.range(0, 100).forEach(this::writeForOneTick);
        assertThat(clients).allMatch(Client::isDisposed, "has completed");
    }

    private void writeForOneTick(int tick) {
        for (int i = 0; i < writesPerTick; i++) {
            write(oneOf(random.nextInt(20) == 0 ? keys : keys.subList(0, busyKeys)));
        }
        if (tick % 10 == 0) {
            recordWrite("event", ++writes);
            cluster.node("n1")
                    .topic(EVENTS)
                    .publish(new Sample("event", writes, EVENT_BYTES))
                    .block();
        }
        cluster.advance(TICK);
    }

    private void write(String key) {
        Topic<String, Sample> written = cluster.node("n1").topic(STATE);
        if (random.nextInt(10) == 0) {
            recordWrite(key, Staleness.NONE);
            written.remove(key).block();
        } else {
            recordWrite(key, ++writes);
            written.put(key, new Sample(key, writes, valueBytes)).block();
        }
    }

    private void recordWrite(String key, long number) {
        latest.put(key, number);
        clients.forEach(client -> client.staleness.written(key, number));
    }

    /** Returns the size of the retained values that are neither current nor the last that a subscriber has seen. */
    private long bytesOfOtherValues() {
        Set<Long> retained = new HashSet<>();
        RetainedHeap.forEach(cluster.node("n2"), object -> {
            if (object instanceof Entry entry
                    && entry.value() != null
                    && entry.value().size() == valueBytes) {
                retained.add(Sample.CODEC.decode(entry.value()).number());
            }
        });
        latest.values().forEach(retained::remove);
        clients.forEach(client -> client.shown.values().forEach(retained::remove));
        return (long) retained.size() * valueBytes;
    }

    private static long numberOf(@Nullable Sample sample) {
        return sample == null ? Staleness.NONE : sample.number();
    }

    /** A subscriber. Each element is reduced to the numbers of the writes that it shows, by key. */
    private final class Client extends BaseSubscriber<Map<String, Long>> {

        private final Kind kind = oneOf(List.of(Kind.values()));
        private final Speed speed = oneOf(List.of(Speed.values()));
        private final String key = oneOf(keys);
        private final List<String> watched = switch (kind) {
            case KEYS -> List.of(keys.get(0), key);
            case PREFIX, PREDICATE ->
                keys.stream().filter(other -> other.charAt(0) == key.charAt(0)).toList();
            case VALUE, VALUE_OF_VIEW -> List.of(key);
            case EVENTS -> List.of("event");
            case CHANGES, UPDATES, STATES, CONVERGED, VIEW -> keys;
        };
        private final Staleness staleness =
                new Staleness(() -> cluster.scheduler().now(TimeUnit.NANOSECONDS) / 1e9);
        private final Staleness.Subscriber measured = staleness.subscriber(watched::contains);
        private final Map<String, Long> shown = new HashMap<>();
        private @Nullable Throwable failure;

        Client() {
            latest.forEach(staleness::written);
            if (kind == Kind.UPDATES || kind == Kind.EVENTS) {
                watched.forEach(known -> show(known, latest.getOrDefault(known, Staleness.NONE)));
            }
            stream().subscribe(this);
        }

        private Flux<Map<String, Long>> stream() {
            return switch (kind) {
                case CHANGES -> topic.changes().map(this::ofChange);
                case UPDATES -> topic.changes(Watch.<String>all().updatesOnly()).map(this::ofChange);
                case KEYS -> topic.changes(Watch.keys(keys.get(0), key)).map(this::ofChange);
                case PREFIX -> topic.changes(Watch.prefix(key.substring(0, 1))).map(this::ofChange);
                case PREDICATE ->
                    topic.changes(Watch.matching(watched::contains)).map(this::ofChange);
                case VALUE -> topic.value(key).map(this::ofValue);
                case STATES -> topic.states().map(state -> ofState(state.entries()));
                case CONVERGED -> topic.converged().map(state -> ofState(state.entries()));
                case VIEW -> topic.view().states().map(this::ofState);
                case VALUE_OF_VIEW -> topic.view().value(key).map(this::ofValue);
                case EVENTS ->
                    cluster.node("n2").topic(EVENTS).payloads().map(event -> Map.of("event", event.number()));
            };
        }

        private Map<String, Long> ofChange(Change<String, Sample> change) {
            if (change instanceof Change.Put<String, Sample> put) {
                return ofChange(put.key(), put.previous(), put.value());
            }
            return change instanceof Change.Removed<String, Sample> removed
                    ? ofChange(removed.key(), removed.previous(), null)
                    : Map.of();
        }

        private Map<String, Long> ofChange(String changed, @Nullable Sample previous, @Nullable Sample value) {
            assertThat(numberOf(previous)).as("previous value").isEqualTo(shown.getOrDefault(changed, Staleness.NONE));
            return Map.of(changed, numberOf(value));
        }

        private Map<String, Long> ofValue(Optional<Sample> value) {
            return Map.of(key, numberOf(value.orElse(null)));
        }

        private Map<String, Long> ofState(Map<String, Sample> state) {
            return keys.stream().collect(Collectors.toMap(Function.identity(), each -> numberOf(state.get(each))));
        }

        private void show(String changed, long number) {
            shown.put(changed, number);
            measured.shows(changed, number);
        }

        @Override
        protected void hookOnSubscribe(Subscription subscription) {
            long demand = switch (speed) {
                case FAST -> Long.MAX_VALUE;
                case SLOW -> 1;
                case STALLED -> random.nextInt(1 << random.nextInt(9));
            };
            if (demand > 0) {
                request(demand);
            }
        }

        @Override
        protected void hookOnNext(Map<String, Long> numbers) {
            numbers.forEach(this::show);
            if (speed == Speed.SLOW) {
                Mono.delay(SLOW_ELEMENT, cluster.scheduler()).subscribe(done -> request(1));
            }
        }

        @Override
        protected void hookOnError(Throwable cause) {
            failure = cause;
        }

        void resume() {
            if (speed == Speed.STALLED) {
                requestUnbounded();
            }
        }

        /** A slow subscriber may need one pass, and a second one only if megabytes are replaced during the first. */
        void checkStaleness() {
            assertThat(failure).isNull();
            int elementsPerPass =
                    kind == Kind.STATES || kind == Kind.CONVERGED || kind == Kind.VIEW ? 1 : watched.size();
            int passes = valueBytes > 2_000 ? 2 : 1;
            double ownSeconds =
                    speed == Speed.FAST ? 0 : (passes * elementsPerPass + 1) * SLOW_ELEMENT.toMillis() / 1e3;
            if (speed != Speed.STALLED) {
                Coverage.countIf(!shown.isEmpty(), kind);
                assertThat(staleness.longestSeconds())
                        .as("staleness of %s", this)
                        .isLessThan(ownSeconds + (kind == Kind.CONVERGED ? 0.5 : 0.02));
            }
        }

        void checkUpToDate() {
            assertThat(failure).isNull();
            assertThat(staleness.currentSeconds())
                    .as("final staleness of %s", this)
                    .isZero();
        }

        @Override
        public String toString() {
            return speed + " " + kind + " of " + watched.size() + " keys with " + valueBytes + " bytes";
        }
    }
}
