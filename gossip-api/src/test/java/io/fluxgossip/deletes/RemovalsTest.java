package io.fluxgossip.deletes;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxgossip.Ack;
import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Merges;
import io.fluxgossip.MergingSpec;
import io.fluxgossip.MergingTopic;
import io.fluxgossip.NotHeldException;
import io.fluxgossip.SetTopic;
import io.fluxgossip.SiblingsTopic;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.model.NotReadyException;
import io.fluxgossip.model.Version;
import io.fluxgossip.testing.MemoryStorage;
import io.fluxgossip.testing.SimulatedCluster;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;

/** A removal takes effect, is not undone by a write that changes nothing, and takes no room of values. */
class RemovalsTest {

    private static final TopicSpec<String, String> VALUES = TopicSpec.of("values", Codec.utf8(), Codec.utf8());
    private static final MergingSpec<SetTopic<String, String>> SETS = TopicSpec.set("sets", Codec.utf8(), Codec.utf8());
    private static final MergingSpec<SiblingsTopic<String, String>> SIBLINGS =
            TopicSpec.siblings("siblings", Codec.utf8(), Codec.utf8());
    private static final MergingSpec<MergingTopic<String, String>> MAXIMA =
            TopicSpec.of("maxima", Codec.utf8(), Codec.utf8()).merging(Merges.max());

    private final MemoryStorage disks = new MemoryStorage(1);

    @AutoClose
    private final SimulatedCluster cluster = SimulatedCluster.of(
                    3, 1, node -> node.storage(disks).heapBudget(8 << 20))
            .latency(ofMillis(2));

    // The keys of deletes

    @Test
    void keysOfDeletesTakeNeitherTheHeapNorTheBytesOfValues() {
        Topic<String, String> topic = cluster.topics(VALUES.maxBytes(60_000)).get(0);
        String query = "q".repeat(8_000);

        IntStream.range(0, 2_000).forEach(i -> topic.remove(i + query).block());

        assertThat(topic.put("large", "v".repeat(59_000)).block()).isNotNull();
    }

    @Test
    @Tag("slow")
    void setWhoseElementsEachNewInstanceAddsAgainStaysWithinItsLimit() {
        MergingSpec<SetTopic<String, String>> spec = SETS.maxBytes(100_000);
        cluster.topics(spec);

        for (int restart = 0; restart < 6; restart++) {
            String name = "n" + (1 + restart % 3);
            cluster.await(cluster.node(name).leave());
            SetTopic<String, String> allowed = cluster.restart(name).topic(spec);
            cluster.await(allowed.ready());
            IntStream.range(0, 200)
                    .forEach(i -> allowed.add("k", i + "e".repeat(100)).block());
            cluster.advance(ofMinutes(2));
        }

        assertThat(cluster.topics(spec))
                .allSatisfy(topic -> assertThat(topic.elements("k")).hasSize(200));
    }

    // Removals in merging topics

    @Test
    void restartedMemberShowsNoElementWhoseRemovalItHoldsWhileAnotherMemberIsSilent() {
        SetTopic<String, String> roles = cluster.topics(SETS.durable()).get(0);
        roles.add("user", "admin").block();
        cluster.advance(ofSeconds(10));
        cluster.await(cluster.node("n3").leave());
        cluster.await(roles.remove("user", "admin").then(roles.add("user", "guest")));
        cluster.advance(ofMinutes(1));
        cluster.pause("n2", ofMinutes(10));

        SetTopic<String, String> restarted = cluster.restart("n3").topic(SETS.durable());
        cluster.runUntil(() -> restarted.contains("user", "guest"));

        assertThat(restarted.elements("user")).containsExactly("guest");
    }

    @Test
    void removalsBeforeReadinessTakeEffectAndKeepTheirOrder() {
        SetTopic<String, String> sets = cluster.topics(SETS).get(0);
        SiblingsTopic<String, String> siblings = cluster.topics(SIBLINGS).get(0);
        MergingTopic<String, String> maxima = cluster.topics(MAXIMA).get(0);
        cluster.await(sets.add("k", "removed").then(sets.add("k", "added again")));
        cluster.await(siblings.put("k", "v").then(maxima.put("k", "v")));
        cluster.advance(ofMinutes(1));

        GossipNode started = cluster.add("n4");
        cluster.scheduler().schedule(() -> {
            started.topic(SETS).remove("k", "removed").subscribe();
            started.topic(SETS).remove("k", "added again").subscribe();
            started.topic(SETS).add("k", "added again").subscribe();
            started.topic(SIBLINGS).remove("k").subscribe();
            started.topic(MAXIMA).remove("k").subscribe();
        });
        cluster.advance(ofMinutes(1));

        assertThat(sets.elements("k")).containsExactly("added again");
        assertThat(siblings.size() + maxima.size()).isZero();
    }

    @Test
    void removalOnANodeThatDoesNotBecomeReadyRemovesWhatItHoldsAndFails() {
        cluster.topics(SETS);
        SetTopic<String, String> sets = cluster.add("n4").topic(SETS);
        cluster.partition("n4");
        sets.add("k", "e").block();

        assertThatThrownBy(() -> cluster.await(sets.remove("k", "e"))).isInstanceOf(NotReadyException.class);

        assertThat(sets.contains("k", "e")).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void removalBeforeReadinessLosesOnlyAgainstALaterAddition(boolean isAddedAgain) {
        SetTopic<String, String> sets = cluster.topics(SETS).get(0);
        cluster.await(sets.add("k", "e"));
        SetTopic<String, String> started = cluster.add("n4").topic(SETS);
        cluster.partition("n4");
        Mono.delay(ofSeconds(3), cluster.scheduler())
                .then(isAddedAgain ? sets.add("k", "e") : Mono.empty())
                .subscribe(null, null, cluster::heal);

        cluster.await(started.remove("k", "e"));
        cluster.runUntilConverged();

        assertThat(sets.contains("k", "e")).isEqualTo(isAddedAgain);
    }

    // Updates

    @Test
    void updateToAConstantRenewsItsLifetime() {
        MergingTopic<String, Boolean> alarms = cluster.topics(
                        TopicSpec.of("alarms", Codec.utf8(), Codec.json(Boolean.class))
                                .merging(Merges.or())
                                .expiring(ofMinutes(1)))
                .get(0);

        for (int renewal = 0; renewal < 3; renewal++) {
            cluster.await(alarms.update("fire", old -> true));
            cluster.advance(ofSeconds(40));
            assertThat(alarms.get("fire")).isTrue();
        }
    }

    @Test
    void updateThatReturnsItsArgumentUndoesNoRemoval() {
        List<Topic<String, String>> values = cluster.topics(VALUES);
        List<SiblingsTopic<String, String>> siblings = cluster.topics(SIBLINGS);
        List<MergingTopic<String, String>> maxima = cluster.topics(MAXIMA);
        Version written = values.get(0).put("k", "v").block();
        cluster.await(siblings.get(0).put("k", "v").then(maxima.get(0).put("k", "v")));
        cluster.advance(ofSeconds(70));
        cluster.partition("n2");
        cluster.await(values.get(0)
                .remove("k")
                .then(siblings.get(0).remove("k"))
                .then(maxima.get(0).remove("k")));
        cluster.advance(ofSeconds(1));

        assertThat(values.get(1).update("k", value -> value).block()).isEqualTo(written);
        siblings.get(1).update("k", all -> all.get(0)).block();
        maxima.get(1).update("k", value -> value).block();
        cluster.heal();
        cluster.runUntilConverged();

        assertThat(values.get(1).size() + siblings.get(1).size() + maxima.get(1).size())
                .isZero();
    }

    @Test
    void updateIsWrittenIfItChangesItsArgumentInPlaceOrReturnsAnEqualValue() {
        Topic<String, byte[]> topic = cluster.topics(TopicSpec.of("bytes", Codec.utf8(), Codec.bytes()))
                .get(0);
        Version first = topic.put("k", new byte[] {1}).block();

        Version equal = cluster.await(topic.update("k", array -> new byte[] {1}));
        topic.update("k", array -> {
                    Objects.requireNonNull(array)[0] = 7;
                    return array;
                })
                .block();

        assertThat(equal).isNotEqualTo(first);
        assertThat(topic.get("k")).containsExactly(7);
    }

    /** A value whose name was once its title, and whose tags have no order. */
    record Article(
            @Nullable String name,
            String title,
            List<String> tags,
            @Nullable Integer sold) {
        Article {
            name = title;
            tags = tags.stream().sorted().toList();
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            false | {"name":"Tea","title":"Tea","tags":["a","b"],"sold":0}
            false | { "tags": ["b", "a"], "title": "Tea", "name": "Tea", "unknown": 1 }
            true  | {"title":"Tea","tags":["a","b"],"sold":0}
            true  | {"name":"Old","title":"Tea","tags":["a","b"],"sold":0}
            """)
    void updateThatReturnsItsArgumentWritesOnlyAnOutdatedForm(boolean isOutdated, String stored) {
        Version version = cluster.await(cluster.node("n1").topic(VALUES).put("k", stored));
        Topic<String, Article> articles =
                cluster.node("n2").topic(TopicSpec.of("values", Codec.utf8(), Codec.json(Article.class)));

        Version updated = cluster.await(articles.update("k", article -> article));
        Version repeated = cluster.await(articles.update("k", article -> article));

        assertThat(!Objects.equals(updated, version)).isEqualTo(isOutdated);
        assertThat(repeated).isEqualTo(updated);
    }

    // Merge functions

    @ParameterizedTest
    @CsvSource({"n1, 1", "n2, 9"})
    void ownedMergedValueEndsWithItsOwnWriterOnly(String leaver, String remaining) {
        List<MergingTopic<String, String>> maxima = cluster.topics(MAXIMA.owned());
        maxima.get(0).merge("k", "9").then(maxima.get(0).merge("k", "5")).block();
        cluster.advance(ofSeconds(5));
        maxima.get(1).merge("k", "1").block();
        cluster.advance(ofMinutes(1));

        cluster.await(cluster.node(leaver).leave());
        cluster.advance(ofMinutes(1));

        assertThat(maxima.get(2).get("k")).isEqualTo(remaining);
    }

    @Test
    void expiringMergesThatIncludeTheEarlierOnesLeaveOneEntryForEachKey() {
        List<MergingTopic<String, String>> seen =
                cluster.topics(MAXIMA.expiring(ofMinutes(10)).maxKeys(25));

        for (int node = 0; node < seen.size(); node++) {
            for (int key = 0; key < 10; key++) {
                cluster.await(seen.get(node).merge("k" + key, "time " + node));
            }
            cluster.advance(ofMinutes(1));
        }

        assertThat(seen.get(0).snapshot().values()).hasSize(10).containsOnly("time 2");
    }

    @Test
    void expiringMergedValueIsNotRenewedByTheMergesOfOtherNodes() {
        List<MergingTopic<String, String>> levels = cluster.topics(MAXIMA.expiring(ofMinutes(1)));
        levels.get(0).merge("alarm", "9").block();

        for (int i = 0; i < 3; i++) {
            cluster.advance(ofSeconds(30));
            levels.get(1).merge("alarm", "1").block();
        }

        assertThat(levels.get(2).get("alarm")).isEqualTo("1");
    }

    // Acknowledgements

    @Test
    void removeAndUpdateCompleteWhenTheMembersHoldTheirResult() {
        List<Topic<String, String>> topics = cluster.topics(VALUES);

        cluster.await(topics.get(0).update("k", absent -> "v", Ack.holders(), ofSeconds(2)));
        assertThat(topics).allMatch(topic -> topic.containsKey("k"));

        cluster.await(topics.get(0).remove("k", Ack.holders(), ofSeconds(2)));
        assertThat(topics).noneMatch(topic -> topic.containsKey("k"));
    }

    @Test
    void removeThatAMemberDoesNotConfirmFailsAndStaysWritten() {
        Topic<String, String> topic = cluster.topics(VALUES).get(0);
        topic.put("k", "v").block();
        cluster.runUntilConverged();
        cluster.partition("n3");

        assertThatThrownBy(() -> cluster.await(topic.remove("k", Ack.holders(), ofSeconds(2))))
                .isInstanceOf(NotHeldException.class);

        assertThat(topic.containsKey("k")).isFalse();
    }
}
