package io.fluxgossip.protocol.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.internal.Hashing;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** A Bloom filter of versions has no false negatives and few false positives. */
class VersionFilterTest {

    private static final int HELD = 1_000;
    private static final int MISSING = 100_000;

    /** Returns a filter of the held versions with the given salt. */
    private static VersionFilter filter(long salt) {
        VersionFilter filter = VersionFilter.sizedFor(HELD, Hashing.mix(salt));
        LongStream.range(0, HELD).forEach(version -> filter.add(Hashing.mix(version)));
        return filter;
    }

    private static boolean isFalsePositive(VersionFilter filter, long missing) {
        return filter.mayContain(Hashing.mix(HELD + missing));
    }

    @Test
    void addedVersionIsAlwaysContained() {
        VersionFilter filter = filter(1);
        assertThat(LongStream.range(0, HELD)).allMatch(version -> filter.mayContain(Hashing.mix(version)));
    }

    /** With m bits, n versions and k hashes, the probability of a false positive is (1 - e^(-kn/m))^k. */
    @Test
    void falsePositiveRateOverThreeRoundsIsAtMostOneInAMillion() {
        VersionFilter filter = filter(1);
        double bits = filter.bits().size() * 8.0;
        double computed = Math.pow(1 - Math.exp(-filter.hashCount() * HELD / bits), filter.hashCount());
        assertThat(Math.pow(computed, 3)).isLessThanOrEqualTo(1e-6);

        VersionFilter[] rounds = {filter(1), filter(2), filter(3)};
        long[] hidden = {MISSING, MISSING, MISSING};
        for (int round = 0; round < rounds.length; round++) {
            int upTo = round;
            hidden[round] = LongStream.range(0, MISSING)
                    .filter(missing ->
                            LongStream.rangeClosed(0, upTo).allMatch(i -> isFalsePositive(rounds[(int) i], missing)))
                    .count();
        }
        System.err.printf(
                "bloom: of %,d missing versions %d, %d, %d are hidden after 1, 2, 3 rounds; computed %.1f, %.2f, %.4f%n",
                MISSING,
                hidden[0],
                hidden[1],
                hidden[2],
                MISSING * computed,
                MISSING * computed * computed,
                MISSING * computed * computed * computed);
        assertThat((double) hidden[0]).isBetween(MISSING * computed - 130, MISSING * computed + 130);
        assertThat(hidden[1]).isLessThan(30);
        assertThat(hidden[2]).as("at a chance of one in a million").isLessThanOrEqualTo(1);
    }
}
