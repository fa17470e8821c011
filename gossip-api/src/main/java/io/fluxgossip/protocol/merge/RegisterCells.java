package io.fluxgossip.protocol.merge;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Lease;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The immutable state of one multi-value register: a value for which concurrent writes are all kept.
 *
 * <p>Each writer has an entry of its own, its <i>cell</i>. A cell contains the writer's last value, or none after a
 * removal; the {@link Dot} that identifies that write; and its <i>context</i>, the dots of the writes that it replaces.
 * Readers see the values that are in no context, the <i>siblings</i>.
 *
 * <pre>
 * cell of A:  "x" at (A, 1), context []         replaced by the cell of B
 * cell of B:  "y" at (B, 1), context [(A, 1)]   B had seen "x"
 * cell of C:  "z" at (C, 1), context []         C had seen nothing; the siblings are "y" and "z"
 * </pre>
 */
final class RegisterCells implements Cells {

    static final RegisterCells EMPTY = new RegisterCells(List.of(), Stream.empty());

    /**
     * Maximum number of dots in a context that a new write inherits from an old cell; a larger context is dropped.
     * Contexts normally shrink when their writers have been absent for long. But a node that writes only soon after its
     * start has not observed any absence for that long, so a series of such nodes would extend a context for ever.
     */
    private static final int MAX_INHERITED_DOTS = 16;

    private final List<RegisterCell> cells;

    /** The writes that have been replaced: those in the contexts of all cells, and held cells that were in one. */
    private final CausalContext replaced;

    private final boolean isShown;

    /**
     * A decoded cell.
     *
     * @param value null if the write is a removal
     */
    private record RegisterCell(
            Entry entry,
            Dot dot,
            List<Dot> context,
            @Nullable Bytes value) implements Cell {

        static RegisterCell decode(Entry entry, Bytes encoded) {
            Unpacker in = new Unpacker(encoded);
            Dot dot = new Dot(Slot.writerOf(entry.key()), in.readVarint());
            long header = in.readVarint();
            boolean hasValue = header % 2 != 0;
            List<Dot> context = new ArrayList<>();
            for (long dotsLeft = header / 2; dotsLeft > 0; dotsLeft--) {
                context.add(new Dot(in.readFixed64(), in.readVarint()));
            }
            return new RegisterCell(entry, dot, context, hasValue ? in.readRemaining() : null);
        }

        /** Whether this cell replaces another one for the rest of its lifetime. An owned cell may end at any time. */
        boolean replacesUntilEndOf(RegisterCell other) {
            Lease lease = Objects.requireNonNull(other.entry.lease());
            boolean lastsAsLong = !entry.isOwned() && !lease.owned() && !entry.isOverAt(lease.endMillis() - 1);
            return lastsAsLong
                    && context.stream()
                            .anyMatch(dot -> dot.writer() == other.dot.writer() && dot.number() >= other.dot.number());
        }

        /** Tests every writer, so that the waiting times for them run together. */
        boolean allContextWritersMatch(LongPredicate condition) {
            return context.stream().mapToLong(Dot::writer).filter(condition).count() == context.size();
        }
    }

    private RegisterCells(List<RegisterCell> cells, Stream<Dot> replacedEarlier) {
        this.cells = cells;
        this.replaced =
                CausalContext.of(Stream.concat(replacedEarlier, cells.stream().flatMap(cell -> cell.context.stream())));
        this.isShown = cells.stream().anyMatch(this::isSibling);
    }

    /**
     * A cell stays replaced when the one that has replaced it is deleted. That delete relies on a later cell, which a
     * full node may have refused.
     */
    @Override
    public RegisterCells with(Slot slot, Entry entry) {
        List<RegisterCell> next = Cell.withEntry(cells, entry, RegisterCell::decode);
        return new RegisterCells(
                next,
                next.stream()
                        .filter(cell -> !cell.entry.isOwned() && isReplaced(cell))
                        .map(RegisterCell::dot));
    }

    @Override
    public RegisterCells without(Slot slot, Entry cell) {
        return new RegisterCells(Cell.withEntry(cells, cell.over(), RegisterCell::decode), Stream.empty());
    }

    @Override
    public boolean isEmpty() {
        return cells.isEmpty();
    }

    @Override
    public boolean isShown() {
        return isShown;
    }

    private boolean isSibling(RegisterCell cell) {
        return cell.value != null && cell.entry.isShown() && !isReplaced(cell);
    }

    private boolean isReplaced(RegisterCell cell) {
        return replaced.covers(cell.dot);
    }

    @Override
    public boolean isAnyReplacedBy(Slot slot, Entry entry) {
        RegisterCells after = with(slot, entry);
        return cells.stream().anyMatch(cell -> !isReplaced(cell) && after.isReplaced(cell));
    }

    /** Whether a held cell replaces a cell that has been deleted. */
    boolean replaces(Entry deleted) {
        return isReplaced(RegisterCell.decode(deleted, Objects.requireNonNull(deleted.value())));
    }

    /** Returns the encoded list of siblings, in the order of their versions; null if there are none. */
    @Override
    public @Nullable Bytes mergedValue() {
        List<Bytes> siblings = cells.stream()
                .filter(this::isSibling)
                .sorted(Comparator.comparing(cell -> cell.entry.version()))
                .flatMap(cell -> Stream.ofNullable(cell.value))
                .toList();
        return siblings.isEmpty() ? null : Packer.packList(siblings);
    }

    /** Returns the replaced cells with a lifetime or an owner, which do not wait for {@link #deletableCells}. */
    @Override
    public List<Entry> redundantCells(Slot slot) {
        return cells.stream()
                .filter(cell -> cell.entry.expires() && isReplaced(cell))
                .map(RegisterCell::entry)
                .toList();
    }

    /** Whether a cell is replaced for the rest of its lifetime. Otherwise it returns when its replacement ends. */
    boolean isReplacedUntilItsEnd(Entry expiring) {
        RegisterCell cell = RegisterCell.decode(expiring, Objects.requireNonNull(expiring.value()));
        return cells.stream().anyMatch(other -> other.replacesUntilEndOf(cell));
    }

    /**
     * Returns the encoded cell for a write that replaces all cells held here. Its context consists of their dots and of
     * the dots in their contexts. The hidden value of an absent owner is not replaced, since the application has not
     * seen it.
     *
     * @param value the new value; null for a removal
     * @param isForgotten tests whether no cell of a writer can arrive any more; then its dots are not inherited
     * @param isOld tests whether a cell is so old that all cells that it has replaced are held here or deleted
     * @return null for a removal whose context would be empty, since deleting the writer's own cell is enough
     */
    @Nullable
    Bytes encodeReplacement(Dot write, @Nullable Bytes value, LongPredicate isForgotten, Predicate<Entry> isOld) {
        Map<Long, Long> context = new TreeMap<>();
        for (RegisterCell cell : cells) {
            boolean dropsContext = cell.context.size() > MAX_INHERITED_DOTS && isOld.test(cell.entry);
            cell.context.stream()
                    .filter(dot -> !dropsContext && !isForgotten.test(dot.writer()))
                    .forEach(dot -> context.merge(dot.writer(), dot.number(), Math::max));
            if (cell.entry.isShown()) {
                context.merge(cell.dot.writer(), cell.dot.number(), Math::max);
            }
        }
        context.remove(write.writer());
        return value == null && context.isEmpty() ? null : encode(write, context, value);
    }

    /**
     * Returns the encoded cell for a write that leaves the siblings of other writers in place. It replaces only the
     * writer's own previous cell, and keeps the context of that.
     */
    Bytes encodeSibling(Dot write, Bytes value) {
        Map<Long, Long> context = new TreeMap<>();
        Cell.findByWriter(write.writer(), cells)
                .ifPresent(previous -> previous.context.forEach(dot -> context.put(dot.writer(), dot.number())));
        return encode(write, context, value);
    }

    /** Encodes a cell. Its header is twice the number of dots in the context, plus 1 if there is a value. */
    private static Bytes encode(Dot write, Map<Long, Long> context, @Nullable Bytes value) {
        long header = 2L * context.size() + (value == null ? 0 : 1);
        Packer out = new Packer().writeVarint(write.number()).writeVarint(header);
        context.forEach((writer, lastNumber) -> out.writeFixed64(writer).writeVarint(lastNumber));
        return out.writeRaw(value == null ? Bytes.EMPTY : value).toBytes();
    }

    /**
     * Returns the cells that can be deleted without changing what readers see. These are replaced cells, and removals
     * that have nothing left to remove: no cell has a value, and no cell of a writer in their context can still arrive.
     *
     * @param isSettled tests whether all cells of a writer must have arrived by this time
     */
    List<Entry> deletableCells(LongPredicate isSettled) {
        boolean onlyRemovals = cells.stream().noneMatch(cell -> cell.value != null);
        return cells.stream()
                .filter(cell -> isReplaced(cell) || (onlyRemovals && cell.allContextWritersMatch(isSettled)))
                .map(RegisterCell::entry)
                .toList();
    }
}
