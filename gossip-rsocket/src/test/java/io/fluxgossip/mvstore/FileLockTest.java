package io.fluxgossip.mvstore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxgossip.fixtures.ChildJvm;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.StorageException;
import io.fluxgossip.storage.Storage;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A refused attempt to open the file of a running node leaves that file locked for other processes. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "links need a privilege")
class FileLockTest {

    private static final Duration LIMIT = Duration.ofSeconds(20);

    private static Storage.Journal open(Path directory) {
        return Objects.requireNonNull(
                MvStorage.in(directory).open("shop", new NodeId("web-0", 1)).block(LIMIT));
    }

    /** Exits with 0 if another process has locked the file. */
    public static void main(String[] arguments) throws IOException {
        try (FileChannel file = FileChannel.open(Path.of(arguments[0]), StandardOpenOption.WRITE)) {
            System.exit(file.tryLock() == null ? 0 : 1);
        }
    }

    private static boolean isLocked(Path file) throws IOException, InterruptedException {
        Process other =
                ChildJvm.of(FileLockTest.class, List.of(), file.toString()).start();
        assertThat(other.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        return other.exitValue() == 0;
    }

    @Test
    void readingTheFileKeepsOtherProcessesOut(@TempDir Path directory) throws IOException, InterruptedException {
        Storage.Journal journal = open(directory);

        Files.copy(directory.resolve("web-0.mv"), directory.resolve("backup"));

        assertThat(isLocked(directory.resolve("web-0.mv.lock"))).isTrue();
        journal.close().block(LIMIT);
        assertThat(isLocked(directory.resolve("web-0.mv.lock"))).isFalse();
    }

    @Test
    @Tag("slow")
    void noCallByAnyPathReleasesTheLock(@TempDir Path root) throws IOException, InterruptedException {
        Path directory = Files.createDirectory(root.resolve("store"));
        Path file = directory.resolve("web-0.mv");
        Storage.Journal journal = open(directory);
        Path linkedFile = Files.createDirectory(root.resolve("symbolic")).resolve("web-0.mv");
        Path hardLink = Files.createDirectory(root.resolve("hard")).resolve("web-0.mv");
        List<Path> paths = List.of(
                file,
                directory.resolve("../store/web-0.mv"),
                Files.createSymbolicLink(root.resolve("linked"), directory).resolve("web-0.mv"),
                Files.createSymbolicLink(linkedFile, file),
                Files.createLink(hardLink, file));

        for (Path path : paths) {
            List<ThrowingCallable> calls = List.of(
                    () -> JournalDump.read(path),
                    () -> JournalDump.drop(path, "orders"),
                    () -> new JournalDump("shop", "web-0", List.of()).write(path),
                    () -> open(path.resolveSibling("")));
            calls.forEach(call -> assertThatThrownBy(call)
                    .isInstanceOf(StorageException.class)
                    .message()
                    .containsAnyOf("is in use", "exists already"));
        }

        assertThat(isLocked(file)).isTrue();
        journal.close().block(LIMIT);
        assertThat(isLocked(file)).isFalse();
        assertThat(paths)
                .allSatisfy(path -> assertThat(JournalDump.read(path).node()).isEqualTo("web-0"));
    }
}
