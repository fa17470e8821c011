package io.fluxgossip.lifecycle;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Change;
import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Health;
import io.fluxgossip.NodeSpec;
import io.fluxgossip.Seeds;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.Watch;
import io.fluxgossip.fixtures.LogLines;
import io.fluxgossip.model.Address;
import io.fluxgossip.model.Mode;
import io.fluxgossip.storm.SampleSize;
import io.fluxgossip.testing.MemoryStorage;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;

/** Each start of the manual ends, or its log names the setting that ends it. No start is ready without the state. */
class StartsTest {

    private static final TopicSpec<String, String> FLAGS = TopicSpec.of("flags", Codec.utf8(), Codec.utf8());
    private static final String WAY_OUT = "fluxgossip.join-unanswered-timeout";

    /** Its node n1 takes no part unless it is named as a seed, and opens no topic. */
    @AutoClose
    private final SimulatedCluster cluster = SimulatedCluster.of(1, 1);

    @AutoClose
    private final LogLines log = new LogLines();

    private static UnaryOperator<NodeSpec> seeds(String... names) {
        return node -> node.seeds(
                Seeds.fixed(Stream.of(names).map(name -> new Address(name, 1)).toArray(Address[]::new)));
    }

    private GossipNode start(String name, UnaryOperator<NodeSpec> settings) {
        GossipNode node = cluster.add(name, settings);
        node.topic(FLAGS);
        return node;
    }

    private void losePower(String name) {
        cluster.hooks().losePower(name);
    }

    /** Adds a machine that has lost power, or whose name does not resolve yet. */
    private void addSilentMachine(String name) {
        cluster.add(name, node -> node.seeds(Seeds.none()));
        losePower(name);
    }

    private boolean isReadyWithin(Duration time, GossipNode... nodes) {
        List<CompletableFuture<Void>> ready =
                Stream.of(nodes).map(node -> node.ready().toFuture()).toList();
        cluster.advance(time);
        return ready.stream().allMatch(each -> each.isDone() && !each.isCompletedExceptionally());
    }

    private void assertWaitsAndNames(GossipNode node, String words) {
        assertThat(isReadyWithin(ofMinutes(SampleSize.of(6, 60)), node)).isFalse();
        assertThat(node.currentHealth().reasons()).anyMatch(reason -> reason.contains(words));
        assertThat(log.warnings()).anyMatch(line -> line.startsWith(node.id().name()) && line.contains(words));
    }

    private void startHolder(String name, UnaryOperator<NodeSpec> settings) {
        start(name, settings).topic(FLAGS).put("sale", "on").block();
        cluster.advance(ofSeconds(20));
    }

    @Test
    void firstDeploymentWhoseInstancesStartTogetherIsReadyAfterTheTimeForJoining() {
        UnaryOperator<NodeSpec> all = seeds("a", "b", "c");

        assertThat(isReadyWithin(ofSeconds(11), start("a", all), start("b", all), start("c", all)))
                .isTrue();
    }

    @Test
    void orderedStatefulSetWithALookupStartsPodByPod() {
        assertThat(isReadyWithin(ofSeconds(11), start("shop-0", seeds("shop-0"))))
                .isTrue();
        assertThat(isReadyWithin(ofSeconds(1), start("shop-1", seeds("shop-0", "shop-1"))))
                .isTrue();
    }

    @Test
    void orderedStatefulSetThatListsPodsWhichDoNotExistYetNamesTheWayOut() {
        addSilentMachine("shop-1");

        assertWaitsAndNames(start("shop-0", seeds("shop-0", "shop-1")), WAY_OUT);
        cluster.crash("shop-0");
        GossipNode again = cluster.restart(
                "shop-0", node -> seeds("shop-0", "shop-1").apply(node).joinUnansweredWithin(ofSeconds(10)));
        again.topic(FLAGS);
        assertThat(isReadyWithin(ofSeconds(11), again)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 5, 600})
    void composeIsReadyWhenItsSecondServiceHasStarted(int laterSeconds) {
        addSilentMachine("b");
        GossipNode a = start("a", seeds("a", "b"));
        cluster.advance(ofSeconds(laterSeconds));
        GossipNode b = cluster.restart("b", seeds("a", "b"));
        b.topic(FLAGS);

        assertThat(isReadyWithin(ofSeconds(11), a, b)).isTrue();
    }

    @Test
    void oneOfTwoMachinesBeginsIfNothingListensOnTheOther() {
        assertThat(isReadyWithin(ofSeconds(11), start("a", seeds("a", "b")))).isTrue();
    }

    @Test
    void oneOfTwoMachinesWithAStoreGoesOnTwoMinutesAfterAPowerFailure() {
        MemoryStorage disks = new MemoryStorage(1);
        UnaryOperator<NodeSpec> settings = node -> seeds("a", "b").apply(node).storage(disks);
        cluster.add("b", settings).topic(FLAGS.durable());
        cluster.add("a", settings).topic(FLAGS.durable()).put("sale", "on").subscribe();
        cluster.advance(ofMinutes(1));
        Stream.of("a", "b").forEach(this::losePower);

        GossipNode a = cluster.restart("a", settings);
        Topic<String, String> flags = a.topic(FLAGS.durable());

        assertThat(isReadyWithin(ofSeconds(110), a)).isFalse();
        assertThat(log.warnings()).anyMatch(line -> line.contains("begins a cluster when it has waited 120 s"));
        assertThat(isReadyWithin(ofSeconds(15), a)).isTrue();
        assertThat(flags.get("sale")).isEqualTo("on");
    }

    @Test
    void nodeWhoseSeedsAreAllClosedWaitsSinceThePortMayBeWrong() {
        assertWaitsAndNames(start("a", seeds("closed-1", "closed-2")), "as one of its seeds");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 11})
    void joinWithinDoesNotEndTheWaitForSilentSeeds(int withinSeconds) {
        addSilentMachine("b");

        assertWaitsAndNames(
                start("a", node -> seeds("a", "b").apply(node).joinWithin(ofSeconds(withinSeconds))), WAY_OUT);
    }

    @ParameterizedTest
    @CsvSource({"1, 0", "1, 20", "1, 400", "2, 0", "2, 20", "2, 400"})
    void restartedSeedsAreReadyOnlyWithTheStateOfARunningMember(int seedCount, int downSeconds) {
        List<String> names = List.of("a", "b").subList(0, seedCount);
        UnaryOperator<NodeSpec> settings =
                node -> seeds(names.toArray(String[]::new)).apply(seedCount == 2 ? node.expectedMembers(2) : node);
        names.forEach(name -> start(name, settings));
        startHolder("c", settings);
        names.forEach(name -> cluster.await(cluster.node(name).leave()));
        cluster.advance(ofSeconds(downSeconds));

        List<Topic<String, String>> restarted = names.stream()
                .map(name -> cluster.restart(name, settings).topic(FLAGS))
                .toList();

        assertThat(cluster.await(restarted.getFirst().putIfAbsent("sale", "off")))
                .isEqualTo("on");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void absenceAndCaughtUpWaitForReadinessWhileHeldValuesComeAtOnce(boolean isAsync) {
        TopicSpec<String, String> spec = isAsync ? FLAGS.mode(Mode.async(ofMinutes(1))) : FLAGS;
        cluster.node("n1").topic(spec).put("sale", "on").block();
        Topic<String, String> flags = cluster.add("a", seeds("n1")).topic(spec);
        cluster.cutSilently(List.of("a"), List.of("n1"));
        List<String> seen = new ArrayList<>();
        Stream.of("sale", "mine", "none")
                .forEach(key -> flags.value(key)
                        .subscribe(
                                value -> seen.add(key + value.map("="::concat).orElse(" is absent"))));
        List<String> all = keysOf(flags.changes());
        List<String> watched = keysOf(flags.changes(Watch.prefix("s")));

        flags.put("mine", "1").block();
        cluster.advance(ofSeconds(5));
        assertThat(seen).containsExactly("mine=1");
        assertThat(all).containsExactly("mine");

        cluster.heal();
        cluster.advance(ofSeconds(20));
        assertThat(seen).containsExactly("mine=1", "sale=on", "none is absent");
        assertThat(all).containsExactly("mine", "sale", "caught up");
        assertThat(watched).containsExactly("sale", "caught up");
    }

    private static List<String> keysOf(Flux<Change<String, String>> changes) {
        List<String> keys = new ArrayList<>();
        changes.subscribe(change ->
                keys.add(change instanceof Change.Put<String, String> put ? put.key() : "caught up"));
        return keys;
    }

    @Test
    void oneExpectedMemberAsksItsSeedsFirst() {
        startHolder("old", seeds("old"));
        cluster.latency(Duration.ofMillis(300));
        Topic<String, String> flags = start(
                        "a", node -> seeds("a", "old").apply(node).expectedMembers(1))
                .topic(FLAGS);

        assertThat(flags.putIfAbsent("sale", "off").block()).isEqualTo("on");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void topicWaitsWhileItsOnlyHolderIsOutOfReach(int newNodes) {
        startHolder("old", seeds("n1"));
        List<String> names = List.of("a", "b").subList(0, newNodes);
        names.forEach(name -> start(name, seeds("n1")));
        cluster.cutSilently(names, List.of("old"));
        GossipNode a = cluster.node("a");

        assertWaitsAndNames(a, "topic 'flags' is not ready: only members that this node does not reach");
        cluster.heal();
        assertThat(isReadyWithin(ofSeconds(60), a)).isTrue();
        assertThat(a.topic(FLAGS).get("sale")).isEqualTo("on");
        assertThat(a.currentHealth().state()).isEqualTo(Health.State.UP);
    }

    @Test
    void topicIsReadyWhenItsOnlyHolderHasFailed() {
        startHolder("old", seeds("n1"));
        GossipNode a = start("a", seeds("n1"));
        losePower("old");

        assertThat(isReadyWithin(ofSeconds(40), a)).isTrue();
    }

    @Test
    void topicIsReadyWithTheStateOfOneReadyHolderAlthoughAnotherIsOutOfReach() {
        startHolder("near", seeds("n1"));
        startHolder("far", seeds("n1"));
        GossipNode a = start("a", seeds("n1"));
        cluster.cutSilently(List.of("a"), List.of("far"));

        assertThat(isReadyWithin(ofSeconds(12), a)).isTrue();
        assertThat(a.topic(FLAGS).get("sale")).isEqualTo("on");
    }

    @Test
    @Tag("slow")
    void largeClusterWithoutCallersBecomesReadyWithoutAllDiallingOneMember() {
        List<String> names = IntStream.range(0, 50).mapToObj(i -> "m" + i).toList();
        for (String name : names) {
            start(name, seeds("m0", "m1", "m2"));
            cluster.advance(Duration.ofMillis(20));
        }

        cluster.advance(ofSeconds(100));

        assertThat(names).allMatch(name -> cluster.counts(name).connections() <= 25);
        assertThat(isReadyWithin(
                        Duration.ZERO, names.stream().map(cluster::node).toArray(GossipNode[]::new)))
                .isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 5})
    void nodesAreReadyWhenOneThatHasStartedWithThemHasFallenSilentAndFailed(int silentAfterSeconds) {
        for (String name : List.of("c", "a", "b")) {
            cluster.add(name, seeds("a", "b", "c"));
            cluster.advance(Duration.ofMillis(500));
        }
        cluster.advance(ofSeconds(silentAfterSeconds));
        losePower("c");
        Stream.of("a", "b").forEach(name -> cluster.node(name).topic(FLAGS));

        assertThat(isReadyWithin(ofSeconds(40), cluster.node("a"), cluster.node("b")))
                .isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void restartedNodesWaitForAnOlderMemberThatHasFallenSilentOnlyWithoutAStore(boolean isStored) {
        MemoryStorage disks = new MemoryStorage(1);
        TopicSpec<String, String> flags = isStored ? FLAGS.durable() : FLAGS;
        UnaryOperator<NodeSpec> settings =
                node -> seeds("a", "b", "old").apply(node).storage(disks);
        Stream.of("old", "a", "b").forEach(name -> cluster.add(name, settings).topic(flags));
        cluster.node("old").topic(flags).put("sale", "on").subscribe();
        cluster.advance(ofMinutes(1));
        Stream.of("a", "b").forEach(cluster::crash);
        Stream.of("a", "b").forEach(name -> cluster.restart(name, settings));
        cluster.advance(ofSeconds(3));
        cluster.cutSilently(List.of("a", "b"), List.of("old"));
        Stream.of("a", "b").forEach(name -> cluster.node(name).topic(flags));

        assertThat(isReadyWithin(ofMinutes(5), cluster.node("a"), cluster.node("b")))
                .isEqualTo(isStored);
        assertThat(cluster.node("a").topic(flags).containsKey("sale")).isEqualTo(isStored);
    }
}
