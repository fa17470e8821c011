package io.fluxgossip.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/** What a baseline prints and stores. A baseline never changes, so each output is made once and kept. */
final class KeptOutput {

    /** Writes files, without folders. It throws if the program has failed, and nothing is kept then. */
    interface Writer {
        void writeTo(Path directory) throws IOException;
    }

    private final Path root;

    KeptOutput(Path root) {
        this.root = root;
    }

    /** Returns the output of this baseline, which is kept in the directory of its jars. */
    static KeptOutput of(Baseline baseline) {
        return new KeptOutput(baseline.file("output"));
    }

    /**
     * Returns a directory that the writer has filled, now or in an earlier build. The caller must not change it.
     *
     * @param inputs names the files; a change of the writer needs other inputs, or the old files are used
     */
    Path files(List<String> inputs, Writer writer) throws IOException {
        Path kept =
                root.resolve(UUID.nameUUIDFromBytes(String.join("\0", inputs).getBytes(UTF_8))
                        .toString());
        if (!Files.isDirectory(kept)) {
            Path work = Files.createTempDirectory(Files.createDirectories(root), "work");
            try {
                writer.writeTo(work);
                publish(work, kept);
            } finally {
                deleteIfLeft(work);
            }
        }
        return kept;
    }

    private static void publish(Path work, Path kept) throws IOException {
        try {
            Files.move(work, kept, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException failure) {
            // If another build was faster, its directory stays.
            if (!Files.isDirectory(kept)) {
                throw failure;
            }
        }
    }

    private static void deleteIfLeft(Path work) throws IOException {
        if (Files.exists(work)) {
            try (Stream<Path> files = Files.list(work)) {
                for (Path file : files.toList()) {
                    Files.delete(file);
                }
            }
            Files.delete(work);
        }
    }
}
