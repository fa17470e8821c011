package io.fluxgossip.examples.cli;

import io.fluxgossip.examples.page.Utf8Lines;
import java.io.BufferedInputStream;
import java.io.CharConversionException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Function;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Reads JSON objects in UTF-8 or UTF-16: one on each line, indented over several lines, or in arrays. */
final class JsonObjects {

    private static final JsonMapper JSON = JsonMapper.builder()
            .disable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build();

    private JsonObjects() {}

    /**
     * Converts all objects.
     *
     * @param writer the commands that write such files, for the message of an error
     * @throws BadArgumentException naming the line on which the first wrong object begins, and why it is wrong
     */
    static <T> List<T> read(InputStream in, String writer, Function<ObjectNode, T> converter) throws IOException {
        List<T> values = new ArrayList<>();
        try (JsonParser parser = JSON.createParser(textOf(in))) {
            OptionalInt objectLine = OptionalInt.empty();
            boolean isAfterBareObject = false;
            try {
                for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
                    if (token == JsonToken.START_OBJECT) {
                        objectLine =
                                OptionalInt.of(parser.currentTokenLocation().getLineNr());
                        isAfterBareObject =
                                parser.streamReadContext().getParent().inRoot();
                        values.add(converter.apply(JSON.readValue(parser, ObjectNode.class)));
                        objectLine = OptionalInt.empty();
                    } else if (token.isScalarValue() || (token == JsonToken.START_ARRAY && isAfterBareObject)) {
                        throw new IllegalArgumentException("it is no JSON object");
                    }
                }
            } catch (JacksonIOException unreadable) {
                throw unreadable.getCause() instanceof CharacterCodingException
                        ? new CharConversionException("it begins like UTF-16, but is not valid UTF-16")
                        : unreadable.getCause();
            } catch (JacksonException | IllegalArgumentException | DateTimeException wrong) {
                String cause = wrong instanceof JacksonException json ? json.getOriginalMessage() : wrong.getMessage();
                throw new BadArgumentException(
                        "line " + objectLine.orElse(parser.currentLocation().getLineNr()) + " is none that " + writer
                                + " has written: " + cause);
            }
        }
        return values;
    }

    static boolean hasUtf16Mark(byte[] bytes) {
        int first = bytes.length < 2 ? 0 : ByteBuffer.wrap(bytes).getChar();
        return first == 0xFEFF || first == 0xFFFE;
    }

    /** JSON begins with an ASCII character, so a zero byte shows UTF-16 and its byte order. */
    private static Reader textOf(InputStream in) throws IOException {
        InputStream buffered = new BufferedInputStream(in);
        buffered.mark(2);
        byte[] start = buffered.readNBytes(2);
        buffered.reset();
        if (start.length == 2 && (hasUtf16Mark(start) || start[0] == 0 || start[1] == 0)) {
            return new InputStreamReader(
                    buffered, (start[1] == 0 ? StandardCharsets.UTF_16LE : StandardCharsets.UTF_16).newDecoder());
        }
        return new LineReader(new Utf8Lines(buffered));
    }

    /** Decodes line by line, so that the error for other bytes than UTF-8 names their line. */
    private static final class LineReader extends Reader {
        private final Utf8Lines lines;
        private CharBuffer rest = CharBuffer.allocate(0);

        LineReader(Utf8Lines lines) {
            this.lines = lines;
        }

        @Override
        public int read(char[] buffer, int offset, int length) throws IOException {
            if (!rest.hasRemaining()) {
                String line = lines.next();
                if (line == null) {
                    return -1;
                }
                rest = CharBuffer.wrap(line.isBlank() ? "\n" : line + "\n");
            }
            int count = Math.min(length, rest.remaining());
            rest.get(buffer, offset, count);
            return count;
        }

        @Override
        public void close() {}
    }
}
