package io.fluxgossip.model;

/**
 * Limits of a topic on one node. A local write beyond them fails; an entry of a peer beyond them is refused and
 * counted. It is requested again when there is room, unless it is too large.
 *
 * @param maxKeys keys with a value, at most; 1 or more
 * @param maxEntryBytes bytes of a key and its value together; 1 to {@value #MAX_ENTRY_BYTES}
 * @param maxTombstones deletes that are remembered, at most; 1 or more. Beyond it the oldest are forgotten
 * @param maxBytes bytes of all keys and values together, at most; 1 or more. The objects around them count for {@code
 *     NodeSpec.heapBudget}
 */
public record Limits(int maxKeys, int maxEntryBytes, int maxTombstones, long maxBytes) {

    /** The largest {@code maxEntryBytes}: 8 MiB, so that one entry always fits into one frame. */
    public static final int MAX_ENTRY_BYTES = 8 << 20;

    /** 100,000 keys, 64 KiB an entry, 100,000 deletes, and a quarter of the largest heap that this JVM may have. */
    public static final Limits DEFAULT =
            new Limits(100_000, 64 << 10, 100_000, Runtime.getRuntime().maxMemory() / 4);

    /** No limits, except for the largest size of an entry. */
    public static final Limits NONE = new Limits(Integer.MAX_VALUE, MAX_ENTRY_BYTES, Integer.MAX_VALUE, Long.MAX_VALUE);

    public Limits {
        if (maxKeys < 1) {
            throw new IllegalArgumentException("maxKeys must be at least 1, was " + maxKeys);
        }
        if (maxEntryBytes < 1 || maxEntryBytes > MAX_ENTRY_BYTES) {
            throw new IllegalArgumentException(
                    "maxEntryBytes must be 1 to " + MAX_ENTRY_BYTES + ", was " + maxEntryBytes);
        }
        if (maxTombstones < 1) {
            throw new IllegalArgumentException("maxTombstones must be at least 1, was " + maxTombstones);
        }
        if (maxBytes < 1) {
            throw new IllegalArgumentException("maxBytes must be at least 1, was " + maxBytes);
        }
    }

    /** Returns a copy with this {@code maxKeys}. */
    public Limits withMaxKeys(int keys) {
        return new Limits(keys, maxEntryBytes, maxTombstones, maxBytes);
    }

    /** Returns a copy with this {@code maxEntryBytes}. */
    public Limits withMaxEntryBytes(int bytes) {
        return new Limits(maxKeys, bytes, maxTombstones, maxBytes);
    }

    /** Returns a copy with this {@code maxTombstones}. */
    public Limits withMaxTombstones(int tombstones) {
        return new Limits(maxKeys, maxEntryBytes, tombstones, maxBytes);
    }

    /** Returns a copy with this {@code maxBytes}. */
    public Limits withMaxBytes(long bytes) {
        return new Limits(maxKeys, maxEntryBytes, maxTombstones, bytes);
    }
}
