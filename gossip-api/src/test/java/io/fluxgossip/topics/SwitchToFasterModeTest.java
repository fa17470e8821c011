package io.fluxgossip.topics;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.model.Dissemination;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.Scope;
import io.fluxgossip.model.Topology;
import io.fluxgossip.protocol.message.DigestResponse;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** A switch to a faster mode sends what the previous mode has held back, once. */
class SwitchToFasterModeTest {

    private static final TopicSpec<String, String> SPEC = TopicSpec.of("flags", Codec.utf8(), Codec.utf8());
    private static final Mode ASYNC = Mode.async(ofSeconds(10));

    @AutoClose
    private SimulatedCluster cluster = SimulatedCluster.of(1, 1);

    private int entries;
    private int announcements;

    private List<Topic<String, String>> start(int members, TopicSpec<String, String> spec) {
        cluster.close();
        cluster = SimulatedCluster.of(members, 3).latency(ofMillis(1));
        List<Topic<String, String>> topics = cluster.topics(spec);
        cluster.advance(ofSeconds(23));
        cluster.hooks().onMessage((from, to, message) -> count(message));
        return topics;
    }

    private void count(Message message) {
        if (message instanceof Message.Push push && push.topic().equals("flags")) {
            entries += push.delta().entryCount();
        } else if (message instanceof Message.Announce announce
                && announce.topic().equals("flags")) {
            announcements++;
        } else if (message instanceof Message.Answer answer) {
            for (DigestResponse response : answer.responses()) {
                if (response instanceof DigestResponse.Lacking lacking
                        && lacking.topic().equals("flags")) {
                    entries += lacking.delta().entryCount();
                }
            }
        }
    }

    private Duration timeUntilAllHold(List<Topic<String, String>> topics, int keys) {
        Duration start = cluster.time();
        while (topics.stream().anyMatch(topic -> topic.size() < keys)
                && cluster.time().minus(start).toSeconds() < 60) {
            cluster.advance(ofMillis(1));
        }
        return cluster.time().minus(start);
    }

    static Stream<Arguments> switches() {
        Mode window = Mode.sync(ofSeconds(10));
        return Stream.of(
                Arguments.of(5, ASYNC, Mode.sync(), Dissemination.auto()),
                Arguments.of(5, window, Mode.sync(), Dissemination.auto()),
                Arguments.of(5, window, Mode.sync(ofMillis(20)), Dissemination.auto()),
                Arguments.of(5, ASYNC, Mode.adaptive(ofSeconds(1)), Dissemination.auto()),
                Arguments.of(8, ASYNC, Mode.sync(), Dissemination.flood(Topology.ring())),
                Arguments.of(8, window, Mode.sync(), Dissemination.flood(Topology.ring())),
                Arguments.of(40, ASYNC, Mode.sync(), Dissemination.auto()),
                Arguments.of(40, window, Mode.sync(), Dissemination.auto()));
    }

    @ParameterizedTest
    @MethodSource("switches")
    @Tag("slow")
    void earlierWritesArriveWithinRoundTripsOfTheSwitch(int members, Mode slow, Mode fast, Dissemination paths) {
        List<Topic<String, String>> topics = start(members, SPEC.mode(slow).dissemination(paths));
        topics.get(1).put("spread in part", "on").subscribe();
        cluster.advance(ofSeconds(4));
        topics.get(2).put("not spread", "on").subscribe();

        topics.get(0).switchTo(fast, Scope.CLUSTER).subscribe();

        assertThat(timeUntilAllHold(topics, 2)).isLessThan(ofMillis(100));
    }

    @Test
    void eachMemberReceivesAHeldBackWriteOnce() {
        List<Topic<String, String>> topics = start(5, SPEC.mode(ASYNC));
        topics.get(1).put("checkout", "off").subscribe();

        topics.get(0).switchTo(Mode.sync(), Scope.CLUSTER).subscribe();
        cluster.advance(ofSeconds(30));

        assertThat(entries).isEqualTo(4);
    }

    @Test
    void localSwitchSendsTheWritesOfThatNode() {
        List<Topic<String, String>> topics = start(5, SPEC.mode(ASYNC));
        topics.get(1).put("checkout", "off").subscribe();

        topics.get(1).switchTo(Mode.sync(), Scope.LOCAL).subscribe();

        assertThat(timeUntilAllHold(topics, 1)).isLessThan(ofMillis(100));
    }

    @Test
    void nothingIsSentForOldWritesOrAfterASwitchToASlowerMode() {
        List<Topic<String, String>> topics = start(5, SPEC.mode(ASYNC));
        topics.get(1).put("old", "on").subscribe();
        cluster.advance(Duration.ofMinutes(5));
        entries = 0;
        announcements = 0;

        topics.get(0)
                .switchTo(Mode.sync(ofSeconds(10)).repairEvery(Duration.ofHours(1)), Scope.CLUSTER)
                .subscribe();
        cluster.advance(ofSeconds(30));
        topics.get(1).put("new", "on").subscribe();
        topics.get(0)
                .switchTo(Mode.sync(ofSeconds(20)).repairEvery(Duration.ofHours(1)), Scope.CLUSTER)
                .subscribe();
        cluster.advance(ofMillis(100));

        assertThat(entries + announcements).isZero();
    }
}
