package io.fluxgossip.examples.cli;

import static io.fluxgossip.examples.cli.Transcript.LIMIT;
import static io.fluxgossip.examples.cli.Transcript.event;
import static io.fluxgossip.examples.cli.Transcript.reply;
import static io.fluxgossip.examples.cli.Transcript.with;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatObject;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Seeds;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.rsocket.RSocketGossip;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** Tests the commands that a node reads from stdin, and the replies and events that it prints on stdout. */
class ConsoleTest {

    private static final Duration INTERVAL = Duration.ofMillis(200);

    private static final TopicSpec<String, String> PRICES =
            TopicSpec.of("prices", Codec.utf8(), Codec.utf8()).mode(ModeName.SYNC.every(INTERVAL));

    private final List<GossipNode> nodes = new ArrayList<>();
    private final Transcript events = new Transcript();

    private GossipNode node;
    private Console console;

    @BeforeEach
    void start() {
        node = started("a");
        console = new Console(node, List.of(TextSpec.plain(PRICES)), INTERVAL, new JsonLines(events.stream()));
        console.follow();
    }

    @AfterEach
    void stop() {
        nodes.forEach(GossipNode::dispose);
        nodes.forEach(disposed -> disposed.onDispose().block(LIMIT));
    }

    private GossipNode started(String name, GossipNode... seeds) {
        String[] addresses =
                List.of(seeds).stream().map(seed -> seed.address().toString()).toArray(String[]::new);
        GossipNode started = RSocketGossip.cluster("test")
                .name(name)
                .seeds(Seeds.fixed(addresses))
                .startNow(LIMIT);
        nodes.add(started);
        return started;
    }

    private static String when(long timestamp) {
        return "\"timestamp\":" + timestamp + ",\"time\":\"" + Instant.ofEpochMilli(timestamp >> 16) + "\"}";
    }

    @Test
    void putPrintsChangeEventAndReply() {
        JsonNode reply = console.replyTo("put prices tea 2.50 per cup");
        long timestamp = reply.path("timestamp").asLong();
        assertThat(reply)
                .hasToString(
                        "{\"reply\":\"put\",\"topic\":\"prices\",\"key\":\"tea\",\"origin\":\"a\"," + when(timestamp));
        assertThat(events.lines())
                .containsExactly("{\"event\":\"change\",\"topic\":\"prices\",\"kind\":\"put\",\"key\":\"tea\","
                        + "\"value\":\"2.50 per cup\",\"origin\":\"a\"," + when(timestamp));
    }

    @Test
    void agreementCommandReportsMembersAndHolders() {
        console.replyTo("put prices tea 2");
        assertThat(console.replyTo("agreement prices"))
                .hasToString("{\"reply\":\"agreement\",\"topic\":\"prices\",\"members\":1,\"holding\":1,"
                        + "\"behindMillis\":0}");
        assertThat(console.replyTo("agreement costs").path("message").asString())
                .contains("topic 'costs' is not open here");
    }

    @Test
    void putWithAckWaitsForOtherMembers() {
        GossipNode other = started("b", node);
        other.topic(PRICES);
        node.members().blockFirst(LIMIT);
        JsonNode reply = console.replyTo("put --ack all --within 9s prices tea 2");
        assertThat(reply.path("heldBy").valueStream().map(JsonNode::asString)).containsExactly("a", "b");
        assertThat(other.topic(PRICES).get("tea")).isEqualTo("2");
        assertThat(console.replyTo("explain prices tea").path("members")).hasToString("{\"b\":\"held\"}");
        assertThat(console.replyTo("put --ack 3 prices tea 3").path("message").asString())
                .contains("is not held by 3 members", "the write itself stays");
    }

    @Test
    void conditionalWritesCheckCurrentVersion() {
        JsonNode first = console.replyTo("put --if-absent --ttl 5m prices tea 2");
        assertThat(console.replyTo("put --if-absent prices tea 3")
                        .path("message")
                        .asString())
                .contains("nothing was written");
        assertThat(console.replyTo("remove --if-version 1 prices tea")
                        .path("message")
                        .asString())
                .contains("and not 1; nothing was written");
        String timestamp = first.path("timestamp").asString();
        assertThatObject(console.replyTo("remove --if-version " + timestamp + " prices tea"))
                .matches(reply("remove"));
        assertThat(console.replyTo("put --fast prices tea 3").path("message").asString())
                .contains("'--fast' is not an option of a write");
    }

    @Test
    void anEventIsPublishedAndPrinted() throws InterruptedException {
        Console withEvents = new Console(node, List.of(), INTERVAL, new JsonLines(events.stream()));
        withEvents.add(new ReportedEvents(
                node.topic(new TopicOption("orders", ModeName.SYNC).events(INTERVAL)), new JsonLines(events.stream())));
        withEvents.follow();
        assertThatObject(withEvents.replyTo("publish --to a orders two teas")).matches(reply("publish"));
        events.await(event("received"));
        assertThat(events.lines())
                .singleElement()
                .asString()
                .startsWith("{\"event\":\"received\",\"topic\":\"orders\",\"payload\":\"two teas\","
                        + "\"sender\":\"a\",\"number\":1,");
        assertThat(withEvents.replyTo("get orders tea").path("message").asString())
                .contains("'get' is not supported by topic 'orders', which contains events; use: publish T V");
        assertThat(withEvents
                        .replyTo("publish --owned orders tea")
                        .path("message")
                        .asString())
                .contains("'--owned' is not an option of publish");
        assertThat(console.replyTo("put --to a prices tea 2").path("message").asString())
                .contains("'--to' is not an option of put");
        assertThat(console.replyTo("publish prices tea").path("message").asString())
                .contains("'prices' is not an open topic of events");
    }

    @Test
    void addAndDiscardUpdateCountersAndSets() {
        TextSpec hits = new TopicOption("hits", ModeName.SYNC).counter(INTERVAL);
        TextSpec groups = new TopicOption("groups", ModeName.SYNC).set(INTERVAL);
        Console merging = new Console(node, List.of(hits, groups), INTERVAL, new JsonLines(events.stream()));
        merging.follow();
        merging.replyTo("add hits home 5");
        merging.replyTo("add hits home -2");
        assertThat(merging.replyTo("get hits home").path("value").asString()).isEqualTo("3");
        merging.replyTo("add groups admins ann");
        merging.replyTo("add groups admins bob");
        merging.replyTo("discard groups admins ann");
        assertThat(merging.replyTo("get groups admins").path("value").asString())
                .isEqualTo("[bob]");
        assertThat(merging.replyTo("discard groups admins ann").path("message").asString())
                .isEqualTo("'ann' is not in 'admins'");
        assertThat(merging.replyTo("add hits home many").path("message").asString())
                .contains("'many' is not an integer");
        assertThat(merging.replyTo("put hits home 5").path("message").asString())
                .contains("'put' is not supported by topic 'hits'; use: add T K NUMBER");
        assertThat(console.replyTo("add prices tea 5").path("message").asString())
                .contains("use: put T K V, remove T K");
    }

    @Test
    void watchLimitsChangeEventsToPrefix() throws InterruptedException {
        console.replyTo("put prices eu/tea 1");
        events.await(event("change"));
        console.replyTo("watch prices eu/");
        console.replyTo("put prices us/tea 2");
        console.replyTo("put prices eu/tea 3");
        events.await(event("change").and(with("value", "3")));
        assertThat(events.all(event("change")))
                .extracting(change -> change.path("value").asString())
                .startsWith("1")
                .endsWith("3")
                .doesNotContain("2");
    }

    @Test
    void removePrintsChangeEventAndReply() {
        console.replyTo("put prices tea 2");
        JsonNode reply = console.replyTo("remove prices tea");
        long timestamp = reply.path("timestamp").asLong();
        assertThat(reply)
                .hasToString("{\"reply\":\"remove\",\"topic\":\"prices\",\"key\":\"tea\",\"origin\":\"a\","
                        + when(timestamp));
        assertThat(events.lines().get(1))
                .isEqualTo("{\"event\":\"change\",\"topic\":\"prices\",\"kind\":\"remove\",\"key\":\"tea\","
                        + "\"value\":null,\"origin\":\"a\"," + when(timestamp));
    }

    @Test
    void removeOfAbsentKeyPrintsReplyButNoEvent() {
        assertThat(reply("remove").test(console.replyTo("remove prices tea"))).isTrue();
        console.replyTo("put prices coffee 3");
        assertThat(events.all(event("change"))).singleElement().matches(with("key", "coffee"));
    }

    @Test
    void rapidWritesAreAllPrintedInOrder() {
        for (int i = 0; i < 200; i++) {
            console.replyTo("put prices tea " + i);
            console.replyTo("remove prices tea");
        }
        List<JsonNode> changes = events.all(event("change"));
        assertThat(changes)
                .extracting(line -> line.path("kind").asString())
                .hasSize(400)
                .startsWith("put", "remove");
        assertThat(changes)
                .filteredOn(with("kind", "put"))
                .extracting(line -> line.path("value").asInt(-1))
                .hasSize(200)
                .isSorted();
        assertThat(changes).extracting(line -> line.path("timestamp").asLong()).isSorted();
    }

    @Test
    void getAndStateReturnLocalEntries() {
        console.replyTo("put prices tea 2");
        console.replyTo("put prices coffee ");
        assertThat(console.replyTo("get prices tea"))
                .hasToString("{\"reply\":\"get\",\"topic\":\"prices\",\"key\":\"tea\",\"value\":\"2\"}");
        assertThat(console.replyTo("get prices milk"))
                .hasToString("{\"reply\":\"get\",\"topic\":\"prices\",\"key\":\"milk\",\"value\":null}");
        assertThat(console.replyTo("state prices"))
                .hasToString("{\"reply\":\"state\",\"topic\":\"prices\",\"entries\":{\"coffee\":\"\",\"tea\":\"2\"}}");
    }

    @Test
    void modeEventIsPrintedOnlyIfModeChanges() {
        assertThat(console.replyTo("mode prices sync"))
                .hasToString("{\"reply\":\"mode\",\"topic\":\"prices\",\"mode\":\"sync\",\"previous\":\"sync\"}");
        assertThat(console.replyTo("mode prices async"))
                .hasToString("{\"reply\":\"mode\",\"topic\":\"prices\",\"mode\":\"async\",\"previous\":\"sync\"}");
        console.replyTo("mode prices sync cluster");
        assertThat(events.lines())
                .containsExactly(
                        "{\"event\":\"mode\",\"topic\":\"prices\",\"mode\":\"async\"}",
                        "{\"event\":\"mode\",\"topic\":\"prices\",\"mode\":\"sync\"}");
    }

    @Test
    void otherMemberIsListedAndItsJoinAndWritesArePrinted() throws InterruptedException {
        GossipNode other = started("b", node);
        other.topic(PRICES).put("tea", "2").block(LIMIT);
        JsonNode change = events.await(event("change"));
        assertThatObject(change).matches(with("key", "tea")).matches(with("origin", "b"));
        assertThat(events.await(event("member")))
                .hasToString("{\"event\":\"member\",\"kind\":\"joined\",\"name\":\"b\"}");
        assertThat(console.replyTo("members"))
                .hasToString("{\"reply\":\"members\",\"members\":[{\"name\":\"b\",\"address\":\"" + other.address()
                        + "\",\"state\":\"alive\"}]}");
        other.dispose();
        events.await(event("member").and(with("kind", "suspected")).and(with("name", "b")));
    }

    @Test
    void existingEntriesArePrintedAtStart() throws InterruptedException {
        node.topic(PRICES).put("tea", "2").block(LIMIT);
        Transcript late = new Transcript();
        new Console(node, List.of(TextSpec.plain(PRICES)), INTERVAL, new JsonLines(late.stream())).follow();
        assertThatObject(late.await(event("change"))).matches(with("key", "tea"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "fly                      | 'fly' is not a command; the commands are put T K V, remove T K,",
                "put prices               | 'put' must be written as: put T K V",
                "get stocks tea           | topic 'stocks' is not open here; open are prices (--topic)",
                "mode prices fast         | 'fast' is not a mode; it must be sync or async",
                "mode prices sync all     | 'all' is not a scope; it must be cluster",
            })
    void invalidCommandIsAnsweredWithCorrectUsage(String line, String message) {
        JsonNode reply = console.replyTo(line);
        assertThatObject(reply).matches(reply("error"));
        assertThat(reply.path("message").asString()).startsWith(message);
    }

    @Test
    void oversizedWriteIsAnsweredWithExceededLimit() {
        JsonNode reply = console.replyTo("put prices tea " + "x".repeat(70_000));
        assertThatObject(reply).matches(reply("error"));
        assertThat(reply.path("message").asString()).contains("70003 bytes", "65536 (maxEntryBytes)");
        assertThat(events.lines()).isEmpty();
    }

    @Test
    void repliesFollowCommandOrderAndEndWithLeave() throws IOException {
        Transcript replies = new Transcript();
        String lines = "put prices tea 2 €\nfly\n\nget prices tea\nleave\nget prices tea\n";
        console.converse(
                new ByteArrayInputStream(lines.getBytes(StandardCharsets.UTF_8)), new JsonLines(replies.stream()));
        assertThat(replies.all(any -> true))
                .extracting(line -> line.path("reply").asString())
                .containsExactly("put", "error", "error", "get", "leave");
        assertThat(replies.all(reply("get"))).singleElement().matches(with("value", "2 €"));
        assertThat(node.isDisposed()).isTrue();
        assertThat(console.replyTo("put prices tea 3").path("message").asString())
                .endsWith("is closed");
    }

    @ParameterizedTest
    @CsvSource({
        "add --ttl 5m hits k 1, --ttl, expiring(ttl)",
        "add --owned hits k 1, --owned, owned()",
        "discard --if-absent tags k x, --if-absent, leave it out",
        "add --if-version 7 --ack all hits k 1, --if-version, leave it out",
        "remove --ttl 5m --if-version 7 prices tea, --ttl, leave it out",
        "put --within 1s --ttl 5m prices tea 2, --within, add --ack"
    })
    void optionWithoutEffectIsRefused(String line, String option, String remedy) {
        assertThatThrownBy(() -> NodeRequest.parse(line))
                .hasMessageContainingAll("'" + option + "' has no effect", remedy);
    }
}
