package io.fluxgossip.protocol.sketch;

import io.fluxgossip.protocol.message.CodedSymbol;
import io.fluxgossip.protocol.message.HashedVersion;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.SketchKey;
import io.fluxgossip.protocol.store.Replica;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The receiving side of a comparison of states: finds the writes in which this node and a peer differ, from the
 * {@link Sketch} that the peer streams with {@link StateSketchReader}. The <i>state</i> of a replica is the set of the
 * versions of the last write to each key.
 *
 * <p>A node starts this comparison when the replicas of a topic have diverged, which means that they hold different
 * entries although they have received the same parts of all histories. It adds symbols until the sketch is {@linkplain
 * #isDecoded decoded}, and then requests and offers the differing writes. If the sketch is {@linkplain #isHopeless
 * hopeless}, it fetches all entries instead.
 */
public final class IncomingStateSketch {

    /** Number of symbols after which the number of differences can be estimated. */
    private static final int MIN_SYMBOLS_FOR_ESTIMATE = 32;

    /** Number of differences that one slice decodes, which then takes about a millisecond. */
    private static final int DIFFERENCES_PER_SLICE = 512;

    /** Heap that decoding takes for each symbol, with its share of the differences. */
    private static final int HEAP_BYTES_PER_SYMBOL = 140;

    /** Heap that a write takes besides its key and value. */
    private static final int HEAP_BYTES_PER_WRITE = 150;

    /** Decoding may take the heap of the state divided by this number. */
    private static final int HEAP_DIVISOR = 10;

    /** Number of symbols that may be decoded however small the state is. They take 9 MB. */
    private static final int MIN_AFFORDABLE_SYMBOLS = 65_536;

    private final Message.StateSketchRequest request;
    private final StateSketch local;

    /** The decoder is given the symbols of the peer minus the local ones, so it needs no local items. */
    private final SketchDecoder decoder;

    /** Number of symbols at which decoding has taken as much heap as it may. */
    private final long affordableSymbols;

    /** Number of symbols in the pieces that {@link #add} has finished. The decoder may have one more piece. */
    private int addedCount;

    /**
     * Takes a snapshot of the local versions, which {@link #close} releases. Later changes of the replica have no
     * effect on the comparison.
     *
     * @param key the key with which both nodes hash origins
     * @param upTo both nodes compare their states as of this timestamp, which leaves out writes that are in flight
     */
    public IncomingStateSketch(String topic, SketchKey key, long upTo, Replica replica) {
        request = new Message.StateSketchRequest(topic, key, upTo);
        local = new StateSketch(key, replica, upTo);
        decoder = new SketchDecoder(local.hashFunction(), List.of());
        long stateBytes = replica.bytes() + (long) HEAP_BYTES_PER_WRITE * replica.entryCount();
        affordableSymbols = Math.max(MIN_AFFORDABLE_SYMBOLS, stateBytes / HEAP_DIVISOR / HEAP_BYTES_PER_SYMBOL);
    }

    /** Returns the request that makes the peer stream its sketch. */
    public Message.StateSketchRequest request() {
        return request;
    }

    /** Does at most one slice of the work that {@link #add} needs for a piece, and returns whether none is left. */
    public boolean computeSlice(Message.StateSymbols piece) {
        if (!isNext(piece)) {
            return true;
        }
        if (decoder.symbolCount() == addedCount) {
            if (!local.computeSlice(piece.symbols().size())) {
                return false;
            }
            decoder.append(withoutLocalItems(piece.symbols()));
        }
        return decoder.peel(DIFFERENCES_PER_SLICE);
    }

    private List<CodedSymbol> withoutLocalItems(List<CodedSymbol> symbols) {
        List<CodedSymbol> own = local.next(symbols.size());
        return IntStream.range(0, own.size())
                .mapToObj(i -> symbols.get(i).plus(own.get(i), -1))
                .toList();
    }

    /** Decodes further symbols. Returns false, and ignores them, if there are none or they are out of sequence. */
    public boolean add(Message.StateSymbols piece) {
        if (!isNext(piece)) {
            return false;
        }
        boolean isComputed = false;
        while (!isComputed) {
            isComputed = computeSlice(piece);
        }
        addedCount = decoder.symbolCount();
        return true;
    }

    private boolean isNext(Message.StateSymbols piece) {
        return piece.from() == addedCount && !piece.symbols().isEmpty();
    }

    /** Releases the snapshot. No symbols may be added afterwards. */
    public void close() {
        local.close();
    }

    /** Returns whether all differences between the two states have been found. */
    public boolean isDecoded() {
        return decoder.symbolCount() == addedCount && decoder.isDecoded();
    }

    /** Returns whether to give up, because the limit of symbols is reached or would certainly not be enough. */
    public boolean isHopeless() {
        return decoder.isHopeless(MIN_SYMBOLS_FOR_ESTIMATE, local.maxSymbols()) || addedCount >= affordableSymbols;
    }

    /** Returns the versions that are only in the state of the peer, oldest first. */
    public List<HashedVersion> versionsOnlyOnPeer() {
        return differencesWithCount(1);
    }

    /** Returns the versions that are only in the state of this node, oldest first. */
    public List<HashedVersion> versionsOnlyLocal() {
        return differencesWithCount(-1);
    }

    /** Converts decoded symbols to versions. In the sketch of a state, their "watermarks" are timestamps of writes. */
    private List<HashedVersion> differencesWithCount(int count) {
        return decoder.differences().stream()
                .filter(difference -> difference.count() == count && difference.watermarks() > 0)
                .map(difference -> new HashedVersion(difference.origins(), difference.watermarks()))
                .sorted(Comparator.comparingLong(HashedVersion::timestamp))
                .toList();
    }
}
