package io.fluxgossip.protocol.message;

/**
 * One symbol of a <i>sketch</i>, a sequence of symbols from which two nodes find the few differences between two large
 * sets without sending the sets (a rateless invertible Bloom lookup table; Yang, Gilad and Alizadeh, SIGCOMM 2024).
 *
 * <p>An <i>item</i> of such a set is an origin with its watermark or, in a sketch of a state, with the timestamp of a
 * write. A symbol is the sum of a pseudo-random subset of the items, chosen by the symbol's index. If one node
 * subtracts its symbol from that of the other, common items cancel out. Where exactly one item is left, it can be read
 * off.
 *
 * @param origins exclusive or of the hashed origins of the items
 * @param watermarks exclusive or of the watermarks or timestamps of the items
 * @param checks exclusive or of the {@linkplain SketchKey.Hash#check checksums} of the items; it matches {@code
 *     origins} and {@code watermarks} if the symbol contains a single item
 * @param count number of items; in a difference of two symbols, the items of one side minus those of the other
 */
public record CodedSymbol(long origins, long watermarks, long checks, int count) {

    /** The symbol without items. */
    public static final CodedSymbol ZERO = new CodedSymbol(0, 0, 0, 0);

    /** Returns this symbol with the items of another one added ({@code sign} 1) or subtracted ({@code sign} -1). */
    public CodedSymbol plus(CodedSymbol other, int sign) {
        return new CodedSymbol(
                origins ^ other.origins,
                watermarks ^ other.watermarks,
                checks ^ other.checks,
                count + sign * other.count);
    }
}
