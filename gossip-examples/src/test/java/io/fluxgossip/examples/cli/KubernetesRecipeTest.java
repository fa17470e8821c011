package io.fluxgossip.examples.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.rsocket.RSocketGossip;
import io.fluxgossip.rsocket.secret.Keyring;
import io.fluxgossip.rsocket.tls.Tls;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands reach a cluster that is secured as the manifests and the manual say, or name what is wrong. */
class KubernetesRecipeTest {

    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final List<String> COMMANDS = List.of("members --seed", "get flags --seed", "doctor");

    private final Path folder;

    private record Result(int status, String output) {}

    KubernetesRecipeTest(@TempDir Path folder) {
        this.folder = folder;
    }

    private static Result run(String command, GossipNode node, List<String> options) {
        StringWriter output = new StringWriter();
        String line = command + " " + node.address() + " --cluster shop";
        int status = Main.commandLine()
                .setOut(new PrintWriter(output))
                .setErr(new PrintWriter(output))
                .execute(Stream.concat(Stream.of(line.split(" ", -1)), options.stream())
                        .toArray(String[]::new));
        return new Result(status, output.toString());
    }

    private static Tls tls(List<String> options) {
        return Tls.pem(Path.of(options.get(1)), Path.of(options.get(3)), Path.of(options.get(5)));
    }

    private static String found(String pattern, String file) throws IOException {
        return Pattern.compile(pattern)
                .matcher(Files.readString(Path.of(file)))
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("slow")
    void commandsConnectWithTheCertificateOfThePods(boolean keepsItsName) throws Exception {
        String wildcard = found("dnsNames: \\[\"(.*)\"]", "kubernetes/tls.yaml");
        String renamed =
                found("FLUXGOSSIP_NAME, value: \"(.*)\"", "kubernetes/tls.yaml").replace("${HOSTNAME}", "shop-0");
        List<String> options = new PemFolder(folder, "ca")
                .optionsForDnsNames(keepsItsName ? List.of(wildcard, "shop-0") : List.of(wildcard));
        try (GossipNode node = RSocketGossip.cluster("shop")
                .name(keepsItsName ? "shop-0" : renamed)
                .tls(tls(options))
                .startNow(LIMIT)) {
            node.topic(TopicSpec.of("flags", Codec.utf8(), Codec.utf8()))
                    .put("by", "shop-0")
                    .block(LIMIT);

            assertThat(COMMANDS)
                    .map(command -> run(command, node, options))
                    .allMatch(result -> result.status == 0 && result.output.contains("shop-0"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"members --seed", "doctor"})
    @Tag("long")
    void commandSaysThatItHasRefusedTheNameOfAMember(String command) throws Exception {
        List<String> options = new PemFolder(folder, "ca").options("shop");
        Tls forAll = tls(options).identity((certificate, member) -> true);
        try (GossipNode node =
                RSocketGossip.cluster("shop").name("shop-0").tls(forAll).startNow(LIMIT)) {
            assertThat(run(command, node, options).output)
                    .contains("the side that dialled refuses the name shop-0")
                    .doesNotContain("refuses this node", "by the peer");
        }
    }

    @ParameterizedTest
    @CsvSource({"members --seed, ',', true", "doctor, ',', true", "doctor, '', false"})
    @Tag("long")
    void refusalHintsAtTheTwoKeysOfARotation(String command, String separator, boolean hints) throws IOException {
        String old = "the old key of the cluster";
        String fresh = "the new key of the cluster";
        Path file = Files.writeString(folder.resolve("key"), old + separator + fresh + "\n");
        try (GossipNode node =
                RSocketGossip.cluster("shop").secret(Keyring.of(old, fresh)).startNow(LIMIT)) {
            Result result = run(command, node, List.of("--secret-file", file.toString()));

            assertThat(result.status).isOne();
            assertThat(result.output).doesNotContain(old, fresh);
            assertThat(result.output.contains("is taken for one key")).isEqualTo(hints);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"kubernetes/shop.yaml", "kubernetes/statefulset.yaml"})
    void manifestHasWhatTheRestrictedPolicyRequires(Path manifest) {
        assertThat(manifest)
                .content()
                .contains(
                        "runAsNonRoot: true",
                        "seccompProfile: {type: RuntimeDefault}",
                        "allowPrivilegeEscalation: false",
                        "capabilities: {drop: [ALL]}");
    }

    /** Both limits are numbers and no percentages, so they hold for any number of replicas, such as eight. */
    @Test
    void rolloutAndDrainStartFewerPodsAtOnceThanRun() throws IOException {
        String manifest = "kubernetes/shop.yaml";
        int replicas = Integer.parseInt(found("replicas: (\\d+)", manifest));

        assertThat(Integer.parseInt(found("rollingUpdate: \\{maxUnavailable: 0, maxSurge: (\\d+)}", manifest)))
                .isLessThan(replicas);
        assertThat(Integer.parseInt(found("(?s)kind: PodDisruptionBudget.*?maxUnavailable: (\\d+)[,\\n]", manifest)))
                .isLessThan(replicas);
    }

    @Test
    void podsOfTheStatefulSetStartTogetherAndStoreOnTheirVolumes() throws IOException {
        String manifest = "kubernetes/statefulset.yaml";
        String service = found("serviceName: (\\S+)", manifest);

        assertThat(Path.of(manifest))
                .content()
                .contains("podManagementPolicy: Parallel", "publishNotReadyAddresses: true")
                .contains("kind: Service\nmetadata: {name: " + service + "}")
                .contains("mountPath: " + found("FLUXGOSSIP_STORAGE, value: \"(.*)\"", manifest) + "}");
        assertThat(found("seeds-dns: ([\\w-]+):", "../docs/production.md")).isEqualTo(service);
    }

    @Test
    void rolloutOnEcsStartsFewerTasksAtOnceThanRun() throws IOException {
        int tasks = 2;
        int percent = Integer.parseInt(found("`maximumPercent` to (\\d+)", "../docs/production.md"));

        assertThat(tasks * percent / 100 - tasks).isBetween(1, tasks - 1);
    }
}
