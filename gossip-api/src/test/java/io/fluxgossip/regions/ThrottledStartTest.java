package io.fluxgossip.regions;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.MemberEvent;
import io.fluxgossip.Put;
import io.fluxgossip.Seeds;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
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
import org.junit.jupiter.params.provider.ValueSource;

/** New nodes whose first connections were slow are dialled less, and a real failure is noticed as soon as ever. */
class ThrottledStartTest {

    private static final TopicSpec<String, String> PRESENCE = TopicSpec.of("presence", Codec.utf8(), Codec.utf8());
    private static final List<String> MEMBERS = List.of("a", "b", "c", "d");

    /** The delay in each direction with which a first connection takes 7.2 s, and 5.4 s for the accepting node. */
    private static final Duration THROTTLED = ofMillis(900);

    private static final Duration SLOW = ofSeconds(5);

    private static final Duration DIAL_TIMEOUT = ofSeconds(10);

    /** A pause that outlasts the timeout of an exchange, but causes no suspicion. */
    private static final Duration STALL = ofMillis(4_400);

    /** How the holder of a singleton loses the other members. */
    enum Cut {
        SILENT,
        NO_ROUTE,
        /** The majority notices the cut at once, and the holder only by its probes. */
        NO_ROUTE_TO_THE_HOLDER
    }

    @AutoClose
    private final SimulatedCluster cluster = SimulatedCluster.of(1, TestSeeds.one());

    private final List<String> suspected = new ArrayList<>();

    @ParameterizedTest
    @ValueSource(strings = {"n1", "a"})
    void stallOfEitherSideAfterASlowFirstConnectionCausesNoDial(String stalled) {
        assertThat(join("a", THROTTLED)).isGreaterThan(SLOW);

        assertThat(dialsDuringStallOf(stalled)).isZero();
    }

    @Test
    void stallAfterAQuickFirstConnectionCausesADial() {
        assertThat(join("a", ofMillis(100))).isLessThan(SLOW);

        assertThat(dialsDuringStallOf("a")).isPositive();
    }

    @Test
    void laterStallCausesADial() {
        assertThat(join("a", THROTTLED)).isGreaterThan(SLOW);
        cluster.advance(ofSeconds(15));

        assertThat(dialsDuringStallOf("a")).isPositive();
    }

    /** Readiness and handovers wait only a limited time for unmet members, so no dial may wait for another one. */
    @Test
    void nodeThatWasSlowToReachItsSeedIsReadyWithTheOwnedValuesOfAllMembersThatAnswer() {
        MEMBERS.forEach(name -> join(name, ofMillis(1)));
        for (String name : MEMBERS) {
            cluster.await(cluster.node(name).topic(PRESENCE).put(name, "here", Put.owned()));
        }
        cluster.advance(ofSeconds(2));
        cluster.latency(List.of("n1"), List.of("x"), THROTTLED);
        Topic<String, String> presence = start("x").topic(PRESENCE);
        cluster.cutSilently(List.of("x"), List.of("d"));
        assertThat(cluster.runUntil(() -> !cluster.node("x").currentMembers().isEmpty()))
                .isGreaterThan(SLOW);

        cluster.await(presence.ready());

        assertThat(presence.snapshot()).containsKeys("a", "b", "c");
    }

    @Test
    void nodeThatWasSlowToReachItsSeedDialsAllMembersAtOnce() {
        MEMBERS.forEach(name -> join(name, ofMillis(1)));
        cluster.advance(ofSeconds(2));
        cluster.latency(MEMBERS, List.of("x"), ofMillis(100));
        assertThat(join("x", THROTTLED)).isGreaterThan(SLOW);
        long dials = cluster.counts("x").dials();

        cluster.runUntil(() -> cluster.node("x").currentMembers().size() > 1);

        assertThat(cluster.counts("x").dials()).isEqualTo(dials + MEMBERS.size());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void memberWaitsLongerForTheDialOfANewNodeAfterASlowFirstConnection(boolean wasSlow) {
        join("a", ofMillis(1));
        cluster.advance(ofSeconds(2));
        assertThat(join("b", wasSlow ? ofMillis(1_200) : ofMillis(1)).compareTo(SLOW) > 0)
                .isEqualTo(wasSlow);
        cluster.advance(ofMillis(500));

        cluster.add("x", spec -> spec.seeds(Seeds.fixed(cluster.node("a").address())));
        cluster.cutSilently("x", "n1");
        Duration time = cluster.runUntil(() -> cluster.counts("n1").failedDials() > 0);

        Duration waited = time.minus(DIAL_TIMEOUT);
        assertThat(waited).isCloseTo(ofSeconds(wasSlow ? 14 : 10), ofSeconds(1));
    }

    @Test
    void silentMemberIsSuspectedAsSoonAsWithoutSlowConnections() {
        assertThat(join("b", THROTTLED)).isGreaterThan(SLOW);

        cluster.pause("n1", ofSeconds(20));

        assertThat(cluster.runUntil(() -> suspected.contains("n1"))).isLessThan(ofSeconds(8));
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

    /** Returns the time until a new node has met its seed. From then on the delay is short. */
    private Duration join(String name, Duration oneWay) {
        cluster.latency(List.of("n1"), List.of(name), oneWay);
        GossipNode node = start(name);
        Duration time = cluster.runUntil(() -> !node.currentMembers().isEmpty());
        cluster.latency(List.of("n1"), List.of(name), ofMillis(1));
        return time;
    }

    private GossipNode start(String name) {
        GossipNode node = cluster.add(
                name, spec -> spec.seeds(Seeds.fixed(cluster.node("n1").address())));
        node.members()
                .ofType(MemberEvent.Suspected.class)
                .subscribe(event -> suspected.add(event.member().id().name()));
        return node;
    }

    private long dialsDuringStallOf(String name) {
        cluster.advance(ofSeconds(3));
        long before = dials();
        cluster.pause(name, STALL);
        cluster.advance(STALL.plusSeconds(2));
        assertThat(suspected).isEmpty();
        return dials() - before;
    }

    private long dials() {
        return cluster.nodes().stream()
                .mapToLong(node -> cluster.counts(node.id().name()).dials())
                .sum();
    }
}
