package io.fluxgossip.protocol.context;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Sparse maps and sets behave like the insertion-ordered collections of the JDK. */
class SparseMapTest {

    private static final int STEPS = 20_000;

    private final SplittableRandom random = new SplittableRandom(1);

    /** Returns one of three keys, so that a collection mostly has zero, one or two elements. */
    private int key() {
        return random.nextInt(3);
    }

    @Test
    void sparseMapMatchesLinkedHashMapUnderRandomOperations() {
        SparseMap<Integer, Integer> sparse = new SparseMap<>();
        Map<Integer, Integer> linked = new LinkedHashMap<>();
        for (int step = 0; step < STEPS; step++) {
            if (step % 100 == 0) {
                sparse = new SparseMap<>();
                linked = new LinkedHashMap<>();
            }
            int key = key();
            int value = step;
            assertThat(change(sparse, key, value, step % 9)).isEqualTo(change(linked, key, value, step % 9));
            assertThat(new ArrayList<>(sparse.entrySet())).isEqualTo(new ArrayList<>(linked.entrySet()));
            assertThat(sparse).hasSameSizeAs(linked).isEqualTo(linked);
            assertThat(sparse.containsKey(key)).isEqualTo(linked.containsKey(key));
        }
    }

    private static Object change(Map<Integer, Integer> map, int key, int value, int what) {
        switch (what) {
            case 0, 1 -> map.put(key, value);
            case 2 -> {
                return String.valueOf(map.remove(key));
            }
            case 3 -> map.merge(key, value, Integer::sum);
            case 4 -> map.replaceAll((each, before) -> before + 1);
            case 5 -> map.keySet().removeIf(each -> each == key);
            case 6 -> map.computeIfAbsent(key, absent -> value);
            case 7 -> removeFirst(map.entrySet().iterator());
            default -> map.clear();
        }
        return "";
    }

    private static void removeFirst(Iterator<?> elements) {
        if (elements.hasNext()) {
            elements.next();
            elements.remove();
        }
    }

    @Test
    void sparseSetMatchesLinkedHashSetUnderRandomOperations() {
        SparseSet<Integer> sparse = new SparseSet<>();
        Set<Integer> linked = new LinkedHashSet<>();
        for (int step = 0; step < STEPS; step++) {
            if (step % 100 == 0) {
                sparse = new SparseSet<>();
                linked = new LinkedHashSet<>();
            }
            int key = key();
            assertThat(change(sparse, key, step % 7)).isEqualTo(change(linked, key, step % 7));
            assertThat(List.copyOf(sparse)).isEqualTo(List.copyOf(linked));
            assertThat(sparse.contains(key)).isEqualTo(linked.contains(key));
        }
    }

    private static boolean change(Set<Integer> set, int key, int what) {
        switch (what) {
            case 0, 1, 2 -> {
                return set.add(key);
            }
            case 3 -> {
                return set.remove(key);
            }
            case 4 -> removeFirst(set.iterator());
            case 5 -> {
                return set.removeIf(each -> each == key);
            }
            default -> set.clear();
        }
        return false;
    }
}
