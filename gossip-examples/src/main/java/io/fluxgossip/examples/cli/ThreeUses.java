package io.fluxgossip.examples.cli;

import static java.util.Comparator.reverseOrder;
import static java.util.Map.Entry.comparingByValue;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.View;
import io.fluxgossip.examples.page.Frame;
import io.fluxgossip.examples.page.Frame.TopicView;
import io.fluxgossip.examples.page.Frame.Traffic;
import io.fluxgossip.examples.page.Readings;
import io.fluxgossip.examples.page.ShortText;
import io.fluxgossip.examples.page.Watch;
import io.fluxgossip.model.GossipException;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.Version;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/** The writes and subscriptions behind the guide and the race of the page. They run on the nodes of the demo. */
final class ThreeUses implements AutoCloseable {

    static final TopicSpec<String, String> ROOMS = TopicSpec.of("rooms", Codec.utf8(), Codec.utf8());
    static final TopicSpec<String, String> PRICES = TopicSpec.of("prices", Codec.utf8(), Codec.utf8());
    static final String COLOUR = "colour";

    private static final List<String> ROOM_NAMES = List.of("lobby", "kitchen", "garden", "library");
    private static final String PRICE = "price";
    private static final String RACE = "race";
    private static final int USERS = 12;
    private static final Duration MOVE_EVERY = Duration.ofMillis(400);
    private static final Duration PRICE_EVERY = Duration.ofMillis(10);

    /** The form of the prices that the guide writes. A user may write any text to the same key. */
    private static final Pattern OWN_PRICE = Pattern.compile("\\d{1,18}");

    /** Number of recent prices whose delay can still be measured: those of two minutes. */
    private static final int MAX_UNSEEN_PRICES = 12_000;

    private final Fleet fleet;
    private final Watch watch;
    private final Scheduler timer;
    private final Disposable.Swap step = Disposables.swap();
    private final AtomicLong lastPrice = new AtomicLong();
    private final AtomicLong races = new AtomicLong();
    private final AtomicLong stops = new AtomicLong();

    private volatile ConvergedTopic converged;
    private volatile Rooms rooms = Rooms.NONE;
    private volatile String lastMove = "";

    /** The costs of the running step, by mode. Each step has its own map, so a late result cannot enter the next. */
    private volatile Map<String, Cost> costs = Map.of();

    private volatile Map<String, String> raceModes = Map.of();

    /**
     * What the page shows.
     *
     * @param converged the converged state of the key that was last written
     * @param raceModes the mode of each topic on the writer of the last race
     * @param stops the number of calls of {@link #stop}, by which a page recognizes the frames that follow its call
     */
    record Results(
            Rooms rooms,
            String lastMove,
            Map<String, Cost> costs,
            ConvergedTopic.Emitted converged,
            Map<String, String> raceModes,
            long stops) {}

    /** The rooms by their number of users as one node sees them, and whether that node has all users of the step. */
    record Rooms(List<Room> ranking, String node, boolean hasAllUsers) {
        static final Rooms NONE = new Rooms(List.of(), "", false);
    }

    /** A room in the ranking. */
    record Room(String name, long users) {}

    /** The sums of what was measured in one mode: the delays of writes, and the traffic of all nodes. */
    record Cost(long writes, double delayMillis, double seconds, long bytes, long messages) {
        Cost plus(Cost other) {
            return new Cost(
                    writes + other.writes,
                    delayMillis + other.delayMillis,
                    seconds + other.seconds,
                    bytes + other.bytes,
                    messages + other.messages);
        }
    }

    /** @param timer paces the writes of the steps */
    ThreeUses(Fleet fleet, Watch watch, Scheduler timer) {
        this.fleet = fleet;
        this.watch = watch;
        this.timer = timer;
        this.converged = new ConvergedTopic(fleet, TextSpec.plain(Demo.FLAGS));
    }

    Results results(Frame frame) {
        long stopsBefore = stops.get();
        ConvergedTopic followed = converged;
        String key = frame.topics().stream()
                .filter(topic -> topic.name().equals(followed.name()))
                .findFirst()
                .map(TopicView::key)
                .orElse(null);
        return new Results(rooms, lastMove, Map.copyOf(costs), followed.emitted(key), raceModes, stopsBefore);
    }

    /** Reports the converged state of this topic. Only one has a subscriber, since confirmations add to the traffic. */
    synchronized void followConverged(TextSpec topic) {
        if (!step.isDisposed() && !converged.name().equals(topic.name())) {
            converged.close();
            converged = new ConvergedTopic(fleet, topic);
        }
    }

    /** Moves users on all nodes in turn, and ranks the rooms on the last node that is up. */
    String compose() {
        fleet.requireUp();
        Flux<?> results = fleet.onNodeThatIsUp(List::getLast, ThreeUses::rank).doOnNext(latest -> rooms = latest);
        Flux<Long> later = ticks(MOVE_EVERY).map(tick -> USERS + tick);
        Flux<?> moves =
                Flux.range(0, USERS).map(Long::valueOf).concatWith(later).concatMap(this::move);
        watch.show(ROOMS.name(), user(0));
        return begin(results, moves, "users move between rooms");
    }

    private Flux<Long> ticks(Duration period) {
        return Flux.interval(period, timer).onBackpressureDrop();
    }

    private static Flux<Rooms> rank(GossipNode reader) {
        Topic<String, String> topic = reader.topic(ROOMS);
        View<String, Long> perRoom = topic.view().countBy((user, room) -> room);
        Flux<List<Room>> ranking = perRoom.top(ROOM_NAMES.size(), comparingByValue(reverseOrder()))
                .map(top -> top.stream()
                        .map(room -> new Room(ShortText.of(room.getKey()), room.getValue()))
                        .toList());
        Flux<Boolean> hasAllUsers = topic.states()
                .map(state -> IntStream.range(0, USERS).allMatch(number -> state.get(user(number)) != null));
        return Flux.combineLatest(
                ranking, hasAllUsers, (top, all) -> new Rooms(top, reader.id().name(), all));
    }

    private static String user(long number) {
        return "user-" + (1 + number % USERS);
    }

    private Mono<Version> move(long number) {
        List<GossipNode> up = fleet.up();
        if (up.isEmpty()) {
            return Mono.empty();
        }
        GossipNode node = up.get(Math.floorMod(number, up.size()));
        String room = ROOM_NAMES.get(ThreadLocalRandom.current().nextInt(ROOM_NAMES.size()));
        lastMove = user(number) + " enters the " + room + " on " + node.id().name();
        return put(node, ROOMS, user(number), room);
    }

    /** Writes a value. The result is empty if the node has stopped meanwhile. */
    private static Mono<Version> put(GossipNode node, TopicSpec<String, String> topic, String key, String value) {
        return Mono.defer(() -> node.topic(topic).put(key, value)).onErrorComplete(GossipException.class);
    }

    /** Writes a price on the first node that is up all the time, and measures what that costs in its current mode. */
    String writePrices() {
        Map<String, Cost> measured = new ConcurrentHashMap<>();
        AtomicReference<Mode> mode =
                new AtomicReference<>(fleet.requireUp().getFirst().topic(PRICES).mode());
        Consumer<Cost> add = cost -> measured.merge(ModeName.of(mode.get()).toString(), cost, Cost::plus);
        NavigableMap<Long, Long> unseenSince = new ConcurrentSkipListMap<>();
        Flux<?> modes = fleet.onNodeThatIsUp(
                        List::getFirst, writer -> writer.topic(PRICES).modes())
                .doOnNext(mode::set);
        Flux<?> writes = ticks(PRICE_EVERY)
                .concatMap(tick -> Mono.justOrEmpty(fleet.up().stream().findFirst()))
                .concatMap(writer -> {
                    long price = lastPrice.incrementAndGet();
                    unseenSince.put(price, System.nanoTime());
                    unseenSince.remove(price - MAX_UNSEEN_PRICES);
                    return put(writer, PRICES, PRICE, Long.toString(price));
                });
        Flux<?> delays = fleet.onNodeThatIsUp(
                        List::getLast, reader -> reader.topic(PRICES).value(PRICE))
                .flatMap(Mono::justOrEmpty)
                .filter(OWN_PRICE.asMatchPredicate())
                .map(Long::valueOf)
                .filter(unseenSince::containsKey)
                .doOnNext(price -> {
                    Map<Long, Long> seen = unseenSince.headMap(price, true);
                    seen.values().forEach(nanos -> add.accept(new Cost(1, (System.nanoTime() - nanos) / 1e6, 0, 0, 0)));
                    seen.clear();
                });
        Readings readings = new Readings(fleet.meters());
        Flux<?> traffic = Flux.interval(Duration.ZERO, MOVE_EVERY)
                .onBackpressureDrop()
                .map(tick -> readings.traffic())
                .elapsed()
                .buffer(2, 1)
                .filter(pair -> pair.size() == 2)
                // The totals fall when a node stops, since its meters are removed.
                .filter(pair ->
                        pair.get(1).getT2().bytes() >= pair.get(0).getT2().bytes())
                .doOnNext(pair -> {
                    Traffic before = pair.get(0).getT2();
                    Traffic after = pair.get(1).getT2();
                    add.accept(new Cost(
                            0,
                            0,
                            pair.get(1).getT1() / 1e3,
                            after.bytes() - before.bytes(),
                            after.messages() - before.messages()));
                });
        costs = measured;
        followConverged(TextSpec.plain(Demo.FLAGS));
        watch.show(PRICES.name(), PRICE);
        return begin(Flux.merge(modes, delays, traffic), writes, "100 prices a second are written");
    }

    /** Writes the same value to two topics, of which one begins in sync mode and the other in async mode. */
    Mono<String> race(GossipNode node) {
        List<Topic<String, String>> topics = List.of(node.topic(Demo.FLAGS), node.topic(Demo.TELEMETRY));
        String value = Long.toString(races.incrementAndGet());
        raceModes = topics.stream()
                .collect(Collectors.toMap(
                        Topic::name, topic -> ModeName.of(topic.mode()).toString()));
        topics.forEach(topic -> watch.follow(topic.name(), RACE));
        return Flux.fromIterable(topics)
                .flatMap(topic -> topic.put(RACE, value))
                .then(Mono.just(node.id().name() + " wrote to "
                        + topics.stream().map(Topic::name).collect(Collectors.joining(" and "))));
    }

    /** Replaces the running step. The new one runs until it is replaced or stopped in turn. */
    private String begin(Flux<?> subscriptions, Flux<?> writes, String description) {
        step.update(Flux.merge(subscriptions, writes).subscribe());
        return description;
    }

    /** Ends the running step, and forgets its results. */
    String stop() {
        step.update(Disposables.disposed());
        rooms = Rooms.NONE;
        costs = Map.of();
        stops.incrementAndGet();
        return "the writes have stopped";
    }

    @Override
    public synchronized void close() {
        step.dispose();
        converged.close();
    }
}
