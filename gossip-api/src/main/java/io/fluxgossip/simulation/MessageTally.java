package io.fluxgossip.simulation;

import io.fluxgossip.protocol.message.DigestResponse;
import io.fluxgossip.protocol.message.Message;
import java.util.HashMap;
import java.util.Map;
import java.util.function.ToIntFunction;

/** Counts the messages of a simulated cluster and their bytes, by kind and by sender. Used by one thread. */
public final class MessageTally implements ClusterHooks.MessageListener {

    private final ToIntFunction<Message> size;
    private final Map<Class<?>, Sum> byKind = new HashMap<>();
    private final Map<String, Sum> bySender = new HashMap<>();

    /** A number of messages and their total size. */
    private static final class Sum {
        private long messages;
        private long bytes;

        void add(int messageBytes) {
            messages++;
            bytes += messageBytes;
        }
    }

    /**
     * Creates an empty tally.
     *
     * @param size returns the bytes of a message; {@code WireSize::bytesOf} of the RSocket transport gives real frames
     */
    public MessageTally(ToIntFunction<Message> size) {
        this.size = size;
    }

    @Override
    public void sent(String from, String to, Message message) {
        int bytes = size.applyAsInt(message);
        byKind.computeIfAbsent(message.getClass(), kind -> new Sum()).add(bytes);
        bySender.computeIfAbsent(from, name -> new Sum()).add(bytes);
    }

    /** Returns the number of messages of this type or its subtypes; {@code Message.class} selects all. */
    public long messages(Class<? extends Message> kind) {
        return total(kind).messages;
    }

    /** Returns the bytes of the messages of this type or its subtypes; {@code Message.class} selects all. */
    public long bytes(Class<? extends Message> kind) {
        return total(kind).bytes;
    }

    private Sum total(Class<? extends Message> kind) {
        Sum total = new Sum();
        byKind.forEach((type, sum) -> {
            if (kind.isAssignableFrom(type)) {
                total.messages += sum.messages;
                total.bytes += sum.bytes;
            }
        });
        return total;
    }

    /** Returns the bytes that the node with this name has sent. */
    public long bytesSentBy(String name) {
        Sum sum = bySender.get(name);
        return sum == null ? 0 : sum.bytes;
    }

    /** Sets all counts to zero. */
    public void reset() {
        byKind.clear();
        bySender.clear();
    }

    /** Returns the number of entries that a message carries, whether they are pushed, requested or streamed. */
    public static int entriesIn(Message message) {
        if (message instanceof Message.Push push) {
            return push.delta().entryCount();
        }
        if (message instanceof Message.State piece) {
            return piece.delta().entryCount() + piece.beyondGaps().entryCount();
        }
        return message instanceof Message.Answer answer
                ? answer.responses().stream().mapToInt(MessageTally::entriesIn).sum()
                : 0;
    }

    private static int entriesIn(DigestResponse response) {
        if (response instanceof DigestResponse.Lacking lacking) {
            return lacking.delta().entryCount();
        }
        return response instanceof DigestResponse.Found found ? found.delta().entryCount() : 0;
    }
}
