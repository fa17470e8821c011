package io.fluxgossip.examples.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.MemberEvent;
import io.fluxgossip.Put;
import io.fluxgossip.Seeds;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.model.Address;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.Rights;
import io.fluxgossip.rsocket.RSocketGossip;
import java.io.FilterWriter;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;

/** The commands that look at a running cluster, against two members on real sockets. */
class ObserverCommandsTest {

    private static final Duration LIMIT = Duration.ofSeconds(20);
    private static final TopicSpec<String, byte[]> FLAGS = TopicSpec.of("flags", Codec.utf8(), Codec.bytes());

    private final List<GossipNode> nodes = new ArrayList<>();

    private record Result(int status, String out, String err) {}

    @BeforeEach
    void startMembers() {
        for (String name : List.of("a", "b")) {
            GossipNode node = RSocketGossip.cluster("shop")
                    .name(name)
                    .bind("127.0.0.1", 0)
                    .rights(Rights.readOnly("reader"::equals))
                    .seeds(
                            nodes.isEmpty()
                                    ? Seeds.none()
                                    : Seeds.fixed(nodes.get(0).address()))
                    .startNow(LIMIT);
            nodes.add(node);
            node.topic(FLAGS).ready().block(LIMIT);
        }
    }

    @AfterEach
    void stopMembers() {
        nodes.forEach(GossipNode::close);
    }

    private Topic<String, byte[]> flags() {
        return nodes.get(1).topic(FLAGS);
    }

    private Result run(String line) {
        return execute(
                new StringWriter(),
                line + " --cluster shop --seed " + nodes.get(0).address());
    }

    private static Result execute(Writer out, String line) {
        StringWriter err = new StringWriter();
        int status = Main.commandLine()
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(err))
                .execute(line.split(" "));
        return new Result(status, textOf(out), textOf(err));
    }

    private static String textOf(Writer printed) {
        return printed.toString().replace(System.lineSeparator(), "\n");
    }

    private static void assertFails(Result result, int status, String cause) {
        assertThat(result.err()).contains(cause).hasLineCount(1);
        assertThat(result.status()).isEqualTo(status);
    }

    @Test
    void aValueIsWrittenReadAndRemoved() {
        assertThat(run("put flags dark-mode on --ttl 1h").out()).isEqualTo("held by 2 members\n");
        assertThat(flags().get("dark-mode")).asString().isEqualTo("on");
        assertThat(run("get flags --json").out()).contains("\"expires\":").doesNotContain("\"by\":");
        assertThat(run("get flags dark-mode").out()).isEqualTo("on\n");
        assertThat(run("get flags").out()).isEqualTo("KEY        VALUE\ndark-mode  on\n");
        assertThat(run("remove flags dark-mode --json").out()).contains("\"heldBy\":[\"a\",\"b\"]");
        assertFails(run("get flags dark-mode"), 1, "key 'dark-mode' has no value");
    }

    @Test
    void membersAndTopicsOfAllKindsAreListedAndRead() {
        GossipNode node = nodes.get(1);
        node.topic(TopicSpec.counter("views", Codec.utf8())).add("home", 3).block(LIMIT);
        node.topic(TopicSpec.set("rooms", Codec.utf8(), Codec.utf8()))
                .add("lobby", "u1")
                .block(LIMIT);
        node.topic(TopicSpec.events("orders", Codec.utf8()));

        assertThat(run("members").out().lines().map(line -> line.split(" ", -1)[0]))
                .containsExactly("NAME", "a", "b");
        assertThat(run("topics --json").out())
                .contains(
                        "\"flags\",\"kind\":\"values\"",
                        "\"orders\",\"kind\":\"events\"",
                        "\"views\",\"kind\":\"counters\"")
                .hasLineCount(4);
        assertThat(run("get views home").out()).isEqualTo("3\n");
        assertThat(run("get rooms lobby").out()).isEqualTo("[\"u1\"]\n");
        assertFails(run("get views other"), 1, "has no value");
        assertFails(run("put views home 1"), 1, "has counters; only values can be written");
        assertFails(run("remove orders k"), 1, "has events");
        assertFails(run("put falgs k v"), 1, "no member has topic 'falgs' open");
    }

    @Test
    void holderOfAnOrderedTopicThatLacksTheOptionIsNamed() {
        TopicSpec<String, String> prices = TopicSpec.of("prices", Codec.utf8(), Codec.utf8());
        nodes.get(0).topic(prices.ordered()).put("tea", "2.50").block(LIMIT);
        nodes.get(1).topic(prices).ready().block(LIMIT);

        assertThat(run("topics --json").out().lines())
                .filteredOn(row -> row.contains("\"kind\":\"ordered\""))
                .singleElement()
                .asString()
                .contains("\"prices\"", "\"lacking\":[\"b\"]");
    }

    @Test
    @Tag("slow")
    void writesThatMembersCannotUseAreReported() {
        Topic<String, String> small = nodes.get(0)
                .topic(TopicSpec.of("small", Codec.utf8(), Codec.utf8())
                        .maxKeys(1)
                        .partial());
        small.put("a", "1").block(LIMIT);
        assertFails(run("put small b 2"), 1, "the write is held by no member, and not by {a=FULL");

        nodes.get(0).singleton("job").run(stop -> stop).subscribe();
        assertFails(run("put shards/job k v"), 1, "belongs to a singleton");
    }

    @Test
    void controlCharactersAreEscapedAndOtherBytesAreBase64() {
        flags().put("a\u001b[2J", "\u009b\n\u202e".getBytes(StandardCharsets.UTF_8))
                .block(LIMIT);
        flags().put("b", new byte[] {-1, 0}).block(LIMIT);

        assertThat(run("get flags").out()).contains("a\\u001b[2J  \\u009b\\u000a\\u202e\n", "base64:/wA=");
        assertThat(run("get flags --json").out())
                .contains("\\u009b", "\"valueBase64\":\"/wA=\"")
                .matches("[ -~\n]*");
    }

    @Test
    void theModeIsSwitchedAndReset() {
        assertThat(run("mode flags async --interval 2s").status()).isZero();
        assertThat(flags().mode()).isEqualTo(Mode.async(Duration.ofSeconds(2)));
        assertThat(run("mode flags reset").status()).isZero();
        assertThat(flags().mode()).isEqualTo(Mode.sync());
        assertFails(run("mode flags fast"), 2, "'fast' is not a mode");
    }

    @Test
    @Tag("slow")
    void rightsApply() {
        assertFails(run("put flags k v --name reader"), 1, "reader has no right to write to topic 'flags'");
        assertFails(run("mode flags async --name reader --timeout 2s"), 1, "needs the right to write $modes");
        assertThat(flags().mode()).isEqualTo(Mode.sync());
        assertThat(run("get flags --name reader").status()).isZero();
    }

    @Test
    void aWriteArrivesAtOnceInASlowMode() {
        assertThat(run("mode flags async --interval 5m").status()).isZero();
        assertThat(run("put flags k v --timeout 10s").out()).isEqualTo("held by 2 members\n");
        assertThat(run("remove flags k --timeout 10s").out()).isEqualTo("held by 2 members\n");
    }

    @Test
    void theLifetimesThatMembersDeclareApply(@TempDir Path folder) throws IOException {
        GossipNode node = nodes.get(1);
        Topic<String, String> bans =
                node.topic(TopicSpec.of("bans", Codec.utf8(), Codec.utf8()).expiring(Duration.ofHours(1)));
        node.topic(TopicSpec.events("audit", Codec.utf8()).keep(Duration.ofHours(1)));
        node.topic(TopicSpec.events("ticks", Codec.utf8()).keep(Duration.ofSeconds(5)));

        Path lines = Files.writeString(folder.resolve("bans.json"), """
                {"key": "imported", "value": "1"}
                {"key": "short", "value": "1", "ttlMillis": 60000}
                """);

        assertThat(run("put bans ann 1").err()).isEmpty();
        assertThat(run("put bans bob 1 --ttl 1m").err()).isEmpty();
        assertThat(run("import bans " + lines).err()).isEmpty();
        assertThat(List.of("ann", "bob", "imported", "short"))
                .map(key -> Objects.requireNonNull(bans.entry(key)).ttlMillis())
                .containsExactly(3_600_000L, 60_000L, 3_600_000L, 60_000L);
        assertThat(run("mode audit async --interval 1m").status()).isZero();
        assertFails(run("mode ticks async --interval 2s"), 1, "keeps events for PT5S");
    }

    @Test
    void aValueThatLooksLikeAnOptionIsRefused() {
        assertFails(run("put flags k -hidden"), 2, "Unknown option: '-hidden'");
        assertFails(run("put flags k -Value"), 2, "Unknown option: '-Value'");
        assertFails(run("put flags k"), 2, "either VALUE or --value-file");
        assertThat(run("put -h").out()).startsWith("Usage");
    }

    @Test
    void topicsNamesTheMembersThatLackOne() {
        nodes.get(1).topic(TopicSpec.of("rare", Codec.utf8(), Codec.utf8()));

        assertThat(run("topics --json").out().lines())
                .satisfiesExactly(
                        flags -> assertThat(flags).contains("\"lacking\":[]"),
                        rare -> assertThat(rare).contains("\"lacking\":[\"a\"]"));
    }

    @Test
    @Tag("long")
    void failedMembersAreListedOnRequest() {
        nodes.get(1).dispose();
        nodes.get(0).members().ofType(MemberEvent.Failed.class).blockFirst(LIMIT.multipliedBy(3));

        assertThat(run("members").out()).hasLineCount(2);
        assertThat(run("members --all").out()).containsPattern("\nb +\\S+ +failed +20\\S+Z +20");
    }

    @Test
    void aFileIsWrittenUnchanged(@TempDir Path folder) throws IOException {
        byte[] value = {-1, 0, '\r', '\n'};
        assertThat(run("put flags k --value-file " + Files.write(folder.resolve("v"), value))
                        .status())
                .isZero();

        assertThat(flags().get("k")).isEqualTo(value);
        assertThat(run("get flags k --details --json").out()).contains("\"by\":\"cli-", "\"bytes\":4");
        assertFails(run("put flags k --value-file " + folder.resolve("none")), 2, "no such file");
        assertFails(run("get flags --raw"), 2, "--raw needs a KEY");
    }

    @Test
    void anImportKeepsLifetimesAndSkipsWhatHasEnded(@TempDir Path folder) throws IOException {
        flags().put("kept", new byte[] {1}).block(LIMIT);
        Path file = Files.writeString(
                folder.resolve("backup"),
                "\uFEFF"
                        + String.join(
                                        "\r\n",
                                        "{'topic':'flags','key':'timed','valueBase64':'/wA=','ttlMillis':600000}",
                                        "",
                                        "{'topic':'other','key':'foreign','value':'1'}",
                                        "{'key':'old','value':'1','ttlMillis':9,'expires':'2001-01-01T00:00:00Z'}",
                                        "{'key':'owned','value':'1','owned':true}",
                                        "{'key':'plain','value':''}")
                                .replace('\'', '"'));

        Result result = run("import flags " + file + " --json");

        assertThat(result.out()).contains("\"imported\":2,\"skipped\":3");
        assertThat(result.err()).contains("1 values of other topics: [other]", "belong to a member", "have expired");
        assertThat(flags().keys()).containsExactlyInAnyOrder("kept", "timed", "plain");
        assertThat(flags().get("timed")).containsExactly(-1, 0);
        assertThat(Objects.requireNonNull(flags().entry("timed")).ttlMillis()).isEqualTo(600_000);
    }

    @Test
    void aBadLineIsNamedBeforeAnythingIsImported(@TempDir Path folder) throws IOException {
        for (String bad : List.of(
                "{",
                "[]",
                "{'key':'k'}",
                "{'key':'k','value':3}",
                "{'key':'k','value':'v'} x",
                "{'key':'k','valueBase64':'?'}",
                "{'key':'k','value':'v','expires':'soon'}")) {
            Path file = Files.writeString(
                    folder.resolve("backup"), ("{'key':'a','value':'1'}\n\n" + bad).replace('\'', '"'));
            assertFails(run("import flags " + file), 2, "line 3 ");
        }
        assertThat(flags().keys()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("slow")
    void importAndModeSucceedOnABusyTopicInASlowMode(boolean pushes, @TempDir Path folder) throws IOException {
        Duration rarely = Duration.ofMinutes(10);
        TopicSpec<String, String> spec = TopicSpec.of("busy", Codec.utf8(), Codec.utf8())
                .mode(pushes ? Mode.sync(Mode.MAX_WINDOW).repairEvery(rarely) : Mode.async(rarely));
        List<Topic<String, String>> topics =
                nodes.stream().map(node -> node.topic(spec)).toList();
        topics.forEach(topic -> Flux.interval(Duration.ofMillis(20))
                .onBackpressureDrop()
                .concatMap(tick -> topic.put("own" + topics.indexOf(topic), "v" + tick))
                .subscribe(null, closed -> {}));
        Path file = Files.write(
                folder.resolve("backup"),
                IntStream.range(0, 12_000)
                        .mapToObj("{\"key\":\"k%d\",\"value\":\"v\"}"::formatted)
                        .toList());

        assertThat(run("import busy " + file).out()).isEqualTo("12000 values are imported\n");
        assertThat(topics).allMatch(topic -> IntStream.range(0, 12_000).allMatch(key -> topic.containsKey("k" + key)));

        assertThat(run("mode busy async --interval 9m").status()).isZero();
        assertThat(topics).map(Topic::mode).containsOnly(Mode.async(Duration.ofMinutes(9)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("slow")
    void anImportFailsIfAMemberRefusesAnyValue(boolean pushes, @TempDir Path folder) throws IOException {
        nodes.get(0)
                .topic(TopicSpec.of("small", Codec.utf8(), Codec.utf8())
                        .maxEntryBytes(100)
                        .mode(pushes ? Mode.sync() : Mode.async(Duration.ofMinutes(10))));
        String lines = "{'key':'a','value':'%s'}\n{'key':'b','value':'1'}".formatted("x".repeat(200));
        Path file = Files.writeString(folder.resolve("backup"), lines.replace('\'', '"'));

        assertFails(
                run("import small " + file + " --timeout 3s"),
                1,
                "some of the next 2 may be (the largest, 'a', has 200 bytes)");
    }

    @Test
    @Tag("long")
    void aLargeTopicSurvivesABackupAndARestartOfAllMembers(@TempDir Path folder) throws IOException {
        Flux.range(0, 100_000)
                .concatMap(i ->
                        flags().put("k" + i, new byte[] {-1, i.byteValue()}, Put.expiring(Duration.ofHours(1 + i % 2))))
                .blockLast(LIMIT);
        Path file = Files.writeString(
                folder.resolve("backup"), run("get flags --json --details").out());
        stopMembers();
        nodes.clear();
        startMembers();

        Result result = run("import flags " + file);

        assertThat(result.out()).isEqualTo("100000 values are imported\n");
        assertThat(result.err()).contains("50000 of 100000");
        for (GossipNode node : nodes) {
            for (int i = 0; i < 100_000; i++) {
                Entry entry = Objects.requireNonNull(node.topic(FLAGS).entry("k" + i));
                assertThat(node.topic(FLAGS).get("k" + i)).containsExactly(-1, (byte) i);
                assertThat(Duration.ofHours(1 + i % 2).toMillis() - entry.ttlMillis())
                        .isBetween(0L, 300_000L);
            }
        }
    }

    @Test
    void watchPrintsItsKeysAndEndsWhenItsOutputIsClosed() {
        flags().putAll(Map.of("eu/1", new byte[] {'x'}, "us/1", new byte[] {'y'}))
                .block(LIMIT);
        StringBuilder lines = new StringBuilder();
        Writer out = new FilterWriter(Writer.nullWriter()) {
            @Override
            public void write(String text, int offset, int length) throws IOException {
                lines.append(text);
                if (text.startsWith("put")) {
                    flags().remove("eu/1").subscribe();
                } else if (text.startsWith("remove")) {
                    throw new IOException("broken pipe");
                }
            }
        };

        Result result = execute(
                out,
                "watch flags --prefix eu/ --converged --cluster shop --seed "
                        + nodes.get(0).address());

        assertThat(result.status()).isZero();
        assertThat(lines.toString().lines()).containsExactly("put  eu/1  x", "remove  eu/1");
    }

    @Test
    @Tag("long")
    void aWrongSeedClusterOrKeyEndsWithItsCause(@TempDir Path folder) throws IOException {
        Path key = Files.writeString(folder.resolve("key"), "0123456789abcdef0123456789abcdef");
        Address seed = nodes.get(0).address();
        assertFails(execute(new StringWriter(), "members --seed " + seed), 1, "belongs to cluster 'gossip'");
        assertFails(run("members --secret-file " + key), 1, "has neither a key");
        assertFails(run("members --name b"), 1, "an observer needs a name of its own");
        nodes.get(0).close();
        assertFails(run("members"), 1, "Connection refused");
        assertFails(execute(new StringWriter(), "members"), 2, "--seed or GOSSIP_SEEDS");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "on|off\\n|line end",
                "on|off\\r\\n|line end",
                "on|'\uFEFFoff'|byte order mark",
                "{}|[1]\\n|''",
                "on|two\\nlines\\n|''"
            })
    @Tag("slow")
    void putWarnsOfASuspiciousValueAndWritesItUnchanged(
            String before, String text, String warning, @TempDir Path folder) throws IOException {
        run("put flags k " + before);
        Path file = Files.writeString(folder.resolve("value"), text.translateEscapes());

        Result result = run("put flags k --value-file " + file);

        assertThat(result.status()).isZero();
        assertThat(result.err()).contains(warning).hasLineCount(warning.isEmpty() ? 0 : 1);
        assertThat(flags().get("k")).isEqualTo(Files.readAllBytes(file));
    }

    @Test
    @Tag("slow")
    void putReplacesJsonByOtherTextOnlyByForce() {
        run("put flags k {\"a\":1}");

        assertFails(run("put flags k {\"a\":2,}"), 1, "--force");
        assertThat(flags().get("k")).asString().isEqualTo("{\"a\":1}");
        assertThat(run("put flags k off --force").status()).isZero();
        assertThat(flags().get("k")).asString().isEqualTo("off");

        run("put flags checkout true");
        assertFails(run("put flags checkout off"), 1, "--force");
        assertThat(run("put flags checkout false").status()).isZero();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "UTF-8|%s %s",
                "UTF-8|[%s, %s]",
                "UTF-8|[%s][%s]",
                "UTF-16|%s %s",
                "x-UTF-16LE-BOM|[%s,%s]",
                "UTF-16LE|%s%s"
            })
    @Tag("slow")
    void importReadsWhatOtherToolsWriteAndWarnsOfUnknownFields(Charset charset, String layout, @TempDir Path folder)
            throws IOException {
        String text = layout.formatted(
                "{\r\n  \"key\": \"a\",\r\n  \"value\": \"é\",\r\n  \"expires\": null\r\n}",
                "{\"key\":\"b\",\"value\":\"2\",\"ttl\":5}");

        Result result = run("import flags " + Files.write(folder.resolve("values"), text.getBytes(charset)));

        assertThat(result.out()).contains("2 values are imported");
        assertThat(result.err()).contains("unknown fields [ttl]");
        assertThat(flags().get("a")).isEqualTo("é".getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void keyThatTheLocaleHasGarbledIsRefusedUnlessTheTopicHasIt() {
        for (String command : List.of("get flags", "remove flags", "watch flags --prefix")) {
            assertFails(run(command + " k\ufffd"), 2, "set LC_ALL=C.UTF-8");
        }
        flags().put("k\ufffd", new byte[] {'v'}).block(LIMIT);

        assertThat(run("get flags k\ufffd").out()).isEqualTo("v\n");
        assertThat(run("remove flags k\ufffd").status()).isZero();
        assertThat(flags().keys()).isEmpty();
    }

    @Test
    void importWarnsOfAnEmptyFile(@TempDir Path folder) throws IOException {
        Result result = run("import flags " + Files.createFile(folder.resolve("empty")));

        assertThat(result.err()).contains("the input has no values");
        assertThat(result.status()).isZero();
    }
}
