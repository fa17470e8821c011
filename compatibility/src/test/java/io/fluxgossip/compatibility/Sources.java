package io.fluxgossip.compatibility;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.spi.ToolProvider;

/** Builds a jar from a few lines of source code, which may use the library. */
record Sources(Path directory) {

    /** Compiles each text as a file of its own, named {@code Type.java} after the type that it declares. */
    Path jar(String name, String... texts) throws IOException {
        Path sources = Files.createDirectories(directory.resolve(name + "/sources/sample"));
        Path classes = directory.resolve(name + "/classes");
        List<String> arguments = new ArrayList<>(List.of(
                "-d", classes.toString(), "--release", "25", "-proc:none", "-cp", Build.COMMAND_LINE.toString()));
        for (String text : texts) {
            String type = text.replaceAll("(?s).*?(?:class|interface|enum|record) (\\w+).*", "$1");
            Path file = Files.writeString(sources.resolve(type + ".java"), "package sample;\n" + text);
            arguments.add(file.toString());
        }
        run("javac", arguments);
        Path jar = directory.resolve(name + ".jar");
        run("jar", List.of("--create", "--file", jar.toString(), "-C", classes.toString(), "."));
        return jar;
    }

    private static void run(String tool, List<String> arguments) {
        int exit = ToolProvider.findFirst(tool)
                .orElseThrow()
                .run(System.out, System.err, arguments.toArray(new String[0]));
        if (exit != 0) {
            throw new IllegalStateException(tool + " failed with exit code " + exit);
        }
    }
}
