package io.fluxgossip.codec;

import io.fluxgossip.codec.JsonTree.Elements;
import io.fluxgossip.codec.JsonTree.Properties;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * Carries the properties of a stored value that this version of the application does not know over to the result of an
 * update. It compares three documents: the <i>stored</i> one, the <i>known</i> one, which this version writes after
 * reading the stored one, and the <i>updated</i> one.
 */
final class UnknownProperties<T> {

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

    private void findInElements(List<Object> stored, List<Object> known, List<Object> updated) {
        if (stored.size() == known.size() && !stored.equals(known)) {
            List<Object> originals = inOrderOf(known, stored);
            successors(known, updated)
                    .forEach((before, after) -> find(originals.get(before), known.get(before), updated.get(after)));
        }
    }

    /** Returns the stored elements in the order of the known ones, which differs if they were read into a set. */
    private static List<Object> inOrderOf(List<Object> known, List<Object> stored) {
        List<Object> remaining = new ArrayList<>(stored);
        List<Object> ordered = new ArrayList<>();
        for (Object element : known) {
            int index = IntStream.range(0, remaining.size())
                    .filter(each -> agree(remaining.get(each), element))
                    .findFirst()
                    .orElse(-1);
            if (index < 0) {
                return stored;
            }
            ordered.add(remaining.remove(index));
        }
        return ordered;
    }

    /** Returns whether two values are equal in the properties that both have. Arrays within them are not compared. */
    private static boolean agree(Object stored, Object known) {
        if (stored instanceof Properties one && known instanceof Properties other) {
            return one.values().entrySet().stream()
                    .allMatch(property -> agree(
                            property.getValue(), other.values().getOrDefault(property.getKey(), property.getValue())));
        }
        return stored instanceof Elements || stored.equals(known);
    }

    /**
     * Returns the index of each known element after the update. Unchanged elements are found wherever they are. Changed
     * ones keep their order if as many remain on both sides, and otherwise their index.
     */
    private static Map<Integer, Integer> successors(List<Object> known, List<Object> updated) {
        Map<Object, Deque<Integer>> places = new HashMap<>();
        Set<Integer> added = new TreeSet<>();
        for (int index = 0; index < updated.size(); index++) {
            places.computeIfAbsent(updated.get(index), element -> new ArrayDeque<>())
                    .add(index);
            added.add(index);
        }
        Map<Integer, Integer> successors = new HashMap<>();
        List<Integer> removed = new ArrayList<>();
        for (int index = 0; index < known.size(); index++) {
            Integer place =
                    places.getOrDefault(known.get(index), new ArrayDeque<>()).poll();
            if (place == null) {
                removed.add(index);
            } else {
                successors.put(index, place);
                added.remove(place);
            }
        }
        List<Integer> inOrder = List.copyOf(added);
        for (int nth = 0; nth < removed.size(); nth++) {
            int index = removed.get(nth);
            if (removed.size() == inOrder.size()) {
                successors.put(index, inOrder.get(nth));
            } else if (added.contains(index)) {
                successors.put(index, index);
            }
        }
        return successors;
    }
}
