package io.fluxgossip.protocol.sketch;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.internal.Hashing;
import io.fluxgossip.protocol.message.CodedSymbol;
import io.fluxgossip.protocol.message.SketchKey;
import io.fluxgossip.protocol.store.Replica;
import io.fluxgossip.protocol.store.StateSnapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * Produces the same symbols as a {@link Sketch} of the state of a replica, without keeping anything for each key.
 *
 * <p>A <i>walk</i> reads a {@link StateSnapshot} once, and computes a range of symbols. The first range suffices for
 * about 750 differences, and further ranges are larger, so the memory follows the differences and not the state. A walk
 * is done in <i>slices</i>, between which the node does other work. The owner of a sketch must close it.
 */
final class StateSketch {

    /** Number of writes in one slice, which then takes about a millisecond. */
    static final int WRITES_PER_SLICE = 4_096;

    private static final int FIRST_WALK_SYMBOLS = 1_024;

    /** A walk reaches this many times as far as the one before. Its time grows with the logarithm of its end. */
    private static final int GROWTH = 8;

    /** Largest number of symbols of one walk, which take 1.8 MB. */
    private static final int MAX_WALK_SYMBOLS = 65_536;

    /** Number of symbols that the sketch of even the smallest state may have. */
    private static final int MIN_SYMBOL_LIMIT = 128;

    private static final int SYMBOL_BYTES = 28;

    private final HashedOrigins origins;
    private final StateSnapshot state;
    private final int maxSymbols;

    private int symbolCount;
    private Walk walk;

    /** Begins the sketch of a replica as of timestamp {@code upTo}. Later changes of the replica have no effect. */
    StateSketch(SketchKey key, Replica replica, long upTo) {
        origins = new HashedOrigins(key, replica);
        state = replica.expectedPeerState().asOf(upTo);
        int writes = state.size();
        int bySize = (int) Math.min(3L * writes, replica.bytes() / SYMBOL_BYTES);
        maxSymbols = Math.max(Math.max(MIN_SYMBOL_LIMIT, writes / 2), bySize);
        walk = new Walk(0, 0);
    }

    SketchKey.Hash hashFunction() {
        return origins.hashFunction();
    }

    /**
     * Returns the number of symbols beyond which it is cheaper to send the entries: as many as have their size, but at
     * least 128 and half the keys. Three for each key suffice even if the nodes have other versions of all keys.
     */
    int maxSymbols() {
        return maxSymbols;
    }

    /** Returns the number of symbols produced so far, which is the index of the next one. */
    int symbolCount() {
        return symbolCount;
    }

    /** Does at most one slice of the work for the next {@code count} symbols, and returns whether none is left. */
    boolean computeSlice(int count) {
        if (symbolCount + count > walk.end) {
            long grown = Math.max(FIRST_WALK_SYMBOLS, (long) GROWTH * walk.end);
            int end = (int) Math.min(grown, Math.min(maxSymbols, (long) symbolCount + MAX_WALK_SYMBOLS));
            walk = new Walk(symbolCount, Math.max(end, symbolCount + count));
        }
        walk.cursor.read(WRITES_PER_SLICE, walk::adderFor);
        return walk.cursor.isAtEnd();
    }

    /** Produces the next {@code count} symbols, after all the work that {@link #computeSlice} has left. */
    List<CodedSymbol> next(int count) {
        boolean isComputed = false;
        while (!isComputed) {
            isComputed = computeSlice(count);
        }
        List<CodedSymbol> symbols = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            symbols.add(walk.symbol(symbolCount + i));
        }
        symbolCount += count;
        return symbols;
    }

    void close() {
        state.close();
    }

    /** The symbols {@code [start, end)} of the writes before the cursor. */
    private final class Walk {
        private final StateSnapshot.Cursor cursor = state.cursor();
        private final int start;
        private final int end;
        private final long[] originSums;
        private final long[] timestampSums;
        private final long[] checksumSums;
        private final int[] counts;

        Walk(int start, int end) {
            this.start = start;
            this.end = end;
            originSums = new long[end - start];
            timestampSums = new long[end - start];
            checksumSums = new long[end - start];
            counts = new int[end - start];
        }

        /** Returns the action that adds a write of this origin, given its timestamp. */
        LongConsumer adderFor(NodeId origin) {
            SketchKey.Hash hash = hashFunction();
            long originHash = origins.hashOf(origin);
            return timestamp -> add(originHash, timestamp, hash.check(originHash, timestamp));
        }

        private void add(long originHash, long timestamp, long checksum) {
            long random = checksum;
            int symbol = 0;
            while (symbol < end) {
                if (symbol >= start) {
                    originSums[symbol - start] ^= originHash;
                    timestampSums[symbol - start] ^= timestamp;
                    checksumSums[symbol - start] ^= checksum;
                    counts[symbol - start]++;
                }
                random = Hashing.mix(random);
                symbol = Sketch.symbolAfter(symbol, random);
            }
        }

        CodedSymbol symbol(int index) {
            int i = index - start;
            return new CodedSymbol(originSums[i], timestampSums[i], checksumSums[i], counts[i]);
        }
    }
}
