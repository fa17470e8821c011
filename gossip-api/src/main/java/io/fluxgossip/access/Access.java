package io.fluxgossip.access;

import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Gives the implementation of a node the parts of public types that users do not see. A public type registers a
 * function that reads its parts when it is loaded, so before there is an object of it.
 */
public final class Access {

    private static final Map<Class<?>, Function<Object, ?>> READERS = new ConcurrentHashMap<>();

    private Access() {}

    /** Registers how the parts of a public type are read. */
    public static <T> void register(Class<T> type, Function<? super T, ?> parts) {
        READERS.put(type, object -> parts.apply(type.cast(object)));
    }

    /** Returns the parts of an object whose type has registered. */
    public static <P> P parts(Object object, Class<P> kind) {
        Function<Object, ?> reader = READERS.get(object.getClass());
        return kind.cast(
                Objects.requireNonNull(reader, "its type has registered").apply(object));
    }
}
