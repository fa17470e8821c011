package io.fluxgossip.examples.cli;

import static java.util.Comparator.reverseOrder;
import static java.util.Map.Entry.comparingByValue;

import io.fluxgossip.Ack;
import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.View;
import io.fluxgossip.examples.page.Frame.Traffic;
import io.fluxgossip.examples.page.Readings;
import io.fluxgossip.model.GossipException;
import io.fluxgossip.model.NodeClosedException;
import io.fluxgossip.model.Version;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The writes and subscriptions behind the guide of the page. They run on the nodes of the demo. */
final class ThreeUses implements AutoCloseable {

    static final TopicSpec<String, String> ROOMS = TopicSpec.of("rooms", Codec.utf8(), Codec.utf8());
    static final TopicSpec<String, String> PRICES = TopicSpec.of("prices", Codec.utf8(), Codec.utf8());
    static final String COLOUR = "colour";

    private static final List<String> ROOM_NAMES = List.of("lobby", "kitchen", "garden", "library");
    private static final int USERS = 12;
    private static final Duration MOVE_EVERY = Duration.ofMillis(400);
    private static final Duration PRICE_EVERY = Duration.ofMillis(10);

    /** Time after which the writes of a step end, in case the page was closed. */
    private static final Duration LONGEST_STEP = Duration.ofMinutes(2);

    private final Fleet fleet;
    private final Disposable.Swap step = Disposables.swap();
    private final Disposable convergence;

    private volatile Rooms rooms = new Rooms(List.of(), "", USERS);
    private volatile String lastMove = "";
    private volatile @Nullable String converged;
    private final Map<String, Cost> costs = new ConcurrentHashMap<>();

    /** What the page shows. {@code converged} is the colour in the converged state of the first node. */
    record Results(
            Rooms rooms,
            String lastMove,
            Map<String, Cost> costs,
            @Nullable String converged) {}

    /** The rooms by their number of users, as one node sees them, and the number of all users. */
    record Rooms(List<Room> ranking, String node, int users) {}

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

    ThreeUses(Fleet fleet) {
        this.fleet = fleet;
        this.convergence = Flux.defer(() -> Flux.fromIterable(fleet.up()).take(1))
                .flatMap(node -> node.topic(Demo.FLAGS).converged(Ack.holders()))
                .doOnNext(state -> converged = state.get(COLOUR))
                .onErrorComplete(NodeClosedException.class)
                .repeatWhen(stopped -> stopped.delayElements(MOVE_EVERY))
                .subscribe();
    }

    Results results() {
        return new Results(rooms, lastMove, Map.copyOf(costs), converged);
    }

    /** Moves users on all nodes in turn, and ranks the rooms on the last node. */
    String compose() {
        GossipNode reader = last();
        View<String, Long> perRoom = reader.topic(ROOMS).view().countBy((user, room) -> room);
        Flux<?> ranking = perRoom.top(ROOM_NAMES.size(), comparingByValue(reverseOrder()))
                .map(top -> new Rooms(
                        top.stream()
                                .map(room -> new Room(room.getKey(), room.getValue()))
                                .toList(),
                        reader.id().name(),
                        USERS))
                .doOnNext(latest -> rooms = latest);
        Flux<?> moves = Flux.concat(
                        Flux.range(0, USERS), Flux.range(USERS, Short.MAX_VALUE).delayElements(MOVE_EVERY))
                .concatMap(this::move);
        return begin(ranking, moves, "users move between rooms");
    }

    private Mono<Version> move(int number) {
        List<GossipNode> up = fleet.up();
        GossipNode node = up.get(number % up.size());
        String user = "user-" + (1 + number % USERS);
        String room = ROOM_NAMES.get(ThreadLocalRandom.current().nextInt(ROOM_NAMES.size()));
        lastMove = user + " enters the " + room + " on " + node.id().name();
        return node.topic(ROOMS).put(user, room);
    }

    /** Writes a price on the first node all the time, and measures what that costs in the current mode. */
    String writePrices() {
        Topic<String, String> writer = fleet.up().get(0).topic(PRICES);
        NavigableMap<Long, Long> unseenSince = new ConcurrentSkipListMap<>();
        long first = Long.parseLong(Objects.requireNonNullElse(writer.get("price"), "0")) + 1;
        Flux<?> writes = Flux.interval(PRICE_EVERY).onBackpressureDrop().concatMap(tick -> {
            unseenSince.put(first + tick, System.nanoTime());
            return writer.put("price", Long.toString(first + tick));
        });
        Flux<?> delays = last().topic(PRICES).value("price").doOnNext(price -> {
            Map<Long, Long> seen = unseenSince.headMap(Long.parseLong(price.orElse("0")), true);
            seen.values().forEach(nanos -> add(writer, new Cost(1, (System.nanoTime() - nanos) / 1e6, 0, 0, 0)));
            seen.clear();
        });
        Readings readings = new Readings(fleet.meters());
        Flux<?> traffic = Flux.interval(Duration.ZERO, MOVE_EVERY)
                .onBackpressureDrop()
                .map(tick -> readings.traffic())
                .elapsed()
                .buffer(2, 1)
                .filter(pair -> pair.size() == 2)
                .doOnNext(pair -> {
                    Traffic before = pair.get(0).getT2();
                    Traffic after = pair.get(1).getT2();
                    add(
                            writer,
                            new Cost(
                                    0,
                                    0,
                                    pair.get(1).getT1() / 1e3,
                                    after.bytes() - before.bytes(),
                                    after.messages() - before.messages()));
                });
        costs.clear();
        return begin(Flux.merge(delays, traffic), writes, "100 prices a second are written");
    }

    private void add(Topic<String, String> prices, Cost cost) {
        costs.merge(ModeName.of(prices.mode()).toString(), cost, Cost::plus);
    }

    private GossipNode last() {
        List<GossipNode> up = fleet.up();
        return up.get(up.size() - 1);
    }

    /** Replaces the running step. A step also ends when one of its nodes is stopped. */
    private String begin(Flux<?> subscriptions, Flux<?> writes, String description) {
        step.update(Flux.merge(subscriptions, writes)
                .take(LONGEST_STEP)
                .onErrorComplete(GossipException.class)
                .subscribe());
        return description;
    }

    String stop() {
        step.update(Disposables.disposed());
        return "the writes have stopped";
    }

    @Override
    public void close() {
        step.dispose();
        convergence.dispose();
    }
}
