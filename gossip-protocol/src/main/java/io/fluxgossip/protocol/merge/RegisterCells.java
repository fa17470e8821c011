package io.fluxgossip.protocol.merge;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Lease;
import io.fluxgossip.protocol.context.PendingWrite;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.LongPredicate;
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

    static final RegisterCells EMPTY = new RegisterCells(List.of());

    /**
     * Number of dots beyond which a context is pruned when a new write inherits it.
     * Contexts normally shrink when their writers have been absent for long. But a node that writes only soon after its
     * start has not observed any absence for that long, so a series of such nodes would extend a context for ever.
     */
    private static final int MAX_INHERITED_DOTS = 16;

    private final List<RegisterCell> cells;

    private final boolean isShown;

    /**
     * A decoded cell.
     *
     * @param value null if the write is a removal
     * @param isReplaced whether the write is in the context of a cell, or has been
     */
    private record RegisterCell(
            Entry entry,
            Dot dot,
            CausalContext context,
            @Nullable Bytes value,
            boolean isReplaced) implements Cell {

        static RegisterCell decode(Entry entry, Bytes encoded) {
            Unpacker in = new Unpacker(encoded);
            Dot dot = new Dot(Slot.writerOf(entry.key()), in.readVarint());
            long header = in.readVarint();
            boolean hasValue = header % 2 != 0;
            List<Dot> context = new ArrayList<>();
            for (long dotsLeft = header / 2; dotsLeft > 0; dotsLeft--) {
                context.add(new Dot(in.readFixed64(), in.readVarint()));
            }
            if (!hasValue && (context.isEmpty() || !in.isAtEnd())) {
                throw new IllegalArgumentException("a removal consists of a context");
            }
            return new RegisterCell(
                    entry,
                    dot,
                    context.isEmpty() ? CausalContext.EMPTY : CausalContext.of(context.stream()),
                    hasValue ? in.readRemaining() : null,
                    false);
        }

        RegisterCell replaced(boolean replaced) {
            return replaced == isReplaced ? this : new RegisterCell(entry, dot, context, value, replaced);
        }

        /** Whether this cell replaces another one for the rest of its lifetime. An owned cell may end at any time. */
        boolean replacesUntilEndOf(RegisterCell other) {
            Lease lease = Objects.requireNonNull(other.entry.lease());
            boolean lastsAsLong = !entry.isOwned() && !lease.owned() && !entry.isExpiredAt(lease.endMillis() - 1);
            return lastsAsLong && context.covers(other.dot);
        }

        /** Tests every writer, so that the waiting times for them run together. */
        boolean allContextWritersMatch(LongPredicate condition) {
            return context.dots().mapToLong(Dot::writer).filter(condition).count() == context.size();
        }
    }

    private RegisterCells(List<RegisterCell> cells) {
        this.cells = List.copyOf(cells);
        this.isShown = cells.stream().anyMatch(RegisterCells::isSibling);
    }

    private static boolean isInAnyContext(Dot write, List<RegisterCell> cells) {
        return cells.stream().anyMatch(cell -> cell.context.covers(write));
    }

    /** Whether any cell has a value of at least one byte, which those of a set never have. */
    boolean hasValueBytes() {
        return cells.stream().anyMatch(cell -> cell.value != null && cell.value.size() > 0);
    }

    /**
     * A cell stays replaced when the one that has replaced it is deleted. That delete relies on a later cell, which a
     * full node may have refused. An owned cell stays replaced until its writer deletes it, or until {@link
     * #withRestored}.
     */
    @Override
    public RegisterCells with(Slot slot, Entry entry) {
        List<RegisterCell> next = Cell.withEntry(cells, entry, RegisterCell::decode);
        Cell.findByWriter(Slot.writerOf(entry.key()), next)
                .ifPresent(added -> next.replaceAll(cell -> cell.replaced(added.context.covers(cell.dot)
                        || (cell.isWrittenBy(added.dot.writer()) ? isReplaced(cell.dot) : cell.isReplaced))));
        return new RegisterCells(next);
    }

    /** Returns the owned cells that are replaced although the cells that replaced them have ended. */
    List<Entry> cellsThatOutliveTheirReplacement() {
        return cells.stream()
                .filter(cell -> cell.isReplaced && cell.entry.isOwned() && !isInAnyContext(cell.dot, cells))
                .map(RegisterCell::entry)
                .toList();
    }

    /** Returns a copy in which one of the {@link #cellsThatOutliveTheirReplacement} is a sibling again. */
    RegisterCells withRestored(Entry owned) {
        return new RegisterCells(cells.stream()
                .map(cell -> cell.entry.equals(owned) ? cell.replaced(false) : cell)
                .toList());
    }

    @Override
    public RegisterCells without(Slot slot, Entry cell) {
        List<RegisterCell> rest = Cell.withEntry(cells, cell.expired(), RegisterCell::decode);
        return new RegisterCells(rest.stream()
                .map(other -> other.replaced(isInAnyContext(other.dot, rest)))
                .toList());
    }

    @Override
    public boolean isEmpty() {
        return cells.isEmpty();
    }

    @Override
    public boolean isShown() {
        return isShown;
    }

    @Override
    public boolean showsSameValueAs(Cells other) {
        return isShown && other instanceof RegisterCells register && siblings().equals(register.siblings());
    }

    /** Returns the cell of a writer if readers see its value; otherwise null. */
    @Nullable
    Entry shownCellOf(long writer) {
        return Cell.findByWriter(writer, cells)
                .filter(RegisterCells::isSibling)
                .map(RegisterCell::entry)
                .orElse(null);
    }

    /** Returns the value of a writer if readers see it; otherwise null. */
    @Nullable
    Bytes shownValueOf(long writer) {
        return Cell.findByWriter(writer, cells)
                .filter(RegisterCells::isSibling)
                .map(RegisterCell::value)
                .orElse(null);
    }

    /** Whether readers see the value of the writer of this cell. */
    boolean shows(Entry cell) {
        return shownCellOf(Slot.writerOf(cell.key())) != null;
    }

    boolean showsCellOfOtherWriterThan(long writer) {
        return lastShownWriteOfOthers(writer).isPresent();
    }

    /** Returns when the newest visible value of another writer was written; empty if no such value is visible. */
    OptionalLong lastShownWriteOfOthers(long writer) {
        return cells.stream()
                .filter(cell -> isSibling(cell) && cell.dot.writer() != writer)
                .mapToLong(cell -> cell.entry.writtenMillis())
                .max();
    }

    boolean hasCellWrittenAfter(long millis) {
        return cells.stream().anyMatch(cell -> cell.entry.writtenMillis() > millis);
    }

    /** Whether readers see another value in place of that of a cell, and no removal has replaced the cell. */
    private boolean hasValueInPlaceOf(Entry cell) {
        return isShown
                && Cell.findByWriter(Slot.writerOf(cell.key()), cells)
                        .filter(held -> held.isReplaced && held.value != null)
                        .filter(held -> cells.stream()
                                .noneMatch(other -> other.value == null && other.context.covers(held.dot)))
                        .isPresent();
    }

    /** Returns the write by which the cleanup deletes a cell; see {@link KeptCells}. */
    PendingWrite deleteOf(Entry cell) {
        return hasValueInPlaceOf(cell) ? KeptCells.markedDeleteOf(cell) : new PendingWrite(cell.key(), null);
    }

    private List<RegisterCell> siblings() {
        return cells.stream().filter(RegisterCells::isSibling).toList();
    }

    private static boolean isSibling(RegisterCell cell) {
        return cell.value != null && cell.entry.isShown() && !cell.isReplaced;
    }

    private boolean isReplaced(Dot write) {
        return isInAnyContext(write, cells)
                || Cell.findByWriter(write.writer(), cells)
                        .filter(held -> held.isReplaced && held.dot.number() >= write.number())
                        .isPresent();
    }

    @Override
    public boolean isAnyReplacedBy(Slot slot, Entry entry) {
        RegisterCells after = with(slot, entry);
        return cells.stream().anyMatch(cell -> !cell.isReplaced && after.isReplaced(cell.dot));
    }

    /** Whether a held cell replaces a cell that has been deleted. */
    boolean replaces(Entry deleted) {
        return isReplaced(RegisterCell.decode(deleted, Objects.requireNonNull(deleted.value())).dot);
    }

    /** Returns the encoded list of siblings, in the order of their versions; null if there are none. */
    @Override
    public @Nullable Bytes mergedValue() {
        List<Bytes> siblings = cells.stream()
                .filter(RegisterCells::isSibling)
                .sorted(Comparator.comparing(cell -> cell.entry.version()))
                .flatMap(cell -> Stream.ofNullable(cell.value))
                .toList();
        return siblings.isEmpty() ? null : Packer.packList(siblings);
    }

    /** Returns the replaced cells with a lifetime or an owner, which do not wait for {@link #deletableCells}. */
    @Override
    public List<Entry> redundantCells(Slot slot) {
        return cells.stream()
                .filter(cell -> cell.entry.expires() && cell.isReplaced)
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
     * @param isLongDeleted tests whether the cell of a departed writer was deleted long ago
     * @return null for a removal whose context would be empty, since deleting the writer's own cell is enough
     */
    @Nullable
    Bytes encodeReplacement(Dot write, @Nullable Bytes value, Writers writers, LongPredicate isLongDeleted) {
        Map<Long, Long> context = new TreeMap<>();
        for (RegisterCell cell : cells) {
            boolean isLarge = cell.context.size() > MAX_INHERITED_DOTS;
            boolean dropsContext = isLarge && writers.isOld(cell.entry);
            cell.context
                    .dots()
                    .filter(dot -> !dropsContext && !writers.isForgotten(dot.writer()))
                    .filter(dot -> !(isLarge && isLongDeleted.test(dot.writer())))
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
                .ifPresent(previous -> previous.context.dots().forEach(dot -> context.put(dot.writer(), dot.number())));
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
                .filter(cell -> cell.isReplaced || (onlyRemovals && cell.allContextWritersMatch(isSettled)))
                .map(RegisterCell::entry)
                .toList();
    }
}
