package io.fluxgossip.codec;

import io.fluxgossip.model.Bytes;
import java.io.ByteArrayOutputStream;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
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

    private static final List<Object> DEFAULT_VALUES = List.of(JsonToken.VALUE_NULL, false, BigInteger.ZERO, 0.0);

    /**
     * An object, with its properties in their order.
     *
     * @param type the class that it was written from, or {@code Object} if that is not known; null for a map
     * @param unknown further properties, which that class does not know
     */
    record Properties(@Nullable Class<?> type, Map<String, Object> values, Map<String, Object> unknown) {}

    /** An array, and whether it was written from a set. */
    record Elements(boolean isSet, List<Object> values) {}

    Object read(byte[] document) {
        return read(document, _ -> null);
    }

    /** Returns the tree of an object, with the classes of its parts. */
    <T> Object of(JsonFormat<T> format, T object) {
        Map<String, @Nullable Object> sources = new HashMap<>();
        byte[] document = format.write(object, sources::put);
        return read(
                document,
                in -> sources.get(in.streamReadContext().pathAsPointer().toString()));
    }

    /** @param sourceOf returns what the object or array was written from that the parser has just left */
    private Object read(byte[] document, Function<JsonParser, @Nullable Object> sourceOf) {
        try (JsonParser in = syntax.createParser(ObjectReadContext.empty(), document)) {
            in.nextToken();
            return read(in, sourceOf);
        }
    }

    private static Object read(JsonParser in, Function<JsonParser, @Nullable Object> sourceOf) {
        return switch (in.currentToken()) {
            case START_OBJECT -> {
                Map<String, Object> values = new LinkedHashMap<>();
                for (String name = in.nextName(); name != null; name = in.nextName()) {
                    in.nextToken();
                    values.put(name, read(in, sourceOf));
                }
                Object source = Objects.requireNonNullElseGet(sourceOf.apply(in), Object::new);
                yield new Properties(source instanceof Map ? null : source.getClass(), values, new LinkedHashMap<>());
            }
            case START_ARRAY -> {
                List<Object> values = new ArrayList<>();
                while (in.nextToken() != JsonToken.END_ARRAY) {
                    values.add(read(in, sourceOf));
                }
                yield new Elements(sourceOf.apply(in) instanceof Set, values);
            }
            case VALUE_STRING -> in.getString();
            case VALUE_NUMBER_INT -> in.getBigIntegerValue();
            case VALUE_NUMBER_FLOAT -> readFraction(in);
            case VALUE_EMBEDDED_OBJECT -> Bytes.wrap(in.getBinaryValue());
            case VALUE_TRUE, VALUE_FALSE -> in.getBooleanValue();
            default -> JsonToken.VALUE_NULL;
        };
    }

    /** A {@code BigDecimal} has no -0.0, and would write the double 1.2345678E7 as an integer. */
    private static Number readFraction(JsonParser in) {
        Double rounded = Double.valueOf(in.getString());
        return rounded.toString().equals(in.getString()) ? rounded : in.getNumberValueExact();
    }

    /**
     * Returns whether a tree has all values of another one. Order and further properties do not matter, and neither
     * does a missing property that would be null, zero or false.
     */
    static boolean includes(@Nullable Object tree, Object part) {
        if (tree instanceof Properties object && part instanceof Properties wanted) {
            return wanted.values.entrySet().stream()
                    .allMatch(property -> includes(object.values.get(property.getKey()), property.getValue()));
        }
        if (tree instanceof Elements array && part instanceof Elements wanted) {
            return array.values.size() == wanted.values.size()
                    && (new HashSet<>(array.values).containsAll(wanted.values)
                            || IntStream.range(0, array.values.size())
                                    .allMatch(index -> includes(array.values.get(index), wanted.values.get(index))));
        }
        return tree == null ? DEFAULT_VALUES.contains(part) : tree.equals(part);
    }

    byte[] write(Object tree) {
        ByteArrayOutputStream document = new ByteArrayOutputStream();
        try (JsonGenerator out = syntax.createGenerator(ObjectWriteContext.empty(), document)) {
            write(tree, out);
        }
        return document.toByteArray();
    }

    private static void write(Object tree, JsonGenerator out) {
        switch (tree) {
            case Properties object -> {
                out.writeStartObject();
                object.values.forEach((name, value) -> write(value, out.writeName(name)));
                object.unknown.forEach((name, value) -> write(value, out.writeName(name)));
                out.writeEndObject();
            }
            case Elements array -> {
                out.writeStartArray();
                array.values.forEach(element -> write(element, out));
                out.writeEndArray();
            }
            case BigDecimal decimal -> out.writeNumber(decimal);
            case BigInteger large when large.bitLength() >= Long.SIZE -> out.writeNumber(large);
            case BigInteger small -> out.writeNumber(small.longValue());
            case Number number -> out.writeNumber(number.doubleValue());
            case String text -> out.writeString(text);
            case Bytes binary -> out.writeBinary(binary.toArray());
            case Boolean flag -> out.writeBoolean(flag);
            default -> out.writeNull();
        }
    }
}
