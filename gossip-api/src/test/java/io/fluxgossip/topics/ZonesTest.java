package io.fluxgossip.topics;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.fluxgossip.Ack;
import io.fluxgossip.Codec;
import io.fluxgossip.EventTopic;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Member;
import io.fluxgossip.NodeSpec;
import io.fluxgossip.Put;
import io.fluxgossip.Seeds;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.model.Dissemination;
import io.fluxgossip.model.MemberStatus;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.Rights;
import io.fluxgossip.model.Scope;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.simulation.MessageTally;
import io.fluxgossip.storm.SampleSize;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;

/** A write crosses into each other zone once, and still reaches all holders at once. */
@Tag("virtual-time")
class ZonesTest {

    private static final TopicSpec<String, String> SPEC = TopicSpec.of("prices", Codec.utf8(), Codec.utf8());
    private static final Duration PROMPT = ofMillis(20);

    @AutoClose
    private final SimulatedCluster cluster = SimulatedCluster.of(1, 1).latency(ofMillis(1));

    private final Map<String, String> zones = new HashMap<>();
    private final Map<String, Topic<String, String>> topics = new TreeMap<>();

    /** The number of requests to relay that each member has been sent. */
    private final Map<String, Integer> relays = new TreeMap<>();

    private int crossings;
    private int copies;
    private int keys;

    ZonesTest() {
        cluster.node("n1").dispose();
        cluster.hooks().onMessage((from, to, message) -> {
            copies += MessageTally.entriesIn(message);
            crossings += Objects.equals(zones.get(from), zones.get(to)) ? 0 : MessageTally.entriesIn(message);
            if (message instanceof Message.Push push && push.isForRelay()) {
                relays.merge(to, 1, Integer::sum);
            }
        });
    }

    private GossipNode add(String name, UnaryOperator<NodeSpec> settings) {
        zones.put(name, name.substring(0, 1));
        return cluster.add(name, node -> settings.apply(node.zone(name.substring(0, 1))));
    }

    /** Starts a0, a1, ..., b0, ..., c0, ... */
    private void start(
            int perZone, Function<String, TopicSpec<String, String>> specs, UnaryOperator<NodeSpec> settings) {
        for (String zone : List.of("a", "b", "c")) {
            for (int number = 0; number < perZone; number++) {
                topics.put(zone + number, add(zone + number, settings).topic(specs.apply(zone + number)));
            }
        }
        settle();
    }

    private void start(int perZone) {
        start(perZone, name -> SPEC, node -> node);
    }

    private void settle() {
        cluster.advance(ofSeconds(20));
        crossings = 0;
        copies = 0;
        relays.clear();
    }

    private Topic<String, String> on(String name) {
        return Objects.requireNonNull(topics.get(name));
    }

    /** Writes a new key, and returns the nodes that lack it after this time. */
    private List<String> lackingAfterWrite(String writer, Duration time) {
        String key = "key" + keys++;
        on(writer).put(key, "x".repeat(300)).subscribe();
        cluster.advance(time);
        return topics.keySet().stream()
                .filter(name -> !on(name).containsKey(key))
                .toList();
    }

    private String relayOf(String writer, String zone) {
        relays.clear();
        lackingAfterWrite(writer, PROMPT);
        return relays.keySet().stream()
                .filter(name -> name.startsWith(zone))
                .findFirst()
                .orElseThrow();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 10})
    void eachWriteCrossesTwiceAndReachesEachHolderOnce(int perZone) {
        start(perZone);

        topics.keySet()
                .forEach(writer -> assertThat(lackingAfterWrite(writer, PROMPT)).isEmpty());
        cluster.advance(ofSeconds(10));

        assertThat(crossings).isEqualTo(2 * keys);
        assertThat(copies).isEqualTo((3 * perZone - 1) * keys);
        assertThat(relays.size()).as("different relays").isGreaterThan(3 * perZone / 2);
    }

    @Test
    @Tag("slow")
    void singleWriterAmongFullZonesOpensNoConnections() {
        int maxLinks = SampleSize.of(5, 16);
        int fullZone = Math.min(2 * maxLinks + 1, Dissemination.Auto.SMALL);
        start(fullZone, name -> SPEC, node -> node.maxLinks(maxLinks));
        cluster.advance(ofSeconds(135)); // The connections of the start have closed.
        assertThat(topics.keySet()).allMatch(name -> cluster.counts(name).connections() < topics.size() - 1);
        ToLongFunction<String> dials = name -> cluster.counts(name).dials();
        long before = topics.keySet().stream().mapToLong(dials).sum();

        for (int i = 0; i < 50; i++) {
            assertThat(lackingAfterWrite("a0", PROMPT)).isEmpty();
        }

        assertThat(crossings).isEqualTo(2 * keys);
        assertThat(topics.keySet().stream().mapToLong(dials).sum() - before).isLessThan(5);
    }

    @Test
    void membersShowTheZoneAlsoAfterTheTagsWereReplaced() {
        start(1);

        cluster.node("b0").tag(Map.of("role", "web")).subscribe();
        cluster.advance(ofSeconds(5));

        Member member = cluster.node("a0").currentMembers().get(0);
        assertThat(member.zone()).contains("b");
        assertThat(member.tags()).containsEntry("role", "web");
    }

    @Test
    void blankOrOversizedZoneIsRefused() {
        NodeSpec spec = NodeSpec.of("shop", "a0");
        Map<String, String> largest = Map.of("k", "v".repeat(1_023));

        assertThatIllegalArgumentException().isThrownBy(() -> spec.zone(" ")).withMessageContaining("zone");
        assertThatIllegalArgumentException().isThrownBy(() -> spec.tags(largest).zone("a"));
        assertThatIllegalArgumentException().isThrownBy(() -> spec.zone("a").tags(largest));
    }

    @Test
    void holderWithoutAZoneMakesPushesDirectUntilItLeavesAndNoWriteIsLate() {
        start(4);
        Topic<String, String> plain = cluster.add("plain").topic(SPEC);
        for (int i = 0; i < 100; i++) {
            assertThat(lackingAfterWrite(i % 2 == 0 ? "a0" : "b1", PROMPT)).isEmpty();
        }
        settle();

        assertThat(lackingAfterWrite("a0", PROMPT)).isEmpty();
        assertThat(plain.size()).isEqualTo(keys);
        assertThat(relays).isEmpty();
        assertThat(copies).isEqualTo(12);

        cluster.node("plain").leave().subscribe();
        for (int i = 0; i < 100; i++) {
            assertThat(lackingAfterWrite(i % 2 == 0 ? "a0" : "b1", PROMPT)).isEmpty();
        }
        settle();
        lackingAfterWrite("a0", PROMPT);
        assertThat(crossings).isEqualTo(2);
    }

    @Test
    @Tag("long")
    void largeClusterStopsUsingTheTreeWhenTheLastHolderWithoutAZoneLeaves() {
        start(14);
        cluster.add("plain").topic(SPEC);
        settle();
        for (int i = 0; i < 200; i++) {
            lackingAfterWrite("abc".charAt(i % 3) + "" + i % 14, ofMillis(50));
            if (i == 50) {
                cluster.node("plain").leave().subscribe();
            }
        }
        settle();

        topics.keySet()
                .forEach(writer -> assertThat(lackingAfterWrite(writer, PROMPT)).isEmpty());

        assertThat(crossings).isEqualTo(2 * 42);
        assertThat(copies).isEqualTo(41 * 42);
    }

    @Test
    void observerAndMemberWithoutTheTopicNeedNoZone() {
        start(3);
        cluster.add("other");
        Topic<String, String> observed = cluster.add("tool", NodeSpec::observer).topic(SPEC);
        settle();

        assertThat(lackingAfterWrite("a0", PROMPT)).isEmpty();

        assertThat(relays).hasSize(2);
        cluster.advance(ofSeconds(3));
        assertThat(observed.size()).isEqualTo(1);
    }

    @Test
    void relayPassesAWriteOnWithoutWaitingForASecondWindow() {
        start(3, name -> SPEC.mode(Mode.sync(ofSeconds(1))), node -> node);

        assertThat(lackingAfterWrite("a0", ofSeconds(1).plus(PROMPT))).isEmpty();
    }

    @Test
    void writeThatARelayHasReceivedByAnExchangeIsStillPassedOn() {
        Mode window = Mode.sync(ofSeconds(2)).repairEvery(ofMinutes(10));
        start(3, name -> SPEC.mode(window), node -> node);
        on("a0").put("first", "1").subscribe();
        cluster.advance(ofSeconds(60));
        String relay = relays.keySet().iterator().next();
        on("a0").put("second", "1").subscribe();
        cluster.advance(ofMillis(1_200));

        // With so short a limit, the check soon becomes an exchange of the writer with its relay alone.
        on(relay)
                .staleAfter(ofMillis(400), Ack.members(member -> member.name().equals("a0")))
                .takeUntil(isStale -> !isStale)
                .subscribe();
        cluster.advance(ofMillis(320));
        assertThat(on(relay).containsKey("second")).isTrue();
        cluster.advance(ofMillis(500));

        assertThat(topics.values()).allMatch(topic -> topic.containsKey("second"));
    }

    @Test
    void switchFromAsyncModeSendsAHeldBackWriteIntoEachZone() {
        start(4, name -> SPEC.mode(Mode.async(ofMinutes(10))), node -> node);
        on("b2").put("held back", "1").subscribe();

        on("a0").switchTo(Mode.sync(), Scope.CLUSTER).subscribe();
        cluster.advance(PROMPT);

        assertThat(topics.values()).allMatch(topic -> topic.containsKey("held back"));
        assertThat(crossings).as("two of the switch, and two of the write").isEqualTo(4);
    }

    @Test
    void acknowledgedWriteCrossesTwice() {
        start(4);

        CompletableFuture<@Nullable Version> held =
                on("a0").put("k", "v", Put.heldBy(Ack.holders(), ofSeconds(5))).toFuture();
        cluster.advance(PROMPT);

        assertThat(held).isCompleted();
        assertThat(crossings).isEqualTo(2);
    }

    @Test
    void eventsCrossTwiceAndArriveInOrder() {
        start(3);
        List<EventTopic<String>> orders = cluster.topics(TopicSpec.events("orders", Codec.utf8()));
        settle();
        List<List<String>> received = new ArrayList<>();
        for (EventTopic<String> topic : orders) {
            received.add(new ArrayList<>());
            topic.payloads().subscribe(received.get(received.size() - 1)::add);
        }

        Stream.of("1", "2", "3").forEach(order -> orders.get(0).publish(order).subscribe());
        cluster.advance(PROMPT);

        assertThat(received).containsOnly(List.of("1", "2", "3"));
        assertThat(crossings).isEqualTo(6);
    }

    @Test
    void lostPushToARelayIsRepairedForItsWholeZoneBeforeAnyExchange() {
        start(4, name -> SPEC.mode(Mode.sync().repairEvery(ofMinutes(10))), node -> node);

        cluster.loss(1);
        lackingAfterWrite("a0", ofMillis(5));
        cluster.loss(0).advance(ofSeconds(1));

        assertThat(topics.values()).allMatch(topic -> topic.size() == 1);
    }

    @Test
    void fullMembersAreNoRelays() {
        Set<String> full = Set.of("b0", "b1", "b2", "c0", "c1", "c2", "c3");
        start(4, name -> full.contains(name) ? SPEC.maxKeys(1).partial() : SPEC, node -> node);

        for (int i = 0; i < 100; i++) {
            assertThat(lackingAfterWrite("a" + i % 4, ofMillis(300))).isSubsetOf(full);
        }
    }

    @Test
    void membersThatMayOnlyReadAreNoRelays() {
        Rights rights = Rights.readOnly(name -> name.startsWith("c") || name.matches("b[0-2]"));
        start(4, name -> SPEC, node -> node.rights(rights));

        Stream.of("a0", "a1", "a2", "a3")
                .forEach(writer -> assertThat(lackingAfterWrite(writer, PROMPT)).isEmpty());

        assertThat(relays).containsOnlyKeys("b3");
    }

    @Test
    void checksOfStalenessLeaveWritesInTheirWindowToTheirRelays() {
        start(4, name -> SPEC.mode(Mode.sync(ofMillis(500))), node -> node);
        for (Topic<String, String> topic : topics.values()) {
            topic.staleAfter(ofSeconds(30), Ack.holders()).subscribe();
            cluster.advance(ofMillis(300));
        }
        for (int i = 0; i < 400; i++) {
            lackingAfterWrite("abc".charAt(i % 3) + "" + i % 4, ofMillis(50));
        }

        assertThat((double) crossings / keys).isLessThan(2.5);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void relayThatIsCutOffFromItsWriterOrItsZoneIsReplaced(boolean isFromWriter) {
        start(4);
        String relay = relayOf("a0", "b");
        List<String> others = Stream.of("b0", "b1", "b2", "b3")
                .filter(name -> !name.equals(relay))
                .toList();
        cluster.cutSilently(List.of(relay), isFromWriter ? List.of("a0") : others);
        cluster.advance(ofSeconds(30));

        long late = IntStream.range(0, 200)
                .filter(write -> !Collections.disjoint(lackingAfterWrite("a0", ofMillis(100)), others))
                .count();

        assertThat(late).isLessThan(10);
    }

    static Stream<TopicSpec<String, String>> specsThatDoNotRelay() {
        return Stream.of(SPEC.mode(Mode.async(ofSeconds(1))), SPEC.dissemination(Dissemination.direct()));
    }

    @ParameterizedTest
    @MethodSource("specsThatDoNotRelay")
    void membersWithOtherSettingsDelayNoWrite(TopicSpec<String, String> other) {
        start(3, name -> name.startsWith("a") || name.equals("b1") ? SPEC : other, node -> node);

        for (int i = 0; i < 30; i++) {
            assertThat(lackingAfterWrite("a" + i % 3, PROMPT)).isEmpty();
            cluster.advance(ofSeconds(1));
        }
    }

    @Test
    void relayThatLeavesDelaysNoWrite() {
        start(3);
        String relay = relayOf("a0", "b");

        topics.remove(relay);
        cluster.node(relay).leave().subscribe();

        for (int i = 0; i < 100; i++) {
            assertThat(lackingAfterWrite("a0", PROMPT)).isEmpty();
        }
    }

    @Test
    void pausedRelayIsReplacedOnceItIsSuspected() {
        start(3);
        String relay = relayOf("a0", "b");

        cluster.pause(relay, ofSeconds(60));
        cluster.runUntil(() -> cluster.node("a0").currentMembers().stream()
                .anyMatch(member -> member.state() == MemberStatus.SUSPECTED));

        assertThat(lackingAfterWrite("a0", PROMPT)).containsExactly(relay);
    }

    @Test
    @Tag("slow")
    void membersThatFetchTheTopicOverThinLinesDelayNoWriteForTheirZone() {
        start(2);
        on("a1").putAll(Flux.range(0, 2_000).map(key -> Map.entry("old" + key, "x".repeat(1_000))))
                .subscribe();
        lackingAfterWrite("a1", ofSeconds(5));
        for (int number = 2; number < 8; number++) {
            add("b" + number, node -> node).topic(SPEC);
            cluster.bandwidth("b" + number, 100_000);
        }
        cluster.advance(ofSeconds(2));

        int late = 0;
        for (int i = 0; i < 30; i++) {
            late += lackingAfterWrite("a1", ofMillis(500)).isEmpty() ? 0 : 1;
        }

        assertThat(late).isLessThanOrEqualTo(6);
    }

    @Test
    void nodeWithSeedsOfItsOwnZoneFetchesTheTopicThere() {
        start(3);
        on("a0").putAll(Flux.range(0, 5_000).map(key -> Map.entry("old" + key, "x".repeat(100))))
                .subscribe();
        settle();

        Topic<String, String> joining = add(
                        "b3", node -> node.seeds(Seeds.fixed(cluster.node("b0").address())))
                .topic(SPEC);
        cluster.runUntil(joining.ready().toFuture()::isDone);

        assertThat(joining.size()).isEqualTo(5_000);
        assertThat(crossings).isZero();
    }

    @Test
    @Tag("slow")
    void writerAloneBehindAThinLineSendsEachWriteOnceForEachOtherZone() {
        start(5);
        topics.put("remote", add("remote", node -> node).topic(SPEC));
        cluster.latency(ofMillis(50)).bandwidth("remote", 250_000);
        settle();
        AtomicInteger sent = new AtomicInteger();
        cluster.hooks()
                .onMessage((from, to, message) ->
                        sent.addAndGet(from.equals("remote") ? MessageTally.entriesIn(message) : 0));

        for (int i = 0; i < 1_500; i++) {
            on("remote").put("key" + i, "x".repeat(1_000)).subscribe();
            cluster.advance(ofMillis(20));
        }
        cluster.runUntilConverged();

        assertThat(sent.get() / 1_500.0).isBetween(3.0, 3.05);
    }
}
