package io.fluxgossip.codec;

import io.fluxgossip.model.Bytes;
import java.io.ByteArrayOutputStream;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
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
     * @param twins further stored elements of its set, which that class cannot tell from this one
     */
    record Properties(
            @Nullable Class<?> type, Map<String, Object> values, Map<String, Object> unknown, List<Object> twins) {

        boolean hasUnknown() {
            return !unknown.isEmpty() || !twins.isEmpty();
        }
    }

    /** An array, and whether it was written from a set. */
    record Elements(boolean isSet, List<Object> values) {}

    /**
     * The tree of a value.
     *
     * @param itself the tree without a wrapper that only names its type
     * @param sources the instance that each object was written from
     */
    record Written(Object tree, Object itself, IdentityHashMap<Properties, Object> sources) {}

    Object read(byte[] document) {
        return read(document, Map.of(), (_, _) -> {});
    }

    /** Returns whether two trees have the same names, and texts at the same places. Null matches anything. */
    static boolean haveSameShape(Object one, Object other, boolean isOrderOpen) {
        if (one instanceof Properties first && other instanceof Properties second) {
            Set<String> names = first.values.keySet();
            return names.equals(second.values.keySet())
                    && (isOrderOpen || List.copyOf(names).equals(List.copyOf(second.values.keySet())))
                    && first.values.entrySet().stream()
                            .allMatch(property -> haveSameShape(
                                    property.getValue(),
                                    second.values.getOrDefault(property.getKey(), JsonToken.VALUE_NULL),
                                    isOrderOpen));
        }
        if (one instanceof Elements first && other instanceof Elements second) {
            return second.values.isEmpty()
                    || first.values.stream()
                            .allMatch(element ->
                                    second.values.stream().anyMatch(any -> haveSameShape(element, any, isOrderOpen)));
        }
        return one == JsonToken.VALUE_NULL
                || other == JsonToken.VALUE_NULL
                || (one instanceof String) == (other instanceof String);
    }

    /** Returns the tree of a value, with the classes of its parts. */
    @SuppressWarnings("ReferenceEquality")
    <T> Written of(JsonFormat<T> format, T value) {
        Map<String, @Nullable Object> byPointer = new HashMap<>();
        IdentityHashMap<Properties, Object> sources = new IdentityHashMap<>();
        Object tree = read(format.write(value, byPointer::put), byPointer, sources::put);
        Object itself = allObjectsOf(tree)
                .limit(2)
                .filter(object -> sources.get(object) == value)
                .<Object>map(object -> object)
                .reduce(tree, (_, inner) -> inner);
        return new Written(tree, itself, sources);
    }

    /** @param sources what each object and array was written from, by its JSON pointer */
    private Object read(
            byte[] document, Map<String, @Nullable Object> sources, BiConsumer<Properties, Object> onSource) {
        try (JsonParser in = syntax.createParser(ObjectReadContext.empty(), document)) {
            in.nextToken();
            return read(in, sources, onSource);
        }
    }

    private static Object read(
            JsonParser in, Map<String, @Nullable Object> sources, BiConsumer<Properties, Object> onSource) {
        return switch (in.currentToken()) {
            case START_OBJECT -> {
                Map<String, Object> values = new LinkedHashMap<>();
                for (String name = in.nextName(); name != null; name = in.nextName()) {
                    in.nextToken();
                    values.put(name, read(in, sources, onSource));
                }
                Object source = Objects.requireNonNullElseGet(sourceOfEnded(in, sources), Object::new);
                Class<?> type = source instanceof Map ? null : source.getClass();
                Properties object = new Properties(type, values, new LinkedHashMap<>(), new ArrayList<>());
                onSource.accept(object, source);
                yield object;
            }
            case START_ARRAY -> {
                List<Object> values = new ArrayList<>();
                while (in.nextToken() != JsonToken.END_ARRAY) {
                    values.add(read(in, sources, onSource));
                }
                yield new Elements(sourceOfEnded(in, sources) instanceof Set, values);
            }
            case VALUE_STRING -> in.getString();
            case VALUE_NUMBER_INT -> in.getBigIntegerValue();
            case VALUE_NUMBER_FLOAT -> readFraction(in);
            case VALUE_EMBEDDED_OBJECT -> Bytes.wrap(in.getBinaryValue());
            case VALUE_TRUE, VALUE_FALSE -> in.getBooleanValue();
            default -> JsonToken.VALUE_NULL;
        };
    }

    private static @Nullable Object sourceOfEnded(JsonParser in, Map<String, @Nullable Object> sources) {
        return sources.isEmpty()
                ? null
                : sources.get(in.streamReadContext().pathAsPointer().toString());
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

    /** Returns whether a tree has no property or value that the known one lacks. The order does not matter. */
    static boolean addsNothingTo(@Nullable Object known, Object tree) {
        if (known instanceof Properties all && tree instanceof Properties object) {
            return object.values.entrySet().stream()
                    .allMatch(property -> addsNothingTo(all.values.get(property.getKey()), property.getValue()));
        }
        if (known instanceof Elements all && tree instanceof Elements array) {
            return all.values.size() == array.values.size()
                    && (IntStream.range(0, all.values.size())
                                    .allMatch(index -> addsNothingTo(all.values.get(index), array.values.get(index)))
                            || contentOf(all, _ -> true).equals(contentOf(array, _ -> true)));
        }
        return tree.equals(known);
    }

    /** Returns an object that is equal for trees that this version cannot tell apart. */
    static Object contentOf(Object tree) {
        return contentOf(tree, Elements::isSet);
    }

    private static Object contentOf(Object tree, Predicate<Elements> hasNoOrder) {
        return switch (tree) {
            case Properties object -> {
                Map<String, Object> values = new HashMap<>(object.values);
                values.replaceAll((_, value) -> contentOf(value, hasNoOrder));
                yield new Properties(object.type, values, Map.of(), List.of());
            }
            case Elements array -> {
                Stream<Object> values = array.values.stream().map(value -> contentOf(value, hasNoOrder));
                yield hasNoOrder.test(array) ? values.collect(Collectors.toSet()) : values.toList();
            }
            default -> tree;
        };
    }

    /** Returns the outermost objects of a tree, also those within arrays. */
    static Stream<Properties> objectsOf(@Nullable Object tree) {
        return switch (tree) {
            case Properties object -> Stream.of(object);
            case Elements array -> array.values.stream().flatMap(JsonTree::objectsOf);
            case null, default -> Stream.empty();
        };
    }

    /** Returns all objects of a tree, each before those that it contains. */
    static Stream<Properties> allObjectsOf(Object tree) {
        List<Properties> all = new ArrayList<>();
        addObjects(tree, all);
        return all.stream();
    }

    private static void addObjects(Object tree, List<Properties> all) {
        if (tree instanceof Properties object) {
            all.add(object);
            object.values.values().forEach(inner -> addObjects(inner, all));
        } else if (tree instanceof Elements array) {
            array.values.forEach(inner -> addObjects(inner, all));
        }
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
                for (Object element : array.values) {
                    write(element, out);
                    if (element instanceof Properties object) {
                        object.twins.forEach(twin -> write(twin, out));
                    }
                }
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
