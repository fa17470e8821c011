package io.fluxgossip.examples.cli;

import static io.fluxgossip.examples.cli.Transcript.with;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fluxgossip.fixtures.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests two nodes whose network lacks a default route, or changes an address. Needs network namespaces, and therefore
 * root on Linux.
 */
@Tag("long")
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs network namespaces")
class DefaultRouteTest {

    private static final int PORT = 7400;

    private final Path directory;
    private final Namespaces network;
    private final List<NodeProcess> nodes = new ArrayList<>();

    DefaultRouteTest(@TempDir Path directory) throws IOException {
        assumeTrue(Namespaces.areAvailable(), "needs root and -Dgossip.namespaces=true");
        this.directory = directory;
        network = new Namespaces("shop");
    }

    @AfterEach
    void close() throws IOException {
        nodes.forEach(NodeProcess::close);
        network.close();
    }

    private NodeProcess start(int pod, List<String> runner) throws IOException {
        List<String> arguments = List.of(
                "node",
                "--name",
                "n" + pod,
                "--bind",
                network.bind(pod) + ":" + PORT,
                "--insecure",
                "--seed",
                network.address(1) + ":" + PORT,
                "--topic",
                "prices");
        NodeProcess node = NodeProcess.startBy(runner, directory.resolve(pod + ".err"), arguments);
        nodes.add(node);
        return node;
    }

    private static void awaitMember(NodeProcess node, String address) {
        Await.until(
                "the node knows a member at " + address,
                Duration.ofSeconds(30),
                () -> node.members().stream().anyMatch(with("address", address + ":" + PORT)));
    }

    @Test
    void nodesWithoutADefaultRouteFindTheirAddresses() throws IOException, InterruptedException {
        List<String> first = network.runner(1);
        List<String> second = network.runner(2);
        network.removeDefaultRoute(1);
        network.removeDefaultRoute(2);
        NodeProcess one = start(1, first);
        NodeProcess two = start(2, second);
        awaitMember(one, network.address(2));
        awaitMember(two, network.address(1));
    }

    @Test
    void nodeWarnsOnceWhenItsMachineHasAnotherAddress() throws IOException {
        NodeProcess node = start(1, network.runner(1));
        awaitMember(start(2, network.runner(2)), network.address(1));

        network.move(1, 11);

        Path log = directory.resolve("1.err");
        String warning = "no longer has the address " + network.address(1) + ",";
        Await.until(
                "the node warns",
                Duration.ofSeconds(60),
                () -> Files.readString(log).contains(warning));
        node.close();
        assertThat(log).content().containsOnlyOnce(warning);
        assertThat(directory.resolve("2.err")).content().doesNotContain("no longer has the address");
    }
}
