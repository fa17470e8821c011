package io.fluxgossip.simulator;

import io.fluxgossip.protocol.message.DigestRequest;
import io.fluxgossip.protocol.message.DigestResponse;
import io.fluxgossip.protocol.message.Message;
import java.util.Arrays;
import java.util.List;
import java.util.function.ToIntFunction;

/** Counts messages and bytes by kind, up to the last message that concerns the updates. */
@SuppressWarnings("EnumOrdinal") // arrays of longs, not a contract
final class UpdateTraffic {

    private static final int KINDS = MessageKind.values().length;

    private final ToIntFunction<Message> size;
    private final long[] messages = new long[KINDS];
    private final long[] bytes = new long[KINDS];

    /**
     * Messages since the last one that concerned the updates. They are counted only if another such message follows.
     */
    private final long[] idleMessages = new long[KINDS];

    private final long[] idleBytes = new long[KINDS];

    private long payloads;
    private long lastMicros;
    private boolean begun;

    UpdateTraffic(ToIntFunction<Message> size) {
        this.size = size;
    }

    /** Resets all counts and starts counting. */
    void begin(long micros) {
        begun = true;
        payloads = 0;
        for (long[] counts : List.of(messages, bytes, idleMessages, idleBytes)) {
            Arrays.fill(counts, 0);
        }
        lastMicros = micros;
    }

    /** Returns the time in microseconds of the last message that concerned the updates. */
    long lastMicros() {
        return lastMicros;
    }

    void count(Message message, long micros) {
        if (!begun) {
            return;
        }
        MessageKind kind = MessageKind.of(message);
        idleMessages[kind.ordinal()]++;
        idleBytes[kind.ordinal()] += size.applyAsInt(message);
        payloads += entries(message);
        if (isAboutUpdates(message)) {
            lastMicros = micros;
            add(messages, idleMessages);
            add(bytes, idleBytes);
        }
    }

    private static void add(long[] to, long[] from) {
        for (int i = 0; i < KINDS; i++) {
            to[i] += from[i];
            from[i] = 0;
        }
    }

    /**
     * Returns whether the message is caused by a difference between replicas, and not by a routine round or a probe.
     */
    private static boolean isAboutUpdates(Message message) {
        if (message instanceof Message.Exchange exchange) {
            return !isOpening(exchange);
        }
        if (message instanceof Message.Answer answer) {
            return answer.differs() || !answer.responses().isEmpty();
        }
        return !(message instanceof Message.PingReq || message instanceof Message.IndirectAck);
    }

    /** Returns whether the message is the first request of an exchange. */
    static boolean isOpening(Message.Exchange exchange) {
        return exchange.requests().stream().allMatch(UpdateTraffic::isOpening);
    }

    /** Returns whether a round sends this request before it knows of any difference. */
    private static boolean isOpening(DigestRequest request) {
        return request instanceof DigestRequest.Compare
                || request instanceof DigestRequest.Full
                || request instanceof DigestRequest.Changed
                || request instanceof DigestRequest.Filter;
    }

    private static int entries(Message message) {
        if (message instanceof Message.Push push) {
            return push.delta().entryCount();
        }
        if (message instanceof Message.State state) {
            return state.delta().entryCount() + state.beyondGaps().entryCount();
        }
        return message instanceof Message.Answer answer
                ? answer.responses().stream().mapToInt(UpdateTraffic::entries).sum()
                : 0;
    }

    private static int entries(DigestResponse response) {
        if (response instanceof DigestResponse.Lacking lacking) {
            return lacking.delta().entryCount();
        }
        return response instanceof DigestResponse.Found found ? found.delta().entryCount() : 0;
    }

    /** Returns the message counts, indexed by the ordinal of {@link MessageKind}. */
    long[] messages() {
        return messages;
    }

    /** Returns the byte counts, indexed by the ordinal of {@link MessageKind}. */
    long[] bytes() {
        return bytes;
    }

    /** Returns the number of entry copies that were sent. */
    long payloads() {
        return payloads;
    }
}
