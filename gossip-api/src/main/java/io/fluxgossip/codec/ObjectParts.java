package io.fluxgossip.codec;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lists the objects within a key or value whose classes matter for its JSON: objects of the application, sets and maps.
 * Fields that can hold only texts, numbers and the like are not read, so a flat record costs nothing.
 */
final class ObjectParts {

    private static final PerClass<List<Field>> FIELDS = new PerClass<>(type -> SameContent.storedFieldsOf(type).stream()
            .filter(field -> !isPlain(type) && mayHoldParts(field.getGenericType()))
            .toList());

    /**
     * An object, and where it is.
     *
     * @param field holds the object, directly or within collections; null if no field does
     */
    record Part(@Nullable Field field, Object value) {

        /** Whether this is a set or map with several elements, in a field whose type does not fix their order. */
        boolean hasOpenOrder() {
            boolean hasSeveral = (value instanceof Set<?> set && set.size() > 1)
                    || (value instanceof Map<?, ?> map && map.size() > 1);
            return hasSeveral
                    && (field == null
                            || Stream.of(SortedSet.class, EnumSet.class, SortedMap.class, EnumMap.class)
                                    .noneMatch(ordered -> ordered.isAssignableFrom(field.getType())));
        }

        /** Whether the declared type of the field allows no other class of the application than that of this object. */
        boolean isOfOnlyPossibleClass() {
            if (field == null) {
                return false;
            }
            Type element = elementTypeOf(field.getGenericType());
            return !mayHoldParts(element)
                    || (element.equals(value.getClass())
                            && Modifier.isFinal(value.getClass().getModifiers()));
        }
    }

    private ObjectParts() {}

    /**
     * Returns an object and its parts, the nearest first.
     *
     * @param maxParts the size of the encoded object. Each part that is written takes a byte, which bounds the search
     *     in objects that have cycles, or refer to much that is not written
     */
    static List<Part> of(Object root, int maxParts) {
        return of(root, maxParts, field -> false);
    }

    /** Works like {@link #of(Object, int)}, but leaves out some fields and all that they hold. */
    static List<Part> of(Object root, int maxParts, Predicate<Field> isSkipped) {
        List<Part> parts = new ArrayList<>(List.of(new Part(null, root)));
        for (int next = 0; next < parts.size() && parts.size() <= maxParts; next++) {
            Part part = parts.get(next);
            for (Object element : elementsOf(part)) {
                add(parts, part.field, element);
            }
            for (Field field : fieldsOf(part.value.getClass())) {
                if (!isSkipped.test(field)) {
                    add(parts, field, SameContent.read(field, part.value));
                }
            }
        }
        return parts;
    }

    /** Returns the fields of a class that may hold parts. */
    static List<Field> fieldsOf(Class<?> type) {
        return FIELDS.get(type);
    }

    private static void add(List<Part> parts, @Nullable Field field, @Nullable Object value) {
        if (value != null && (isContainer(value) || !SameContent.isOfJdk(value.getClass()))) {
            parts.add(new Part(field, value));
        }
    }

    private static boolean isContainer(Object value) {
        return value instanceof Collection
                || value instanceof Map
                || value instanceof Optional
                || value instanceof Object[];
    }

    /** Only containers of the JDK are read, since others may load their elements when they are asked for them. */
    private static Collection<?> elementsOf(Part part) {
        if (part.value instanceof Object[] array) {
            return Arrays.asList(array);
        }
        if (!SameContent.isOfJdk(part.value.getClass())) {
            return List.of();
        }
        if (part.value instanceof Optional<?> optional) {
            return optional.stream().toList();
        }
        if (part.value instanceof Map<?, ?> map) {
            return map.values();
        }
        return part.value instanceof Collection<?> elements ? elements : List.of();
    }

    private static boolean isPlain(Class<?> type) {
        return SameContent.isOfJdk(type) || Enum.class.isAssignableFrom(type);
    }

    /** Returns the type within all containers of the JDK: that of their elements, or of the values of a map. */
    private static Type elementTypeOf(Type declared) {
        if (declared instanceof ParameterizedType generic
                && generic.getRawType() instanceof Class<?> raw
                && SameContent.isOfJdk(raw)
                && Stream.of(Collection.class, Map.class, Optional.class)
                        .anyMatch(type -> type.isAssignableFrom(raw))) {
            Type[] arguments = generic.getActualTypeArguments();
            return elementTypeOf(arguments[arguments.length - 1]);
        }
        return declared instanceof Class<?> type && type.isArray() ? elementTypeOf(type.getComponentType()) : declared;
    }

    private static boolean mayHoldParts(Type declared) {
        if (declared instanceof ParameterizedType generic && generic.getRawType() instanceof Class<?> raw) {
            boolean isSetOrMap = Set.class.isAssignableFrom(raw) || Map.class.isAssignableFrom(raw);
            return isSetOrMap
                    || raw.isAssignableFrom(Set.class)
                    || !isPlain(raw)
                    || Stream.of(generic.getActualTypeArguments()).anyMatch(ObjectParts::mayHoldParts);
        }
        if (!(declared instanceof Class<?> type)) {
            return true;
        }
        if (type.isArray()) {
            return mayHoldParts(type.getComponentType());
        }
        boolean isClosed =
                Modifier.isFinal(type.getModifiers()) || type == BigDecimal.class || type == BigInteger.class;
        return !type.isEnum() && !(isPlain(type) && isClosed);
    }
}
