package io.fluxgossip.examples.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.GossipMeter;
import io.fluxgossip.GossipNode;
import io.fluxgossip.fixtures.ChildJvm;
import io.fluxgossip.fixtures.FreePorts;
import io.fluxgossip.rsocket.RSocketGossip;
import io.fluxgossip.rsocket.secret.Keyring;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Checks that {@code gossip doctor} reports what it finds at an address, one line per finding, without affecting a node
 * there.
 */
class DoctorTest {

    private static final List<String> NOTHING = List.of();

    private final Path directory;
    private final List<GossipNode> nodes = new ArrayList<>();
    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
    private final StringWriter out = new StringWriter();

    DoctorTest(@TempDir Path directory) {
        this.directory = directory;
    }

    @AfterEach
    void close() {
        nodes.forEach(GossipNode::dispose);
    }

    /** Starts a node with these security options of the command line. */
    private GossipNode node(String name, List<String> options) {
        SecurityOptions security = CommandLine.populateCommand(new SecurityOptions(), options.toArray(String[]::new));
        GossipNode node = security.guard(RSocketGossip.cluster("gossip"))
                .name(name)
                .meters(registry)
                .startNow(Transcript.LIMIT);
        nodes.add(node);
        return node;
    }

    private int examine(Object address, List<String> options) {
        List<String> arguments = Stream.concat(Stream.of("doctor", address.toString()), options.stream())
                .toList();
        return Main.commandLine().setOut(new PrintWriter(out, true)).execute(arguments.toArray(String[]::new));
    }

    private void assertWrong(Object address, List<String> options, String... words) {
        assertThat(examine(address, options)).isEqualTo(1);
        assertThat(out.toString())
                .startsWith(address + "  wrong  ")
                .contains(words)
                .hasLineCount(1);
    }

    private List<String> key(String text) throws IOException {
        Path file = Files.writeString(directory.resolve(text.replace(' ', '-')), text + "\n");
        return List.of("--secret-file", file.toString());
    }

    // Reachable nodes

    @Test
    void healthyNodeIsIdentifiedWithoutGainingMember() {
        GossipNode node = node("a", NOTHING);
        assertThat(examine(node.address(), NOTHING)).isZero();
        assertThat(out.toString().lines())
                .hasSize(2)
                .allMatch(line -> line.startsWith(node.address() + "  ok     "))
                .anyMatch(line -> line.endsWith("this is a, generation "
                        + node.id().generation() + ", address for other members: " + node.address()))
                .anyMatch(line -> line.matches(".* a round trip takes \\d+\\.\\d\\d ms, the median of 9"));
        node.fingerprints().block(Transcript.LIMIT); // waits for any work that the visit has caused
        assertThat(node.currentMembers()).isEmpty();
        assertThat(registry.get(GossipMeter.CONNECTIONS_OPENED.meterName())
                        .functionCounter()
                        .count())
                .isZero();
    }

    @Test
    void secondAddressIsExaminedAfterFirstFails() throws IOException {
        GossipNode node = node("a", NOTHING);
        assertThat(examine(freeAddress(), List.of(node.address().toString()))).isEqualTo(1);
        assertThat(out.toString())
                .contains("connection refused: nothing is listening on this port", "this is a, generation");
    }

    @Test
    void jsonOptionPrintsFindingsAsObjects() {
        GossipNode node = node("a", NOTHING);
        assertThat(examine(node.address(), List.of("--json"))).isZero();
        JsonNode first =
                new JsonMapper().readTree(out.toString().lines().findFirst().orElseThrow());
        assertThat(first.path("event").asString()).isEqualTo("finding");
        assertThat(first.path("address").asString()).isEqualTo(node.address().toString());
        assertThat(first.path("kind").asString()).isEqualTo("node");
        assertThat(first.path("wrong").asBoolean(true)).isFalse();
        assertThat(first.path("text").asString()).startsWith("this is a, ");
    }

    @Test
    @Tag("long")
    void adjacentProtocolVersionIsNotedAndDistantVersionFails() {
        try (ScriptedNode next = new ScriptedNode(2, Duration.ZERO);
                ScriptedNode later = new ScriptedNode(3, Duration.ZERO)) {
            assertThat(examine(next.address(), NOTHING)).isZero();
            assertThat(out.toString()).contains("the peer uses protocol version 2, this node version 1");
            assertThat(examine(later.address(), NOTHING)).isEqualTo(1);
            assertThat(out.toString()).contains("speaks version 3; only neighbouring versions talk to each other");
        }
    }

    @Test
    void largeClockOffsetIsReported() {
        try (ScriptedNode late = new ScriptedNode(1, Duration.ofMillis(-90_500))) {
            assertThat(examine(late.address(), NOTHING)).isEqualTo(1);
            assertThat(out.toString())
                    .containsPattern("wrong  the clock of the peer is 9\\d s behind the clock of this machine");
        }
    }

    @Test
    @Tag("long")
    void lossOfLargePacketsIsReportedWithMtuHint() {
        try (ScriptedNode behind = new ScriptedNode(1, Duration.ZERO, 1_300)) {
            assertThat(examine(behind.address(), NOTHING)).isEqualTo(1);
            assertThat(out.toString())
                    .contains("Large packets may be lost on the way: compare the MTU of the networks");
        }
    }

    // Addresses without a node

    private static String freeAddress() {
        return "127.0.0.1:" + FreePorts.next();
    }

    @Test
    void closedPortIsReportedAsConnectionRefused() throws IOException {
        assertWrong(freeAddress(), NOTHING, "connection refused: nothing is listening on this port");
    }

    @Test
    void unresolvableNameIsReportedAsUnknownHost() {
        assertWrong("no..host:7400", NOTHING, "unknown host no..host");
    }

    @Test
    void webServerIsReportedAsHttp() throws IOException {
        try (BannerServer web = new BannerServer("HTTP/1.1 400 Bad Request\r\n\r\n")) {
            assertWrong(web.address(), NOTHING, "this looks like HTTP: it says 'HTTP/1.1 400 Bad Request'");
        }
    }

    @Test
    void foreignServerIsReportedWithItsGreeting() throws IOException {
        try (BannerServer mail = new BannerServer("220 mail.example ESMTP\r\n")) {
            assertWrong(mail.address(), NOTHING, "this is not Flux Gossip: it says '220 mail.example ESMTP'");
        }
    }

    @Test
    void silentServerIsReportedAsTimeout() throws IOException {
        try (BannerServer silent = new BannerServer("")) {
            assertWrong(
                    silent.address(),
                    List.of("--timeout", "300ms"),
                    "connected, but the peer does not answer like a Flux Gossip node: no answer in time");
        }
    }

    // Nodes that refuse

    @Test
    void differentClusterNameIsReported() {
        assertWrong(
                node("a", NOTHING).address(),
                List.of("--cluster", "shop"),
                "refused by the peer: this is cluster 'gossip', doctor belongs to cluster 'shop'");
    }

    @Test
    void wrongClusterKeyIsReported() throws IOException {
        GossipNode node = node("a", key("a key of 24 letters, one"));
        assertThat(examine(node.address(), key("a key of 24 letters, one"))).isZero();
        out.getBuffer().setLength(0);
        assertWrong(node.address(), key("a key of 24 letters, two"), "refused by the peer: the proof is wrong");
    }

    @Test
    void clusterKeyOnOneSideOnlyIsReported() throws IOException {
        List<String> key = key("a key of 24 letters, one");
        assertWrong(node("a", key).address(), NOTHING, "this node has neither a cluster key nor a certificate");
        out.getBuffer().setLength(0);
        assertWrong(node("b", NOTHING).address(), key, "it has neither a key nor a certificate");
    }

    @Test
    @Tag("slow")
    void trustedCertificatePassesUnlessItExpiresSoon() throws Exception {
        PemFolder authority = new PemFolder(directory, "authority");
        GossipNode node = node("a", authority.options("a"));
        assertThat(examine(node.address(), authority.options("*.example"))).isZero();
        GossipNode old = node("b", authority.options("b", Duration.ofDays(3)));
        assertThat(examine(old.address(), authority.options("c"))).isEqualTo(1);
        assertThat(out.toString()).contains("wrong  its certificate expires in 3 days, at ");
    }

    @Test
    @Tag("slow")
    void certificateRefusedByEitherSideIsReported() throws Exception {
        PemFolder authority = new PemFolder(directory, "authority");
        PemFolder stranger = new PemFolder(directory, "stranger");
        GossipNode node = node("a", authority.options("a"));
        assertWrong(node.address(), stranger.options("b"), "the certificate is not signed by a trusted authority");
        out.getBuffer().setLength(0);
        stranger.trust(authority);
        assertWrong(node.address(), stranger.options("b"), "the peer refuses the certificate");
        out.getBuffer().setLength(0);
        List<String> inAnotherName = new ArrayList<>(authority.options("b"));
        inAnotherName.addAll(List.of("--name", "c"));
        assertWrong(node.address(), inAnotherName, "refused by the peer: a certificate for b may not speak for c");
    }

    @Test
    @Tag("long")
    void nodeCommandAcceptsSameSecurityOptions() throws Exception {
        List<String> options = new ArrayList<>(new PemFolder(directory, "authority").options("a"));
        options.addAll(key("a key of 24 letters, one"));
        try (NodeProcess node = NodeProcess.node(directory.resolve("a.err"), "a", options.toArray(String[]::new))) {
            String address =
                    node.await(Transcript.event("ready")).path("address").asString();
            assertThat(examine(address, options)).isZero();
            assertThat(examine(address, options.subList(0, 6))).isEqualTo(1);
            assertThat(examine(address, options.subList(6, 8))).isEqualTo(1);
            assertThat(node.lines()).hasSize(1);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "doctor 127.0.0.1:1, GOSSIP_SECRET_FILE, '', GOSSIP_SECRET_FILE is empty",
        "doctor 127.0.0.1:1, GOSSIP_TLS_CA, ca.crt, TLS needs all of",
        "doctor 127.0.0.1:1 --tls-key k --tls-ca a, GOSSIP_TLS_CERT, of-variable, of-variable cannot be read",
        "doctor 127.0.0.1:1 --secret-file of-option, GOSSIP_SECRET_FILE, of-variable, of-option cannot be read",
        "node --name a --bind 127.0.0.1:0, GOSSIP_SECRET_FILE, of-variable, of-variable cannot be read"
    })
    @Tag("long")
    void variableStandsInForItsSecurityOption(String arguments, String variable, String value, String message)
            throws IOException, InterruptedException {
        ProcessBuilder command = ChildJvm.of(Main.class, List.of(), arguments.split(" ", -1));
        command.environment().put(variable, value);

        Process process = command.redirectErrorStream(true).start();
        process.getOutputStream().close();

        assertThat(process.inputReader().lines()).anyMatch(line -> line.contains(message));
        assertThat(process.waitFor()).isEqualTo(2);
    }

    @ParameterizedTest
    @CsvSource({"shop, shop", "'', gossip"})
    @Tag("long")
    void variablesOfTheOtherCommandsApply(String variable, String cluster) throws IOException, InterruptedException {
        String key = "a key of sixteen bytes";
        nodes.add(RSocketGossip.cluster(cluster).secret(Keyring.of(key)).startNow(Duration.ofSeconds(20)));
        ProcessBuilder doctor = ChildJvm.of(Main.class, List.of(), "doctor");
        doctor.environment()
                .putAll(Map.of(
                        "GOSSIP_SEEDS",
                        " " + nodes.get(0).address(),
                        "GOSSIP_CLUSTER",
                        variable,
                        "GOSSIP_SECRET_FILE",
                        key(key).get(1)));

        Process process = doctor.redirectErrorStream(true).start();

        assertThat(process.inputReader().lines()).anyMatch(line -> line.contains("  ok  "));
        assertThat(process.waitFor()).isZero();
    }
}
