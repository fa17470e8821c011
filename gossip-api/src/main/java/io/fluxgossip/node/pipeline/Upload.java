package io.fluxgossip.node.pipeline;

import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.PieceReader;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A stream that a peer has requested. Each piece is read from the store when the peer demands it. */
final class Upload {

    private final Loop loop;
    private final Supplier<PieceReader> open;

    /** Null before the first piece. */
    private @Nullable PieceReader reader;

    private boolean isClosed;

    private Upload(Loop loop, Supplier<PieceReader> open) {
        this.loop = loop;
        this.open = open;
    }

    /** Emits the pieces of a reader, which is opened and closed within the loop, however the stream ends. */
    static Flux<Message.Piece> pieces(Loop loop, Supplier<PieceReader> open) {
        return Flux.using(
                () -> new Upload(loop, open),
                upload -> upload.nextPiece().repeat().takeUntil(Message.Piece::last),
                upload -> loop.background().run(upload::close));
    }

    private Mono<Message.Piece> nextPiece() {
        return loop.slicedCall(this::computeSlice, this::read);
    }

    /**
     * Does a slice of the work for the next piece. Returns whether that piece can be read at once, or is not needed any
     * more.
     */
    private boolean computeSlice() {
        if (reader == null && !isClosed) {
            reader = open.get();
        }
        if (isClosed || reader == null) {
            return true;
        }
        return reader.computeSlice();
    }

    private Optional<Message.Piece> read() {
        return reader == null || isClosed ? Optional.empty() : Optional.of(reader.next(loop.now()));
    }

    private void close() {
        isClosed = true;
        if (reader != null) {
            reader.close();
        }
    }
}
