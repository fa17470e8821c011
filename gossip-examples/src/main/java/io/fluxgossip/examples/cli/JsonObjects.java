package io.fluxgossip.examples.cli;

import java.io.IOException;
import java.io.InputStream;
import java.time.DateTimeException;
import java.util.OptionalInt;
import java.util.function.Consumer;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Reads JSON objects: one on each line, indented over several lines, or in arrays. Jackson's parser recognizes UTF-8
 * and UTF-16, with or without a byte order mark. This class loops over the tokens, since {@code readValues} would
 * silently drop an array that follows the first one.
 */
final class JsonObjects {

    private static final JsonMapper JSON = JsonMapper.builder()
            .disable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .build();

    private JsonObjects() {}

    /**
     * Passes all objects to a reader, and returns their number.
     *
     * @param writer the commands that write such files, for the message of an error
     * @throws BadArgumentException naming the line on which the first wrong object begins, and why it is wrong
     */
    static int read(InputStream in, String writer, Consumer<ObjectNode> reader) throws IOException {
        int count = 0;
        try (JsonParser parser = JSON.createParser(in)) {
            OptionalInt objectLine = OptionalInt.empty();
            boolean isAfterBareObject = false;
            try {
                for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
                    if (token == JsonToken.START_OBJECT) {
                        objectLine =
                                OptionalInt.of(parser.currentTokenLocation().getLineNr());
                        isAfterBareObject =
                                parser.streamReadContext().getParent().inRoot();
                        reader.accept(JSON.readValue(parser, ObjectNode.class));
                        count++;
                        objectLine = OptionalInt.empty();
                    } else if (token.isScalarValue() || (token == JsonToken.START_ARRAY && isAfterBareObject)) {
                        throw new IllegalArgumentException("it is no JSON object");
                    }
                }
            } catch (JacksonIOException unreadable) {
                throw unreadable.getCause();
            } catch (JacksonException | IllegalArgumentException | DateTimeException wrong) {
                String cause = wrong instanceof JacksonException json ? json.getOriginalMessage() : wrong.getMessage();
                throw new BadArgumentException(
                        "line " + objectLine.orElse(parser.currentLocation().getLineNr()) + " is not in the format of "
                                + writer + ": " + cause);
            }
        }
        return count;
    }
}
