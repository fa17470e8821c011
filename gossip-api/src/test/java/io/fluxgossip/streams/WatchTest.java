package io.fluxgossip.streams;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Change;
import io.fluxgossip.Topic;
import io.fluxgossip.Watch;
import io.fluxgossip.fixtures.TestNodes;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;

/** Tests subscriptions that a {@link Watch} limits to certain keys. */
class WatchTest {

    private static final Duration MOMENT = Duration.ofMillis(1);

    @AutoClose
    private final SimulatedCluster cluster = SimulatedCluster.of(1, 1);

    private final Topic<String, String> topic = cluster.topics(TestNodes.SPEC).get(0);
    private final List<String> received = new ArrayList<>();

    @BeforeEach
    void write() {
        put("eu/tea", "1");
        put("us/tea", "2");
    }

    private void put(String key, String value) {
        topic.put(key, value).block();
        cluster.advance(MOMENT);
    }

    private Disposable watch(Watch<String> watch) {
        Disposable watching = topic.changes(watch)
                .subscribe(change -> received.add(
                        change instanceof Change.Put<String, String> put
                                ? put.key() + "=" + put.value()
                                : change instanceof Change.Removed<String, String> removed
                                        ? "-" + removed.key()
                                        : "caught up"));
        cluster.advance(MOMENT);
        return watching;
    }

    private void change() {
        put("eu/tea", "3");
        put("us/tea", "4");
        topic.remove("eu/tea").block();
        cluster.advance(MOMENT);
        put("e", "5");
    }

    @Test
    void prefixWatchEmitsExistingEntriesThenChanges() {
        watch(Watch.prefix("eu/"));
        change();
        assertThat(received).containsExactly("eu/tea=1", "caught up", "eu/tea=3", "-eu/tea");
    }

    @Test
    void updatesOnlyWatchOfKeysSkipsExistingEntries() {
        watch(Watch.keys("us/tea", "e").updatesOnly());
        change();
        assertThat(received).containsExactly("us/tea=4", "e=5");
    }

    @Test
    void predicateWatchEmitsOnlyMatchingKeys() {
        watch(Watch.matching(key -> key.endsWith("tea")));
        change();
        assertThat(received).hasSize(6).doesNotContain("e=5");
    }

    @Test
    void newWatchAfterLastCancellationSeesNoEarlierChanges() {
        Disposable first = watch(Watch.prefix("eu/"));
        Disposable second = watch(Watch.prefix("eu/"));
        first.dispose();
        put("eu/tea", "3");
        second.dispose();
        put("eu/tea", "4");
        watch(Watch.prefix("eu/").updatesOnly());
        put("eu/tea", "5");
        assertThat(received).endsWith("eu/tea=3", "eu/tea=5");
    }

    @Test
    void updatesOnlySubscriberReceivesWritesMadeRightAfterSubscribing() {
        IntStream.range(0, 10).forEach(i -> topic.put("k" + i, "v").subscribe());
        cluster.runUntilConverged();
        topic.changes(Watch.<String>matching(key -> true).updatesOnly())
                .ofType(Change.Put.class)
                .subscribe(change -> received.add(String.valueOf(change.key())));
        topic.put("k0", "w").subscribe();
        topic.put("new", "v").subscribe();
        cluster.advance(Duration.ofMillis(10));
        assertThat(received).containsExactlyInAnyOrder("k0", "new");
    }
}
