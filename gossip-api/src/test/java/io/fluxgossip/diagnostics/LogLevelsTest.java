package io.fluxgossip.diagnostics;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Seeds;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.LogLines;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.Scope;
import io.fluxgossip.testing.SimulatedCluster;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;

/** A warning needs a person. Instances that start and stop need none. */
class LogLevelsTest {

    private static final TopicSpec<String, String> FLAGS = TopicSpec.of("flags", Codec.utf8(), Codec.utf8());

    @AutoClose
    private final LogLines log = LogLines.ofAllLevels();

    @AutoClose
    private SimulatedCluster cluster = SimulatedCluster.of(1, 1);

    private Topic<String, String> start(int nodes) {
        cluster.close();
        cluster = SimulatedCluster.of(nodes, 42);
        Topic<String, String> first = cluster.topics(FLAGS).get(0);
        first.put("sale", "on").subscribe();
        cluster.advance(ofSeconds(5));
        return first;
    }

    private void leave(String name) {
        cluster.runUntil(cluster.node(name).leave().toFuture()::isDone);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 8})
    @Tag("slow")
    void rollingUpdateLogsNoWarning(int nodes) {
        start(nodes);
        for (int old = 1; old <= nodes; old++) {
            cluster.runUntil(cluster.add("new" + old).topic(FLAGS).ready().toFuture()::isDone);
            leave("n" + old);
            cluster.advance(ofSeconds(2));
        }
        cluster.advance(ofMinutes(3));

        assertThat(log.warnings()).isEmpty();
    }

    @Test
    void zonesThatStayUnusedForAMinuteAreOneWarningWithTheReason() {
        start(1);
        GossipNode zoned = cluster.add("zoned", node -> node.zone("a"));
        zoned.topic(FLAGS);
        Stream.of("b", "c").forEach(name -> zoned.topic(TopicSpec.of(name, Codec.utf8(), Codec.utf8())));

        cluster.advance(ofSeconds(59));
        assertThat(log.warnings()).isEmpty();

        cluster.advance(ofMinutes(10));
        assertThat(log.warnings())
                .singleElement()
                .asString()
                .contains("does not use zones for topic 'flags'", "member n1 has no zone");
    }

    @ParameterizedTest
    @CsvSource({"3, 0", "4, 4"})
    @Tag("slow")
    void zoneWithTooManyHoldersIsAWarning(int holders, int warnings) {
        cluster.close();
        cluster = SimulatedCluster.of(holders, 42, node -> node.zone("a").maxLinks(1));
        cluster.topics(FLAGS);

        cluster.advance(ofMinutes(3));

        assertThat(log.count("zone 'a' has 4 holders, limit 3 (maxLinks)")).isEqualTo(warnings);
        assertThat(log.warnings()).hasSize(warnings);
    }

    @Test
    void stopOfOneOfTwoInstancesLogsNoWarning() {
        start(2);
        leave("n1");
        cluster.advance(ofMinutes(5));

        assertThat(log.warnings()).isEmpty();
    }

    @Test
    void failedMemberIsOneWarningOnEachSurvivor() {
        start(3);
        cluster.crash("n3");
        cluster.advance(ofMinutes(2));

        assertThat(log.warnings()).hasSize(2).allMatch(line -> line.contains("n3") && line.contains("has failed"));
    }

    @Test
    void seedThatKeepsANodeFromJoiningIsAWarningAfterHalfAMinute() {
        start(1);
        cluster.add("late", spec -> spec.seeds(Seeds.fixed("nowhere:1")).expectedMembers(2));
        cluster.advance(ofSeconds(25));
        assertThat(log.warnings()).isEmpty();

        cluster.advance(ofMinutes(2));
        assertThat(log.warnings())
                .satisfiesExactlyInAnyOrder(
                        line -> assertThat(line).contains("cannot connect to nowhere:1"),
                        line -> assertThat(line).contains("late@", " is not ready", "fluxgossip.expected-members"));
    }

    @ParameterizedTest
    @CsvSource({"typo:1, 1", "'late:1,typo:1', 1", "late:1, 0"})
    void nodeThatBeginsAClusterWarnsOfItsOtherSeeds(String seeds, int warnings) {
        start(1);
        cluster.add("typo");
        cluster.advance(ofSeconds(1));
        leave("typo");
        cluster.add(
                "late", spec -> spec.seeds(Seeds.fixed(seeds.split(",", -1))).joinUnansweredWithin(ofSeconds(10)));
        cluster.advance(ofMinutes(5));

        assertThat(log.warnings()).hasSize(warnings).allMatch(line -> line.contains("cannot connect to typo:1"));
    }

    @Test
    void lastInstanceWarnsOfTheLastCopyIfItHasHadMembers() {
        start(2);
        leave("n1");
        leave("n2");

        assertThat(log.warnings())
                .singleElement()
                .asString()
                .contains("n2@", " takes the last copy of topic 'flags'", "1 keys");
    }

    @Test
    void instancesThatLeaveTogetherWarnOfTheLastCopy() {
        start(2);
        cluster.runUntil(
                Mono.when(cluster.node("n1").leave(), cluster.node("n2").leave())
                        .toFuture()::isDone);

        assertThat(log.warnings()).anyMatch(line -> line.contains("the last copy of topic 'flags'"));
    }

    @Test
    void instanceThatWasAlwaysAloneOnlyMentionsTheLastCopy() {
        start(1);
        leave("n1");

        assertThat(log.countAtAnyLevel("last copy")).isOne();
        assertThat(log.warnings()).isEmpty();
    }

    @Test
    void switchedModeIsLoggedInItsShortForm() {
        start(1).switchTo(Mode.async(ofSeconds(5)), Scope.CLUSTER).subscribe();
        cluster.advance(ofSeconds(1));

        assertThat(log.countAtAnyLevel("uses async(5s), since a switch overrides the sync of its spec"))
                .isOne();
    }
}
