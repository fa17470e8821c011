package io.fluxgossip.codec;

import io.fluxgossip.codec.JsonTree.Elements;
import io.fluxgossip.codec.JsonTree.Properties;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.core.JsonToken;

/**
 * Carries the properties of a stored value that this version of the application does not know over to the result of an
 * update. It compares three documents: the <i>stored</i> one, the <i>known</i> one, which this version writes after
 * reading the stored one, and the <i>updated</i> one.
 */
final class UnknownProperties<T> {

    private static final String ID = "id";
    private static final Object NO_IDENTITY = Map.of();

    private final JsonFormat<T> format;
    private final JsonTree trees;
    private final List<Unknown> found = new ArrayList<>();

    /** A property that belongs into an object of the updated document. */
    private record Unknown(Properties owner, String name, Object value) {

        void add() {
            owner.values().put(name, value);
        }

        void remove() {
            owner.values().remove(name);
        }
    }

    /** An element of an array in the stored document, and in the known one. */
    private record Element(Object stored, Object known) {}

    private UnknownProperties(JsonFormat<T> format) {
        this.format = format;
        this.trees = format.trees();
    }

    /** Returns the updated document with the unknown properties of the stored one; the same array if there are none. */
    static <T> byte[] keep(JsonFormat<T> format, byte[] stored, byte[] updated) {
        byte[] known = format.write(CheckedJson.read(format, stored));
        return Arrays.equals(stored, known) ? updated : new UnknownProperties<>(format).merge(stored, known, updated);
    }

    private byte[] merge(byte[] stored, byte[] known, byte[] updated) {
        Object result = trees.read(updated);
        find(trees.read(stored), trees.read(known), result);
        if (found.isEmpty()) {
            return updated;
        }
        found.forEach(Unknown::add);
        if (!isReadAlike(trees.write(result), updated)) {
            // A property that is read and not written, such as an alias, would undo the update.
            found.forEach(Unknown::remove);
            for (Unknown property : found) {
                property.add();
                if (!isReadAlike(trees.write(result), updated)) {
                    property.remove();
                }
            }
        }
        return trees.write(result);
    }

    private boolean isReadAlike(byte[] merged, byte[] updated) {
        try {
            T one = CheckedJson.read(format, merged);
            T other = CheckedJson.read(format, updated);
            return Arrays.equals(format.write(one), format.write(other)) || SameContent.isCopy(one, other);
        } catch (RuntimeException unreadable) {
            return false;
        }
    }

    private void find(Object stored, Object known, Object updated) {
        if (stored instanceof Properties before
                && known instanceof Properties read
                && updated instanceof Properties after) {
            before.values().forEach((name, value) -> {
                Object knownValue = read.values().get(name);
                Object updatedValue = after.values().get(name);
                if (knownValue == null && updatedValue == null) {
                    found.add(new Unknown(after, name, value));
                } else if (knownValue != null && updatedValue != null) {
                    find(value, knownValue, updatedValue);
                }
            });
        } else if (stored instanceof Elements before
                && known instanceof Elements read
                && updated instanceof Elements after) {
            findInElements(before.values(), read.values(), after.values());
        }
    }

    /** Unchanged elements are found wherever they are. */
    private void findInElements(List<Object> stored, List<Object> known, List<Object> updated) {
        if (stored.size() != known.size()
                || stored.equals(known)
                || stored.stream().allMatch(UnknownProperties::isPlain)) {
            return;
        }
        List<Object> originals = inOrderOf(known, stored);
        Map<Object, Deque<Object>> unmatched = groupBy(updated, element -> element);
        List<Element> changed = new ArrayList<>();
        for (int index = 0; index < known.size(); index++) {
            Element element = new Element(originals.get(index), known.get(index));
            Deque<Object> equal = unmatched.get(element.known);
            if (equal == null || equal.isEmpty()) {
                changed.add(element);
            } else {
                find(element.stored, element.known, equal.remove());
            }
        }
        findInChanged(
                changed, unmatched.values().stream().flatMap(Deque::stream).toList());
    }

    /**
     * An added element is an edit of a missing one if only these two have their {@link #identityOf identity}.
     *
     * @throws UnfitValueException if an element with unknown properties may have been either edited or replaced
     */
    private void findInChanged(List<Element> missing, List<Object> added) {
        Map<Object, Deque<Element>> missingByIdentity = groupBy(missing, element -> identityOf(element.known));
        Map<Object, Deque<Object>> addedByIdentity = groupBy(added, UnknownProperties::identityOf);
        List<Element> undecided = new ArrayList<>();
        missingByIdentity.forEach((identity, elements) -> {
            Deque<Object> edits = addedByIdentity.getOrDefault(identity, new ArrayDeque<>());
            Element first = elements.element();
            boolean isRemoved = edits.isEmpty() && hasId(first.known);
            if (!identity.equals(NO_IDENTITY) && elements.size() == 1 && edits.size() == 1) {
                find(first.stored, first.known, edits.element());
                addedByIdentity.remove(identity);
            } else if (!isRemoved) {
                undecided.addAll(elements);
            }
        });
        if (!addedByIdentity.isEmpty() && undecided.stream().anyMatch(this::hasUnknownProperties)) {
            throw new UnfitValueException(
                    "an element of a list or set has properties that this version does not know, and it is unclear"
                            + " whether the update edits or replaces that element. To replace it, remove it in one"
                            + " update and add the new one in another. To edit it, use a version that knows the"
                            + " properties, or put, which drops them",
                    null);
        }
    }

    /** A property that is null restricts nothing, so it does not count. */
    private boolean hasUnknownProperties(Element element) {
        UnknownProperties<T> within = new UnknownProperties<>(format);
        within.find(element.stored, element.known, element.known);
        return within.found.stream().anyMatch(property -> property.value != JsonToken.VALUE_NULL);
    }

    /**
     * Returns what an edit leaves unchanged: the property {@code id}, or else all but the numbers and flags of an
     * object that has a text. A number counts as a text if its name ends with "id", in any case.
     */
    private static Object identityOf(Object element) {
        if (!(element instanceof Properties object)) {
            return NO_IDENTITY;
        }
        if (hasId(object)) {
            return Map.of(ID, Objects.requireNonNull(object.values().get(ID)));
        }
        Map<String, Object> identity = new HashMap<>(object.values());
        identity.replaceAll((name, value) -> isQuantity(name, value) ? JsonToken.VALUE_NULL : value);
        boolean isNamed =
                identity.values().stream().anyMatch(value -> value instanceof String || value instanceof Number);
        return isNamed ? identity : NO_IDENTITY;
    }

    private static boolean hasId(Object element) {
        return element instanceof Properties object
                && object.values().getOrDefault(ID, JsonToken.VALUE_NULL) != JsonToken.VALUE_NULL;
    }

    private static boolean isQuantity(String name, Object value) {
        return value instanceof Boolean
                || (value instanceof Number && !name.toLowerCase(Locale.ROOT).endsWith(ID));
    }

    private static <E> Map<Object, Deque<E>> groupBy(List<E> elements, Function<E, Object> key) {
        return elements.stream()
                .collect(Collectors.groupingBy(key, LinkedHashMap::new, Collectors.toCollection(ArrayDeque::new)));
    }

    /**
     * Returns the stored elements in the order of the known ones, which differs if they were read into a set. Only
     * elements that are equal in the leaves that all of them have are compared further.
     */
    private static List<Object> inOrderOf(List<Object> known, List<Object> stored) {
        List<Leaves> wanted = known.stream().map(Leaves::of).toList();
        List<Leaves> offered = stored.stream().map(Leaves::of).toList();
        List<String> common = wanted.getFirst().byPath.keySet().stream()
                .filter(path -> Stream.concat(wanted.stream(), offered.stream())
                        .allMatch(leaves -> leaves.byPath.containsKey(path)))
                .toList();
        Map<Object, Deque<Leaves>> remaining = groupBy(offered, leaves -> leaves.at(common));
        List<Object> ordered = new ArrayList<>();
        for (Leaves element : wanted) {
            Deque<Leaves> candidates = remaining.getOrDefault(element.at(common), new ArrayDeque<>());
            Optional<Leaves> original =
                    candidates.stream().filter(element::agreesWith).findFirst();
            if (original.isEmpty()) {
                return stored;
            }
            candidates.remove(original.get());
            ordered.add(original.get().element);
        }
        return ordered;
    }

    /** The plain values within an element. Those of an array count as one set, without the objects among them. */
    private record Leaves(Object element, Map<String, Object> byPath) {

        static Leaves of(Object element) {
            Leaves leaves = new Leaves(element, new HashMap<>());
            leaves.add("", element);
            return leaves;
        }

        private void add(String path, Object value) {
            if (value instanceof Properties object) {
                object.values().forEach((name, property) -> add(path + "/" + name, property));
            } else if (value instanceof Elements array) {
                byPath.put(
                        path,
                        array.values().stream()
                                .filter(UnknownProperties::isPlain)
                                .collect(Collectors.toSet()));
            } else {
                byPath.put(path, value);
            }
        }

        List<Object> at(List<String> paths) {
            return paths.stream().map(byPath::get).toList();
        }

        /** Returns whether two elements are equal in the leaves that both have. */
        boolean agreesWith(Leaves other) {
            return byPath.entrySet().stream()
                    .allMatch(
                            leaf -> leaf.getValue().equals(other.byPath.getOrDefault(leaf.getKey(), leaf.getValue())));
        }
    }

    private static boolean isPlain(Object value) {
        return !(value instanceof Properties || value instanceof Elements);
    }
}
