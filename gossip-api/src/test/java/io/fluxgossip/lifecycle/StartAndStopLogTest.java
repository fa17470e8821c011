package io.fluxgossip.lifecycle;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.CounterTopic;
import io.fluxgossip.GossipNode;
import io.fluxgossip.SetTopic;
import io.fluxgossip.SiblingsTopic;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.LogLines;
import io.fluxgossip.node.NodeInternals;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a node logs about its topics when they are ready, and when it leaves as the last member. */
class StartAndStopLogTest {

    private static final int KEYS = 5;

    @AutoClose
    private final SimulatedCluster cluster = SimulatedCluster.of(3, 1);

    private final List<SetTopic<String, String>> sets =
            cluster.topics(TopicSpec.set("set", Codec.utf8(), Codec.utf8()));
    private final List<CounterTopic<String>> counters = cluster.topics(TopicSpec.counter("counters", Codec.utf8()));
    private final List<SiblingsTopic<String, String>> siblings =
            cluster.topics(TopicSpec.siblings("siblings", Codec.utf8(), Codec.utf8()));

    @AutoClose
    private final LogLines log = LogLines.ofAllLevels();

    /** Each node writes each key in turn, so the cleanup deletes replaced cells. */
    private void writeOnAllNodes() {
        cluster.advance(ofSeconds(15));
        for (int node = 0; node < 3; node++) {
            for (int key = 0; key < KEYS; key++) {
                sets.get(node).add("k" + key, "element").block();
                counters.get(node).add("k" + key, 1).block();
                siblings.get(node).put("k" + key, "of " + node).block();
            }
            cluster.advance(ofSeconds(10));
        }
    }

    private void leave(String name, Duration pause) {
        cluster.node(name).leave().subscribe();
        cluster.advance(pause);
    }

    private List<String> lines(String part) {
        return log.all().stream().filter(line -> line.contains(part)).toList();
    }

    @Test
    void mergingTopicsAreReportedWithTheirKeysAndNotTheirCells() {
        writeOnAllNodes();
        cluster.add("new")
                .topic(TopicSpec.counter("counters", Codec.utf8()))
                .ready()
                .subscribe();
        cluster.advance(ofSeconds(15));
        List.of("new", "n1", "n2", "n3").forEach(name -> leave(name, ofSeconds(1)));

        assertThat(lines("topic 'counters' is ready"))
                .filteredOn(line -> line.startsWith("new@"))
                .singleElement()
                .asString()
                .contains(" 5 keys");
        assertThat(lines("takes the last copy")).hasSize(3).allMatch(line -> line.contains(" with 5 keys"));
    }

    /** The first node is left as the only holder, and the other holder has failed, so it may lack deletes. */
    private void loseTheOtherHolders(Duration pause) {
        List.of(sets.get(1), counters.get(1), siblings.get(1))
                .forEach(topic -> topic.leave().subscribe());
        cluster.advance(pause);
        cluster.crash("n3");
        cluster.advance(ofSeconds(90)); // It no longer counts as restarting.
    }

    @ParameterizedTest
    @CsvSource({"true, 1", "true, 30", "false, 1"})
    void deletesOfTheCleanupCauseNoWarning(boolean hasDepartedWriter, int minutes) {
        if (hasDepartedWriter) {
            GossipNode departed = cluster.add("departed");
            departed.topic(TopicSpec.counter("counters", Codec.utf8()))
                    .add("k0", 1)
                    .block();
            departed.topic(TopicSpec.set("set", Codec.utf8(), Codec.utf8()))
                    .add("k0", "element")
                    .block();
            leave("departed", ofSeconds(5));
        }
        writeOnAllNodes();
        loseTheOtherHolders(ofMinutes(minutes));
        leave("n1", ofSeconds(20));

        assertThat(lines("takes the last copy")).hasSize(3);
        assertThat(lines("deletes")).isEmpty();
    }

    @Test
    void removalsOfTheApplicationCauseAWarningAndAnEmptyTopicHasNoLastCopy() {
        writeOnAllNodes();
        siblings.get(0).put("own", "value").then(siblings.get(0).remove("own")).block();
        IntStream.range(0, KEYS)
                .forEach(key -> siblings.get(0).remove("k" + key).block());
        loseTheOtherHolders(ofSeconds(5));
        leave("n1", ofSeconds(20));

        assertThat(lines("'siblings'"))
                .filteredOn(line -> !line.contains("is ready"))
                .singleElement()
                .asString()
                .contains("no holder has confirmed the deletes");
    }

    @Test
    void expendableTopicCausesNoWarning() {
        GossipNode last = cluster.node("n1");
        Topic<String, String> evicted = last.topic(TopicSpec.of("evicted", Codec.utf8(), Codec.utf8()));
        ((NodeInternals) last).markExpendable("evicted");
        evicted.put("k", "v").block();
        writeOnAllNodes();
        leave("n1", ofSeconds(20));

        assertThat(lines("last copy")).isEmpty();
    }
}
