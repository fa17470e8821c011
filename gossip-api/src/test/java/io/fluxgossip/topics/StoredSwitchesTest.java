package io.fluxgossip.topics;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.Scope;
import io.fluxgossip.testing.MemoryStorage;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes with storage keep the switches of modes. */
class StoredSwitchesTest {

    private static final TopicSpec<String, String> PRICES = TopicSpec.of("prices", Codec.utf8(), Codec.utf8());
    private static final Mode SLOW = Mode.async(ofMinutes(1));
    private static final List<String> NAMES = List.of("n1", "n2", "n3");

    private final MemoryStorage disks = new MemoryStorage(1);

    @AutoClose
    private final SimulatedCluster cluster = SimulatedCluster.of(3, 1, node -> node.storage(disks));

    private final List<Topic<String, String>> prices = cluster.topics(PRICES);

    @BeforeEach
    void switchTheCluster() {
        cluster.await(prices.getFirst().switchTo(SLOW, Scope.CLUSTER));
        cluster.advance(ofSeconds(5));
        assertThat(prices).extracting(Topic::mode).containsOnly(SLOW);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void fullRestartsKeepTheLastSwitchOrReset(boolean isReset) {
        if (isReset) {
            cluster.await(prices.getLast().resetMode(Scope.CLUSTER));
        }
        for (int restart = 0; restart < 3; restart++) {
            cluster.advance(ofSeconds(5));
            NAMES.forEach(disks::crash);
            NAMES.forEach(cluster::crash);

            assertThat(NAMES)
                    .extracting(name -> cluster.restart(name).topic(PRICES).mode())
                    .containsOnly(isReset ? Mode.sync() : SLOW);
        }
        assertThat(cluster.node("n1").storedTopics()).isEmpty();
    }

    @Test
    void oldDiskDoesNotUndoAReset() {
        assertResetOutlastsAnAbsenceOf(ofMinutes(10));
    }

    @Test
    @Tag("long")
    void diskThatIsOlderThanTheTombstoneDoesNotUndoAReset() {
        assertResetOutlastsAnAbsenceOf(Duration.ofHours(26));
    }

    private void assertResetOutlastsAnAbsenceOf(Duration absence) {
        cluster.await(cluster.node("n3").leave());
        cluster.await(prices.getFirst().resetMode(Scope.CLUSTER));
        cluster.advance(absence);

        Topic<String, String> returned = cluster.restart("n3").topic(PRICES);
        assertThat(returned.mode()).isEqualTo(SLOW);
        cluster.advance(ofMinutes(3));

        assertThat(List.of(prices.get(0), prices.get(1), returned))
                .extracting(Topic::mode)
                .containsOnly(Mode.sync());
    }
}
