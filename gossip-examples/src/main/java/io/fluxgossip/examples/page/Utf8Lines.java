package io.fluxgossip.examples.page;

import java.io.BufferedReader;
import java.io.CharConversionException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Reads lines of UTF-8, whatever the locale is. A line with other bytes is refused, and the next can be read. */
public final class Utf8Lines {

    /** Some editors write this at the start of a file. It is skipped. */
    private static final String BYTE_ORDER_MARK = "\uFEFF";

    /** Stands for malformed bytes. It is half of a surrogate pair, which valid UTF-8 never yields alone. */
    private static final char MALFORMED = Character.MIN_LOW_SURROGATE;

    private final BufferedReader text;

    private int number;

    public Utf8Lines(InputStream in) {
        text = new BufferedReader(new InputStreamReader(
                in,
                StandardCharsets.UTF_8
                        .newDecoder()
                        .onMalformedInput(CodingErrorAction.REPLACE)
                        .replaceWith(String.valueOf(MALFORMED))));
    }

    /**
     * Returns the next line; null at the end.
     *
     * @throws CharConversionException that names the line, if it is not UTF-8
     */
    public @Nullable String next() throws IOException {
        String line = text.readLine();
        if (line == null) {
            return null;
        }
        number++;
        if (line.codePoints().anyMatch(point -> point == MALFORMED)) {
            throw new CharConversionException("line " + number + " is not valid UTF-8");
        }
        return number == 1 && line.startsWith(BYTE_ORDER_MARK) ? line.substring(1) : line;
    }

    /** Returns the number of the line that was read last, beginning with 1. */
    public int number() {
        return number;
    }
}
