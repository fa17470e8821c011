package io.fluxgossip.codec;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the annotations, of both versions of Jackson, by which an object of JSON is not simply one of its class. */
final class JsonLayout {

    private static final PerClass<List<Class<?>>> UNWRAPPED = new PerClass<>(JsonLayout::findUnwrapped);

    private JsonLayout() {}

    /** Returns whether a class stands in for the subtypes that this version does not know. */
    static boolean isFallback(@Nullable Class<?> type) {
        return withSupertypes(type)
                .map(base -> base.getAnnotation(JsonTypeInfo.class))
                .anyMatch(info -> info != null && info.defaultImpl() == type);
    }

    /** Returns the classes whose properties are written among those of this one. */
    static List<Class<?>> unwrappedIn(Class<?> type) {
        return UNWRAPPED.get(type);
    }

    private static List<Class<?>> findUnwrapped(Class<?> type) {
        return withSupertypes(type)
                .flatMap(base -> Stream.<Class<?>>concat(
                        Stream.of(base.getDeclaredFields())
                                .filter(field -> field.isAnnotationPresent(JsonUnwrapped.class))
                                .map(Field::getType),
                        Stream.of(base.getDeclaredMethods())
                                .filter(method -> method.isAnnotationPresent(JsonUnwrapped.class)
                                        && method.getParameterCount() == 0)
                                .map(Method::getReturnType)))
                .toList();
    }

    static Stream<Class<?>> withSupertypes(@Nullable Class<?> type) {
        return type == null
                ? Stream.empty()
                : Stream.concat(
                        Stream.of(type),
                        Stream.<@Nullable Class<?>>concat(
                                        Stream.of(type.getInterfaces()), Stream.ofNullable(type.getSuperclass()))
                                .flatMap(JsonLayout::withSupertypes));
    }
}
