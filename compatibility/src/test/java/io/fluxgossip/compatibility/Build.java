package io.fluxgossip.compatibility;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The files of this checkout, and the jars that this build has made. */
public final class Build {

    /** The root of this checkout. */
    static final Path ROOT = Path.of("..").toAbsolutePath().normalize();

    /** The command line of this build. */
    static final Path COMMAND_LINE = ROOT.resolve("gossip-examples/target/gossip.jar");

    private static final Pattern MODULE = Pattern.compile("<module>(.+)</module>");

    private Build() {}

    /** Returns the modules of the parent pom that make a jar and publish it, such as {@code gossip-api}. */
    static List<String> libraries() {
        return MODULE.matcher(pom("."))
                .results()
                .map(module -> module.group(1))
                .filter(module -> !pom(module).contains("<packaging>pom<"))
                .filter(module -> !pom(module).contains("<maven.deploy.skip>true<"))
                .toList();
    }

    private static String pom(String module) {
        try {
            return Files.readString(ROOT.resolve(module, "pom.xml"));
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    /** Returns the jars that this build has made of the {@link #libraries()}. */
    public static List<Path> libraryJars() {
        return libraries().stream().map(Build::jar).toList();
    }

    /** The jar that this build has made of a published module. */
    static Path jar(String module) {
        try (var files = Files.newDirectoryStream(ROOT.resolve(module + "/target"), module + "-*.jar")) {
            for (Path file : files) {
                if (!file.toString().endsWith("-sources.jar")
                        && !file.toString().endsWith("-javadoc.jar")) {
                    return file;
                }
            }
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
        throw new IllegalStateException("no jar in " + module + "/target; 'mvn package' makes it");
    }

    /** Returns the jars of other projects on the class path: those that the libraries bring, and those of the tests. */
    static List<Path> dependencies() {
        return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .map(Path::of)
                .filter(entry -> entry.toString().endsWith(".jar"))
                .filter(jar -> !jar.getFileName().toString().startsWith("gossip"))
                .toList();
    }
}
