package io.fluxgossip.mvstore;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The places at which MVStore has begun a <i>chunk</i> in a file. Each commit writes one chunk with the next version. A
 * chunk can be <i>hidden</i> by overwriting its first byte, so that MVStore opens an earlier version of the file.
 */
final class ChunkHeaders {

    static final int BLOCK_BYTES = 4_096;

    /** A chunk begins at a block, with a line of text: see "File Format" in the documentation of MVStore. */
    private static final Pattern HEADER =
            Pattern.compile("chunk:\\p{XDigit}+,[\\w:,]*\\bversion:(\\p{XDigit}{1,15})\\b");

    private static final int MAX_HEADER_BYTES = 256;

    private final Path path;

    /** The version of the chunk at each position. */
    private final Map<Long, Long> versions = new TreeMap<>();

    private final Set<Long> hidden = new TreeSet<>();

    ChunkHeaders(Path path) {
        this.path = path;
        byte[] block = new byte[BLOCK_BYTES];
        try (InputStream in = new BufferedInputStream(Files.newInputStream(path), 64 * BLOCK_BYTES)) {
            for (long position = 0; in.readNBytes(block, 0, BLOCK_BYTES) == BLOCK_BYTES; position += BLOCK_BYTES) {
                String text = new String(block, 0, MAX_HEADER_BYTES, StandardCharsets.ISO_8859_1);
                Matcher header = HEADER.matcher(text);
                if (header.lookingAt()) {
                    versions.put(position, Long.parseLong(header.group(1), 16));
                }
            }
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    /** Returns the versions of all chunks, whether they are whole, in use, or neither. */
    NavigableSet<Long> versions() {
        return new TreeSet<>(versions.values());
    }

    /** Hides the chunks with versions in {@code (after, upTo]}. The file must not be open. */
    void hide(long after, long upTo) {
        List<Long> positions = versions.entrySet().stream()
                .filter(chunk ->
                        chunk.getValue() > after && chunk.getValue() <= upTo && !hidden.contains(chunk.getKey()))
                .map(Map.Entry::getKey)
                .toList();
        hidden.addAll(positions);
        setFirstBytes(path, positions, '#');
    }

    /** Restores the hidden chunks in the file, which may have been renamed. */
    void showAll(Path file) {
        setFirstBytes(file, hidden, 'c');
        hidden.clear();
    }

    private static void setFirstBytes(Path file, Collection<Long> positions, char first) {
        if (positions.isEmpty()) {
            return;
        }
        try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
            for (long position : positions) {
                out.seek(position);
                out.write(first);
            }
            out.getFD().sync();
        } catch (IOException unwritten) {
            throw new UncheckedIOException(unwritten);
        }
    }
}
