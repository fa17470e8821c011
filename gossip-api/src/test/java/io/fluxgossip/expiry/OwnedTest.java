package io.fluxgossip.expiry;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Change;
import io.fluxgossip.Codec;
import io.fluxgossip.Put;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.Internals;
import io.fluxgossip.model.Mode;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Checks that owned entries expire on all nodes when their owner is gone, without a delete message. */
class OwnedTest {

    private static final TopicSpec<String, String> SPEC =
            TopicSpec.of("presence", Codec.utf8(), Codec.utf8()).mode(Mode.sync());

    @AutoClose
    private final SimulatedCluster cluster = SimulatedCluster.of(4, 3);

    private final List<Topic<String, String>> topics = cluster.topics(SPEC);

    private void put(int node, String key, Put how) {
        topics.get(node).put(key, "of n" + (node + 1), how).block();
        cluster.runUntilConverged();
    }

    @Test
    void ownerFailureRemovesOwnedEntriesAndKeepsPlainOnes() {
        put(3, "plain", Put.plain());
        put(3, "owned", Put.owned());
        List<Change<String, String>> changes = new ArrayList<>();
        topics.get(0).changes().subscribe(changes::add);
        cluster.crash("n4");
        cluster.runUntil(() -> topics.subList(0, 3).stream().noneMatch(topic -> topic.containsKey("owned")));
        for (Topic<String, String> topic : topics.subList(0, 3)) {
            assertThat(topic.snapshot()).containsOnlyKeys("plain");
            assertThat(topic.size()).isEqualTo(1);
        }
        assertThat(changes.get(changes.size() - 1))
                .isInstanceOfSatisfying(
                        Change.Removed.class, gone -> assertThat(gone.cause()).isEqualTo(Change.Cause.OWNER_GONE));
    }

    @Test
    void slowSubscriberSeesRemovalOfOwnedOrExpiringValueAsDeleted() {
        put(3, "owned", Put.owned());
        put(3, "expiring", Put.expiring(Duration.ofHours(1)));
        List<Change<String, String>> changes = new ArrayList<>();
        Duration handling = Duration.ofMinutes(1);
        topics.get(0)
                .changes()
                .doOnNext(changes::add)
                .concatMap(change -> Mono.delay(handling, cluster.scheduler()), 0)
                .subscribe();
        cluster.runUntil(() -> changes.contains(new Change.CaughtUp<String, String>()));

        put(3, "owned", Put.plain());
        topics.get(3).remove("owned").then(topics.get(3).remove("expiring")).block();
        cluster.advance(handling.minusSeconds(10));
        assertThat(Internals.replicaOf(topics.get(0)).dormantCount()).isEqualTo(2);
        cluster.advance(handling.multipliedBy(2));

        assertThat(changes.subList(3, changes.size()))
                .map(change -> ((Change.Removed<String, String>) change).cause())
                .containsExactly(Change.Cause.DELETED, Change.Cause.DELETED);
    }

    @Test
    void restartedNodeDoesNotInheritOwnedEntries() {
        put(3, "owned", Put.owned());
        cluster.crash("n4");
        Topic<String, String> again = cluster.restart("n4").topic(SPEC);
        cluster.runUntilConverged();
        cluster.advance(Duration.ofMinutes(1));
        assertThat(topics.get(0).containsKey("owned")).isFalse();
        assertThat(again.containsKey("owned")).isFalse();
        again.put("owned", "anew", Put.owned()).block();
        cluster.runUntilConverged();
        assertThat(topics.get(0).get("owned")).isEqualTo("anew");
    }

    @Test
    void lateJoinerDoesNotShowEntryOfFailedOwner() {
        put(3, "owned", Put.owned());
        cluster.crash("n4");
        cluster.runUntil(() -> !topics.get(0).containsKey("owned"));
        cluster.crash("n3");
        Topic<String, String> late = cluster.restart("n3").topic(SPEC);
        cluster.advance(Duration.ofMinutes(1));
        assertThat(late.containsKey("owned")).isFalse();
    }

    @Test
    void plainOverwriteOfOwnedKeySurvivesOwnerCrash() {
        put(3, "owned", Put.owned());
        put(0, "owned", Put.plain());
        cluster.crash("n4");
        cluster.advance(Duration.ofMinutes(1));
        assertThat(topics.get(1).get("owned")).isEqualTo("of n1");
    }

    @ParameterizedTest
    @CsvSource({"true, false", "false, true"})
    void returningOwnerShowsOnlyTheValuesThatItHasKept(boolean isSync, boolean isSilent) {
        TopicSpec<String, String> spec = TopicSpec.of("visitors", Codec.utf8(), Codec.utf8())
                .mode(isSync ? Mode.sync() : Mode.async(Duration.ofMinutes(1)));
        List<Topic<String, String>> copies = cluster.topics(spec);
        Topic<String, String> owner = copies.get(3);
        List.of("stays", "removed")
                .forEach(key -> owner.put(key, "", Put.owned()).block());
        Disposable visit =
                owner.track("left", "", Duration.ofSeconds(10), Flux.never()).subscribe();
        cluster.advance(Duration.ofMinutes(5));
        if (isSilent) {
            cluster.cutSilently(List.of("n4"), List.of("n1", "n2", "n3"));
        } else {
            cluster.partition("n4");
        }
        owner.remove("removed").block();
        visit.dispose();
        cluster.advance(Duration.ofMinutes(5));
        assertThat(copies.get(0).size()).isZero();
        List<String> shown = new ArrayList<>();
        copies.get(0).changes().ofType(Change.Put.class).subscribe(put -> shown.add((String) put.key()));

        cluster.heal();

        assertThat(cluster.runUntil(() -> copies.get(0).containsKey("stays"))).isLessThan(Duration.ofSeconds(15));
        cluster.advance(Duration.ofMinutes(5));
        assertThat(shown).containsExactly("stays");
    }
}
