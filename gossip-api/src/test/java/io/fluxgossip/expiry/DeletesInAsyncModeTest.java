package io.fluxgossip.expiry;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.GossipNode;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.TestNodes;
import io.fluxgossip.model.Detection;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.Scope;
import io.fluxgossip.testing.MemoryStorage;
import io.fluxgossip.testing.SimulatedCluster;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A delete reaches all members before it is purged, even if {@code tombstoneTtl} is no longer than the interval. */
class DeletesInAsyncModeTest {

    private static final Duration INTERVAL = ofMinutes(10);
    private static final Mode SLOW = Mode.async(INTERVAL);
    private static final TopicSpec<String, String> SPEC = TestNodes.SPEC.tombstoneTtl(ofMinutes(1));

    @AutoClose
    private final SimulatedCluster cluster = SimulatedCluster.of(8, 1, node -> node.detection(Detection.patient()));

    private final List<Topic<String, String>> topics = new ArrayList<>();

    /** Deletes a key on each member, and lets {@code tombstoneTtl} pass. */
    private void deleteInTheSlowMode(TopicSpec<String, String> spec) {
        topics.addAll(cluster.topics(spec));
        topics.forEach(topic -> topic.put("k" + topics.indexOf(topic), "v").block());
        switchTo(Mode.sync());
        cluster.runUntilConverged();
        switchTo(SLOW);
        topics.forEach(topic -> topic.remove("k" + topics.indexOf(topic)).block());
        cluster.advance(ofMinutes(2));
    }

    private void switchTo(Mode mode) {
        topics.get(0).switchTo(mode, Scope.CLUSTER).block();
        cluster.advance(ofSeconds(5));
    }

    private void expectNoKeysAfter(Duration time) {
        cluster.advance(time);
        assertThat(topics).map(Topic::size).containsOnly(0);
    }

    @Test
    void deletedKeysDisappearEverywhere() {
        deleteInTheSlowMode(SPEC);

        expectNoKeysAfter(INTERVAL.multipliedBy(6));
    }

    @Test
    @Tag("slow")
    void switchToAFasterModePurgesNoDeleteBeforeItHasSpread() {
        deleteInTheSlowMode(SPEC);

        switchTo(Mode.async(ofSeconds(5)));

        expectNoKeysAfter(ofSeconds(30));
    }

    @Test
    @Tag("slow")
    void newMemberWhoseSpecHasAFasterModePurgesNoDeleteEarly() {
        deleteInTheSlowMode(SPEC);

        topics.add(cluster.add("new").topic(SPEC));

        expectNoKeysAfter(INTERVAL.multipliedBy(6));
    }

    @Test
    void durableTopicThatIsOpenedAfterASwitchKeepsItsRestoredDeletes() {
        TopicSpec<String, String> spec = SPEC.durable();
        MemoryStorage disk = new MemoryStorage(1);
        topics.add(cluster.add("durable", node -> node.storage(disk)).topic(spec));
        switchTo(SLOW);
        topics.get(0).remove("k").block();
        cluster.advance(ofSeconds(5));
        cluster.crash("durable");
        cluster.advance(ofMinutes(2));
        MeterRegistry meters = new SimpleMeterRegistry();
        GossipNode restarted =
                cluster.restart("durable", node -> node.storage(disk).meters(meters));
        cluster.advance(ofSeconds(5));

        restarted.topic(spec);
        cluster.advance(ofSeconds(5));

        assertThat(meters.get("flux.gossip.tombstones")
                        .tag("topic", spec.name())
                        .gauge()
                        .value())
                .isOne();
    }
}
