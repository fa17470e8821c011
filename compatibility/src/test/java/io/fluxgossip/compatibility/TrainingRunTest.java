package io.fluxgossip.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.fixtures.Manual;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Makes an AOT cache for a plain service as docs/production.md says. */
@Tag("long")
class TrainingRunTest {

    @Test
    void nodeWithAKeyLoadsItsClassesFromTheCache(@TempDir Path directory) throws IOException {
        String source = Manual.example("recipes/Training.java").split("package shop;", -1)[1];
        String classPath = new Sources(directory).jar("shop", source) + File.pathSeparator + Build.COMMAND_LINE;
        Path cache = directory.resolve("shop.aot");

        Program.Result training = Program.java("", "-XX:AOTCacheOutput=" + cache, "-cp", classPath, "sample.Training");
        Program.Result start = Program.java(
                "", "-XX:AOTMode=on", "-XX:AOTCache=" + cache, "-Xlog:class+load", "-cp", classPath, "sample.Training");

        assertThat(training.exit()).as(String.join("\n", training.lines())).isZero();
        assertThat(start.exit()).isZero();
        assertThat(start.lines())
                .anyMatch(line -> line.endsWith("io.fluxgossip.protocol.GossipCore source: shared objects file"))
                .anyMatch(line -> line.endsWith("io.netty.handler.ssl.SslHandler source: shared objects file"));
    }
}
