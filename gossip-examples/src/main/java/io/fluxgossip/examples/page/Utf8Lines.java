package io.fluxgossip.examples.page;

import java.io.BufferedReader;
import java.io.CharConversionException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Reads lines of UTF-8, whatever the locale is. A line with other bytes is refused, and the next can be read. */
public final class Utf8Lines {

    /** Some editors write this at the start of a file. It is skipped. */
    private static final String BYTE_ORDER_MARK = "\uFEFF";

    /** Yields one character for each byte, so that each line is decoded by itself. */
    private final BufferedReader bytes;

    private int number;

    public Utf8Lines(InputStream in) {
        bytes = new BufferedReader(new InputStreamReader(in, StandardCharsets.ISO_8859_1));
    }

    /**
     * Returns the next line; null at the end.
     *
     * @throws CharConversionException that names the line, if it is not UTF-8
     */
    public @Nullable String next() throws IOException {
        String raw = bytes.readLine();
        if (raw == null) {
            return null;
        }
        number++;
        try {
            String line = StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(StandardCharsets.ISO_8859_1.encode(raw))
                    .toString();
            return number == 1 && line.startsWith(BYTE_ORDER_MARK) ? line.substring(1) : line;
        } catch (CharacterCodingException malformed) {
            throw new CharConversionException("line " + number + " is not valid UTF-8");
        }
    }

    /** Returns the number of the line that was read last, beginning with 1. */
    public int number() {
        return number;
    }
}
