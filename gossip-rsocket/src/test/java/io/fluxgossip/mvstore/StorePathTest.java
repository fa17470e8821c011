package io.fluxgossip.mvstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.storage.Storage;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A name that H2 rewrites means the same file for all operations. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "a path cannot have a scheme there")
class StorePathTest {

    private static final Path HOME = Path.of(System.getProperty("user.home"));

    @TempDir
    private Path folder = Path.of("replaced");

    @Test
    void onlyALeadingTildeOrSchemeIsRewritten() {
        assertThat(StorePath.of(Path.of("~/data/a.mv"))).isEqualTo(HOME.resolve("data/a.mv"));
        assertThat(StorePath.of(Path.of("file:~/a.mv"))).isEqualTo(HOME.resolve("a.mv"));
        assertThat(StorePath.of(Path.of("file:///data/a.mv"))).isEqualTo(Path.of("/data/a.mv"));
        assertThat(StorePath.of(Path.of("file:file:a.mv")))
                .isEqualTo(Path.of("file:a.mv").toAbsolutePath());
        assertThat(List.of("data/a.mv", "~user/a.mv", "./~/a.mv", "/data/file:a.mv"))
                .map(Path::of)
                .allMatch(path -> StorePath.of(path).equals(path));
    }

    /** Returns the folder for the file, below the temporary one, as a name that begins with this prefix. */
    private Path named(String prefix) {
        Path data = folder.resolve("data");
        return Path.of(prefix + (prefix.endsWith("~/") ? HOME.relativize(data) : data));
    }

    private void restore(Path file) {
        List<JournalDump.Value> values = IntStream.range(0, 4_000)
                .mapToObj(key -> new JournalDump.Value(
                        "t" + key % 2, Bytes.utf8("k" + key), Bytes.utf8("v".repeat(500)), "a", 1, 0))
                .toList();
        new JournalDump("shop", "a", values).write(file);
    }

    @ParameterizedTest
    @ValueSource(strings = {"file:", "nio:", "~/"})
    @Tag("slow")
    void dumpsUseTheFileThatH2Uses(String prefix) {
        Path file = named(prefix).resolve("a.mv");

        restore(file);
        JournalDump.drop(file, "t0");

        assertThat(JournalDump.read(file).values()).hasSize(2_000);
        assertThat(folder.resolve("data").toFile().list()).containsExactly("a.mv");
        assertThat(Path.of(prefix)).doesNotExist();
    }

    @ParameterizedTest
    @ValueSource(strings = {"file:", "nio:", "~/"})
    void fileThatHasLostItsSecondHalfIsSetAside(String prefix) throws IOException {
        Path file = folder.resolve("data/a.mv");
        restore(file);
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.truncate(Files.size(file) / 2 / ChunkHeaders.BLOCK_BYTES * ChunkHeaders.BLOCK_BYTES);
        }

        MvStorage.in(named(prefix))
                .open("shop", new NodeId("a", 1))
                .flatMap(Storage.Journal::close)
                .block(Duration.ofSeconds(60));

        assertThat(folder.resolve("data").toFile().list()).anyMatch(name -> name.startsWith("a.mv.damaged-"));
    }
}
