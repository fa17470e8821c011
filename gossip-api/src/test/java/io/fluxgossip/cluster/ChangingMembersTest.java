package io.fluxgossip.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.MemberEvent;
import io.fluxgossip.Seeds;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.Distances;
import io.fluxgossip.model.MemberStatus;
import io.fluxgossip.model.Mode;
import io.fluxgossip.storm.SampleSize;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Joins, departures and cuts cost little, and a cluster whose pairs are mostly unconnected still does its work. */
@Tag("slow")
@Tag("virtual-time")
class ChangingMembersTest {

    private static final TopicSpec<String, String> PRICES = TopicSpec.of("prices", Codec.utf8(), Codec.utf8());
    private static final int MAX_LINKS = 16;

    /** More members than twice {@link #MAX_LINKS}, so that each is connected to its neighbours only. */
    private static final int LARGE = SampleSize.of(40, 50);

    @AutoClose
    private SimulatedCluster cluster = SimulatedCluster.of(1, 1);

    /** Starts a cluster, and waits until the connections of its start have closed. */
    private void start(int nodes) {
        cluster.close();
        cluster = SimulatedCluster.of(nodes, 1).latency(Duration.ofMillis(1));
        cluster.topics(PRICES);
        cluster.advance(Duration.ofSeconds(100));
    }

    private static List<String> names(List<GossipNode> nodes) {
        return nodes.stream().map(node -> node.id().name()).toList();
    }

    private long total(ToLongFunction<SimulatedCluster.Counts> count) {
        return names(cluster.nodes()).stream()
                .map(cluster::counts)
                .mapToLong(count)
                .sum();
    }

    private boolean allAreAlive() {
        int others = cluster.nodes().size() - 1;
        return cluster.nodes().stream()
                .map(GossipNode::currentMembers)
                .allMatch(members -> members.size() == others
                        && members.stream().allMatch(member -> member.state() == MemberStatus.ALIVE));
    }

    /** Cuts the first nodes off from the others, and returns the others. */
    private List<GossipNode> cutOff(int count, boolean isSilent) {
        List<GossipNode> rest = cluster.nodes().subList(count, cluster.nodes().size());
        List<String> lost = names(cluster.nodes().subList(0, count));
        Distances.cut(cluster, lost, names(rest), isSilent);
        return rest;
    }

    /** Collects the events in which one of these nodes suspects another one of them. */
    private static List<MemberEvent> suspicionsAmong(List<GossipNode> nodes) {
        List<MemberEvent> suspicions = new ArrayList<>();
        List<String> names = names(nodes);
        nodes.forEach(node -> node.members()
                .ofType(MemberEvent.Suspected.class)
                .filter(event -> names.contains(event.member().id().name()))
                .subscribe(suspicions::add));
        return suspicions;
    }

    private Duration delayOfAWrite(String key) {
        List<Topic<String, String>> topics = cluster.topics(PRICES);
        topics.get(0).put(key, "1").subscribe();
        Duration waited = Duration.ZERO;
        while (!topics.stream().allMatch(topic -> topic.containsKey(key)) && waited.toSeconds() < 10) {
            cluster.advance(Duration.ofMillis(1));
            waited = waited.plusMillis(1);
        }
        cluster.advance(Duration.ofSeconds(1));
        return waited;
    }

    @Test
    void idleNodeOfALargeClusterHasAboutMaxLinksConnections() {
        start(LARGE);
        assertThat(cluster.nodes())
                .allSatisfy(node -> assertThat(cluster.counts(node.id().name()).connections())
                        .isBetween(MAX_LINKS / 2, MAX_LINKS + 6));
    }

    @ParameterizedTest
    @CsvSource({
        "3, 8, false",
        "3, 8, true",
        "10, 3, false",
        "10, 8, true",
        "10, 120, false",
        "36, 8, false",
        "36, 20, true",
        "36, 120, true"
    })
    void nodeThatWasCutOffAccusesNoMemberAndIsBackSoon(int nodes, int seconds, boolean isSilent) {
        start(nodes);
        long dials = total(SimulatedCluster.Counts::dials);
        List<MemberEvent> suspicions = suspicionsAmong(cutOff(1, isSilent));
        cluster.advance(Duration.ofSeconds(seconds));
        cluster.heal();

        assertThat(cluster.runUntil(this::allAreAlive)).isLessThan(Duration.ofSeconds(10));
        cluster.advance(Duration.ofSeconds(30));
        assertThat(suspicions).isEmpty();
        assertThat(total(SimulatedCluster.Counts::dials) - dials).isLessThan(3L * nodes);
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 8})
    void zoneThatIsBackBeforeItHasFailedSpreadsFewOfItsAccusations(int seconds) {
        start(LARGE);
        List<MemberEvent> suspicions = suspicionsAmong(cutOff(LARGE / 3, /* isSilent= */ false));
        cluster.advance(Duration.ofSeconds(seconds));
        cluster.heal();

        assertThat(cluster.runUntil(this::allAreAlive)).isLessThan(Duration.ofSeconds(15));
        cluster.advance(Duration.ofSeconds(30));
        assertThat(suspicions).hasSizeLessThan(2 * LARGE);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void memberThatOnlyOneOtherReachesDoesNotFail(boolean isSilent) {
        start(30);
        List<GossipNode> others = cluster.nodes().subList(2, 30);
        List<MemberEvent> failures = new ArrayList<>();
        others.forEach(node -> node.members().ofType(MemberEvent.Failed.class).subscribe(failures::add));
        Distances.cut(cluster, List.of("n1"), names(others), isSilent);

        cluster.advance(Duration.ofMinutes(2));

        assertThat(failures).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"10, 2", "10, 5", "36, 2", "36, 12"})
    @Tag("long")
    void healedPartitionCausesNoSuspicionsWithinASide(int nodes, int lost) {
        start(nodes);
        List<MemberEvent> suspicions = suspicionsAmong(cutOff(lost, /* isSilent= */ false));
        cluster.advance(Duration.ofMinutes(SampleSize.of(2, 3)));
        cluster.heal();

        assertThat(cluster.runUntil(this::allAreAlive)).isLessThan(Duration.ofSeconds(10));
        cluster.advance(Duration.ofSeconds(30));
        assertThat(suspicions).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 5, 30, 50})
    void nodeThatSilentlyLosesAllMembersIsAloneWithin45Seconds(int nodes) {
        start(nodes);
        cutOff(1, /* isSilent= */ true);
        GossipNode lost = cluster.nodes().get(0);
        assertThat(cluster.runUntil(() -> lost.currentMembers().isEmpty()))
                .isBetween(Duration.ofSeconds(17), Duration.ofSeconds(45));
    }

    @Test
    void memberThatCrashesWhileAllNodesAreIsolatedIsFoundAfterwards() {
        start(LARGE);
        List<String> all = names(cluster.nodes());
        cluster.partition(all.stream().map(List::of).toList());
        cluster.advance(Duration.ofSeconds(6));
        cluster.crash(all.get(7));
        cluster.heal();
        assertThat(cluster.runUntil(this::allAreAlive)).isLessThan(Duration.ofSeconds(45));
    }

    @Test
    void firstWriteAfterAJoinOrALeaveNeedsNoRepair() {
        start(LARGE);
        for (int i = 0; i < SampleSize.of(5, 10); i++) {
            cluster.add("new-" + i).topic(PRICES);
            cluster.advance(Duration.ofSeconds(5));
            assertThat(delayOfAWrite("joined-" + i)).isLessThan(Duration.ofMillis(20));
            cluster.nodes().get(1).leave().subscribe();
            cluster.advance(Duration.ofSeconds(10));
            assertThat(delayOfAWrite("left-" + i)).isLessThan(Duration.ofMillis(20));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 6})
    void fewHoldersOfAnAsyncTopicFindEachOtherInALargeCluster(int holders) {
        start(LARGE);
        TopicSpec<String, String> rare =
                TopicSpec.of("rare", Codec.utf8(), Codec.utf8()).mode(Mode.async(Duration.ofSeconds(1)));
        List<Topic<String, String>> topics = IntStream.range(0, holders)
                .mapToObj(i -> cluster.nodes().get(7 * i).topic(rare))
                .toList();
        cluster.advance(Duration.ofMinutes(2));
        for (int i = 0; i < holders; i++) {
            String key = "key-" + i;
            topics.get(i).put(key, "1").subscribe();
            assertThat(cluster.runUntil(() -> topics.stream().allMatch(topic -> topic.containsKey(key))))
                    .isLessThan(Duration.ofSeconds(30));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 10, 50})
    void deadSeedIsDialledAtARateThatDoesNotGrowWithTheCluster(int nodes) {
        start(nodes);
        cluster.crash(cluster.nodes().get(0).id().name());
        cluster.advance(Duration.ofMinutes(1));
        long before = total(SimulatedCluster.Counts::failedDials);
        int minutes = SampleSize.of(2, 5);
        cluster.advance(Duration.ofMinutes(minutes));
        assertThat((total(SimulatedCluster.Counts::failedDials) - before) / minutes)
                .isBetween(20L, 360L);
    }

    @Test
    void nodeThatCrashesDuringItsJoinIsGivenUpByTheFewThatKnowIt() {
        start(LARGE);
        for (int i = 0; i < SampleSize.of(6, 18); i++) {
            int millis = 1 + i % 6;
            cluster.add("short-" + i, spec -> spec.seeds(Seeds.fixed("n1:1")));
            cluster.advance(Duration.ofMillis(millis));
            cluster.crash("short-" + i);
            cluster.advance(Duration.ofSeconds(40));
            assertThat(allAreAlive()).as("after %d ms", millis).isTrue();
        }
    }

    @Test
    void nodeThatWasCutOffGetsBackAMemberToWhichItCannotConnect() {
        start(5);
        cluster.partition("n1");
        cluster.advance(Duration.ofSeconds(60));
        cluster.heal();
        cluster.cut(List.of("n1"), List.of("n2"));
        cluster.advance(Duration.ofSeconds(60));
        assertThat(cluster.nodes())
                .allSatisfy(node -> assertThat(node.currentMembers()).hasSize(4));
    }

    @Test
    void newNodeAndAMemberThatCannotConnectFindEachOtherThroughTheOthers() {
        start(3);
        cluster.add("new", spec -> spec.seeds(Seeds.fixed("n1:1")));
        cluster.cut(List.of("new"), List.of("n2"));
        cluster.advance(Duration.ofSeconds(20));
        assertThat(cluster.nodes())
                .allSatisfy(node -> assertThat(node.currentMembers()).hasSize(3));
    }
}
