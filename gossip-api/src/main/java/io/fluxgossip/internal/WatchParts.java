package io.fluxgossip.internal;

import io.fluxgossip.Watch;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * What a {@link Watch} selects.
 *
 * @param keys these keys alone; empty if others count as well
 * @param prefix of the keys, if all of them have one
 * @param isWanted whether a key is selected
 * @param updatesOnly whether the current entries are left out
 */
public record WatchParts<K>(
        List<K> keys, Optional<String> prefix, Predicate<? super K> isWanted, boolean updatesOnly) {}
