package io.fluxgossip.protocol.event;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.NodeId;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * Encodes and decodes the key under which an event is stored in the replica of an event topic.
 *
 * <pre>
 * | name of the sender (UTF-8) | generation of the sender (8 bytes) | number of the event (8 bytes) |
 * |&lt;--------------------------- prefix ---------------------------&gt;|
 * </pre>
 *
 * <p>A sender is one opening of the topic by one run of a node. It numbers its events from 1. The version of an entry
 * cannot identify an event, since after a clock fault a node writes the same entry again under another version.
 */
public final class EventKey {

    private static final int NUMBER_BYTES = Long.BYTES;
    private static final int GENERATION_BYTES = Long.BYTES;

    /**
     * The highest valid number, which no sender reaches. The last 8 bytes of a text read as a higher number, so text
     * keys of other topics are not mistaken for events.
     */
    private static final long MAX_NUMBER = 1L << 48;

    private EventKey() {}

    /** Returns the prefix with which all keys of a sender begin. */
    public static Bytes prefixOf(NodeId sender) {
        byte[] name = sender.name().getBytes(StandardCharsets.UTF_8);
        return Bytes.wrap(ByteBuffer.allocate(name.length + GENERATION_BYTES)
                .put(name)
                .putLong(sender.generation())
                .array());
    }

    /** Returns the prefix of a key, which identifies the sender. */
    public static Bytes prefixOf(Bytes key) {
        return key.first(key.size() - NUMBER_BYTES);
    }

    /** Returns the key of one event of a sender. */
    public static Bytes of(Bytes prefix, long number) {
        ByteBuffer key = ByteBuffer.allocate(prefix.size() + NUMBER_BYTES);
        prefix.writeTo(key);
        return Bytes.wrap(key.putLong(number).array());
    }

    /** Whether a key belongs to an event of the sender with this prefix. */
    public static boolean isKeyOfSender(Bytes prefix, Bytes key) {
        return key.size() == prefix.size() + NUMBER_BYTES && key.startsWith(prefix);
    }

    /** Returns the number of an event. */
    public static long numberOf(Bytes key) {
        long number = 0;
        for (int i = key.size() - NUMBER_BYTES; i < key.size(); i++) {
            number = number << Byte.SIZE | Byte.toUnsignedInt(key.at(i));
        }
        return number;
    }

    /**
     * Returns the sender with this prefix.
     *
     * @throws IllegalArgumentException if these bytes are not a valid prefix
     */
    public static NodeId senderOf(Bytes prefix) {
        int nameBytes = prefix.size() - GENERATION_BYTES;
        return new NodeId(
                prefix.first(nameBytes).toUtf8(), prefix.asByteBuffer().getLong(nameBytes));
    }

    /** Whether these bytes are the key of an event, and not of an entry of another kind of topic. */
    public static boolean isValid(Bytes key) {
        try {
            return key.size() > NUMBER_BYTES + GENERATION_BYTES
                    && numberOf(key) > 0
                    && numberOf(key) <= MAX_NUMBER
                    && prefixOf(senderOf(prefixOf(key))).equals(prefixOf(key));
        } catch (IllegalArgumentException invalidSender) {
            return false;
        }
    }

    /**
     * Whether an entry is an event: it has a lifetime, and its key names the node that wrote it as the sender. This
     * detects events that arrive in a topic that this node has opened as another kind.
     */
    public static boolean isEvent(Entry entry) {
        return entry.ttlMillis() > 0
                && isValid(entry.key())
                && senderOf(prefixOf(entry.key())).life().equals(entry.origin().life());
    }
}
