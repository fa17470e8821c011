package io.fluxgossip.node.stream;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares rows with a {@link HashMap}, while they grow and shrink. */
class RowsTest {

    /** Each use creates another object, and as many keys share a hash code as the divisor says. */
    private record Key(int number, int divisor) {
        @Override
        public int hashCode() {
            return number / divisor;
        }
    }

    @ParameterizedTest
    @CsvSource({"10, 1", "600, 1", "600, 3", "200, 40"})
    void copiesDifferencesAndPartsMatchThoseOfAHashMap(int keys, int divisor) {
        SplittableRandom random = new SplittableRandom(keys + divisor);
        Rows<Key, Integer> rows = Rows.empty();
        Map<Key, Integer> expected = new HashMap<>();
        for (int round = 0; round < 80; round++) {
            Rows<Key, Integer> earlier = rows;
            Map<Key, Integer> patched = new HashMap<>(expected);
            int removalsInTen = round / 20 % 2 == 0 ? 2 : 10;
            for (int change = random.nextInt(keys); change > 0; change--) {
                Key key = new Key(random.nextInt(keys), divisor);
                Integer value = random.nextInt(10) < removalsInTen ? null : random.nextInt(3);
                rows = rows.with(key, value);
                expected.compute(key, (_, _) -> value);
            }

            Set<Key> reported = new HashSet<>();
            rows.forEachChangeSince(earlier, (key, before, after) -> {
                assertThat(reported.add(key)).isTrue();
                assertThat(before).isEqualTo(patched.get(key)).isNotEqualTo(after);
                patched.compute(key, (_, _) -> after);
            });
            assertThat(patched).isEqualTo(expected);
            assertThat(new HashMap<>(rows)).isEqualTo(expected);
            assertThat(expected.equals(rows)).as("by lookups").isTrue();
            Rows<Key, Integer> head = rows.head(random.nextDouble());
            assertThat(rows.keySet().stream().limit(head.size())).containsExactlyElementsOf(head.keySet());
        }
    }
}
