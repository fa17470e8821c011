package io.fluxgossip.codec;

import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.function.Function;
import java.util.stream.Stream;

/** Writes and reads one type with one version of Jackson. */
public interface JsonFormat<T> {
    Class<?> rawType();

    byte[] write(T object);

    T read(byte[] json);

    /** Returns the name of a type within this key whose elements have no fixed order; empty if there is none. */
    Optional<String> unorderedPartOf(Object key);

    /** Whether this is a set or map whose elements have no fixed order. */
    static boolean isUnordered(Class<?> type) {
        return Stream.of(Set.class, Map.class).anyMatch(kind -> kind.isAssignableFrom(type))
                && Stream.of(SortedSet.class, EnumSet.class, SortedMap.class, EnumMap.class)
                        .noneMatch(kind -> kind.isAssignableFrom(type));
    }

    /** Keeps a value with each class. A shared mapper would keep the classes of applications that have ended. */
    static <V> ClassValue<V> perClass(Function<Class<?>, V> value) {
        return new ClassValue<>() {
            @Override
            protected V computeValue(Class<?> type) {
                return value.apply(type);
            }
        };
    }

    /**
     * Returns the loader for classes that values name. It asks the loader of the declared type first: after a restart
     * within the JVM, shared threads still have the loader of the application's previous classes.
     */
    static ClassLoader loaderFor(Class<?> type) {
        return new ClassLoader(type.getClassLoader()) {
            @Override
            protected Class<?> findClass(String name) throws ClassNotFoundException {
                return Class.forName(name, false, Thread.currentThread().getContextClassLoader());
            }
        };
    }
}
