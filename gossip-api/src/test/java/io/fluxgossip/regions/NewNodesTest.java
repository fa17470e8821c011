package io.fluxgossip.regions;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Ack;
import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Health;
import io.fluxgossip.Put;
import io.fluxgossip.Seeds;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.Distances;
import io.fluxgossip.fixtures.LogLines;
import io.fluxgossip.fixtures.TestSeeds;
import io.fluxgossip.model.Address;
import io.fluxgossip.model.Version;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Nodes that start together do not take each other for the cluster. */
class NewNodesTest {

    private static final TopicSpec<String, String> PRICES = TopicSpec.of("prices", Codec.utf8(), Codec.utf8());
    private static final List<String> NEW_NODES = List.of("a", "z");

    @AutoClose
    private final SimulatedCluster cluster = SimulatedCluster.of(9, TestSeeds.one());

    private final List<String> earlier =
            cluster.nodes().stream().map(node -> node.id().name()).toList();
    private final List<Address> seeds = Stream.of("n1", "a", "z")
            .map(name -> new Address(name, cluster.node("n1").address().port()))
            .toList();

    /** Only the lookup of the second node is disturbed, so the first one connects to it meanwhile. */
    @ParameterizedTest
    @CsvSource({"0, SEEDS", "1000, SEEDS", "300, NOTHING", "0, EMPTY_LIST"})
    void expectedMembersInANewRegionAreReadyWithAllKeys(int lookupMillis, FirstResult first) {
        cluster.latency(earlier, NEW_NODES, Distances.FARTHEST);
        cluster.node("n1")
                .topic(PRICES)
                .putAll(Flux.range(0, 1_000).map(key -> Map.entry("k" + key, "v")))
                .subscribe();
        AtomicBoolean fails = new AtomicBoolean(first != FirstResult.SEEDS);
        Mono<List<Address>> failed = first == FirstResult.EMPTY_LIST ? Mono.just(List.of()) : Mono.empty();
        Mono<List<Address>> disturbed = Mono.delay(ofMillis(lookupMillis), cluster.scheduler())
                .flatMap(due -> fails.getAndSet(false) ? failed : Mono.just(seeds));
        List<Integer> keysWhenReady = new ArrayList<>();

        for (GossipNode node : List.of(start("a", Mono.just(seeds)), start("z", disturbed))) {
            Topic<String, String> prices = node.topic(PRICES);
            prices.ready()
                    .doOnSuccess(ready -> keysWhenReady.add(prices.size()))
                    .subscribe();
        }
        cluster.advance(ofSeconds(15));

        assertThat(keysWhenReady).containsExactly(1_000, 1_000);
    }

    /** What the first lookup of the seeds emits. */
    enum FirstResult {
        SEEDS,
        NOTHING,
        EMPTY_LIST
    }

    private GossipNode start(String name, Mono<List<Address>> lookup) {
        return cluster.add(
                name, node -> node.seeds(Seeds.lookedUp("seeds", lookup)).expectedMembers(2));
    }

    @Test
    void expectedMembersAwaitASilentSeedForTheTimeForJoiningAndSaySo() {
        cluster.hooks().losePower("n1");
        GossipNode node = start("a", Mono.just(seeds));
        start("z", Mono.just(seeds));

        cluster.advance(ofMillis(9_900));
        assertThat(node.currentHealth().reasons())
                .contains("only other new nodes have been found; waiting for members that may be running");

        cluster.advance(ofMillis(200));
        assertThat(node.currentHealth().state()).isEqualTo(Health.State.UP);
    }

    @Test
    void firstQuorumOfANewNodeIsOneOfTheWholeCluster() {
        cluster.latency(List.of("n1", "a"), earlier.subList(1, 9), ofMillis(40)).topics(PRICES);
        Topic<String, String> prices = cluster.add("a").topic(PRICES);

        Distances.timeOf(cluster, prices.put("tea", "2.50", Put.heldBy(Ack.of(6), ofSeconds(20))));

        assertThat(cluster.topics(PRICES))
                .filteredOn(copy -> copy.containsKey("tea"))
                .hasSizeGreaterThan(5);
    }

    @Test
    void firstQuorumOfANewNodeDoesNotWaitForAMemberWithoutPower() {
        cluster.topics(PRICES);
        cluster.hooks().losePower("n1");
        Mono<Version> held = cluster.add("a").topic(PRICES).put("tea", "2.50", Put.heldBy(Ack.of(6), ofSeconds(20)));

        assertThat(Distances.timeOf(cluster, held)).isLessThan(ofSeconds(1));
    }

    @Test
    void establishedNodeIsReadyWithoutWaitingForANewMemberThatHasLostPower() {
        cluster.node("n5").topic(PRICES).put("tea", "2.50").block();
        cluster.advance(ofSeconds(30));
        cluster.latency(List.of("n2"), List.of("a"), Distances.FARTHEST);
        cluster.add("a");
        cluster.advance(ofMillis(200));
        cluster.hooks().losePower("a");
        Topic<String, String> prices = cluster.node("n2").topic(PRICES);

        assertThat(Distances.timeOf(cluster, prices.ready())).isLessThan(ofMillis(500));
        assertThat(prices.containsKey("tea")).isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, -3_600, 3_600})
    void firstConvergedStateHasTheValuesOfAMemberThatIsNoSeed(int secondsAhead) {
        cluster.latency(earlier, NEW_NODES, ofMillis(40));
        cluster.node("n5").topic(PRICES).put("tea", "2.50").block();
        cluster.setClock("n1", ofSeconds(secondsAhead));
        List<Map<String, String>> states = new ArrayList<>();

        for (String name : NEW_NODES) {
            start(name, Mono.just(seeds))
                    .topic(PRICES)
                    .converged(Ack.holders())
                    .next()
                    .subscribe(state -> states.add(state.entries()));
            cluster.advance(ofMillis(50));
        }
        cluster.advance(ofSeconds(5));

        assertThat(states).containsExactly(Map.of("tea", "2.50"), Map.of("tea", "2.50"));
    }

    @Test
    void nodesWhoseOnlyMemberFailsBeforeItReportsCountEachOtherInTheEnd() {
        cluster.latency(earlier, NEW_NODES, ofMillis(100));
        GossipNode node = start("a", Mono.just(seeds));
        start("z", Mono.just(seeds)).topic(PRICES);
        cluster.runUntil(() -> node.currentHealth().state() == Health.State.UP);
        earlier.forEach(cluster::crash);

        assertThat(Distances.timeOf(
                        cluster, node.topic(PRICES).converged(Ack.holders()).next()))
                .isLessThan(ofSeconds(20));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void expectedMembersThatAreAllNewWarnOnceOfTheSeedsThatDoNotAnswer(boolean isSilent) {
        if (isSilent) {
            cluster.hooks().losePower("n1");
        } else {
            cluster.hooks().endProcess("n1");
        }
        try (LogLines log = new LogLines()) {
            start("a", Mono.just(seeds));
            cluster.advance(ofMillis(700));
            start("z", Mono.just(seeds));
            cluster.advance(Duration.ofMinutes(1));

            assertThat(warningsOfNewCluster(log))
                    .allMatch(line -> line.contains("at the seeds [" + seeds.get(0) + "]"))
                    .map(line -> line.substring(0, 1))
                    .containsExactlyInAnyOrder("a", "z");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void expectedMembersDoNotWarnIfTheyFindTheClusterOrAllTheirSeeds(boolean hasClusterAsSeed) {
        Address down = new Address("down", seeds.get(0).port());
        List<Address> listed = hasClusterAsSeed
                ? Stream.concat(seeds.stream(), Stream.of(down)).toList()
                : seeds.subList(1, 3);
        cluster.latency(earlier, NEW_NODES, Distances.FARTHEST);
        try (LogLines log = new LogLines()) {
            List<GossipNode> nodes = List.of(start("a", Mono.just(listed)), start("z", Mono.just(listed)));
            cluster.advance(Duration.ofMinutes(1));

            assertThat(nodes).allMatch(node -> node.currentHealth().state() == Health.State.UP);
            assertThat(warningsOfNewCluster(log)).isEmpty();
        }
    }

    @Test
    void expectedMembersDoNotWarnOfASeedThatStartsAMomentLater() {
        Mono<List<Address>> listed = Mono.just(Stream.of("a", "z", "late")
                .map(name -> new Address(name, seeds.get(0).port()))
                .toList());
        try (LogLines log = new LogLines()) {
            GossipNode first = start("a", listed);
            start("z", listed);
            cluster.runUntil(() -> first.currentHealth().state() == Health.State.UP);
            cluster.advance(Duration.ofSeconds(3));
            start("late", listed);
            cluster.advance(Duration.ofMinutes(1));

            assertThat(warningsOfNewCluster(log)).isEmpty();
        }
    }

    private static List<String> warningsOfNewCluster(LogLines log) {
        return log.all().stream()
                .filter(line -> line.contains("no member has answered at the seeds"))
                .toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "z"})
    void newNodeDialsAllMembersAtOnceWhateverItsName(String name) {
        cluster.latency(ofMillis(1)).advance(Duration.ofSeconds(15));
        GossipNode added = cluster.add(name, node -> node.seeds(Seeds.fixed(seeds.get(0))));

        Duration untilConnected = cluster.runUntil(() -> cluster.counts(name).connections() == earlier.size());

        assertThat(untilConnected).isLessThan(ofMillis(50));
        assertThat(added.currentMembers()).hasSameSizeAs(earlier);
    }
}
