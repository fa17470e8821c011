package io.fluxgossip.examples.cli;

import static io.fluxgossip.examples.cli.Transcript.with;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fluxgossip.fixtures.Await;
import java.io.IOException;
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

/** Tests two nodes on a network without a default route. Needs network namespaces, and therefore root on Linux. */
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
}
