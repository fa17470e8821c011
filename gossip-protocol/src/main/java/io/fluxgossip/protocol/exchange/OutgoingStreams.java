package io.fluxgossip.protocol.exchange;

import io.fluxgossip.protocol.context.SparseMap;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.PieceReader;
import java.util.Map;
import java.util.stream.Stream;

/** The state streams that this node is sending to one peer: the latest one of each topic. */
final class OutgoingStreams {

    /** Time without a request for a piece after which a stream no longer keeps its connection open. */
    private static final long IDLE_MILLIS = 30_000;

    private final Map<String, Outgoing> byTopic = new SparseMap<>();

    private final class Outgoing implements PieceReader {
        private final String topic;
        private final long startMillis;
        private long readMillis;

        private final PieceReader reader;

        Outgoing(String topic, PieceReader reader, long nowMillis) {
            this.topic = topic;
            this.reader = reader;
            this.startMillis = nowMillis;
            this.readMillis = nowMillis;
        }

        @Override
        public Message.Piece next(long nowMillis) {
            readMillis = nowMillis;
            Message.Piece piece = reader.next(nowMillis);
            if (piece.last()) {
                close();
            }
            return piece;
        }

        @Override
        public void close() {
            reader.close();
            byTopic.remove(topic, this);
        }
    }

    /** Registers a stream, and returns the reader for it. */
    PieceReader add(String topic, PieceReader reader, long nowMillis) {
        Outgoing stream = new Outgoing(topic, reader, nowMillis);
        byTopic.put(topic, stream);
        return stream;
    }

    int size() {
        return byTopic.size();
    }

    boolean isActive(long nowMillis) {
        return !byTopic.isEmpty()
                && topicsStreamedSince(nowMillis, nowMillis).findAny().isPresent();
    }

    Stream<String> topicsStreamedSince(long millis, long nowMillis) {
        return byTopic.values().stream()
                .filter(stream -> stream.startMillis <= millis && nowMillis - stream.readMillis < IDLE_MILLIS)
                .map(stream -> stream.topic);
    }
}
