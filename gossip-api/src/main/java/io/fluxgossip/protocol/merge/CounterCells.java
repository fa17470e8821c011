package io.fluxgossip.protocol.merge;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import java.math.BigInteger;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The cells of one counter. Each writer has a number of its own, and the value is the sum of all numbers.
 *
 * <p>The numbers of departed writers are <i>absorbed</i>: another member copies them into its own cell, with their
 * dots. It does not matter if several members do that or if the writer returns, since only the newest number of each
 * writer counts. After some days all numbers that were absorbed until then are combined into the <i>base</i>, with the
 * time up to which it includes everything.
 */
final class CounterCells implements Cells {

    static final CounterCells NONE = new CounterCells(List.of());

    private static final BigInteger MOST = BigInteger.valueOf(Long.MAX_VALUE);
    private static final BigInteger LEAST = BigInteger.valueOf(Long.MIN_VALUE);

    /** The writer that stands for all that were absorbed until the number of its dot. */
    private static final long BASE = 0;

    private final List<Share> shares;

    /** Writes for which others account. */
    private final Context absorbed;

    /**
     * What one writer has counted, as far as its write {@code dot}.
     *
     * @param since when it was absorbed, in minutes since the epoch; {@link Long#MAX_VALUE} if it is the writer's own
     */
    private record Part(Dot dot, long amount, long since) {

        static Part newer(Part one, Part other) {
            int byNumber = Long.compare(one.dot.number(), other.dot.number());
            return byNumber > 0 || (byNumber == 0 && one.since >= other.since) ? one : other;
        }

        boolean isIn(@Nullable Part base) {
            return base != null && dot.writer() != BASE && since <= base.dot.number();
        }
    }

    /**
     * One cell.
     *
     * @param amount what its writer has counted itself
     * @param absorbed what others had, by writer
     */
    private record Share(Entry entry, Dot dot, long amount, Map<Long, Part> absorbed) implements Cell {

        static Share of(Entry entry, Bytes value) {
            Unpacker in = new Unpacker(value);
            Dot dot = new Dot(Slot.writerOf(entry.key()), in.number());
            long amount = in.signed();
            Map<Long, Part> absorbed = new HashMap<>();
            while (!in.isAtEnd()) {
                Dot other = new Dot(in.hash(), in.number());
                absorbed.put(other.writer(), new Part(other, in.signed(), in.number()));
            }
            return new Share(entry, dot, amount, absorbed);
        }

        Part own() {
            return new Part(dot, amount, Long.MAX_VALUE);
        }
    }

    private static Bytes pack(long number, long amount, Collection<Part> absorbed) {
        Packer out = new Packer().number(number).signed(amount);
        for (Part part : absorbed) {
            out.hash(part.dot.writer())
                    .number(part.dot.number())
                    .signed(part.amount)
                    .number(part.since);
        }
        return out.toBytes();
    }

    private CounterCells(List<Share> shares) {
        this.shares = shares;
        this.absorbed = Context.of(shares.stream()
                .flatMap(share -> share.absorbed.values().stream())
                .map(Part::dot));
    }

    @Override
    public CounterCells with(Slot slot, Entry entry) {
        return new CounterCells(Cell.with(shares, entry, Share::of));
    }

    @Override
    public boolean isEmpty() {
        return shares.isEmpty();
    }

    @Override
    public boolean isShown() {
        return shares.stream().anyMatch(share -> share.entry.isShown());
    }

    private boolean isAccountedFor(Share share) {
        return absorbed.covers(share.dot);
    }

    @Override
    public List<Entry> accountedFor(Slot slot) {
        return shares.stream().filter(this::isAccountedFor).map(Share::entry).toList();
    }

    /** By writer: the newest of what is known. Of a cell that is accounted for nothing counts, nor what it absorbed. */
    private Map<Long, Part> parts() {
        Map<Long, Part> parts = new HashMap<>();
        for (Share share : shares) {
            if (share.entry.isShown() && !isAccountedFor(share)) {
                parts.merge(share.dot.writer(), share.own(), Part::newer);
                share.absorbed.forEach((writer, part) -> parts.merge(writer, part, Part::newer));
            }
        }
        return parts;
    }

    private static BigInteger sum(Collection<Part> parts) {
        return parts.stream().map(part -> BigInteger.valueOf(part.amount)).reduce(BigInteger.ZERO, BigInteger::add);
    }

    /** The sum, or the end of the range of a {@code long} if it is beyond that. */
    @Override
    public @Nullable Bytes merged() {
        if (!isShown()) {
            return null;
        }
        Map<Long, Part> parts = parts();
        Part base = parts.get(BASE);
        parts.values().removeIf(part -> part.isIn(base));
        return new Packer()
                .signed(sum(parts.values()).min(MOST).max(LEAST).longValueExact())
                .toBytes();
    }

    /** Whether the newest number of a writer stands in the cell of another member, and is not in the base yet. */
    boolean isAbsorbed(long writer) {
        if (!absorbed.covers(new Dot(writer, 1))) {
            return false;
        }
        Map<Long, Part> parts = parts();
        Part known = parts.get(writer);
        return known != null && known.since != Long.MAX_VALUE && !known.isIn(parts.get(BASE));
    }

    /**
     * The cell of a writer that has counted further. Others may have absorbed what it had until now; it goes on from
     * there, or from 0 if that is in the base.
     *
     * @throws ArithmeticException if that is beyond the range of a {@code long}
     */
    Bytes add(Dot write, long delta) {
        Map<Long, Part> parts = parts();
        Part known = parts.get(write.writer());
        long counted = known == null || known.isIn(parts.get(BASE)) ? 0 : known.amount;
        if (BigInteger.valueOf(counted).add(BigInteger.valueOf(delta)).bitLength() >= Long.SIZE) {
            throw new ArithmeticException("this node has counted " + counted + ", and " + delta
                    + " more is beyond the range of a long; nothing was counted");
        }
        return pack(write.number(), counted + delta, List.of());
    }

    /**
     * The cell of a writer with the counts of others that are gone; null if there are none.
     *
     * @param most largest number of writers in a cell; further ones keep cells of their own
     * @param nowMinutes since the epoch
     * @param settledMinutes counts that were added until then are known to all, and their old cells are gone
     */
    @Nullable
    Bytes absorb(Dot write, int most, Predicate<Entry> isGone, long nowMinutes, long settledMinutes) {
        Share own = Cell.by(write.writer(), shares).orElse(null);
        Map<Long, Part> absorbed = new TreeMap<>(own == null ? Map.of() : own.absorbed);
        boolean isNews = false;
        for (Share share : shares) {
            boolean fits = absorbed.size() + share.absorbed.size() < most;
            if (fits && !share.isBy(write.writer()) && isGone.test(share.entry) && !isAccountedFor(share)) {
                isNews = true;
                share.absorbed.forEach((writer, part) -> absorbed.merge(writer, part, Part::newer));
                absorbed.merge(share.dot.writer(), new Part(share.dot, share.amount, nowMinutes), Part::newer);
            }
        }
        if (!isNews) {
            return null;
        }
        absorbed.remove(write.writer());
        Part base = base(settledMinutes);
        if (base != null) {
            absorbed.put(BASE, base);
            absorbed.values().removeIf(part -> part.isIn(base));
        }
        return pack(write.number(), 0, absorbed.values());
    }

    /**
     * The sum of all counts that were added until then, as one number; the last part alone if the sum would be too
     * large.
     */
    private @Nullable Part base(long untilMinutes) {
        Map<Long, Part> parts = parts();
        Part last = parts.remove(BASE);
        parts.values().removeIf(part -> part.isIn(last) || part.since > untilMinutes);
        if (parts.isEmpty()) {
            return last;
        }
        if (last != null) {
            parts.put(BASE, last);
        }
        BigInteger sum = sum(parts.values());
        return sum.bitLength() < Long.SIZE
                ? new Part(new Dot(BASE, untilMinutes), sum.longValueExact(), untilMinutes)
                : last;
    }
}
