package io.fluxgossip.expiry;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.TestNodes;
import io.fluxgossip.model.Detection;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.Scope;
import io.fluxgossip.testing.SimulatedCluster;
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
}
