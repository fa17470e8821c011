package io.fluxgossip.protocol.sketch;

import io.fluxgossip.model.internal.Hashing;
import io.fluxgossip.protocol.message.CodedSymbol;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The encoder of a rateless sketch (Yang, Gilad and Alizadeh, <i>Practical Rateless Set Reconciliation</i>, SIGCOMM
 * 2024). It turns a set into an endless sequence of coded symbols. A node sends as many of them as its peer needs to
 * find the difference to its own set with a {@link SketchDecoder}.
 *
 * <p>An <i>item</i> of the set is a hashed origin, a timestamp, and a checksum of both. A <i>symbol</i> is the XOR of
 * some items, together with their count. Every item is in symbol 0, and in symbol i with probability 1 / (1 + i / 2).
 * The choice is pseudo-random with the item's checksum as the seed, so all nodes put an item into the same symbols, and
 * common items cancel out. A few differences are found within the first few symbols, and many need 1.35 symbols each.
 */
public final class Sketch {

    private static final int INITIAL_CAPACITY = 16;

    /**
     * Number of leading symbols that are computed in one pass each. They contain a large part of all items, and
     * separate passes take half as long as one pass for all of them (measured with 100,000 items).
     */
    private static final int DENSE_SYMBOLS = 32;

    /** Scales a random integer of 53 bits, the precision of a double, to the unit interval. */
    private static final double DOUBLE_UNIT = 0x1p-53;

    /** Number of bits by which a random long exceeds the precision of a double. */
    private static final int EXCESS_BITS = 11;

    // The items, in parallel arrays.

    private long[] originHashes = {};
    private long[] timestamps = {};
    private long[] checksums = {};

    /** For each item, 1 if it is added to symbols, and -1 if it is subtracted. */
    private byte[] signs = {};

    /** For each item, the state of the pseudo-random generator that selects its symbols. */
    private long[] randomStates = {};

    /** For each item, the index of the next symbol that contains it. */
    private int[] nextSymbols = {};

    private int itemCount;
    private int symbolCount;

    /** Returns the number of symbols produced so far, which is the index of the next one. */
    int symbolCount() {
        return symbolCount;
    }

    /**
     * Adds an item, given as a symbol with count 1, or -1 to subtract it. Call this before the first symbol is read.
     */
    public void add(CodedSymbol item) {
        if (itemCount == originHashes.length) {
            resize(Math.max(INITIAL_CAPACITY, 2 * itemCount));
        }
        originHashes[itemCount] = item.origins();
        timestamps[itemCount] = item.watermarks();
        checksums[itemCount] = item.checks();
        signs[itemCount] = (byte) item.count();
        randomStates[itemCount] = item.checks();
        nextSymbols[itemCount] = 0;
        itemCount++;
    }

    private void resize(int capacity) {
        originHashes = Arrays.copyOf(originHashes, capacity);
        timestamps = Arrays.copyOf(timestamps, capacity);
        checksums = Arrays.copyOf(checksums, capacity);
        signs = Arrays.copyOf(signs, capacity);
        randomStates = Arrays.copyOf(randomStates, capacity);
        nextSymbols = Arrays.copyOf(nextSymbols, capacity);
    }

    private void advance(int item) {
        randomStates[item] = Hashing.mix(randomStates[item]);
        nextSymbols[item] = symbolAfter(nextSymbols[item], randomStates[item]);
    }

    /**
     * Returns the next symbol after i that contains an item, given the item's next random number. With u uniform in (0,
     * 1], a distance of (i + 3/2)(1 / sqrt(u) - 1) gives each symbol the required probability, without a draw for each
     * symbol in between.
     */
    static int symbolAfter(int symbol, long random) {
        double uniform = ((random >>> EXCESS_BITS) + 1) * DOUBLE_UNIT;
        long distance = (long) Math.ceil((symbol + 1.5) * (1 / Math.sqrt(uniform) - 1));
        return (int) Math.min(Integer.MAX_VALUE, symbol + Math.max(1, distance));
    }

    /**
     * Adds an item after symbols have been produced, so that only later symbols contain it.
     *
     * @return the indexes of the earlier symbols that would have contained the item, which the caller has to correct
     */
    List<Integer> addLate(CodedSymbol item) {
        add(item);
        List<Integer> missedSymbols = new ArrayList<>();
        for (int added = itemCount - 1; nextSymbols[added] < symbolCount; advance(added)) {
            missedSymbols.add(nextSymbols[added]);
        }
        return missedSymbols;
    }

    /** Produces the next {@code count} symbols. */
    public List<CodedSymbol> next(int count) {
        List<CodedSymbol> symbols = new ArrayList<>(count);
        while (symbolCount < DENSE_SYMBOLS && symbols.size() < count) {
            symbols.addAll(encodeInOnePass(1));
        }
        symbols.addAll(encodeInOnePass(count - symbols.size()));
        return symbols;
    }

    /** Produces the next {@code count} symbols in one pass over all items. */
    private List<CodedSymbol> encodeInOnePass(int count) {
        long[] originSums = new long[count];
        long[] timestampSums = new long[count];
        long[] checksumSums = new long[count];
        int[] counts = new int[count];
        for (int item = 0; item < itemCount; item++) {
            for (int i = nextSymbols[item] - symbolCount; i < count; i = nextSymbols[item] - symbolCount) {
                originSums[i] ^= originHashes[item];
                timestampSums[i] ^= timestamps[item];
                checksumSums[i] ^= checksums[item];
                counts[i] += signs[item];
                advance(item);
            }
        }
        symbolCount += count;
        List<CodedSymbol> symbols = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            symbols.add(new CodedSymbol(originSums[i], timestampSums[i], checksumSums[i], counts[i]));
        }
        return symbols;
    }
}
