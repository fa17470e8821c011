package io.fluxgossip.examples.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.CounterTopic;
import io.fluxgossip.GossipNode;
import io.fluxgossip.MergingSpec;
import io.fluxgossip.Seeds;
import io.fluxgossip.SetTopic;
import io.fluxgossip.SiblingsTopic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.Guide;
import io.fluxgossip.model.Address;
import io.fluxgossip.mvstore.MvStorage;
import io.fluxgossip.rsocket.RSocketGossip;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Runs the commands of the manual's section on backups, in their order, against a cluster of two nodes. */
@Tag("long")
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "runs the commands of the page with sh")
class BackupPageTest {

    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final TopicSpec<String, String> FLAGS = TopicSpec.of("flags", Codec.utf8(), Codec.utf8());
    private static final TopicSpec<String, String> PRICES =
            TopicSpec.of("prices", Codec.utf8(), Codec.utf8()).durable();
    private static final MergingSpec<CounterTopic<String>> HITS =
            TopicSpec.counter("hits", Codec.utf8()).durable();
    private static final MergingSpec<SetTopic<String, String>> TAGS =
            TopicSpec.set("tags", Codec.utf8(), Codec.utf8()).durable();
    private static final MergingSpec<SiblingsTopic<String, String>> NOTES =
            TopicSpec.siblings("notes", Codec.utf8(), Codec.utf8()).durable();

    private final Path folder;
    private final List<GossipNode> running = new ArrayList<>();

    BackupPageTest(@TempDir Path folder) {
        this.folder = folder;
    }

    @AfterEach
    void stop() {
        running.forEach(GossipNode::close);
    }

    /** The commands of the page run on shop-0. */
    private Path volumeOf(String node) {
        return folder.resolve(node.equals("shop-0") ? "data" : node);
    }

    private GossipNode start(String name) {
        GossipNode node = RSocketGossip.cluster("shop")
                .name(name)
                .storage(MvStorage.in(volumeOf(name)))
                .seeds(Seeds.fixed(running.stream().map(GossipNode::address).toArray(Address[]::new)))
                .startNow(LIMIT);
        running.add(node);
        Stream.of(FLAGS, PRICES).forEach(node::topic);
        Stream.of(HITS, TAGS, NOTES).forEach(node::topic);
        node.ready().block(LIMIT);
        return node;
    }

    private void loseWithItsVolume(GossipNode node) throws IOException {
        node.leave().block(LIMIT);
        running.remove(node);
        Files.delete(volumeOf(node.id().name()).resolve(node.id().name() + ".mv"));
    }

    @Test
    void clusterIsSavedAndRestoredAndALostVolumeIsReplaced() throws Exception {
        Iterator<MatchResult> steps = stepsOfThePage().iterator();
        GossipNode dumped = start("shop-0");
        GossipNode writer = start("shop-1");
        Mono.when(
                        writer.topic(FLAGS).put("sale", "on").flatMap(dumped.topic(FLAGS)::await),
                        writer.topic(PRICES).put("tea", "2.50").flatMap(dumped.topic(PRICES)::await),
                        writer.topic(HITS).add("home", 200).flatMap(dumped.topic(HITS)::await),
                        writer.topic(TAGS).add("tea", "green").flatMap(dumped.topic(TAGS)::await),
                        writer.topic(NOTES).put("tea", "hot").flatMap(dumped.topic(NOTES)::await))
                .block(LIMIT);

        run(steps.next());
        dumped.leave().block(LIMIT);
        run(steps.next());
        loseWithItsVolume(dumped);
        loseWithItsVolume(writer);

        run(steps.next());
        GossipNode restored = start("shop-0");
        start("shop-1").topic(HITS).add("home", 1).block(LIMIT);
        run(steps.next());
        assertThat(steps).isExhausted();

        loseWithItsVolume(restored);
        start("shop-0");
        assertThat(running).allSatisfy(node -> {
            assertThat(node.topic(FLAGS).get("sale")).isEqualTo("on");
            assertThat(node.topic(PRICES).get("tea")).isEqualTo("2.50");
            assertThat(node.topic(HITS).get("home")).isEqualTo(201);
            assertThat(node.topic(TAGS).elements("tea")).containsExactly("green");
            assertThat(node.topic(NOTES).get("tea")).containsExactly("hot");
        });
    }

    @Test
    void restoreForAnotherClusterThanThatOfTheEnvironmentWarns() throws Exception {
        shell("echo '{\"topic\":\"t\",\"key\":\"k\",\"value\":\"v\"}' | gossip store a.mv --restore");

        assertThat(folder.resolve("err"))
                .content()
                .contains("cluster 'gossip' (--cluster), but GOSSIP_CLUSTER is 'shop'");
    }

    private static List<MatchResult> stepsOfThePage() throws IOException {
        return Pattern.compile("```console\n\\$ (.*)\n([^`]*)```")
                .matcher(Guide.CURRENT.section("durability", "Back up and restore"))
                .results()
                .toList();
    }

    @Test
    void failedBackupKeepsTheLastOne() throws Exception {
        shell("echo last | tee flags.json > shop.json");

        for (MatchResult step : stepsOfThePage().subList(0, 2)) {
            shell("! (" + step.group(1) + ")");
        }

        assertThat(folder.resolve("flags.json")).hasContent("last");
        assertThat(folder.resolve("shop.json")).hasContent("last");
    }

    @Test
    void restoreThatRunsOutOfSpaceLeavesNoFileAndCanBeRepeated() throws Exception {
        String line = "{\"topic\":\"prices\",\"key\":\"k%d\",\"value\":\"" + "v".repeat(300) + "\"}";
        Files.write(
                folder.resolve("shop.json"),
                IntStream.range(0, 10_000).mapToObj(line::formatted).toList());
        String restore = stepsOfThePage().get(2).group(1);

        shell("ulimit -f 2048; ! " + restore);
        assertThat(folder.resolve("data")).isEmptyDirectory();

        Files.writeString(folder.resolve("data/shop-0.mv.restoring"), "left by a killed process");
        shell(restore);
        assertThat(start("shop-0").topic(PRICES).size()).isEqualTo(10_000);
    }

    @Test
    void hundredThousandKeysSurviveBothWaysAndTheImportOfADump() throws Exception {
        List<String> steps =
                stepsOfThePage().stream().map(step -> step.group(1)).toList();
        Map<String, String> all =
                IntStream.range(0, 100_000).boxed().collect(Collectors.toMap(key -> "k" + key, key -> "\u00e4" + key));
        GossipNode saved = start("shop-0");
        Stream.of(FLAGS, PRICES)
                .forEach(spec -> saved.topic(spec)
                        .putAll(Flux.fromIterable(all.entrySet()))
                        .block(LIMIT));
        shell(steps.get(0));
        saved.leave().block(LIMIT);
        shell(steps.get(1));
        loseWithItsVolume(saved);

        shell(steps.get(2));
        GossipNode restored = start("shop-0");
        shell(steps.get(3));
        assertThat(restored.topic(FLAGS).snapshot()).isEqualTo(all);
        assertThat(restored.topic(PRICES).snapshot()).isEqualTo(all);

        loseWithItsVolume(restored);
        List<GossipNode> empty = List.of(start("shop-0"), start("shop-1"));
        shell("gossip import prices shop.json");
        assertThat(empty).allMatch(node -> node.topic(PRICES).snapshot().equals(all));
    }

    private void run(MatchResult step) throws Exception {
        shell(step.group(1));
        assertThat(folder.resolve("out")).content().isEqualTo(step.group(2));
        assertThat(folder.resolve("err")).content().doesNotContain("GOSSIP_CLUSTER");
    }

    private void shell(String command) throws Exception {
        String gossip =
                "gossip() { \"$JAVA_HOME/bin/java\" -XX:TieredStopAtLevel=1 " + Main.class.getName() + " \"$@\"; }";
        ProcessBuilder shell = new ProcessBuilder("sh", "-c", gossip + "; " + command)
                .directory(folder.toFile())
                .redirectOutput(folder.resolve("out").toFile())
                .redirectError(folder.resolve("err").toFile());
        shell.environment().put("JAVA_HOME", System.getProperty("java.home"));
        shell.environment().put("CLASSPATH", System.getProperty("java.class.path"));
        shell.environment().put("GOSSIP_CLUSTER", "shop");
        running.forEach(
                node -> shell.environment().put("GOSSIP_SEEDS", node.address().toString()));
        Process process = shell.start();
        assertThat(process.onExit()).succeedsWithin(LIMIT);
        assertThat(process.exitValue())
                .as(Files.readString(folder.resolve("err")))
                .isZero();
    }
}
