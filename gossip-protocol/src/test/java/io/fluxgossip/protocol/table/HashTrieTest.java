package io.fluxgossip.protocol.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.fixtures.PrivateFields;
import io.fluxgossip.fixtures.TestSeeds;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** {@link HashTrie} behaves as a map, finds the keys in which two tries differ, and shares their equal parts. */
class HashTrieTest {

    /** A key with one of {@code hashes} distinct hash codes. */
    private record Key(int number, int hashes) implements Comparable<Key> {
        @Override
        public int hashCode() {
            return number % hashes;
        }

        @Override
        public int compareTo(Key other) {
            return Integer.compare(number, other.number);
        }
    }

    private static List<Key> differences(HashTrie<Key, String> one, HashTrie<Key, String> other) {
        List<Key> found = new ArrayList<>();
        for (Key key = one.nextDifference(other, null); key != null; key = one.nextDifference(other, key)) {
            found.add(key);
        }
        return found;
    }

    private static Stream<SplittableRandom> seeds() {
        long first = TestSeeds.one();
        System.err.println("tries: seeds from " + first);
        return IntStream.range(0, 100).mapToObj(seed -> new SplittableRandom(first + seed));
    }

    @Test
    void trieMatchesAMapEvenWhenHashesCollide() {
        seeds().forEach(random -> {
            int hashes = 1 << random.nextInt(12);
            TreeMap<Key, String> expected = new TreeMap<>();
            HashTrie<Key, String> trie = HashTrie.empty();
            for (int i = 0; i < 2_000; i++) {
                Key key = new Key(random.nextInt(500), hashes);
                if (random.nextBoolean()) {
                    expected.put(key, "v" + i);
                    trie = trie.with(key, "v" + i);
                } else {
                    expected.remove(key);
                    trie = trie.with(key, null);
                }
                assertThat(trie.size()).isEqualTo(expected.size());
            }
            List<Key> inHashOrder = new ArrayList<>();
            trie.forEach((key, value) -> inHashOrder.add(key));
            assertThat(trie.keys()).toIterable().containsExactlyElementsOf(inHashOrder);
            for (int number = 0; number < 500; number++) {
                Key key = new Key(number, hashes);
                assertThat(trie.get(key)).isEqualTo(expected.get(key));
            }
        });
    }

    @Test
    void batchesOfAnEditorGiveTheSameMapAsSingleChanges() {
        seeds().forEach(random -> {
            int hashes = 1 << random.nextInt(12);
            HashTrie<Key, String> expected = HashTrie.empty();
            HashTrie.Editor<Key, String> editor = new HashTrie.Editor<>();
            for (int batch = 0; batch < 20; batch++) {
                HashTrie<Key, String> before = editor.build();
                int sizeBefore = before.size();
                for (int i = random.nextInt(200); i > 0; i--) {
                    Key key = new Key(random.nextInt(500), hashes);
                    String value = random.nextBoolean() ? "v" + i : null;
                    expected = expected.with(key, value);
                    editor.set(key, value);
                }
                HashTrie<Key, String> built = editor.build();

                assertThat(before.size()).isEqualTo(sizeBefore);
                assertThat(built.size()).isEqualTo(expected.size());
                for (int number = 0; number < 500; number++) {
                    assertThat(built.get(new Key(number, hashes))).isEqualTo(expected.get(new Key(number, hashes)));
                }
            }
        });
    }

    @Test
    void differencesAreFoundOnceEach() {
        seeds().forEach(random -> {
            int hashes = 1 << random.nextInt(12);
            HashTrie<Key, String> one = HashTrie.empty();
            for (int i = random.nextInt(400); i > 0; i--) {
                one = one.with(new Key(random.nextInt(500), hashes), "one");
            }
            HashTrie<Key, String> other = one;
            for (int i = random.nextInt(400); i > 0; i--) {
                other = other.with(new Key(random.nextInt(500), hashes), random.nextBoolean() ? "other" : null);
            }
            TreeSet<Key> expected = new TreeSet<>();
            for (int number = 0; number < 500; number++) {
                Key key = new Key(number, hashes);
                if (!Objects.equals(one.get(key), other.get(key))) {
                    expected.add(key);
                }
            }
            List<Key> found = differences(one, other);
            assertThat(found).doesNotHaveDuplicates().hasSameElementsAs(expected);
            assertThat(differences(other, one)).isEqualTo(found);
        });
    }

    /** A subscriber that has caught up key by key retains no separate copy of the trie. */
    @Test
    void trieThatCopiesAllDifferencesSharesTheOtherTrie() {
        seeds().forEach(random -> {
            HashTrie<Key, String> one = HashTrie.empty();
            HashTrie<Key, String> other = HashTrie.empty();
            for (int i = random.nextInt(1, 1_000); i > 0; i--) {
                one = one.with(new Key(random.nextInt(2_000), 1 << 20), "one");
                other = other.with(new Key(random.nextInt(2_000), 1 << 20), "other");
            }
            List<Key> toTake = differences(one, other);
            toTake.sort(Comparator.comparingInt(key -> key.number() * 31 % 17));
            for (Key key : toTake) {
                one = one.withValueFrom(other, key);
            }
            assertThat(PrivateFields.read(one, "root")).isSameAs(PrivateFields.read(other, "root"));
        });
    }
}
