package io.fluxgossip.node.codec;

import io.fluxgossip.Codec;
import io.fluxgossip.codec.Codecs;
import io.fluxgossip.codec.JsonFormat;
import io.fluxgossip.model.Bytes;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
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

    /**
     * Returns all bytes under which a set may hold an element.
     *
     * @param stored provides the elements of the set; called only if the element has several orders
     */
    public List<Bytes> formsOf(E element, Bytes encoded, Supplier<List<Bytes>> stored) {
        JsonFormat<E> format = sortingFor(element, encoded);
        if (format == null) {
            return List.of(encoded);
        }
        byte[] sorted = format.write(element);
        Stream<Bytes> reordered =
                stored.get().stream().filter(other -> isReordering(other, encoded) && sortsTo(format, other, sorted));
        // An addition that is still queued is not among the stored elements.
        return Stream.concat(Stream.of(sorted(element, encoded)), reordered)
                .distinct()
                .toList();
    }

    /** Returns null if the element has only one order. */
    private @Nullable JsonFormat<E> sortingFor(E element, Bytes encoded) {
        return codec instanceof Codecs.Json<E> json && json.json().hasOpenOrder(element, encoded)
                ? json.json().sortedFormat()
                : null;
    }

    private boolean sortsTo(JsonFormat<E> format, Bytes stored, byte[] sorted) {
        try {
            return Arrays.equals(format.write(codec.decode(stored)), sorted);
        } catch (RuntimeException unreadable) {
            return false;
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
