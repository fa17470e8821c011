package io.fluxgossip.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.ForwardingJournal;
import io.fluxgossip.fixtures.LogLines;
import io.fluxgossip.model.Fsync;
import io.fluxgossip.storage.Storage;
import io.fluxgossip.testing.MemoryStorage;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;

/** A node warns of its volume after an absence of more than {@code tombstoneTtl}, and not because a topic is quiet. */
@Tag("virtual-time")
class OldVolumeTest {

    private static final Duration TTL = Duration.ofMinutes(10);
    private static final Duration LONGER_THAN_A_HEARTBEAT = TTL.plusMinutes(31);
    private static final TopicSpec<String, String> SPEC =
            TopicSpec.of("flags", Codec.utf8(), Codec.utf8()).tombstoneTtl(TTL).durable();

    private final MemoryStorage disk = new MemoryStorage(1);
    private final LogLines log = new LogLines();
    private final SimulatedCluster cluster = SimulatedCluster.of(
            2, 1, node -> node.storage((name, id) -> disk.open(name, id).map(Filtered::new)));

    /** Whether empty records are left out, as by the releases that have no heartbeats. */
    private boolean isEarlierRelease;

    private final class Filtered extends ForwardingJournal {

        Filtered(Storage.Journal real) {
            super(real);
        }

        @Override
        public Mono<Integer> append(Storage.JournalRecord next, boolean forced) {
            boolean isEmpty =
                    next.state().delta().isEmpty() && next.state().beyondGaps().isEmpty();
            return isEarlierRelease && isEmpty ? Mono.just(0) : super.append(next, forced);
        }
    }

    @AfterEach
    void close() {
        cluster.close();
        log.close();
    }

    /** Opens the topic on both nodes, writes two values and a delete, and returns the topic of the node that stays. */
    private Topic<String, String> fill(TopicSpec<String, String> spec) {
        Topic<String, String> topic = cluster.topics(spec).get(0);
        IntStream.range(0, 3).forEach(key -> topic.put("key" + key, "v").subscribe());
        topic.remove("key2").subscribe();
        cluster.advance(Duration.ofSeconds(3));
        return topic;
    }

    private void stop(boolean isCrash) {
        if (isCrash) {
            disk.crash("n2");
        } else {
            cluster.runUntil(cluster.node("n2").leave().toFuture()::isDone);
        }
        cluster.crash("n2");
    }

    /** Restarts the node that stays, so that no member has seen the other one depart. */
    private Topic<String, String> replaceTheMember() {
        cluster.crash("n1");
        Topic<String, String> topic = cluster.restart("n1").topic(SPEC);
        cluster.runUntil(topic.ready().toFuture()::isDone);
        return topic;
    }

    private long warningsAtRestartAfter(Duration absence, TopicSpec<String, String> spec) {
        cluster.advance(absence);
        isEarlierRelease = false;
        cluster.restart("n2").topic(spec);
        cluster.advance(Duration.ofSeconds(30));
        return log.count("n2", "longer than tombstoneTtl ago", "flags");
    }

    @ParameterizedTest
    @CsvSource({
        "false, false, 5",
        "false, true, 5",
        "true, false, 5",
        "true, true, 5",
        "false, true, 595",
        "true, true, 595"
    })
    @Tag("slow")
    void shortAbsenceFromAQuietTopicDoesNotWarn(boolean isUpgrade, boolean isCrash, int seconds) {
        isEarlierRelease = isUpgrade;
        Topic<String, String> topic = fill(SPEC);
        cluster.advance(TTL.multipliedBy(2));
        stop(isCrash);
        topic.put("key0", "missed").subscribe();
        topic.remove("key1").subscribe();

        assertThat(warningsAtRestartAfter(Duration.ofSeconds(seconds), SPEC)).isZero();
    }

    @Test
    @Tag("slow")
    void shortAbsenceDoesNotWarnIfBatchesAreRarerThanHeartbeats() {
        TopicSpec<String, String> spec = SPEC.durable(Fsync.every(Duration.ofMinutes(50)));
        fill(spec);
        cluster.advance(Duration.ofMinutes(98));
        stop(/* isCrash= */ true);

        assertThat(warningsAtRestartAfter(Duration.ofSeconds(5), spec)).isZero();
    }

    @Test
    @Tag("slow")
    void quietTopicDoesNotWarnWhenItsLastWriteIsOlderThanSeveralHeartbeats() {
        fill(SPEC);
        cluster.advance(LONGER_THAN_A_HEARTBEAT.multipliedBy(2));
        stop(/* isCrash= */ true);
        replaceTheMember();

        assertThat(warningsAtRestartAfter(Duration.ofSeconds(5), SPEC)).isZero();
    }

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void longAbsenceWarnsOnceAlsoIfNothingWasWritten(boolean isUpgrade, boolean isCrash) {
        isEarlierRelease = isUpgrade;
        fill(SPEC);
        stop(isCrash);

        assertThat(warningsAtRestartAfter(TTL.plusSeconds(30), SPEC)).isOne();

        cluster.advance(TTL.multipliedBy(2));
        stop(isCrash);
        assertThat(warningsAtRestartAfter(Duration.ZERO, SPEC)).isOne();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void longAbsenceThatNoMemberHasSeenWarnsAlsoAfterARewrite(boolean isRewritten) {
        Topic<String, String> topic = fill(SPEC);
        for (int i = 0; isRewritten && i < 40; i++) {
            topic.put("key0", "v".repeat(50_000)).subscribe();
            cluster.advance(Duration.ofSeconds(1));
        }
        assertThat(disk.records("n2")).isLessThan(30);
        stop(/* isCrash= */ true);
        replaceTheMember();

        assertThat(warningsAtRestartAfter(LONGER_THAN_A_HEARTBEAT, SPEC)).isOne();
    }

    @Test
    void longAbsenceThatNoMemberHasSeenWarnsAfterAnUpgradeWithoutWrites() {
        isEarlierRelease = true;
        fill(SPEC);
        cluster.advance(LONGER_THAN_A_HEARTBEAT);
        stop(/* isCrash= */ false);
        assertThat(warningsAtRestartAfter(Duration.ofSeconds(5), SPEC)).isZero();
        stop(/* isCrash= */ true);
        replaceTheMember();

        assertThat(warningsAtRestartAfter(LONGER_THAN_A_HEARTBEAT, SPEC)).isOne();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void longAbsenceThatNoMemberHasSeenWarnsAtAnUpgradeIfSomethingWasMissed(boolean isDelete) {
        isEarlierRelease = true;
        fill(SPEC);
        stop(/* isCrash= */ true);
        Topic<String, String> topic = replaceTheMember();
        (isDelete ? topic.remove("key1") : topic.put("key1", "missed")).subscribe();

        assertThat(warningsAtRestartAfter(TTL.multipliedBy(2), SPEC)).isOne();
    }

    @ParameterizedTest
    @CsvSource({"0, 3, true, 1", "0, 1, true, 0", "3, 0, true, 0", "0, 3, false, 0"})
    @Tag("slow")
    void onlyAnOldVolumeInARunningClusterIsReported(
            int hoursIdle, int hoursStopped, boolean isClusterRunning, int warnings) {
        TopicSpec<String, String> spec = SPEC.tombstoneTtl(Duration.ofHours(2));
        MemoryStorage disks = new MemoryStorage(1);
        try (LogLines lines = new LogLines();
                SimulatedCluster other = SimulatedCluster.of(2, 1, node -> node.storage(disks))) {
            other.topics(spec).get(0).put("token", "valid").subscribe();
            other.advance(Duration.ofHours(hoursIdle).plusSeconds(5));
            other.crash("n2");
            if (!isClusterRunning) {
                other.crash("n1");
            }
            other.advance(Duration.ofHours(hoursStopped));

            Topic<String, String> restored = other.restart("n2").topic(spec);
            other.advance(Duration.ofMinutes(1));

            assertThat(lines.count("n2", "tombstoneTtl", "flags")).isEqualTo(warnings);
            assertThat(restored.get("token")).isEqualTo("valid");
        }
    }
}
