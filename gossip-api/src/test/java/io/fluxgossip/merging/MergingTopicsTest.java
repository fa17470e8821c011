package io.fluxgossip.merging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxgossip.Codec;
import io.fluxgossip.CounterTopic;
import io.fluxgossip.MergingSpec;
import io.fluxgossip.MergingTopic;
import io.fluxgossip.SetTopic;
import io.fluxgossip.SiblingsTopic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.codec.Codecs;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.json.JsonMapper;

/** Tests the topics that lose no concurrent write, through the public API. */
class MergingTopicsTest {

    private static final MergingSpec<CounterTopic<String>> HITS = TopicSpec.counter("hits", Codec.utf8());

    private static final MergingSpec<SetTopic<String, String>> SETS =
            TopicSpec.set("subscribers", Codec.utf8(), Codec.utf8());

    private static final MergingSpec<SiblingsTopic<String, String>> CARTS =
            TopicSpec.siblings("carts", Codec.utf8(), Codec.utf8());

    private static final MergingSpec<MergingTopic<String, Integer>> PEAKS = TopicSpec.of(
                    "peaks",
                    Codec.utf8(),
                    new Codecs.Functions<>(
                            "int", i -> Codec.utf8().encode(String.valueOf(i)), b -> Integer.valueOf(b.toUtf8())))
            .merging(Math::max);

    @AutoClose
    private final SimulatedCluster cluster = SimulatedCluster.of(3, 7);

    private void cutAndHeal(Runnable meanwhile) {
        cluster.partition("n1");
        cluster.advance(Duration.ofSeconds(5));
        meanwhile.run();
        cluster.heal();
        cluster.runUntilConverged();
    }

    @Test
    void counterSumsIncrementsOfAllNodes() {
        List<CounterTopic<String>> hits = cluster.topics(HITS);
        assertThat(hits.get(0).get("home")).isZero();
        List<Optional<Long>> seen = new ArrayList<>();
        hits.get(2).value("home").subscribe(seen::add);
        cutAndHeal(() -> {
            hits.get(0).add("home", 5).block();
            hits.get(1).add("home", 7).block();
            hits.get(2).add("home", -2).block();
        });
        assertThat(hits).allSatisfy(topic -> assertThat(topic.get("home")).isEqualTo(10));
        assertThat(seen).startsWith(Optional.empty()).endsWith(Optional.of(10L)).doesNotHaveDuplicates();
        assertThat(hits.get(1).size()).isOne();
        assertThat(hits.get(1).snapshot()).containsEntry("home", 10L);
    }

    @Test
    void overflowingIncrementFailsAndLeavesCounterUnchanged() {
        CounterTopic<String> hits = cluster.topics(HITS).get(0);
        hits.add("home", Long.MAX_VALUE).block();
        assertThatThrownBy(() -> hits.add("home", 1).block())
                .isInstanceOf(ArithmeticException.class)
                .hasMessageContaining("nothing was counted");
        assertThat(hits.get("home")).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void anElementThatIsAddedWhileAnotherNodeRemovesItStays() {
        List<SetTopic<String, String>> sets = cluster.topics(SETS);
        sets.get(0).add("news", "ann").block();
        sets.get(1).add("news", "bob").block();
        cluster.runUntilConverged();
        assertThat(sets.get(2).elements("news")).containsExactlyInAnyOrder("ann", "bob");
        cutAndHeal(() -> {
            sets.get(0).add("news", "ann").block();
            sets.get(1).remove("news", "ann").block();
            sets.get(1).remove("news", "bob").block();
        });
        assertThat(sets).allSatisfy(set -> assertThat(set.elements("news")).isEqualTo(Set.of("ann")));
        assertThat(sets.get(1).contains("news", "bob")).isFalse();
        sets.get(2).remove("news", "ann").block();
        cluster.runUntilConverged();
        assertThat(sets).allMatch(set -> set.size() == 0 && !set.containsKey("news"));
    }

    @Test
    void siblingsRemainUntilCausallyLaterWrite() {
        List<SiblingsTopic<String, String>> carts = cluster.topics(CARTS);
        cutAndHeal(() -> {
            carts.get(0).put("cart", "milk").block();
            carts.get(1).put("cart", "eggs").block();
        });
        assertThat(carts).allSatisfy(cart -> assertThat(cart.get("cart")).containsExactly("milk", "eggs"));
        carts.get(2).update("cart", values -> String.join("+", values)).block();
        cluster.runUntilConverged();
        assertThat(carts).allSatisfy(cart -> assertThat(cart.get("cart")).containsExactly("milk+eggs"));
        carts.get(0).remove("cart").block();
        cluster.runUntilConverged();
        assertThat(carts).allMatch(cart -> cart.get("cart") == null);
        assertThat(carts.get(1).remove("cart").blockOptional()).isEmpty();
    }

    @Test
    void valuesAreMergedByTheFunctionOfTheUser() {
        List<MergingTopic<String, Integer>> peaks = cluster.topics(PEAKS);
        cutAndHeal(() -> {
            peaks.get(0).merge("cpu", 70).block();
            peaks.get(1).merge("cpu", 90).block();
        });
        peaks.get(2).merge("cpu", 50).block();
        cluster.runUntilConverged();
        assertThat(peaks).allSatisfy(peak -> assertThat(peak.get("cpu")).isEqualTo(90));
        peaks.get(2).put("cpu", 10).block();
        cluster.runUntilConverged();
        assertThat(peaks).allSatisfy(peak -> assertThat(peak.get("cpu")).isEqualTo(10));
    }

    @Test
    void ownedSiblingExpiresWithOwnerAndSupersededValueDoesNotReturn() {
        List<SiblingsTopic<String, String>> carts = cluster.topics(CARTS.owned());
        carts.get(0).put("cart", "old").block();
        cluster.runUntilConverged();
        carts.get(2).put("cart", "new").block();
        cluster.runUntilConverged();
        cluster.advance(Duration.ofSeconds(5));
        cluster.crash("n3");
        cluster.runUntil(() -> carts.get(0).get("cart") == null);
        cluster.restart("n3");
        cluster.advance(Duration.ofMinutes(5));
        assertThat(carts.subList(0, 2)).allMatch(cart -> cart.get("cart") == null);
    }

    @Test
    void removeAndReAddDoesNotReviveAddOfAnotherOwner() {
        List<SetTopic<String, String>> sets = cluster.topics(SETS.owned());
        sets.get(1).add("news", "ann").block();
        cluster.runUntilConverged();
        sets.get(2).remove("news", "ann").block();
        sets.get(2).add("news", "ann").block();
        cluster.runUntilConverged();
        cluster.advance(Duration.ofSeconds(5));
        cluster.crash("n3");
        cluster.runUntil(() -> !sets.get(0).contains("news", "ann"));
        cluster.advance(Duration.ofMinutes(1));

        assertThat(sets.subList(0, 2)).noneMatch(set -> set.contains("news", "ann"));
    }

    @Test
    void ownedCounterIncludesNodeOnceAfterItReopensTopic() {
        cluster.topics(HITS.owned()).forEach(topic -> topic.add("here", 1).block());
        for (int i = 0; i < 3; i++) {
            CounterTopic<String> leaving = cluster.node("n3").topic(HITS.owned());
            CompletableFuture<@Nullable Void> left = leaving.leave().toFuture();
            cluster.runUntil(left::isDone);
            cluster.node("n3").topic(HITS.owned()).add("here", 1).block();
            cluster.runUntil(() -> cluster.topics(HITS.owned()).stream().allMatch(topic -> topic.get("here") == 3));
        }
    }

    /** A reader may change the object that it got. Other readers do not see that. */
    @Test
    void eachReaderGetsAnObjectOfItsOwn() {
        AtomicInteger merges = new AtomicInteger();
        Codec<List<String>> lists = Codec.json(JsonMapper.builder().build(), new TypeReference<List<String>>() {});
        List<MergingTopic<String, List<String>>> topics =
                cluster.topics(TopicSpec.of("lists", Codec.utf8(), lists).merging((one, other) -> {
                    merges.incrementAndGet();
                    return Stream.concat(one.stream(), other.stream())
                            .distinct()
                            .sorted()
                            .collect(Collectors.toCollection(ArrayList::new));
                }));
        cutAndHeal(() -> {
            topics.get(0).put("k", List.of("b")).block();
            topics.get(1).put("k", List.of("a")).block();
        });
        merges.set(0);
        for (int i = 0; i < 5; i++) {
            List<String> read = Objects.requireNonNull(topics.get(2).get("k"));
            assertThat(read).containsExactly("a", "b");
            read.clear();
        }
        assertThat(merges).hasValueLessThanOrEqualTo(1);
    }
}
