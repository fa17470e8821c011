package io.fluxgossip.spring.cache;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The text of an event contains each eviction, or a wider one. */
class EvictionBatchTest {

    private static List<CachedName> received(CachedName... sent) {
        EvictionBatch batch = new EvictionBatch();
        Stream.of(sent).forEach(batch::add);
        return EvictionBatch.parse(batch.toText());
    }

    @Test
    void namesWithMarksDigitsAndLineBreaksArriveOnceAndUnchanged() {
        CachedName[] names = {
            new CachedName("", ""), new CachedName("1=a\n", "2:\ud83d\ude00"), new CachedName("*", null)
        };

        assertThat(received(names[0], names[1], names[2], names[1])).containsExactlyInAnyOrder(names);
    }

    @Test
    void clearingReplacesTheKeysOfItsCacheOnly() {
        CachedName other = new CachedName("b", "k");

        assertThat(received(new CachedName("a", "k"), other, new CachedName("a", null)))
                .containsExactly(new CachedName("a", null), other);
    }

    @Test
    void nameThatCannotBeSentIsWidened() {
        for (String name : List.of("x".repeat(8_001), "\ud83d")) {
            assertThat(received(new CachedName("a", name))).containsExactly(new CachedName("a", null));
            assertThat(received(new CachedName(name, "k"))).containsExactly(CachedName.ALL_CACHES);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"*", "prices", "1", "9=short", "1?a", "1:k", "99999999999=a", "2147483647=a"})
    void otherTextClearsAllCaches(String text) {
        assertThat(EvictionBatch.parse(text)).containsExactly(CachedName.ALL_CACHES);
    }
}
