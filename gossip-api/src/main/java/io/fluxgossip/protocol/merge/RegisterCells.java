package io.fluxgossip.protocol.merge;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The cells of one register that keeps concurrent values. Each cell has the last value of its writer or none, and its
 * <i>context</i>, the writes that it has replaced. Values that no cell has replaced are the siblings.
 */
final class RegisterCells implements Cells {

    static final RegisterCells NONE = new RegisterCells(List.of());

    /**
     * A larger context of an old cell is not passed on. Nodes that write only soon after their start have missed no
     * writer for long enough, and would add to a context for ever.
     */
    private static final int MAX_INHERITED = 16;

    private final List<Sibling> cells;

    /** Writes that others have replaced. */
    private final Context replaced;

    private final boolean isShown;

    /** @param value null if the writer has removed what there was */
    private record Sibling(
            Entry entry,
            Dot dot,
            List<Dot> context,
            @Nullable Bytes value) implements Cell {

        static Sibling of(Entry entry, Bytes packed) {
            Unpacker in = new Unpacker(packed);
            Dot dot = new Dot(Slot.writerOf(entry.key()), in.number());
            long shape = in.number();
            List<Dot> context = new ArrayList<>();
            for (long left = shape / 2; left > 0; left--) {
                context.add(new Dot(in.hash(), in.number()));
            }
            return new Sibling(entry, dot, context, shape % 2 == 0 ? null : in.rest());
        }

        boolean isSettled(LongPredicate writer) {
            return context.stream().mapToLong(Dot::writer).allMatch(writer);
        }
    }

    private RegisterCells(List<Sibling> cells) {
        this.cells = cells;
        this.replaced = Context.of(cells.stream().flatMap(cell -> cell.context.stream()));
        this.isShown = cells.stream().anyMatch(this::counts);
    }

    @Override
    public RegisterCells with(Slot slot, Entry entry) {
        return new RegisterCells(Cell.with(cells, entry, Sibling::of));
    }

    @Override
    public boolean isEmpty() {
        return cells.isEmpty();
    }

    @Override
    public boolean isShown() {
        return isShown;
    }

    private boolean counts(Sibling cell) {
        return cell.value != null && cell.entry.isShown() && !isReplaced(cell);
    }

    private boolean isReplaced(Sibling cell) {
        return replaced.covers(cell.dot);
    }

    /** The values that nobody has replaced, in the order of their versions. */
    @Override
    public @Nullable Bytes merged() {
        List<Bytes> siblings = cells.stream()
                .filter(this::counts)
                .sorted(Comparator.comparing(cell -> cell.entry.version()))
                .flatMap(cell -> Stream.ofNullable(cell.value))
                .toList();
        return siblings.isEmpty() ? null : Packer.list(siblings);
    }

    /**
     * Cells that are replaced and would be over some day: the one that has replaced them may be over first, and is
     * forgotten then. All others go by a delete, see {@link #superfluous}.
     */
    @Override
    public List<Entry> accountedFor(Slot slot) {
        return cells.stream()
                .filter(cell -> cell.entry.expires() && isReplaced(cell))
                .map(Sibling::entry)
                .toList();
    }

    /**
     * The cell of a writer that replaces all others.
     *
     * @param value null to remove them
     * @param isForgotten whether no cell of such a writer can come any more: its writes are left out of the context
     * @param isOld whether a cell was written so long ago that all that it has replaced is held here, or deleted
     * @return null if nothing has to be said for that
     */
    @Nullable
    Bytes replace(Dot write, @Nullable Bytes value, LongPredicate isForgotten, Predicate<Entry> isOld) {
        Map<Long, Long> seen = new TreeMap<>();
        for (Sibling cell : cells) {
            boolean isShed = cell.context.size() > MAX_INHERITED && isOld.test(cell.entry);
            cell.context.stream()
                    .filter(dot -> !isShed && !isForgotten.test(dot.writer()))
                    .forEach(dot -> seen.merge(dot.writer(), dot.number(), Math::max));
            seen.merge(cell.dot.writer(), cell.dot.number(), Math::max);
        }
        seen.remove(write.writer());
        return value == null && seen.isEmpty() ? null : pack(write, seen, value);
    }

    /** The cell of a writer that replaces its own last one alone, and what that had replaced. */
    Bytes beside(Dot write, Bytes value) {
        Map<Long, Long> seen = new TreeMap<>();
        Cell.by(write.writer(), cells)
                .ifPresent(last -> last.context.forEach(dot -> seen.put(dot.writer(), dot.number())));
        return pack(write, seen, value);
    }

    /** The size of the context and whether there is a value are one number. */
    private static Bytes pack(Dot write, Map<Long, Long> context, @Nullable Bytes value) {
        Packer out = new Packer().number(write.number()).number(2L * context.size() + (value == null ? 0 : 1));
        context.forEach((writer, last) -> out.hash(writer).number(last));
        return out.rest(value == null ? Bytes.EMPTY : value).toBytes();
    }

    /**
     * Cells that can be deleted: what is replaced, and removals when nothing is left that they remove.
     *
     * @param isSettled whether a cell of this writer would have come by now
     */
    List<Entry> superfluous(LongPredicate isSettled) {
        boolean hasValue = cells.stream().anyMatch(cell -> cell.value != null);
        return cells.stream()
                .filter(cell -> isReplaced(cell) || (cell.value == null && !hasValue && cell.isSettled(isSettled)))
                .map(Sibling::entry)
                .toList();
    }
}
