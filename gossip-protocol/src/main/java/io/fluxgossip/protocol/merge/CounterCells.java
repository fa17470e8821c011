package io.fluxgossip.protocol.merge;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Lease;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The immutable state of one replicated counter. Each writer keeps the total of its own additions, its <i>count</i>, in
 * an entry of its own, its <i>cell</i>. The value of the counter is the sum of the counts of all writers.
 *
 * <p>Two steps keep departed writers from taking space for ever:
 *
 * <ol>
 *   <li>Another member <i>absorbs</i> the cell of a departed writer: it copies the count into a cell of its own, with
 *       the {@link Dot} that identifies the writer's last write. The original cell is then <i>accounted for</i>: it is
 *       ignored, and expires. If several members absorb the same cell, or the writer returns and continues, there are
 *       several counts for one writer, and only the one with the newest dot is added.
 *   <li>Counts that were absorbed long ago (see {@link CountRetention}) are added up into the <i>base</i>. The base is
 *       stored as the count of a pseudo-writer, whose dot number is the time up to which it includes all absorbed
 *       counts. So the latest base wins, and remaining copies of the counts in it are recognized and ignored.
 * </ol>
 *
 * <pre>
 * cell of A:  own 5 at (A, 3)                        A has left; accounted for by the cell of B
 * cell of B:  own 0, absorbed [5 at (A, 3), base 40]
 * cell of C:  own 2 at (C, 7)                        value = 40 + 5 + 0 + 2
 * </pre>
 *
 * <p>Invariant: a count is given up only for one that contains it. A peer may report that a cell has expired before
 * the cell that has absorbed it arrives. The replica then removes the cell, and this class keeps it as <i>removed</i>.
 *
 * <p>A lifetime belongs to the whole counter, which ends with the last of its cells. A cell that expires before is
 * removed in the same sense, until {@link CounterCleanup} has written its count again.
 */
final class CounterCells implements Cells {

    static final CounterCells EMPTY = new CounterCells(List.of(), 0, null);

    private static final BigInteger MAX_SUM = BigInteger.valueOf(Long.MAX_VALUE);
    private static final BigInteger MIN_SUM = BigInteger.valueOf(Long.MIN_VALUE);

    /** The ID of the pseudo-writer whose count is the base. */
    private static final long BASE_WRITER = 0;

    /** The time of absorption of a count that is in its writer's own cell. */
    private static final long NOT_ABSORBED = Long.MAX_VALUE;

    /**
     * This number, or a higher one, stands for the time of absorption in a counter with a lifetime, for as long as the
     * writer may return. No base ever includes such a count, so its writer need not write it again.
     */
    private static final long UNDATED = 1L << 34;

    private final List<CounterCell> cells;

    /**
     * The value of the counter, clamped to the range of a {@code long}. It is kept so that an addition sums nothing.
     */
    private final long total;

    private final @Nullable Count base;

    private enum State {
        /** The replica holds the cell, and it counts. */
        HELD,
        /** The replica no longer holds the cell, but it still counts. */
        REMOVED,
        /** The replica holds the cell, and another one has absorbed it. */
        ACCOUNTED_FOR
    }

    /**
     * The total of one writer's additions, up to and including the write {@code dot}.
     *
     * @param absorbedAtMinutes when the count was absorbed, in minutes since the epoch, or {@link #NOT_ABSORBED}
     */
    private record Count(Dot dot, long amount, long absorbedAtMinutes) {
        /** Chooses between two counts of one writer: the later write wins, then the later time of absorption. */
        static Count newer(Count one, Count other) {
            int byNumber = Long.compare(one.dot.number(), other.dot.number());
            boolean winsTie = byNumber == 0 && one.absorbedAtMinutes >= other.absorbedAtMinutes;
            return byNumber > 0 || winsTie ? one : other;
        }

        boolean isDated() {
            return absorbedAtMinutes < UNDATED;
        }

        Count absorbedAt(long minutes) {
            return new Count(dot, amount, minutes);
        }

        /** Whether this count is part of the base, and so must not be added again. */
        boolean isIncludedIn(@Nullable Count base) {
            return base != null && dot.writer() != BASE_WRITER && absorbedAtMinutes <= base.dot.number();
        }
    }

    /**
     * A cell. The counts that it has absorbed stay encoded in its entry, since they would take ten times the heap.
     *
     * @param amount the total of the additions of the cell's own writer
     */
    private record CounterCell(Entry entry, Dot dot, long amount, boolean hasAbsorbed, State state) implements Cell {

        static CounterCell decode(Entry entry, Bytes value) {
            Unpacker in = new Unpacker(value);
            Dot dot = new Dot(Slot.writerOf(entry.key()), in.readVarint());
            long amount = in.readSignedVarint();
            if (amount != 0 && !in.isAtEnd()) {
                throw new IllegalArgumentException("a cell of a counter either counts or absorbs");
            }
            return new CounterCell(entry, dot, amount, !in.isAtEnd(), State.HELD);
        }

        /** Returns a reader at the first absorbed count. */
        private Unpacker absorbedCounts() {
            Unpacker in = new Unpacker(Objects.requireNonNull(entry.value()));
            in.readVarint(); // Skips the cell's own count.
            in.readVarint();
            return in;
        }

        /** Adds each absorbed count to a map by writer ID, unless that has a newer one. */
        void addAbsorbedTo(Map<Long, Count> counts) {
            if (hasAbsorbed) {
                for (Unpacker in = absorbedCounts(); !in.isAtEnd(); ) {
                    Dot absorbed = new Dot(in.readFixed64(), in.readVarint());
                    counts.merge(
                            absorbed.writer(),
                            new Count(absorbed, in.readSignedVarint(), in.readVarint()),
                            Count::newer);
                }
            }
        }

        /** Passes on the dot of each absorbed count without creating an object, and returns their number. */
        int forEachAbsorbed(DotConsumer action) {
            if (!hasAbsorbed) {
                return 0;
            }
            int count = 0;
            for (Unpacker in = absorbedCounts(); !in.isAtEnd(); count++) {
                action.accept(in.readFixed64(), in.readVarint());
                in.readVarint(); // Skips the amount and the time.
                in.readVarint();
            }
            return count;
        }

        int absorbedCount() {
            return forEachAbsorbed((writer, number) -> {});
        }

        CounterCell as(State next) {
            return next == state ? this : new CounterCell(entry, dot, amount, hasAbsorbed, next);
        }

        boolean isRemoved() {
            return state == State.REMOVED;
        }

        boolean isAccountedFor() {
            return state == State.ACCOUNTED_FOR;
        }

        /** Whether the counter includes this cell. A hidden one has only expired early, unless its owner is absent. */
        boolean counts() {
            return !isAccountedFor() && (entry.isShown() || !entry.isOwned());
        }

        long endMillis() {
            Lease lease = entry.lease();
            return lease == null ? Long.MAX_VALUE : lease.endMillis();
        }

        Count ownCount() {
            return new Count(dot, amount, NOT_ABSORBED);
        }
    }

    @FunctionalInterface
    private interface DotConsumer {
        void accept(long writer, long number);
    }

    private static Bytes encode(long writeNumber, long amount, Collection<Count> absorbed) {
        Packer out = new Packer().writeVarint(writeNumber).writeSignedVarint(amount);
        for (Count count : absorbed) {
            out.writeFixed64(count.dot.writer())
                    .writeVarint(count.dot.number())
                    .writeSignedVarint(count.amount)
                    .writeVarint(count.absorbedAtMinutes);
        }
        return out.toBytes();
    }

    private CounterCells(List<CounterCell> cells, long total, @Nullable Count base) {
        this.cells = List.copyOf(cells);
        this.total = total;
        this.base = base;
    }

    /** Finds the cells that are accounted for, and adds up the others. */
    private static CounterCells of(List<CounterCell> all) {
        Predicate<Dot> isAbsorbed = absorbedBy(all, writersOf(all));
        List<CounterCell> cells = new ArrayList<>();
        for (CounterCell cell : all) {
            if (!cell.isRemoved()) {
                cells.add(cell.as(isAbsorbed.test(cell.dot) ? State.ACCOUNTED_FOR : State.HELD));
            } else if (!isAbsorbed.test(cell.dot)) {
                cells.add(cell);
            }
        }
        Map<Long, Count> counts = newestCounts(cells);
        Count base = counts.get(BASE_WRITER);
        counts.values().removeIf(count -> count.isIncludedIn(base));
        return new CounterCells(
                cells, sum(counts.values()).min(MAX_SUM).max(MIN_SUM).longValueExact(), base);
    }

    private static long[] writersOf(List<CounterCell> cells) {
        return cells.stream().mapToLong(cell -> cell.dot.writer()).sorted().toArray();
    }

    /**
     * Returns a test whether these cells have absorbed a write, or a later one of its writer.
     *
     * @param writers the IDs of the writers whose writes will be tested, in ascending order
     */
    private static Predicate<Dot> absorbedBy(List<CounterCell> cells, long... writers) {
        long[] lastNumbers = new long[writers.length];
        Arrays.fill(lastNumbers, -1);
        DotConsumer raise = (writer, number) -> {
            int index = Arrays.binarySearch(writers, writer);
            if (index >= 0) {
                lastNumbers[index] = Math.max(lastNumbers[index], number);
            }
        };
        cells.forEach(cell -> cell.forEachAbsorbed(raise));
        return write -> lastNumbers[Arrays.binarySearch(writers, write.writer())] >= write.number();
    }

    /** Whether a writer has neither a cell nor an absorbed count. */
    private boolean isUnknown(long writer) {
        return Cell.findByWriter(writer, cells).isEmpty()
                && !absorbedBy(cells, writer).test(new Dot(writer, 0));
    }

    /**
     * Returns the state with a plain cell that is the first of its writer, or replaces an earlier plain one; null if
     * all cells have to be summed.
     */
    private @Nullable CounterCells withAddition(CounterCell next) {
        if (!isPlain(next) || isHuge(total) || isHuge(next.amount)) {
            return null;
        }
        int index = indexOfPlain(next.dot.writer());
        if (index < 0) {
            return isUnknown(next.dot.writer())
                    ? new CounterCells(
                            Cell.withEntry(cells, next.entry, CounterCell::decode), total + next.amount, base)
                    : null;
        }
        CounterCell previous = cells.get(index);
        if (next.dot.number() < previous.dot.number() || isHuge(previous.amount)) {
            return null;
        }
        List<CounterCell> updated = new ArrayList<>(cells);
        updated.set(index, next);
        return new CounterCells(updated, total - previous.amount + next.amount, base);
    }

    /** Whether a sum of three such numbers could overflow. */
    private static boolean isHuge(long amount) {
        return amount > Long.MAX_VALUE / 4 || amount < Long.MIN_VALUE / 4;
    }

    /** Whether a writer's cell has no effect on the counts of other writers. */
    boolean hasPlainCellOf(long writer) {
        return indexOfPlain(writer) >= 0;
    }

    private boolean hasCellIn(State state) {
        for (int i = 0; i < cells.size(); i++) {
            if (cells.get(i).state == state) {
                return true;
            }
        }
        return false;
    }

    /** Whether a cell adds exactly its own amount to the counter. */
    private boolean isPlain(CounterCell cell) {
        return !cell.hasAbsorbed
                && cell.state == State.HELD
                && cell.entry.isShown()
                && !cell.isWrittenBy(BASE_WRITER)
                && !cell.ownCount().isIncludedIn(base);
    }

    /** Returns the index of a writer's cell; -1 if it has none, or that is not plain. */
    private int indexOfPlain(long writer) {
        for (int i = 0; i < cells.size(); i++) {
            if (cells.get(i).isWrittenBy(writer)) {
                return isPlain(cells.get(i)) ? i : -1;
            }
        }
        return -1;
    }

    @Override
    public CounterCells with(Slot slot, Entry entry) {
        Bytes value = entry.value();
        CounterCells added = value == null ? null : withAddition(CounterCell.decode(entry, value));
        if (added != null) {
            return added;
        }
        List<CounterCell> updated = Cell.withEntry(cells, entry, CounterCell::decode);
        if (entry.isTombstone()) {
            Cell.findByWriter(Slot.writerOf(entry.key()), cells)
                    .filter(cell -> !cell.entry.isOwned())
                    .ifPresent(cell -> updated.add(cell.as(State.REMOVED)));
        }
        return of(updated);
    }

    /** Whether a cell still counts that the replica no longer holds. */
    boolean hasRemovedCells() {
        return hasCellIn(State.REMOVED);
    }

    boolean hasCellOf(long writer) {
        return Cell.findByWriter(writer, cells).isPresent();
    }

    boolean hasRemovedCellOf(long writer) {
        return Cell.findByWriter(writer, cells).filter(CounterCell::isRemoved).isPresent();
    }

    /** Returns the cell with which the counter ends; empty if it has none. */
    private Optional<CounterCell> lastToEnd() {
        return cells.stream()
                .filter(cell -> !cell.isAccountedFor())
                .max(Comparator.comparingLong(CounterCell::endMillis));
    }

    /** Returns the lease of the cell with which the counter ends; empty if it never ends. */
    private Optional<Lease> lease() {
        return lastToEnd().map(cell -> cell.entry.lease()).filter(Lease::isTimed);
    }

    boolean hasLifetime() {
        return lease().isPresent();
    }

    /** Returns the last cell of a counter whose lifetime has ended at this time; otherwise empty. */
    Optional<Entry> lastCellIfExpiredAt(long leaseMillis) {
        return lastToEnd().map(CounterCell::entry).filter(last -> last.isExpiredAt(leaseMillis));
    }

    /** Returns the lease for a write that adds nothing, and so ends with the counter; null if that never ends. */
    @Nullable
    Lease remainingLeaseAt(long leaseMillis) {
        return lease().map(last -> new Lease(last.ttlMillis(), last.endMillis() - leaseMillis))
                .orElse(null);
    }

    /** Whether a cell had expired before each current one was written, so that the counter has begun again since. */
    boolean hasBegunAfter(Entry expired) {
        return cells.stream()
                .filter(cell -> cell.entry.isShown() && !cell.isAccountedFor())
                .allMatch(
                        cell -> cell.entry.expires() && expired.isExpiredAt(cell.endMillis() - cell.entry.ttlMillis()));
    }

    /** Returns the removed cells that are older than the base, which may contain them without naming them. */
    List<Entry> removedBeforeBase() {
        return cells.stream()
                .filter(cell -> cell.isRemoved() && base != null && !cell.entry.expires())
                .map(CounterCell::entry)
                .filter(entry -> TimeUnit.MILLISECONDS.toMinutes(entry.writtenMillis())
                        <= Objects.requireNonNull(base).dot.number())
                .toList();
    }

    @Override
    public CounterCells without(Slot slot, Entry cell) {
        return of(Cell.withEntry(cells, cell.expired(), CounterCell::decode));
    }

    @Override
    public boolean isAnyReplacedBy(Slot slot, Entry entry) {
        Predicate<Dot> isAbsorbed = absorbedBy(Cell.withEntry(cells, entry, CounterCell::decode), writersOf(cells));
        return cells.stream().anyMatch(cell -> !cell.isAccountedFor() && isAbsorbed.test(cell.dot));
    }

    /**
     * Whether the base differs from what the counts of an earlier state add up to. Then it was built by members from
     * which this node was cut off for longer than counts are kept apart, and may lack counts that it hides.
     */
    boolean hasBaseInConflictWith(CounterCells earlier) {
        Count earlierBase = earlier.base;
        if (base == null || base.equals(earlierBase)) {
            return false;
        }
        Map<Long, Count> replaced = newestCounts(earlier.cells);
        replaced.values()
                .removeIf(count -> count.isIncludedIn(earlierBase) || count.absorbedAtMinutes > base.dot.number());
        return !replaced.isEmpty() && !sum(replaced.values()).equals(BigInteger.valueOf(base.amount));
    }

    @Override
    public boolean isEmpty() {
        return cells.isEmpty();
    }

    @Override
    public boolean isShown() {
        for (int i = 0; i < cells.size(); i++) {
            if (cells.get(i).entry.isShown()) {
                return true;
            }
        }
        return false;
    }

    @Override
    public boolean showsSameValueAs(Cells other) {
        return isShown() && other.isShown() && other instanceof CounterCells counter && total == counter.total;
    }

    @Override
    public List<Entry> redundantCells(Slot slot) {
        return hasCellIn(State.ACCOUNTED_FOR)
                ? cells.stream()
                        .filter(CounterCell::isAccountedFor)
                        .map(CounterCell::entry)
                        .toList()
                : List.of();
    }

    /**
     * Returns the newest count of each writer, by writer ID. A cell that does not count is skipped, with the counts
     * that it has absorbed.
     */
    private static Map<Long, Count> newestCounts(List<CounterCell> cells) {
        Map<Long, Count> counts = new HashMap<>();
        for (CounterCell cell : cells) {
            if (cell.counts()) {
                counts.merge(cell.dot.writer(), cell.ownCount(), Count::newer);
                cell.addAbsorbedTo(counts);
            }
        }
        return counts;
    }

    private static BigInteger sum(Collection<Count> counts) {
        // The halves of the amounts are summed apart, since those sums cannot overflow.
        long high = 0;
        long low = 0;
        for (Count count : counts) {
            high += count.amount >> Integer.SIZE;
            low += Integer.toUnsignedLong((int) count.amount);
        }
        return BigInteger.valueOf(high).shiftLeft(Integer.SIZE).add(BigInteger.valueOf(low));
    }

    /** Returns the value of the counter, clamped to the range of a {@code long}; null if no cell is visible. */
    @Override
    public @Nullable Bytes mergedValue() {
        if (!isShown()) {
            return null;
        }
        return new Packer().writeSignedVarint(total).toBytes();
    }

    /** Whether the newest count of a writer is in a removed cell, or is a copy that is not part of the base yet. */
    boolean isAbsorbed(long writer) {
        if (hasPlainCellOf(writer) || isUnknown(writer)) {
            return false;
        }
        if (hasRemovedCellOf(writer)) {
            return true;
        }
        Count newest = newestCounts(cells).get(writer);
        return newest != null && newest.isDated() && !newest.isIncludedIn(base);
    }

    /**
     * Returns the encoded cell with which the writer of {@code write} adds {@code delta}. The writer continues from its
     * newest count, even if that is an absorbed copy. It starts from 0 if that count is part of the base.
     *
     * @throws ArithmeticException if the writer's count would leave the range of a {@code long}
     */
    Bytes encodeAddition(Dot write, long delta) {
        Count newest = newestCountOf(write.writer());
        long counted = newest == null || newest.isIncludedIn(base) ? 0 : newest.amount;
        if (delta > 0 ? counted > Long.MAX_VALUE - delta : counted < Long.MIN_VALUE - delta) {
            throw new ArithmeticException("this node has counted " + counted + ", and " + delta
                    + " more is beyond the range of a long; nothing was counted");
        }
        return encode(write.number(), counted + delta, List.of());
    }

    private @Nullable Count newestCountOf(long writer) {
        int index = indexOfPlain(writer);
        if (index >= 0) {
            return cells.get(index).ownCount();
        }
        return isUnknown(writer) ? null : newestCounts(cells).get(writer);
    }

    /**
     * Returns the encoded cell with which the writer of {@code write} absorbs the cells of departed writers, in
     * addition to those that it has absorbed before; null if it can absorb no further cell.
     *
     * @param write a write under an ID that is used for absorbing only, since the cell's own amount is set to 0
     * @param isDeparted tests whether the writer of a cell has departed
     * @param mayReturn tests a writer by its ID
     * @param absorbsRemoved whether removed cells are absorbed too, regardless of their writer
     * @param nowMinutes the current time, in minutes since the epoch
     */
    @Nullable
    Bytes encodeAbsorption(
            Dot write,
            Predicate<Entry> isDeparted,
            LongPredicate mayReturn,
            boolean absorbsRemoved,
            long nowMinutes,
            CountRetention retention) {
        CounterCell own = Cell.findByWriter(write.writer(), cells).orElse(null);
        List<CounterCell> due = cells.stream()
                .filter(cell -> !cell.isWrittenBy(write.writer()) && !cell.isAccountedFor())
                .filter(cell -> cell.isRemoved() ? absorbsRemoved : isDeparted.test(cell.entry))
                .toList();
        boolean hasAbsorbedMore = own != null && own.isRemoved() && absorbsRemoved;
        if (due.isEmpty() && !hasAbsorbedMore) {
            return null;
        }
        Map<Long, Count> counts = new TreeMap<>();
        if (own != null) {
            own.addAbsorbedTo(counts);
        }
        Count base = foldedBase(nowMinutes, retention);
        counts.values().removeIf(count -> count.isIncludedIn(base));
        // A clock that is behind must not date a count into the base.
        long absorbedAtMinutes = base == null ? nowMinutes : Math.max(nowMinutes, base.dot.number() + 1);
        for (CounterCell cell : due) {
            if (counts.size() + cell.absorbedCount() < retention.maxInCell()) {
                hasAbsorbedMore = true;
                cell.addAbsorbedTo(counts);
                counts.merge(cell.dot.writer(), cell.ownCount(), Count::newer);
            }
        }
        if (!hasAbsorbedMore) {
            return null;
        }
        counts.remove(write.writer());
        LongPredicate staysUndated = hasLifetime() ? mayReturn : _ -> false;
        counts.replaceAll((writer, count) ->
                count.isDated() ? count : count.absorbedAt(staysUndated.test(writer) ? UNDATED : absorbedAtMinutes));
        if (base != null) {
            counts.put(BASE_WRITER, base);
            counts.values().removeIf(count -> count.isIncludedIn(base));
        }
        return encode(write.number(), 0, counts.values());
    }

    /**
     * Returns a base that includes all counts that need not be kept apart any more. If there is nothing to add, or the
     * sum would overflow a {@code long}, returns the current base, which may be null.
     */
    private @Nullable Count foldedBase(long nowMinutes, CountRetention retention) {
        Map<Long, Count> toFold = newestCounts(cells);
        Count currentBase = toFold.remove(BASE_WRITER);
        toFold.values().removeIf(count -> count.isIncludedIn(currentBase) || !count.isDated());
        long upToMinutes = retention.foldUpTo(
                toFold.values().stream()
                        .mapToLong(Count::absorbedAtMinutes)
                        .sorted()
                        .toArray(),
                nowMinutes);
        toFold.values().removeIf(count -> count.absorbedAtMinutes > upToMinutes);
        if (toFold.isEmpty()) {
            return currentBase;
        }
        if (currentBase != null) {
            toFold.put(BASE_WRITER, currentBase);
        }
        BigInteger sum = sum(toFold.values());
        return sum.bitLength() < Long.SIZE
                ? new Count(new Dot(BASE_WRITER, upToMinutes), sum.longValueExact(), upToMinutes)
                : currentBase;
    }
}
