package io.fluxgossip.model;

import io.fluxgossip.model.internal.Hashing;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * An immutable sequence of bytes with {@code equals} by content. Keys and values have this form in the protocol.
 *
 * <p>Ordered as unsigned bytes. The hash depends on the content alone, so it is the same in every JVM.
 */
public final class Bytes implements Comparable<Bytes> {

    /** No bytes at all; a legal key and a legal value. */
    public static final Bytes EMPTY = new Bytes(new byte[0]);

    private final byte[] content;

    private Bytes(byte[] content) {
        this.content = content;
    }

    /** Copies the bytes. */
    public static Bytes copyOf(byte[] content) {
        return new Bytes(content.clone());
    }

    /** Uses the array without a copy. The caller must not change it afterwards. */
    public static Bytes wrap(byte[] content) {
        return new Bytes(content);
    }

    /**
     * The text in UTF-8.
     *
     * @throws IllegalArgumentException if it has half a surrogate pair, which UTF-8 cannot express: two such texts
     *     would be the same bytes
     */
    public static Bytes utf8(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (Character.isSurrogate(text.charAt(i))) {
                if (i + 1 == text.length() || !Character.isSurrogatePair(text.charAt(i), text.charAt(i + 1))) {
                    throw new IllegalArgumentException("an incomplete surrogate pair at character " + i);
                }
                i++;
            }
        }
        return new Bytes(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the number of bytes. */
    public int size() {
        return content.length;
    }

    /** Returns a copy of the bytes. */
    public byte[] toArray() {
        return content.clone();
    }

    /** A read-only view that shares the content; its position and limit are the caller's. */
    public ByteBuffer asByteBuffer() {
        return ByteBuffer.wrap(content).asReadOnlyBuffer();
    }

    /** Puts the content into a buffer that has room for it. */
    public void writeTo(ByteBuffer out) {
        out.put(content);
    }

    /** The content read as UTF-8; malformed parts become replacement characters. */
    public String toUtf8() {
        return new String(content, StandardCharsets.UTF_8);
    }

    /** Whether these are the first bytes. */
    public boolean startsWith(Bytes prefix) {
        int length = prefix.content.length;
        return length <= content.length && Arrays.equals(content, 0, length, prefix.content, 0, length);
    }

    /** Returns the byte at this place. */
    public byte at(int index) {
        return content[index];
    }

    /** Returns the bytes from this place on. */
    public Bytes from(int index) {
        return new Bytes(Arrays.copyOfRange(content, index, content.length));
    }

    /** The first bytes, so many. */
    public Bytes first(int count) {
        return new Bytes(Arrays.copyOf(content, count));
    }

    @Override
    public int compareTo(Bytes other) {
        return Arrays.compareUnsigned(content, other.content);
    }

    @Override
    public boolean equals(Object other) {
        return this == other || (other instanceof Bytes bytes && Arrays.equals(content, bytes.content));
    }

    /** The first half of {@link #longHash()}. */
    @Override
    public int hashCode() {
        return (int) (longHash() >>> Integer.SIZE);
    }

    /** The content by its hash: what is left of a key that is not kept any more. */
    public long longHash() {
        return Hashing.hash(content);
    }

    /** The content as text, cut after 64 characters: for logs and traces. */
    @Override
    public String toString() {
        String text = toUtf8();
        return text.length() <= 64 ? text : text.substring(0, 64) + "...";
    }
}
