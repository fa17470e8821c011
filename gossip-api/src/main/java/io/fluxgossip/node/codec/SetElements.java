package io.fluxgossip.node.codec;

import io.fluxgossip.Codec;
import io.fluxgossip.codec.Codecs;
import io.fluxgossip.codec.JsonFormat;
import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.protocol.merge.LargeSets;
import io.fluxgossip.protocol.merge.MergedStore;
import java.util.Arrays;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the bytes of the elements of a set topic. A JSON element that has sets or maps is added with them sorted, so
 * that equal elements have equal bytes. It may also be stored in other orders, as in an older store file. Safe for any
 * thread.
 */
public record SetElements<E>(Codec<E> codec) {

    /** Returns the bytes under which an element is added, given those of its codec. */
    public Bytes sorted(E element, Bytes encoded) {
        JsonFormat<E> format = sortingFor(element, encoded);
        Bytes sorted = format == null ? encoded : Bytes.wrap(format.write(element));
        return isReordering(sorted, encoded) ? sorted : encoded;
    }

    /** Returns all bytes under which the set of a key may hold an element, first those under which it is added. */
    public Stream<Bytes> formsOf(E element, Bytes encoded, MergedStore sets, Bytes key) {
        JsonFormat<E> format = sortingFor(element, encoded);
        if (format == null) {
            return Stream.of(encoded);
        }
        Bytes sorted = Bytes.wrap(format.write(element));
        Stream<Bytes> reordered = Stream.of(key)
                .flatMap(_ -> inOtherOrders(format, sorted, sets, sets.get(key)))
                .filter(other -> isReordering(other, encoded));
        return Stream.concat(Stream.of(isReordering(sorted, encoded) ? sorted : encoded), reordered)
                .distinct();
    }

    /** A large set has an index, for which each element is decoded once. */
    private Stream<Bytes> inOtherOrders(JsonFormat<E> format, Bytes sorted, MergedStore sets, @Nullable Entry set) {
        LargeSets.Elements large =
                set == null || set.value() == null ? null : sets.largeSets().find(set.value());
        return large != null
                ? large.withForm(sorted, other -> sortedIfOther(format, other)).stream()
                : EntryCodec.elementsOf(sets, set).stream()
                        .filter(other ->
                                other.size() == sorted.size() && Objects.equals(sortedIfOther(format, other), sorted));
    }

    /** Returns null if the element has only one order. */
    private @Nullable JsonFormat<E> sortingFor(E element, Bytes encoded) {
        return codec instanceof Codecs.Json<E> json && json.json().hasOpenOrder(element, encoded)
                ? json.json().sortedFormat()
                : null;
    }

    /** Returns the sorted form of a stored element; null if it has that form, or is unreadable. */
    private @Nullable Bytes sortedIfOther(JsonFormat<E> format, Bytes stored) {
        try {
            Bytes sorted = Bytes.wrap(format.write(codec.decode(stored)));
            return sorted.equals(stored) ? null : sorted;
        } catch (RuntimeException unreadable) {
            return null;
        }
    }

    private static boolean isReordering(Bytes one, Bytes other) {
        return one.equals(other) || (one.size() == other.size() && Arrays.equals(ascending(one), ascending(other)));
    }

    private static byte[] ascending(Bytes bytes) {
        byte[] copy = bytes.toArray();
        Arrays.sort(copy);
        return copy;
    }
}
