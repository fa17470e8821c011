package io.fluxgossip.codec;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the annotations, of both versions of Jackson, by which an object of JSON is not simply one of its class. */
final class JsonLayout {

    /** An object whose properties are written among those of its owner, with names between a prefix and a suffix. */
    record Unwrapped(Class<?> type, String prefix, String suffix) {}

    /**
     * A class that stands in for the subtypes that this version does not know.
     *
     * @param property the property with the name of the subtype; empty for the default
     * @param ownNames the names that are listed for this class
     */
    record Fallback(Class<?> type, String property, Set<String> ownNames) {}

    private static final PerClass<List<Unwrapped>> UNWRAPPED = new PerClass<>(JsonLayout::findUnwrapped);
    private static final PerClass<List<Fallback>> FALLBACKS = new PerClass<>(JsonLayout::findFallbacks);

    private JsonLayout() {}

    /** Returns the fallbacks that a class, its supertypes, its properties and their types name. */
    static List<Fallback> fallbacksIn(Class<?> type) {
        return FALLBACKS.get(type);
    }

    private static List<Fallback> findFallbacks(Class<?> type) {
        return withSupertypes(type)
                .flatMap(base ->
                        Stream.concat(Stream.of(base), propertiesOf(base).flatMap(JsonLayout::withItsClasses)))
                .filter(annotated -> annotated.isAnnotationPresent(JsonTypeInfo.class))
                .map(JsonLayout::fallbackOf)
                .toList();
    }

    private static Stream<AnnotatedElement> withItsClasses(AnnotatedElement property) {
        Type type =
                property instanceof Method getter ? getter.getGenericReturnType() : ((Field) property).getGenericType();
        return Stream.concat(Stream.of(property), classesIn(type).flatMap(JsonLayout::withSupertypes));
    }

    /** Returns the class of a type and those of its elements, such as the values of a map. */
    private static Stream<Class<?>> classesIn(Type type) {
        return switch (type) {
            case Class<?> plain -> plain.isArray() ? classesIn(plain.getComponentType()) : Stream.of(plain);
            case ParameterizedType generic ->
                Stream.concat(Stream.of(generic.getRawType()), Stream.of(generic.getActualTypeArguments()))
                        .flatMap(JsonLayout::classesIn);
            case GenericArrayType array -> classesIn(array.getGenericComponentType());
            case WildcardType wildcard -> Stream.of(wildcard.getUpperBounds()).flatMap(JsonLayout::classesIn);
            default -> Stream.empty();
        };
    }

    private static Fallback fallbackOf(AnnotatedElement annotated) {
        JsonTypeInfo info = annotated.getAnnotation(JsonTypeInfo.class);
        Set<String> names = Stream.ofNullable(annotated.getAnnotation(JsonSubTypes.class))
                .flatMap(subtypes -> Stream.of(subtypes.value()))
                .filter(subtype -> subtype.value() == info.defaultImpl())
                .flatMap(subtype -> Stream.concat(Stream.of(subtype.name()), Stream.of(subtype.names())))
                .collect(Collectors.toSet());
        return new Fallback(info.defaultImpl(), info.property(), names);
    }

    static List<Unwrapped> unwrappedIn(Class<?> type) {
        return UNWRAPPED.get(type);
    }

    private static List<Unwrapped> findUnwrapped(Class<?> type) {
        return withSupertypes(type)
                .flatMap(JsonLayout::propertiesOf)
                .filter(property -> property.isAnnotationPresent(JsonUnwrapped.class))
                .map(property -> new Unwrapped(
                        typeOf(property),
                        property.getAnnotation(JsonUnwrapped.class).prefix(),
                        property.getAnnotation(JsonUnwrapped.class).suffix()))
                .toList();
    }

    private static Class<?> typeOf(AnnotatedElement property) {
        return property instanceof Method getter ? getter.getReturnType() : ((Field) property).getType();
    }

    private static Stream<AnnotatedElement> propertiesOf(Class<?> type) {
        return Stream.concat(
                Stream.of(type.getDeclaredFields()),
                Stream.of(type.getDeclaredMethods()).filter(method -> method.getParameterCount() == 0));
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
