package io.fluxgossip.codec;

import io.fluxgossip.model.Bytes;
import java.io.ByteArrayOutputStream;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.TokenStreamFactory;
import tools.jackson.core.json.JsonFactory;

/**
 * Reads a document into modifiable maps and lists, and writes it again. It needs only the core of Jackson 3, which
 * applications with Jackson 2 have as well, and no setting of a mapper can change the document.
 */
public record JsonTree(TokenStreamFactory syntax) {

    static final JsonTree JSON = new JsonTree(new JsonFactory());

    /** An object, with its properties in their order. */
    record Properties(Map<String, Object> values) {}

    /** An array. */
    record Elements(List<Object> values) {}

    Object read(byte[] document) {
        try (JsonParser in = syntax.createParser(ObjectReadContext.empty(), document)) {
            in.nextToken();
            return read(in);
        }
    }

    private static Object read(JsonParser in) {
        return switch (in.currentToken()) {
            case START_OBJECT -> readProperties(in);
            case START_ARRAY -> readElements(in);
            case VALUE_STRING -> in.getString();
            case VALUE_NUMBER_INT -> in.getBigIntegerValue();
            case VALUE_NUMBER_FLOAT -> in.getNumberValueExact();
            case VALUE_EMBEDDED_OBJECT -> Bytes.wrap(in.getBinaryValue());
            case VALUE_TRUE, VALUE_FALSE -> in.getBooleanValue();
            default -> JsonToken.VALUE_NULL;
        };
    }

    private static Properties readProperties(JsonParser in) {
        Map<String, Object> values = new LinkedHashMap<>();
        for (String name = in.nextName(); name != null; name = in.nextName()) {
            in.nextToken();
            values.put(name, read(in));
        }
        return new Properties(values);
    }

    private static Elements readElements(JsonParser in) {
        List<Object> values = new ArrayList<>();
        while (in.nextToken() != JsonToken.END_ARRAY) {
            values.add(read(in));
        }
        return new Elements(values);
    }

    byte[] write(Object tree) {
        ByteArrayOutputStream document = new ByteArrayOutputStream();
        try (JsonGenerator out = syntax.createGenerator(ObjectWriteContext.empty(), document)) {
            write(tree, out);
        }
        return document.toByteArray();
    }

    private static void write(Object tree, JsonGenerator out) {
        if (tree instanceof Properties object) {
            out.writeStartObject();
            object.values.forEach((name, value) -> write(value, out.writeName(name)));
            out.writeEndObject();
        } else if (tree instanceof Elements array) {
            out.writeStartArray();
            array.values.forEach(element -> write(element, out));
            out.writeEndArray();
        } else if (tree instanceof Number number) {
            write(number, out);
        } else if (tree instanceof String text) {
            out.writeString(text);
        } else if (tree instanceof Bytes binary) {
            out.writeBinary(binary.toArray());
        } else if (tree instanceof Boolean flag) {
            out.writeBoolean(flag);
        } else {
            out.writeNull();
        }
    }

    private static void write(Number number, JsonGenerator out) {
        if (number instanceof BigDecimal decimal) {
            out.writeNumber(decimal);
        } else if (number instanceof BigInteger large && large.bitLength() >= Long.SIZE) {
            out.writeNumber(large);
        } else if (number instanceof BigInteger) {
            out.writeNumber(number.longValue());
        } else {
            out.writeNumber(number.doubleValue());
        }
    }
}
