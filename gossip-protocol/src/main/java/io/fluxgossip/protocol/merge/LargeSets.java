package io.fluxgossip.protocol.merge;

import io.fluxgossip.model.Bytes;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.WeakHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Lets a short <i>token</i> stand for the elements of a large set in its merged entry, so that a change of one element
 * does not copy all others. A token is a checksum of the elements, so equal sets have equal bytes, as other values do.
 * It never leaves this node, and its set is remembered for as long as the token is referenced. Safe for any thread.
 */
public final class LargeSets {

    /** Sets with more elements than this get a token. Decoding a smaller one costs less than keeping track of it. */
    static final int THRESHOLD = 16;

    /** A token begins like a list whose first item is longer than the token, so it is never a valid list. */
    private static final int MARKER = 0x7F;

    private static final int TOKEN_BYTES = 1 + 2 * Long.BYTES;

    private final Map<Bytes, Elements> byToken = new WeakHashMap<>();

    /** The encoded elements of one set. */
    public static final class Elements {
        private final WeakReference<Bytes> token;
        private final SetCells cells;

        /** A similar set whose elements are known to be readable. */
        private volatile SetCells checked;

        /** The result of the last count of this set or a similar one. */
        private volatile DistinctElements counted;

        /** The index that {@link #withForm} has last used for this set or a similar one. */
        private volatile DistinctElements byForm;

        /** @param predecessor an earlier state of the set; null if there is none */
        private Elements(Bytes token, SetCells cells, @Nullable Elements predecessor) {
            this.token = new WeakReference<>(token);
            this.cells = cells;
            this.checked = predecessor == null ? SetCells.EMPTY : predecessor.checked;
            this.counted = predecessor == null ? DistinctElements.NONE : predecessor.counted;
            this.byForm = predecessor == null ? DistinctElements.NONE : predecessor.byForm;
        }

        /**
         * Returns the number of elements that differ once they are decoded. Decodes those that have changed since the
         * last count.
         *
         * @param decoder returns null for an element that cannot equal one with other bytes
         */
        public int countDistinct(Function<Bytes, @Nullable Object> decoder) {
            DistinctElements updated = counted.updatedTo(cells, decoder);
            counted = updated;
            return updated.size();
        }

        /**
         * Returns the elements that have a certain form. Converts those that have changed since the last call.
         *
         * @param formOf is the same function in each call; returns null for an element that need not be found
         */
        public List<Bytes> withForm(Bytes form, Function<Bytes, @Nullable Bytes> formOf) {
            DistinctElements updated = byForm.updatedTo(cells, formOf::apply);
            byForm = updated;
            return Objects.requireNonNullElse(updated.byHashCode().get(form.hashCode()), List.<Bytes>of()).stream()
                    .filter(element -> Objects.equals(formOf.apply(element), form))
                    .toList();
        }

        public boolean contains(Bytes element) {
            return cells.registerOf(element).isShown();
        }

        public List<Bytes> toList() {
            return cells.elements();
        }

        /**
         * Passes each element to a check that throws, except those that have passed it in an earlier state of the set.
         */
        public void checkNewElements(Consumer<Bytes> check) {
            checked.registers().forEachChange(cells.registers(), (element, before, after) -> {
                if (after != null && after.isShown()) {
                    check.accept(element);
                }
            });
            checked = cells;
        }
    }

    /** @param earlier the merged value that the set had before; null if there is none */
    synchronized Bytes tokenFor(SetCells cells, @Nullable Bytes earlier) {
        Bytes token = new Packer()
                .writeVarint(MARKER)
                .writeFixed64(cells.size())
                .writeFixed64(cells.checksum())
                .toBytes();
        Elements equalSet = byToken.get(token);
        Bytes tokenInUse = equalSet == null ? null : equalSet.token.get();
        if (tokenInUse != null) {
            return tokenInUse;
        }
        Elements predecessor = earlier == null ? null : find(earlier);
        byToken.remove(token);
        byToken.put(token, new Elements(token, cells, predecessor));
        return token;
    }

    /** Returns the set for which a merged value stands; null if the value is a list of elements. */
    public synchronized @Nullable Elements find(Bytes mergedValue) {
        return mergedValue.size() == TOKEN_BYTES ? byToken.get(mergedValue) : null;
    }
}
