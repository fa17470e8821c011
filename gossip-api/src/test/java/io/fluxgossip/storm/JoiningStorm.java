package io.fluxgossip.storm;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Ack;
import io.fluxgossip.Codec;
import io.fluxgossip.EventSpec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.NodeSpec;
import io.fluxgossip.Put;
import io.fluxgossip.Seeds;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.model.Address;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Version;
import io.fluxgossip.testing.SimulatedCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import reactor.core.publisher.Mono;

/**
 * One randomized run in which up to four nodes start together, and each makes one call at once, without {@code
 * ready()}. The result is compared with the members that were running before, whichever of them the node has met.
 */
public final class JoiningStorm implements LongConsumer {

    private static final TopicSpec<String, String> STATE = TopicSpec.of("state", Codec.utf8(), Codec.utf8());
    private static final EventSpec<String> EVENTS = TopicSpec.events("events", Codec.utf8());
    private static final List<Mode> MODES = List.of(Mode.sync(), Mode.sync(), Mode.async(ofMinutes(1)));
    private static final Duration NO_LIMIT = ofHours(1);

    /** Number of round trips that a call may take: to connect twice, to compare, and to transfer. */
    private static final int ROUND_TRIPS = 24;

    /** The calls, each with its own check. */
    enum Call {
        READY,
        PUT_IF_ABSENT,
        AWAIT,
        STALE_AFTER,
        TOPICS_OF_MEMBERS,
        SINGLETON,
        LEAVE,
        LEAVE_IN_TIME,
        LEAVE_TOPIC,
        PUBLISH_AND_LEAVE,
        HELD_BY_HOLDERS,
        HELD_BY_SELECTED,
        CONVERGED,
        HELD_BY_QUORUM,
        HELD_BY_ALL,
        AGREEMENT;

        boolean followsTheMode() {
            return compareTo(HELD_BY_HOLDERS) >= 0;
        }

        boolean needsTheTopicOnAll() {
            return compareTo(HELD_BY_QUORUM) >= 0;
        }
    }

    private enum Circumstance {
        REGIONS(60),
        SEEDS_LACK_THE_TOPIC(70),
        NEW_NODES_ARE_SEEDS(70),
        EXPECTED_MEMBERS(40),
        SLOW_LOOKUP(20),
        LOOKUP_FAILS_ONCE(20),
        /** The clock of one earlier member or new node is wrong by half a minute. */
        WRONG_CLOCK(25),
        /** The earlier members have started only moments before. */
        YOUNG_CLUSTER(30);

        final int percent;

        Circumstance(int percent) {
            this.percent = percent;
        }
    }

    @Override
    public void accept(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        int members = random.nextInt(100) == 0 ? 40 : random.nextInt(1, 10);
        try (SimulatedCluster cluster = SimulatedCluster.of(members, seed)) {
            new Run(cluster, random, Call.values()[Math.floorMod(seed, Call.values().length)]).run();
        }
    }

    private static final class Run {
        private final SimulatedCluster cluster;
        private final SplittableRandom random;
        private final Call call;
        private final Set<Circumstance> circumstances = EnumSet.allOf(Circumstance.class);
        private final Mode mode;
        private final TopicSpec<String, String> spec;
        private final Regions regions;
        private final List<GossipNode> earlier;
        private final GossipNode seed;
        private final List<GossipNode> holders;
        private final List<String> newNames;

        private final Set<String> receivedEvents = new HashSet<>();
        private int runningJobs;
        private int mostRunningJobs;

        Run(SimulatedCluster cluster, SplittableRandom random, Call call) {
            this.cluster = cluster;
            this.random = random;
            this.call = call;
            circumstances.removeIf(circumstance -> random.nextInt(100) >= circumstance.percent);
            mode = oneOf(MODES);
            spec = STATE.mode(mode);
            regions = has(Circumstance.REGIONS) ? Regions.draw(random, 2) : Regions.none();
            earlier = cluster.nodes();
            seed = oneOf(earlier);
            holders = drawHolders();
            // The names decide which of two nodes dials first.
            newNames = IntStream.range(0, random.nextInt(1, 5))
                    .mapToObj(number -> oneOf(List.of("a", "n3-", "z")) + number)
                    .toList();
        }

        private boolean has(Circumstance circumstance) {
            return circumstances.contains(circumstance);
        }

        private <T> T oneOf(List<T> choices) {
            return choices.get(random.nextInt(choices.size()));
        }

        private List<GossipNode> drawHolders() {
            List<GossipNode> others =
                    earlier.stream().filter(node -> !node.equals(seed)).toList();
            if (!has(Circumstance.SEEDS_LACK_THE_TOPIC) || call.needsTheTopicOnAll() || others.isEmpty()) {
                return earlier;
            }
            return Stream.of(oneOf(others), oneOf(others)).distinct().toList();
        }

        void run() {
            Version stored = prepareEarlierMembers();
            int region = random.nextInt(regions.last() + 2);
            newNames.forEach(name -> regions.place(cluster, name, region));
            List<CompletableFuture<?>> results = new ArrayList<>();
            for (String name : newNames) {
                GossipNode node = cluster.add(name, this::configure);
                if (has(Circumstance.WRONG_CLOCK) && results.isEmpty() && earlier.size() > 2) {
                    cluster.setClock(oneOf(List.of(name, seed.id().name())), ofSeconds(oneOf(List.of(-30, 30))));
                }
                results.add(makeCall(node, stored).toFuture());
                cluster.advance(ofMillis(oneOf(List.of(0, 0, 3, 50, 400))));
            }

            Duration end = cluster.time().plus(timeLimit());
            while (!results.stream().allMatch(CompletableFuture::isDone)
                    && cluster.time().compareTo(end) < 0) {
                cluster.advance(ofMillis(20));
            }
            results.forEach(result -> assertThat(result).as("%s", this).isCompleted());
            checkOutcome();
            Coverage.count(call);
        }

        /** Returns the version of a write that, in async mode, only its writer may hold. */
        private Version prepareEarlierMembers() {
            cluster.latency(ofMillis(1), ofMillis(2));
            IntStream.rangeClosed(1, earlier.size())
                    .forEach(member -> regions.place(cluster, "n" + member, regions.regionOf(member)));
            for (GossipNode holder : holders) {
                holder.topic(spec);
                if (call == Call.PUBLISH_AND_LEAVE) {
                    holder.topic(EVENTS).payloads().subscribe(receivedEvents::add);
                } else if (call == Call.SINGLETON) {
                    offerJob(holder);
                }
            }
            cluster.advance(ofMillis(random.nextInt(1_000)).plusSeconds(has(Circumstance.YOUNG_CLUSTER) ? 0 : 11));
            return Objects.requireNonNull(
                    oneOf(holders).topic(spec).put("stored", "v").block());
        }

        private NodeSpec configure(NodeSpec node) {
            List<Address> addresses = new ArrayList<>();
            if (has(Circumstance.NEW_NODES_ARE_SEEDS)) {
                newNames.forEach(
                        name -> addresses.add(new Address(name, seed.address().port())));
            }
            addresses.add(random.nextInt(addresses.size() + 1), seed.address());

            AtomicBoolean fails = new AtomicBoolean(has(Circumstance.LOOKUP_FAILS_ONCE));
            Duration delay = ofMillis(has(Circumstance.SLOW_LOOKUP) ? random.nextInt(500) : 0);
            Mono<List<Address>> lookup = Mono.delay(delay, cluster.scheduler())
                    .flatMap(due ->
                            fails.getAndSet(false) ? Mono.error(new IOException("no answer")) : Mono.just(addresses));
            NodeSpec seeded = node.seeds(Seeds.lookedUp("seeds", lookup));
            return has(Circumstance.EXPECTED_MEMBERS) ? seeded.expectedMembers(2) : seeded;
        }

        /** In a local network, the limit is below the 10 s after which a node stops waiting for unknown members. */
        private Duration timeLimit() {
            boolean awaitsExchanges = call.followsTheMode() && !mode.pushes();
            return ofSeconds(8)
                    .plus(regions.roundTrips(earlier.size() > 10 ? 2 * ROUND_TRIPS : ROUND_TRIPS))
                    .plus(mode.interval().multipliedBy(awaitsExchanges ? 11 : 0));
        }

        /** Returns the call, which fails if its result is wrong at the moment at which it is emitted. */
        private Mono<?> makeCall(GossipNode node, Version stored) {
            Topic<String, String> topic = node.topic(spec);
            String key = node.id().name();
            Mono<Void> holdsStored =
                    Mono.fromRunnable(() -> assertThat(topic.get("stored")).isEqualTo("v"));
            List<NodeId> holderIds = holders.stream().map(GossipNode::id).toList();
            return switch (call) {
                case READY -> topic.ready().then(holdsStored);
                case PUT_IF_ABSENT -> topic.putIfAbsent("stored", "default").then(holdsStored);
                case AWAIT -> topic.await(stored).then(holdsStored);
                case STALE_AFTER ->
                    topic.staleAfter(ofSeconds(30), Ack.holders())
                            .takeUntil(isStale -> !isStale)
                            .then(holdsStored);
                case TOPICS_OF_MEMBERS ->
                    node.topicsOfMembers()
                            .map(report -> report.member().id())
                            .collectList()
                            .doOnNext(asked -> assertThat(asked).containsAll(holderIds));
                case SINGLETON -> Mono.fromRunnable(() -> offerJob(node));
                case LEAVE -> topic.put(key, "v").then(node.leave());
                case LEAVE_IN_TIME -> topic.put(key, "v").then(node.leave(ofSeconds(30)));
                case LEAVE_TOPIC -> topic.put(key, "v").then(topic.leave());
                case PUBLISH_AND_LEAVE -> node.topic(EVENTS).publish(key).then(node.leave(ofSeconds(30)));
                case HELD_BY_HOLDERS -> writeForEachHolder(topic, key, Ack.holders());
                case HELD_BY_ALL -> writeForEachHolder(topic, key, Ack.all());
                case HELD_BY_SELECTED ->
                    writeForEachHolder(topic, key, Ack.members(member -> holderIds.contains(member.id())));
                case CONVERGED ->
                    topic.converged(Ack.holders())
                            .next()
                            .doOnNext(state -> assertThat(state.entries()).containsKey("stored"));
                case HELD_BY_QUORUM ->
                    topic.put(key, "v", Put.heldBy(Ack.of((earlier.size() + 1) / 2 + 1), NO_LIMIT))
                            .doOnNext(held -> assertThat(2 * copiesOf(key, cluster.nodes()))
                                    .isGreaterThan(earlier.size() + 1));
                case AGREEMENT ->
                    topic.agreement()
                            .next()
                            .doOnNext(first -> assertThat(first.members()).isGreaterThan(earlier.size()));
            };
        }

        private Mono<Version> writeForEachHolder(Topic<String, String> topic, String key, Ack ack) {
            return topic.put(key, "v", Put.heldBy(ack, NO_LIMIT))
                    .doOnNext(held -> assertThat(copiesOf(key, holders)).isEqualTo(holders.size()));
        }

        private long copiesOf(String key, List<GossipNode> nodes) {
            return nodes.stream()
                    .filter(node -> node.topic(spec).containsKey(key))
                    .count();
        }

        private void offerJob(GossipNode node) {
            node.singleton("job")
                    .run(stop -> stop.doOnSubscribe(begun -> mostRunningJobs = Math.max(mostRunningJobs, ++runningJobs))
                            .doOnTerminate(() -> runningJobs--))
                    .subscribe(null, closed -> {});
        }

        private void checkOutcome() {
            switch (call) {
                case LEAVE, LEAVE_IN_TIME, LEAVE_TOPIC ->
                    assertThat(newNames)
                            .as("%s: writes that are kept", this)
                            .allMatch(key -> copiesOf(key, holders) > 0);
                case PUBLISH_AND_LEAVE ->
                    assertThat(receivedEvents).as("%s", this).containsAll(newNames);
                case SINGLETON -> {
                    cluster.advance(timeLimit());
                    assertThat(List.of(runningJobs, mostRunningJobs))
                            .as("%s: jobs now, and at most", this)
                            .containsOnly(1);
                }
                default -> {}
            }
        }

        @Override
        public String toString() {
            return call + " of " + newNames + " through " + seed.id().name() + " among " + earlier.size() + " in "
                    + mode + " with " + circumstances + " in " + regions;
        }
    }
}
