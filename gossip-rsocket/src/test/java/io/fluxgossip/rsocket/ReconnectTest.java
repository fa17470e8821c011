package io.fluxgossip.rsocket;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipMeter;
import io.fluxgossip.GossipNode;
import io.fluxgossip.MemberEvent;
import io.fluxgossip.Seeds;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.Await;
import io.fluxgossip.fixtures.FreePorts;
import io.fluxgossip.model.Detection;
import io.fluxgossip.model.Mode;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;

/** Checks that a lost connection is dialled again, and that one of two duplicate connections is closed. */
class ReconnectTest {

    private static final TopicSpec<String, String> SPEC =
            TopicSpec.of("t", Codec.utf8(), Codec.utf8()).mode(Mode.sync().repairEvery(Duration.ofHours(1)));

    /** Probes are rare, so that their traffic is not mistaken for dialling. */
    private static final Detection SELDOM = Detection.probing().every(Duration.ofHours(1));

    private static final Detection FAST = Detection.probing().every(Duration.ofMillis(50));

    @AutoClose
    private final Cluster cluster = new Cluster();

    @Test
    void aConnectionThatWasCutIsDialledAgainAndWhatWasMissedIsFetched() {
        GossipNode a = cluster.start("a");
        Topic<String, String> here = a.topic(SPEC);
        try (StallingProxy proxy = new StallingProxy(a.address())) {
            Topic<String, String> there = cluster.own(RSocketGossip.cluster("test")
                            .name("b")
                            .seeds(Seeds.fixed(proxy.address().toString()))
                            .startNow(Cluster.LIMIT))
                    .topic(SPEC);
            Cluster.awaitMet(a, "b");
            List<MemberEvent> events = new CopyOnWriteArrayList<>();
            a.members().subscribe(events::add);
            Await.until("joined", () -> events.size() == 1);

            proxy.cut();
            here.put("missed", "1").block(Cluster.LIMIT);
            Await.until("fetched", () -> "1".equals(there.get("missed")));
            assertThat(events).as("a connection is not a member").hasSize(1);
        }
    }

    @Test
    void aNodeThatRestartsUnderItsNameIsKnownAsRestartedAndFetchesWhatItWrote() {
        GossipNode a = cluster.start("a");
        a.topic(SPEC);
        GossipNode b = cluster.start("b");
        b.topic(SPEC).put("mine", "1").block(Cluster.LIMIT);
        Cluster.awaitMet(a, "b");
        Await.until("the write has arrived", () -> "1".equals(a.topic(SPEC).get("mine")));
        Flux<MemberEvent> events = a.members().replay().autoConnect(0);
        events.blockFirst(Cluster.LIMIT); // a subscriber that saw only the next run would get Joined
        b.dispose();
        b.onDispose().block(Cluster.LIMIT);

        GossipNode again = cluster.own(RSocketGossip.cluster("test")
                .name("b")
                .seeds(Seeds.fixed(a.address().toString()))
                .startNow(Cluster.LIMIT));
        assertThat(again.id().generation()).isGreaterThan(b.id().generation());
        Await.until("fetched", () -> "1".equals(again.topic(SPEC).get("mine")));
        events.ofType(MemberEvent.Restarted.class)
                .filter(restarted -> restarted.previous().equals(b.id()))
                .blockFirst(Cluster.LIMIT);
    }

    /** With random node names, this happens at every restart. */
    @Test
    @Tag("long")
    void newNodeAtAddressOfFailedMemberKeepsItsConnection() {
        SimpleMeterRegistry registry = new SimpleMeterRegistry();
        GossipNode a = cluster.start("a", spec -> spec.meters(registry).node(node -> node.detection(FAST)));
        a.topic(SPEC);
        int port = FreePorts.next();
        GossipNode old = cluster.start("old", spec -> spec.bind("127.0.0.1", port));
        Cluster.awaitMet(a, "old");
        old.dispose();
        old.onDispose().block(Cluster.LIMIT);
        cluster.start("new", spec -> spec.bind("127.0.0.1", port));
        Cluster.awaitMet(a, "new");
        Await.until("old has failed", () -> a.currentMembers().size() == 1);
        FunctionCounter lost =
                registry.get(GossipMeter.CONNECTIONS_LOST.meterName()).functionCounter();
        double before = lost.count();
        Flux.interval(Duration.ofSeconds(3)).blockFirst();
        assertThat(lost.count()).isEqualTo(before);
    }

    @Test
    void twoNodesThatDialEachOtherKeepOneConnection() {
        for (int i = 0; i < 10; i++) {
            int portOfA = FreePorts.next();
            int portOfB = FreePorts.next();
            GossipNode a = cluster.own(dialling("a" + i, portOfA, portOfB));
            GossipNode b = cluster.own(dialling("b" + i, portOfB, portOfA));
            Cluster.awaitMet(a, "b" + i);
            Cluster.awaitMet(b, "a" + i);
            Topic<String, String> here = a.topic(SPEC);
            Topic<String, String> there = b.topic(SPEC);
            here.put("k", "1").block(Cluster.LIMIT);
            Await.until("the write has arrived", () -> "1".equals(there.get("k")));
            there.put("k", "2").block(Cluster.LIMIT);
            Await.until("the second write has arrived", () -> "2".equals(here.get("k")));
        }
    }

    private static GossipNode dialling(String name, int port, int seed) {
        return RSocketGossip.cluster("test")
                .name(name)
                .bind("127.0.0.1", port)
                .seeds(Seeds.fixed("127.0.0.1:" + seed))
                .node(spec -> spec.detection(SELDOM))
                .startNow(Cluster.LIMIT);
    }

    /**
     * If the connection that loses the tie-break is closed before its welcome arrives, its node keeps dialling forever.
     */
    @Test
    @Tag("slow")
    void diallingStopsAfterDuplicateConnectionIsClosed() {
        SimpleMeterRegistry registry = new SimpleMeterRegistry();
        int portOfA = FreePorts.next();
        int portOfD = FreePorts.next();
        GossipNode a = cluster.own(dialling("a", portOfA, portOfD));
        GossipNode d = cluster.own(RSocketGossip.cluster("test")
                .name("d")
                .bind("127.0.0.1", portOfD)
                .seeds(Seeds.fixed("127.0.0.1:" + portOfA))
                .node(spec -> spec.detection(SELDOM))
                .meters(registry)
                .startNow(Cluster.LIMIT));
        Cluster.awaitMet(a, "d");
        Cluster.awaitMet(d, "a");
        FunctionCounter sent = registry.get(GossipMeter.BYTES_SENT.meterName()).functionCounter();
        List<Double> samples = Flux.interval(Duration.ofMillis(500))
                .map(tick -> sent.count())
                .buffer(6, 1)
                .filter(window -> window.get(0).equals(window.get(5)))
                .blockFirst(Cluster.LIMIT);
        assertThat(samples).as("three seconds without a byte").isNotNull();
    }
}
