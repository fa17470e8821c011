package io.fluxgossip.protocol.sketch;

import io.fluxgossip.protocol.message.CodedSymbol;
import io.fluxgossip.protocol.message.SketchKey;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;

/**
 * Finds the difference between a local set and the set of a peer, from the symbols of the peer's {@link Sketch}. An
 * <i>item</i> of a set is a hashed origin, a timestamp, and a checksum of both; a <i>symbol</i> is the XOR of some
 * items, with their count.
 *
 * <p>The decoder subtracts the local items from each received symbol. Items that both sides have cancel out, so the
 * <i>residual</i> contains only differences. A residual with exactly one item is <i>pure</i>, and reveals that item.
 * The decoder then removes the item from all residuals that contain it, which may make others pure (<i>peeling</i>).
 * Symbol 0 contains every item, so all differences are found when its residual is zero.
 */
final class SketchDecoder {

    /**
     * Decoding is given up if the estimated differences exceed the symbol limit by this factor. Each difference needs
     * about 1.35 symbols, so that many would not fit even if the estimate is too high.
     */
    private static final double MAX_DIFFERENCES_PER_SYMBOL = 1.5;

    private final SketchKey.Hash hash;

    /** Encodes the local items and the differences found so far, with the signs that cancel them in later symbols. */
    private final Sketch cancelling = new Sketch();

    /** The received symbols, without the local items and the differences found so far. */
    private final List<CodedSymbol> residuals = new ArrayList<>();

    private final List<CodedSymbol> differences = new ArrayList<>();

    /** The indexes of the residuals that have changed, and may have become pure. */
    private final Deque<Integer> candidates = new ArrayDeque<>();

    /** Number of residuals that have been a candidate. */
    private int examinedCount;

    /** The sum of the squared deviations of the residuals' counts from their expected values. */
    private double observedVariance;

    /** The expected value of {@link #observedVariance} if there were exactly one difference. */
    private double variancePerDifference;

    SketchDecoder(SketchKey.Hash hash, Collection<CodedSymbol> localItems) {
        this.hash = hash;
        localItems.forEach(item -> cancelling.add(CodedSymbol.ZERO.plus(item, -1)));
    }

    /** Returns the number of symbols received so far. */
    int symbolCount() {
        return residuals.size();
    }

    /** Returns whether all differences have been found. */
    boolean isDecoded() {
        return !residuals.isEmpty() && residuals.getFirst().equals(CodedSymbol.ZERO);
    }

    /**
     * Returns the differences found so far: with count 1 if only the peer has the item, -1 if only this node has it.
     */
    List<CodedSymbol> differences() {
        return differences;
    }

    /**
     * Estimates the number of differences that had not been found when the symbols arrived, from the variance of their
     * counts: a difference is in symbol i with probability p = 1 / (1 + i / 2), and so adds p (1 - p) to the variance.
     * Differences that are found later do not lower the estimate.
     */
    double estimatedDifferences() {
        return variancePerDifference == 0 ? 0 : observedVariance / variancePerDifference;
    }

    /**
     * Returns whether to give up, because {@code maxSymbols} have been received or are very unlikely to be enough.
     *
     * @param minSymbolsForEstimate number of symbols from which on the estimate of the differences is trusted
     */
    boolean isHopeless(int minSymbolsForEstimate, int maxSymbols) {
        boolean hasTooManyDifferences = symbolCount() >= minSymbolsForEstimate
                && estimatedDifferences() > MAX_DIFFERENCES_PER_SYMBOL * maxSymbols;
        return hasTooManyDifferences || symbolCount() >= maxSymbols;
    }

    private void updateEstimate(int index, int count) {
        double probability = 1 / (1 + index / 2.0);
        double deviation = count - residuals.getFirst().count() * probability;
        observedVariance += deviation * deviation;
        variancePerDifference += probability * (1 - probability);
    }

    /** Adds the next symbols of the peer, and peels them in order until all differences are found. */
    void add(List<CodedSymbol> symbols) {
        append(symbols);
        peel(Integer.MAX_VALUE);
    }

    /** Adds the next symbols of the peer. The caller must {@link #peel} them before it reads a result. */
    void append(List<CodedSymbol> symbols) {
        List<CodedSymbol> corrections = cancelling.next(symbols.size());
        for (int i = 0; i < symbols.size(); i++) {
            residuals.add(symbols.get(i).plus(corrections.get(i), 1));
        }
    }

    /**
     * Peels the residuals in order, and returns whether that is finished. One last symbol can reveal most differences,
     * so this stops after {@code maxDifferences} of them.
     */
    boolean peel(int maxDifferences) {
        int countBefore = differences.size();
        while (differences.size() - countBefore < maxDifferences) {
            if (!candidates.isEmpty()) {
                peelIfPure(residuals.get(candidates.remove()));
            } else if (examinedCount < residuals.size() && !isDecoded()) {
                updateEstimate(examinedCount, residuals.get(examinedCount).count());
                candidates.add(examinedCount++);
            } else {
                return true;
            }
        }
        return false;
    }

    /**
     * Records the item of a pure residual as a difference, and removes the item from all residuals. A valid sketch
     * yields at most one difference for each symbol, so peeling stops at that number even if the symbols are malformed.
     */
    private void peelIfPure(CodedSymbol residual) {
        if (isPure(residual) && differences.size() < residuals.size()) {
            differences.add(residual);
            CodedSymbol negated = CodedSymbol.ZERO.plus(residual, -1);
            for (int affected : cancelling.addLate(negated)) {
                residuals.set(affected, residuals.get(affected).plus(negated, 1));
                candidates.add(affected);
            }
        }
    }

    /** Returns whether a symbol contains exactly one item: its count is 1 or -1, and its checksum matches. */
    private boolean isPure(CodedSymbol symbol) {
        return Math.abs(symbol.count()) == 1 && hash.check(symbol.origins(), symbol.watermarks()) == symbol.checks();
    }
}
