package io.fluxgossip.benchmarks.commands;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;

/** A Markdown page with a generated part between two markers, and other text before and after it. */
public record Page(Path path, String before, String generated, String after) {

    private static final String BEGIN = "<!-- What follows is written by a command; change nothing here. -->\n";
    private static final String END = "<!-- Written by a command up to here. -->\n";

    /**
     * Reads a page, or returns an empty one if the file does not exist.
     *
     * @throws IllegalArgumentException if the file has no markers, or cannot be created at this path
     */
    public static Page at(Path path) throws IOException {
        Path folder = path.toAbsolutePath().getParent();
        if (Files.isDirectory(path) || folder == null || !Files.isDirectory(folder)) {
            throw new IllegalArgumentException("no page can be written at '" + path + "'");
        }
        String text = Files.exists(path) ? Files.readString(path) : BEGIN + END;
        int begin = text.indexOf(BEGIN);
        int end = text.indexOf(END);
        if (begin < 0 || end < begin) {
            throw new IllegalArgumentException("'" + path + "' has no markers for a generated part");
        }
        return new Page(
                path,
                text.substring(0, begin),
                text.substring(begin + BEGIN.length(), end),
                text.substring(end + END.length()));
    }

    /**
     * Returns the path of the picture of this page: {@code benchmarks/results/convergence.svg} for {@code
     * benchmarks/results/convergence.md}.
     */
    public Path picture() {
        String stem = path.getFileName().toString().replaceFirst("\\.[^.]*$", "");
        return path.resolveSibling(stem.toLowerCase(Locale.ROOT) + ".svg");
    }

    /** Replaces the generated part. */
    public void write(String tables) throws IOException {
        Files.writeString(path, before + BEGIN + "\n" + tables + "\n" + END + after);
    }
}
