package io.fluxgossip.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.fixtures.ChildJvm;
import io.fluxgossip.fixtures.Manual;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Makes and uses an AOT cache for a plain service, with the commands that docs/production.md prints. */
@Tag("long")
class TrainingRunTest {

    private static final String SERVICE = """
            package shop;

            import io.fluxgossip.*;
            import io.fluxgossip.rsocket.RSocketGossip;
            import io.fluxgossip.rsocket.secret.Keyring;

            public class Main {
                static void main() {
                    RSocketGossip shop = RSocketGossip.cluster("shop").secret(Keyring.of("a key for this test only"));
                    var limit = java.time.Duration.ofSeconds(30);
                    var spec = TopicSpec.of("flags", Codec.utf8(), Codec.utf8());
                    try (GossipNode a = shop.name("a").startNow(limit);
                            GossipNode b = shop.name("b").seeds(Seeds.fixed(a.address())).startNow(limit)) {
                        a.topic(spec).put("search", "on").flatMap(b.topic(spec)::await).block(limit);
                    }
                }
            }
            """;

    private final Path directory;

    TrainingRunTest(@TempDir Path directory) {
        this.directory = directory;
    }

    @Test
    void serviceWithAKeyAndWithoutJacksonLoadsItsClassesFromTheCache() throws IOException {
        buildServiceWithoutJackson();
        List<String> commands = Manual.commands("production", "shop.Training");
        assertThat(commands).hasSize(2);

        succeed(commands.getFirst());
        List<String> service = succeed("JAVA_TOOL_OPTIONS=-Xlog:class+load " + commands.getLast());

        assertThat(service)
                .as("the JVM warns without --enable-native-access")
                .noneMatch(line -> line.contains("restricted method"));
        assertThat(service)
                .anyMatch(line -> line.endsWith("io.fluxgossip.protocol.GossipCore source: shared objects file"))
                .anyMatch(line -> line.endsWith("io.netty.handler.ssl.SslHandler source: shared objects file"));
    }

    /** Also leaves out Logback, which logs every frame if it has no configuration. */
    private void buildServiceWithoutJackson() throws IOException {
        Path lib = Files.createDirectory(directory.resolve("lib"));
        Stream<Path> others = Build.dependencies().stream()
                .filter(jar -> !jar.getFileName().toString().matches("(jackson-databind|logback)-.*"));
        for (Path jar : Stream.concat(Build.libraryJars().stream(), others).toList()) {
            Files.copy(jar, lib.resolve(jar.getFileName()));
        }
        Files.writeString(directory.resolve("Training.java"), Manual.example("recipes/Training.java"));
        Files.writeString(directory.resolve("Main.java"), SERVICE);
        succeed("javac -cp 'lib/*' -d classes *.java && jar cf shop.jar -C classes .");
    }

    /** Runs a command in a shell with this JDK, and returns its output. */
    private List<String> succeed(String command) {
        ProcessBuilder shell = new ProcessBuilder("sh", "-c", command).directory(directory.toFile());
        shell.environment().put("PATH", ChildJvm.JAVA.getParent() + File.pathSeparator + System.getenv("PATH"));
        Program.Result result = Program.run("", shell);
        assertThat(result.exit())
                .as("%s%n%s", command, String.join("\n", result.lines()))
                .isZero();
        return result.lines();
    }
}
