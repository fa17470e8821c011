package io.fluxgossip.codec;

import io.fluxgossip.codec.JsonTree.Elements;
import io.fluxgossip.codec.JsonTree.Properties;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonToken;

/**
 * Carries the properties of a stored value that this version of the application does not know over to the result of an
 * update, by the rule in docs/codecs.md. A <i>part</i> is an object of the application's classes within the value. The
 * <i>known</i> tree is what this version writes after it has read the stored value.
 */
final class UnknownProperties {

    private final JsonFormat<?> format;
    private final JsonTree trees;
    private final Map<Class<?>, Map<String, String>> namesByClass = new HashMap<>();

    /** The stored elements that this version has dropped, since it cannot tell them from another one. */
    private final Set<Properties> dropped = Collections.newSetFromMap(new IdentityHashMap<>());

    /** The known parts that have no successor in their place. */
    private final List<Properties> removed = new ArrayList<>();

    /** The updated parts that have no predecessor in their place. */
    private final List<Properties> added = new ArrayList<>();

    private UnknownProperties(JsonFormat<?> format) {
        this.format = format;
        this.trees = format.trees();
    }

    /**
     * Writes an updated value with the unknown properties of the stored values that it replaces.
     *
     * @throws UnfitValueException if it is unclear what becomes of one of them
     */
    static <T> byte[] keep(JsonFormat<T> format, List<byte[]> stored, T value) {
        JsonTree trees = format.trees();
        Object updated = trees.of(format, value);
        for (byte[] document : stored) {
            Object known = trees.of(format, CheckedJson.read(format, document));
            UnknownProperties properties = new UnknownProperties(format);
            properties.attach(trees.read(document), known);
            properties.carryOver(known, updated);
        }
        byte[] merged = trees.write(updated);
        Object expected = contentOf(trees.of(format, CheckedJson.read(format, format.write(value))));
        if (!contentOf(trees.of(format, CheckedJson.read(format, merged))).equals(expected)) {
            // A deserializer of the application reads what its class does not declare, which would undo the update.
            partsOf(updated).flatMap(UnknownProperties::withInnerParts).forEach(UnknownProperties::requireNoUnknown);
        }
        return merged;
    }

    /** Gives each part of the known tree its unknown properties. */
    private void attach(Object stored, @Nullable Object known) {
        if (stored instanceof Properties all && known instanceof Properties read) {
            all.values().forEach((name, value) -> {
                String property = read.type() == null || read.values().containsKey(name)
                        ? name
                        : namesByClass
                                .computeIfAbsent(read.type(), format::namesOf)
                                .get(name);
                if (property == null) {
                    read.unknown().put(name, value);
                } else {
                    attach(value, read.values().get(property));
                }
            });
        } else if (stored instanceof Elements all && known instanceof Elements read) {
            attachToElements(all.values(), read);
        }
    }

    /**
     * A set or a constructor may reorder elements, and drop those that are equal to this version. So each stored
     * element is read by itself. Where that gives other parts, as for generic classes, only a list's order can be used.
     */
    private void attachToElements(List<Object> stored, Elements known) {
        List<Class<?>> classes =
                partsOf(known).<Class<?>>map(Properties::type).distinct().toList();
        Map<Object, List<Properties>> parts = groupBy(partsOf(known).toList(), UnknownProperties::contentOf);
        Map<Object, List<Properties>> originals = new HashMap<>();
        for (Object element : stored) {
            classes.stream()
                    .flatMap(type -> reread(element, format.forPart(type)))
                    .filter(candidate -> parts.containsKey(contentOf(candidate)))
                    .findFirst()
                    .ifPresent(found -> {
                        attach(element, found);
                        originals
                                .computeIfAbsent(contentOf(found), _ -> new ArrayList<>())
                                .add((Properties) found);
                    });
        }
        if (originals.size() == parts.size()) {
            originals.forEach((content, all) -> {
                List<Properties> read = Objects.requireNonNull(parts.get(content));
                int count = Math.min(all.size(), read.size());
                IntStream.range(0, count).forEach(index -> carry(all.get(index), read.get(index)));
                known.values().addAll(all.subList(count, all.size()));
                dropped.addAll(all.subList(count, all.size()));
            });
            return;
        }
        for (int index = 0; index < Math.min(stored.size(), known.values().size()); index++) {
            attach(stored.get(index), known.values().get(index));
        }
        if (stored.size() != known.values().size() || (known.isSet() && stored.size() > 1)) {
            partsOf(known).flatMap(UnknownProperties::withInnerParts).forEach(UnknownProperties::requireNoUnknown);
        }
    }

    private <P> Stream<Object> reread(Object element, JsonFormat<P> part) {
        try {
            return Stream.of(trees.of(part, part.read(trees.write(element))));
        } catch (RuntimeException ofAnotherClass) {
            return Stream.empty();
        }
    }

    private void carryOver(Object known, Object updated) {
        if (known instanceof Properties before
                && updated instanceof Properties after
                && Objects.equals(before.type(), after.type())) {
            carry(before, after);
        } else {
            compare(known, updated);
        }
        // Parts may have moved to another field or collection.
        List<Properties> gone = List.copyOf(removed);
        List<Properties> others = List.copyOf(added);
        removed.clear();
        added.clear();
        match(gone, others, null);
        Set<Object> addedIds = added.stream()
                .flatMap(UnknownProperties::withInnerParts)
                .map(UnknownProperties::idOf)
                .collect(Collectors.toSet());
        removed.stream()
                .flatMap(UnknownProperties::withInnerParts)
                .filter(part -> hasId(part) ? addedIds.contains(idOf(part)) : !added.isEmpty())
                .forEach(UnknownProperties::requireNoUnknown);
    }

    /** Copies the unknown properties of a part to its successor, and compares what they contain. */
    private void carry(Properties known, Properties updated) {
        updated.unknown().putAll(known.unknown());
        updated.unknown().keySet().removeAll(updated.values().keySet());
        updated.values().forEach((name, value) -> compare(known.values().get(name), value));
        known.values().forEach((name, value) -> {
            if (!updated.values().containsKey(name)) {
                compare(value, null);
            }
        });
    }

    /** Compares what a property holds before and after the update. */
    private void compare(@Nullable Object known, @Nullable Object updated) {
        if (known instanceof Properties before
                && updated instanceof Properties after
                && (before.type() == null || identityOf(before).equals(identityOf(after)))
                && unknownNamesOf(before).isEmpty()) {
            carry(before, after);
        } else {
            List<Properties> parts = partsOf(updated).toList();
            match(
                    partsOf(known).toList(),
                    parts,
                    updated instanceof Elements array && array.values().equals(parts) ? array : null);
        }
    }

    /**
     * Finds the successors of parts: first the unchanged ones, and then those with the same class and {@code id}.
     *
     * @param array consists of the updated parts, if one does. It gets back what was dropped beside an unchanged part
     */
    private void match(List<Properties> known, List<Properties> updated, @Nullable Elements array) {
        Map<Object, List<Properties>> updatedByContent = groupBy(updated, UnknownProperties::contentOf);
        List<Properties> changed = new ArrayList<>();
        groupBy(known, UnknownProperties::contentOf).forEach((content, equal) -> {
            List<Properties> successors = updatedByContent.getOrDefault(content, new ArrayList<>());
            int kept = Math.min(equal.size(), successors.size());
            for (int index = 0; index < kept; index++) {
                carry(equal.get(index), successors.get(index));
            }
            successors.subList(0, kept).clear();
            List<Properties> surplus = equal.subList(kept, equal.size());
            if (kept > 0 && array != null && dropped.containsAll(surplus)) {
                array.values().addAll(surplus);
                return;
            }
            if (kept > 0 && !surplus.isEmpty() && !equal.stream().allMatch(equal.getFirst()::equals)) {
                // Nothing tells which of the equal parts are left.
                equal.stream().flatMap(UnknownProperties::withInnerParts).forEach(UnknownProperties::requireNoUnknown);
            }
            changed.addAll(surplus);
        });
        Map<Object, List<Properties>> others = groupBy(
                updatedByContent.values().stream().flatMap(List::stream).toList(), UnknownProperties::identityOf);
        groupBy(changed, UnknownProperties::identityOf).forEach((identity, parts) -> {
            List<Properties> successors = others.getOrDefault(identity, List.of());
            if (hasId(parts.getFirst()) && parts.size() == 1 && successors.size() == 1) {
                carry(parts.getFirst(), successors.removeFirst());
            } else {
                removed.addAll(parts);
            }
        });
        others.values().forEach(added::addAll);
    }

    private static void requireNoUnknown(Properties part) {
        List<String> names = unknownNamesOf(part);
        if (!names.isEmpty()) {
            throw new UnfitValueException(
                    "the update changes or replaces a "
                            + Objects.requireNonNull(part.type()).getName()
                            + " that has the property '" + names.getFirst() + "', which this version does not know."
                            + " Give that class a unique 'id'. If the field is gone for good, annotate the class with"
                            + " @JsonIgnoreProperties(\"" + names.getFirst() + "\")",
                    null);
        }
    }

    /** A property that is null holds nothing that could be lost. */
    private static List<String> unknownNamesOf(Properties part) {
        return part.unknown().keySet().stream()
                .filter(name -> part.unknown().get(name) != JsonToken.VALUE_NULL)
                .toList();
    }

    private static Object idOf(Properties part) {
        return contentOf(part.values().getOrDefault("id", JsonToken.VALUE_NULL));
    }

    private static boolean hasId(Properties part) {
        return idOf(part) != JsonToken.VALUE_NULL;
    }

    private static Object identityOf(Properties part) {
        return Arrays.asList(part.type(), idOf(part));
    }

    /** Returns an object that is equal for trees that this version cannot tell apart. */
    private static Object contentOf(Object tree) {
        return switch (tree) {
            case Properties object -> {
                Map<String, Object> values = new HashMap<>(object.values());
                values.replaceAll((_, value) -> contentOf(value));
                yield new Properties(object.type(), values, Map.of());
            }
            case Elements array -> {
                Stream<Object> values = array.values().stream().map(UnknownProperties::contentOf);
                yield array.isSet() ? values.collect(Collectors.toSet()) : values.toList();
            }
            default -> tree;
        };
    }

    /** Returns the outermost parts of a tree, also those within arrays and maps. */
    private static Stream<Properties> partsOf(@Nullable Object tree) {
        return switch (tree) {
            case Properties part when part.type() != null -> Stream.of(part);
            case Properties map -> map.values().values().stream().flatMap(UnknownProperties::partsOf);
            case Elements array -> array.values().stream().flatMap(UnknownProperties::partsOf);
            case null, default -> Stream.empty();
        };
    }

    private static Stream<Properties> withInnerParts(Properties part) {
        Stream<Properties> inner = part.values().values().stream().flatMap(UnknownProperties::partsOf);
        return Stream.concat(Stream.of(part), inner.flatMap(UnknownProperties::withInnerParts));
    }

    private static Map<Object, List<Properties>> groupBy(List<Properties> parts, Function<Properties, Object> key) {
        return parts.stream()
                .collect(Collectors.groupingBy(key, LinkedHashMap::new, Collectors.toCollection(ArrayList::new)));
    }
}
