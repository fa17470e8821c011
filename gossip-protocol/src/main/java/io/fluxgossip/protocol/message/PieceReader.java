package io.fluxgossip.protocol.message;

/**
 * Produces the stream that answers a {@link Message.Request}, on the answering node. Each piece is computed only when
 * the peer is ready for it, on the thread that runs the core.
 */
public interface PieceReader {

    /**
     * Returns the next piece. The stream ends with the piece for which {@link Message.Piece#last()} is true.
     *
     * @param nowMillis the current time of the answering node
     */
    Message.Piece next(long nowMillis);

    /**
     * Does at most one slice of the work for the next piece, and returns whether none is left. {@link #next} does all
     * that is left at once.
     */
    default boolean computeSlice() {
        return true;
    }

    /** Releases what the reader holds, when the stream has ended in any way. Further calls do nothing. */
    default void close() {}
}
