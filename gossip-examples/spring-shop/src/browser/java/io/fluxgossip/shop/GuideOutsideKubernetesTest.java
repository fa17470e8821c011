package io.fluxgossip.shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.fluxgossip.fixtures.Await;
import io.fluxgossip.fixtures.ChildJvm;
import io.fluxgossip.fixtures.Manual;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the shop with the settings of each platform. Loopback addresses stand for machines, and a file for DNS. */
@Tag("long")
@EnabledOnOs(value = OS.LINUX, disabledReason = "the instances have the addresses 127.0.0.1 and 127.0.0.2")
class GuideOutsideKubernetesTest {

    private static final String KEY = "0f6Zk1mJx3uQb8TzVn2LwYc5HdR9sAe7GpXiK4oNtUE=";

    /** Matches the name and the value of a variable in YAML, JSON and a unit file. */
    private static final Pattern VARIABLE =
            Pattern.compile("((?:SPRING|FLUXGOSSIP|JAVA)_\\w+)(?:: |\", \"value\": \"|, value: \"|=)([^\"\n]+)");

    private static final String UNIT = "platforms/shop.service";
    private static final String COMPOSE = "platforms/compose.yaml";
    private static final String STATEFUL_SET = "kubernetes/statefulset.yaml";
    private static final String SEED_FILE = "recipes/SeedsFromFile.java";

    @ParameterizedTest
    @CsvSource({
        COMPOSE + ", shop-gossip, shop-gossip",
        STATEFUL_SET + ", shop-gossip, shop-gossip",
        "platforms/ecs-task.json, shop.internal, shop.internal",
        UNIT + ", shop-1.internal, shop-2.internal",
        SEED_FILE + ", listed-1, listed-2"
    })
    void instancesMeetAndKeepTheStateWhenOneStops(String example, String first, String second, @TempDir Path folder)
            throws IOException {
        try (GuideDeployment shop = new GuideDeployment(folder)) {
            String profile = Manual.blocks(Manual.page("production"), "yaml").get(0);
            Files.writeString(folder.resolve("application-production.yaml"), shop.withOwnPorts(profile));
            Files.write(folder.resolve("hosts"), List.of("127.0.0.1 " + first, "127.0.0.2 " + second));
            if (example.equals(SEED_FILE)) {
                String seeds = "\uFEFF127.0.0.1:7400 \r\n\n# A comment\nno-port\n\t127.0.0.2:7400 # the second";
                Files.writeString(folder.resolve("shop.seeds"), shop.withOwnPorts(seeds));
                shop.compile(List.of(Manual.example(example).replace("/etc/", "")));
            }
            shop.launch(0, environment(example, "shop-1"), "--fluxgossip.bind=127.0.0.1:7400");
            shop.launch(1, environment(example, "shop-2"), "--fluxgossip.bind=127.0.0.2:7400");
            shop.awaitStatus("http://127.0.0.1:8080/actuator/health/readiness", 200);
            shop.awaitStatus("http://127.0.0.1:8081/actuator/health/readiness", 200);

            shop.shell("curl -sf -X PUT 127.0.0.1:8080/articles/tea -H 'Content-Type: application/json' -d '{}'");
            shop.terminate(0);

            assertThat(shop.shell("curl -s 127.0.0.1:8081/articles")).contains("tea");
            if (example.equals(SEED_FILE)) {
                assertThat(shop.logs().lines().filter(line -> line.contains("skipping")))
                        .isNotEmpty()
                        .allMatch(line -> line.contains("'no-port'"));
                assertThat(shop.logs()).doesNotContain("\uFEFF");
            }
            if (example.equals(UNIT) || example.equals(STATEFUL_SET)) {
                assertThat(folder.resolve("shop-1/shop")).isNotEmptyDirectory();
            }
        }
    }

    @Test
    void seedFileInUtf16IsRefusedForItsEncoding(@TempDir Path folder) throws IOException {
        try (GuideDeployment shop = new GuideDeployment(folder)) {
            Files.writeString(folder.resolve("shop.seeds"), "127.0.0.1:7400\r\n", StandardCharsets.UTF_16);
            shop.compile(List.of(Manual.example(SEED_FILE).replace("/etc/", "")));

            shop.launch(0, Map.of(), "--fluxgossip.bind=127.0.0.1:7400");

            Await.until(
                    () -> "the log names the encoding: " + shop.logs(),
                    Duration.ofSeconds(90),
                    () -> shop.logs().contains("shop.seeds is not text in UTF-8"));
            assertThat(shop.logs()).doesNotContain("\0");
        }
    }

    /** Includes the unit's line for durable topics, which is a comment. A relative path stands for the volume. */
    private static Map<String, String> environment(String example, String host) throws IOException {
        Map<String, String> variables = new HashMap<>(
                Map.of("HOSTNAME", host, "GOSSIP_KEY", KEY, "JDK_JAVA_OPTIONS", "-Djdk.net.hosts.file=hosts"));
        String settings = Manual.example(example.equals(SEED_FILE) ? COMPOSE : example)
                .replaceAll("(?m)^# .*", "")
                .replace("%H", host)
                .replaceAll("%S|/var/lib", host);
        VARIABLE.matcher(settings).results().forEach(variable -> variables.put(variable.group(1), variable.group(2)));
        return variables;
    }

    @ParameterizedTest
    @CsvSource({
        COMPOSE + ", compose.yaml, docker-compose, config -q",
        UNIT + ", shop.service, systemd-analyze, verify ./shop.service"
    })
    void toolOfThePlatformAcceptsItsFile(
            String example, String file, String tool, String arguments, @TempDir Path folder) throws IOException {
        try (GuideDeployment shop = new GuideDeployment(folder)) {
            assumeFalse(shop.shell("command -v " + tool + " || true").isEmpty(), "there is no " + tool);
            Files.writeString(
                    folder.resolve(file), Manual.example(example).replace("/usr/bin/java", ChildJvm.JAVA.toString()));

            assertThat(shop.shell("GOSSIP_KEY=any " + tool + " " + arguments)).doesNotContain(file);
        }
    }
}
