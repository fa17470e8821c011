package io.fluxgossip.examples.cli;

import static io.fluxgossip.examples.cli.Transcript.event;
import static io.fluxgossip.examples.cli.Transcript.reply;
import static io.fluxgossip.examples.cli.Transcript.with;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.fixtures.Await;
import io.fluxgossip.fixtures.FreePorts;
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
 * Checks that the pods of a Deployment find each other by the name of a headless Service. The name resolves to the
 * address of each pod, and to one stale address.
 */
@Tag("long")
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs network namespaces, or the addresses 127.0.1.x")
class HeadlessServiceTest {

    /** Number of pods. {@code -Dgossip.pods=8 -Dgossip.rollouts=10} runs a production-sized test. */
    private static final int PODS = Integer.getInteger("gossip.pods", 3);

    private static final int ROLLOUTS = Integer.getInteger("gossip.rollouts", 1);
    private static final int PROBE_MILLIS = 200;

    /** The pod number of the stale address, at which nothing listens. */
    private static final int GONE = 250;

    private final Path directory;
    private final PodNetwork network;
    private final int port;
    private final Path keyFile;
    private final List<Pod> pods = new ArrayList<>();
    private int started;

    /** A process at its address. */
    private record Pod(String address, NodeProcess process) {}

    HeadlessServiceTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
        network = PodNetwork.open(directory, "shop");
        port = FreePorts.next();
        keyFile = Files.writeString(directory.resolve("key"), "the key of the pods of this test");
    }

    @AfterEach
    void end() throws IOException {
        pods.forEach(pod -> pod.process().close());
        network.close();
    }

    /** Starts a pod. Each run of a pod has a new address. */
    private void start() throws IOException {
        String address = network.address(++started);
        List<String> arguments = new ArrayList<>(network.options());
        arguments.addAll(List.of(
                "node",
                "--name",
                "pod-" + started,
                "--bind",
                network.bind(started) + ":" + port,
                "--secret-file",
                keyFile.toString(),
                "--seeds-dns",
                "shop:" + port,
                "--topic",
                "prices",
                "--interval",
                PROBE_MILLIS + "ms"));
        publish(address);
        Path stderr = directory.resolve("pod-" + started + ".err");
        pods.add(new Pod(address, NodeProcess.startBy(network.runner(started), stderr, arguments)));
    }

    private void publish(String... starting) throws IOException {
        List<String> addresses = new ArrayList<>(List.of(starting));
        addresses.add(network.address(GONE));
        pods.forEach(pod -> addresses.add(pod.address()));
        network.publish(addresses);
    }

    private void awaitAll() {
        int others = pods.size() - 1;
        for (Pod pod : pods) {
            Await.until(
                    () -> pod.address() + " has " + others + " live members; it has " + countAlive(pod),
                    Duration.ofMinutes(1),
                    () -> countAlive(pod) == others);
        }
    }

    private static long countAlive(Pod pod) throws IOException, InterruptedException {
        return pod.process().members().stream().filter(with("state", "alive")).count();
    }

    private void endFirst() throws IOException, InterruptedException {
        Pod first = pods.remove(0);
        publish();
        first.process().terminate();
        first.process().awaitExit();
    }

    /** Starts new pods, and then removes all old pods from the name and stops them at the same moment. */
    private void replaceAllAtOnce() throws IOException, InterruptedException {
        for (int i = 0; i < PODS; i++) {
            start();
        }
        awaitAll();
        List<Pod> before = List.copyOf(pods.subList(0, PODS));
        pods.subList(0, PODS).clear();
        publish();
        before.forEach(pod -> pod.process().terminate());
        for (Pod pod : before) {
            pod.process().awaitExit();
        }
        awaitAll();
    }

    @Test
    void podsFindEachOtherAndKeepStateThroughRolloutsAndScaling() throws IOException, InterruptedException {
        for (int i = 0; i < PODS; i++) {
            start();
        }
        awaitAll();
        pods.get(0).process().send("put prices tea 2.50");
        pods.get(0).process().await(reply("put"));
        for (int rollout = 0; rollout < ROLLOUTS; rollout++) {
            for (int i = 0; i < PODS; i++) {
                start();
                awaitAll();
                endFirst();
            }
        }
        replaceAllAtOnce();
        while (pods.size() > 1) {
            endFirst();
        }
        while (pods.size() < PODS) {
            start();
        }
        awaitAll();
        for (Pod pod : pods) {
            pod.process().await(event("change").and(with("key", "tea")));
            pod.process().send("get prices tea");
            assertThat(pod.process().await(reply("get")).path("value").asString())
                    .isEqualTo("2.50");
        }
    }
}
