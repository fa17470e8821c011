package io.fluxgossip.benchmarks.simulator;

import io.fluxgossip.protocol.message.DigestRequest;
import io.fluxgossip.protocol.message.DigestResponse;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.rsocket.wire.WireSize;
import io.fluxgossip.simulation.MessageTally;

/** Counts sent messages and bytes. */
final class Traffic {

    private long messages;
    private long payloads;
    private long bytes;
    private long digestBytes;

    /** The traffic up to a moment, or between two moments. */
    record Count(long messages, long payloads, long bytes, long digestBytes) {

        Count since(Count before) {
            return new Count(
                    messages - before.messages,
                    payloads - before.payloads,
                    bytes - before.bytes,
                    digestBytes - before.digestBytes);
        }
    }

    Count count() {
        return new Count(messages, payloads, bytes, digestBytes);
    }

    void sent(Message message) {
        int size = WireSize.bytesOf(message);
        messages++;
        bytes += size;
        payloads += MessageTally.entriesIn(message);
        if (message instanceof Message.Answer answer) {
            answered(answer, size);
        }
    }

    private void answered(Message.Answer answer, int size) {
        boolean digest = false;
        for (DigestResponse response : answer.responses()) {
            digest |= response instanceof DigestResponse.Differs || response instanceof DigestResponse.Sketched;
        }
        digestBytes += digest ? size : 0;
    }

    /** Returns whether an update has caused the message, as opposed to a periodic exchange or probe. */
    static boolean isAboutAnUpdate(Message message) {
        if (message instanceof Message.Exchange exchange) {
            return !exchange.requests().stream().allMatch(DigestRequest.Compare.class::isInstance);
        }
        return message instanceof Message.Push
                || message instanceof Message.Announce
                || message instanceof Message.Prune
                || message instanceof Message.Request
                || message instanceof Message.Piece;
    }
}
