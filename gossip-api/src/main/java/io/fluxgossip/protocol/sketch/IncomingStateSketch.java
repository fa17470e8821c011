package io.fluxgossip.protocol.sketch;

import io.fluxgossip.protocol.message.HashedVersion;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.SketchKey;
import io.fluxgossip.protocol.store.Replica;
import java.util.Comparator;
import java.util.List;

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

    private final Message.StateSketchRequest request;
    private final HashedOrigins origins;
    private final SketchDecoder decoder;
    private final int maxSymbols;

    /**
     * Collects the local versions to compare with. Later changes of the replica have no effect on the comparison.
     *
     * @param key the key with which both nodes hash origins
     * @param upTo both nodes compare their states as of this timestamp, which leaves out writes that are in flight
     */
    public IncomingStateSketch(String topic, SketchKey key, long upTo, Replica replica) {
        request = new Message.StateSketchRequest(topic, key, upTo);
        origins = new HashedOrigins(key, replica);
        decoder = new SketchDecoder(origins.hashFunction());
        int itemCount = origins.forEachStateItem(replica, upTo, decoder::addLocalItem);
        maxSymbols = StateSketchReader.maxSymbolsFor(itemCount, replica);
    }

    /** Returns the request that makes the peer stream its sketch. */
    public Message.StateSketchRequest request() {
        return request;
    }

    /** Decodes further symbols. Returns false, and ignores them, if there are none or they are out of sequence. */
    public boolean add(Message.StateSymbols piece) {
        if (piece.from() != decoder.symbolCount() || piece.symbols().isEmpty()) {
            return false;
        }
        decoder.add(piece.symbols());
        return true;
    }

    /** Returns whether all differences between the two states have been found. */
    public boolean isDecoded() {
        return decoder.isDecoded();
    }

    /** Returns whether to give up, because the limit of symbols is reached or would certainly not be enough. */
    public boolean isHopeless() {
        return decoder.isHopeless(MIN_SYMBOLS_FOR_ESTIMATE, maxSymbols);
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
