package io.fluxgossip.codec;

import io.fluxgossip.codec.ObjectParts.Part;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Refuses an object whose JSON does not bring its classes back: Jackson cannot create one of them, or creates a
 * superclass that lacks some properties. Only classes decide, not the values of fields. An object is read back if it
 * has a class in a field in which that class has not passed yet. Safe for any thread.
 */
final class ClassCheck {

    private static final String ANNOTATION = "@JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME)";

    private final Set<List<String>> passed = ConcurrentHashMap.newKeySet();

    /** The fields in which, at any depth, no class can occur that has not passed. They are not read any more. */
    private final Set<List<String>> settled = ConcurrentHashMap.newKeySet();

    private static List<String> nameOf(Field field) {
        return List.of(field.getDeclaringClass().getName(), field.getName());
    }

    /** Names a class in a field. Unlike a record that is compared, a list keeps no class loader in memory. */
    private static List<String> placeOf(Part part, Class<?> type) {
        Field field = part.field();
        return field == null
                ? List.of(type.getName())
                : List.of(field.getDeclaringClass().getName(), field.getName(), type.getName());
    }

    private static List<String> placeOf(Part part) {
        return placeOf(part, part.value().getClass());
    }

    /** @throws IllegalArgumentException with what to change in the classes */
    <T> void check(JsonFormat<T> format, T object, byte[] json) {
        List<Part> parts = ObjectParts.of(object, json.length, this::isSettled);
        if (parts.stream().allMatch(part -> passed.contains(placeOf(part)))) {
            return;
        }
        T copy = readBack(format, json);
        if (copy == null) {
            return;
        }

        Set<List<String>> copies = ObjectParts.of(copy, json.length).stream()
                .map(ClassCheck::placeOf)
                .collect(Collectors.toSet());
        for (Part part : parts) {
            if (!passed.contains(placeOf(part)) && !copies.contains(placeOf(part))) {
                requireNoLoss(format, part, copies);
            }
        }
        for (int innermost = parts.size() - 1; innermost >= 0; innermost--) {
            recordPassed(parts.get(innermost));
        }
    }

    private void recordPassed(Part part) {
        passed.add(placeOf(part));
        Field field = part.field();
        if (field != null
                && part.isOfOnlyPossibleClass()
                && ObjectParts.fieldsOf(part.value().getClass()).stream().allMatch(this::isSettled)) {
            settled.add(nameOf(field));
        }
    }

    private boolean isSettled(Field field) {
        return settled.contains(nameOf(field));
    }

    /** Returns null if the content is unreadable, which says nothing about the classes. */
    private static <T> @Nullable T readBack(JsonFormat<T> format, byte[] json) {
        try {
            return CheckedJson.read(format, json);
        } catch (RuntimeException unreadable) {
            format.unreadableClassOf(unreadable).ifPresent(type -> {
                // Only Jackson's message tells a key from a value.
                String remedy = String.valueOf(unreadable.getMessage()).contains("Key deserializer")
                        ? "It is the key of a map, which JSON writes as text. Use a String as key, or a list of records"
                                + " instead of the map"
                        : remedyFor(type);
                throw new UnfitValueException(
                        "Jackson cannot read a " + type.getName() + " back. " + remedy, unreadable);
            });
            return null;
        }
    }

    private static String remedyFor(Class<?> type) {
        if (PropertyAliases.hasAnnotation(type, "com.fasterxml.jackson.annotation.JsonTypeInfo")) {
            return "Annotate " + type.getSimpleName() + " with @JsonSubTypes that lists all its subtypes";
        }
        if (type.isInterface() || Modifier.isAbstract(type.getModifiers())) {
            return annotate(type);
        }
        return PropertyAliases.hasAnnotation(type, "kotlin.Metadata")
                ? "Add the dependency jackson-module-kotlin"
                : "Make it a record, or give it a constructor without parameters or one with @JsonCreator";
    }

    private static String annotate(Class<?> type) {
        return "Annotate " + type.getSimpleName() + " with " + ANNOTATION
                + (type.isSealed() ? "" : " and @JsonSubTypes");
    }

    private static void requireNoLoss(JsonFormat<?> format, Part part, Set<List<String>> copies) {
        Class<?> type = part.value().getClass();
        for (Class<?> base = type.getSuperclass(); base != null; base = base.getSuperclass()) {
            List<String> lost = copies.contains(placeOf(part, base)) ? lostProperties(format, type, base) : List.of();
            if (!lost.isEmpty()) {
                throw new UnfitValueException(
                        "a " + type.getName() + " would be read back as a " + base.getName() + ", without " + lost
                                + ". " + annotate(base),
                        null);
            }
        }
    }

    /** A subclass that only computes properties, such as a proxy, loses nothing. */
    private static List<String> lostProperties(JsonFormat<?> format, Class<?> type, Class<?> base) {
        boolean hasOwnState = SameContent.storedFieldsOf(type).stream()
                .anyMatch(field -> !field.getDeclaringClass().isAssignableFrom(base)
                        && !field.getName().contains("$"));
        List<String> inherited = format.propertiesOf(base);
        return (hasOwnState ? format.propertiesOf(type).stream() : Stream.<String>empty())
                .filter(property -> !inherited.contains(property))
                .toList();
    }
}
