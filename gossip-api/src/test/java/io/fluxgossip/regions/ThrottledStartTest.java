package io.fluxgossip.regions;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.GossipNode;
import io.fluxgossip.MemberEvent;
import io.fluxgossip.Seeds;
import io.fluxgossip.fixtures.TestSeeds;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** New nodes whose first connections were slow get time to answer, and a real failure is still noticed. */
class ThrottledStartTest {

    private static final List<String> NEW_NODES = List.of("a", "b", "c", "d");

    /** The delay in each direction with which a first connection takes 7.2 s, and 5.4 s for the accepting node. */
    private static final Duration THROTTLED = ofMillis(900);

    /** The delay with which a first connection takes 9.6 s, just within the limit of a dial. */
    private static final Duration MORE_THROTTLED = ofMillis(1_200);

    private static final Duration STALL = ofSeconds(6);

    enum Cut {
        SILENT,
        NO_ROUTE,
        /** The majority notices the cut at once, and the holder only by its probes. */
        NO_ROUTE_TO_THE_HOLDER
    }

    @AutoClose
    private final SimulatedCluster cluster = SimulatedCluster.of(1, TestSeeds.one());

    private final List<String> suspected = new ArrayList<>();

    @Test
    void stallAfterSlowFirstConnectionsCausesNoSuspicionAndNoDial() {
        assertThat(startWithDelay(THROTTLED)).isGreaterThan(ofSeconds(5));
        long dials = dials();

        stall("b");

        assertThat(suspected).isEmpty();
        assertThat(dials()).isEqualTo(dials);
    }

    @Test
    void stallOfASeedThatWasSlowToReachCausesNoSuspicion() {
        joinWithDelay("a", THROTTLED);

        stall("n1");

        assertThat(suspected).isEmpty();
    }

    @Test
    void seedDoesNotSuspectANodeThatWasSlowToReachIt() {
        recordSuspicionsOf(cluster.node("n1"));
        joinWithDelay("a", THROTTLED);

        stall("a");

        assertThat(suspected).isEmpty();
    }

    @Test
    void patienceGrowsWithTheTimeOfTheFirstConnection() {
        joinWithDelay("a", MORE_THROTTLED);
        cluster.advance(ofSeconds(8));

        stall("n1");

        assertThat(suspected).isEmpty();
    }

    @Test
    void stallAfterQuickFirstConnectionsIsSuspected() {
        assertThat(startWithDelay(ofMillis(100))).isLessThan(ofSeconds(5));

        stall("b");

        assertThat(suspected).containsOnly("b");
    }

    @Test
    void laterStallIsSuspected() {
        startWithDelay(THROTTLED);
        cluster.advance(ofSeconds(15));

        stall("b");

        assertThat(suspected).containsOnly("b");
    }

    @Test
    void stallOfAnOldMemberIsSuspected() {
        cluster.advance(Duration.ofMinutes(2));
        startWithDelay(THROTTLED);

        stall("n1");

        assertThat(suspected).containsOnly("n1");
    }

    @Test
    void endedProcessIsSuspectedAtOnce() {
        startWithDelay(THROTTLED);

        cluster.hooks().endProcess("b");

        assertThat(cluster.runUntil(() -> suspected.contains("b"))).isLessThan(ofSeconds(3));
    }

    /** Only the holder has had a slow first connection, so the majority declares it failed at the usual pace. */
    @ParameterizedTest
    @EnumSource
    void holderThatIsCutOffStopsBeforeItsSuccessorStarts(Cut cut) {
        List.of("a", "b").forEach(this::start);
        Set<String> running = new HashSet<>();
        List<Set<String>> runningAtStarts = new ArrayList<>();
        for (GossipNode node : cluster.nodes()) {
            String name = node.id().name();
            Runnable onStart = () -> {
                running.add(name);
                runningAtStarts.add(Set.copyOf(running));
            };
            node.singleton("job")
                    .atLeast(2)
                    .run(stop -> stop.doFirst(onStart).doFinally(_ -> running.remove(name)))
                    .subscribe();
        }
        cluster.advance(ofSeconds(20));
        String holder = running.iterator().next();
        List<String> others = Stream.of("n1", "a", "b", "x")
                .filter(name -> !name.equals(holder))
                .toList();
        cluster.latency(List.of(holder), List.of("x"), THROTTLED);
        GossipNode joiner = cluster.add(
                "x",
                spec -> spec.seeds(Seeds.fixed(cluster.node(others.getFirst()).address())));
        assertThat(cluster.runUntil(() -> joiner.currentMembers().size() == 3)).isGreaterThan(ofSeconds(5));

        switch (cut) {
            case SILENT -> cluster.cutSilently(List.of(holder), others);
            case NO_ROUTE -> cluster.partition(holder);
            case NO_ROUTE_TO_THE_HOLDER -> others.forEach(other -> cluster.cut(other, holder));
        }
        cluster.runUntil(() -> runningAtStarts.size() == 2);

        assertThat(runningAtStarts.getLast()).hasSize(1).doesNotContain(holder);
    }

    /** Returns the time until all have met. From then on the delay is short. */
    private Duration startWithDelay(Duration oneWay) {
        setDelay(oneWay);
        for (String name : NEW_NODES) {
            start(name);
            cluster.advance(ofMillis(10));
        }
        Duration time = cluster.runUntil(
                () -> cluster.nodes().stream().map(GossipNode::currentMembers).allMatch(others -> others.size() == 4));
        setDelay(ofMillis(1));
        return time;
    }

    private void joinWithDelay(String name, Duration oneWay) {
        cluster.latency(List.of("n1"), List.of(name), oneWay);
        GossipNode node = start(name);
        assertThat(cluster.runUntil(() -> !node.currentMembers().isEmpty())).isGreaterThan(ofSeconds(5));
        cluster.latency(List.of("n1"), List.of(name), ofMillis(1)).advance(ofSeconds(2));
    }

    private GossipNode start(String name) {
        GossipNode node = cluster.add(name, spec -> spec.seeds(seedsOf(name)));
        recordSuspicionsOf(node);
        return node;
    }

    private void recordSuspicionsOf(GossipNode node) {
        node.members()
                .ofType(MemberEvent.Suspected.class)
                .subscribe(event -> suspected.add(event.member().id().name()));
    }

    private Seeds seedsOf(String name) {
        return Seeds.fixed(cluster.node(name.compareTo("c") < 0 ? "n1" : "a").address());
    }

    /** Delays all pairs except those of a node and its seed, so that each node has a slow first connection. */
    private void setDelay(Duration oneWay) {
        cluster.latency(List.of("n1", "b"), List.of("c", "d"), oneWay);
        cluster.latency(List.of("a"), List.of("b"), oneWay);
    }

    private void stall(String name) {
        cluster.pause(name, STALL);
        cluster.advance(STALL.plusSeconds(2));
    }

    private long dials() {
        return NEW_NODES.stream()
                .mapToLong(name -> cluster.counts(name).dials())
                .sum();
    }
}
