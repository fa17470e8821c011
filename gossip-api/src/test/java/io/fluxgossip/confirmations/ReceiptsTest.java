package io.fluxgossip.confirmations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxgossip.Ack;
import io.fluxgossip.Agreement;
import io.fluxgossip.Codec;
import io.fluxgossip.Explanation;
import io.fluxgossip.Held;
import io.fluxgossip.NotHeldException;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.Receipt;
import io.fluxgossip.model.Rights;
import io.fluxgossip.model.Version;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;

/** Tests {@code whenHeldBy} and {@code explain}: which members hold a write, and why the others do not. */
class ReceiptsTest {

    private static final Duration WITHIN = Duration.ofSeconds(10);

    private static final TopicSpec<String, String> SPEC =
            TopicSpec.of("flags", Codec.utf8(), Codec.utf8()).mode(Mode.sync());

    @AutoClose
    private final SimulatedCluster cluster = SimulatedCluster.of(5, 7);

    private static Version put(Topic<String, String> topic, String key) {
        return Objects.requireNonNull(topic.put(key, "v").block());
    }

    private Held held(Topic<String, String> topic, Version version, Ack wanted) {
        return Objects.requireNonNull(cluster.await(topic.whenHeldBy(version, wanted, WITHIN)));
    }

    private Held notHeld(Topic<String, String> topic, Version version, Ack wanted) {
        Held[] why = new Held[1];
        assertThatThrownBy(() -> held(topic, version, wanted))
                .isInstanceOfSatisfying(NotHeldException.class, failure -> why[0] = failure.held());
        return why[0];
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void allHoldAWriteInBothModes(boolean sync) {
        Mode mode = sync ? Mode.sync() : Mode.async(Duration.ofSeconds(1));
        List<Topic<String, String>> topics = cluster.topics(SPEC.mode(mode));
        cluster.runUntilConverged();
        Version version = put(topics.get(0), "k");
        Held held = held(topics.get(0), version, Ack.all());
        assertThat(held.by()).containsExactlyInAnyOrder("n1", "n2", "n3", "n4", "n5");
        assertThat(held.missing()).isEmpty();
        assertThat(topics).allMatch(topic -> topic.containsKey("k"));
        assertThat(held(topics.get(2), version, Ack.all()).by())
                .as("asked elsewhere")
                .hasSize(5);
    }

    @Test
    void partitionedMembersAreMissingButAQuorumConfirms() {
        List<Topic<String, String>> topics = cluster.topics(SPEC);
        cluster.runUntilConverged();
        cluster.partition("n4", "n5");
        Version version = put(topics.get(0), "k");
        assertThat(held(topics.get(0), version, Ack.of(3)).by()).isEqualTo(Set.of("n1", "n2", "n3"));
        Held held = notHeld(topics.get(0), version, Ack.all());
        assertThat(held.missing()).containsOnlyKeys("n4", "n5");
        assertThat(topics.get(0).get("k")).as("it stays written").isEqualTo("v");
    }

    @Test
    void refusalByFullMemberIsReportedWithoutWaitingForTimeout() {
        List<Topic<String, String>> topics = new ArrayList<>();
        cluster.nodes()
                .forEach(node -> topics.add(node.topic(
                        node.id().name().equals("n2") ? SPEC.maxKeys(1).partial() : SPEC)));
        cluster.runUntilConverged();
        topics.get(0).put("first", "v").block();
        cluster.runUntilConverged();
        Version version = put(topics.get(0), "second");
        Held held = notHeld(topics.get(0), version, Ack.all());
        assertThat(held.missing()).isEqualTo(Map.of("n2", Receipt.FULL));
        assertThat(held.took()).isLessThan(Duration.ofSeconds(2));
    }

    @Test
    void explanationReportsReceiptOfEachMember() {
        List<Topic<String, String>> topics = new ArrayList<>();
        cluster.nodes().stream().limit(4).forEach(node -> topics.add(node.topic(SPEC)));
        cluster.advance(Duration.ofSeconds(30));
        cluster.partition("n4");
        Version version = put(topics.get(0), "k");
        List<Explanation> explanations = new ArrayList<>();
        topics.get(0).explain(version).subscribe(explanations::add);
        cluster.advance(Duration.ofMillis(1_100));
        assertThat(explanations.get(0).members())
                .extracting(Explanation.Holder::name, Explanation.Holder::receipt)
                .extracting(Object::toString)
                .containsExactly("(\"n2\", HELD)", "(\"n3\", HELD)", "(\"n4\", NO_ANSWER)", "(\"n5\", NOT_OPEN)");
        cluster.runUntil(
                () -> explanations.get(explanations.size() - 1).members().get(2).receipt() == Receipt.GONE);
        assertThat(explanations)
                .extracting(one -> one.members().get(2).receipt())
                .contains(Receipt.SUSPECTED);
    }

    @Test
    void explanationWithoutReadRightReportsForbidden() {
        Rights without = Rights.ALL.with("flags", (node, name) -> Rights.Access.NONE);
        try (SimulatedCluster guarded = SimulatedCluster.of(2, 7, spec -> spec.rights(without))) {
            List<Topic<String, String>> topics = guarded.topics(SPEC);
            guarded.advance(Duration.ofSeconds(10));
            Version version = put(topics.get(0), "k");
            List<Explanation> explanations = new ArrayList<>();
            topics.get(0).explain(version).subscribe(explanations::add);
            guarded.advance(Duration.ofSeconds(2));
            assertThat(explanations.get(0).members().get(0).receipt()).isEqualTo(Receipt.FORBIDDEN);
        }
    }

    @Test
    void explanationCompletesOnceAllMembersHoldWrite() {
        List<Topic<String, String>> topics = cluster.topics(SPEC.mode(Mode.async(Duration.ofSeconds(1))));
        cluster.runUntilConverged();
        Version version = put(topics.get(0), "k");
        CompletableFuture<@Nullable Explanation> last =
                topics.get(0).explain(version).last().toFuture();
        CompletableFuture<@Nullable Explanation> first =
                topics.get(0).explain(version).next().toFuture();
        cluster.runUntil(last::isDone);
        assertThat(last.join().isHeldByAll()).isTrue();
        assertThat(first.join().members()).hasSize(4);
    }

    @Test
    void aConditionThatMatchesNoMemberFailsAtOnce() {
        Topic<String, String> topic = cluster.topics(SPEC).get(0);
        cluster.runUntilConverged();
        CompletableFuture<?> held = topic.whenHeldBy(
                        put(topic, "k"), Ack.members(member -> member.name().equals("typo")), Duration.ofMinutes(1))
                .toFuture();
        assertThat(cluster.runUntil(held::isDone)).isZero();
        assertThatThrownBy(held::join)
                .cause()
                .isInstanceOf(NotHeldException.class)
                .hasMessageContaining("cannot be held, since no member matches");
    }

    @Test
    void joiningNodeAloneSatisfiesNeitherAckAllNorHolders() {
        cluster.partition("n1", "n2", "n3", "n4", "n5");
        Topic<String, String> topic = cluster.add("late").topic(SPEC);
        Version version = put(topic, "k");
        for (Ack wanted : List.of(Ack.all(), Ack.holders())) {
            assertThatThrownBy(() -> cluster.await(topic.whenHeldBy(version, wanted, Duration.ofSeconds(5))))
                    .isInstanceOf(NotHeldException.class);
        }
    }

    /** Starts a node whose dials to some members get no answer, so that it does not know them. */
    private Topic<String, String> newNodeWithout(String... unknown) {
        cluster.topics(SPEC);
        cluster.advance(Duration.ofSeconds(5));
        Topic<String, String> topic = cluster.add("late").topic(SPEC);
        cluster.cutSilently(List.of("late"), List.of(unknown));
        cluster.advance(Duration.ofSeconds(1));
        return topic;
    }

    /** Waits for a write, while n2 departs before it can confirm. The cuts end 30 s later. */
    private Held heldAfterDeparture(Topic<String, String> topic, Ack wanted, Runnable departure) {
        cluster.pause("n2", Duration.ofMillis(100));
        CompletableFuture<@Nullable Held> held = topic.whenHeldBy(put(topic, "k"), wanted, Duration.ofMinutes(2))
                .onErrorResume(NotHeldException.class, failure -> Mono.just(failure.held()))
                .toFuture();
        departure.run();
        cluster.advance(Duration.ofSeconds(30));
        cluster.heal();
        cluster.runUntil(held::isDone);
        return held.join();
    }

    @Test
    void newNodeCountsAMemberThatDepartsWhileAnotherOneIsUnknown() {
        Held held = heldAfterDeparture(newNodeWithout("n5"), Ack.all(), cluster.node("n2")::dispose);

        assertThat(held.missing()).containsEntry("n2", Receipt.GONE);
    }

    @Test
    void newNodeCountsARestartedMemberOnce() {
        Held held = heldAfterDeparture(newNodeWithout("n5"), Ack.of(6), () -> {
            cluster.crash("n2");
            cluster.restart("n2").topic(SPEC);
        });

        assertThat(held.by()).containsExactlyInAnyOrder("late", "n1", "n2", "n3", "n4", "n5");
    }

    @Test
    void newNodeAsksMembersThatItMeetsLaterIfAKnownOneDeparts() {
        Held held = heldAfterDeparture(newNodeWithout("n4", "n5"), Ack.of(4), () -> cluster.crash("n2"));

        assertThat(held.by()).hasSizeGreaterThanOrEqualTo(4);
    }

    @Test
    void isolatedNodeAloneDoesNotSatisfyAckAll() {
        Topic<String, String> topic = cluster.topics(SPEC).get(0);
        cluster.runUntilConverged();
        cluster.partition("n1");
        cluster.advance(Duration.ofMinutes(1));
        assertThatThrownBy(() -> cluster.await(topic.whenHeldBy(put(topic, "k"), Ack.all(), Duration.ofSeconds(5))))
                .isInstanceOf(NotHeldException.class);
    }

    @Test
    void isolatedNodeReportsNoCompleteAgreement() {
        Topic<String, String> topic = cluster.topics(SPEC).get(0);
        IntStream.range(0, 10).forEach(i -> topic.put("k" + i, "v").subscribe());
        cluster.runUntilConverged();
        cluster.partition("n1");
        cluster.advance(Duration.ofMinutes(1));
        List<Agreement> received = new ArrayList<>();
        topic.agreement().subscribe(received::add);
        cluster.advance(Duration.ofSeconds(10));
        assertThat(received).isNotEmpty().noneMatch(Agreement::isComplete);
    }
}
