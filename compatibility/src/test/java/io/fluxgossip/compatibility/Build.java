package io.fluxgossip.compatibility;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The files of this checkout, and the jars that this build has made. */
public final class Build {

    /** The root of this checkout. */
    static final Path ROOT = Path.of("..").toAbsolutePath().normalize();

    /** The command line of this build. */
    static final Path COMMAND_LINE = ROOT.resolve("gossip-examples/target/gossip.jar");

    private Build() {}

    /** The jar that this build has made of a published module. */
    public static Path jar(String module) throws IOException {
        try (var files = Files.newDirectoryStream(ROOT.resolve(module + "/target"), module + "-*.jar")) {
            for (Path file : files) {
                if (!file.toString().endsWith("-sources.jar")
                        && !file.toString().endsWith("-javadoc.jar")) {
                    return file;
                }
            }
        }
        throw new IllegalStateException("no jar in " + module + "/target; 'mvn package' makes it");
    }
}
