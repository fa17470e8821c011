package io.fluxgossip.codec;

import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the other names under which a property may have been written. Jackson before 2.20 names the accessors of a
 * field {@code eTag} "ETag", and Kotlin's {@code isActive} is written as "active" without Kotlin's module. Without it,
 * annotations of parameters are ignored too, and the getter of a value class or an internal property adds a suffix to
 * the name.
 */
final class PropertyAliases {

    private static final Pattern SETTER_WITH_TWO_CAPITALS = Pattern.compile("set(\\p{Lu})(\\p{Lu}.*)");
    private static final Pattern KOTLIN_BOOLEAN = Pattern.compile("(?:is|set)(\\p{Lu})(.*)");

    private static final Pattern KOTLIN_GETTER = Pattern.compile("get([^-$]+)(.*)");

    private PropertyAliases() {}

    /**
     * Returns the aliases of a setter or of a parameter of a constructor.
     *
     * @param parameterIndex negative for a setter
     */
    static List<String> of(Member member, int parameterIndex) {
        String name = parameterIndex < 0 ? member.getName() : fieldNameAt(member.getDeclaringClass(), parameterIndex);
        Matcher twoCapitals = SETTER_WITH_TWO_CAPITALS.matcher(name);
        if (twoCapitals.matches()) {
            return List.of(twoCapitals.group(1) + twoCapitals.group(2), decapitalized(twoCapitals));
        }
        Class<?> type = member.getDeclaringClass();
        if (!hasAnnotation(type, "kotlin.Metadata")) {
            return List.of();
        }
        Matcher kotlinBoolean = KOTLIN_BOOLEAN.matcher(name);
        return Stream.concat(
                        kotlinBoolean.matches() ? Stream.of(decapitalized(kotlinBoolean)) : Stream.empty(),
                        parameterIndex < 0 ? Stream.empty() : namesOfGetters(type, name))
                .toList();
    }

    private static Stream<String> namesOfGetters(Class<?> type, String field) {
        return Stream.of(type.getDeclaredMethods())
                .map(method -> KOTLIN_GETTER.matcher(method.getName()))
                .filter(getter -> getter.matches() && getter.group(1).equalsIgnoreCase(field))
                .map(getter -> field + getter.group(2));
    }

    private static String decapitalized(Matcher name) {
        return name.group(1).toLowerCase(Locale.ROOT) + name.group(2);
    }

    /** The fields of a Kotlin class are declared in the order of the parameters of its primary constructor. */
    private static String fieldNameAt(Class<?> type, int index) {
        return Stream.of(type.getDeclaredFields())
                .filter(field -> !Modifier.isStatic(field.getModifiers()))
                .skip(index)
                .map(Field::getName)
                .findFirst()
                .orElse("");
    }

    static boolean hasAnnotation(Class<?> type, String name) {
        return Stream.of(type.getDeclaredAnnotations())
                .anyMatch(annotation -> annotation.annotationType().getName().equals(name));
    }
}
