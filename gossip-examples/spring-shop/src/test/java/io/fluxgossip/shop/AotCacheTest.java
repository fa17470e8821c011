package io.fluxgossip.shop;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.fixtures.Await;
import io.fluxgossip.fixtures.ChildJvm;
import io.fluxgossip.fixtures.Manual;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Makes an AOT cache from the shop's jar with the commands of docs/production.md, and runs two instances with it. */
class AotCacheTest {

    private static final Duration LIMIT = RunningShop.LIMIT.multipliedBy(4);

    private final Path folder;

    AotCacheTest(@TempDir Path folder) {
        this.folder = folder;
    }

    @Test
    void imageOfTheShopHasAnAotCache() {
        assertThat(Path.of("pom.xml")).content().contains("<BP_JVM_AOTCACHE_ENABLED>true<");
    }

    private static String trainingOptions() throws IOException {
        return Files.readString(Path.of("pom.xml")).split("</?TRAINING_RUN_JAVA_TOOL_OPTIONS>", -1)[1];
    }

    @Test
    void manifestsHaveTheOptionsOfTheTrainingAndAMemoryLimit() throws IOException {
        assertThat(trainingOptions()).contains("--enable-native-access=ALL-UNNAMED");
        for (Path manifest : List.of(Path.of("../kubernetes/shop.yaml"), Path.of("../kubernetes/statefulset.yaml"))) {
            assertThat(manifest)
                    .content()
                    .containsPattern("JAVA_TOOL_OPTIONS,?\\s+value: \"?" + Pattern.quote(trainingOptions()) + "[\"\n]")
                    .contains("limits: {memory: 1Gi}");
        }
    }

    @Test
    @Tag("long")
    void trainingAvoidsTheRealClusterAndTwoInstancesShareAFlagWithItsCache() throws IOException {
        Files.writeString(
                folder.resolve("production.yaml"),
                Manual.blocks(Manual.page("production"), "yaml").get(0));
        Files.copy(Path.of("target/spring-shop.jar"), folder.resolve("shop.jar"));
        succeed(printedCommand("extract"));

        train();

        try (ShopProcess first = new ShopProcess(withCache(), "first", folder, null);
                ShopProcess second = new ShopProcess(withCache(), "second", folder, first)) {
            Await.until("both are ready", LIMIT, () -> first.readiness() == 200 && second.readiness() == 200);
            assertThat(first.put("/flags/archived?everywhere", "true")).isTrue();
            assertThat(second.view()).contains("archived");
        }
        assertThat(folder.resolve("second.log"))
                .content()
                .contains("io.fluxgossip.protocol.GossipCore source: shared objects file")
                .contains("io.fluxgossip.rsocket.SocketLink source: shared objects file")
                .doesNotContain("restricted method");
    }

    /** The port of the node and of the web server is taken, and it is the seed too. */
    private void train() throws IOException {
        try (ServerSocketChannel taken = ServerSocketChannel.open()) {
            taken.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                    .configureBlocking(false);
            int port = taken.socket().getLocalPort();

            ProcessBuilder training = printedCommand("-XX:AOTCacheOutput=");
            Collections.addAll(
                    training.command(),
                    "--shop.database=database",
                    "--server.address=127.0.0.1",
                    "--server.port=" + port,
                    "--fluxgossip.bind=127.0.0.1:" + port,
                    "--fluxgossip.seeds=127.0.0.1:" + port);

            succeed(training);

            assertThat(taken.accept()).as("a connection to the seed").isNull();
        }
    }

    /** With {@code -XX:AOTMode=on}, the JVM fails if it cannot use the cache. */
    private ProcessBuilder withCache() throws IOException {
        return printedCommand("-XX:AOTCache=", "-XX:AOTMode=on", "-Xlog:class+load");
    }

    /** Returns the command of the manual that contains the text, with further options for the JVM. */
    private ProcessBuilder printedCommand(String text, String... options) throws IOException {
        String printed = Manual.commands("production", "spring.context.exit").stream()
                .filter(line -> line.contains(text))
                .findFirst()
                .orElseThrow();
        List<String> command = new ArrayList<>(List.of(ChildJvm.JAVA.toString()));
        command.addAll(ShopProcess.OPTIONS);
        command.addAll(List.of(options));
        command.addAll(List.of(printed.substring("java ".length()).split(" ", -1)));
        return new ProcessBuilder(command).directory(folder.toFile());
    }

    private void succeed(ProcessBuilder command) throws IOException {
        Path log = folder.resolve("build.log");
        Process process =
                command.redirectErrorStream(true).redirectOutput(log.toFile()).start();
        try {
            Await.until(command.command() + " has ended", LIMIT, () -> !process.isAlive());
            assertThat(process.exitValue()).as(Files.readString(log)).isZero();
        } finally {
            process.destroyForcibly();
        }
    }
}
