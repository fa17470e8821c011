package io.fluxgossip.compatibility;

import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The jars of the commit in {@code release.txt}, which {@code .ci/baseline} builds from git history. */
public final class Release {

    private static @Nullable Path directory;

    private Release() {}

    /** Returns a jar of the release, such as {@code gossip-api.jar}. The first call builds the release. */
    public static synchronized Path file(String name) {
        if (directory == null) {
            directory = build();
        }
        return directory.resolve(name);
    }

    /** Returns the command line of the release, which has the library and its dependencies inside. */
    static Path commandLine() {
        return file("gossip.jar");
    }

    private static Path build() {
        Program.Result built =
                Program.run("", List.of(Build.ROOT.resolve(".ci/baseline").toString()));
        if (built.exit() != 0) {
            throw new IllegalStateException(String.join("\n", built.lines()));
        }
        return Path.of(built.lines().get(built.lines().size() - 1));
    }
}
