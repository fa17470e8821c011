package io.fluxgossip.lifecycle;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Seeds;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.LockingStorage;
import io.fluxgossip.model.Address;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.NotHandedOverException;
import io.fluxgossip.node.NodeInternals;
import io.fluxgossip.testing.MemoryStorage;
import io.fluxgossip.testing.SimulatedCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * A stop is quick unless something is at stake, and reports each loss. A start beside running members is never empty.
 */
class StopsAndRestartsTest {

    private static final TopicSpec<String, String> SPEC = TopicSpec.of("orders", Codec.utf8(), Codec.utf8());

    private final MemoryStorage disks = new MemoryStorage(1);

    @AutoClose
    private final SimulatedCluster cluster =
            SimulatedCluster.of(2, 1, node -> node.storage(disks)).latency(ofMillis(1));

    @Test
    void stopDoesNotWaitForAProcessThatHasEndedMinutesAgo() {
        Topic<String, String> orders = cluster.topics(SPEC).getFirst();
        cluster.advance(ofSeconds(30));
        cluster.crash("n2");
        cluster.advance(ofMinutes(2));
        orders.put("tea", "paid").block();

        assertThat(cluster.runUntil(cluster.node("n1").leave().toFuture().thenApply(_ -> true)::isDone))
                .isLessThan(ofSeconds(1));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 60})
    void leaveDoesNotWaitForALaterMemberToOpenATopicOfItsStart(int startSeconds) {
        GossipNode node = cluster.node("n1");
        ((NodeInternals) node).setStarting(startSeconds > 0);
        cluster.advance(ofSeconds(startSeconds));
        node.topic(SPEC).put("tea", "paid").block();
        ((NodeInternals) node).setStarting(false);
        cluster.await(node.ready());
        cluster.advance(ofMinutes(1));
        cluster.await(cluster.add("n3").ready());
        cluster.advance(ofSeconds(15));

        assertThat(cluster.runUntil(node.leave().toFuture().thenApply(_ -> true)::isDone))
                .isLessThan(ofSeconds(1));
    }

    @Test
    void closeWaitsForSlowWorkAndHandsItsWritesOver() {
        List<Topic<String, String>> copies = cluster.topics(SPEC.mode(Mode.async(ofSeconds(10))));
        cluster.node("n1")
                .singleton("report")
                .stopWithin(ofSeconds(60))
                .run(stop -> stop.thenMany(
                                Flux.interval(ofSeconds(1), cluster.scheduler()).take(50))
                        .concatMap(row -> copies.get(0).put("row-" + row, "done")))
                .subscribe();
        cluster.advance(ofSeconds(20));

        cluster.node("n1").close();

        assertThat(copies.get(1).size()).isEqualTo(50);
    }

    @Test
    void laterLeaveRepeatsALossAndCloseStaysQuiet() {
        Topic<String, String> orders = cluster.topics(SPEC).getLast();
        cluster.advance(ofSeconds(30));
        cluster.partition("n2");
        orders.put("tea", "paid").block();
        GossipNode node = cluster.node("n2");

        assertThatThrownBy(() -> cluster.await(node.leave().retry(1)))
                .isInstanceOf(NotHandedOverException.class)
                .hasMessageContaining("last copy of the topics [orders]");
        node.close();
    }

    @Test
    void closeReportsALossAlsoWhileASlowJournalIsStillClosing() {
        LockingStorage slow = new LockingStorage(disks);
        GossipNode node = cluster.add("n3", spec -> spec.storage(slow));
        Topic<String, String> orders = cluster.topics(SPEC).getLast();
        cluster.advance(ofSeconds(30));
        cluster.partition("n3");
        orders.put("tea", "paid").block();
        slow.latency(ofSeconds(1), cluster.scheduler());

        assertThatThrownBy(node::close)
                .isInstanceOf(NotHandedOverException.class)
                .hasMessageContaining("last copy of the topics [orders]");
        assertThat(slow.isInUse("n3")).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void durableNodeBehindACutHandsOverOrNamesItsDisk(boolean heals) {
        List<Topic<String, String>> copies = cluster.topics(SPEC.durable());
        cluster.advance(ofSeconds(30));
        cluster.cutSilently(List.of("n1"), List.of("n2"));
        cluster.await(copies.get(1).put("tea", "paid"));
        Mono<Void> leave = cluster.node("n2").leave();

        if (heals) {
            cluster.scheduler().schedule(cluster::heal, 8, TimeUnit.SECONDS);
            cluster.await(leave);
            assertThat(copies.get(0).get("tea")).isEqualTo("paid");
        } else {
            assertThatThrownBy(() -> cluster.await(leave))
                    .hasMessageContainingAll("[orders]", "on the disk of this node");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void leaveWaitsForItsSuccessorToOpenATopicThatWasOpenedOnDemand(boolean opens) {
        if (opens) {
            cluster.await(cluster.node("n1").ready());
        } else {
            cluster.advance(ofSeconds(11));
        }
        cluster.node("n1").topic(SPEC).put("tea", "paid").block();
        cluster.advance(ofMinutes(1));
        GossipNode successor = cluster.add("n3");
        cluster.await(successor.ready());

        CompletableFuture<?> leave = cluster.node("n1").leave().toFuture();
        cluster.advance(ofSeconds(8));

        assertThat(leave).isNotDone();
        if (opens) {
            Topic<String, String> late = successor.topic(SPEC);
            cluster.await(Mono.fromFuture(leave));
            assertThat(late.get("tea")).isEqualTo("paid");
        } else {
            assertThatThrownBy(() -> cluster.await(Mono.fromFuture(leave)))
                    .hasMessageContainingAll("[orders]", "n3", "#topics-on-demand");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void leaveWaitsForTheStartOfAMemberThatHasNoTopicYet(boolean opens) {
        cluster.node("n1").topic(SPEC).put("tea", "paid").block();
        cluster.advance(ofMinutes(1));
        GossipNode successor = cluster.add("n3");
        cluster.advance(ofSeconds(1));

        CompletableFuture<?> leave = cluster.node("n1").leave().toFuture();
        cluster.advance(ofSeconds(2));

        assertThat(leave).isNotDone();
        Topic<String, String> opened =
                successor.topic(opens ? SPEC : TopicSpec.of("other", Codec.utf8(), Codec.utf8()));
        assertThat(cluster.runUntil(leave::isDone)).isLessThan(ofSeconds(opens ? 1 : 8));
        assertThat(leave).isCompleted();
        assertThat(opened.containsKey("tea")).isEqualTo(opens);
    }

    @Test
    void nodeThatStartedWithTheOthersLeavesItsOwnTopicAtOnce() {
        cluster.node("n1").topic(SPEC).put("tea", "paid").block();
        cluster.advance(ofMinutes(1));
        CompletableFuture<?> leave = cluster.node("n1").leave().toFuture();

        assertThat(cluster.runUntil(leave::isDone)).isLessThan(ofSeconds(1));
        assertThat(leave).isCompleted();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void seedsThatRestartBesideRunningMembersAreNeverReadyAndEmpty(int restarted) {
        Seeds seeds =
                Seeds.fixed(cluster.node("n1").address(), cluster.node("n2").address());
        cluster.add("n3", node -> node.seeds(seeds));
        cluster.topics(SPEC).getLast().put("tea", "paid").block();
        List<String> names = List.of("n1", "n2").subList(0, restarted);
        cluster.await(cluster.node("n1").leave().then(cluster.node("n2").leave()));
        for (int round = 0; round < 8; round++) {
            cluster.advance(ofSeconds(20 + 3 * round));
            List<Topic<String, String>> copies = names.stream()
                    .map(name ->
                            cluster.restart(name, node -> node.seeds(seeds)).topic(SPEC))
                    .toList();

            copies.forEach(copy -> assertThat(cluster.await(copy.ready().then(Mono.fromSupplier(copy::size))))
                    .isOne());
            names.forEach(name -> cluster.await(cluster.node(name).leave()));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {5, 12, 19, 26})
    void seedsThatRestartAtNewAddressesAreFoundBeforeTheyBeginACluster(int downSeconds) {
        List<Address> listed = new ArrayList<>(List.of(cluster.node("n1").address()));
        Seeds seeds = Seeds.lookedUp("seeds", Mono.fromSupplier(() -> List.copyOf(listed)));
        cluster.add("worker", node -> node.seeds(seeds));
        cluster.topics(SPEC).getLast().put("tea", "paid").block();
        cluster.advance(ofSeconds(30));
        cluster.await(cluster.node("n1").leave().then(cluster.node("n2").leave()));
        cluster.advance(ofSeconds(downSeconds));

        listed.replaceAll(old -> new Address("n3", old.port()));
        listed.add(new Address("n4", listed.getFirst().port()));
        cluster.add("n4", node -> node.seeds(seeds));
        Topic<String, String> copy =
                cluster.add("n3", node -> node.seeds(seeds)).topic(SPEC);

        assertThat(cluster.await(copy.ready().then(Mono.fromSupplier(copy::size))))
                .isOne();
    }

    @Test
    void seedThatHasStartedLateCausesNoFurtherLookups() {
        AtomicInteger lookups = new AtomicInteger();
        Address first = cluster.node("n1").address();
        List<Address> listed = List.of(first, new Address("late", first.port()));
        cluster.add(
                "early",
                node -> node.seeds(
                        Seeds.lookedUp("seeds", Mono.just(listed).doOnNext(_ -> lookups.incrementAndGet()))));
        cluster.advance(ofSeconds(31));
        assertThat(lookups).as("lookups while the seed is down").hasValueGreaterThan(5);
        cluster.add("late");
        cluster.advance(ofMinutes(1));

        lookups.set(0);
        cluster.advance(ofMinutes(5));

        assertThat(lookups).hasValue(10);
    }

    @Test
    void leaveRepeatsTheFailureOfOneWithATimeLimit() {
        cluster.add("n3");
        Topic<String, String> orders = cluster.topics(SPEC).getFirst();
        cluster.advance(ofSeconds(30));
        cluster.pause("n3", ofSeconds(8));
        orders.put("tea", "paid").block();
        GossipNode node = cluster.node("n1");

        assertThatThrownBy(() -> cluster.await(node.leave(ofSeconds(1)))).isInstanceOf(NotHandedOverException.class);
        assertThatThrownBy(() -> cluster.await(node.leave())).isInstanceOf(NotHandedOverException.class);
    }

    @Test
    void nodeWhoseSeedsHaveNoAddressNamesTheSettingOfTheService() {
        GossipNode pod = cluster.add("pod", node -> node.seeds(Seeds.lookedUp("shop-gossip:7400", Mono.empty())));
        cluster.advance(ofSeconds(40));

        assertThat(pod.currentHealth().toString())
                .contains("publishNotReadyAddresses")
                .doesNotContain("bind");
    }

    @Test
    void newNodeWhoseOnlyHolderVanishesDuringTheTransferWaitsAndNamesTheWayOut() {
        cluster.await(cluster.node("n2").leave());
        cluster.node("n1")
                .topic(SPEC)
                .putAll(Flux.range(0, 5_000).map(i -> Map.entry("k" + i, "paid")))
                .block();
        cluster.bandwidth("n1", 200_000).advance(ofSeconds(30));
        GossipNode node = cluster.restart("n2");
        CompletableFuture<?> ready = node.topic(SPEC).ready().toFuture();
        cluster.advance(ofMillis(100));
        cluster.cutSilently(List.of("n1"), List.of("n2"));
        cluster.advance(ofMinutes(10));

        assertThat(ready).isNotDone();
        assertThat(node.currentHealth().toString()).contains("joinUnansweredWithin");
    }

    @Test
    void coldStartWithSlowHandshakesOpensAboutOneConnectionForEachPair() {
        cluster.latency(ofMillis(150), ofMillis(300));
        Seeds seed = Seeds.fixed(cluster.node("n1").address());
        cluster.topics(SPEC);
        for (int number = 3; number <= 16; number++) {
            cluster.add("n" + number, node -> node.seeds(seed)).topic(SPEC);
            cluster.advance(ofMillis(20));
        }
        cluster.runUntil(() ->
                cluster.nodes().stream().allMatch(node -> node.currentMembers().size() == 15));

        long dials = cluster.nodes().stream()
                .mapToLong(node -> cluster.counts(node.id().name()).dials())
                .sum();
        assertThat(dials).isBetween(120L, 132L);
    }
}
