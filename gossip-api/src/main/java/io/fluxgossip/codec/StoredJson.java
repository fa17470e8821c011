package io.fluxgossip.codec;

import io.fluxgossip.codec.JsonLayout.Fallback;
import io.fluxgossip.codec.JsonLayout.Unwrapped;
import io.fluxgossip.codec.JsonTree.Elements;
import io.fluxgossip.codec.JsonTree.Properties;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonToken;

/**
 * A stored value that may have properties which this version of the application does not know. It finds the part to
 * which each of them belongs.
 */
public final class StoredJson {

    private final JsonFormat<?> format;
    private final Object stored;

    /** What this version writes after it has read the value. */
    private final JsonTree.Written known;

    private final Map<Class<?>, Map<String, String>> namesByClass = new HashMap<>();

    /** The fallbacks that the classes of the parts so far have named. */
    private final Map<Class<?>, Fallback> fallbacks = new HashMap<>();

    /** Whether a class without type parameters encloses the current part, so that its declared type is known. */
    private boolean areFallbacksKnown;

    private StoredJson(JsonFormat<?> format, Object stored, JsonTree.Written known) {
        this.format = format;
        this.stored = stored;
        this.known = known;
    }

    /** Returns nothing if the decoded value is written as it is stored, apart from the order. */
    static <T> Optional<StoredJson> of(JsonFormat<T> format, byte[] document, T decoded) {
        byte[] written = format.write(decoded);
        if (Arrays.equals(written, document)) {
            return Optional.empty();
        }
        JsonTree trees = format.trees();
        Object stored = trees.read(document);
        return JsonTree.addsNothingTo(trees.read(written), stored)
                ? Optional.empty()
                : Optional.of(new StoredJson(format, stored, trees.of(format, decoded)));
    }

    /**
     * Returns what this version writes, and gives each part of that its unknown properties. Call it once.
     *
     * @throws UnfitValueException if it is unclear to which part one of them belongs
     */
    JsonTree.Written withUnknownProperties() {
        attach(stored, known.tree());
        return known;
    }

    private void attach(Object stored, @Nullable Object known) {
        if (stored instanceof Properties all && known instanceof Properties read) {
            Fallback fallback = fallbackFor(read);
            boolean wereFallbacksKnown = areFallbacksKnown;
            areFallbacksKnown |= read.type() != null && read.type().getTypeParameters().length == 0;
            all.values().forEach((name, value) -> {
                String property = read.type() == null || read.values().containsKey(name)
                        ? name
                        : namesByClass
                                .computeIfAbsent(read.type(), this::namesOf)
                                .get(name);
                if (fallback != null
                        && isTypeName(fallback, read, name)
                        && isForeign(fallback, value, read.values().get(name))) {
                    throw unknownSubtype(read);
                }
                if (property == null) {
                    read.unknown().put(name, value);
                } else {
                    attach(value, read.values().get(property));
                }
            });
            areFallbacksKnown = wereFallbacksKnown;
        } else if (stored instanceof Elements all && known instanceof Elements read) {
            if (read.values().size() == 2
                    && read.values().getLast() instanceof Properties wrapped
                    && read.values().getFirst() instanceof String typeName) {
                Fallback fallback = fallbackFor(wrapped);
                if (fallback != null && all.values().stream().allMatch(name -> isForeign(fallback, name, typeName))) {
                    throw unknownSubtype(wrapped);
                }
            }
            attachToElements(all.values(), read);
        } else if (stored instanceof Properties
                && known == JsonToken.VALUE_NULL
                && (!areFallbacksKnown || fallbacks.containsKey(Void.class))) {
            throw new UnfitValueException(
                    "the update would erase a subtype which this version does not know, and"
                            + " reads as null. Use put to replace the value",
                    null);
        }
    }

    private Map<String, String> namesOf(Class<?> type) {
        Map<String, String> names = new HashMap<>();
        for (Unwrapped part : JsonLayout.unwrappedIn(type)) {
            UnaryOperator<String> inOwner = name -> part.prefix() + name + part.suffix();
            format.namesOf(part.type())
                    .forEach((name, property) -> names.put(inOwner.apply(name), inOwner.apply(property)));
        }
        names.putAll(format.namesOf(type));
        return names;
    }

    /** Returns null unless a part is the fallback of its own supertype, or of a property of an earlier part. */
    private @Nullable Fallback fallbackFor(Properties part) {
        if (part.type() == null) {
            return null;
        }
        JsonLayout.fallbacksIn(part.type()).forEach(fallback -> fallbacks.put(fallback.type(), fallback));
        return fallbacks.get(part.type());
    }

    /** Returns whether a fallback writes a text under the name for the subtype, or under none of its own names. */
    private boolean isTypeName(Fallback fallback, Properties part, String name) {
        return part.values().get(name) instanceof String
                && (name.equals(fallback.property())
                        || !namesByClass
                                .computeIfAbsent(fallback.type(), this::namesOf)
                                .containsKey(name));
    }

    private static boolean isForeign(Fallback fallback, Object storedName, @Nullable Object writtenName) {
        return !storedName.equals(writtenName)
                && !(storedName instanceof String name && fallback.ownNames().contains(name));
    }

    private static UnfitValueException unknownSubtype(Properties fallback) {
        return UnknownProperties.refusal(
                fallback, "stands for a subtype which this version does not know. Use put to replace the value");
    }

    /** A set or a constructor may reorder elements, and drop those that are equal to this version. */
    private void attachToElements(List<Object> stored, Elements known) {
        List<Object> read = known.values();
        boolean isAsLong = stored.size() == read.size();
        boolean isInOrder = isAsLong
                && IntStream.range(0, read.size()).allMatch(i -> JsonTree.includes(stored.get(i), read.get(i)));
        if (!isInOrder && (attachByReading(stored, known) || attachByValues(stored, read))) {
            return;
        }
        for (int index = 0; index < Math.min(stored.size(), read.size()); index++) {
            attach(stored.get(index), read.get(index));
        }
        if (!isInOrder && (!isAsLong || (known.isSet() && stored.size() > 1))) {
            JsonTree.allObjectsOf(known).forEach(UnknownProperties::requireNone);
        }
    }

    /** Reads each stored element by itself. Returns false if that gives other parts, as for generic classes. */
    private boolean attachByReading(List<Object> stored, Elements known) {
        List<Properties> parts = known.values().stream()
                .flatMap(element ->
                        element instanceof Properties part && part.type() != null ? Stream.of(part) : Stream.empty())
                .toList();
        List<Class<?>> classes =
                parts.stream().<Class<?>>map(Properties::type).distinct().toList();
        Map<Object, List<Properties>> partsByContent = UnknownProperties.groupBy(parts, JsonTree::contentOf);
        Map<Object, List<Object>> storedByContent = new HashMap<>();
        for (Object element : stored) {
            classes.stream()
                    .flatMap(type -> reread(element, format.forPart(type)))
                    .map(JsonTree::contentOf)
                    .filter(partsByContent::containsKey)
                    .findFirst()
                    .ifPresent(content -> storedByContent
                            .computeIfAbsent(content, _ -> new ArrayList<>())
                            .add(element));
        }
        if (parts.isEmpty() || storedByContent.size() < partsByContent.size()) {
            return false;
        }
        partsByContent.forEach(
                (content, equal) -> attachToEqual(storedByContent.getOrDefault(content, List.of()), equal));
        return true;
    }

    private <P> Stream<Object> reread(Object element, JsonFormat<P> part) {
        JsonTree trees = format.trees();
        try {
            return Stream.of(trees.of(part, part.read(trees.write(element))).tree());
        } catch (RuntimeException ofAnotherClass) {
            return Stream.empty();
        }
    }

    /** The stored elements for which no part is left stay beside the last one. */
    private void attachToEqual(List<Object> stored, List<Properties> parts) {
        for (int index = 0; index < stored.size(); index++) {
            if (index < parts.size()) {
                attach(stored.get(index), parts.get(index));
            } else {
                parts.getLast().twins().add(stored.get(index));
            }
        }
    }

    /** Pairs each element with the only stored one that has all its values. Returns false if one has none or more. */
    private boolean attachByValues(List<Object> stored, List<Object> known) {
        List<Object> originals = new ArrayList<>();
        for (Object element : known) {
            List<Object> candidates = stored.stream()
                    .filter(candidate -> JsonTree.includes(candidate, element))
                    .limit(2)
                    .toList();
            if (candidates.size() != 1) {
                return false;
            }
            originals.add(candidates.getFirst());
        }
        IntStream.range(0, known.size()).forEach(index -> attach(originals.get(index), known.get(index)));
        return true;
    }
}
