package io.fluxgossip.protocol.merge;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.protocol.table.HashTrie;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The number of elements of a set that differ once they are decoded. Different bytes can decode to equal elements, for
 * example after their record has gained a field. Immutable, and it retains no decoded element.
 *
 * @param cells the state of the set that was counted
 * @param byHashCode the elements that may equal others, by the hash code of their decoded form
 * @param duplicates number of elements that equal one that is counted
 */
record DistinctElements(SetCells cells, HashTrie<Integer, List<Bytes>> byHashCode, int duplicates) {

    static final DistinctElements NONE = new DistinctElements(SetCells.EMPTY, HashTrie.empty(), 0);

    int size() {
        return cells.size() - duplicates;
    }

    /** Counts another state of the set; see {@link LargeSets.Elements#countDistinct} for the decoder. */
    DistinctElements updatedTo(SetCells newer, Function<Bytes, @Nullable Object> decoder) {
        List<Bytes> changed = new ArrayList<>();
        cells.registers().forEachChange(newer.registers(), (element, before, after) -> {
            if ((before != null && before.isShown()) != (after != null && after.isShown())) {
                changed.add(element);
            }
        });

        HashTrie<Integer, List<Bytes>> index = byHashCode;
        int count = duplicates;
        for (Bytes element : changed) {
            Object decoded = decoder.apply(element);
            if (decoded != null) {
                List<Bytes> similar =
                        new ArrayList<>(Objects.requireNonNullElse(index.get(decoded.hashCode()), List.of()));
                boolean isRemoved = similar.remove(element);
                if (similar.stream().map(decoder).anyMatch(decoded::equals)) {
                    count += isRemoved ? -1 : 1;
                }
                if (!isRemoved) {
                    similar.add(element);
                }
                index = index.with(decoded.hashCode(), similar.isEmpty() ? null : List.copyOf(similar));
            }
        }
        return new DistinctElements(newer, index, count);
    }
}
