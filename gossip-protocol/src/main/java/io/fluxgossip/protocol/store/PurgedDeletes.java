package io.fluxgossip.protocol.store;

import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.context.RecentMap;
import java.util.Comparator;
import java.util.Map;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The last {@value #MAX_REMEMBERED} purged deletes. They show that a key was deleted even where its absence does not,
 * as in {@link UnprovenRanges}. They are never sent, and are not part of the state.
 */
final class PurgedDeletes {

    static final int MAX_REMEMBERED = 4_096;

    /** The version of the last purged delete of each key, by the hash of the key. */
    private final Map<Long, Version> byKey = new RecentMap<>(MAX_REMEMBERED);

    /** Records that all values of a key up to this version have been deleted. */
    void add(long keyHash, Version version) {
        byKey.merge(keyHash, version, BinaryOperator.maxBy(Comparator.naturalOrder()));
    }

    /** Returns the version up to which the values of a key were deleted; null if no such delete is remembered. */
    @Nullable
    Version versionOf(long keyHash) {
        return byKey.get(keyHash);
    }
}
