package io.fluxgossip.codec;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a value is unchanged. {@code equals} is not enough for that, since many classes compare
 * only an id, and such objects may be nested in others. So two values are the same only if they are equal and their
 * fields are the same as well. In doubt a value has changed: a repeated element does less harm than a missing one.
 */
@SuppressWarnings("ReferenceEquality") // the same object needs no comparison of its content
public final class SameContent {

    /** Number of nested objects beyond which values are considered different, so that the stack cannot overflow. */
    private static final int MAX_DEPTH = 64;

    /** The instance fields of a class and its superclasses outside the JDK; empty if its module hides them. */
    private static final ClassValue<Optional<List<Field>>> FIELDS = new ClassValue<>() {
        @Override
        protected Optional<List<Field>> computeValue(Class<?> type) {
            List<Field> fields = Stream.<Class<?>>iterate(type, declaring -> !isOfJdk(declaring), Class::getSuperclass)
                    .flatMap(declaring -> Arrays.stream(declaring.getDeclaredFields()))
                    .filter(field -> !Modifier.isStatic(field.getModifiers()))
                    .toList();
            return fields.stream().allMatch(Field::trySetAccessible) ? Optional.of(fields) : Optional.empty();
        }
    };

    /** The objects whose fields are or were being compared, each with its counterpart. This ends cycles. */
    private final IdentityHashMap<Object, Object> visited = new IdentityHashMap<>(2);

    private final Predicate<Field> isCompared;

    /** Receives the first field that differs, and then the fields that contain it. */
    private Consumer<Field> onDifference = field -> {};

    /** A value that has a faster way to compare all its parts with those of another of its class. */
    public interface ComparesItself {
        boolean hasSameContentAs(Object other);
    }

    private SameContent(Predicate<Field> isCompared) {
        this.isCompared = isCompared;
    }

    /** Returns whether two values are equal in all their parts. Null stands for no value. */
    public static boolean test(@Nullable Object one, @Nullable Object other) {
        if (one instanceof ComparesItself value && other instanceof ComparesItself) {
            return value.hasSameContentAs(other);
        }
        return one == other
                || (one != null && one.equals(other) && new SameContent(field -> true).isSame(one, other, 0));
    }

    /** Returns whether a decoded copy has the classes and fields of its original, except those that are not stored. */
    static boolean isCopy(Object original, Object copy) {
        return new SameContent(SameContent::isStored).isSame(original, copy, 0);
    }

    /**
     * Returns the path of the first field in which a copy differs, such as {@code offer.percent}; empty if the objects
     * differ as a whole. It has no keys of maps, since those are data.
     */
    static Optional<String> firstDifference(Object original, @Nullable Object copy) {
        SameContent comparison = new SameContent(SameContent::isStored);
        List<String> path = new ArrayList<>();
        comparison.onDifference = field -> path.add(0, field.getName());
        return comparison.isSame(original, copy, 0) || path.isEmpty()
                ? Optional.empty()
                : Optional.of(String.join(".", path));
    }

    /** Returns the fields that JSON may store; none for a class of the JDK, or if its module hides them. */
    static List<Field> storedFieldsOf(Class<?> type) {
        return FIELDS.get(type).orElse(List.of()).stream()
                .filter(field -> isStored(field) && !field.isSynthetic())
                .toList();
    }

    private static boolean isStored(Field field) {
        return !Modifier.isTransient(field.getModifiers())
                && Stream.of(field.getAnnotations())
                        .noneMatch(mark -> mark.annotationType().getSimpleName().equals("JsonIgnore"));
    }

    static boolean isOfJdk(Class<?> type) {
        return type.getClassLoader() == null || type.getClassLoader() == ClassLoader.getPlatformClassLoader();
    }

    private boolean isSame(@Nullable Object one, @Nullable Object other, int depth) {
        if (one == other || one == null || other == null || depth > MAX_DEPTH) {
            return one == other;
        }
        if (one instanceof Optional<?> optional && other instanceof Optional<?> second) {
            return isSame(optional.orElse(null), second.orElse(null), depth + 1);
        }
        if (one instanceof ComparesItself value && other instanceof ComparesItself) {
            return value.hasSameContentAs(other);
        }
        if (one instanceof Map<?, ?> map && other instanceof Map<?, ?> second) {
            return isSame(map.keySet(), second.keySet(), depth)
                    && map.keySet().stream().allMatch(key -> isSame(map.get(key), second.get(key), depth + 1));
        }
        if (one instanceof Set<?> set && other instanceof Set<?> second) {
            Map<Object, Object> counterparts = new HashMap<>();
            second.forEach(element -> counterparts.put(element, element));
            return set.size() == second.size()
                    && set.stream().allMatch(element -> isSame(element, counterparts.get(element), depth + 1));
        }
        if (one instanceof Collection<?> list && other instanceof Collection<?> second) {
            return isSame(list.toArray(), second.toArray(), depth);
        }
        if (one instanceof Object[] array && other instanceof Object[] second) {
            return array.length == second.length
                    && IntStream.range(0, array.length).allMatch(i -> isSame(array[i], second[i], depth + 1));
        }
        if (one instanceof Map.Entry<?, ?> entry && other instanceof Map.Entry<?, ?> second) {
            return isSame(entry.getKey(), second.getKey(), depth + 1)
                    && isSame(entry.getValue(), second.getValue(), depth + 1);
        }
        if (isOfJdk(one.getClass()) || one instanceof Enum) {
            return Objects.deepEquals(one, other);
        }
        if (one.getClass() != other.getClass()) {
            firstFieldThatIsLacking(one, other).ifPresent(onDifference);
            return false;
        }
        return haveSameFields(one, other, depth);
    }

    private Optional<Field> firstFieldThatIsLacking(Object original, Object copy) {
        return FIELDS.get(original.getClass()).orElse(List.of()).stream()
                .filter(isCompared)
                .filter(field -> !field.getDeclaringClass().isInstance(copy))
                .findFirst();
    }

    private boolean haveSame(Field field, Object one, Object other, int depth) {
        boolean isSame = isSame(read(field, one), read(field, other), depth + 1);
        if (!isSame) {
            onDifference.accept(field);
        }
        return isSame;
    }

    /** The text of a record stands in for its fields if those are hidden, since it normally shows all of them. */
    private boolean haveSameFields(Object one, Object other, int depth) {
        if (visited.put(one, other) == other) {
            return true;
        }
        Optional<List<Field>> fields = FIELDS.get(one.getClass());
        if (fields.isEmpty()) {
            return one instanceof Record && one.equals(other) && one.toString().equals(other.toString());
        }
        for (Field field : fields.get()) {
            if (isCompared.test(field) && !haveSame(field, one, other, depth)) {
                return false;
            }
        }
        return true;
    }

    static @Nullable Object read(Field field, Object owner) {
        try {
            return field.get(owner);
        } catch (IllegalAccessException impossible) {
            throw new IllegalStateException(field + " was made accessible", impossible);
        }
    }
}
