package io.fluxgossip.spring.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.fixtures.Await;
import io.fluxgossip.fixtures.ChildJvm;
import io.fluxgossip.fixtures.FreePorts;
import io.fluxgossip.fixtures.Guide;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/**
 * Follows the shop through the manual. It saves the files and settings of each step, deploys them to two processes one
 * after the other, runs the commands, and expects their output. Only the ports and the class path are its own.
 */
@Tag("long")
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "runs the commands of the pages with sh")
class GuideShopTest {

    private static final Pattern BLOCK = Pattern.compile("```(java|yaml|console)\n(.*?)```", Pattern.DOTALL);
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final String CLASS_PATH = System.getProperty("java.class.path");

    private final Path project;
    private final Map<String, String> ports = new HashMap<>();
    private final Map<String, Process> processes = new HashMap<>();

    /** The settings as properties, since this module has no parser for YAML. */
    private final StringBuilder settings = new StringBuilder();

    private boolean isDeployed;

    GuideShopTest(@TempDir Path project) {
        this.project = project;
        for (String port : List.of("7400", "7401", "8080", "8081")) {
            ports.put(port, String.valueOf(FreePorts.next()));
        }
    }

    @AfterEach
    void stop() {
        processes.values().forEach(process -> process.destroyForcibly().onExit().join());
    }

    private String withOwnPorts(String text) {
        return Pattern.compile("\\b(740|808)[01]\\b")
                .matcher(text)
                .replaceAll(port -> ports.getOrDefault(port.group(), ""));
    }

    @ParameterizedTest
    @EnumSource
    void eachPageWorksAsItIsWritten(Guide guide) throws Exception {
        for (String page : Guide.stepsOfTheShop()) {
            for (MatchResult block :
                    BLOCK.matcher(guide.example(page)).results().toList()) {
                String text = withOwnPorts(block.group(2));
                switch (block.group(1)) {
                    case "java" -> save(text);
                    case "yaml" ->
                        settings.append(text.replace("fluxgossip:\n", "").replace("\n  ", "\nfluxgossip."));
                    default -> runSession(text);
                }
            }
        }
    }

    /** Other tests run the current version of these recipes, with a proxy or in a Maven project of its own. */
    @Test
    void remainingRecipesOfReleaseCompile() throws Exception {
        List<String> names = List.of("ReadinessFilter", "SeedsFromFile", "RateLimitFilter", "NotesApplication");
        for (String name : names) {
            save(Guide.RELEASE.file("gossip-examples/recipes/" + name + ".java"));
        }

        save(Guide.RELEASE
                .file("gossip-examples/src/main/java/io/fluxgossip/examples/RateLimit.java")
                .replace("package io.fluxgossip.examples", "// src/main/java/shop/RateLimit.java\npackage shop")
                .replaceFirst("(?s)private static \\S+ serve.*", "}"));

        Path classes = compile();

        assertThat(names)
                .allSatisfy(name ->
                        assertThat(classes.resolve("shop/" + name + ".class")).exists());
    }

    /** Saves a source under the path in its first line. A block without one is an excerpt, which is skipped. */
    private void save(String source) throws Exception {
        if (!source.startsWith("// src/")) {
            return;
        }
        Path file = project.resolve(source.substring("// ".length(), source.indexOf('\n')));
        Files.createDirectories(file.getParent());
        Files.writeString(file, source);
        isDeployed = false;
        if (file.startsWith(project.resolve("src/test"))) {
            Process test = java(compile(), "test.log", GuideShopTest.class.getName());
            processes.put("test", test);
            assertThat(test.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS) && test.exitValue() == 0)
                    .as(Files.readString(project.resolve("test.log")))
                    .isTrue();
        }
    }

    /** Runs the test of the shop, in a process that has its classes. */
    public static void main(String[] args) {
        SummaryGeneratingListener results = new SummaryGeneratingListener();
        // The listeners and settings on this class path, such as BlockHound's, belong to the tests of the library.
        LauncherFactory.create(LauncherConfig.builder()
                        .enableTestExecutionListenerAutoRegistration(false)
                        .build())
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .enableImplicitConfigurationParameters(false)
                                .selectors(DiscoverySelectors.selectPackage("shop"))
                                .build(),
                        results);
        results.getSummary()
                .getFailures()
                .forEach(failure -> failure.getException().printStackTrace());
        System.exit(results.getSummary().getTestsSucceededCount() == 1 ? 0 : 1);
    }

    private Path compile() throws IOException {
        Path classes = Files.createTempDirectory(project, "classes");
        Files.writeString(classes.resolve("application.properties"), settings);
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        try (Stream<Path> files = Files.walk(project.resolve("src"))) {
            String[] arguments = Stream.concat(
                            Stream.of("-parameters", "-proc:none", "-cp", CLASS_PATH, "-d", classes.toString()),
                            files.filter(Files::isRegularFile).map(Path::toString))
                    .toArray(String[]::new);
            assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, errors, arguments))
                    .as(errors.toString(StandardCharsets.UTF_8))
                    .isZero();
        }
        return classes;
    }

    private Process java(Path classes, String log, String main, String... arguments) throws IOException {
        List<String> options = List.of("-Xmx200m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC");
        return ChildJvm.of(classes + File.pathSeparator + CLASS_PATH, main, options, arguments)
                .directory(project.toFile())
                .redirectErrorStream(true)
                .redirectOutput(
                        ProcessBuilder.Redirect.appendTo(project.resolve(log).toFile()))
                .start();
    }

    private void deploy() throws Exception {
        Path classes = compile();
        for (int i = 0; i < 2; i++) {
            Process old = processes.get("shop-" + i);
            if (old != null) {
                old.destroy();
                old.waitFor();
            }
            processes.put(
                    "shop-" + i,
                    java(
                            classes,
                            "shop.log",
                            "shop.ShopApplication",
                            "--server.address=127.0.0.1",
                            withOwnPorts("--server.port=808" + i),
                            withOwnPorts("--fluxgossip.bind=127.0.0.1:740" + i)));
            await(withOwnPorts("curl -s localhost:808" + i + "/actuator/health | grep -o UP"), "UP");
        }
        isDeployed = true;
    }

    private void runSession(String session) throws Exception {
        if (!isDeployed) {
            deploy();
        }
        for (String step : session.substring("$ ".length()).split("\n\\$ ", -1)) {
            String[] commandAndOutput = (step + "\n").split("\n", 2);
            if (commandAndOutput[1].isBlank()) {
                assertThat(shell(commandAndOutput[0])).as(step).isEmpty();
            } else {
                // Since Spring 7.1, a space follows the name of a field of an event.
                await(commandAndOutput[0], commandAndOutput[1].strip().replaceAll("(?m)^data: ?", "data: "));
            }
        }
    }

    /** Repeats a read, since a write reaches the other instance a moment after its request has ended. */
    private void await(String command, String expected) {
        Await.until(
                () -> "%s prints %s; it prints %s%n%s"
                        .formatted(command, expected, shell(command), Files.readString(project.resolve("shop.log"))),
                LIMIT,
                () -> shell(command).equals(expected));
    }

    private String shell(String command) throws Exception {
        Path output = Files.createTempFile(project, "output", ".txt");
        ProcessBuilder shell = new ProcessBuilder("sh", "-c", command)
                .directory(project.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        shell.environment().put("no_proxy", "localhost");
        assertThat(shell.start().waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS))
                .as(command)
                .isTrue();
        return Files.readString(output).strip();
    }
}
